package planner

import (
	"slices"
	"strconv"

	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

// This file has what EXPLAIN shows of sub-queries: the scans of those in FROM, and the references to those in expressions.

// fromSubquery is a sub-query in FROM that does not dissolve in the query around it.
type fromSubquery struct {
	label    *label
	from, to expr.Slot // it has the slots from one up to, but without, the other
	columns  []*expr.Expr
	sources  int // how many had been noted when it was bound; later ones are written outside of it
}

// noteSubquery notes an entry that has been bound, with the slots from one on.
func (p *planner) noteSubquery(r *tree.Entry, from expr.Slot, columns []*expr.Expr) {
	q := r.Source()
	if p.showing == nil || !q.Grouping && !q.Distinct && q.On == nil && q.Limit == nil && q.Offset == nil && q.Sets == nil && (q.Op == ast.SetOpNone || q.Op == ast.Union && q.All) &&
		!slices.ContainsFunc(q.Targets, func(t tree.Target) bool { return tree.Contains(t.X, isWindowCall) }) {
		return
	}
	l := &label{entry: &tree.Entry{Alias: r.Alias, Columns: r.Columns}, depth: len(p.levels), number: len(p.showing.columns)}
	p.showing.subqueries = append(p.showing.subqueries, fromSubquery{l, from, p.compiler.NewSlots(0), columns, len(p.showing.sources)})
}

func isWindowCall(x tree.Expr) bool {
	_, is := x.(*tree.WindowCall)
	return is
}

// subqueryScan returns a Subquery Scan over a step, which has some conditions of the query around a sub-query on that one's rows. It
// returns nil where the conditions are the step's own.
func (p *planner) subqueryScan(in *step, quals []*expr.Expr, t *path) *step {
	if p.showing == nil || in.notes().label != nil || in.shown.Join != "" || in.shown.Type == "Result" {
		return nil
	}
	written := in.writes.List()
	at := slices.IndexFunc(p.showing.subqueries, func(q fromSubquery) bool {
		return len(written) > 0 && written[0] >= q.from && written[len(written)-1] < q.to && !slices.ContainsFunc(quals, func(x *expr.Expr) bool { return int(x.Source) <= q.sources })
	})
	if at < 0 {
		return nil
	}
	q, s := &p.showing.subqueries[at], p.newStep("Subquery Scan", t)
	s.node = s.input(in)
	s.showScanOf(q.label)
	for i, x := range q.columns {
		if c := q.label.entry.Columns; x.Kind == expr.Column && i < len(c) {
			defer func(before *tree.Var) { p.showing.columns[x.Slot] = before }(p.showing.columns[x.Slot])
			p.showing.columns[x.Slot] = &tree.Var{Base: tree.Typed(c[i].OID, c[i].Typmod, -1), Entry: q.label.entry, Col: i}
		}
	}
	s.addFilter(quals)
	return s
}

// noteComparison notes how ANY or ALL compares some operands with the columns of its sub-query.
func (p *planner) noteComparison(q *subquery, x *tree.SubLink, operands, columns []*expr.Expr) {
	if p.showing == nil {
		return
	}
	slots, fields := p.newColumns(len(columns), func(i int) types.OID { return columns[i].Type })
	q.written, q.fields, q.all = p.comparisonWith(x, operands, fields), slots, x.Kind == ast.AllSubLink
}

// once tells whether the sub-query is an InitPlan.
func (q *subquery) once() bool { return q.Reads().Empty() && q.kind != exec.HashedAny }

// name is that of the sub-query's plan.
func (q *subquery) name() string {
	if q.once() {
		return "InitPlan " + strconv.Itoa(q.number)
	}
	return "SubPlan " + strconv.Itoa(q.number)
}

// showAs makes a step the top of the sub-query's plan, which gives some slots.
func (q *subquery) showAs(s *step, results []expr.Slot) {
	switch s.shown.Number = q.number; {
	case !q.once():
		s.showSubPlan("SubPlan", q.name(), results)
	case q.p.Explain.Detailed:
		s.showSubPlan("InitPlan", q.name(), results)
	default:
		s.showSubPlan("InitPlan", q.name()+" (returns $"+strconv.Itoa(q.number-1)+")", results)
	}
}

// reference is how EXPLAIN prints the sub-query in an expression. given is that of planner.written.
func (q *subquery) reference(given expr.Slots) tree.Expr {
	name := "(" + q.name() + ")"
	if q.kind == exec.HashedAny {
		name = "(hashed " + q.name() + ")"
	}
	switch detailed := q.p.Explain.Detailed; {
	case !detailed && q.once():
		return word("$" + strconv.Itoa(q.number-1))
	case !detailed:
	case q.once():
		return word(name + ".col1")
	case q.kind == exec.Exists:
		return word("EXISTS" + name)
	case q.written != nil:
		for i, slot := range q.fields {
			q.p.showing.words[slot] = name + ".col" + strconv.Itoa(i+1)
		}
		if test := q.p.written(q.written, given); q.all {
			return negation(words([]string{"(ALL ", ")"}, test)) // the sub-query looks for a row that fails the test
		} else if test != nil {
			return words([]string{"(ANY ", ")"}, test)
		}
	}
	return word(name)
}
