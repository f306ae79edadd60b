// Package tree is the typed tree of a statement: what pgsql/analyze makes of PostgreSQL's
// syntax, pgsql/planner makes a plan of, and pgsql/deparse writes as SQL.
//
// In it every name is resolved. An expression has a type and a type modifier, an operator or
// a function is a row of pgsql/builtin, a conversion that PostgreSQL makes by itself is a
// node. A column is an entry of a range table and a number in it; an entry is a relation, a
// sub-query, a function or a reference to WITH.
//
// An expression knows its operands (Expr.Operand), so that walking, rewriting and comparing
// are written once (walk.go, equal.go). A new kind of node is a type here with these methods, a case in
// pgsql/planner and, if a table or a view may have it, a case in pgsql/deparse.
package tree
