package planner

import (
	"cmp"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/planner/distribution"
)

// search is how an index finds rows for some restrictions.
type search struct {
	*index
	equal        []*restriction // for the first keys
	lower, upper *restriction   // for the key after these; either may be nil
	notNull      bool           // that key is not NULL
	quals        []*expr.Expr   // of all these
	exact        []*expr.Expr   // those among them that hold for every row that is found
}

// search returns the narrowest one for some restrictions.
func (ix *index) search(restrictions []restriction) *search { return ix.skipping(0, restrictions) }

// skipping is search where so many of the first keys may have any value, unless a restriction says otherwise.
func (ix *index) skipping(keys int, restrictions []restriction) *search {
	s := &search{index: ix}
	use := func(r *restriction) {
		// The mark for NULL may lie within a range.
		if s.quals = append(s.quals, r.qual); r.row == nil && (r.equates() || !ix.keys[len(s.equal)].marksNulls) {
			s.exact = append(s.exact, r.qual)
		}
	}
	for n := range ix.keys {
		var equal, notNull *restriction
		for i := range restrictions {
			switch r := &restrictions[i]; {
			case !ix.keys[n].serves(r):
			case r.equates():
				if equal == nil || r.fixes() && !equal.fixes() {
					equal = r
				}
			case r.op == expr.Distinct && r.values[0] == expr.Null:
				notNull = r
			case r.op&expr.NotEqual == expr.Greater && (s.lower == nil || r.narrower(s.lower)):
				s.lower = r
			case r.op&expr.NotEqual == expr.Less && (s.upper == nil || r.narrower(s.upper)):
				s.upper = r
			}
		}
		if equal == nil && n < keys && s.lower == nil && s.upper == nil && ix.keys[n].xs != nil {
			s.equal = append(s.equal, &restriction{operand: ix.keys[n].xs[0]})
			continue
		} else if equal == nil {
			for _, r := range []*restriction{s.lower, s.upper, notNull} {
				if r != nil {
					use(r)
					s.notNull = true
				}
			}
			break
		}
		use(equal)
		if s.equal, s.lower, s.upper = append(s.equal, equal), nil, nil; s.findsOneEach() {
			break
		}
	}
	return s
}

// skips tells whether the restriction only stands for a key that may have any value.
func (r *restriction) skips() bool { return r.qual == nil }

// skipScan returns a search that skips keys in order to use more restrictions than another, or nil. Only statistics can tell whether that pays.
func (c *scanCosting) skipScan(plain *search, restrictions []restriction) *search {
	for n := len(plain.keys) - 2; n > len(plain.equal); n-- {
		if !slices.ContainsFunc(restrictions, func(r restriction) bool { return plain.keys[n].serves(&r) }) {
			continue
		}
		s := plain.skipping(n, restrictions)
		unknown := func(r *restriction) bool { return r.skips() && c.p.factsOf(r.operand).stats == nil }
		if len(s.quals) > len(plain.quals) && !slices.ContainsFunc(s.equal, unknown) {
			return s
		}
	}
	return nil
}

// narrower tells whether a bound is likely to leave fewer rows than another: it follows an outer row, or has more fields.
func (r *restriction) narrower(other *restriction) bool {
	return len(r.row) > len(other.row) || !r.values[0].Invariant() && other.values[0].Invariant()
}

// findsOneEach tells whether each combination of the equal values has at most one row.
func (s *search) findsOneEach() bool {
	return len(s.equal) == len(s.keys) || len(s.equal) >= s.unique && !slices.ContainsFunc(s.equal, func(r *restriction) bool { return r.op != expr.Equal })
}

// single tells whether the search finds at most one row.
func (s *search) single() bool {
	return s.findsOneEach() && !slices.ContainsFunc(s.equal, func(r *restriction) bool { return !r.fixes() })
}

// ordering is how a search gives its rows.
type ordering struct {
	sorted    int
	backward  bool
	moveNulls []int // exec.KeyRange.MoveNulls
	// split is the last of these for which each group of the earlier keys needs searches of its own, or 0. unsplit is sorted without any such.
	split, unsplit int
}

// orderFor finds how far the search can give its rows in an order.
func (s *search) orderFor(order []sortKey, restrictions []restriction) (o ordering) {
	directed, distinct, n := false, true, 0 // distinct: no two rows agree in the keys so far by being NULL
	for ; o.sorted < len(order); o.sorted++ {
		for ; n < len(s.equal) && s.equal[n].fixes(); n++ {
			distinct = distinct && s.equal[n].op == expr.Equal
		}
		if n >= len(s.keys) || n >= s.unique && distinct {
			o.sorted = len(order) // no rows are left to tell apart
			break
		}
		wanted, key := &order[o.sorted], &s.keys[n]
		if wanted.x.Invariant() || slices.ContainsFunc(restrictions, func(r restriction) bool { return r.fixesKey(wanted) }) {
			continue
		}
		if !key.is(wanted.x) || key.marksNulls || wanted.order.Collation != key.Collation && !(wanted.loose && wanted.order.Collation == key.equality) {
			break
		}
		notNull := key.notNull || n == len(s.equal) && s.notNull || slices.ContainsFunc(restrictions, func(r restriction) bool {
			return r.op != expr.NotDistinct && (r.op != expr.Distinct || r.values[0] == expr.Null) && expr.Same(r.operand, wanted.x)
		})
		if backward := wanted.desc != key.Desc; !wanted.loose {
			misplaced := wanted.nullsFirst == wanted.desc && !notNull // an index has NULL as the least value
			if directed && backward != o.backward || misplaced && n < len(s.equal) {
				break
			}
			if o.backward, directed = backward, true; misplaced {
				o.moveNulls = append(o.moveNulls, n)
			}
			if misplaced && wanted.desc && n > len(s.equal) {
				o.split, o.unsplit = n, cmp.Or(o.unsplit, o.sorted)
			}
		}
		distinct = distinct && notNull
		n++
	}
	return o
}

// fixesKey tells whether all rows that meet the restriction are equal for a key of a sort.
func (r *restriction) fixesKey(k *sortKey) bool {
	return r.fixes() && expr.Same(r.operand, k.x) && (r.anyOrder || r.order.Collation == k.order.ForEquality().Collation)
}

// entries estimates how many a search finds, and how often it goes down the tree for that.
func (c *scanCosting) entries(s *search) (entries, descents float64) {
	entries, descents = c.rows*c.p.selectivity(append(slices.Clip(s.quals), s.unsearched()...), c.outputs), 1
	used := 0 // of s.quals
	for _, r := range s.equal {
		values := c.valuesSearched(r)
		if descents > 1 && values > 1 { // The search leaps, and so looks at each entry at most once.
			const leapShare = 0.25 // of a descent
			values = min(values, 1+leapShare*c.rows*c.p.selectivity(s.quals[:used], c.outputs)/descents)
		}
		if descents *= values; !r.skips() {
			used++
		}
	}
	if s.findsOneEach() {
		entries = min(entries, descents)
	}
	return entries, descents
}

// valuesSearched estimates how often a search goes down the tree for one of its keys.
func (c *scanCosting) valuesSearched(r *restriction) float64 {
	if r.skips() { // It looks for each value, and then for the later keys.
		return 2 * c.p.distinct(r.operand)
	} else if r.array == nil {
		return float64(len(r.values))
	} else if values := c.p.distinct(r.operand); values > 0 {
		return max(1, c.p.share(r.qual, c.outputs)*values)
	}
	return unknownValues
}

// splits estimates how many more descents it takes to give some entries in an order.
func (c *scanCosting) splits(s *search, o ordering, entries float64) float64 {
	if o.split == 0 {
		return 0
	}
	var earlier []*expr.Expr
	for _, key := range s.keys[len(s.equal):o.split] {
		earlier = append(earlier, key.xs[0])
	}
	return 3 * c.p.groups(earlier, entries)
}

// unsearched returns the parts of a partial index's predicate that are about other columns than the search.
func (s *search) unsearched() []*expr.Expr {
	_, parts := split(s.predicate, func(x *expr.Expr) bool { return x.Reads().Meets(readsOf(s.quals)) })
	return parts
}

// fetch is the cost of reading the row of an entry of an index. That is low where the table is in the order of the index.
func (c *scanCosting) fetch(s *search) float64 {
	if s.def == nil {
		return c.visit() - rowCost
	} else if c.used().Within(s.covers) {
		return 0
	}
	scattered := 1.0
	if key := s.keys[0]; len(key.xs) > 0 {
		if column := c.p.factsOf(key.xs[0]).stats; column != nil {
			scattered = 1 - column.Correlation*column.Correlation
		}
	}
	return c.visit() + seekCost + scattered*(c.descent()/2+pageCost*c.missShare())
}

// byIndex returns the path of an Index Scan, or nil where that is of no use.
func (c *scanCosting) byIndex(s *search, restrictions []restriction, req *request) *path {
	o := s.orderFor(req.order, restrictions)
	if s.quals == nil && o.sorted == 0 && s.predicate == nil {
		return nil
	} else if o.split > 0 { // It may cost less to sort small groups.
		return req.cheaper(c.indexPath(s, o), c.indexPath(s, s.orderFor(req.order[:o.unsplit], restrictions)))
	}
	return c.indexPath(s, o)
}

// byWholeIndex returns the path that reads all rows from a wanted index which has all their columns, or nil.
func (c *scanCosting) byWholeIndex(wanted func(*catalog.Index) bool) *path {
	if !slices.ContainsFunc(c.table.Indexes, wanted) {
		return nil
	}
	for _, ix := range c.allIndexes(c.p) {
		if ix.def != nil && wanted(ix.def) && ix.def.Where == "" && !ix.def.Inverted && c.used().Within(ix.covers) {
			return c.indexPath(&search{index: ix}, ordering{})
		}
	}
	return nil
}

func (c *scanCosting) indexPath(s *search, o ordering) *path {
	_, filter := split(c.quals, func(x *expr.Expr) bool { return slices.Contains(s.exact, x) })
	checked, filter := split(filter, func(x *expr.Expr) bool { return s.keyOf(x, c.outputs) >= 0 })
	entries, descents := c.entries(s)
	seek := c.descent() + pageCost*c.missShare()/2
	t := &path{rows: min(c.result, max(entries, 1)), startup: c.p.disabled(distribution.IndexScans) + seek + c.p.costOf(s.quals...), sorted: o.sorted}
	fetched := entries
	if _, more := split(checked, func(x *expr.Expr) bool { return slices.Contains(s.quals, x) }); more != nil {
		fetched = max(t.rows, entries*c.p.selectivity(more, c.outputs))
	}
	// Of two indexes that the estimates cannot tell apart, the one that leaves less to test wins.
	t.total = t.startup + (descents-1+c.splits(s, o, entries))*seek + entries*(rowCost+c.p.costOf(checked...)) + fetched*(c.fetch(s)+c.p.costOf(filter...)) + float64(len(checked)+len(filter))
	t.single = s.single()
	t.build = func(need expr.Slots) *step {
		early := c.early(filter, need)
		read := early.Union(need.Intersect(c.outputs))
		covered, kind := read.Within(s.covers), "Index Scan"
		if !c.changed && (covered && s.def != nil || s.primary && read.Within(readsOf(s.keys[0].xs))) {
			kind = "Index Only Scan"
		}
		step := c.newStep(kind, t)
		node := &exec.IndexScan{Range: c.keyRange(step, s, o, checked), EarlyInIndex: early.Within(s.covers), LateInIndex: covered}
		node.Scan, node.Checked, node.Check = c.reading(step, filter, need), c.stored(readsOf(checked).Intersect(c.outputs)), step.test(checked)
		step.writes = step.writes.Union(readsOf(checked).Intersect(c.outputs))
		step.markDisabled(distribution.IndexScans)
		if step.node = node; step.shown != nil {
			step.shown.Backward = o.backward
		}
		return step
	}
	return t
}

// keyOf returns the number of the key about which a condition is one that the entries of the index can answer, or -1.
func (s *search) keyOf(x *expr.Expr, own expr.Slots) int {
	r, ok := restrictionOf(x, own)
	if !ok || s.def == nil || x.Costly() || r.op == expr.NotEqual || !x.Reads().Intersect(own).Within(s.covers) || !expr.Leakproof(x, own) {
		return -1
	}
	return slices.IndexFunc(s.keys[:len(s.keys)-1], func(k indexKey) bool { return k.serves(&r) })
}

// keyRange compiles a search for a step. checked are more conditions that the step tests on the entries.
func (c *scanCosting) keyRange(step *step, s *search, o ordering, checked []*expr.Expr) exec.KeyRange {
	keys := exec.KeyRange{Counters: step.counters(), Index: s.tree, NotNull: s.notNull, Backward: o.backward, MoveNulls: o.moveNulls, Unique: s.findsOneEach()}
	for _, r := range s.equal {
		keys.Equal = append(keys.Equal, exec.KeyValues{List: step.evals(r.values), Array: step.eval(r.array), Null: r.op == expr.NotDistinct, Any: r.skips()})
	}
	keys.Lower, keys.Upper = c.keyBound(step, s, s.lower), c.keyBound(step, s, s.upper)
	quals := s.quals
	if step.shown != nil && checked != nil { // PostgreSQL lists them by their keys, and else as they are written
		_, more := split(checked, func(x *expr.Expr) bool { return slices.Contains(quals, x) })
		quals = slices.Concat(quals, more)
		slices.SortStableFunc(quals, func(x, y *expr.Expr) int {
			return cmp.Or(max(s.keyOf(x, c.outputs), 0)-max(s.keyOf(y, c.outputs), 0), slices.Index(c.quals, x)-slices.Index(c.quals, y))
		})
	}
	c.showSearch(step, s.index, quals)
	return keys
}

// showSearch notes that a step searches an index for some conditions.
func (c *scanCosting) showSearch(step *step, ix *index, quals []*expr.Expr) {
	if ix.def != nil {
		c.p.query.Indexes = append(c.p.query.Indexes, ix.tree)
	}
	if step.shown != nil {
		step.shown.Index = ix.name
		step.showIndexConditions(quals, c.outputs)
	}
}

// keyBound compiles a bound, which may be nil. That of a comparison of rows has as many fields as the index has in one direction.
func (c *scanCosting) keyBound(step *step, s *search, r *restriction) exec.KeyBound {
	if r == nil {
		return exec.KeyBound{}
	}
	values, keys := r.values[:1:1], s.keys[len(s.equal):]
	for i, field := range r.row {
		next, ok := comparisonOf(field, c.outputs)
		if !ok || i+1 >= len(keys) || next.op&expr.NotEqual != r.op&expr.NotEqual || !keys[i+1].serves(&next) || keys[i+1].Desc != keys[0].Desc {
			break
		}
		values = append(values, next.values[0])
	}
	return exec.KeyBound{Values: step.evals(values), Exclusive: r.op&expr.Equal == 0}
}
