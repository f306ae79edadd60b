// Package emit writes typed trees as SQLite's SQL, over the physical names of the catalog and
// with ?n for $n. The executor runs queries and writes (pgsql/plan/planner); this package is for
// what every node has to compute when it applies the log:
//
//   - the expressions of definitions: checks, keys and predicates of indexes (Bare);
//   - the plain queries of constraints and of reads by key (Query, Row, HasKey).
//
// Its callers see to it that a tree is one of these. A panic here is a fault of the program,
// unless it is a *pgerr.Error about a limit.
//
// The texts of checks and index keys must stay byte for byte as the
// released formats have them: SQLite finds an index by its text.
//
// How names look: the range table entry number n of a statement is called rn, and its columns
// are called m1, m2 and so on unless the catalog has names for them.
package emit
