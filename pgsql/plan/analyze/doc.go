// Package analyze makes typed trees of PostgreSQL's syntax trees, as its parse analysis does:
// names get their meaning (pgsql/plan/lookup), operators and functions are chosen and operands
// converted (pgsql/plan/typeconv), $n get their types, and what PostgreSQL refuses is refused with its
// words.
//
// A tree that comes out can be written for SQLite: what cannot is refused here as well, with
// 0A000.
package analyze
