// Package planner makes the plan of a query or a write, which pgsql/exec runs, from the typed tree of pgsql/analyze.
//
// It works in three passes.
//
// Binding (bind_*.go) turns the tree into relations, the operators of relational algebra, over the expressions of
// pgsql/exec/expr. Every column gets a slot. A view or a sub-query in FROM leaves no trace unless it has to: the expressions of its
// select list stand where its columns are used. EXISTS and IN become semi joins and anti joins.
//
// Planning asks each relation, from the top down, for its cheapest path for a request: the conditions that its rows have to
// meet, the order that is wanted, and how many rows. A relation passes on to its input what it can. Thus conditions
// reach the scans, and an index can spare a sort. A condition may read the slots of an outer row; that is all there is to the
// inner side of a nested loop, to LATERAL and to a correlated sub-query. Each kind of relation has a file.
// On the way, work goes that cannot change the rows: joins of a table with itself (selfjoin.go), tests for NULL (notnull.go), and keys
// of groups and sorts (keys.go).
//
// Building turns the chosen path into operators. Only then is it known which slots are needed, and only these are read and kept.
//
// A write is a query with a modifyTable above its FROM and WHERE, and RETURNING is its select list. It and FOR UPDATE lock rows by a
// lockRows, which has a second plan for the time after a wait. That one reads the locked tables from their slots, and computes only the
// conditions and values above them again.
//
// Costs (cost.go) are in units of reading one row in a sequential scan. Estimates (estimate.go) come from the statistics
// of ANALYZE and the values of the parameters. A Query knows what it has assumed about these, and is used while that holds.
//
// What EXPLAIN shows of a plan is collected beside all three passes (show*.go).
//
// The planner does not change the tree.
package planner
