package plan

import (
	"polyreme/pgsql/analyze"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

// selectStatement plans a SELECT, VALUES or set operation.
func (a planner) selectStatement(s *ast.SelectStmt) *Statement {
	if s.HasInto() {
		st := a.schemaChange(a.ddl().SelectInto(s))
		if st.Tag == "" {
			st.Tag = "CREATE TABLE AS"
		}
		return st
	}
	q := a.analyzer.Query(&analyze.Scope{}, s)
	st := &Statement{Kind: Read, Tag: "SELECT", TagCount: true}
	st.Columns = shownColumns(q)
	a.analyzer.ParamTypes()
	if a.analyzer.WritesInWith > 0 {
		return a.modify(st, q)
	}
	a.callFirst(st, q)
	st.Bounded = tree.BoundedQuery(q)
	a.rowSearch(st, q)
	if a.names.Found.Effects.Has(effect.Draws | effect.Notifies) {
		// nextval() changes the database, and what pg_notify() sends goes through
		// the log to all nodes: such a query is a write with rows.
		st.Kind, st.Bounded = Write, st.Bounded && tree.OnlyComputes(q)
		st.Reruns = st.Bounded && st.Calls == nil && a.names.Found.Relations == nil && mayRunTwice(q, a.names.Found.Effects)
	}
	a.planQuery(st, q)
	return st
}

// rowSearch gives a query that finds one row by its key the Search by which the log reads that row, too.
func (a planner) rowSearch(st *Statement, q *tree.Query) {
	if q.Op != ast.SetOpNone || q.Values != nil || !tree.BoundedFrom(q) || tree.HasQuery(q.Where) {
		return
	}
	r := q.From[0].(*tree.FromEntry).Entry
	if r.Relation.Kind != catalog.KindTable || r.Relation.System || a.names.Found.Volatile || len(a.names.Found.Relations) != 1 ||
		r.Gone != nil || r.Sample != nil || tree.HasQuery(r.Filter) || tree.SubLinks(q) != nil || tree.QueryContains(q, tree.IsVirtual) {
		return
	}
	st.RowID = rowIDOf(r, q.Where)
	if search := a.search(r, q.Where, fieldsRead(q, r)); search.hasKey(a.names.Catalog) {
		st.Row = search
	}
}

// rowIDOf finds the one that a condition on a table asks for.
func rowIDOf(r *tree.Entry, where tree.Expr) RowID {
	key := r.Relation.RowIDPrimaryKey()
	for _, x := range tree.Conjuncts(where) {
		o, ok := x.(*tree.Op)
		if !ok || key == nil || !tree.NativeOp(o.Op, "=") || !tree.Equal(o.Args[0], tree.VarOf(r, key.Num)) {
			continue
		}
		switch value := o.Args[1].(type) {
		case *tree.Param:
			return RowID{Param: value.Num}
		case *tree.Const:
			return RowID{Value: value.Val}
		}
	}
	return RowID{}
}

// resultColumns describes the visible targets.
func (a planner) resultColumns(st *Statement, q *tree.Query) {
	st.Columns = []Column{} // rows without columns are rows still
	for _, t := range q.Visible() {
		st.Columns = append(st.Columns, resultColumn(t))
	}
}

// shownColumns describes the columns of a query whose rows go to a client.
func shownColumns(q *tree.Query) []Column {
	columns := []Column{} // rows without columns are rows still
	for i, t := range q.Visible() {
		c := resultColumn(t)
		if filled := tree.ColumnFilledTo(q, i); c.Typmod < 0 && filled > 0 {
			c.Filled = filled
		}
		columns = append(columns, c)
	}
	return columns
}

func resultColumn(t *tree.Target) Column {
	c := Column{Name: t.Name, Type: t.X.Type(), Typmod: t.X.Mod()}
	if filled := tree.FilledTo(t.X); c.Typmod < 0 && filled > 0 {
		c.Filled = filled
	}
	if domain := tree.DomainOf(t.X); types.IsDomainArray(domain) {
		c.Array = domain
	}
	if v, ok := t.X.(*tree.Var); ok {
		c.Relation, c.Attnum = v.Entry.Columns[v.Col].Relation, v.Entry.Columns[v.Col].Num
	}
	return c
}

// isCreateAs tells whether a statement makes a table of a query's rows.
func isCreateAs(stmt ast.Stmt) bool {
	query, isQuery := stmt.(*ast.SelectStmt)
	_, creates := stmt.(*ast.CreateTableAsStmt)
	return creates || isQuery && query.HasInto()
}
