package planner

import (
	"slices"

	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/planner/explain"
)

// step is an operator that has been built, with all below it. As in PostgreSQL, EXPLAIN does not show filters and
// projections as operators: these become a part of the step that they are put on.
type step struct {
	p             *planner
	node          exec.Node
	reads, writes expr.Slots
	volatile      bool
	members       []*step       // of the Append of a table: its inputs
	shown         *explain.Node // nil unless the plan is explained
}

// newStep begins the step of a path. kind is its name in EXPLAIN.
func (p *planner) newStep(kind string, t *path) *step {
	p.Common.Check()
	p.query.Operators++
	s := &step{p: p}
	if p.Explain != nil {
		s.shown = &explain.Node{Type: kind}
		if s.estimate(t); p.Explain.Analyze {
			s.shown.Counters = &exec.Counters{}
		}
	}
	return s
}

func (s *step) estimate(t *path) {
	if s.shown != nil {
		s.shown.SetEstimates(t.startup, t.total, t.rows)
	}
}

// counters returns where the operator counts for EXPLAIN ANALYZE, or nil.
func (s *step) counters() *exec.Counters {
	if s.shown == nil {
		return nil
	}
	return s.shown.Counters
}

// finish returns the operator of a step to which nothing more is added.
func (s *step) finish() exec.Node {
	s.noteOutputs()
	if c := s.counters(); c != nil {
		return &exec.Measured{Input: s.node, Counters: c, Timed: s.p.Explain.Timing}
	}
	return s.node
}

// input makes another step an input of this one, and returns its operator.
func (s *step) input(in *step) exec.Node {
	s.reads, s.writes, s.volatile = s.reads.Union(in.reads), s.writes.Union(in.writes), s.volatile || in.volatile
	s.noteInput(in)
	return in.finish()
}

// sets notes slots that the operator sets.
func (s *step) sets(slots ...expr.Slot) { s.writes = s.writes.Union(expr.SlotsOf(slots...)) }

// kept returns those of the needed slots that the step sets.
func (s *step) kept(need expr.Slots) []expr.Slot { return need.Intersect(s.writes).List() }

// dependence says on what the rows of the step depend, with the values of some expressions over them.
func (s *step) dependence(xs ...*expr.Expr) exec.Dependence {
	outer := s.reads.Union(readsOf(xs)).Without(s.writes)
	return exec.Dependence{Slots: outer.List(), Volatile: (s.volatile || slices.ContainsFunc(xs, (*expr.Expr).Volatile)) && !s.p.settled(outer)}
}

// compiling notes that the operator computes some expressions. The function that it returns follows their compilation, and
// has the step show their sub-queries.
func (s *step) compiling(xs ...*expr.Expr) (done func()) {
	assertOnce(xs...)
	for _, x := range xs {
		s.reads, s.volatile = s.reads.Union(x.Reads()), s.volatile || x.Volatile()
		s.noteReads(x.Reads())
	}
	before := len(s.p.subPlans)
	return func() {
		if s.shown != nil {
			s.shown.SubPlans = append(s.shown.SubPlans, s.p.subPlans[before:]...)
			s.p.subPlans = s.p.subPlans[:before]
		}
	}
}

// eval compiles an expression of the operator. It takes nil.
func (s *step) eval(x *expr.Expr) expr.Eval {
	if x == nil {
		return nil
	}
	defer s.compiling(x)()
	return s.p.compiler.Eval(x)
}

func (s *step) evals(xs []*expr.Expr) []expr.Eval {
	defer s.compiling(xs...)()
	return s.p.compiler.Evals(xs)
}

// value, values and numeric compile what is shown, stored or aggregated. Unlike eval they keep no result of a STABLE function.
func (s *step) value(x *expr.Expr) expr.Eval {
	defer s.p.compiler.ForEachRow()()
	return s.eval(x)
}

func (s *step) values(xs []*expr.Expr) []expr.Eval {
	defer s.p.compiler.ForEachRow()()
	return s.evals(xs)
}

func (s *step) numeric(x *expr.Expr) expr.Numeric {
	defer s.p.compiler.ForEachRow()()
	defer s.compiling(x)()
	return s.p.compiler.Numeric(x)
}

// test compiles conditions. As in PostgreSQL, plain comparisons come first, and may guard the others. The costly ones come
// last. The result is nil for none.
func (s *step) test(quals []*expr.Expr) expr.Test {
	defer s.compiling(quals...)()
	plain, others := split(quals, func(x *expr.Expr) bool { return expr.Leakproof(x, x.Reads()) })
	costly, cheap := split(others, func(x *expr.Expr) bool { return x.Costly() && expr.Contains(x, runsStatement) })
	return s.p.compiler.Filter(slices.Concat(plain, cheap, costly))
}

// runsStatement tells whether a node runs a query or a function of the schema each time that it is computed.
func runsStatement(x *expr.Expr) bool {
	return x.Declared || x.Kind == expr.Lookup || x.Kind == expr.Subquery && x.Query.(*subquery).kind != exec.HashedAny
}

// addFilter has the step test some conditions on its rows. The Append of a table leaves that to the scans of its members.
func (s *step) addFilter(quals []*expr.Expr) {
	node, appends := s.node.(*exec.Append)
	if !appends || s.members == nil {
		s.node = &exec.Filter{Input: s.node, If: s.filter("Filter", quals)}
		return
	}
	for i, member := range s.members {
		member.addFilter(quals)
		node.Inputs[i], s.reads, s.volatile = member.finish(), s.reads.Union(member.reads), s.volatile || member.volatile
	}
}

// filter is test for conditions that EXPLAIN shows under a title.
func (s *step) filter(title string, quals []*expr.Expr) expr.Test {
	test := s.test(quals)
	if s.shown == nil || test == nil {
		return test
	}
	s.showFilter(title, quals)
	if s.counters() == nil || title == "One-Time Filter" {
		return test
	}
	removed := &s.counters().Removed
	if title == "Join Filter" {
		removed = &s.counters().RemovedByJoin
	}
	return func(f *expr.Frame) bool {
		passes := test(f)
		if !passes {
			removed.Add(1)
		}
		return passes
	}
}
