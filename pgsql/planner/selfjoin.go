package planner

import (
	"slices"

	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/planner/distribution"
	"polyreme/pgsql/tree"
)

// Self-joins
//
// Where a table is joined with itself by a unique key, each row meets only itself. One scan then serves both sides, and a projection
// copies its columns into the slots of the other. Views and ORMs write such joins.

// twin says which columns of the scan that stays stand for the slots of the scan that goes.
type twin struct {
	slots   []expr.Slot
	columns []*expr.Expr
}

// twinOf returns the columns of one scan for those that a statement uses of another, or nil if it lacks any.
func twinOf(gone, kept *scan) *twin {
	if gone.table != kept.table || gone.Family != nil || kept.Family != nil || gone.gone || kept.gone || gone.Sample != nil || kept.Sample != nil {
		return nil
	}
	t := &twin{}
	for slot := range gone.used().Intersect(gone.outputs).All() {
		own := &gone.Columns[slot-gone.first]
		at := slices.IndexFunc(kept.Columns, func(c tree.Column) bool { return c.Physical == own.Physical && c.Hidden == own.Hidden })
		if at < 0 || !kept.outputs.Has(kept.first+expr.Slot(at)) {
			return nil
		}
		t.slots, t.columns = append(t.slots, slot), append(t.columns, expr.ColumnAt(kept.first+expr.Slot(at), own.OID))
	}
	return t
}

// in returns an expression over the scan that stays. Its sub-queries still read the other slots.
func (t *twin) in(x *expr.Expr) *expr.Expr {
	return expr.Replace(x, func(y *expr.Expr) *expr.Expr {
		if at := slices.Index(t.slots, y.Slot); y.Kind == expr.Column && at >= 0 {
			return t.columns[at].As(y.Type)
		}
		return nil
	})
}

// inAll is in for conditions. An equality of a value with itself only says that the value is not NULL.
func (t *twin) inAll(quals []*expr.Expr) (over []*expr.Expr) {
	for _, x := range quals {
		y := t.in(x)
		if y != x && y.Kind == expr.Compare && y.Op == expr.Equal && expr.Same(y.Args[0], y.Args[1]) {
			y = expr.Negated(expr.NullTest(y.Args[0]))
		}
		over = append(over, y)
	}
	return withoutRepeats(over)
}

// meetOnlyThemselves tells whether the conditions of the graph give two scans of one table the same values of a unique key.
func (g *graph) meetOnlyThemselves(gone, kept *scan, t *twin) bool {
	others := g.p.restrictionsOf(g.quals, kept.outputs)
	alike, _ := split(g.p.restrictionsOf(g.quals, gone.outputs), func(r restriction) bool {
		if r.op != expr.Equal || !r.fixes() || !r.operand.Reads().Within(gone.outputs) {
			return false
		}
		key := t.in(r.operand)
		return expr.Same(key, r.values[0]) || slices.ContainsFunc(others, func(other restriction) bool {
			return other.op == expr.Equal && other.fixes() && other.order.Collation == r.order.Collation &&
				expr.Same(other.operand, key) && expr.Same(other.values[0], r.values[0])
		})
	})
	return alike != nil && slices.ContainsFunc(gone.indexesFor(g.p, nil, false), func(ix *index) bool { return ix.search(alike).single() })
}

// removeSelfJoins takes the scans out of the graph that others can stand for. As in PostgreSQL, the later of two stays.
func (g *graph) removeSelfJoins() {
	if len(g.items) > comparedMax || g.p.Facts.Shuns(distribution.SelfJoinRemovals) || g.volatile(nil) {
		return
	}
	scans := map[*item]*scan{}
	for _, it := range g.items {
		if s, is := it.relation.(*scan); is && it.kind == exec.InnerJoin {
			scans[it] = s
		}
	}
	for n := 0; n < len(g.items); n++ {
		for _, later := range g.items[n+1:] {
			gone, kept := scans[g.items[n]], scans[later]
			if gone == nil || kept == nil {
				continue
			}
			if t := twinOf(gone, kept); t != nil && g.meetOnlyThemselves(gone, kept, t) {
				g.replace(n, later, t)
				n = -1 // the conditions have changed, and may now tie earlier scans
				break
			}
		}
	}
}

// replace has a later item take the place of the item with a number, so that it comes before all items that read the slots of either.
func (g *graph) replace(n int, later *item, t *twin) {
	rows := newProject(later.relation, t.slots, t.columns)
	if earlier, copies := g.items[n].relation.(*project); copies {
		rows = earlier.onto(rows)
	}
	later.relation, g.twins = rows, append(g.twins, t)
	g.items = slices.DeleteFunc(g.items, func(it *item) bool { return it == later })
	g.items[n], g.quals = later, t.inAll(g.quals)
	for _, it := range g.items {
		it.on = t.inAll(it.on)
	}
}

// onto returns the projections at the top of a relation over another input.
func (r *project) onto(input relation) relation {
	if below, is := r.input.(*project); is {
		input = below.onto(input)
	}
	return newProject(input, r.slots, r.values)
}

// withTwins has EXPLAIN show the columns of the scans that have gone as those of the scans that stand for them.
func (g *graph) withTwins(in *path) *path {
	if g.twins == nil || g.p.showing == nil {
		return in
	}
	t := *in
	t.build = func(need expr.Slots) *step {
		for _, twin := range slices.Backward(g.twins) {
			for i, slot := range twin.slots {
				g.p.showing.columns[slot] = g.p.showing.columns[twin.columns[i].Slot]
			}
		}
		return in.build(need)
	}
	return &t
}
