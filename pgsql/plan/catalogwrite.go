package plan

import (
	"slices"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
)

// sizeColumns are the columns of pg_class that a superuser may update, to have the planner take a table for larger or smaller than it is.
var sizeColumns = map[string]string{"reltuples": "float4", "relpages": "int4", "relallvisible": "int4"} // with their types

// update plans UPDATE. One of nothing but sizeColumns is the session's, which runs SizesQuery.
func (a planner) update(s *ast.UpdateStmt) *Statement {
	other := func(t ast.ResTarget) bool { return sizeColumns[t.Name] == "" || t.Indirection != nil }
	if s.Rel.Name != "pg_class" || !a.names.Catalog.Level.Has(level.KeptStatistics) || !a.names.Role().Superuser ||
		s.Returning != nil || s.With != nil || s.From != nil ||
		slices.ContainsFunc(s.Set, other) || a.names.Relation(s.Rel).OID != catalog.PgClassOID {
		return a.write(s, "UPDATE")
	}
	a.analyzer.Query(&analyze.Scope{}, SizesQuery(s))
	return &Statement{Kind: Utility, Tag: "UPDATE", TagCount: true, Params: a.analyzer.ParamTypes()}
}

// SizesQuery returns the query that finds the rows of such an UPDATE. It gives the new values, and last the OID.
func SizesQuery(s *ast.UpdateStmt) *ast.SelectStmt {
	q := &ast.SelectStmt{From: []ast.TableExpr{s.Rel}, Where: s.Where}
	for _, t := range s.Set {
		as := &ast.TypeName{At: ast.NoPos, Names: []string{"pg_catalog", sizeColumns[t.Name]}}
		q.Targets = append(q.Targets, ast.ResTarget{At: t.At, Value: &ast.TypeCast{At: t.At, X: t.Value, Type: as}})
	}
	q.Targets = append(q.Targets, ast.ResTarget{At: ast.NoPos, Value: &ast.ColumnRef{At: ast.NoPos, Names: []string{"oid"}}})
	return q
}
