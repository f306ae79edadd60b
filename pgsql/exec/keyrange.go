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
	// MoveNulls has the entries in which the key after Equal is NULL come at the other end than the index has them.
	MoveNulls bool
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

// edge is where an interval of entries begins or ends: at the entries that begin with the equal values and then have these.
type edge struct {
	values    []types.Value
	exclusive bool
}

// interval is from one edge to another, in the direction of the scan.
type interval struct{ from, to edge }

// rangeCursor moves through the entries of a KeyRange.
type rangeCursor struct {
	*KeyRange
	r      *Run
	cursor storage.Cursor

	lists      [][]types.Value // for each of Equal its values, in the order of the scan
	chosen     []int           // which of each list are being searched for
	intervals  []interval      // within each combination
	at         int             // which of these is being read
	first, key []types.Value   // where the search of an interval has begun, and where it ends
	within     bool            // the cursor is in the interval
	over       bool
	bounds     []types.Value
}

var nullKey = []types.Value{{}}

// rewind computes the values that are searched for.
func (c *rangeCursor) rewind() {
	if c.lists == nil {
		c.lists, c.chosen = make([][]types.Value, len(c.Equal)), make([]int, len(c.Equal))
	}
	c.at, c.within, c.over = 0, false, false
	for n := range c.Equal {
		c.lists[n], c.chosen[n] = c.valuesOf(n), 0
		c.over = c.over || len(c.lists[n]) == 0
	}
	c.findIntervals()
}

func (c *rangeCursor) valuesOf(n int) []types.Value {
	equal, values := &c.Equal[n], c.lists[n][:0]
	for _, value := range equal.List {
		values = append(values, types.Value{})
		values[len(values)-1].Assign(value(&c.r.Frame))
	}
	if equal.Array != nil {
		values = expr.Elements(values, *equal.Array(&c.r.Frame))
	}
	if !equal.Null {
		values = slices.DeleteFunc(values, types.Value.IsNull)
	}
	key := c.keyNumber(n)
	for i := 0; key.FormOf != 0 && i < len(values); i++ {
		values[i] = key.Form(values[i])
	}
	if len(values) > 1 {
		slices.SortFunc(values, func(a, b types.Value) int {
			c.r.Charge(rowWork)
			return key.Order(&a, &b)
		})
		if values = slices.CompactFunc(values, func(a, b types.Value) bool { return key.Order(&a, &b) == 0 }); c.Backward {
			slices.Reverse(values)
		}
	}
	return values
}

// findIntervals turns the bounds into intervals. An index has NULL as its least value.
func (c *rangeCursor) findIntervals() {
	c.intervals, c.bounds = c.intervals[:0], c.bounds[:0]
	withNulls := c.Lower.Values == nil && c.Upper.Values == nil && !c.NotNull
	if withNulls && !c.MoveNulls {
		c.intervals = append(c.intervals, interval{})
		return
	}
	values := interval{c.edgeOf(&c.Lower), c.edgeOf(&c.Upper)}
	if values.from.values == nil {
		values.from = edge{nullKey, true}
	}
	descends := c.keyNumber(len(c.Equal)).Desc != c.Backward
	if descends {
		values.from, values.to = values.to, values.from
	}
	if c.intervals = append(c.intervals, values); withNulls {
		if c.intervals = append(c.intervals, interval{edge{values: nullKey}, edge{values: nullKey}}); descends {
			slices.Reverse(c.intervals)
		}
	}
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
		var found bool
		current := &c.intervals[c.at]
		if !c.within {
			if c.r.Charge(10 * rowWork); c.Counters != nil {
				c.r.counters(c.Counters).Searches++
			}
			c.first, c.key = c.appendKey(c.first[:0], current.from), c.appendKey(c.key[:0], current.to)
			c.cursor.Until(c.key)
			found = moved(c.cursor.Seek(c.first, current.from.exclusive, c.Backward))
		} else if !c.Unique {
			found = moved(c.cursor.Step(c.Backward))
		}
		if c.within = found && c.before(current.to); c.within {
			return true
		} else if found {
			c.cursor.Reject()
		}
		c.advance()
	}
	return false
}

// appendKey appends the key of an edge.
func (c *rangeCursor) appendKey(key []types.Value, e edge) []types.Value {
	for n, list := range c.lists {
		key = append(key, list[c.chosen[n]])
	}
	return append(key, e.values...)
}

// before tells whether the entry has not passed the end of its interval.
func (c *rangeCursor) before(end edge) bool {
	if len(c.key) == 0 {
		return true
	}
	order, err := c.cursor.Compare(c.key)
	expr.Check(err)
	return order == 0 && !end.exclusive || order != 0 && order > 0 == c.Backward
}

// advance goes on to the next interval, and after the last to the next combination of values.
func (c *rangeCursor) advance() {
	if c.at++; c.at < len(c.intervals) {
		return
	}
	c.at = 0
	for n := len(c.lists) - 1; n >= 0; n-- {
		if c.chosen[n]++; c.chosen[n] < len(c.lists[n]) {
			return
		}
		c.chosen[n] = 0
	}
	c.over = true
}
