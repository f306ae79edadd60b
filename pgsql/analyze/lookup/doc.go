// Package lookup finds what the names in a statement mean: relations and types in a catalog
// at one version, functions and operators in pgsql/builtin. It notes what it found in Findings, for
// a plan holds as long as the names mean the same.
//
// What goes wrong with a statement is raised: Fail panics with the error, and Recover, deferred
// at the door of pgsql/plan, returns it. PostgreSQL's ereport and Go's encoding/json do the same:
// analysis is deeply recursive, and nearly every step can fail.
package lookup
