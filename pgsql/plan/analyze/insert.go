package analyze

import (
	"slices"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Insert analyzes INSERT.
func (m Modifier) Insert(s *ast.InsertStmt) *tree.Insert {
	sc, t, q := m.open(s.With, s.Rel, "insert into")
	m.names.Does(effect.Inserts)
	p := &tree.Insert{With: q, Target: t.Entry, Checks: t.checks, Columns: m.insertColumns(s, t)}
	switch {
	case s.Query == nil:
		p.Columns = nil
		p.Rows = [][]tree.Expr{{}}
	case s.Query.Values != nil && plainValues(s.Query):
		m.insertValues(sc, p, s)
	default:
		m.insertSelect(sc, p, s)
	}
	p.Given = p.Columns
	t.need(acl.Insert, p.Given)
	m.CompleteColumns(p)
	sc.Items = []Item{t.item}
	if c := s.OnConflict; c != nil && t.view != nil && (c.Infer != nil || c.DoUpdate) {
		m.fail(c.Pos(), pgerr.Unsupported("ON CONFLICT with a target is not supported for views"))
	}
	p.Conflict = m.onConflict(sc, p, s.OnConflict)
	sc.Items = []Item{t.item}
	sc.upserts = p.Conflict != nil && p.Conflict.Update
	p.Returning = m.returning(sc, s.Returning)
	g := m.Policies(t.Entry)
	if sc.upserts {
		p.Conflict.Checks = m.checked(g.found(PolicyUpdate, t.reads(), "new"), g.newRows(PolicyUpdate, t.reads()))
	}
	p.Checks = m.checked(g.newRows(PolicyInsert, t.reads()), p.Checks)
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
		if len(named.Indirection) > 0 {
			m.fail(named.Pos(), pgerr.Unsupported("assignment to a part of a column is not supported"))
		}
		c := m.column(t, named, "insert into")
		for _, other := range out {
			if other == c {
				m.failf(named.Pos(), pgerr.DuplicateColumn, "column \"%s\" specified more than once", c.Name)
			}
		}
		out = append(out, c)
	}
	return out
}

// insertValues analyzes INSERT … VALUES.
func (m Modifier) insertValues(outer *Scope, p *tree.Insert, s *ast.InsertStmt) {
	rows := s.Query.Values
	outer.Items = nil
	sc := &Scope{parent: outer, clause: inInsertTarget}
	p.Rows = make([][]tree.Expr, len(rows))
	for i, row := range rows {
		if len(row) != len(rows[0]) {
			m.failf(row[0].Pos(), pgerr.SyntaxError, "VALUES lists must all be the same length")
		}
		xs := m.exprsOrDefault(sc, row)
		m.checkWidth(p, s, len(xs), row, xs)
		for k, x := range xs {
			if _, ok := x.(*tree.Default); ok {
				xs[k] = nil
				continue
			}
			m.checkGenerated(p.Columns[k], s.Override)
			if s.Override == ast.OverrideUser && p.Columns[k].Identity != 0 {
				xs[k] = nil
				continue
			}
			xs[k] = m.Assign(x, p.Columns[k], x.Position())
		}
		p.Rows[i] = xs
	}
	if len(rows) > 0 {
		p.Columns = p.Columns[:len(p.Rows[0])]
	}
}

// checkWidth raises 42601 where there are more values than columns or the other
// way around.
func (m Modifier) checkWidth(p *tree.Insert, s *ast.InsertStmt, n int, row []ast.Expr, xs []tree.Expr) {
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
	cols := q.Visible()
	if len(cols) > len(p.Columns) {
		m.failf(cols[len(p.Columns)].X.Position(), pgerr.SyntaxError, "INSERT has more expressions than target columns")
	}
	if len(s.Columns) > 0 && len(cols) < len(p.Columns) {
		m.failf(s.Columns[len(cols)].Pos(), pgerr.SyntaxError, "INSERT has more target columns than expressions")
	}
	p.Columns = append([]*catalog.Column{}, p.Columns[:len(cols)]...)
	for i, t := range cols {
		if t.X.Type() == types.UnknownOID {
			t.X = m.Assign(t.X, p.Columns[i], t.X.Position())
		}
	}
	p.Source = m.QueryEntry(outer, q)
	for i, c := range p.Columns {
		m.checkGenerated(c, s.Override)
		if s.Override == ast.OverrideUser && c.Identity != 0 {
			p.Values = append(p.Values, m.DefaultOf(c))
			continue
		}
		p.Values = append(p.Values, m.Assign(tree.NewVar(p.Source, i, cols[i].X.Position()), c, cols[i].X.Position()))
	}
}

// CompleteColumns adds the columns that the statement leaves out: those with a
// default get it, and generated ones are computed. The others stay NULL.
func (m Modifier) CompleteColumns(p *tree.Insert) {
	for r, row := range p.Rows {
		for i, x := range row {
			if x == nil && p.Columns[i].Generated == 0 {
				p.Rows[r][i] = m.DefaultOf(p.Columns[i])
			}
		}
	}
	for _, c := range p.Target.Relation.Columns {
		if c.Dropped || c.Generated != 0 || hasColumn(p.Columns, c) {
			continue
		}
		// SQLite would give a column with a missing value that one in the place of NULL.
		if m.storedDefault(c) == "" && c.Identity == 0 && c.Missing == "" && c.Physical != p.Target.Relation.RowID {
			continue
		}
		p.Columns = append(p.Columns, c)
		for r := range p.Rows {
			p.Rows[r] = append(p.Rows[r], m.DefaultOf(c))
		}
		if p.Source != nil {
			p.Values = append(p.Values, m.DefaultOf(c))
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
func (m Modifier) onConflict(s *Scope, p *tree.Insert, c *ast.OnConflict) *tree.Conflict {
	if c == nil {
		return nil
	}
	out := &tree.Conflict{Update: c.DoUpdate}
	if c.Infer != nil {
		m.conflictTarget(p.Target.Relation, out, c.Infer)
		out.Index.Access = p.Target.Access
		tree.Named(&tree.Row{Args: out.Keys})
	} else if c.DoUpdate {
		m.fail(c.Pos(), pgerr.New(pgerr.SyntaxError, "ON CONFLICT DO UPDATE requires inference specification or constraint name").
			WithHint("For example, ON CONFLICT (column_name)."))
	}
	if !c.DoUpdate {
		return out
	}
	m.names.Does(effect.Updates)
	excluded := m.RelationEntry(s, p.Target.Relation)
	excluded.Kind, excluded.Alias, excluded.Aliased, excluded.Access = tree.ExcludedEntry, "excluded", true, p.Target.Access
	s.Items = []Item{ItemOf(p.Target), {name: "excluded", Entry: excluded, hasRel: true, hasCols: true}}
	out.Set = m.assignments(s, tableWritten(p.Target), c.Set)
	if c.Where != nil {
		out.Where = m.CoerceBool(m.ExprIn(s, c.Where, inWhere), "WHERE")
	}
	return out
}

// conflictTarget finds the unique index that ON CONFLICT infers.
func (m Modifier) conflictTarget(rel *catalog.Relation, c *tree.Conflict, in *ast.InferClause) {
	s := &Scope{}
	c.Index = m.RelationEntry(s, rel)
	s.Items = []Item{ItemOf(c.Index)}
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
		c.Arbiter, c.Keys = k.Index, m.IndexKeys(s, c.Index, rel.IndexByOID(k.Index))
		return
	}
	var wanted []tree.Expr
	for i := range in.Elems {
		wanted = append(wanted, m.inferElem(s, c.Index, &in.Elems[i]))
	}
	var where tree.Expr
	if in.Where != nil {
		where = m.CoerceBool(m.ExprIn(s, in.Where, InIndexPredicate), "WHERE")
	}
	for _, ix := range rel.Indexes {
		if !ix.Unique || ix.Invalid {
			continue
		}
		var only tree.Expr
		if ix.Where != "" {
			if only = m.catalogExprIn(s, ix.Where, InIndexPredicate); !sameKey(only, where) {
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

func (m Modifier) inferElem(s *Scope, r *tree.Entry, el *ast.IndexElem) tree.Expr {
	if el.Name == "" {
		return m.ExprIn(s, el.Expr, InIndex)
	}
	c := r.Relation.Column(el.Name)
	if c == nil {
		m.failf(el.Pos(), pgerr.UndefinedColumn, "column \"%s\" does not exist", el.Name)
	}
	return tree.VarOf(r, c.Num)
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
