package exec

import (
	"slices"

	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
)

// KeyRange says which entries of an index are wanted, and in which order.
type KeyRange struct {
	// Index is an index, or a table, whose one key is the rowid.
	Index *storage.Tree
	// Equal gives the values of the first keys. Each combination of them is searched for.
	Equal []KeyValues
	// Lower and Upper bound the key after these. A bound excludes the entries where that key is NULL.
	Lower, Upper KeyBound
	// NotNull excludes these entries where there is no bound.
	NotNull  bool
	Backward bool
	// MoveNulls has the numbers of keys after Equal, in ascending order, whose NULLs are wanted at the other end than the index has them.
	MoveNulls []int
	// Unique tells that each combination of Equal has at most one entry.
	Unique bool
	// Counters is nil unless the searches are counted.
	Counters *Counters
}

// KeyValues are the values that one key may have.
type KeyValues struct {
	List  []expr.Eval
	Array expr.Eval // nil, or gives an array whose elements count, too
	Null  bool      // NULL is searched for like any other value
	Any   bool      // the key may have any value, and the search skips from each to the next
}

// KeyBound is a bound in the order of the values. It has more than one value for a comparison of rows, and none where
// there is no bound.
type KeyBound struct {
	Values    []expr.Eval
	Exclusive bool
}

var rowidKey storage.Key

func (k *KeyRange) keyNumber(n int) *storage.Key {
	if n < len(k.Index.Keys) {
		return &k.Index.Keys[n]
	}
	return &rowidKey
}

// edge is where an interval of entries begins or ends: at the entries that begin with a key, or with exclusive beside them.
type edge struct {
	key       []types.Value
	exclusive bool
}

// interval is from one edge to another, in the direction of the scan.
type interval struct {
	from, to edge
	// misplaced are those of MoveNulls whose NULLs may be within it.
	misplaced []int
}

// rangeCursor moves through the entries of a KeyRange. It takes one combination of the values of Equal after the other (keycombination.go),
// and reads the entries of each as some intervals.
type rangeCursor struct {
	*KeyRange
	combination
	r      *Run
	cursor storage.Cursor

	lower, upper edge       // without the values of the combination
	pending      []interval // of the combination; the last one is read first
	within       bool       // the cursor is in that interval
	begun, over  bool
	// onEntry tells that the cursor has an entry, and unused that nobody has been given that entry.
	onEntry, unused bool

	bounds, edges, entry []types.Value // memory for the keys of the bounds, of the combination's edges, and of the entry
}

// rewind computes the values that are searched for.
func (c *rangeCursor) rewind() {
	c.pending, c.bounds = c.pending[:0], c.bounds[:0]
	c.within, c.begun, c.onEntry = false, false, false
	c.over = !c.computeLists()
	c.lower, c.upper = c.edgeOf(&c.Lower), c.edgeOf(&c.Upper)
}

// edgeOf computes a bound. No entry meets one that begins with NULL. A later NULL ends the bound.
func (c *rangeCursor) edgeOf(b *KeyBound) edge {
	from := len(c.bounds)
	for i, value := range b.Values {
		v := value(&c.r.Frame)
		if v.IsNull() {
			c.over = c.over || i == 0
			break
		}
		c.bounds = append(c.bounds, c.keyNumber(len(c.Equal)+i).Form(*v))
	}
	if len(c.bounds) == from {
		return edge{}
	}
	return edge{c.bounds[from:], b.Exclusive}
}

// next moves to the next entry, and reports whether there is one.
func (c *rangeCursor) next() bool {
	for !c.over {
		fresh := len(c.pending) == 0
		if fresh {
			if c.over = !c.nextCombination(); c.over {
				break
			}
			c.pushCombination()
		}
		current := &c.pending[len(c.pending)-1]
		switch {
		case !c.move(current, fresh) || c.reaches(edge{current.to.key, !current.to.exclusive}):
			c.pending, c.within = c.pending[:len(c.pending)-1], false
		case len(current.misplaced) > 0 && c.splitAtNulls(current):
			c.within = false
		default:
			c.within, c.unused = true, false
			return true
		}
	}
	c.leave()
	return false
}

// move goes to the next entry that may be in an interval. fresh tells that the interval is the first of its combination.
func (c *rangeCursor) move(current *interval, fresh bool) bool {
	switch {
	case c.within:
		return !c.Unique && c.step()
	case !c.leaps:
		return c.seek(current.from, current.to.key)
	case fresh:
		return c.approach(current.from)
	}
	return c.seek(current.from, c.values[:c.fixed])
}

// seek goes down the tree to the first entry from an edge on. No entry is wanted that has passed until.
func (c *rangeCursor) seek(from edge, until []types.Value) bool {
	if c.r.Charge(10 * rowWork); c.Counters != nil {
		c.r.counters(c.Counters).Searches++
	}
	c.leave()
	c.cursor.Until(until)
	c.onEntry = moved(c.cursor.Seek(from.key, from.exclusive, c.Backward))
	c.unused = c.onEntry
	return c.onEntry
}

func (c *rangeCursor) step() bool {
	c.leave()
	c.onEntry = moved(c.cursor.Step(c.Backward))
	c.unused = c.onEntry
	return c.onEntry
}

// leave keeps an entry that was only looked at out of the statistics.
func (c *rangeCursor) leave() {
	if c.unused {
		c.cursor.Reject()
		c.unused = false
	}
}

// reaches tells whether an interval that begins at an edge would have the entry.
func (c *rangeCursor) reaches(from edge) bool {
	order := c.compare(from.key)
	return order == 0 && !from.exclusive || order != 0 && order < 0 == c.Backward
}

func (c *rangeCursor) compare(key []types.Value) int {
	if len(key) == 0 {
		return 0
	}
	order, err := c.cursor.Compare(key)
	expr.Check(err)
	return order
}

// readKeys returns so many of the entry's keys, of which the rowid is the last. They are valid until the cursor moves.
func (c *rangeCursor) readKeys(count int) []types.Value {
	c.entry = slices.Grow(c.entry[:0], count)[:min(count, len(c.Index.Keys))]
	if expr.Check(c.cursor.Keys(c.entry)); len(c.entry) < count {
		c.entry = append(c.entry, types.IntValue(c.cursor.RowID()))
	}
	return c.entry
}

// descends tells whether the scan meets the values of a key from the greatest on. An index has NULL as its least value.
func (c *rangeCursor) descends(n int) bool { return c.keyNumber(n).Desc != c.Backward }

// between returns the interval between two edges of a key, in the direction of the scan.
func (c *rangeCursor) between(n int, lower, upper edge, misplaced []int) interval {
	if c.descends(n) {
		lower, upper = upper, lower
	}
	return interval{lower, upper, misplaced}
}

var aboveNull = edge{[]types.Value{{}}, true}

// pushCombination makes the intervals of a combination.
func (c *rangeCursor) pushCombination() {
	c.edges = c.edges[:0]
	whole := func(e edge) edge {
		if e.key == nil {
			return edge{key: c.values}
		}
		from := len(c.edges)
		c.edges = append(append(c.edges, c.values...), e.key...)
		return edge{c.edges[from:], e.exclusive}
	}
	n, lower := len(c.Equal), c.lower
	if len(c.MoveNulls) > 0 && c.MoveNulls[0] == n { // Such a key has no bounds.
		c.pushGroup(whole(aboveNull).key, c.MoveNulls[1:])
		return
	}
	if lower.key == nil && (c.upper.key != nil || c.NotNull) {
		lower = aboveNull
	}
	c.pending = append(c.pending, c.between(n, whole(lower), whole(c.upper), c.MoveNulls))
}

// pushGroup makes two intervals of the entries that agree up to a key: those with values, and at the other end than the index has them those
// with NULL. null is the key of the latter.
func (c *rangeCursor) pushGroup(null []types.Value, misplaced []int) {
	n := len(null) - 1
	first, second := c.between(n, edge{null, true}, edge{key: null[:n]}, misplaced), interval{edge{key: null}, edge{key: null}, misplaced}
	if c.descends(n) {
		first, second = second, first
	}
	c.pending = append(c.pending, second, first)
}

// splitAtNulls tells whether the entry begins a group that may have its NULLs at the wrong end. That group is then read before the rest of the
// interval. An ascending scan meets the NULLs first, so it pays only for groups that have any.
func (c *rangeCursor) splitAtNulls(current *interval) bool {
	keys := c.readKeys(current.misplaced[len(current.misplaced)-1] + 1)
	at := slices.IndexFunc(current.misplaced, func(n int) bool { return c.descends(n) || keys[n].IsNull() })
	if at < 0 {
		return false
	}
	was, n := *current, current.misplaced[at]
	null := append(types.CloneRow(keys[:n]), types.Value{})
	current.from = edge{null[:n], true}

	// The bound of a comparison of rows may lie within the group. No NULL of the group meets that comparison.
	cuts := func(e edge) bool { return len(e.key) > n && c.compare(e.key[:n]) == 0 }
	if !cuts(was.from) && !cuts(was.to) {
		c.pushGroup(null, was.misplaced[at+1:])
		return true
	}
	values := c.between(n, edge{null, true}, edge{key: null[:n]}, was.misplaced[at+1:])
	if cuts(was.from) {
		values.from = was.from
	}
	if cuts(was.to) {
		values.to = was.to
	}
	c.pending = append(c.pending, values)
	return true
}
