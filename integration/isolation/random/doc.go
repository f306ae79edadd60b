// Package random looks for differences from PostgreSQL that nobody has thought of. It draws schedules of two
// and three sessions at READ COMMITTED and REPEATABLE READ, and runs each on PostgreSQL and on three nodes in
// the test's process, every session on a node of its own. The same statements must wait, all must give the same
// answers, and the same rows must be left. Only the order of rows is not compared. The nodes play each schedule a second time with
// long blocks, and a third time with little memory
// (testdata/known/cramped.txt pins the differences of that run).
//
// At SERIALIZABLE Polyreme may refuse and wait where PostgreSQL does not. So there the schedules run on the nodes
// alone, and PostgreSQL looks for an order of the transactions that have committed, one after the other, in which
// they give the same answers and leave the same rows.
//
// Crowds of six sessions send such statements without taking turns. Nothing is compared then, but none may get 40001.
// The themes in testdata/crowds are for them alone. Those in testdata/more run with -themes testdata/more, as in make check-long.
// A theme in a sub-directory "unordered" shows the values of sequences, which belong to no serial order.
//
// TestMigrations has a generator of its own. One session runs blocks of DDL, backfills, temporary tables, savepoints and cursors, while two
// others write and run DDL. testdata/known/migrations.txt pins the first difference of each seed that has one.
//
// A file of testdata is a theme. Its three paragraphs make the tables, show their rows at the end, and list what
// sessions may do: one statement in a line, or several that belong together. In these $k is the key of a row, $o
// the other key, $w the session, and $v a value that no other line gets. A line that begins with # is a
// comment.
//
// Each further paragraph is a mark: actions with which Polyreme is known to differ. A comment gives the reason.
//
//	known: reindex
//	draw: REINDEX TABLE t
//	like: ^TABLE t -- here: SELECT .* -- there: \(waits\)$
//	a: BEGIN
//	a: REINDEX TABLE t
//	b: TABLE t
//	a: COMMIT
//
// The tests run the theme once more for each mark, under the name THEME+MARK, and draw its actions with the others. A schedule may then
// differ, but only after such an action, and only if the first difference matches a line "like". What follows it is not compared.
// The lines of the sessions are an example, which has to differ in that way. So the test fails when the difference has been mended.
//
// The tests start a PostgreSQL of their own unless one is named.
//
//	go test ./integration/isolation/random -run /queue -seeds 500 -from 1000
package random
