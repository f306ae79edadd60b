package plan

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	queryplanner "polyreme/pgsql/planner"
	"polyreme/pgsql/planner/distribution"
	"polyreme/pgsql/tree"
)

// slots tells which slot of the frame has a column, -1 for none.
type slots func(r *tree.Entry, col int) int

// binding numbers the parameters of a formula while it is planned. Each is a slot of the frame.
type binding struct {
	slots   slots
	params  []int
	numbers map[int]int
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
		b.params = append(b.params, ^n)
		b.numbers[n] = len(b.params)
	}
	return b.numbers[n]
}

// inSlot is the value of a column that the frame has.
func inSlot(slot int, c *catalog.Column) tree.Expr {
	return &tree.Param{Base: tree.Typed(c.Type, c.Typmod, -1), Num: ^slot}
}

// needsTransaction are the effects for which a formula runs as a part, even if it reads no table.
const needsTransaction = effect.Calls | effect.Draws | effect.Notifies | effect.AsksSession | effect.TakesAdvisory | effect.AsksXact

// formula plans a query, some of whose columns are in the frame. about says what it is for.
func (p rowPlanner) formula(about string, q *tree.Query, in slots) *Formula {
	b := &binding{slots: in, numbers: map[int]int{}}
	part := p.planByKeys(about, q, b)
	f := &Formula{Part: NoPart, Params: b.params, Columns: len(q.Targets)}
	if part.Planned.Stored || len(q.From) > 0 || tree.SubLinks(q) != nil || part.Effects.Has(needsTransaction) {
		f.Part = p.add(part)
	} else {
		f.Query = part.Planned
	}
	return f
}

// planByKeys plans a part that looks for few rows. It takes an index wherever there is one, whatever the statistics say.
func (p rowPlanner) planByKeys(about string, q *tree.Query, b tree.Binding) *Statement {
	part, facts := p.partOf(q), &distribution.Facts{Off: distribution.SeqScans | distribution.HashJoins | distribution.MergeJoins}
	if given := p.names.Options.Facts; given != nil {
		facts.Lacks = given.Lacks
	}
	p.notePrunings(q)
	config := p.plannerConfig(facts)
	part.about, part.Executable, part.Locks, config.Binding = about, true, p.markLocks(q), b
	config.WithFunction = len(q.Targets) == 1 && len(q.From) == 0 && q.Where == nil
	part.Planned = queryplanner.Plan(q, config)
	return part
}

// partOf begins the plan of a query that is a part.
func (p rowPlanner) partOf(q *tree.Query) *Statement {
	part := &Statement{Kind: Read, Effects: p.effectsOf(q)}
	p.resultColumns(part, q)
	tree.EachQuery(q, func(q *tree.Query) {
		for _, r := range tree.Leaves(q.From...) {
			for i := 0; r.Kind == tree.RelationEntry && i < len(r.Tables()); i++ {
				part.ReadsRelations = append(part.ReadsRelations, r.Tables()[i].OID)
			}
		}
	})
	slices.Sort(part.ReadsRelations)
	part.ReadsRelations = slices.Compact(part.ReadsRelations)
	return part
}

// add returns the number of a new part.
func (p rowPlanner) add(part *Statement) int {
	r := p.st.Modify
	r.Parts = append(r.Parts, part)
	return len(r.Parts) - 1
}
