// Package transcript runs SQL scripts through psql and compares the output with
// what PostgreSQL 15 itself printed for the same script.
//
// testdata/*.sql are the scripts, *.out what PostgreSQL printed (package golden). A
// script must not show what differs between any two servers (OIDs, times, versions),
// and leaves nothing behind: it works in a schema of its own. It runs twice: as the superuser, and,
// unless testdata/superuser.list names it, as a role without attributes in a database of its own.
//
// The tests of package session run them in milliseconds, without psql. Here Polyreme
// answers those only with commands like \d, for which psql asks the system catalog.
package transcript
