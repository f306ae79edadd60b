package planner

import (
	"slices"

	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

// lockRows is FOR UPDATE or its kin.
type lockRows struct {
	properties
	input    relation
	marks    []rowMark
	noSource *expr.Expr // tree.Write.NoSource

	outermost, sparing, singly bool // see exec.LockRows
}

// rowMark is a tree.RowMark that has been bound.
type rowMark struct {
	*tree.RowMark
	entry           *tableEntry
	table, strength *expr.Expr
}

func (p *planner) bindMark(m *tree.RowMark, strength *expr.Expr) rowMark {
	p.bind(m.RowID) // so it counts as used
	return rowMark{m, p.entries[m.Entry].table, p.bind(m.Table), strength}
}

func (p *planner) bindLocks(q *tree.Query, input relation) relation {
	r := &lockRows{properties: above(input), input: input, outermost: len(p.levels) == 1}
	r.volatile, r.sparing = true, q.Limit != nil || !r.outermost && mayStopEarly(p.levels[0].Query)
	r.singly = slices.ContainsFunc(q.Targets, func(t tree.Target) bool { return tree.Contains(t.X, tree.MayWrite) })
	for i := range q.Marks {
		r.marks = append(r.marks, p.bindMark(&q.Marks[i], integer(int64(q.Marks[i].Strength))))
	}
	return r
}

// mayStopEarly tells whether a statement may leave rows of a query within it unread.
func mayStopEarly(statement *tree.Query) (may bool) {
	tree.EachQuery(statement, func(q *tree.Query) { may = may || q.Limit != nil })
	return may || slices.ContainsFunc(tree.SubLinks(statement), func(link *tree.SubLink) bool { return link.Kind == ast.ExistsSubLink })
}

// plan tests the conditions of the query around it before rows are locked, and again on their newest versions. As in PostgreSQL the
// conditions of joins come only afterwards.
func (r *lockRows) plan(p *planner, req request) *path {
	own, _ := split(req.quals, func(x *expr.Expr) bool { return !x.Volatile() && x.Reads().Within(r.outputs) })
	in := p.best(r.input, request{quals: own, rows: req.rows})
	t := &path{rows: in.rows, startup: in.startup, total: in.total + in.rows*storeCost}
	t.build = func(need expr.Slots) *step {
		s := p.newStep("LockRows", t)
		node := r.build(s, need, in.build)
		if len(req.quals) == 0 {
			node.Bound = req.bound
		}
		s.node, s.volatile = node, true
		return s
	}
	if req.repeated && r.outer.Empty() {
		return p.filtered(p.materialized(t), req.quals, r.outputs)
	}
	return p.filtered(t, req.quals, r.outputs)
}

// build makes the operator as a part of a step. buildInput makes the input for some slots.
func (r *lockRows) build(s *step, need expr.Slots, buildInput func(expr.Slots) *step) *exec.LockRows {
	p, check := s.p, recheck{planner: s.p, noSource: r.noSource}
	for _, m := range r.marks {
		check.rowids = check.rowids.Union(expr.SlotsOf(m.entry.rowid))
		need = need.Union(m.table.Reads()).Union(m.strength.Reads())
	}
	again, unmatched := check.of(r.input), (*path)(nil)
	if check.splits {
		check.unmatched = true
		unmatched = check.of(r.input)
	}
	need = need.Union(check.rowids).Union(check.reads)
	input := buildInput(need)
	node := &exec.LockRows{Slots: input.kept(need), Outermost: r.outermost, Sparing: r.sparing, Singly: r.singly, Volatile: input.volatile}
	node.Input, node.AsFound = s.input(input), check.asFound
	for _, m := range r.marks {
		node.Marks = append(node.Marks, exec.RowMark{
			Table: s.eval(m.table), RowID: m.entry.rowid, Strength: s.eval(m.strength), Wait: m.Wait, Changes: m.Changes, ByPlace: m.ByPlace,
			Columns: m.columns(),
		})
	}
	shown := len(p.subPlans)
	if node.Recheck = again.build(need).node; unmatched != nil {
		node.Unmatched, node.Joined = unmatched.build(need).node, input.counters()
	}
	p.subPlans = p.subPlans[:shown]
	return node
}

// columns is exec.RowMark.Columns.
func (m *rowMark) columns() map[uint32][]expr.Slot {
	all := map[uint32][]expr.Slot{}
	for _, table := range m.Entry.Tables() {
		for _, column := range table.LiveColumns() {
			all[table.OID] = append(all[table.OID], m.entry.slotOf(table, column))
		}
		version := expr.Discard
		if at := slices.IndexFunc(m.entry.Columns, func(c tree.Column) bool { return c.IsVersion() }); at >= 0 {
			version = m.entry.first + expr.Slot(at)
		}
		all[table.OID] = append(all[table.OID], version)
	}
	return all
}

// recheck plans exec.LockRows.Recheck. All tables keep the rows that they have in their slots, and only the conditions and the
// values above the locked ones are computed again.
type recheck struct {
	*planner
	rowids   expr.Slots // of the locked tables
	reads    expr.Slots // that it needs of the row
	noSource *expr.Expr // tree.Write.NoSource
	asFound  []exec.SlotCopy
	// splits tells that a row of MERGE's join may fall into its two sides. With unmatched the plan is that of exec.LockRows.Unmatched.
	splits, unmatched bool
}

func (c *recheck) of(r relation) *path {
	asItWas := (&oneRow{}).plan(c.planner, request{})
	if !r.props().outputs.Meets(c.rowids) {
		return asItWas
	}
	switch r := r.(type) {
	case *filter:
		c.reads = c.reads.Union(readsOf(r.quals))
		return c.filtered(c.of(r.input), r.quals, r.outputs)
	case *project:
		c.reads = c.reads.Union(readsOf(r.values))
		return r.over(c.planner, c.of(r.input))
	case *join:
		return c.ofJoin(r)
	case *sorted:
		return c.of(r.input)
	case *barrier:
		return c.of(r.input)
	case *with:
		return c.of(r.input)
	}
	var there []*expr.Expr
	for rowid := range r.props().outputs.Intersect(c.rowids).All() {
		there = append(there, expr.Negated(expr.NullTest(expr.ColumnAt(rowid, types.Int8OID))))
	}
	return c.filtered(asItWas, there, r.props().outputs)
}

// ofMerge plans the full join of MERGE. A row of the source outlasts its match, and a row without a source keeps its target.
func (c *recheck) ofMerge(r *join) *path {
	source, target := r.left, r.right
	if c.splits = true; source.props().outputs.Meets(c.rowids) {
		source, target = target, source
	}
	if !c.unmatched {
		return c.ofJoin(&join{r.properties, exec.LeftJoin, source, target, []*expr.Expr{expr.Any(c.noSource, expr.All(r.on...))}, false})
	}
	matched := &filter{properties: *target.props(), input: target, quals: []*expr.Expr{expr.Negated(c.noSource)}}
	return c.filtered(c.ofJoin(&join{r.properties, exec.LeftJoin, matched, source, r.on, false}), []*expr.Expr{c.noSource}, r.outputs)
}

func (c *recheck) ofJoin(r *join) *path {
	if r.kind == exec.FullJoin && c.noSource != nil {
		return c.ofMerge(r)
	} else if r.kind == exec.FullJoin { // a side can be locked only where some condition rejects the rows that lack it
		r = &join{r.properties, exec.LeftJoin, r.left, r.right, r.on, false}
		if !r.left.props().outputs.Meets(c.rowids) {
			r.left, r.right = r.right, r.left
		}
	}
	j := joining{kind: r.kind, outer: c.of(r.left), rows: 1}
	switch right := r.right.props(); {
	case r.kind != exec.SemiJoin && r.kind != exec.AntiJoin:
		j.inner, j.on = c.of(r.right), r.on
		c.reads = c.reads.Union(readsOf(r.on))
	case right.volatile: // the sub-query cannot run again
		return j.outer
	default:
		j.inner = c.best(r.right, request{quals: slices.Concat(r.on, c.matchedBefore(r))})
		c.reads = c.reads.Union(readsOf(r.on).Union(right.outer).Without(right.outputs))
	}
	t := &path{rows: 1}
	t.build = func(need expr.Slots) *step {
		s, need := c.newStep("Nested Loop", t), need.Union(c.reads)
		node := &exec.NestedLoop{Join: s.join(j, j.outer.build(need), j.inner.build(need), need)}
		node.InnerSlots, s.node = r.right.props().outputs.Intersect(need).List(), node
		return s
	}
	return t
}

// matchedBefore returns the conditions of a semi join over the values that its left side had when it was found. PostgreSQL keeps the
// row of the sub-query that has matched then, and tests the newest version against that row alone. It runs a sub-query again
// that depends on the left side in another way than by the conditions of EXISTS.
func (c *recheck) matchedBefore(r *join) (conditions []*expr.Expr) {
	if r.kind != exec.SemiJoin || r.correlated || r.right.props().outer.Meets(r.left.props().outputs) {
		return nil
	}
	asFound := func(x *expr.Expr) *expr.Expr {
		if x.Kind != expr.Column || !x.Reads().Within(r.left.props().outputs) {
			return nil
		}
		kept := exec.SlotCopy{From: x.Slot, To: c.newSlot()}
		c.asFound = append(c.asFound, kept)
		return expr.ColumnAt(kept.To, x.Type)
	}
	for _, x := range r.on {
		if !x.Volatile() && !x.Costly() {
			conditions = append(conditions, expr.Replace(x, asFound))
		}
	}
	return conditions
}
