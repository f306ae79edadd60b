// Package emit writes typed trees as SQLite's SQL, over the physical names of the catalog and
// with ?n for $n.
//
// It cannot fail: what has no counterpart in SQLite is refused by pgsql/plan/analyze
// (expressible.go), and a tree that comes from there can be written. A panic here is a fault of
// the program.
//
// How names look: the range table entry number n of a statement is called rn, its column number
// m cm unless it is a stored relation, whose names come from the catalog; common table
// expressions are called wn.
package emit
