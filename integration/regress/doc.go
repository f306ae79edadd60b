// Package regress replays PostgreSQL's own regression suite on PostgreSQL and on
// Polyreme and compares each answer: columns and their types, rows, command tag,
// notices, SQLSTATE and message.
//
//	make regress                  all files; the report is bin/regress-report.txt
//	make regress FILE=int4,text   these files; the differences are printed, too
//	make regress REWRITE=1        writes the pins anew
//	make regress PG_VERSION=15    the suite of PostgreSQL 15 at level 15, in the place of that of 18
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
// gives the reasons for the differences that stay.
//
// The test fails unless each answer is PostgreSQL's or the one that is pinned in testdata/pinned18
// or pinned15. It names the statement. Nothing of a pinned answer is exempt but the rows of the
// statements in testdata/plans.txt, and the values of those in testdata/undefined.txt. Another minor
// version of PostgreSQL may bring new statements or answers, which are not compared until the file is pinned anew.
package regress
