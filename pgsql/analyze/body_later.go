package analyze

import (
	"polyreme/pgsql/deparse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgwire/pgerr"
)

// Bodies whose names cannot be found yet
//
// A dump is restored with an empty search_path and check_function_bodies off, and makes a view or a default before the tables
// that its functions read. PostgreSQL does not look into a body then. So in a definition a function whose body cannot be
// analyzed is not taken in. It is called, and the error comes if that ever happens.

// tryBodyQuery is bodyQuery, but gives nil for such a body.
func (a *Analyzer) tryBodyQuery(b *body, sel *ast.SelectStmt) *tree.Query {
	defined := a.names.Options.ChangesSchema || a.names.Views > 0
	if !a.names.Options.SkipBodies || !defined || a.settles && !namesTable(sel) {
		return a.bodyQuery(b, sel)
	}
	analyzer, names := *a, *a.names
	defer func() {
		switch r := recover().(type) {
		case nil:
		case *pgerr.Error:
			*a, *a.names = analyzer, names
		default:
			panic(r)
		}
	}()
	return a.bodyQuery(b, sel)
}

// Settling runs f, which decides whether SQLite has a constraint or an index, or the client's node. That must come out the same once the
// names are found. It does for a body that reads a table, so the errors of all others are raised.
func (a *Analyzer) Settling(f func()) {
	defer func(before bool) { a.settles = before }(a.settles)
	a.settles = true
	f()
}

func namesTable(sel *ast.SelectStmt) (found bool) {
	deparse.VisitNodes(sel, func(node any) bool {
		_, table := node.(*ast.RangeVar)
		found = found || table
		return !found
	})
	return found
}
