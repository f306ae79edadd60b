// Package apps installs real programs, unchanged, and has them do their main job on three nodes.
//
//	make apps                                        all of them
//	make apps APP=river                              one
//	scripts/with-postgres.sh make apps APP=river     is the script right?
//
// A program is a script in testdata, which ends with an error where the program does not work.
// It runs in a directory of its own in the user's cache, where what it has installed stays, with the
// functions of testdata/library.bash. DATABASE_URL and the variables of libpq name an empty database;
// PORTS has the ports of all nodes.
// Each program runs twice: as the superuser, and as a role that has nothing but that database.
package apps
