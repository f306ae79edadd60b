package planner

import (
	"cmp"
	"encoding/binary"
	"slices"

	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/planner/distribution"
)

// The order of joins
//
// The items of a graph are joined one at a time. For each set of items the best paths are kept, and each set is extended by each
// item that a condition connects with it (Selinger and others, Access Path Selection in a Relational Database Management System,
// 1979). With many items only the most promising sets of each size are extended, so the time grows with the square of their number.

// joined is a set of items with the best paths found for it.
type joined struct {
	items   itemSet
	outputs expr.Slots
	rows    float64
	alone   *item // nil unless that is the only one
	// cheapest has the least cost for all rows. wanted, which may be nil, is the best one for the order and the limit of the request.
	cheapest, wanted *path
}

// joinSearch finds the best path of a graph for a request.
type joinSearch struct {
	*graph
	req      request
	fraction float64 // of the rows that the request is likely to read
}

// writtenOrderBias is by how much a path has to be better than the one that joins the items as they are written. Small
// results then keep the order that their author expects.
const writtenOrderBias = 1.3

func (g *graph) search(req request) *path {
	for _, it := range g.items {
		it.alone = g.pathOf(it, request{quals: it.local, repeated: g.repeated || !it.lateral.Empty()})
		g.offerUnique(it)
	}
	s := &joinSearch{graph: g, fraction: 1}
	written := s.inWrittenOrder()
	if s.req = req; req.rows > 0 && req.rows < written.rows {
		s.fraction = req.rows / written.rows
	}
	if s.fraction < 1 || req.order != nil {
		written = s.inWrittenOrder()
	}
	best := req.cheaper(written.cheapest, written.wanted)
	if all := s.inAnyOrder(); all != nil {
		if other := req.cheaper(all.cheapest, all.wanted); s.price(other)*writtenOrderBias < s.price(best) {
			return other
		}
	}
	return best
}

// price is that of a path of all items, with the gain that a Gather on it would bring.
func (s *joinSearch) price(t *path) float64 {
	return s.req.price(t) - (t.total-t.gatheredCost())*s.fraction
}

// pathOf plans an item by itself.
func (g *graph) pathOf(it *item, req request) *path {
	t := g.p.best(it.relation, req)
	if g.open {
		return g.p.gathered(t, req)
	}
	return t
}

// offerUnique lets the item of a semi join come before the items that it is compared with: without its duplicates it can be
// joined like any other. A volatile one is then read once and whole, as the sub-query of a job queue with FOR UPDATE needs it.
func (g *graph) offerUnique(it *item) {
	if it.kind != exec.SemiJoin || !it.lateral.Empty() || it.props().volatile && g.repeated || g.p.effort > effortMax {
		return
	}
	keys, others := hashKeysOf(it.on, g.outputs.Without(it.props().outputs), it.props().outputs)
	if keys == nil || others != nil || rechecksOf(keys) != nil {
		return
	}
	values := make([]*expr.Expr, len(keys))
	for i, k := range keys {
		values[i] = k.inner
	}
	rows, columns := g.p.inSlots(newFilter(it.relation, it.local), values)
	distinct := make([]sortKey, len(keys))
	for i, k := range keys {
		distinct[i] = sortKey{x: columns[i], order: k.qual.Order}
	}
	it.unique = &item{relation: newGroup(rows, distinct, nil), edges: it.edges}
	it.unique.alone = g.p.best(it.unique.relation, request{repeated: g.repeated})
}

func (s *joinSearch) inWrittenOrder() *joined {
	all := s.begin(0)
	for n := 1; n < len(s.items); n++ {
		next := &joined{}
		s.extend(all, n, next)
		all = next
	}
	return all
}

// setsKept returns how many sets of each size are extended.
func (s *joinSearch) setsKept() int {
	switch n := len(s.items); {
	case s.p.effort > effortMax || n > 40:
		return 1
	case n > 12:
		return 4
	}
	return 24
}

func (s *joinSearch) inAnyOrder() *joined {
	var sets []*joined
	for n, it := range s.items {
		if it.lateral.Empty() && (it.kind == exec.InnerJoin || it.unique != nil) {
			sets = append(sets, s.begin(n))
		}
	}
	for range len(s.items) - 1 {
		if kept := s.setsKept(); len(sets) > kept {
			slices.SortStableFunc(sets, func(a, b *joined) int { return cmp.Compare(s.promise(a), s.promise(b)) })
			sets = sets[:kept]
		}
		var larger []*joined
		byItems := map[string]*joined{}
		for _, set := range sets {
			for _, n := range s.candidates(set) {
				key := set.items.Union(expr.SlotsOf(expr.Slot(n))).Key()
				if byItems[key] == nil {
					byItems[key] = &joined{}
					larger = append(larger, byItems[key])
				}
				s.extend(set, n, byItems[key])
			}
		}
		sets = larger
	}
	if len(sets) == 0 {
		return nil
	}
	return sets[0]
}

// promise ranks sets of the same size: by their cost so far, and by what their rows will cost further joins.
func (s *joinSearch) promise(set *joined) float64 {
	const laterCost = 5 * rowCost
	cost := set.cheapest.gatheredCost() + set.rows*laterCost
	if set.wanted != nil {
		cost = min(cost, s.partialCost(set.wanted)+set.rows*s.fraction*laterCost)
	}
	return cost
}

// candidates returns the items that can be joined to a set next. Those that no condition connects with it wait until no
// other is left, unless one side has a single row.
func (s *joinSearch) candidates(set *joined) []int {
	var connected, others []int
	for n, it := range s.items {
		if set.items.Has(expr.Slot(n)) || !it.lateral.Within(set.items) || !it.requires.Within(set.items) && it.unique == nil {
			continue
		}
		if it.kind != exec.InnerJoin && it.requires.Within(set.items) || !it.lateral.Empty() || it.alone.rows <= 1 || set.rows <= 1 ||
			slices.ContainsFunc(it.edges, func(c *condition) bool { return c.items.Meets(set.items) }) {
			connected = append(connected, n)
		} else {
			others = append(others, n)
		}
	}
	if connected == nil {
		return others
	}
	return connected
}

// begin returns the set of one item.
func (s *joinSearch) begin(n int) *joined {
	it := cmp.Or(s.items[n].unique, s.items[n])
	set := &joined{items: expr.SlotsOf(expr.Slot(n)), outputs: it.props().outputs, rows: it.alone.rows, alone: it, cheapest: it.alone}
	order := filteredAbove(orderWithin(it.ownOrder(s.req.order), s.outputs.Without(set.outputs)))
	if len(order) > 0 && s.p.effort < effortMax || len(s.req.order) == 0 && s.fraction < 1 {
		if t := s.pathOf(it, request{quals: it.local, order: order, rows: max(1, set.rows*s.fraction), repeated: s.repeated}); s.serves(t) {
			set.wanted = t
		}
	}
	return set
}

// serves tells whether a path can give the first rows of the request before it has all.
func (s *joinSearch) serves(t *path) bool {
	return t.sorted > 0 || len(s.req.order) == 0 && s.fraction < 1
}

// partialCost is what a path of some items costs the request.
func (s *joinSearch) partialCost(t *path) float64 { return t.startup + (t.total-t.startup)*s.fraction }

// extend joins an item to a set, and gives the paths to the larger set if they are better than those it has.
func (s *joinSearch) extend(set *joined, n int, larger *joined) {
	s.p.Common.Check()
	it, items := s.items[n], set.items.Union(expr.SlotsOf(expr.Slot(n)))
	if !it.requires.Within(set.items) {
		it = it.unique
	}
	var on, after []*expr.Expr
	var counted []*expr.Expr // for the estimate
	if it.kind == exec.LeftJoin || it.kind == exec.AntiJoin {
		on = it.on
		_, counted = split(on, s.isImplied)
	}
	for _, c := range it.edges {
		if !c.items.Within(items) {
			continue
		} else if it.kind == exec.LeftJoin || it.kind == exec.AntiJoin {
			after = append(after, c.Expr)
		} else if on = append(on, c.Expr); !c.implied {
			counted = append(counted, c.Expr)
		}
	}
	outputs := set.outputs.Union(it.props().outputs)
	rows := s.joinRows(set, it, counted)
	if larger.cheapest != nil && after == nil {
		rows = larger.rows // all paths of a set have the same estimate
	}
	offer := func(t *path) {
		t = s.p.filtered(t, after, outputs)
		if larger.cheapest == nil {
			*larger = joined{items: items, outputs: outputs, rows: t.rows, cheapest: t}
		} else if t.gatheredCost() < larger.cheapest.gatheredCost() {
			larger.cheapest = t
		}
		if s.serves(t) && (larger.wanted == nil || s.partialCost(t) < s.partialCost(larger.wanted)) {
			larger.wanted = t
		}
	}
	for _, outer := range slices.Compact([]*path{set.cheapest, set.wanted}) {
		if outer == nil {
			continue
		}
		s.methods(joining{kind: it.kind, outer: outer, inner: it.alone, on: on, rows: rows}, set, it, func(t *path) {
			if it.kind == exec.LeftJoin {
				t = s.removable(t, outer, it)
			}
			offer(t)
		})
	}
}

// removable returns the path of a left join, which is built without the join if that can add no rows, no needed column and no order.
func (s *joinSearch) removable(join, outer *path, it *item) *path {
	t := *join
	t.build = func(need expr.Slots) *step {
		table, ok := it.relation.(*scan)
		if ok && join.sorted <= outer.sorted && !need.Meets(table.outputs) && table.hasAtMostOne(s.p, slices.Concat(it.local, it.on)) {
			return outer.build(need)
		}
		return join.build(need)
	}
	return &t
}

// joinRows estimates the rows that a join of a set and an item gives.
func (s *joinSearch) joinRows(set *joined, it *item, on []*expr.Expr) float64 {
	p, own := s.p, it.props().outputs
	keys, others := hashKeysOf(on, set.outputs, own)
	share := 1.0
	for len(keys) > 0 {
		var related []hashKey
		related, keys = s.relatedKeys(keys)
		share *= p.keysShare(related, set.rows, it.alone.rows)
	}
	matches := it.alone.rows * share * p.selectivity(others, set.outputs.Union(own))
	switch it.kind {
	case exec.LeftJoin:
		matches = max(matches, 1)
	case exec.SemiJoin:
		matches = min(matches, 1)
	case exec.AntiJoin:
		matches = max(1-matches, 0.1)
	}
	return min(max(set.rows*matches, 1), rowsMax)
}

// relatedKeys splits the first of some keys from the rest, with all that are tied to it by an outer item or an inner value.
func (g *graph) relatedKeys(keys []hashKey) (related, rest []hashKey) {
	related, rest = keys[:1:1], keys[1:]
	for i := 0; i < len(related) && len(rest) > 0; i++ {
		items := g.itemsOf(related[i].outer.Reads())
		more, others := split(rest, func(k hashKey) bool {
			return expr.Same(k.inner, related[i].inner) || g.itemsOf(k.outer.Reads()).Meets(items)
		})
		related, rest = append(related, more...), others
	}
	return related, rest
}

// keysShare estimates which share of all pairs of rows agree in such keys. These may be the columns of one foreign key, which are not independent.
func (p *planner) keysShare(keys []hashKey, outerRows, innerRows float64) float64 {
	share, narrowest, smallest := 1.0, 1.0, rowsMax
	for _, k := range keys {
		one := p.equalityShare(k.outer, k.inner, min(outerRows, 1/equalShare), innerRows)
		share, narrowest = share*one, min(narrowest, one)
		smallest = min(smallest, cmp.Or(p.factsOf(k.outer).rows, rowsMax), cmp.Or(p.factsOf(k.inner).rows, rowsMax))
	}
	return max(share, min(narrowest, 1/smallest))
}

func (p *planner) hashJoinsOff() bool { return p.Facts.Shuns(distribution.HashJoins) }

// unanalyzedFactor makes reading all of a table without statistics dearer than its indexes: the table may be huge.
const unanalyzedFactor = 4

// swappedKinds says what a join becomes when its sides are swapped.
var swappedKinds = map[exec.JoinKind]exec.JoinKind{
	exec.InnerJoin: exec.InnerJoin, exec.LeftJoin: exec.RightJoin, exec.SemiJoin: exec.RightSemiJoin, exec.AntiJoin: exec.RightAntiJoin,
}

// volatile tells whether it would show if more rows were read than a semi join or an anti join with some conditions needs.
func (g *graph) volatile(on []*expr.Expr) bool {
	return slices.ContainsFunc(g.items, func(it *item) bool { return it.props().volatile }) ||
		slices.ContainsFunc(slices.Concat(g.quals, on), (*expr.Expr).Volatile)
}

// methods offers the ways to join an item to a path of a set.
func (s *joinSearch) methods(j joining, set *joined, it *item, offer func(*path)) {
	p := s.p
	keys, others := hashKeysOf(j.on, set.outputs, it.props().outputs)
	hashes := keys != nil && it.lateral.Empty() && !p.hashJoinsOff()
	loops := func(t *path) {
		t.startup, t.total = t.startup+p.disabled(distribution.NestedLoops), t.total+p.disabled(distribution.NestedLoops)
		offer(t)
	}
	// Without an index a loop costs little only if the estimate of the outer rows is right, so a hash table is safer.
	if probed, probe := s.probing(j, it); probe != nil && (!it.lateral.Empty() || probe.total < it.alone.total/2) {
		each := probe.total
		if j.kind >= exec.SemiJoin {
			each = probe.costFor(1)
		}
		loops(p.nestedLoop(probed, each))
		if t := p.memoized(probed, readsOf(j.on).Union(it.props().outer).Intersect(set.outputs), each); t != nil && !s.volatile(slices.Concat(it.local, j.on)) {
			loops(t)
		}
	}
	if keys != nil && it.lateral.Empty() {
		if t := s.merging(joining{j.kind, j.outer, j.inner, keys, others, j.rows}, set, it); t != nil {
			offer(t)
		}
	}
	if !hashes {
		if it.lateral.Empty() && j.outer.single && !s.repeated {
			loops(p.nestedLoop(j, j.inner.total))
		} else if it.lateral.Empty() {
			j.inner = p.materialized(j.inner)
			loops(p.nestedLoop(j, j.inner.rows*rereadCost))
		}
		return
	}
	j.keys, j.on = keys, others
	offer(p.hashJoin(j, s.hashWeight(it.relation, it.local)))
	if j.outer == set.cheapest && (j.kind <= exec.LeftJoin || !s.volatile(j.on)) {
		j.kind, j.outer, j.inner, j.keys = swappedKinds[j.kind], j.inner, j.outer, make([]hashKey, len(keys))
		for i, k := range keys {
			j.keys[i] = hashKey{k.qual, k.inner, k.outer, k.recheck}
		}
		t := p.hashJoin(j, 1)
		t.sorted, t.total = 0, t.total+it.alone.total*(s.unanalyzedWeight(it.relation)-1)
		offer(t)
	}
}

// hashWeight scales the cost of a hash table of a relation. In a repeated path one that depends on no outer slot is made only once.
func (s *joinSearch) hashWeight(r relation, quals []*expr.Expr) float64 {
	if s.repeated && r.props().outer.Empty() && readsOf(quals).Within(r.props().outputs) {
		return s.unanalyzedWeight(r) / rounds
	}
	return s.unanalyzedWeight(r)
}

func (s *joinSearch) unanalyzedWeight(r relation) float64 {
	if scan, ok := r.(*scan); ok && s.p.statistics(scan.table) == nil {
		return unanalyzedFactor
	}
	return 1
}

// probing plans an item for one outer row at a time, with the conditions of the join as its own. It returns the join with that
// inner path, and the path, which is nil if the item cannot gain from that or must not run more than once.
func (s *joinSearch) probing(j joining, it *item) (joining, *path) {
	if !it.lateral.Empty() && s.p.effort > effortMax {
		return j, j.inner
	}
	_, isScan := it.relation.(*scan)
	var passed []*expr.Expr
	if j.on, passed = split(j.on, (*expr.Expr).Volatile); it.lateral.Empty() && (passed == nil || !repeatable(it.relation) || s.p.effort > effortMax && !isScan) {
		return j, nil
	}
	if passed == nil {
		return j, j.inner
	}
	var key []byte
	for _, x := range passed {
		key = binary.AppendVarint(key, int64(slices.IndexFunc(it.edges, func(c *condition) bool { return c.Expr == x })))
	}
	if it.probes[string(key)] == nil {
		req := request{quals: slices.Concat(it.local, passed), repeated: !it.lateral.Empty()}
		if it.kind >= exec.SemiJoin {
			req.rows = 1
		}
		if it.probes == nil {
			it.probes = map[string]*path{}
		}
		it.probes[string(key)] = s.p.best(it.relation, req)
	}
	j.inner = it.probes[string(key)]
	return j, j.inner
}
