// Package regress replays PostgreSQL 15's own regression suite on PostgreSQL and on
// Polyreme and compares each answer: columns and their types, rows, command tag,
// notices, SQLSTATE and message.
//
//	make regress                  all files; the report is bin/regress-report.txt
//	make regress FILE=int4,text   these files; the differences are printed, too
//	make regress REWRITE=1        raises the scores after a correction
//	make regress PG_VERSION=18    the suite of PostgreSQL 18 at level 18, with testdata/score18.txt
//
// psql itself runs a file on PostgreSQL, through a proxy that records what psql sends
// and what it gets: variables, \d, \gexec, COPY data and reconnections are what they are
// for users. The recording is then replayed on a node of its own. Recordings are kept in the
// user's cache directory, by the hash of the file and the server's version. A file is
// recorded twice, on two databases: what differs between these (times, OIDs, random
// numbers) is not compared.
//
// A difference that follows from an earlier one (the table is missing, because CREATE
// TABLE was refused) is told apart by the names in both statements. testdata/accepted.txt
// lists the differences that stay, with their reasons; testdata/score.txt what has been
// reached, which may only get better.
package regress
