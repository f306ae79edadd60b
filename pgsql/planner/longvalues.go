package planner

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/expr"
)

// Long values
//
// A row has its long values in itself, in a chain of overflow pages. Reading such a value, or any column after it, walks that chain. So a plan reads
// these columns only for the rows that are left after LIMIT, asks only the header of a record whether one is NULL, and prefers any index that has
// all columns which it needs.

// longBytes is from which mean size on the values of a column count as long.
const longBytes = pageBytes / 4

// firstLong returns the number of a table's first column with long values, or 0.
func (p *planner) firstLong(table *catalog.Relation) int16 {
	if t := p.statistics(table); t != nil {
		for _, c := range table.Columns {
			if values := t.Columns[c.Num]; values != nil && float64(values.Width)*(1-values.Nulls) >= longBytes {
				return c.Num
			}
		}
	}
	return 0
}

// farSlots returns those of the columns that may be in overflow pages.
func (s *scan) farSlots(p *planner) (far expr.Slots) {
	if first := p.firstLong(s.table); first != 0 {
		for _, c := range s.table.Columns[first-1:] {
			if !c.Dropped && c.Physical != s.table.RowID {
				far = far.Union(expr.SlotsOf(s.slotOf(s.table, c)))
			}
		}
	}
	return far.Intersect(s.outputs)
}

// scansUnder appends the scans whose rows are parts of those of a relation.
func scansUnder(scans []*scan, r relation) []*scan {
	switch r := r.(type) {
	case *scan:
		return append(scans, r)
	case *join:
		return scansUnder(scansUnder(scans, r.left), r.right)
	case *filter:
		return scansUnder(scans, r.input)
	case *project:
		return scansUnder(scans, r.input)
	case *sorted:
		return scansUnder(scans, r.input)
	case *barrier:
		return scansUnder(scans, r.input)
	}
	return scans
}

// fetchingLate builds a step over the rows of a relation, and reads their far columns only for the rows that the step gives.
func (p *planner) fetchingLate(rows relation, need expr.Slots, build func(need expr.Slots) *step) *step {
	var fetches []*exec.Fetch
	var late expr.Slots
	scans := scansUnder(nil, rows)
	for _, s := range scans {
		far := s.farSlots(p).Intersect(need)
		mayBeTwin := func(other *scan) bool { return other != s && other.table == s.table }
		if far.Empty() || s.rowid == expr.Discard || slices.ContainsFunc(scans, mayBeTwin) {
			continue
		}
		need, late = need.Union(expr.SlotsOf(s.rowid)), late.Union(far)
		fetches = append(fetches, &exec.Fetch{Table: s.tree, RowID: s.rowid, Columns: s.stored(far)})
	}
	step := build(need.Without(late))
	for _, f := range fetches {
		f.Input, step.node, p.query.Stored = step.node, f, true
	}
	step.writes = step.writes.Union(late)
	return step
}

// valuesRead returns the slots of which some conditions ask more than whether they are NULL.
func valuesRead(quals []*expr.Expr) (slots expr.Slots) {
	for _, x := range quals {
		if x.Kind == expr.And || x.Kind == expr.Or || x.Kind == expr.Not {
			slots = slots.Union(valuesRead(x.Args))
		} else if x.Kind != expr.IsNull || x.Args[0].Kind != expr.Column {
			slots = slots.Union(x.Reads())
		}
	}
	return slots
}
