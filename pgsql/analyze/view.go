package analyze

import (
	"polyreme/pgsql/parse"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgwire/pgerr"
)

// StoredQuery analyzes the text of a stored query.
func (a *Analyzer) StoredQuery(text string) *tree.Query {
	stmts, err := parse.Parse(text)
	a.names.Check(-1, err)
	sel, ok := stmts[0].Stmt.(*ast.SelectStmt)
	if !ok {
		a.fail(-1, pgerr.New(pgerr.InternalError, "stored query is not a query"))
	}
	a.names.AsMade(text)
	return a.Query(&Scope{}, sel)
}

// RefreshQuery analyzes the query of a materialized view as a part of the client's statement.
func (a *Analyzer) RefreshQuery(text string) (q *tree.Query) {
	a.stored(func() { q = a.StoredQuery(text) })
	return q
}
