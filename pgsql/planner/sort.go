package planner

import (
	"cmp"
	"slices"

	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/rowstore"
	"polyreme/pgsql/planner/distribution"
	"polyreme/pgsql/types"
)

// sorted is ORDER BY. Its keys are columns of its input.
type sorted struct {
	properties
	input relation
	keys  []sortKey
}

func newSorted(input relation, keys []sortKey) relation {
	if len(keys) == 0 {
		return input
	}
	return &sorted{above(input), input, keys}
}

func (r *sorted) plan(p *planner, req request) *path {
	volatile, quals := split(req.quals, (*expr.Expr).Volatile)
	own := request{quals: quals, order: varyingKeys(r.keys, r.input, quals), repeated: req.repeated}
	follows := max(commonKeys(req.order, r.keys), commonKeys(req.order, own.order))
	if volatile == nil && follows == len(req.order) {
		own.rows, own.bound, own.order = req.rows, req.bound, underLimit(own.order, req)
	}
	t := *p.ordered(r.input, own)
	t.sorted = follows
	return p.filtered(&t, volatile, r.outputs)
}

// commonKeys counts the first keys of a wanted order by which rows in another order are sorted.
func commonKeys(wanted, given []sortKey) (n int) {
	for ; n < min(len(wanted), len(given)); n++ {
		w, g := &wanted[n], &given[n]
		if !expr.Same(w.x, g.x) || w.loose && w.order.Collation != g.order.ForEquality().Collation ||
			!w.loose && (g.loose || w.order.Collation != g.order.Collation || w.desc != g.desc || w.nullsFirst != g.nullsFirst) {
			break
		}
	}
	return n
}

// ordered is best for a request whose order is a must. Its keys are columns of the relation.
func (p *planner) ordered(r relation, req request) *path {
	if len(req.order) > 1 {
		req.order = slices.Clone(req.order)
		first := &req.order[0]
		if stats := p.factsOf(cmp.Or(p.computed[first.x.Slot], first.x)).stats; stats != nil {
			first.values = stats.Distinct
		}
	}
	below := req
	if below.bound = expr.Discard; p.Facts.Shuns(distribution.Sorts) {
		below.rows = 1 // a sort has to read all rows first, so this keeps sorts from being chosen
	}
	return p.sortedFor(p.best(r, below), req)
}

// sortedFor sorts the rows of a path as far as they lack the order of a request.
func (p *planner) sortedFor(in *path, req request) *path {
	if in.sorted >= len(req.order) {
		return in
	}
	in = p.gathered(in, request{})
	t := new(sortEstimate(in, req.order, req.rows))
	t.sorted = len(req.order)
	t.build = func(need expr.Slots) *step {
		kind := "Sort"
		if in.sorted > 0 {
			kind = "Incremental Sort"
		}
		s, input := p.newStep(kind, t), in.build(need.Union(slotsOfKeys(req.order)))
		s.node = &exec.Sort{
			Input: s.input(input), Sorting: rowstore.NewSorting(storeKeys(req.order), need.Intersect(input.writes)),
			Presorted: groupKeys(req.order[:in.sorted]), Bound: req.bound, Counters: s.counters(),
		}
		if in.sorted == 0 {
			s.markDisabled(distribution.Sorts)
		}
		s.showKeys("Sort Key", req.order)
		s.showKeys("Presorted Key", req.order[:in.sorted])
		return s
	}
	return t
}

func slotsOfKeys(keys []sortKey) expr.Slots { return expr.SlotsOf(slotList(keys)...) }

func slotList(keys []sortKey) (slots []expr.Slot) {
	for _, k := range keys {
		slots = append(slots, k.x.Slot)
	}
	return slots
}

func storeKeys(keys []sortKey) (list []rowstore.Key) {
	for _, k := range keys {
		list = append(list, rowstore.Key{Slot: k.x.Slot, Order: k.order, Desc: k.desc, NullsFirst: k.nullsFirst})
	}
	return list
}

func groupKeys(keys []sortKey) (list []exec.GroupKey) {
	for _, k := range keys {
		list = append(list, exec.GroupKey{Slot: k.x.Slot, Order: k.order.ForEquality()})
	}
	return list
}

func expressionsOf(keys []sortKey) (xs []*expr.Expr) {
	for _, k := range keys {
		xs = append(xs, k.x)
	}
	return xs
}

// onlyReads returns a test for the conditions that read no other outputs of a relation than some keys. Such a condition lets all
// rows with the same keys pass, or none.
func onlyReads(keys []sortKey, of relation) func(*expr.Expr) bool {
	own := of.props().outputs
	others := own.Without(slotsOfKeys(keys))
	return func(x *expr.Expr) bool {
		if !known(x, others) || slices.ContainsFunc(keys, func(k sortKey) bool { return k.order.Blurs() && tellsApart(x, k) }) {
			return false
		} else if x.Reads().Within(own) && !x.Costly() {
			return true
		}
		// PostgreSQL tests the condition of a join, or one with a sub-query, only afterwards. To test it earlier must not show.
		return expr.Leakproof(x, own) && !slices.ContainsFunc(keys, func(k sortKey) bool {
			collation := k.order.ForEquality().Collation
			return x.Reads().Has(k.x.Slot) && collation != "" && collation != x.Order.Collation
		})
	}
}

// tellsApart tells whether an expression may differ for values that are equal as a key: it does more with the key than to
// compare it in the key's own order, or to ask whether it is NULL.
func tellsApart(x *expr.Expr, key sortKey) bool {
	if !x.Reads().Has(key.x.Slot) {
		return false
	} else if x.Kind == expr.Column || x.Query != nil {
		return true
	}
	compares := x.Kind == expr.Compare || x.Kind == expr.In || x.Kind == expr.InArray
	blind := x.Kind == expr.IsNull || compares && x.Order.ForEquality().Collation == key.order.ForEquality().Collation
	return slices.ContainsFunc(x.Args, func(arg *expr.Expr) bool { return !(blind && arg.Kind == expr.Column) && tellsApart(arg, key) })
}

// distinctOn gives the first of the rows of its sorted input that agree in some keys.
type distinctOn struct {
	properties
	input relation
	keys  []sortKey
}

// rowsPerKey is how many rows are taken to be read for each that DISTINCT ON or GROUP BY gives, when only the first are wanted.
const rowsPerKey = 10

func (r *distinctOn) plan(p *planner, req request) *path {
	passes := onlyReads(r.keys, r)
	if quals, rest := split(req.quals, passes); !r.volatile && len(varyingKeys(r.keys, r.input, quals)) == 0 {
		below := request{quals: quals, rows: 1, repeated: req.repeated}
		return p.filtered(p.firstRow(p.gathered(p.best(r.input, below), below), len(req.order)), rest, r.outputs)
	}
	req.rows, req.bound = req.rows*rowsPerKey, expr.Discard
	return p.passDown(r, r.input, req, passes, func(in *path) *path { return p.unique(in, r.keys, false) })
}

// unique gives the first of each run of rows that agree in some keys. For GROUP BY, EXPLAIN calls it Group.
func (p *planner) unique(in *path, keys []sortKey, groups bool) *path {
	t := &path{rows: p.groups(expressionsOf(keys), in.rows), startup: in.startup, total: in.total + in.rows*compareCost, sorted: in.sorted}
	t.build = func(need expr.Slots) *step {
		s := p.newStep("Unique", t)
		s.node = &exec.Unique{Input: s.input(in.build(need.Union(slotsOfKeys(keys)))), Keys: groupKeys(keys)}
		if groups && s.shown != nil {
			s.shown.Type = "Group"
			s.showKeys("Group Key", keys)
		}
		return s
	}
	return t
}

// limit is LIMIT and OFFSET.
type limit struct {
	properties
	input         relation
	count, offset *expr.Expr // either may be nil
	ties          []sortKey
	order         []sortKey // of its input
	bound         expr.Slot
}

// unknownLimit is how many rows a LIMIT or an OFFSET is taken to count whose value is not known.
const unknownLimit = 100

func (p *planner) countOf(x *expr.Expr, none float64) float64 {
	if x == nil {
		return none
	}
	count, known := p.figure([]*expr.Expr{x}, 1, func(v []types.Value) float64 {
		if v[0].IsNull() {
			return none
		}
		return float64(max(v[0].Int64(), 0))
	})
	if !known {
		return unknownLimit
	}
	return count
}

func (r *limit) plan(p *planner, req request) *path {
	count, offset := max(p.countOf(r.count, rowsMax), 1), p.countOf(r.offset, 0)
	below := request{bound: r.bound, repeated: req.repeated}
	if count < rowsMax {
		below.rows = count + offset
	}
	in := p.gathered(p.best(r.input, below), below)
	t := &path{rows: max(min(count, in.rows-offset), 1), startup: in.costFor(offset + shareMin), total: in.costFor(below.rows), sorted: commonKeys(req.order, r.order)}
	build := func(need expr.Slots) *step {
		s := p.newStep("Limit", t)
		input := s.input(in.build(need.Union(slotsOfKeys(r.ties))))
		s.node = &exec.Limit{Input: input, Count: s.eval(r.count), Offset: s.eval(r.offset), Ties: groupKeys(r.ties), Bound: r.bound}
		return s
	}
	t.build = func(need expr.Slots) *step { return p.fetchingLate(r.input, need, build) }
	return p.filtered(t, req.quals, r.outputs)
}

// withKeys returns an order followed by those of some more keys that it lacks.
func withKeys(order, more []sortKey) []sortKey {
	order = slices.Clip(order)
	for _, k := range more {
		if !slices.ContainsFunc(order, func(has sortKey) bool {
			return expr.Same(has.x, k.x) && has.order.ForEquality().Collation == k.order.ForEquality().Collation
		}) {
			order = append(order, k)
		}
	}
	return order
}
