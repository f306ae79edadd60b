package exec

import (
	"slices"

	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/types"
)

// combination is one value for each key of KeyRange.Equal.
//
// With at most one list, each of its values is searched for. Several lists may have far more combinations than the index has entries, and a key
// with KeyValues.Any has no list. Such a search leaps: the entry that it lands on chooses the next combination.
type combination struct {
	values []types.Value
	lists  [][]types.Value // for each key, in the order of the scan
	fixed  int             // how many of the first keys have only one value
	leaps  bool
	places []int // in each list, of the value that was chosen last
}

// computeLists reports whether each key has a value.
func (c *rangeCursor) computeLists() bool {
	if c.lists == nil {
		c.lists, c.values = make([][]types.Value, len(c.Equal)), make([]types.Value, len(c.Equal))
		c.places = make([]int, len(c.Equal))
	}
	clear(c.places)
	c.fixed, c.leaps = 0, false
	complete := true
	for n := range c.Equal {
		switch c.lists[n] = c.valuesOf(n); {
		case c.Equal[n].Any || len(c.lists[n]) > 1 && c.fixed < n:
			c.leaps = true
		case len(c.lists[n]) == 0:
			complete = false
		case len(c.lists[n]) == 1 && c.fixed == n:
			c.fixed++
		}
	}
	return complete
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

// nextCombination reports whether there is one.
func (c *rangeCursor) nextCombination() bool {
	switch {
	case !c.begun:
		c.begun = true
		known := c.firstValues(0)
		return known == len(c.values) || c.leap(edge{key: c.values[:known]})
	case c.leaps:
		return c.leap(edge{c.values, true})
	case c.fixed == len(c.values) || c.places[c.fixed]+1 == len(c.lists[c.fixed]):
		return false
	}
	c.places[c.fixed]++
	c.values[c.fixed] = c.lists[c.fixed][c.places[c.fixed]]
	return true
}

// firstValues gives the keys from a number on the first values of their lists. It returns the number of the first key without a list.
func (c *rangeCursor) firstValues(n int) int {
	for ; n < len(c.values) && !c.Equal[n].Any; n++ {
		c.values[n] = c.lists[n][0]
	}
	return n
}

// leap chooses the first combination that is not before the first entry from an edge on, and reports whether there is one.
func (c *rangeCursor) leap(from edge) bool {
	for c.approach(from) && c.compare(c.values[:c.fixed]) == 0 {
		switch from = c.follow(c.readKeys(len(c.values))); {
		case len(from.key) == len(c.values):
			return true
		case len(from.key) == c.fixed:
			return false
		}
	}
	return false
}

// follow returns where the search goes on from an entry: at a whole combination, or where the index has to tell more values.
func (c *rangeCursor) follow(entry []types.Value) edge {
	for n := c.fixed; n < len(entry); n++ {
		if c.Equal[n].Any {
			c.values[n] = entry[n].Clone()
			continue
		}
		at, found := c.placeInList(n, &entry[n])
		if at == len(c.lists[n]) {
			return edge{c.values[:n], true}
		}
		if c.values[n], c.places[n] = c.lists[n][at], at; !found {
			return edge{key: c.values[:c.firstValues(n+1)]}
		}
	}
	return edge{key: c.values}
}

// placeInList finds the first value of a key's list that is not before another.
func (c *rangeCursor) placeInList(n int, v *types.Value) (at int, found bool) {
	c.r.Charge(4 * rowWork)
	key, list := c.keyNumber(n), c.lists[n]
	low, high := 0, len(list)
	for at = c.places[n]; low < high; at = (low + high) / 2 { // Neighbouring entries mostly agree in their first keys.
		switch order := key.Order(&list[at], v); {
		case order == 0:
			return at, true
		case order < 0 != c.Backward:
			low = at + 1
		default:
			high = at
		}
	}
	return low, false
}

// stepsMax is how many steps cost about as much as a search from the root.
const stepsMax = 8

// approach is seek for an edge that no earlier entry than the cursor's has reached. It tries some steps first.
func (c *rangeCursor) approach(from edge) bool {
	for steps := 0; c.onEntry && steps < stepsMax; steps++ {
		if c.r.Charge(rowWork); c.reaches(from) {
			return true
		} else if !c.step() {
			return false
		}
	}
	return c.seek(from, c.values[:c.fixed])
}
