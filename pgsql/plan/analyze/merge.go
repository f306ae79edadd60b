package analyze

import (
	"slices"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgwire/pgerr"
)

// merging is a MERGE under analysis.
type merging struct {
	Modifier
	stmt   *ast.MergeStmt
	target *tree.Entry
	query  *tree.Query
	scope  *Scope
	items  [2][]Item // what is visible in WHEN; by MergeWhen.Matched
}

// Merge analyzes MERGE. The query joins the source with the target, and has an action for each WHEN clause.
func (m Modifier) Merge(s *ast.MergeStmt) *tree.Query {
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
	g := &merging{Modifier: m, stmt: s, target: r, query: q, scope: sc}
	q.Write = &tree.Write{Target: r, Merges: true, Counts: true}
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
		q.Write.Actions = append(q.Write.Actions, g.when(&s.Whens[i]))
	}
	return q
}

// join analyzes USING and ON.
func (g *merging) join(q *tree.Query) {
	(&selection{g.Analyzer, g.scope, q}).from([]ast.TableExpr{g.stmt.Source})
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
	join := &tree.Join{Kind: ast.JoinInner, Left: q.From[0], Right: &tree.FromEntry{Entry: g.target}}
	join.On = tree.Both(g.CoerceBool(g.ExprIn(g.scope, g.stmt.On, inJoinOn), "JOIN/ON"), q.Pulled)
	if slices.ContainsFunc(g.stmt.Whens, func(w ast.MergeWhen) bool { return !w.Matched && w.Action != ast.MergeDoNothing }) {
		join.Kind = ast.JoinLeft
	}
	q.From = []tree.FromItem{join}
}

// when analyzes a WHEN clause.
func (g *merging) when(w *ast.MergeWhen) *tree.Action {
	s := g.scope
	s.Items = g.items[b2i(w.Matched)]
	action := &tree.Action{When: &tree.NullTest{Base: tree.TypedBool(-1), X: tree.RowIDOf(g.target), Not: w.Matched}}
	if w.Cond != nil {
		action.When = tree.Both(action.When, g.CoerceBool(g.ExprIn(s, w.Cond, inMergeWhen), "WHEN"))
	}
	switch w.Action {
	case ast.MergeDoNothing:
		g.target.Access.Need(acl.Select)
	case ast.MergeInsert:
		g.insert(w, action)
	case ast.MergeDelete:
		g.names.Changes(g.target, true)
		g.names.Does(effect.Deletes)
		g.target.Access.Need(acl.Delete)
		action.Event, action.Checks = catalog.OnDelete, g.Policies(g.target).found(PolicyDelete, false, "target")
	default:
		g.names.Changes(g.target, false)
		guard := g.Policies(g.target)
		action.Event, action.Checks = catalog.OnUpdate, slices.Concat(guard.found(PolicyUpdate, false, "target"), guard.newRows(PolicyUpdate, true))
		g.names.Does(effect.Updates)
		action.Set = g.assignments(s, tableWritten(g.target), w.Set, "update")
	}
	return action
}

func (g *merging) insert(w *ast.MergeWhen, action *tree.Action) {
	g.names.Does(effect.Inserts)
	s := &ast.InsertStmt{At: w.At, Rel: g.stmt.Rel, Columns: w.Columns, Override: w.Override}
	p := &tree.Insert{With: g.query, Target: g.target, Rows: [][]tree.Expr{{}}}
	if w.Values != nil {
		s.Query = &ast.SelectStmt{Values: [][]ast.Expr{w.Values}}
		p.Columns = g.insertColumns(s, tableWritten(g.target))
		g.insertValues(&Scope{parent: g.scope}, p, s, false)
	}
	action.Event, action.Given, action.Checks = catalog.OnInsert, p.Columns, g.Policies(g.target).newRows(PolicyInsert, false)
	tableWritten(g.target).need(acl.Insert, action.Given)
	g.CompleteColumns(p)
	action.Set = p.Assignments(p.Rows[0])
}
