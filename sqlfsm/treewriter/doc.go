// Package treewriter applies the row changes of an entry to the b-trees of the file. It runs no SQL and evaluates no expression. What it does is part of
// format 8, and so are the comparisons of keys.
//
// # Rows and keys
//
// The writer finds a row by its rowid, tests the hash of its old values, and stores a record with the new ones (rows.go). The rows of sqlite_schema say
// how a table is stored (schema.go). An index over plain columns follows by itself. An index with an expression or a predicate, and every inverted one,
// gets only the keys that the entry brings.
//
// The changes of all indexes wait in memory, and are written in the order of each index (keys.go, postings.go). To delete a key that is
// absent does nothing, and to insert one that is there replaces it. So a node with a damaged index still stores the same rows as the others.
//
// The rows of the system catalogs have no hashes. The writer finds them by the values of their columns (edit.go).
//
// # What it refuses
//
// The table writer of the client's node has decided all constraints, under locks. But locks can be lost, and some writes take none. So an entry is
// refused if
//
//   - a row has another hash, or a new rowid is taken;
//   - two rows have one unique key at its end;
//   - a row that it has written lacks its parent then, or a key that it has taken away still has a child (foreign.go);
//   - a range of a tree, or the rows that meet some comparisons, have another digest than the proposer has seen (ranges.go, expect.go).
//
// The caller has a savepoint, and undoes a refused entry.
//
// # Rowids
//
// A table without an integer primary key numbers its rows, and never gives a number twice (rowids.go).
//
// # Concurrent index builds
//
// While an index is built beside writers, a list keeps the old values of the rows that change (tracking.go).
package treewriter
