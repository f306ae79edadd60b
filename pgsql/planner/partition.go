package planner

import (
	"slices"
	"sort"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/planner/distribution"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

// Partitions and boxes
//
// A box has a span of values for each key of a partitioned table and of the tables below it. Conditions on the keys are a union of
// boxes, and so is the bound of a range or a list partition. A default partition has the gaps between the others. A partition may
// have rows if one of its boxes meets one of the conditions, and what they have in common goes on to its own partitions.

// partitioning is a partitioned table with all that is below it. It does not change once it is prepared.
type partitioning struct {
	entry    *tableEntry
	root     *partition
	keys     []partitionKey
	prepared bool
}

// partition is a partitioned table or one of its partitions.
type partition struct {
	table *catalog.Relation
	// Of a partitioned table: the numbers of its keys, and its partitions.
	keys     []int
	children []*partition
	ranges   int // how many of the first partitions are ranges in ascending order
	// Of a table with rows: which input of the appended relation it is. Otherwise -1.
	input int
	// Of a default partition: the ranges, or for a list the spans, that the others leave.
	gaps  [][2][]catalog.Datum
	spans []span
}

// partitionKey is a column or an expression by which one of the tables is partitioned.
type partitionKey struct {
	x     *expr.Expr // nil where the query cannot have it
	oid   types.OID
	order types.Order
	// hash is nil unless a user-defined operator class hashes the key. It takes the value as its only parameter.
	hash func(*distribution.Facts) (hashes []types.Value, known bool)
}

// span is the values of a key between two ends, and perhaps NULL. The zero value has all values and NULL.
type span struct {
	low, high         *types.Value // nil where there is no end
	lowOpen, highOpen bool         // the end itself is left out
	notNull, onlyNull bool
}

type box []span

func point(v *types.Value) span {
	if v.IsNull() {
		return span{onlyNull: true}
	}
	return span{low: v, high: v, notNull: true}
}

// between returns the values between two others, either of which may be nil.
func between(low, high *types.Value) span {
	return span{low: low, high: high, lowOpen: true, highOpen: true, notNull: true}
}

func (k *partitionKey) compare(a, b *types.Value) int { return k.order.Compare(k.oid, *a, *b) }

// common returns what two spans have in common, and whether that is anything.
func (k *partitionKey) common(a, b span) (span, bool) {
	if b.low != nil {
		if a.low == nil {
			a.low, a.lowOpen = b.low, b.lowOpen
		} else if order := k.compare(b.low, a.low); order > 0 || order == 0 && b.lowOpen {
			a.low, a.lowOpen = b.low, b.lowOpen
		}
	}
	if b.high != nil {
		if a.high == nil {
			a.high, a.highOpen = b.high, b.highOpen
		} else if order := k.compare(b.high, a.high); order < 0 || order == 0 && b.highOpen {
			a.high, a.highOpen = b.high, b.highOpen
		}
	}
	if a.notNull, a.onlyNull = a.notNull || b.notNull, a.onlyNull || b.onlyNull; a.low == nil || a.high == nil || a.onlyNull {
		return a, !a.notNull || !a.onlyNull
	}
	order := k.compare(a.low, a.high)
	return a, order < 0 || order == 0 && !a.lowOpen && !a.highOpen
}

// serves tells whether a restriction is about the key, and compares as the bounds do.
func (k *partitionKey) serves(r *restriction) bool {
	switch {
	case k.x == nil || !expr.Same(k.x, r.operand):
		return false
	case r.anyOrder:
		return true
	case (r.op&expr.NotEqual == 0 || r.op&expr.NotEqual == expr.NotEqual) && k.order.Deterministic():
		return types.Collation(k.oid) == r.order.Collation
	}
	return k.order.Collation(k.oid) == r.order.Collation && !k.order.ByKeys(k.oid)
}

// spansOf returns the values of the key that compare in some way with one of some others.
func (k *partitionKey) spansOf(op expr.Comparison, values []types.Value) (spans []span) {
	for i := range values {
		v := &values[i]
		switch {
		case op == expr.NotDistinct:
			spans = append(spans, point(v))
		case v.IsNull() && op == expr.Distinct:
			spans = append(spans, span{notNull: true})
		case v.IsNull():
		case op == expr.Equal:
			spans = append(spans, point(v))
		case op&expr.NotEqual == expr.Less:
			spans = append(spans, span{high: v, highOpen: op == expr.Less, notNull: true})
		case op&expr.NotEqual == expr.Greater:
			spans = append(spans, span{low: v, lowOpen: op == expr.Greater, notNull: true})
		case k.oid == types.BoolOID:
			spans = append(spans, point(new(types.BoolValue(!v.Bool()))))
		default:
			spans = append(spans, between(nil, v), between(v, nil))
		}
		if op == expr.Distinct && !v.IsNull() {
			spans = append(spans, span{onlyNull: true})
		}
	}
	return spans
}

// intersections returns what each of some boxes has in common with each of some others.
func (t *partitioning) intersections(some, others []box) (all []box) {
	for _, a := range some {
		for _, b := range others {
			both, meet := make(box, len(a)), true
			for n := 0; n < len(a) && meet; n++ {
				both[n], meet = t.keys[n].common(a[n], b[n])
			}
			if meet {
				all = append(all, both)
			}
		}
	}
	return all
}

// prepare finds the keys, and the gaps of the default partitions.
func (t *partitioning) prepare(p *planner) {
	if t.prepared {
		return
	}
	t.prepared = true
	expressions := map[string]*expr.Expr{}
	for tables := []*partition{t.root}; len(tables) > 0; tables = tables[1:] {
		parent := tables[0]
		if len(parent.children) == 0 {
			continue
		}
		bound := parent.children[0].table.Bound
		for i, column := range parent.table.Key.Columns {
			key := partitionKey{x: expressions[column.Expr], oid: bound.Types[i], order: bound.OrderOf(i)}
			stored := parent.table.ColumnByNum(column.Num)
			if key.oid == types.HashedOID && stored != nil {
				key.oid, key.hash = p.hasherOf(parent.table.Key, i, stored.Type)
			}
			if slot := t.entry.slotOf(parent.table, stored); slot != expr.Discard {
				key.x = expr.ColumnAt(slot, key.oid)
			} else if key.x == nil {
				key.x = p.bindIfCalled(&scan{tableEntry: t.entry, table: parent.table}, column.Expr)
				expressions[column.Expr] = key.x
			}
			parent.keys = append(parent.keys, t.numberOf(key))
		}
		for i, child := range parent.children {
			if b := child.table.Bound; b.From != nil && parent.ranges == i && (i == 0 || b.Order(parent.children[i-1].table.Bound.To, b.From) <= 0) {
				parent.ranges++
			}
			if child.input < 0 {
				tables = append(tables, child)
			}
			if child.table.Bound.Default {
				t.findGaps(parent, child)
			}
		}
	}
}

// hasherOf returns the type and partitionKey.hash of a column of a key that a user-defined operator class hashes. That takes a function
// whose body can stand in the place of its call, and a type whose equal values are the same. Otherwise the type is HashedOID.
func (p *planner) hasherOf(key *catalog.PartitionKey, column int, oid types.OID) (types.OID, func(*distribution.Facts) ([]types.Value, bool)) {
	if !types.IsInteger(oid) && (oid != types.TextOID || p.Common.Collations.Named) {
		return types.HashedOID, nil
	}
	call := p.Hashed(key, column, &tree.Param{Base: tree.Typed(oid, -1, -1), Num: 1})
	if call == nil {
		return types.HashedOID, nil
	}
	hash := valuesOf([]*expr.Expr{p.bindFormula(&tree.Formula{X: call}, func(int, types.OID) *expr.Expr {
		return expr.New(expr.Expr{Kind: expr.Param, Type: oid, Number: 1})
	})})
	if hash == nil {
		return types.HashedOID, nil
	}
	return oid, hash
}

// numberOf returns the number of a key, which is added if it is new.
func (t *partitioning) numberOf(key partitionKey) int {
	at := slices.IndexFunc(t.keys, func(k partitionKey) bool {
		return k.x != nil && key.x != nil && expr.Same(k.x, key.x) && k.hash == nil && key.hash == nil && k.oid == key.oid && k.order.String() == key.order.String()
	})
	if at < 0 {
		at, t.keys = len(t.keys), append(t.keys, key)
	}
	return at
}

func (t *partitioning) findGaps(parent, rest *partition) {
	var ranges []*catalog.Bound
	var values []*types.Value
	hasNull := false
	for _, child := range parent.children {
		b := child.table.Bound
		if b.From != nil {
			ranges = append(ranges, b)
		}
		for i := range b.In {
			if v := &b.In[i].Value; v.IsNull() {
				hasNull = true
			} else {
				values = append(values, v)
			}
		}
	}
	if parent.table.Key.Strategy == catalog.ByRange {
		slices.SortFunc(ranges, func(a, b *catalog.Bound) int { return a.Order(a.From, b.From) })
		var from []catalog.Datum
		for _, b := range ranges {
			if from == nil || b.Order(from, b.From) < 0 {
				rest.gaps = append(rest.gaps, [2][]catalog.Datum{from, b.From})
			}
			from = b.To
		}
		rest.gaps = append(rest.gaps, [2][]catalog.Datum{from, nil})
		return
	}
	slices.SortFunc(values, t.keys[parent.keys[0]].compare)
	var low *types.Value
	for _, high := range append(values, nil) {
		rest.spans, low = append(rest.spans, between(low, high)), high
	}
	if !hasNull {
		rest.spans = append(rest.spans, span{onlyNull: true})
	}
}

// within appends the inputs below a table that may have rows in some boxes.
func (t *partitioning) within(parent *partition, boxes []box, numbers []int) []int {
	from, to := t.rangesNear(parent, boxes)
	return t.among(parent, parent.children[parent.ranges:], boxes, t.among(parent, parent.children[from:to], boxes, numbers))
}

// rangesNear finds by bisection from which and up to which of a table's ranges the first key of some boxes reaches.
func (t *partitioning) rangesNear(parent *partition, boxes []box) (from, to int) {
	if parent.ranges == 0 {
		return 0, 0
	}
	number := parent.keys[0]
	compare := func(end *catalog.Datum, v *types.Value) int {
		if end.Infinite != 0 {
			return end.Infinite
		}
		return t.keys[number].compare(&end.Value, v)
	}
	from = parent.ranges
	for _, b := range boxes {
		s := b[number]
		from = sort.Search(from, func(i int) bool { return s.low == nil || compare(&parent.children[i].table.Bound.To[0], s.low) >= 0 })
		to = max(to, sort.Search(parent.ranges, func(i int) bool { return s.high != nil && compare(&parent.children[i].table.Bound.From[0], s.high) > 0 }))
	}
	return min(from, to), to
}

// among is within for some of the table's partitions.
func (t *partitioning) among(parent *partition, children []*partition, boxes []box, numbers []int) []int {
	for _, child := range children {
		if child.input >= 0 {
			if slices.ContainsFunc(boxes, func(b box) bool { return t.cut(parent, child, b, func() bool { return true }) }) {
				numbers = append(numbers, child.input)
			}
			continue
		}
		var parts []box
		for _, b := range boxes {
			if t.cut(parent, child, b, func() bool { parts = append(parts, slices.Clone(b)); return len(parts) > len(boxes)+boxesMax }) {
				parts = boxes
				break
			}
		}
		if parts != nil {
			numbers = t.within(child, parts, numbers)
		}
	}
	return numbers
}

// cut narrows a box to each of its parts that a partition may have, and calls found for that. It stops and reports true when found
// does. Afterwards the box is as it was.
func (t *partitioning) cut(parent, child *partition, b box, found func() bool) bool {
	bound, keys := child.table.Bound, parent.keys
	switch {
	case bound.Modulus > 0:
		return t.mayHash(bound, keys, b) && found()
	case bound.From != nil:
		return t.cutRange(keys, bound.From, bound.To, b, found)
	case child.gaps != nil:
		return slices.ContainsFunc(child.gaps, func(gap [2][]catalog.Datum) bool { return t.cutRange(keys, gap[0], gap[1], b, found) }) ||
			slices.ContainsFunc(keys, func(key int) bool { return t.narrowed(b, key, span{onlyNull: true}, found) })
	}
	for i := range bound.In {
		v, s := &bound.In[i].Value, &b[keys[0]]
		if s.low != nil && s.low == s.high && (v.IsNull() || t.keys[keys[0]].compare(v, s.low) != 0) {
			continue // the usual case of an equality takes one comparison
		}
		if t.narrowed(b, keys[0], point(v), found) {
			return true
		}
	}
	return slices.ContainsFunc(child.spans, func(s span) bool { return t.narrowed(b, keys[0], s, found) })
}

// narrowed is cut for one span of one key.
func (t *partitioning) narrowed(b box, key int, s span, found func() bool) bool {
	before := b[key]
	both, meet := t.keys[key].common(before, s)
	b[key] = both
	stop := meet && found()
	b[key] = before
	return stop
}

// cutRange is cut for the rows of some keys from one row up to, but without, another. Either is nil where the keys before these
// have decided already. No key is NULL in a range.
func (t *partitioning) cutRange(keys []int, from, to []catalog.Datum, b box, found func() bool) bool {
	if from != nil && from[0].Infinite > 0 || to != nil && to[0].Infinite < 0 {
		return false
	}
	var low, high *types.Value
	if from != nil && from[0].Infinite == 0 {
		low = &from[0].Value
	}
	if to != nil && to[0].Infinite == 0 {
		high = &to[0].Value
	}
	next := func(s span, from, to []catalog.Datum) bool {
		return t.narrowed(b, keys[0], s, func() bool { return t.cutRange(keys[1:], from, to, b, found) })
	}
	switch {
	case len(keys) == 1:
		return t.narrowed(b, keys[0], span{low: low, high: high, highOpen: true, notNull: true}, found)
	case low != nil && high != nil && t.keys[keys[0]].compare(low, high) == 0:
		return next(point(low), from[1:], to[1:])
	}
	return next(between(low, high), nil, nil) || low != nil && next(point(low), from[1:], nil) || high != nil && next(point(high), nil, to[1:])
}

// mayHash tells whether a hash partition may have rows of a box. That is known only where the box has one value of each key.
func (t *partitioning) mayHash(bound *catalog.Bound, keys []int, b box) bool {
	row := make([]catalog.Datum, 0, 4)
	for _, key := range keys {
		switch s := b[key]; {
		case s.onlyNull:
			row = append(row, catalog.Datum{})
		case s.low != nil && s.high != nil && (s.low == s.high || t.keys[key].compare(s.low, s.high) == 0):
			values, known := []types.Value{*s.low}, t.keys[key].oid != types.HashedOID
			if hash := t.keys[key].hash; hash != nil {
				values, known = hash(&distribution.Facts{Params: values})
			}
			if !known {
				return true
			}
			row = append(row, catalog.Datum{Value: values[0]})
		default:
			return true
		}
	}
	return bound.HoldsHashed(row)
}
