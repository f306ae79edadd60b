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

// merging is a MERGE under analysis. Each WHEN clause is a step of its own: a query for the rows
// that it is about, which are kept, and a change made of them.
type merging struct {
	Modifier
	stmt   *ast.MergeStmt
	target *tree.Entry
	with   *tree.Query
	source tree.FromItem
	scope  *Scope
	items  [2][]Item // what is visible in WHEN; by MergeWhen.Matched
	on     tree.Expr
	found  [2]tree.Expr // that no clause before was for the pair; by MergeWhen.Matched
	once   []*tree.Entry
}

// Merge analyzes MERGE, and adds its steps. It returns the target, and a query without columns over the source.
func (m Modifier) Merge(s *ast.MergeStmt) (*tree.Entry, *tree.Query) {
	if r := m.names.FindRelation(s.Rel); r != nil && (r.Kind == catalog.KindView || r.Kind == catalog.KindMatview) {
		m.fail(-1, pgerr.New(pgerr.FeatureNotSupported, "cannot execute MERGE on relation \"%s\"", r.Name).
			WithDetail("This operation is not supported for %s.", map[bool]string{true: "views", false: "materialized views"}[r.Kind == catalog.KindView]))
	}
	rel := m.names.TargetRelation(s.Rel, "merge into")
	if len(m.names.Catalog.Rules(rel)) > 0 {
		m.fail(-1, pgerr.New(pgerr.FeatureNotSupported, "cannot execute MERGE on relation \"%s\"", rel.Name).WithDetail("MERGE is not supported for relations with rules."))
	}
	sc, q := m.writeScope(s.With)
	r := m.targetEntry(sc, s.Rel, rel, s.Rel.Only)
	m.searchTarget(r)
	g := &merging{Modifier: m, stmt: s, target: r, with: q, scope: sc}
	g.join(q)
	r.Filter = m.Policies(r).Using(PolicySelect, false)
	var last [2]bool
	for i := range s.Whens {
		w := &s.Whens[i]
		if last[b2i(w.Matched)] {
			m.failf(-1, pgerr.SyntaxError, "unreachable WHEN clause specified after unconditional WHEN clause")
		}
		last[b2i(w.Matched)] = w.Cond == nil
	}
	for i := range s.Whens {
		g.when(&s.Whens[i])
	}
	if len(g.once) > 0 {
		m.Steps.First = append(m.Steps.First, tree.Step{Once: g.once})
	}
	return r, tree.Within(q, g.source)
}

// join analyzes USING and ON.
func (g *merging) join(q *tree.Query) {
	(&selection{g.Analyzer, g.scope, q}).from([]ast.TableExpr{g.stmt.Source})
	g.source, q.From = q.From[0], nil
	target := ItemOf(g.target)
	for i := range g.scope.Items {
		if it := &g.scope.Items[i]; it.hasRel && it.name == target.name {
			g.fail(-1, pgerr.New(pgerr.DuplicateAlias, "name \"%s\" specified more than once", it.name).
				WithDetail("The name is used both as MERGE target table and data source."))
		}
	}
	g.items = [2][]Item{g.scope.Items, append([]Item{target}, g.scope.Items...)}
	g.scope.Items = g.items[1]
	g.scope.parent = &Scope{from: true, Items: []Item{target}} // where it is not visible it is there
	g.on = tree.Both(g.CoerceBool(g.ExprIn(g.scope, g.stmt.On, inJoinOn), "JOIN/ON"), q.Pulled)
	for _, r := range tree.Leaves(g.source) {
		if len(g.stmt.Whens) > 1 && r.Kind == tree.SubqueryEntry && !r.Lateral && tree.QueryContains(r.Query, isVolatileCall) {
			g.keepSource(r)
		}
	}
	if len(g.stmt.Whens) > 1 && (tree.IsVolatile(g.on) || tree.QueryContains(&tree.Query{From: []tree.FromItem{g.source}}, isVolatileCall)) {
		g.fail(-1, pgerr.Unsupported("MERGE with several WHEN clauses over volatile functions is not supported").
			WithHint("Call them in a sub-query of USING."))
	}
}

// keepSource has a sub-query of USING run once, before all clauses, which read its rows.
func (g *merging) keepSource(r *tree.Entry) {
	inner := g.names.Common.NewEntry(g.with.Level, tree.SubqueryEntry)
	inner.Query, inner.Columns = r.Query, slices.Clone(r.Columns)
	k := g.keep(tree.Within(g.with, &tree.FromEntry{Entry: inner}))
	r.Query = k.Rows()
	for i, c := range r.Columns {
		r.Query.Targets = append(r.Query.Targets, tree.Target{X: k.push(tree.NewVar(inner, i, -1)), Name: c.Name, Hidden: c.Hidden})
	}
}

func isVolatileCall(x tree.Expr) bool {
	f, ok := x.(*tree.Call)
	return ok && f.Fn.Volatility == 'v'
}

// when adds the steps of a WHEN clause.
func (g *merging) when(w *ast.MergeWhen) {
	s := g.scope
	s.Items = g.items[b2i(w.Matched)]
	id := tree.RowIDOf(g.target)
	where := g.found[b2i(w.Matched)]
	if w.Cond != nil {
		cond := g.CoerceBool(g.ExprIn(s, w.Cond, inMergeWhen), "WHEN")
		if tree.IsVolatile(cond) {
			g.fail(cond.Position(), pgerr.Unsupported("volatile functions in WHEN of MERGE are not supported"))
		}
		rest := &tree.BoolTest{Base: tree.TypedBool(-1), X: cond, Kind: ast.TestTrue, Not: true}
		g.found[b2i(w.Matched)] = tree.Both(where, rest)
		where = tree.Both(where, cond)
	}
	if w.Action == ast.MergeDoNothing {
		g.target.Access.Need(acl.Select)
		return
	}
	join := &tree.Join{Kind: ast.JoinInner, Left: g.source, Right: &tree.FromEntry{Entry: g.target}, On: g.on}
	if !w.Matched {
		join.Kind = ast.JoinLeft
		where = tree.Both(where, &tree.NullTest{Base: tree.TypedBool(-1), X: id})
	}
	q := tree.Within(g.with, join)
	q.Where = where
	if w.Action == ast.MergeInsert {
		g.insert(w, q)
		return
	}
	c := &tree.Change{Target: g.target, Deletes: w.Action == ast.MergeDelete}
	g.names.Changes(g.target, c.Deletes)
	if guard := g.Policies(g.target); c.Deletes {
		g.names.Does(effect.Deletes)
		g.target.Access.Need(acl.Delete)
		c.Checks = g.checked(guard.found(PolicyDelete, false, "target"))
	} else {
		c.Checks = g.checked(guard.found(PolicyUpdate, false, "target"), guard.newRows(PolicyUpdate, true))
		g.names.Does(effect.Updates)
		c.Set = g.assignments(s, tableWritten(g.target), w.Set, "update")
	}
	if g.Steps.Rowwise {
		g.Steps.First = append(g.Steps.First, tree.Step{Change: c, Query: q, Counts: true})
		return
	}
	k := g.keep(q)
	g.Steps.Last = append(g.Steps.Last, tree.Step{Change: g.changeOf(k, c, id), Counts: true})
	g.once = append(g.once, k.rows)
}

func (g *merging) insert(w *ast.MergeWhen, q *tree.Query) {
	g.names.Does(effect.Inserts)
	s := &ast.InsertStmt{At: w.At, Rel: g.stmt.Rel, Columns: w.Columns, Override: w.Override}
	p := &tree.Insert{With: g.with, Target: g.target, Rows: [][]tree.Expr{{}}}
	if w.Values != nil {
		s.Query = &ast.SelectStmt{Values: [][]ast.Expr{w.Values}}
		p.Columns = g.insertColumns(s, tableWritten(g.target))
		g.insertValues(&Scope{parent: g.scope}, p, s, false)
	}
	p.Given, p.Checks = p.Columns, g.checked(g.Policies(g.target).newRows(PolicyInsert, false))
	tableWritten(g.target).need(acl.Insert, p.Given)
	g.CompleteColumns(p)
	if g.Steps.Rowwise {
		g.Steps.First = append(g.Steps.First, tree.Step{Insert: p, Query: q, Counts: true})
		return
	}
	k := g.keep(q)
	next := &tree.Insert{With: &tree.Query{Level: q.Level}, Target: g.target, Given: p.Given, Columns: p.Columns, Source: k.rows}
	for _, x := range p.Rows[0] {
		next.Values = append(next.Values, k.push(x))
	}
	if len(next.Values) == 0 {
		k.push(tree.NewInt(1, types.Int4OID)) // there are rows all the same
	}
	g.Steps.Last = append(g.Steps.Last, tree.Step{Insert: next, Counts: true})
}
