// Package emit writes typed trees as SQLite's SQL, over the physical names of the catalog and
// with ?n for $n.
//
// It cannot fail: it is given only what has a counterpart in SQLite, and pgsql/exec runs the rest.
// A panic here is a fault of the program.
//
// How names look: the range table entry number n of a statement is called rn, its column number
// m cm unless it is a stored relation, whose names come from the catalog; common table
// expressions are called wn.
package emit
