package plan

import (
	"slices"

	"polyreme/pgsql/plan/optimize"
	"polyreme/pgsql/plan/tree"
)

// advise notes what the best plan of a query depends on, and lets Options.Facts decide about it, if there are any.
// The query is to be written next. target is optimize.Query's.
func (a planner) advise(q *tree.Query, target *tree.Entry) {
	if tree.BoundedQuery(q) || tree.BoundedFrom(q) && !tree.HasQuery(q.Where) || !a.asks(q) {
		return
	}
	optimize.Query(&a.names.Common, q, target, a.names.Options.Facts)
}

// asks notes what the best plan of a query depends on, and tells whether there are facts that matter.
func (a planner) asks(q *tree.Query) bool {
	if !optimize.Takes(&a.names.Common) {
		return false
	}
	a.asked.Add(&a.names.Common, q)
	return a.names.Options.Facts != nil && a.asked.Matter(a.names.Options.Facts)
}

// adviseShared is advise for a query that has parts in common with others, as the clauses of MERGE have. It is to be written
// before undo is called. more are expressions that it gets as targets meanwhile.
func (a planner) adviseShared(q *tree.Query, more ...tree.Expr) (undo func()) {
	defer func(own []tree.Target) { q.Targets = own }(q.Targets)
	for _, x := range more {
		q.Targets = append(slices.Clip(q.Targets), tree.Target{X: x})
	}
	if !a.asks(q) {
		return func() {}
	}
	return optimize.Shared(&a.names.Common, q, a.names.Options.Facts)
}

// adviseInsert is advise for the queries of INSERT.
func (a planner) adviseInsert(i *tree.Insert) {
	q := tree.Within(i.With)
	if i.Source != nil {
		q.From = []tree.FromItem{&tree.FromEntry{Entry: i.Source}}
	}
	for _, row := range i.Rows {
		for _, x := range row {
			if tree.HasQuery(x) {
				q.Targets = append(q.Targets, tree.Target{X: x})
			}
		}
	}
	a.advise(q, nil)
	i.With.CTEs = q.CTEs
}

// adviseChange is advise for UPDATE and DELETE. It returns the query for their rows.
func (a planner) adviseChange(c *tree.Change) *tree.Query {
	q := c.Rows()
	for _, set := range c.Set {
		q.Targets = append(q.Targets, tree.Target{X: set.X})
	}
	if !asksQuery(c.Returning) { // SQLite runs these while rows change
		q.Targets = append(q.Targets, c.Returning...)
	}
	a.advise(q, c.Target)
	c.From.CTEs, c.From.From, c.Where = q.CTEs, q.From[1:], q.Where
	return q
}

// adviseStep is advise for the query of a step, unless it reads a query of WITH that those of other steps read too.
// Its first entry stays the first: it may be the table that is changed.
func (a planner) adviseStep(q *tree.Query) {
	if len(q.From) > 0 && ownsCTEs(q) {
		a.advise(q, tree.Leaves(q.From...)[0])
	}
}

// adviseResult is advise for the query whose rows the client gets after the first steps. It is to be written before undo is called.
func (a planner) adviseResult(q *tree.Query) (undo func()) {
	if !ownsCTEs(q) {
		return a.adviseShared(q)
	}
	a.advise(q, nil)
	return func() {}
}

// ownsCTEs tells whether no other step reads the queries of WITH that q does. If so it leaves q no others.
func ownsCTEs(q *tree.Query) bool {
	body, readers := *q, map[*tree.CTE]map[*tree.Entry]bool{}
	note := func(q *tree.Query) {
		for _, r := range tree.Leaves(q.From...) {
			if readers[r.CTE] == nil {
				readers[r.CTE] = map[*tree.Entry]bool{}
			}
			readers[r.CTE][r] = true
		}
	}
	body.CTEs = nil
	tree.EachQuery(&body, note)
	for _, c := range slices.Backward(q.CTEs) {
		if readers[c] != nil {
			tree.EachQuery(c.Query, note)
		}
	}
	own := slices.DeleteFunc(slices.Clone(q.CTEs), func(c *tree.CTE) bool { return readers[c] == nil })
	if q.Recurse || slices.ContainsFunc(own, func(c *tree.CTE) bool { return len(readers[c]) != c.Refs && !readsKept(c.Query) }) {
		return false
	}
	q.CTEs = own
	return true
}

func readsKept(q *tree.Query) bool {
	leaves := tree.Leaves(q.From...)
	return len(leaves) == 1 && leaves[0].Kind == tree.KeptEntry && q.Where == nil
}
