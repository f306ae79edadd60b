// Package generated looks for statements that Polyreme answers otherwise than PostgreSQL. From a seed it draws a
// schema, and then queries, writes and changes of that schema. Each runs on PostgreSQL and on two nodes in the test's
// process. The same must come of it: types of parameters, columns, rows, tag or SQLSTATE, and the rows of the tables.
// A statement that differs is made as small as it can be while it does.
//
// At the end each server is dumped and restored on the other, where tables and views must have the same rows. The two
// dumps must declare the same; how they spell expressions counts only with -spelling.
//
// testdata/grammar.txt has the types, their values and their expressions. Statements have one right answer:
//
//   - Rows are compared in their order only under an ORDER BY that leaves nothing open. Only such a one has a LIMIT.
//   - Where a server may choose between equal values (1.0 and 1.00), these are brought into one form.
//   - Floats are summed only where no sum is rounded.
//   - A server may compute an expression for more rows than another. So an error that depends on the values (classes 21
//     and 22) counts only where all rows are asked for, and only if PostgreSQL does not have it, even
//     where it cannot fold the constants.
//
// Where PostgreSQL contradicts itself, the generator knows the case: see lax in the grammar, losesCollation and foldsColumns.
//
// TestEffects draws other schemas: few rows, and many foreign keys, triggers and functions that tell of their calls by notices. Each write
// begins with the same rows. Its notices, rows, tag and error have to be PostgreSQL's, in the same order, and so have the tables
// of the second node afterwards. Some of the functions give rows, and stand in every form that takes a row: each has to be called as often
// as PostgreSQL calls it.
//
// With -smith, Debian's sqlsmith draws more statements over each schema, of which none may meet an internal error.
//
// A refusal (0A000) is no difference; -v lists them. The same seed gives the same statements.
//
//	make generated TIME=1h FROM=1000
//	make effects TIME=1h FROM=1000
//	go test ./integration/generated -run Seeds -from 17 -seeds 1 -keep /tmp/scripts
package generated
