package analyze

import (
	"slices"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Update analyzes UPDATE.
func (m Modifier) Update(s *ast.UpdateStmt) *tree.Change {
	sc, t, q := m.open(s.With, s.Rel, "update")
	m.names.Does(effect.Updates)
	c := &tree.Change{From: q, Target: t.Entry}
	sc.Items = m.writeFrom(sc, t.item, q, s.From)
	c.Set = m.assignments(sc, t, s.Set, "update")
	m.finishChange(sc, c, t, PolicyUpdate, s.Where, s.ReturningClause)
	c.Checks = slices.Concat(m.Policies(t.Entry).newRows(PolicyUpdate, t.reads()), t.checks)
	return c
}

// Delete analyzes DELETE.
func (m Modifier) Delete(s *ast.DeleteStmt) *tree.Change {
	sc, t, q := m.open(s.With, s.Rel, "delete from")
	m.names.Does(effect.Deletes)
	c := &tree.Change{From: q, Target: t.Entry, Deletes: true}
	t.need(acl.Delete, nil)
	sc.Items = m.writeFrom(sc, t.item, q, s.Using)
	m.finishChange(sc, c, t, PolicyDelete, s.Where, s.ReturningClause)
	return c
}

func (m Modifier) finishChange(s *Scope, c *tree.Change, t *written, command byte, where ast.Expr, returning ast.ReturningClause) {
	if cursor, ok := where.(*ast.CurrentOfExpr); ok {
		c.Where = tree.Both(c.Where, m.currentOf(c.Target, cursor))
	} else if where != nil {
		c.Where = tree.Both(c.Where, m.CoerceBool(m.ExprIn(s, where, inWhere), "WHERE"))
	}
	if k, constant := c.Where.(*tree.Const); !constant || k.Val.Bool() || c.Target.Family == nil { // else no partition is left
		m.names.Changes(c.Target, c.Deletes)
	}
	c.Where = tree.Both(c.Where, c.From.Pulled)
	c.Returning = m.returning(s, t, returning)
	shown := tree.Both
	if t.barrier {
		shown = tree.Behind
	}
	c.Where = tree.Behind(m.Policies(t.Entry).Using(command, t.reads()), shown(t.shown, c.Where))
}

// writeFrom analyzes FROM of UPDATE or USING of DELETE beside the target.
func (m Modifier) writeFrom(s *Scope, target Item, q *tree.Query, list []ast.TableExpr) []Item {
	s.covered = append(s.covered, target)
	(&selection{m.Analyzer, s, q}).from(list)
	for i := range s.Items {
		if s.Items[i].hasRel {
			m.checkAlias([]Item{target}, &s.Items[i], -1)
		}
	}
	return append([]Item{target}, s.Items...)
}

// assignments analyzes SET.
func (m Modifier) assignments(s *Scope, written *written, list []ast.ResTarget, verb string) []tree.Assignment {
	r, rel := written.Entry, written.Relation
	var out []tree.Assignment
	saved := s.clause
	s.clause = inUpdateSet
	multi, whole := map[ast.Expr]*multiSource{}, map[*catalog.Column]bool{}
	for i := range list {
		t := &list[i]
		c := m.column(written, t, verb)
		written.need(acl.Update, []*catalog.Column{c})
		earlier := slices.IndexFunc(out, func(other tree.Assignment) bool { return other.Column == c })
		if earlier >= 0 && (whole[c] || len(t.Indirection) == 0) {
			m.failf(-1, pgerr.SyntaxError, "multiple assignments to same column \"%s\"", c.Name)
		}
		x := m.assignedValue(s, t, multi)
		if whole[c] = len(t.Indirection) == 0; !whole[c] {
			if m.checkUpdatable(c); earlier < 0 {
				earlier, out = len(out), append(out, tree.Assignment{Column: c, X: tree.Named(tree.VarOf(r, c.Num))})
			}
			out[earlier].X = m.withPart(s, out[earlier].X, t, x)
			continue
		}
		if _, ok := x.(*tree.Default); ok {
			if written.view != nil {
				m.checkUpdatable(c)
			} else if c.Generated != 0 {
				continue
			}
			table, of := rel, c
			if written.view != nil { // the default of its table is for INSERT only
				table, of = written.view, written.view.Column(t.Name)
			}
			out = append(out, tree.Assignment{Column: c, X: m.Assign(m.DefaultOf(table, of), c, -1)})
			continue
		}
		m.checkUpdatable(c)
		set := tree.Assignment{Column: c, X: m.Assign(x, c, x.Position())}
		if source, ok := t.Value.(*ast.MultiAssign); ok {
			set.Shared = multi[source.Source].shared
		}
		out = append(out, set)
	}
	s.clause = saved
	return m.regenerate(r, rel, out)
}

func (m Modifier) checkUpdatable(c *catalog.Column) {
	switch {
	case c.Generated != 0:
		m.fail(-1, pgerr.New(pgerr.GeneratedAlways, "column \"%s\" can only be updated to DEFAULT", c.Name).
			WithDetail("Column \"%s\" is a generated column.", c.Name))
	case c.Identity == 'a' && !m.names.Options.Applies:
		m.fail(-1, pgerr.New(pgerr.GeneratedAlways, "column \"%s\" can only be updated to DEFAULT", c.Name).
			WithDetail("Column \"%s\" is an identity column defined as GENERATED ALWAYS.", c.Name))
	}
}

// multiSource is the source of SET (a, b) = source.
type multiSource struct {
	row    []tree.Expr
	query  *tree.Query
	shared tree.Expr // the row of a volatile query, of which row has the fields
}

// assignedValue analyzes the source of one target of SET.
func (m Modifier) assignedValue(s *Scope, t *ast.ResTarget, multi map[ast.Expr]*multiSource) tree.Expr {
	source, ok := t.Value.(*ast.MultiAssign)
	if !ok {
		return m.valueOrDefault(s, t.Value)
	}
	src := multi[source.Source]
	if src == nil {
		src = m.multiSource(s, source)
		multi[source.Source] = src
	}
	if src.query == nil {
		return src.row[source.Column-1]
	}
	col := src.query.Visible()[source.Column-1]
	return &tree.SubLink{Base: tree.Typed(col.X.Type(), col.X.Mod(), source.Pos()), Kind: ast.ExprSubLink, Query: tree.Pick(src.query, source.Column-1)}
}

func (m Modifier) multiSource(s *Scope, source *ast.MultiAssign) *multiSource {
	src := &multiSource{}
	n := 0
	switch x := source.Source.(type) {
	case *ast.RowExpr:
		src.row = m.exprsOrDefault(s, x.Args)
		n = len(src.row)
	case *ast.SubLink:
		if x.Kind != ast.ExprSubLink {
			m.failf(x.Pos(), pgerr.FeatureNotSupported, "source for a multiple-column UPDATE item must be a sub-SELECT or ROW() expression")
		}
		src.query = m.subquery(s, x.Query, nil)
		if n = len(src.query.Visible()); n > 1 && tree.VolatileQuery(src.query) {
			m.shareRow(src, source.Pos())
		}
	default:
		m.failf(source.Source.Pos(), pgerr.FeatureNotSupported, "source for a multiple-column UPDATE item must be a sub-SELECT or ROW() expression")
	}
	if n != source.Columns {
		m.failf(source.Source.Pos(), pgerr.SyntaxError, "number of columns does not match number of values")
	}
	return src
}

// shareRow has all columns come from one run of the source's query.
func (m Modifier) shareRow(src *multiSource, pos int) {
	q, row := tree.Pick(src.query, 0), &tree.Row{Base: tree.Typed(types.RecordOID, -1, pos)}
	src.shared = &tree.SubLink{Base: row.Base, Kind: ast.ExprSubLink, Query: q}
	for i, t := range src.query.Visible() {
		row.Args = append(row.Args, tree.NewVar(tree.Leaves(q.From...)[0], i, pos))
		src.row = append(src.row, &tree.FieldSelect{Base: tree.Typed(t.X.Type(), t.X.Mod(), pos), X: src.shared, Field: i})
	}
	q.Targets[0].X, src.query = row, nil
}

// regenerate adds the stored generated columns, computed from the new values.
func (m Modifier) regenerate(r *tree.Entry, rel *catalog.Relation, set []tree.Assignment) []tree.Assignment {
	generated := generatedColumns(rel)
	if len(generated) == 0 {
		return set
	}
	s := &Scope{}
	own := m.RelationEntry(s, rel)
	s.Items = []Item{ItemOf(own)}
	given := set
	for _, c := range generated {
		x := m.generatedValue(s, own, c, func(num int16) tree.Expr {
			for _, v := range given {
				if v.Column.Num == num {
					return v.X
				}
			}
			return tree.VarOf(r, num)
		})
		set = append(set, tree.Assignment{Column: c, X: x})
	}
	return set
}
