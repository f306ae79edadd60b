package planner

import (
	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/planner/distribution"
)

// memoCost is for each run of a Memoize. It is above that of a hash join's probe, since the key is made a record first.
const memoCost = 2 * hashProbeCost

// memoized returns a nested loop that runs its inner side only once for equal values of some outer slots. each is the cost of such a run. It
// returns nil unless the statistics say that these values repeat.
func (p *planner) memoized(j joining, slots expr.Slots, each float64) *path {
	first := j.kind >= exec.SemiJoin
	if p.Facts.Shuns(distribution.Memos) || slots.Empty() || first && j.on != nil {
		return nil
	}
	var keys []*expr.Expr
	for slot := range slots.All() {
		if keys = append(keys, expr.ColumnAt(slot, 0)); p.factsOf(keys[len(keys)-1]).stats == nil {
			return nil
		}
	}
	in, distinct, rows := j.inner, p.groups(keys, j.outer.rows), j.inner.rows
	if first {
		rows = 1
	}
	const keyRows = 2 // that its place in the map counts for
	if 2*distinct > j.outer.rows || distinct*(rows+keyRows) > hashedRowsMax {
		return nil
	}
	t := &path{rows: in.rows, startup: in.startup, total: in.total}
	t.build = func(need expr.Slots) *step {
		s, input := p.newStep("Memoize", t), in.build(need)
		s.node = &exec.Memoize{Input: s.input(input), Keys: input.dependence().Slots, Slots: input.kept(need), First: first}
		for _, x := range keys {
			s.showKeys("Cache Key", []sortKey{{x: x}})
		}
		return s
	}
	j.inner = t
	return p.nestedLoop(j, memoCost+rows*rereadCost+(each+hashBuildCost+rows*storeCost)*distinct/j.outer.rows)
}
