// Package plan turns a parsed PostgreSQL statement into a plan of the executor, or into the operations of DDL. It is the front of the packages
// that do it, one step each:
//
//	analyze   syntax tree → typed tree: what names and operators mean, and every type
//	planner   typed tree of a query or a write → the operators of pgsql/exec
//	ddl       statements about the schema → the next catalog, and SQLite SQL
//	admin     the same for roles, privileges and databases; and who may change the schema
//	deparse   typed tree → PostgreSQL SQL, for the catalog and for people
//	explain   a plan of the executor → the output of EXPLAIN
//
// What a query looks like at each step is in docs/hacking.md. kinds.go has a row for each kind of
// statement. For a write, modify*.go plan
// what the schema adds to the executor's ModifyTable: checks, routes to partitions, triggers and foreign keys.
//
// Guarantees:
//
//  1. A Statement depends only on its text, the catalog and the Options: it may
//     be cached and shared by any number of goroutines.
//  2. Errors carry PostgreSQL's SQLSTATE, message, hint and position.
//  3. The emitted SQL has no literal of its own making that depends on time,
//     randomness or the environment.
//  4. Plan never panics: a fault within is an XX000.
package plan
