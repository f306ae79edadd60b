package planner

import (
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/rowstore"
	"polyreme/pgsql/planner/distribution"
	"polyreme/pgsql/types"
)

// Ordering by distance
//
// An index of codes gives rows in the order of a distance, but may miss some of the nearest. That is allowed only for the first key
// of an ORDER BY under a LIMIT. Such a key has the slot of its Limit, and keeps it on its way down to the scans.

// isDistance tells whether an operator may be one by which an index orders rows.
func isDistance(op *builtin.Operator, result types.OID) bool {
	return (op.Extension != "" || op.Name == "<->") && (result == types.Float8OID || result == types.Float4OID)
}

// underLimit returns an order of which only the first rows are wanted, as the request for its rows says.
func underLimit(order []sortKey, req request) []sortKey {
	if len(order) == 0 {
		return order
	}
	order = slices.Clone(order)
	if order[0].limit = req.bound; len(req.order) > 0 {
		order[0].limit, order[0].filtered = req.order[0].limit, req.order[0].filtered
	}
	return order
}

// filteredAbove returns an order for a relation whose rows a join or a condition above it may leave out.
func filteredAbove(order []sortKey) []sortKey {
	if len(order) > 0 && order[0].limit != expr.Discard {
		order = slices.Clone(order)
		order[0].filtered = true
	}
	return order
}

// byDistance tells whether an index of codes or of postings may serve the key.
func (k *sortKey) byDistance() bool {
	return k.limit != expr.Discard && k.x.Kind == expr.Operator && k.x.Type != types.BoolOID && !k.desc && !k.nullsFirst && !k.loose && !k.x.Volatile()
}

// keyOverInput is overInput for a key. A distance is passed on also if it has a sub-query or a call, as the value that is searched for often is.
func (r *project) keyOverInput(k sortKey) *expr.Expr {
	if at := slices.Index(r.slots, k.x.Slot); at >= 0 && k.x.Kind == expr.Column {
		if inlined := (sortKey{x: r.values[at], limit: k.limit}); inlined.byDistance() {
			return inlined.x
		}
	}
	return r.overInput(k.x)
}

// withComputedDistance returns an order whose first key is a column of a relation, if it is a distance that the relation computes.
func withComputedDistance(order []sortKey, of relation) []sortKey {
	if r, projects := of.(*project); projects && len(order) > 0 && order[0].byDistance() {
		if at := slices.IndexFunc(r.values, func(x *expr.Expr) bool { return expr.Same(x, order[0].x) }); at >= 0 {
			order = slices.Clone(order)
			order[0].x = expr.ColumnAt(r.slots[at], order[0].x.Type)
		}
	}
	return order
}

// mergedByDistance returns the path of a Merge Append whose inputs each compute the first key of the order, or nil.
func (r *appended) mergedByDistance(p *planner, pruned pruning, req request) *path {
	key, slot, measuring := req.order[0], p.newSlot(), *r
	measuring.inputs = make([]relation, len(r.inputs))
	for _, n := range pruned.numbers {
		measuring.inputs[n] = newProject(r.inputs[n], []expr.Slot{slot}, []*expr.Expr{key.x})
	}
	measuring.sets(slot)
	p.noteValues([]expr.Slot{slot}, []*expr.Expr{key.x})
	key.x = expr.ColumnAt(slot, key.x.Type)
	req.order = []sortKey{key}
	return measuring.path(p, pruned, req, true)
}

// byNearest returns the best path of an Index Scan in the order of a distance, or nil.
func (c *scanCosting) byNearest(req request) (best *path) {
	if len(req.order) == 0 || !req.order[0].byDistance() {
		return nil
	}
	key := req.order[0]
	operand, value := key.x.Args[1], key.x.Args[2]
	if known(operand, c.outputs) { // all distances are commutative
		operand, value = value, operand
	}
	for _, ix := range c.indexesFor(c.p, c.quals, true) {
		if class := ix.def.NearestClass(); class != nil && class.Operator == key.x.Name && ix.keys[0].is(operand) && known(value, c.outputs) {
			best = req.cheaper(best, c.nearestPath(ix, key, value))
		}
		best = req.cheaper(best, c.ringPath(ix, key))
	}
	return best
}

const (
	codeCost     = 0.4   // of the bound of one row
	codeByteCost = 0.002 // and for each byte of its code
	// doubtfulRows is how many rows are taken to pass the filter and to be measured besides those that are given.
	doubtfulRows = 100
)

func (c *scanCosting) nearestPath(ix *index, key sortKey, value *expr.Expr) *path {
	class := ix.def.NearestClass()
	codeBytes := float64(class.CodeBytes(ix.def.Columns[0].Typmod))
	entries := max(c.rows*c.p.selectivity(ix.predicate, c.outputs), c.result)
	pages := entries * codeBytes / pageBytes
	codes := entries*(codeCost+codeBytes*codeByteCost) + max(0, pages-cachedPages)*pageCost
	fetch := c.descent() + pageCost*c.missShare() + c.p.costOf(c.quals...)
	t := &path{rows: c.result, sorted: 1, total: c.p.disabled(distribution.IndexScans) + codes + entries*fetch}
	t.startup = t.total - entries*fetch*max(0, 1-doubtfulRows/c.result)
	t.build = func(need expr.Slots) *step {
		s, reads := c.newStep("Index Scan", t), key.x.Reads().Intersect(c.outputs)
		need = need.Union(reads)
		s.node = &exec.NearestScan{
			Scan: c.reading(s, c.quals, need), Measured: c.stored(reads.Without(c.early(c.quals, need))),
			Index: ix.tree, Class: class, Options: ix.def.Options, Filtered: key.filtered, Bound: key.limit,
			Value: s.eval(value), Distance: s.eval(key.x),
		}
		c.showSearch(s, ix, nil)
		s.showConditions("Order By", key.x)
		return s
	}
	return t
}

// ringPath returns the path of an exec.RingScan, or nil if an index cannot order rows by a distance.
func (c *scanCosting) ringPath(ix *index, key sortKey) *path {
	m, ok := matchOf(key.x, c.outputs)
	if m.Column = slices.IndexFunc(ix.keys, func(k indexKey) bool { return ok && k.is(m.operand) }); m.Column < 0 {
		return nil
	}
	if m.Type = ix.def.InvertedAs(ix.def.Columns[m.Column]); !m.Orders() || slices.ContainsFunc(c.quals, (*expr.Expr).Volatile) {
		return nil
	}
	const rings, candidates = 4, 4 // that are searched for the first row, and that are looked at for each row
	t := &path{rows: c.result, sorted: 1, startup: c.p.disabled(distribution.IndexScans) + rings*invertedCost}
	t.total = t.startup + candidates*c.rows*(c.descent()+c.p.costOf(key.x)+c.p.costOf(c.quals...))
	t.build = func(need expr.Slots) *step {
		s, reads := c.newStep("Index Scan", t), key.x.Reads().Intersect(c.outputs)
		node := &exec.RingScan{Scan: c.reading(s, c.quals, need), Distance: s.eval(key.x), Key: c.p.newSlot(), RowID: c.p.newSlot()}
		node.Early = c.stored(c.early(c.quals, need).Union(reads))
		node.Search = exec.InvertedSearch{Index: ix.tree, InvertedSearch: m.InvertedSearch, Value: s.eval(m.value)}
		node.Sorting = rowstore.NewSorting([]rowstore.Key{{Slot: node.Key, Order: key.order}}, expr.SlotsOf(node.RowID))
		s.node, s.writes = node, s.writes.Union(reads)
		c.showSearch(s, ix, nil)
		s.showConditions("Order By", key.x)
		return s
	}
	return t
}
