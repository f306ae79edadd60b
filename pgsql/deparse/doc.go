// Package deparse writes typed trees as PostgreSQL's SQL, in the form of its ruleutils.c: what
// the catalog keeps of defaults, checks and indexes, and what pg_get_viewdef() shows. It also
// changes names in texts that are kept as they were written (source.go).
package deparse
