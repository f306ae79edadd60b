// Package plpgsql is PostgreSQL's procedural language: a parser of function bodies, and an
// interpreter that leaves all SQL to a Host. It knows no database and no client.
// https://www.postgresql.org/docs/15/plpgsql.html
//
//	parse*.go     the text of a body → Function: blocks, statements, variables by number
//	names.go      scopes: what a name means at a place; what SQL sees of the variables
//	run*.go       Call runs a Function
//	array.go      arrays that stay unpacked in their variables
//	conditions.go names of errors
//
// A function runs on the node of its client, between the statements of the database; what the
// log carries is what these statements do. So it may be canceled, and need not be
// deterministic.
//
// Guarantees: any text ends in a Function or a *pgerr.Error; a running function ends soon after
// its context does.
package plpgsql
