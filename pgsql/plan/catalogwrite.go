package plan

import (
	"slices"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
)

// Migrations write to the system catalogs where PostgreSQL has, or once had, no command. The session runs such a write of a superuser: it finds
// the rows with CatalogQuery, and makes a change of the schema for each.

// settableColumns has by catalog the columns that UPDATE may set, with their types.
var settableColumns = map[string]map[string]string{
	"pg_class":      {"reltuples": "float4", "relpages": "int4", "relallvisible": "int4"},
	"pg_constraint": {"convalidated": "bool"},
	"pg_database":   {"datallowconn": "bool", "datistemplate": "bool", "datconnlimit": "int4"},
	"pg_enum":       {"enumlabel": "name"},
	"pg_index":      {"indisvalid": "bool", "indisready": "bool"},
}

// namingColumns has by catalog the columns that tell the session which object a row is of.
var namingColumns = map[string][]string{
	"pg_class": {"oid"}, "pg_constraint": {"oid"}, "pg_database": {"datname"}, "pg_enum": {"enumtypid", "enumlabel"}, "pg_index": {"indexrelid"},
}

// update plans UPDATE.
func (a planner) update(s *ast.UpdateStmt) *Statement {
	other := func(t ast.ResTarget) bool {
		_, several := t.Value.(*ast.MultiAssign)
		return settableColumns[s.Rel.Name][t.Name] == "" || t.Indirection != nil || several
	}
	if slices.ContainsFunc(s.Set, other) || s.Returning != nil || s.Rel.Name == "pg_class" && !a.names.Catalog.Level.Has(level.KeptStatistics) {
		return a.write(s, "UPDATE")
	}
	return a.catalogWrite(s, "UPDATE")
}

// delete plans DELETE.
func (a planner) delete(s *ast.DeleteStmt) *Statement {
	if s.Rel.Name != "pg_enum" || s.Returning != nil {
		return a.write(s, "DELETE")
	}
	return a.catalogWrite(s, "DELETE")
}

// catalogWrite plans a write that the session runs, if its table is a catalog indeed.
func (a planner) catalogWrite(s ast.Stmt, tag string) *Statement {
	table, _, query := CatalogQuery(s)
	if !a.names.Role().Superuser || !a.names.Relation(table).System {
		return a.write(s, tag)
	}
	a.analyzer.Query(&analyze.Scope{}, query)
	return &Statement{Kind: Utility, Tag: tag, TagCount: true, Params: a.analyzer.ParamTypes()}
}

// CatalogQuery takes such a write apart. The query gives the new values of the columns that are set, and then the naming columns.
func CatalogQuery(write ast.Stmt) (table *ast.RangeVar, set []ast.ResTarget, q *ast.SelectStmt) {
	switch s := write.(type) {
	case *ast.UpdateStmt:
		table, set, q = s.Rel, s.Set, &ast.SelectStmt{With: s.With, From: s.From, Where: s.Where}
	case *ast.DeleteStmt:
		table, q = s.Rel, &ast.SelectStmt{With: s.With, From: s.Using, Where: s.Where}
	}
	q.From = append([]ast.TableExpr{table}, q.From...)
	for _, t := range set {
		as := &ast.TypeName{At: ast.NoPos, Names: []string{"pg_catalog", settableColumns[table.Name][t.Name]}}
		q.Targets = append(q.Targets, ast.ResTarget{At: t.At, Value: &ast.TypeCast{At: t.At, X: t.Value, Type: as}})
	}
	name := table.Name
	if table.Alias != nil {
		name = table.Alias.Name
	}
	for _, column := range namingColumns[table.Name] {
		naming := &ast.ColumnRef{At: ast.NoPos, Names: []string{name, column}}
		q.Targets = append(q.Targets, ast.ResTarget{At: ast.NoPos, Value: naming})
		q.Distinct, q.DistinctOn = true, append(q.DistinctOn, naming) // A join may give a row twice.
	}
	return table, set, q
}

// setValid and dropLabel plan the changes for which there is no command.
func (a planner) setValid(s *ast.SetValidStmt) *Statement { return a.schemaChange(a.ddl().SetValid(s)) }

func (a planner) dropLabel(s *ast.DropLabelStmt) *Statement {
	return a.schemaChange(a.ddl().DropLabel(s))
}

// WritesCatalog tells whether the statement is such a write.
func (st *Statement) WritesCatalog() bool {
	return st.Kind == Utility && (st.Tag == "UPDATE" || st.Tag == "DELETE")
}
