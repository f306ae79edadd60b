package optimize

import (
	"slices"

	"polyreme/pgsql/plan/tree"
)

// isWorkingTable tells whether an entry is that by which a recursive query reads itself. It has one row at a time.
func isWorkingTable(r *tree.Entry) (is bool) {
	if r.CTE != nil && r.CTE.Recursive {
		tree.EachQuery(r.CTE.Query, func(q *tree.Query) { is = is || slices.Contains(tree.Leaves(q.From...), r) })
	}
	return is
}

// workingTableFirst puts that before what it is joined to, which can then be an inner side.
func (o optimizer) workingTableFirst(q *tree.Query) {
	working := func(item tree.FromItem) bool {
		f, ok := item.(*tree.FromEntry)
		return ok && isWorkingTable(f.Entry)
	}
	for _, j := range joins(q.From...) {
		if left := j.Left; !isOuter(j) && working(j.Right) {
			set(o, &j.Left, j.Right)
			set(o, &j.Right, left)
		}
	}
	if i := slices.IndexFunc(q.From, working); i > 0 {
		set(o, &q.From, slices.Concat(q.From[i:i+1], q.From[:i], q.From[i+1:]))
	}
}
