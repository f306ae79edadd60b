package ddl

import (
	"polyreme/pgsql/analyze"
	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// SelectInto plans SELECT … INTO: CREATE TABLE AS with another spelling.
func (d *Planner) SelectInto(s *ast.SelectStmt) *Change {
	into, plain := s.CutInto()
	return d.CreateTableAs(&ast.CreateTableAsStmt{Into: into, Query: plain})
}

// CreateTableAs plans CREATE TABLE AS: the table of the query's columns, and an
// INSERT of its rows.
func (d *Planner) CreateTableAs(s *ast.CreateTableAsStmt) *Change {
	d.createsTable = true
	sel, ok := s.Query.(*ast.SelectStmt)
	if !ok {
		d.failf(-1, pgerr.WrongObjectType, "prepared statement is not a SELECT")
	}
	refreshes := s.MatView && !s.Into.WithNoData && d.has(level.SafePath) // it is filled as by REFRESH
	if refreshes {
		d.analyzer.UseSafePath()
	}
	q := d.analyzer.Query(&analyze.Scope{}, sel)
	if d.analyzer.ParamTypes(); s.MatView && d.analyzer.WritesInWith > 0 {
		d.failf(-1, pgerr.FeatureNotSupported, "materialized views must not use data-modifying statements in WITH")
	}
	cols := q.Visible()
	if len(s.Into.Columns) > len(cols) {
		d.failf(-1, pgerr.SyntaxError, "too many column names were specified")
	}
	if s.Into.OnCommit != ast.OnCommitNone && s.Into.Rel.Persistence != ast.Temporary {
		d.fail(-1, errOnCommit())
	}
	create := &ast.CreateStmt{
		Rel: lookup.WithoutPlace(s.Into.Rel), IfNotExists: s.IfNotExists, Options: s.Into.Options, OnCommit: s.Into.OnCommit,
		Tablespace: s.Into.Tablespace, AccessMethod: s.Into.AccessMethod,
	}
	for i, t := range cols {
		name := t.Name
		if i < len(s.Into.Columns) {
			name = s.Into.Columns[i]
		}
		def := &ast.ColumnDef{At: ast.NoPos, Name: name, Type: d.typeNameOf(t.X, name), Collation: d.collationName(d.analyzer.ColumnCollation(t.X, "table", name))}
		create.Columns = append(create.Columns, def)
		create.Order = append(create.Order, def)
	}
	if s.MatView {
		d.materialized = d.viewOf(sel)
		d.materialized.Empty = s.Into.WithNoData
	}
	c := d.CreateTable(create)
	if c.Catalog == d.names.Catalog || s.Into.WithNoData {
		return c
	}
	rel := newRelation(d.names.Catalog, c.Catalog, c.Changed, s.Into.Rel)
	d.names.Does(effect.Inserts)
	c.Fill, c.Counts = d.fill(rel, q), true
	if c.Fill.Source = sel; refreshes {
		c.Role = rel.Owner
	}
	return c
}

// newRelation finds the table that the new catalog has and the old has not.
func newRelation(old, cat *catalog.Catalog, changed []uint32, rv *ast.RangeVar) *catalog.Relation {
	for _, oid := range changed {
		if r := cat.RelationByOID(oid); r != nil && old.RelationByOID(oid) == nil && r.Stored() && r.Name == rv.Name {
			return r
		}
	}
	return nil
}

// withHidden returns the query for the rows of a table with their hidden columns.
func (d *Planner) withHidden(rel *catalog.Relation, q *tree.Query) *tree.Query {
	if rel.HiddenColumns() == nil {
		return q
	}
	s := &analyze.Scope{}
	rows := d.analyzer.QueryEntry(s, q)
	s.Query = &tree.Query{Level: &s.Level, From: []tree.FromItem{&tree.FromEntry{Entry: rows}}}
	column := func(i int) tree.Expr { return tree.NewVar(rows, i, -1) }
	for i := range rel.Columns {
		s.Query.Targets = append(s.Query.Targets, tree.Target{X: column(i)})
	}
	for _, h := range rel.HiddenColumns() {
		v := d.storedValue(rel, h.Expr)
		s.Query.Targets = append(s.Query.Targets, tree.Target{X: tree.Given(v.x, v.over, column)})
	}
	return s.Query
}

// typeNameOf writes a type as the grammar would give it.
func (d *Planner) typeNameOf(x tree.Expr, column string) *ast.TypeName {
	oid, typmod := x.Type(), x.Mod()
	t := types.ByOID(oid)
	if t == nil || t.Kind == 'p' {
		d.failf(-1, pgerr.InvalidTableDefinition, "column \"%s\" has pseudo-type %s", column, d.names.TypeText(oid))
	}
	if domain := tree.DomainOf(x); domain != 0 {
		declared := d.names.Catalog.Domain(domain)[0]
		return &ast.TypeName{At: ast.NoPos, Names: []string{d.names.Catalog.SchemaByOID(declared.Schema).Name, declared.Name}}
	}
	return d.names.NameOfType(oid, typmod)
}

// Fill is a query whose rows become those of a table. A row has the columns of that table, and then its hidden ones.
type Fill struct {
	Query *tree.Query
	Table *catalog.Relation
	// Source is the query as CREATE TABLE AS has it, and else nil.
	Source *ast.SelectStmt
}

// fill puts the rows of a query into a table that has none.
func (d *Planner) fill(rel *catalog.Relation, q *tree.Query) *Fill {
	s := &analyze.Scope{}
	source := d.analyzer.QueryEntry(s, d.withHidden(rel, q))
	rows := &tree.Query{Level: &s.Level, From: []tree.FromItem{&tree.FromEntry{Entry: source}}}
	for i := range len(rel.Columns) + len(rel.HiddenColumns()) {
		rows.Targets = append(rows.Targets, tree.Target{X: tree.NewVar(source, i, -1)})
	}
	if rows.Targets == nil { // A list of rows needs a column.
		rows.Targets = []tree.Target{{X: &tree.Const{Base: tree.Typed(types.Int8OID, -1, -1)}}}
	}
	return &Fill{Query: rows, Table: rel}
}
