package analyze

import (
	"cmp"
	"slices"
	"strings"

	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Rules make several statements of one, which run one after the other. As in PostgreSQL each action finds the rows of the
// statement again, and computes their new values again. (RewriteQuery)

// eventRows is what actions call the query of these rows. Its columns are "old a", "new a" and so on.
const eventRows = "*rows*"

// modification is a statement that has been analyzed, with what it changes.
type modification struct {
	tree.Step
	*written
}

func (m Modifier) modification(s ast.Stmt) (done modification) {
	m.opened = &done.written
	switch s := s.(type) {
	case *ast.InsertStmt:
		done.Insert = m.Insert(s)
	case *ast.UpdateStmt:
		done.Change = m.Update(s)
	case *ast.DeleteStmt:
		done.Change = m.Delete(s)
	case *ast.SelectStmt:
		done.Step.Query = m.Query(&Scope{parent: m.outer.s}, s)
		done.Step.Query.CTEs = m.outer.q.CTEs
		done.Shows = s.From != nil // NOTIFY has none
	}
	done.Counts = done.written != nil
	return done
}

// named is the relation that the statement names.
func (d modification) named() *catalog.Relation { return cmp.Or(d.view, d.Relation) }

func (d modification) returning() *[]tree.Target {
	switch {
	case d.Insert != nil:
		return &d.Insert.Returning
	case d.Change != nil:
		return &d.Change.Returning
	}
	return new([]tree.Target)
}

// ruleEvents are the events of rules by the verbs of statements.
var ruleEvents = map[string]byte{"update": '2', "insert into": '3', "delete from": '4'}

func eventOf(s tree.Step) byte {
	switch {
	case s.Insert != nil:
		return '3'
	case s.Change == nil:
		return 0
	case s.Change.Deletes:
		return '4'
	}
	return '2'
}

// rulesOf returns the rules that fire for an event.
func (a *Analyzer) rulesOf(on *catalog.Relation, event byte) []*catalog.Relation {
	return slices.DeleteFunc(a.names.Catalog.Rules(on), func(r *catalog.Relation) bool {
		a.names.UseWholeSchema()
		k := r.Rule
		return a.names.Options.Applies || k.Event != event || k.Enabled == 'D' || k.Enabled != 'A' && (k.Enabled == 'R') != a.names.Options.Replica
	})
}

// replaced tells whether a rule takes the place of every statement of a kind on a view.
func (m Modifier) replaced(view *catalog.Relation, verb string) (always bool) {
	sometimes := false
	for _, rule := range m.rulesOf(view, ruleEvents[verb]) {
		condition, _ := m.ruleParts(rule)
		always, sometimes = always || rule.Rule.Instead && condition == nil, sometimes || rule.Rule.Instead
	}
	if sometimes && !always && !m.prints {
		m.fail(-1, pgerr.New(pgerr.ObjectNotInPrerequisiteState, "cannot %s view \"%s\"", verb, view.Name).
			WithDetail("Views with conditional DO INSTEAD rules are not automatically updatable."))
	}
	return always || m.prints && m.opened != nil // the action of a new rule may rely on one that is made later
}

// open is openRelation for a statement that may have rules.
func (m Modifier) open(w *ast.WithClause, rv *ast.RangeVar, verb string) (*Scope, *written, *tree.Query) {
	s, t, q := m.openRelation(w, rv, verb)
	if m.opened != nil {
		*m.opened = t
		return s, t, q
	}
	for _, on := range t.ruled() {
		if len(m.rulesOf(on, ruleEvents[verb])) == 0 {
			continue
		}
		m.fail(-1, pgerr.Unsupported("rules are not supported in this statement"))
	}
	return s, t, q
}

// ruled returns the relations whose rules apply.
func (t *written) ruled() []*catalog.Relation {
	if t.view == nil || t.view == t.Relation {
		return []*catalog.Relation{t.Relation}
	}
	return []*catalog.Relation{t.view, t.Relation}
}

// Rewritten returns a statement as it is, and the steps that its rules make of it: nil where it has none. kind is kindOfRules.
func (a *Analyzer) Rewritten(s ast.Stmt) (original tree.Step, steps []tree.Step, kind string) {
	again := func() modification {
		a.WritesInWith = 0 // those of its WITH clause come anew
		return a.Modifier().modification(s)
	}
	own := again()
	if a.rulesFor(own) == nil {
		return own.Step, nil, ""
	}
	changesInWith := a.WritesInWith > 0
	if changesInWith && slices.ContainsFunc(a.rulesFor(own), a.insertsQuery) {
		action := "INSERT...SELECT"
		if a.names.Catalog.Level.Has(level.Refusals) {
			action = "INSERT ... SELECT"
		}
		a.failf(-1, pgerr.FeatureNotSupported, "%s rule actions are not supported for queries having data-modifying statements in WITH", action)
	}
	if steps = a.rewrite(own, again, nil); changesInWith && len(steps) > 1 {
		a.failf(-1, pgerr.FeatureNotSupported, "WITH cannot be used in a query that is rewritten by rules into multiple queries")
	}
	if kind = a.kindOfRules(own, steps); steps == nil {
		a.WritesInWith = 0
		steps = []tree.Step{Modifier{Analyzer: a, outer: &selection{a, &Scope{}, &tree.Query{}}}.modification(&ast.SelectStmt{}).Step}
	}
	return own.Step, steps, kind
}

// firing is an event of a relation whose rules are being applied.
type firing struct {
	on    *catalog.Relation
	event byte
}

// rewrite returns the steps of a statement, of which at most one counts. again analyzes it anew.
func (a *Analyzer) rewrite(own modification, again func() modification, within []firing) (steps []tree.Step) {
	event, replaced, returned := eventOf(own.Step), false, false
	for i := 0; event != 0 && !replaced && i < len(own.ruled()); i++ {
		f := firing{own.ruled()[i], event}
		for _, rule := range a.rulesOf(f.on, event) {
			a.checkFiring(own, f, within)
			condition, actions := a.ruleParts(rule)
			for n := range actions {
				action := func() modification { return a.action(a.seenFrom(f.on, again), rule, n) }
				first := action()
				returned = returned || *first.returning() != nil
				for _, s := range a.rewrite(first, action, append(slices.Clip(within), f)) {
					s.Counts = s.Counts && rule.Rule.Instead && eventOf(s) == event
					steps = append(steps, s)
				}
			}
			if replaced = replaced || rule.Rule.Instead && condition == nil; rule.Rule.Instead && condition != nil {
				before := again
				a.leaveOut(own, rule)
				if i == 0 && len(own.ruled()) > 1 {
					again = func() modification { next := before(); a.leaveOut(next, rule); return next }
				}
			}
		}
	}
	if replaced && !returned && *own.returning() != nil {
		verb := (&catalog.Rule{Event: event}).Verb()
		a.fail(-1, pgerr.New(pgerr.FeatureNotSupported, "cannot perform %s RETURNING on relation \"%s\"", verb, own.named().Name).
			WithHint("You need an unconditional ON %s DO INSTEAD rule with a RETURNING clause.", verb))
	}
	counted := !replaced
	for i := range slices.Backward(steps) {
		steps[i].Counts, counted = steps[i].Counts && !counted, counted || steps[i].Counts
	}
	switch {
	case replaced:
		return steps
	case own.Insert != nil:
		return append([]tree.Step{own.Step}, steps...)
	}
	return append(steps, own.Step)
}

// seenFrom analyzes a statement again, for the rules of a relation.
func (a *Analyzer) seenFrom(on *catalog.Relation, again func() modification) modification {
	defer func(before *catalog.Relation) { a.ruledView = before }(a.ruledView)
	a.ruledView = on
	return again()
}

// RewrittenChange returns the steps that rules make of the change which build gives anew with each call.
func (a *Analyzer) RewrittenChange(build func() *tree.Change) []tree.Step {
	again := func() modification {
		c := build()
		return modification{tree.Step{Change: c}, tableWritten(c.Target)}
	}
	return a.rewrite(again(), again, nil)
}

// HasRules tells whether any fire for an event.
func (a *Analyzer) HasRules(on *catalog.Relation, event catalog.TriggerType) bool {
	return len(a.rulesOf(on, map[catalog.TriggerType]byte{catalog.OnUpdate: '2', catalog.OnInsert: '3', catalog.OnDelete: '4'}[event])) > 0
}

// inWith analyzes a statement of WITH. One rule may put one other statement in its place.
func (m Modifier) inWith(s ast.Stmt) tree.Step {
	if merge, ok := s.(*ast.MergeStmt); ok {
		q := m.Merge(merge)
		q.Write.Counts = false
		return tree.Step{Query: q}
	}
	again := func() modification { return m.modification(s) }
	own := again()
	if m.rulesFor(own) == nil {
		return own.Step
	}
	steps := m.rewrite(own, again, nil)
	if kind := m.kindOfRules(own, steps); kind != "" {
		m.failf(-1, pgerr.FeatureNotSupported, "%s rules are not supported for data-modifying statements in WITH", kind)
	}
	return steps[0]
}

// rulesFor returns those that a statement fires.
func (a *Analyzer) rulesFor(own modification) (rules []*catalog.Relation) {
	for _, on := range own.ruled() {
		rules = append(rules, a.rulesOf(on, eventOf(own.Step))...)
	}
	return rules
}

// kindOfRules tells by what rules a statement has become some steps, "" where that is one change.
func (a *Analyzer) kindOfRules(own modification, steps []tree.Step) string {
	switch {
	case len(steps) == 0:
		return "DO INSTEAD NOTHING"
	case len(steps) > 1:
	case eventOf(steps[0]) != 0:
		return ""
	case steps[0].Shows:
		return "DO INSTEAD SELECT"
	default:
		return "DO INSTEAD NOTIFY"
	}
	for _, rule := range a.rulesFor(own) {
		if condition, _ := a.ruleParts(rule); !rule.Rule.Instead {
			return "DO ALSO"
		} else if condition != nil {
			return "conditional DO INSTEAD"
		}
	}
	return "multi-statement DO INSTEAD"
}

func (a *Analyzer) checkFiring(own modification, f firing, within []firing) {
	switch {
	case slices.Contains(within, f):
		a.failf(-1, pgerr.InvalidObjectDefinition, "infinite recursion detected in rules for relation \"%s\"", f.on.Name)
	case own.Insert != nil && own.Insert.Conflict != nil:
		a.failf(-1, pgerr.FeatureNotSupported, "INSERT with ON CONFLICT clause cannot be used with table that has INSERT or UPDATE rules")
	}
}

// inRule runs the analysis of a rule's text, with the privileges of the owner of its relation.
func (a *Analyzer) inRule(rule *catalog.Relation, analyze func()) {
	owner := a.names.Catalog.RelationByOID(rule.On()).Owner
	body, from := a.body, a.names.Turn(lookup.Text{SQL: rule.View.SQL, Views: a.names.Views + 1, SearchPath: CatalogPath, Checker: owner})
	a.names.AsMade(rule.View.SQL)
	a.body = nil
	analyze()
	a.body = body
	a.names.Turn(from)
}

// changedRows returns the query of the rows that a statement changes, with their old and new values as a relation has them.
func (a *Analyzer) changedRows(d modification, on *catalog.Relation) *tree.Query {
	var q *tree.Query
	given := map[int16]tree.Expr{}
	if p := d.Insert; p != nil {
		var values []tree.Expr
		q, values = a.insertedRows(p)
		for i, x := range values {
			given[p.Columns[i].Num] = x
		}
	} else {
		q = d.Change.Rows()
		for _, set := range d.Change.Set {
			given[set.Column.Num] = set.X
		}
	}
	for _, row := range ruleRows[eventOf(d.Step)] {
		for i, c := range on.LiveColumns() {
			var x tree.Expr
			if on == d.view {
				x = d.item.cols[i].x
			} else {
				x = tree.VarOf(d.Entry, c.Num)
			}
			if row == "new" {
				x = a.given(x, d.Entry, func(i int) tree.Expr {
					c := d.Columns[i]
					if d.Insert != nil {
						return cmp.Or(given[c.Num], tree.Expr(&tree.Const{Base: tree.Typed(c.OID, c.Typmod, -1)}))
					}
					return cmp.Or(given[c.Num], tree.Expr(tree.NewVar(d.Entry, i, -1)))
				})
			}
			q.Targets = append(q.Targets, tree.Target{Name: row + " " + c.Name, X: x})
		}
	}
	return q
}

// given is tree.Given, which does not reach into sub-queries.
func (a *Analyzer) given(x tree.Expr, r *tree.Entry, column func(i int) tree.Expr) tree.Expr {
	a.checkOutsideQueries(x, r)
	return tree.Given(x, r, column)
}

// checkOutsideQueries refuses a sub-query in x that reads an entry.
func (a *Analyzer) checkOutsideQueries(x tree.Expr, r *tree.Entry) {
	if tree.Contains(x, func(y tree.Expr) bool { _, is := y.(*tree.SubLink); return is && tree.Reads(y, r) }) {
		a.fail(-1, pgerr.Unsupported("a sub-query over the changed row is not supported here for a relation with rules").WithHint("Use a trigger."))
	}
}

// insertedRows returns a query without targets for the rows of INSERT, and the values of its columns.
func (a *Analyzer) insertedRows(p *tree.Insert) (*tree.Query, []tree.Expr) {
	q := tree.Within(p.With)
	switch {
	case p.Source != nil:
		q.From = []tree.FromItem{&tree.FromEntry{Entry: p.Source}}
		return q, p.Values
	case len(p.Rows) == 1:
		return q, p.Rows[0]
	}
	item, values := a.names.Common.ValuesEntry(q, p.Rows)
	q.From = []tree.FromItem{item}
	return q, values
}

// ruleItems are old and new, over an entry of such rows.
func ruleItems(r *tree.Entry, bare bool) (items []Item) {
	for _, row := range [...]string{"old", "new"} {
		it := Item{name: row, hasRel: true, hasCols: bare}
		for i, c := range r.Columns {
			if name, is := strings.CutPrefix(c.Name, row+" "); is && !c.Hidden {
				it.cols = append(it.cols, itemColumn{name, tree.NewVar(r, i, -1)})
			}
		}
		if it.cols != nil {
			items = append(items, it)
		}
	}
	return items
}

// meeting returns an entry for the rows of a query, a query of it without targets, and the condition of a rule over it.
func (a *Analyzer) meeting(rows *tree.Query, rule *catalog.Relation) (r *tree.Entry, q *tree.Query, condition tree.Expr) {
	s := &Scope{}
	r = a.QueryEntry(s, rows)
	if written, _ := a.ruleParts(rule); written != nil {
		s.Items = ruleItems(r, true)
		a.inRule(rule, func() { condition = a.CoerceBool(a.ExprIn(s, written, inWhere), "WHERE") })
	}
	return r, &tree.Query{Level: &s.Level, From: []tree.FromItem{&tree.FromEntry{Entry: r}}}, condition
}

// leaveOut keeps a statement from the rows that meet the condition of a rule.
func (a *Analyzer) leaveOut(d modification, rule *catalog.Relation) {
	rows := a.changedRows(d, a.names.Catalog.RelationByOID(rule.On()))
	notTrue := func(x tree.Expr) tree.Expr { return &tree.BoolTest{Base: tree.TypedBool(-1), X: x, Not: true} }
	if d.Change != nil {
		r, _, condition := a.meeting(rows, rule)
		d.Change.Where = tree.Both(d.Change.Where, notTrue(a.given(condition, r, func(i int) tree.Expr { return rows.Targets[i].X })))
		return
	}
	p := d.Insert
	r, q, condition := a.meeting(rows, rule)
	for _, c := range p.Columns {
		at := slices.IndexFunc(r.Columns, func(own tree.Column) bool { return own.Name == "new "+c.Name })
		q.Targets = append(q.Targets, tree.Target{Name: c.Name, X: tree.NewVar(r, at, -1)})
	}
	q.Where = notTrue(condition)
	p.With, p.Rows, p.Values = &tree.Query{Level: p.With.Level}, nil, nil
	p.Source = a.QueryEntry(&Scope{}, q)
	for i := range p.Columns {
		p.Values = append(p.Values, tree.NewVar(p.Source, i, -1))
	}
}

// action analyzes action n of a rule for the rows of a statement. Its RETURNING gives what that of the statement asks for.
func (a *Analyzer) action(of modification, rule *catalog.Relation, n int) (done modification) {
	on := a.names.Catalog.RelationByOID(rule.On())
	written, actions := a.ruleParts(rule)
	changed := a.changedRows(of, on)
	if c := of.Change; c != nil && !tree.Reads(c.Where, c.Target) && !readsRuleRows(actions[n]) && !readsRuleRows(written) {
		// Nothing is about the rows of the table, so PostgreSQL leaves it out: the action runs once, and not for each.
		changed.From, changed.Targets = changed.From[1:], []tree.Target{{X: tree.NewInt(1, types.Int4OID)}}
	}
	r, q, condition := a.meeting(changed, rule)
	for i, c := range r.Columns {
		if !c.Hidden {
			q.Targets = append(q.Targets, tree.Target{Name: c.Name, X: tree.NewVar(r, i, -1)})
		}
	}
	q.Where = condition
	rows := &tree.CTE{Name: eventRows, ID: a.names.Common.NewCTEID(), Query: q}
	outer := &selection{a, &Scope{ctes: []*tree.CTE{rows}}, &tree.Query{CTEs: []*tree.CTE{rows}}}
	outer.finishCTE(rows, &ast.CommonTableExpr{Name: eventRows})
	a.inRule(rule, func() { done = Modifier{Analyzer: a, outer: outer}.modification(actions[n]) })
	gives := *done.returning()
	if *done.returning() = nil; gives == nil {
		return done
	}
	column := func(i int) tree.Expr {
		at := slices.IndexFunc(on.LiveColumns(), func(c *catalog.Column) bool { return i < len(of.Columns) && c.Name == of.Columns[i].Name })
		a.notInRule(at < 0, "RETURNING of a system column")
		return gives[at].X
	}
	for _, t := range *of.returning() {
		t.X = a.given(t.X, of.Entry, column)
		for n, row := range [...]*tree.Entry{of.Old, of.New} {
			if row != nil {
				t.X = a.returnedByAction(t.X, row, done, n == 1, column)
			}
		}
		t.X = a.substituted(t.X)
		*done.returning() = append(*done.returning(), t)
	}
	return done
}

// returnedByAction returns x with the old or the new row of an action in the place of that row of its statement. column gives what
// the action returns for a column.
func (a *Analyzer) returnedByAction(x tree.Expr, row *tree.Entry, action modification, isNew bool, column func(i int) tree.Expr) tree.Expr {
	a.checkOutsideQueries(x, row)
	own := (&returned{Modifier: a.Modifier(), scope: &Scope{}, target: action.written}).entry(isNew)
	own.Owner = action.Owner
	return tree.Rewrite(x, func(y tree.Expr) tree.Expr {
		switch v, ok := y.(*tree.Var); {
		case !ok || v.Entry != row:
			return nil
		case row.Columns[v.Col].Presence:
			return tree.Presence(own, -1)
		default:
			a.notInRule(row.Columns[v.Col].Hidden, "RETURNING of a system column")
			return nullWithout(own, a.given(column(v.Col), action.Entry, func(i int) tree.Expr {
				a.notInRule(action.Columns[i].Hidden, "RETURNING of a system column")
				return tree.NewVar(own, i, -1)
			}))
		}
	})
}
