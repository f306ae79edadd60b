package planner

import (
	"cmp"
	"slices"
	"strings"

	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/plan/explain"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

// step is an operator that has been built, with all below it. As in PostgreSQL, EXPLAIN does not show filters and
// projections as operators: these become a part of the step that they are put on.
type step struct {
	p             *planner
	node          exec.Node
	reads, writes expr.Slots
	volatile      bool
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
	if c := s.counters(); c != nil {
		return &exec.Measured{Input: s.node, Counters: c, Timed: s.p.Explain.Timing}
	}
	return s.node
}

// input makes another step an input of this one, and returns its operator.
func (s *step) input(in *step) exec.Node {
	s.reads, s.writes, s.volatile = s.reads.Union(in.reads), s.writes.Union(in.writes), s.volatile || in.volatile
	if s.shown != nil {
		s.shown.Plans, s.shown.Width = append(s.shown.Plans, in.shown), max(s.shown.Width, in.shown.Width)
	}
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
	for _, x := range xs {
		s.reads, s.volatile = s.reads.Union(x.Reads()), s.volatile || x.Volatile()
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

func (s *step) numeric(x *expr.Expr) expr.Numeric {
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

// filter is test for conditions that EXPLAIN shows under a label. The columns of own have no qualifier there.
func (s *step) filter(label string, quals []*expr.Expr, own *tree.Entry) expr.Test {
	test := s.test(quals)
	if s.shown == nil || test == nil {
		return test
	}
	s.detail(label, s.p.showAll(quals, own))
	if s.counters() == nil || label == "One-Time Filter" {
		return test
	}
	removed := &s.counters().Removed
	if label == "Join Filter" {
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

// detail adds a line to what EXPLAIN shows of the operator.
func (s *step) detail(label, text string) {
	if s.shown == nil {
		return
	}
	for i, d := range s.shown.Details {
		if before, ok := d.Value.(string); ok && d.Name == label {
			s.shown.Details[i].Value = "(" + before + " AND " + text + ")"
			return
		}
	}
	s.shown.Details = append(s.shown.Details, explain.Field{Name: label, Value: text})
}

// showKeys adds a line with some keys.
func (s *step) showKeys(label string, keys []sortKey) {
	if s.shown == nil || len(keys) == 0 {
		return
	}
	texts := make([]string, len(keys))
	for i, k := range keys {
		if texts[i] = s.p.show(k.x, nil); k.desc {
			texts[i] += " DESC"
		}
		if k.nullsFirst != k.desc {
			texts[i] += map[bool]string{true: " NULLS FIRST", false: " NULLS LAST"}[k.nullsFirst]
		}
	}
	s.shown.Details = append(s.shown.Details, explain.Field{Name: label, Value: texts})
}

// showAll prints the AND of some conditions.
func (p *planner) showAll(quals []*expr.Expr, own *tree.Entry) string {
	if len(quals) == 1 {
		return p.show(quals[0], own)
	}
	return "(" + p.showList(quals, " AND ", own) + ")"
}

func (p *planner) showList(xs []*expr.Expr, between string, own *tree.Entry) string {
	texts := make([]string, len(xs))
	for i, x := range xs {
		texts[i] = p.show(x, own)
	}
	return strings.Join(texts, between)
}

// show prints an expression as the statement has it. One that the planner has made is put together from its parts.
func (p *planner) show(x *expr.Expr, own *tree.Entry) string {
	p.Common.Check()
	if source := p.sources[x]; source != nil && !tree.HasQuery(source) {
		return p.Explain.Show(source, own)
	}
	switch x.Kind {
	case expr.Const:
		oid := x.Type
		if oid == 0 && x.Value.Kind == types.Int {
			oid = types.Int4OID
		}
		return p.Explain.Show(&tree.Const{Base: tree.Typed(cmp.Or(oid, types.UnknownOID), -1, -1), Val: x.Value}, own)
	case expr.Subquery:
		return x.Query.(*subquery).reference()
	case expr.Blanks:
		return p.show(x.Args[0], own)
	case expr.Let:
		return p.show(x.Args[1], own)
	case expr.Operator:
		return "(" + p.showList(x.Args[1:], " "+x.Name+" ", own) + ")"
	case expr.Compare:
		return "(" + p.showList(x.Args, " "+x.Op.String()+" ", own) + ")"
	case expr.And:
		return p.showAll(x.Args, own)
	case expr.Or:
		return "(" + p.showList(x.Args, " OR ", own) + ")"
	case expr.IsNull:
		return "(" + p.show(x.Args[0], own) + " IS NULL)"
	case expr.Not:
		if x.Args[0].Kind == expr.IsNull {
			return "(" + p.show(x.Args[0].Args[0], own) + " IS NOT NULL)"
		}
		return "(NOT " + p.show(x.Args[0], own) + ")"
	case expr.InArray:
		return "(" + p.show(x.Args[0], own) + " = ANY (" + p.show(x.Args[1], own) + "))"
	case expr.Call:
		return x.Name + "(" + p.showList(x.Args, ", ", own) + ")"
	case expr.Coalesce:
		return "COALESCE(" + p.showList(x.Args, ", ", own) + ")"
	}
	return "(…)"
}

// showAs has EXPLAIN print x like another expression, and returns x.
func (p *planner) showAs(x, like *expr.Expr) *expr.Expr {
	if source := p.sources[like]; source != nil {
		p.sources[x] = source
	}
	return x
}
