// Package optimize plans what SQLite's planner cannot: it knows neither how values are distributed nor that rows
// which an index finds may lie all over their table, and it has no hash tables. docs/decisions/0048.
//
// A query is first written without any of this. Questions are what its best plan depends on, and Query advises one for some
// answers, by the rules in rules.go. Whatever is in doubt is left to SQLite.
package optimize
