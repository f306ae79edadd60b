// Package expr has the expressions that the planner reasons about and the executor computes.
//
// An Expr is a tree over a few kinds of nodes. It has no names: a column is a Slot, a numbered place in the Frame of
// the running query. Every column of every table, and every computed value, has a slot of its own for the whole statement. So a
// correlated sub-query reads the slots of the query around it, and needs no parameters.
//
// Functions and operators come from the templates of pgsql/builtin (template.go). A Compiler turns an Expr into a
// closure once for a plan. The closure keeps nothing itself, so any number of goroutines can run it, each with its own Frame.
//
// Invariants:
//
//  1. An Expr is not changed after it was made.
//  2. A value that a closure returns is valid until that closure runs again, or until a slot that it reads changes. It is
//     given by a pointer, since Go copies a types.Value through memory. The caller must not change it.
//  3. A closure reports an error by Fail, which panics. Whoever runs a query recovers from that (ErrorOf).
package expr
