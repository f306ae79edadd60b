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

// merging is a MERGE under analysis.
type merging struct {
	Modifier
	stmt   *ast.MergeStmt
	target *written
	query  *tree.Query
	scope  *Scope
	source []Item

	// These are NULL in the rows of the join that lack that side. inSource is nil where there are no such rows.
	inTarget, inSource tree.Expr
}

// mergeVerbs are the verbs of the actions.
var mergeVerbs = map[ast.MergeAction]string{ast.MergeInsert: "insert into", ast.MergeUpdate: "update", ast.MergeDelete: "delete from"}

// Merge analyzes MERGE. The query joins the source with the target, and has an action for each WHEN clause.
func (m Modifier) Merge(s *ast.MergeStmt) *tree.Query {
	if s.With != nil && s.With.Recursive {
		m.failf(-1, pgerr.SyntaxError, "WITH RECURSIVE is not supported for MERGE statement")
	}
	g := &merging{Modifier: m, stmt: s}
	g.openTarget()
	q, t := g.query, g.target
	q.Write = &tree.Write{Target: t.Entry, Merges: true, Counts: true}
	g.join(q)
	t.Filter = tree.Behind(m.Policies(t.Entry).Using(PolicySelect, false), t.shown)
	var last [3]bool
	for i := range s.Whens {
		w := &s.Whens[i]
		if last[w.Match] {
			m.failf(-1, pgerr.SyntaxError, "unreachable WHEN clause specified after unconditional WHEN clause")
		}
		last[w.Match] = w.Cond == nil
	}
	for i := range s.Whens {
		q.Write.Actions = append(q.Write.Actions, g.when(&s.Whens[i]))
	}
	g.scope.Items = append(slices.Clip(g.source), t.item)
	q.Targets = g.returning(g.scope, t, s.ReturningClause)
	return q
}

// openTarget opens the scope of the statement, and finds what it changes.
func (g *merging) openTarget() {
	g.merges = []string{}
	for _, w := range g.stmt.Whens {
		if w.Action != ast.MergeDoNothing {
			g.merges = append(g.merges, mergeVerbs[w.Action])
		}
	}
	verb := "merge into"
	switch r := g.names.FindRelation(g.stmt.Rel); {
	case r == nil:
	case r.Kind == catalog.KindMatview:
		g.fail(-1, pgerr.New(pgerr.FeatureNotSupported, "cannot execute MERGE on relation \"%s\"", r.Name).
			WithDetail("This operation is not supported for materialized views."))
	case r.Kind == catalog.KindView:
		verb = append(slices.Clip(g.merges), "update")[0] // the view takes all actions in the same way
	}
	g.scope, g.target, g.query = g.openRelation(g.stmt.With, g.stmt.Rel, verb)
	g.checkNoRules(g.target.Relation)
}

func (m Modifier) checkNoRules(rel *catalog.Relation) {
	if len(m.rulesOf(rel, '2'))+len(m.rulesOf(rel, '3'))+len(m.rulesOf(rel, '4')) > 0 {
		m.fail(-1, pgerr.New(pgerr.FeatureNotSupported, "cannot execute MERGE on relation \"%s\"", rel.Name).WithDetail("MERGE is not supported for relations with rules."))
	}
}

// checkMergedView refuses a view unless all actions go to its triggers, or all to the relation below it. why is tree.NotWritable.
func (m Modifier) checkMergedView(view *catalog.Relation, why string) {
	m.checkNoRules(view)
	direct := slices.DeleteFunc(slices.Clone(m.merges), func(verb string) bool { return view.WrittenInstead(events[verb]) })
	switch {
	case len(direct) == 0:
	case why != "":
		words := verbs[direct[0]]
		m.fail(-1, pgerr.New(pgerr.ObjectNotInPrerequisiteState, "cannot %s view \"%s\"", direct[0], view.Name).WithDetail("%s", why).
			WithHint("To enable %s the view using MERGE, provide an INSTEAD OF %s trigger.", words[0], words[1]))
	case len(direct) < len(m.merges):
		m.fail(-1, pgerr.New(pgerr.FeatureNotSupported, "cannot merge into view \"%s\"", view.Name).
			WithDetail("MERGE is not supported for views with INSTEAD OF triggers for some actions but not all.").
			WithHint("To enable merging into the view, either provide a full set of INSTEAD OF triggers or drop the existing INSTEAD OF triggers."))
	}
}

// acts tells whether the statement changes something for rows of a kind.
func (g *merging) acts(match ast.MergeMatch) bool {
	return slices.ContainsFunc(g.stmt.Whens, func(w ast.MergeWhen) bool { return w.Match == match && w.Action != ast.MergeDoNothing })
}

// join analyzes USING and ON.
func (g *merging) join(q *tree.Query) {
	(&selection{g.Analyzer, g.scope, q}).from([]ast.TableExpr{g.stmt.Source})
	target := g.target.item
	for i := range g.scope.Items {
		if it := &g.scope.Items[i]; it.hasRel && it.name == target.name {
			g.fail(-1, pgerr.New(pgerr.DuplicateAlias, "name \"%s\" specified more than once", it.name).
				WithDetail("The name is used both as MERGE target table and data source."))
		}
	}
	g.source = g.scope.Items
	g.scope.Items = append([]Item{target}, g.source...)
	g.scope.parent = &Scope{parent: g.scope.parent, from: true, Items: g.scope.Items} // where one is not visible it is there
	join := &tree.Join{Kind: ast.JoinInner, Left: q.From[0], Right: &tree.FromEntry{Entry: g.target.Entry}}
	join.On = g.CoerceBool(g.ExprIn(g.scope, g.stmt.On, inJoinOn), "JOIN/ON")
	if g.target.Relation.Stored() {
		g.inTarget = tree.RowIDOf(g.target.Entry)
	} else {
		join.Right, g.inTarget = g.marked(join.Right, nil)
	}
	if g.acts(ast.NotMatchedByTarget) {
		join.Kind = ast.JoinLeft
	}
	if g.acts(ast.NotMatchedBySource) {
		join.Kind = map[ast.JoinType]ast.JoinType{ast.JoinInner: ast.JoinRight, ast.JoinLeft: ast.JoinFull}[join.Kind]
		makeOptional(g.source)
		join.Left, g.inSource = g.marked(join.Left, q.Pulled)
		q.Write.NoSource = &tree.NullTest{Base: tree.TypedBool(-1), X: g.inSource}
	} else {
		join.On = tree.Both(join.On, q.Pulled)
	}
	if join.Kind == ast.JoinFull { // of two plans with the same cost, PostgreSQL's has the target outside
		join.Left, join.Right = join.Right, join.Left
	}
	q.From = []tree.FromItem{join}
}

// marked returns the rows of an item that meet a condition, which may be nil, and a column of these that is never NULL.
func (g *merging) marked(item tree.FromItem, condition tree.Expr) (tree.FromItem, tree.Expr) {
	one, columns := g.names.Common.ValuesEntry(g.query, [][]tree.Expr{{tree.NewInt(1, types.Int4OID)}})
	return &tree.Join{Kind: ast.JoinInner, Left: item, Right: one, On: condition}, columns[0]
}

// rows is the condition for the rows of the join that are of a kind.
func (g *merging) rows(match ast.MergeMatch) tree.Expr {
	inTarget := &tree.NullTest{Base: tree.TypedBool(-1), X: g.inTarget, Not: match != ast.NotMatchedByTarget}
	if g.inSource != nil {
		return tree.Both(inTarget, &tree.NullTest{Base: tree.TypedBool(-1), X: g.inSource, Not: match != ast.NotMatchedBySource})
	} else if match == ast.NotMatchedBySource {
		return tree.NewInt(0, types.BoolOID)
	}
	return inTarget
}

// when analyzes a WHEN clause.
func (g *merging) when(w *ast.MergeWhen) *tree.Action {
	s, t := g.scope, g.target
	if s.Items = nil; w.Match != ast.NotMatchedByTarget {
		s.Items = append(s.Items, t.item)
	}
	if w.Match != ast.NotMatchedBySource {
		s.Items = append(s.Items, g.source...)
	}
	action, guard := &tree.Action{When: g.rows(w.Match)}, g.Policies(t.Entry)
	if w.Cond != nil {
		action.When = tree.Both(action.When, g.CoerceBool(g.ExprIn(s, w.Cond, inMergeWhen), "WHEN"))
	}
	switch w.Action {
	case ast.MergeDoNothing:
		t.need(acl.Select, nil)
	case ast.MergeInsert:
		g.insert(w, action)
	case ast.MergeDelete:
		g.names.Changes(t.Entry, true)
		g.names.Does(effect.Deletes)
		t.need(acl.Delete, nil)
		action.Event, action.Checks = catalog.OnDelete, guard.found(PolicyDelete, false, "target")
	default:
		g.names.Changes(t.Entry, false)
		action.Event, action.Checks = catalog.OnUpdate, slices.Concat(guard.found(PolicyUpdate, false, "target"), guard.newRows(PolicyUpdate, true), t.checks)
		g.names.Does(effect.Updates)
		action.Set = g.assignments(s, t, w.Set, "merge into")
	}
	return action
}

func (g *merging) insert(w *ast.MergeWhen, action *tree.Action) {
	g.names.Does(effect.Inserts)
	m, t := g.Modifier, g.target
	m.into = t
	s := &ast.InsertStmt{At: w.At, Rel: g.stmt.Rel, Columns: w.Columns, Override: w.Override}
	p := &tree.Insert{With: g.query, Target: t.Entry, Rows: [][]tree.Expr{{}}}
	if w.Values != nil {
		s.Query = &ast.SelectStmt{Values: [][]ast.Expr{w.Values}}
		p.Columns = m.insertColumns(s, t)
		m.insertValues(&Scope{parent: g.scope}, p, s, false)
	}
	action.Event, action.Given = catalog.OnInsert, p.Columns
	action.Checks = slices.Concat(g.Policies(t.Entry).newRows(PolicyInsert, g.stmt.Returning != nil), t.checks)
	t.need(acl.Insert, action.Given)
	m.CompleteColumns(p)
	action.Set = p.Assignments(p.Rows[0])
}
