package analyze

import (
	"cmp"
	"slices"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Insert analyzes INSERT.
func (m Modifier) Insert(s *ast.InsertStmt) *tree.Insert {
	sc, t, q := m.open(s.With, s.Rel, "insert into")
	m.names.Does(effect.Inserts)
	m.into = t
	p := &tree.Insert{With: q, Target: t.Entry, Checks: t.checks, Columns: m.insertColumns(s, t)}
	switch {
	case s.Query == nil:
		p.Columns = nil
		p.Rows = [][]tree.Expr{{}}
	case s.Query.Values != nil && plainValues(s.Query):
		m.insertValues(sc, p, s, true)
	default:
		m.insertSelect(sc, p, s)
	}
	p.Given = p.Columns
	t.need(acl.Insert, p.Given)
	m.CompleteColumns(p)
	sc.Items, m.into = []Item{t.item}, nil
	p.Conflict = m.onConflict(sc, t, s.OnConflict)
	sc.Items = []Item{t.item}
	sc.upserts = p.Conflict != nil && p.Conflict.Update
	p.Returning = m.returning(sc, t, s.ReturningClause)
	g := m.Policies(t.Entry)
	if sc.upserts {
		m.names.Upserts(p.Target)
		p.Conflict.Checks = slices.Concat(g.found(PolicyUpdate, t.reads(), "new"), g.newRows(PolicyUpdate, t.reads()), t.checks)
	}
	p.Checks = slices.Concat(g.newRows(PolicyInsert, t.reads()), p.Checks)
	return p
}

// plainValues tells whether a VALUES query is nothing but its rows.
func plainValues(q *ast.SelectStmt) bool {
	return q.With == nil && len(q.OrderBy) == 0 && q.Limit == nil && q.Offset == nil && q.Op == ast.SetOpNone
}

// insertColumns resolves the column list; without one it is all columns.
func (m Modifier) insertColumns(s *ast.InsertStmt, t *written) []*catalog.Column {
	if len(s.Columns) == 0 {
		given := len(t.item.cols)
		if s.Query != nil && len(s.Query.Values) > 0 {
			given = len(s.Query.Values[0])
		}
		return m.columns(t, given)
	}
	var out []*catalog.Column
	for i := range s.Columns {
		named := &s.Columns[i]
		c := m.column(t, named, "insert into")
		for k, other := range out {
			switch {
			case other != c || len(named.Indirection) > 0 && len(s.Columns[k].Indirection) > 0:
			case s.Columns[k].Name != named.Name: // a view shows it twice
				m.failf(-1, pgerr.SyntaxError, "multiple assignments to same column \"%s\"", c.Name)
			default:
				m.failf(named.Pos(), pgerr.DuplicateColumn, "column \"%s\" specified more than once", c.Name)
			}
		}
		out = append(out, c)
	}
	return out
}

// insertValues analyzes INSERT … VALUES. With sets, its only row may have set-returning functions.
func (m Modifier) insertValues(outer *Scope, p *tree.Insert, s *ast.InsertStmt, sets bool) {
	rows := s.Query.Values
	outer.Items = nil
	sc := &Scope{parent: outer, clause: inInsertTarget}
	if sets && len(rows) == 1 {
		sc.Query = &tree.Query{Level: &sc.Level}
	}
	var columns []*catalog.Column
	p.Rows = make([][]tree.Expr, len(rows))
	for i, row := range rows {
		xs := m.exprsOrDefault(sc, row)
		if len(row) != len(rows[0]) {
			m.failf(row[0].Pos(), pgerr.SyntaxError, "VALUES lists must all be the same length")
		}
		m.checkWidth(p, s, xs)
		columns, p.Rows[i] = m.insertedRow(sc, p.Columns, s, xs)
	}
	if p.Columns = columns; sc.Query != nil && sc.Query.Sets != nil {
		m.selectValues(outer, p, sc.Query)
	}
}

// selectValues makes the only row of VALUES the select list of a query.
func (m Modifier) selectValues(outer *Scope, p *tree.Insert, q *tree.Query) {
	p.Source = m.NewEntry(outer, tree.SubqueryEntry)
	p.Source.Query, p.Values, p.Rows = q, p.Rows[0], nil
	for i, x := range p.Values {
		if x == nil {
			p.Values[i] = m.DefaultOf(p.Target.Relation, p.Columns[i])
		} else {
			p.Values[i] = lowering{p.Source}.column(x)
		}
	}
}

// insertedRow converts the values of a row to the columns that are named, of which several may be parts of one. It returns
// each column once, and its value; nil stands for the default.
func (m Modifier) insertedRow(sc *Scope, named []*catalog.Column, s *ast.InsertStmt, xs []tree.Expr) (columns []*catalog.Column, row []tree.Expr) {
	if !slices.ContainsFunc(s.Columns, func(t ast.ResTarget) bool { return len(t.Indirection) > 0 }) {
		for i, x := range xs {
			xs[i] = m.insertedValue(named[i], s.Override, x)
		}
		return slices.Clip(named[:len(xs)]), xs
	}
	for i, c := range named {
		at := slices.Index(columns, c)
		if at < 0 {
			at, columns, row = len(row), append(columns, c), append(row, &tree.Const{Base: tree.Typed(c.Type, c.Typmod, -1)})
		}
		if x := xs[i]; len(s.Columns[i].Indirection) > 0 {
			m.checkGenerated(c, s.Override)
			row[at] = m.withPart(sc, row[at], &s.Columns[i], x)
		} else {
			row[at] = m.insertedValue(c, s.Override, x)
		}
	}
	return columns, row
}

// insertedValue is what a column stores of a value, nil for its default.
func (m Modifier) insertedValue(c *catalog.Column, override ast.Override, x tree.Expr) tree.Expr {
	if _, ok := x.(*tree.Default); ok {
		return nil
	}
	if m.checkGenerated(c, override); override == ast.OverrideUser && c.Identity != 0 {
		return nil
	}
	return m.Assign(x, c, x.Position())
}

// checkWidth raises 42601 where there are more values than columns or the other
// way around.
func (m Modifier) checkWidth(p *tree.Insert, s *ast.InsertStmt, xs []tree.Expr) {
	n := len(xs)
	if n > len(p.Columns) {
		m.failf(xs[len(p.Columns)].Position(), pgerr.SyntaxError, "INSERT has more expressions than target columns")
	}
	if len(s.Columns) > 0 && n < len(p.Columns) {
		m.failf(s.Columns[n].Pos(), pgerr.SyntaxError, "INSERT has more target columns than expressions")
	}
}

// checkGenerated raises 428C9 for a value given to a generated column, or to an
// identity column that is always generated.
func (m Modifier) checkGenerated(c *catalog.Column, override ast.Override) {
	switch {
	case c.Generated != 0:
		m.fail(-1, pgerr.New(pgerr.GeneratedAlways, "cannot insert a non-DEFAULT value into column \"%s\"", c.Name).
			WithDetail("Column \"%s\" is a generated column.", c.Name))
	case c.Identity == 'a' && override == ast.OverrideNone:
		m.fail(-1, pgerr.New(pgerr.GeneratedAlways, "cannot insert a non-DEFAULT value into column \"%s\"", c.Name).
			WithDetail("Column \"%s\" is an identity column defined as GENERATED ALWAYS.", c.Name).
			WithHint("Use OVERRIDING SYSTEM VALUE to override."))
	}
}

// insertSelect analyzes INSERT … SELECT.
func (m Modifier) insertSelect(outer *Scope, p *tree.Insert, s *ast.InsertStmt) {
	outer.Items = nil
	sub := &Scope{parent: outer, keepUnknown: true}
	q := m.Query(sub, s.Query)
	var xs []tree.Expr
	for _, t := range q.Visible() {
		xs = append(xs, t.X)
	}
	m.checkWidth(p, s, xs)
	for i, t := range q.Visible() {
		if t.X.Type() != types.UnknownOID {
			xs[i] = nil
		} else if len(s.Columns) == 0 || len(s.Columns[i].Indirection) == 0 {
			t.X, xs[i] = m.Assign(t.X, p.Columns[i], t.X.Position()), nil
		} // else the part that it goes into gives it a type
	}
	p.Source = m.QueryEntry(outer, q)
	for i, t := range q.Visible() {
		xs[i] = cmp.Or(xs[i], tree.NewVar(p.Source, i, t.X.Position()))
	}
	p.Columns, p.Values = m.insertedRow(&Scope{parent: outer, clause: inInsertTarget}, p.Columns, s, xs)
	for i, x := range p.Values {
		if x == nil {
			p.Values[i] = m.DefaultOf(p.Target.Relation, p.Columns[i])
		}
	}
}

// CompleteColumns adds the columns that the statement leaves out: those with a
// default get it, and generated ones are computed. The others stay NULL.
func (m Modifier) CompleteColumns(p *tree.Insert) {
	for r, row := range p.Rows {
		for i, x := range row {
			if x == nil && p.Columns[i].Generated == 0 {
				p.Rows[r][i] = m.DefaultOf(p.Target.Relation, p.Columns[i])
			}
		}
	}
	for _, c := range p.Target.Relation.Columns {
		if c.Generated != 0 && m.viewDefault(c) != "" {
			m.checkGenerated(c, ast.OverrideNone)
		}
		if c.Dropped || c.Generated != 0 || hasColumn(p.Columns, c) {
			continue
		}
		identity := m.names.Catalog.IdentitySequence(p.Target.Relation, c) != 0
		// SQLite would give a column with a missing value that one in the place of NULL.
		if m.storedDefault(c) == "" && m.viewDefault(c) == "" && !identity && c.Missing == "" && c.Physical != p.Target.Relation.RowID {
			continue
		}
		p.Columns = append(p.Columns, c)
		for r := range p.Rows {
			p.Rows[r] = append(p.Rows[r], m.DefaultOf(p.Target.Relation, c))
		}
		if p.Source != nil {
			p.Values = append(p.Values, m.DefaultOf(p.Target.Relation, c))
		}
	}
	m.computeGenerated(p)
}

func hasColumn(list []*catalog.Column, c *catalog.Column) bool {
	for _, other := range list {
		if other == c {
			return true
		}
	}
	return false
}

// computeGenerated adds the values of stored generated columns.
func (m Modifier) computeGenerated(p *tree.Insert) {
	generated := generatedColumns(p.Target.Relation)
	if len(generated) == 0 {
		return
	}
	s := &Scope{}
	r := m.RelationEntry(s, p.Target.Relation)
	s.Items = []Item{ItemOf(r)}
	for _, c := range generated {
		at := len(p.Columns)
		for i := range p.Columns {
			if p.Columns[i] == c {
				at = i
			}
		}
		fresh := at == len(p.Columns)
		if fresh {
			p.Columns = append(p.Columns, c)
		}
		set := func(row []tree.Expr) []tree.Expr {
			x := m.generatedValue(s, r, c, func(num int16) tree.Expr {
				for i, col := range p.Columns {
					if col.Num == num && i < len(row) && row[i] != nil {
						return row[i]
					}
				}
				return &tree.Const{Base: tree.Typed(ColumnByNum(p.Target.Relation, num).Type, -1, -1)}
			})
			if fresh {
				return append(row, x)
			}
			row[at] = x
			return row
		}
		for i := range p.Rows {
			p.Rows[i] = set(p.Rows[i])
		}
		if p.Source != nil {
			p.Values = set(p.Values)
		}
	}
}

// onConflict analyzes ON CONFLICT.
func (m Modifier) onConflict(s *Scope, t *written, c *ast.OnConflict) *tree.Conflict {
	if c == nil {
		return nil
	}
	out := &tree.Conflict{Update: c.DoUpdate}
	if c.Infer != nil {
		m.conflictTarget(t, out, c.Infer)
		out.Index.Access = t.Access
		tree.Named(&tree.Row{Args: out.Keys})
	} else if c.DoUpdate {
		m.fail(c.Pos(), pgerr.New(pgerr.SyntaxError, "ON CONFLICT DO UPDATE requires inference specification or constraint name").
			WithHint("For example, ON CONFLICT (column_name)."))
	}
	if !c.DoUpdate {
		return out
	}
	m.names.Does(effect.Updates)
	excluded := m.RelationEntry(s, t.Relation)
	excluded.Kind, excluded.Alias, excluded.Aliased, excluded.Access = tree.ExcludedEntry, "excluded", true, t.Access
	s.Items = []Item{t.item, m.itemOver(t, excluded, "excluded")}
	s.covered = append(s.covered, s.Items[1])
	out.Excluded, out.Set = excluded, m.assignments(s, t, c.Set, "insert into")
	if c.Where != nil {
		out.Where = m.CoerceBool(m.ExprIn(s, c.Where, inWhere), "WHERE")
	}
	return out
}

// conflictTarget finds the unique index that ON CONFLICT infers.
func (m Modifier) conflictTarget(t *written, c *tree.Conflict, in *ast.InferClause) {
	s, rel := &Scope{}, t.Relation
	c.Index = m.RelationEntry(s, rel)
	s.Items = []Item{m.itemOver(t, c.Index, t.item.name)}
	s.Items[0].schema = t.item.schema
	if in.Constraint != "" {
		k := rel.Constraint(in.Constraint)
		if k == nil {
			m.failf(-1, pgerr.UndefinedObject, "constraint \"%s\" for table \"%s\" does not exist", in.Constraint, rel.Name)
		}
		if k.Kind == catalog.Exclusion && c.Update {
			m.failf(-1, pgerr.WrongObjectType, "ON CONFLICT DO UPDATE not supported with exclusion constraints")
		}
		if !k.OwnsIndex() || rel.IndexByOID(k.Index).Invalid {
			m.failf(-1, pgerr.WrongObjectType, "constraint in ON CONFLICT clause has no associated index")
		}
		s.Items = []Item{ItemOf(c.Index)}
		c.Arbiter, c.Keys = k.Index, m.IndexKeys(s, c.Index, rel.IndexByOID(k.Index))
		return
	}
	var wanted []tree.Expr
	for i := range in.Elems {
		wanted = append(wanted, m.inferElem(s, &in.Elems[i]))
	}
	var where tree.Expr
	if in.Where != nil {
		where = m.CoerceBool(m.ExprIn(s, in.Where, InIndexPredicate), "WHERE")
	}
	s.Items = []Item{ItemOf(c.Index)}
	for _, ix := range rel.Indexes {
		if !ix.Unique || ix.Invalid {
			continue
		}
		var only tree.Expr
		if ix.Where != "" {
			if only = m.catalogExprIn(s, ix.Where, InIndexPredicate); !implies(where, only) {
				continue
			}
		}
		if keys := m.IndexKeys(s, c.Index, ix); keysAmong(keys, wanted) && keysAmong(wanted, keys) {
			c.Keys, c.Only, c.Arbiter = keys, only, ix.OID
			return
		}
	}
	m.failf(-1, pgerr.InvalidColumnReference, "there is no unique or exclusion constraint matching the ON CONFLICT specification")
}

func (m Modifier) inferElem(s *Scope, el *ast.IndexElem) tree.Expr {
	if el.Name == "" {
		return m.ExprIn(s, el.Expr, InIndex)
	}
	return m.ExprIn(s, &ast.ColumnRef{At: el.At, Names: []string{el.Name}}, InIndex)
}

// implies tells whether the predicate of an index follows from the form of a condition.
func implies(condition, predicate tree.Expr) bool {
	if parts := tree.Conjuncts(predicate); len(parts) > 1 {
		return !slices.ContainsFunc(parts, func(part tree.Expr) bool { return !implies(condition, part) })
	}
	return slices.ContainsFunc(tree.Conjuncts(condition), func(x tree.Expr) bool {
		if test, ok := predicate.(*tree.NullTest); ok && test.Not {
			if o, ok := x.(*tree.Op); ok && tree.IsComparison(o.Op) && keysAmong([]tree.Expr{test.X}, []tree.Expr{tree.WithoutImplicit(o.Args[0]), tree.WithoutImplicit(o.Args[1])}) {
				return true
			}
		}
		or, ok := predicate.(*tree.Bool)
		return sameKey(x, predicate) || ok && or.Kind == tree.Or && slices.ContainsFunc(or.Args, func(y tree.Expr) bool { return implies(x, y) })
	})
}

// IndexKeys returns the keys of an index over an entry of its table.
func (m Modifier) IndexKeys(s *Scope, r *tree.Entry, ix *catalog.Index) []tree.Expr {
	keys := make([]tree.Expr, len(ix.Columns))
	for i, c := range ix.Columns {
		if c.Num != 0 {
			keys[i] = tree.VarOf(r, c.Num)
		} else {
			keys[i] = m.catalogExprIn(s, c.Expr, InIndex)
		}
	}
	return keys
}

// sameKey compares expressions as the keys of indexes: the catalog keeps collations apart.
func sameKey(x, y tree.Expr) bool { return tree.Equal(tree.WithoutCollate(x), tree.WithoutCollate(y)) }

func keysAmong(xs, ys []tree.Expr) bool {
	return !slices.ContainsFunc(xs, func(x tree.Expr) bool {
		return !slices.ContainsFunc(ys, func(y tree.Expr) bool { return sameKey(x, y) })
	})
}

// CopyWhere has the INSERT of a COPY take its row only if that meets a condition, which sees the defaults too.
func (m Modifier) CopyWhere(p *tree.Insert, where ast.Expr) {
	s, rel := &Scope{}, p.Target.Relation
	s.Query = &tree.Query{Level: &s.Level}
	row := &tree.Query{Level: &tree.Level{}}
	var columns []*catalog.Column
	for _, c := range rel.LiveColumns() {
		x := m.DefaultOf(p.Target.Relation, c)
		if at := slices.Index(p.Columns, c); at >= 0 {
			x = p.Rows[0][at]
		}
		row.Targets, columns = append(row.Targets, tree.Target{X: x, Name: c.Name}), append(columns, c)
	}
	r := m.QueryEntry(s, row)
	r.Alias = rel.Name
	s.Items, s.Query.From = []Item{ItemOf(r)}, []tree.FromItem{&tree.FromEntry{Entry: r}}
	s.Query.Where = m.CoerceBool(m.ExprIn(s, where, inCopyWhere), "WHERE")
	p.Columns, p.Rows = nil, [][]tree.Expr{nil}
	for i, c := range columns {
		if x := tree.NewVar(r, i, -1); c.Generated == 0 {
			p.Columns, p.Rows[0] = append(p.Columns, c), append(p.Rows[0], x)
		} else if tree.Contains(s.Query.Where, x.Same) {
			m.fail(-1, pgerr.New(pgerr.InvalidColumnReference, "generated columns are not supported in COPY FROM WHERE conditions").
				WithDetail("Column \"%s\" is a generated column.", c.Name))
		}
	}
	m.selectValues(&Scope{}, p, s.Query)
}
