package analyze

import (
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgwire/pgerr"
)

// A view that shows rows of one table as they are can be written to: the statement changes the
// table, whose columns have the names and the order of the view's, and of whose rows those exist
// that the view shows.
// https://www.postgresql.org/docs/15/sql-createview.html#SQL-CREATEVIEW-UPDATABLE-VIEWS

// written is what a statement changes.
type written struct {
	*tree.Entry                   // the table
	view        *catalog.Relation // the statement names it, or nil
	verb        string            // by which it writes to that view
	item        Item              // what its names mean
	shown       tree.Expr         // the condition of the view
	views       []throughView     // it and those under it, the innermost first
	barrier     bool              // one of them all is a security_barrier
	checks      []tree.ViewCheck  // what new rows must meet of it, from the innermost view on
}

// throughView is a view that a statement writes through.
type throughView struct {
	*tree.Entry
	columns []itemColumn // over the table
}

// place returns that of the view's column which shows one of the table, or -1.
func (v throughView) place(c *catalog.Column) int {
	return slices.IndexFunc(v.columns, func(of itemColumn) bool { shown, _ := tableColumn(of.x); return shown == c })
}

// viewDefault returns the default that a view gives a column of the table, "" for none. The outermost goes first. As in
// PostgreSQL, that of a domain counts as the view's, and so comes before the table's own.
func (m Modifier) viewDefault(c *catalog.Column) string {
	if m.into == nil {
		return ""
	}
	for _, v := range slices.Backward(m.into.views) {
		for i, of := range v.columns {
			if shown, _ := tableColumn(of.x); shown == c && m.storedDefault(v.View.Columns[i]) != "" {
				return m.storedDefault(v.View.Columns[i])
			}
		}
	}
	return ""
}

// tableWritten is a table that a statement names.
func tableWritten(r *tree.Entry) *written { return &written{Entry: r, item: ItemOf(r)} }

// verbs are how messages call the statements.
var verbs = map[string][2]string{"insert into": {"inserting into", "INSERT"}, "update": {"updating", "UPDATE"}, "delete from": {"deleting from", "DELETE"}}

// events are what the statements are to triggers.
var events = map[string]catalog.TriggerType{"insert into": catalog.OnInsert, "update": catalog.OnUpdate, "delete from": catalog.OnDelete}

// openRelation opens the scope of a statement that changes a relation: its WITH clause and what it changes
// under its alias.
func (m Modifier) openRelation(w *ast.WithClause, rv *ast.RangeVar, verb string) (*Scope, *written, *tree.Query) {
	rel, searches := m.names.FindRelation(rv), events[verb] != catalog.OnInsert || m.merges != nil
	if rel == nil || rel.Kind != catalog.KindView {
		rel = m.names.TargetRelation(rv, verb)
		s, q := m.writeScope(w)
		r := m.targetEntry(s, rv, rel, rv.Only || !searches && rel.Key == nil)
		if searches {
			m.names.Search(r)
		}
		return s, tableWritten(r), q
	} else if rel.System && rel.Name == "pg_settings" && events[verb] == catalog.OnUpdate {
		m.fail(rv.Pos(), pgerr.Unsupported("UPDATE of pg_settings is not supported").WithHint("Use SET or set_config()."))
	}
	s, q := m.writeScope(w)
	c := &selection{m.Analyzer, s, q}
	access, from := m.names.Access(rel), c.viewEntry(rel, rv.Pos())
	t := &written{view: rel, verb: verb}
	table, columns, shown := m.table(from, verb, false, t)
	if !searches {
		table.Gone = nil
	}
	m.names.RefuseCatalog(table.Relation)
	table.Owner, table.Target = &s.Level, true
	table.Alias, table.Aliased = m.names.CalledAs(rv, rel.Name), rv.Alias != nil
	if rv.Alias != nil {
		table.Alias = rv.Alias.Name
	}
	t.Entry, t.shown = table, shown
	t.item = Item{name: table.Alias, schema: rel.SchemaName, cols: columns, hasCols: true, hasRel: true, access: access, rowType: rel.RowType}
	for table.Filter = nil; from != table; from = from.Query.From[0].(*tree.FromEntry).Entry {
		t.barrier = t.barrier || from.View.Says("security_barrier")
	}
	return s, t, q
}

// table returns the table whose rows the entry of a view shows, and what its columns are of these.
// A view with INSTEAD OF triggers is its own table. checked tells that one above has CASCADED CHECK OPTION.
func (m Modifier) table(r *tree.Entry, verb string, checked bool, t *written) (table *tree.Entry, columns []itemColumn, shown tree.Expr) {
	q, view := r.Query, r.View
	if m.merges != nil {
		m.checkMergedView(view, tree.NotWritable(q))
	}
	if onlyReads := m.merges != nil && len(m.merges) == 0; onlyReads || view.WrittenInstead(events[verb]) || m.replaced(view, verb) {
		r.Relation = view
		for i, c := range view.Columns {
			columns = append(columns, itemColumn{c.Name, tree.NewVar(r, i, -1)})
		}
		return r, columns, nil
	}
	if why := tree.NotWritable(q); why != "" {
		words := verbs[verb]
		m.fail(-1, pgerr.New(pgerr.ObjectNotInPrerequisiteState, "cannot %s view \"%s\"", verb, view.Name).WithDetail("%s", why).
			WithHint("To enable %s the view, provide an INSTEAD OF %s trigger or an unconditional ON %s DO INSTEAD rule.", words[0], words[1], words[1]))
	}
	table, shown = q.From[0].(*tree.FromEntry).Entry, q.Where
	inner := func(x tree.Expr) tree.Expr { return x }
	if table.View != nil {
		if len(m.rulesOf(table.View, ruleEvents[verb])) > 0 && !m.replaced(table.View, verb) {
			m.fail(-1, pgerr.Unsupported("cannot %s view \"%s\": a view below it has rules", verb, view.Name))
		}
		below := table
		var of []itemColumn
		var also tree.Expr
		table, of, also = m.table(table, verb, checked || view.View.Check == 'c', t)
		overTable := tree.Substitute(func(y tree.Expr) tree.Expr {
			if v, ok := y.(*tree.Var); ok && v.Entry == below {
				return of[v.Col].x
			}
			return nil
		})
		inner = func(x tree.Expr) tree.Expr { return m.substituted(overTable.In(x)) }
		shown = tree.Behind(also, inner(shown))
	}
	if q.Where != nil && (checked || view.View.Check != 0) {
		t.checks = append(t.checks, tree.ViewCheck{View: view.Name, Condition: inner(q.Where)})
	}
	for i, target := range q.Visible()[:min(len(q.Visible()), len(view.Columns))] {
		columns = append(columns, itemColumn{r.Columns[i].Name, inner(target.X)})
		if view.Columns[i].Default != "" && events[verb] == catalog.OnInsert {
			m.columnOf(&written{view: view, item: Item{cols: columns}}, i, verb)
		}
	}
	t.views = append(t.views, throughView{r, columns})
	return table, columns, shown
}

// itemOver is what a statement changes, under a name, with the rows of another entry of its table.
func (m Modifier) itemOver(t *written, r *tree.Entry, name string) Item {
	it := Item{name: name, Entry: r, hasCols: true, hasRel: true}
	if t.view == nil || t.view == t.Relation {
		return it
	}
	columns, table := m.viewColumns(t.view, t.verb)
	other := tree.Substitute(func(x tree.Expr) tree.Expr {
		if v, ok := x.(*tree.Var); ok && v.Entry == table {
			if c := table.Columns[v.Col]; c.Hidden {
				return tree.HiddenVar(r, c.Physical, c.OID)
			}
			return tree.NewVar(r, v.Col, v.Pos)
		}
		return nil
	})
	it.Entry, it.access, it.rowType = nil, t.item.access, t.item.rowType
	for _, c := range columns {
		it.cols = append(it.cols, itemColumn{c.name, other.In(c.x)})
	}
	return it
}

// viewColumns analyzes a view that can be written to. It returns its columns, over a new entry of its table.
func (a *Analyzer) viewColumns(view *catalog.Relation, verb string) (columns []itemColumn, table *tree.Entry) {
	s := &Scope{}
	c := &selection{a, s, &tree.Query{Level: &s.Level}}
	table, columns, _ = Modifier{Analyzer: a}.table(c.viewEntry(view, -1), verb, false, &written{})
	return columns, table
}

// column finds a column that INSERT or UPDATE names.
func (m Modifier) column(t *written, target *ast.ResTarget, verb string) *catalog.Column {
	if t.view == nil {
		return m.names.TargetColumn(t.Relation, target)
	}
	i := slices.IndexFunc(t.item.cols, func(c itemColumn) bool { return c.name == target.Name })
	if i < 0 {
		m.failf(target.Pos(), pgerr.UndefinedColumn, "column \"%s\" of relation \"%s\" does not exist", target.Name, t.view.Name)
	}
	return m.columnOf(t, i, verb)
}

// columnOf returns the table's column that column i of the view shows.
func (m Modifier) columnOf(t *written, i int, verb string) *catalog.Column {
	c, isColumn := tableColumn(t.item.cols[i].x)
	if c != nil {
		return c
	} else if m.merges != nil {
		verb = "merge into"
	}
	name, view := t.item.cols[i].name, t.view
	for _, v := range slices.Backward(t.views) { // to the one that computes it
		name, view = v.columns[i].name, v.View
		below, ok := v.Query.Visible()[i].X.(*tree.Var)
		if !ok || below.Entry.View == nil {
			break
		}
		i = below.Col
	}
	detail := "View columns that are not columns of their base relation are not updatable."
	if isColumn {
		detail = "View columns that refer to system columns are not updatable."
	}
	m.fail(-1, pgerr.New(pgerr.FeatureNotSupported, "cannot %s column \"%s\" of view \"%s\"", verb, name, view.Name).
		WithDetail("%s", detail))
	return nil
}

// tableColumn returns the column that an expression is; nil with isColumn is one of the system's.
func tableColumn(x tree.Expr) (c *catalog.Column, isColumn bool) {
	v, ok := x.(*tree.Var)
	if !ok {
		return nil, false
	}
	return ColumnByNum(v.Entry.Relation, v.Entry.Columns[v.Col].Num), true
}

// columns are those that INSERT fills where it names none.
func (m Modifier) columns(t *written, given int) []*catalog.Column {
	var out []*catalog.Column
	if t.view == nil {
		for _, c := range t.Relation.Columns {
			if !c.Dropped {
				out = append(out, c)
			}
		}
		return out
	}
	for i := range min(given, len(t.item.cols)) {
		c := m.columnOf(t, i, "insert into")
		if slices.Contains(out, c) {
			m.failf(-1, pgerr.SyntaxError, "multiple assignments to same column \"%s\"", c.Name)
		}
		out = append(out, c)
	}
	return out
}

// Updatable returns the events that a view takes, by itself, by its rules, and perhaps by its triggers. If column is not 0 only that
// one counts. (relation_is_updatable)
func (a *Analyzer) Updatable(view *catalog.Relation, column int16, byTriggers bool) int {
	s := &Scope{}
	r := (&selection{a, s, &tree.Query{Level: &s.Level}}).viewEntry(view, -1)
	return a.updatable(r, func(i int) bool { return column == 0 || int(column) == i+1 }, byTriggers)
}

// updatable is that for an entry, of which some columns count.
func (a *Analyzer) updatable(r *tree.Entry, counts func(i int) bool, byTriggers bool) (taken int) {
	const all = builtin.EventUpdate | builtin.EventInsert | builtin.EventDelete
	if r.View == nil {
		return all
	}
	for verb, event := range ruleEvents { // in any order: it makes a set
		replaced := slices.ContainsFunc(a.names.Catalog.Rules(r.View), func(rule *catalog.Relation) bool {
			condition, _ := a.ruleParts(rule)
			return rule.Rule.Event == event && rule.Rule.Instead && condition == nil
		})
		if replaced || byTriggers && r.View.WrittenInstead(events[verb]) {
			taken |= 1 << (event - '0')
		}
	}
	if tree.NotWritable(r.Query) != "" {
		return taken
	}
	below, own := r.Query.From[0].(*tree.FromEntry).Entry, builtin.EventDelete
	var shown []int
	for i, t := range r.Query.Visible() {
		if v, ok := t.X.(*tree.Var); ok && counts(i) && v.Entry == below && !below.Columns[v.Col].Hidden {
			shown, own = append(shown, v.Col), all
		}
	}
	return taken | own&a.updatable(below, func(i int) bool { return slices.Contains(shown, i) }, byTriggers)
}
