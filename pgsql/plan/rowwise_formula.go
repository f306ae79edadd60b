package plan

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/plan/emit"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgwire/pgerr"
)

// slots tells which slot of the frame has a column, -1 for none.
type slots func(r *tree.Entry, col int) int

// binding numbers the parameters of a part while it is written.
type binding struct {
	slots   slots
	params  []int
	numbers map[int]int
	reads   []uint32
}

// Column implements tree.Binding.
func (b *binding) Column(r *tree.Entry, col int) (param int, bound bool) {
	if b.slots == nil {
		return 0, false
	}
	slot := b.slots(r, col)
	return ^slot, slot >= 0
}

// Parameter implements tree.Binding.
func (b *binding) Parameter(n int) int {
	if b.numbers[n] == 0 {
		b.params = append(b.params, n)
		b.numbers[n] = len(b.params)
	}
	return b.numbers[n]
}

// Reads implements tree.Binding.
func (b *binding) Reads(relation uint32) {
	if !slices.Contains(b.reads, relation) {
		b.reads = append(b.reads, relation)
	}
}

// formula makes a part of a query, some of whose columns are in the frame.
func (p rowPlanner) formula(q *tree.Query, in slots) *Formula {
	return p.finding(q, in, nil)
}

// finding is formula for a query that locks the rows which a write is about to change.
func (p rowPlanner) finding(q *tree.Query, in slots, changed []tree.Claim) *Formula {
	b := &binding{slots: in, numbers: map[int]int{}}
	if params, ok := b.picks(q); ok {
		return &Formula{Part: NoPart, Params: params, Columns: len(params)}
	}
	p.names.Common.Binding = b
	defer func() { p.names.Common.Binding = nil }()
	part := &Statement{Kind: Read, Effects: p.names.Found.Effects & (effect.SequenceRows | effect.AsksSettings | effect.AsksLocks)}
	tree.WalkQuery(q, noteEffects(&part.Effects))
	part.Volatile = tree.QueryContains(q, callsVolatile)
	p.resultColumns(part, q)
	p.lockTargets(part, q, changed)
	part.SQL = p.noteInner(part, func() string { return emit.Query(&p.names.Common, q) })
	if p.lockTexts(part, q); p.st.Rowwise.Matches != nil && part.Again == "" && len(q.From) > 0 { // a clause that inserts
		part.Again = emit.Again(&p.names.Common, q)
	}
	if part.ReadsRelations = b.reads; len(b.params) > emit.ParamsDirect {
		p.fail(-1, pgerr.Unsupported("more than %d parameters are not supported in this statement", emit.ParamsDirect).WithHint("Write fewer rows at once."))
	}
	if part.Effects.Has(effect.Draws | effect.Notifies) { // as for any query
		part.Kind, part.Ops, part.SQL = Write, []emit.Op{{SQL: part.SQL, Returns: true}}, ""
		part.Bounded, part.Temporary = len(b.reads) == 0, !p.names.Found.KeptSequence && !part.Effects.Has(effect.Notifies)
	}
	return &Formula{Part: p.add(part), Params: b.params, Columns: len(part.Columns)}
}

// picks returns the parameters and slots that a query consists of, if it does.
func (b *binding) picks(q *tree.Query) (params []int, ok bool) {
	if !tree.OnlyComputes(q) {
		return nil, false
	}
	for _, t := range q.Targets {
		n, bound := 0, false
		switch x := t.X.(type) {
		case *tree.Param:
			n, bound = x.Num, true
		case *tree.Var:
			n, bound = b.Column(x.Entry, x.Col)
		}
		if !bound {
			return nil, false
		}
		params = append(params, n)
	}
	return params, true
}

// noteEffects adds those of the functions that a walk comes to.
func noteEffects(to *effect.Set) func(tree.Expr) bool {
	return func(x tree.Expr) bool {
		*to |= tree.EffectsOf(x)
		return false
	}
}

// callsVolatile tells whether x calls a function that has statements of its own, which see the rows that the
// statement has changed so far.
func callsVolatile(x tree.Expr) (calls bool) {
	note := func(f *tree.Call) { calls = calls || f.Volatile() && f.Fn.Effects.Has(effect.Calls) }
	switch x := x.(type) {
	case *tree.Call:
		note(x)
	case *tree.Checked:
		tree.WalkCalls(x, note)
	}
	return calls
}

// add returns the number of a new part.
func (p rowPlanner) add(part *Statement) int {
	r := p.st.Rowwise
	r.Parts = append(r.Parts, part)
	return len(r.Parts) - 1
}

// inSlot is the value of a column that the frame has.
func inSlot(slot int, c *catalog.Column) tree.Expr {
	return &tree.Param{Base: tree.Typed(c.Type, c.Typmod, -1), Num: ^slot}
}
