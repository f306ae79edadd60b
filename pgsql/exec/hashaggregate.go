package exec

import (
	"polyreme/memory"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/rowstore"
	"polyreme/pgsql/types"
)

// HashAggregate is an Aggregate for rows in any order. None of its calls sorts. Without calls it gives each group as soon as it
// meets the first row.
//
// When its memory is full it makes no more groups. The rows of all further groups are sorted, and aggregated in their order.
type HashAggregate struct {
	Aggregate
	// Overflow sorts by the keys and then by Serial, and keeps all that the groups need of a row.
	Overflow *rowstore.Sorting
	Serial   expr.Slot // numbers the rows, so that those of a group keep their order
	Counters *Counters // nil unless the plan is measured
}

// groupTable finds the group of a row. Its records begin with the keys.
type groupTable struct {
	rowstore.Buckets
	r    *Run
	keys []GroupKey
}

// find returns the hash of the row in the slots, and the number of its group or 0.
func (t *groupTable) find() (hash uint64, group int) {
	for i := range t.keys {
		v := &t.r.Slots[t.keys[i].Slot]
		hash = t.keys[i].Order.Hash(hash, v, &t.r.Scratch)
		t.r.Charge(rowWork + len(v.Bytes))
	}
	for group = t.Find(hash); group != 0 && !beginsWithKeys(t.r, t.Record(group), t.keys); group = t.FindNext(group) {
		t.r.Charge(rowWork)
	}
	return hash, group
}

// stateBytes is about what the state of an aggregate takes before it collects anything.
const stateBytes = 64

type hashAggregate struct {
	*HashAggregate
	accumulator
	input  iterator
	groups groupTable
	states []builtin.Aggregate // those of all groups, one group after the other
	bytes  int64               // of the states
	hold   *memory.Hold
	read   bool // the input is at its end
	given  int  // how many of the groups have been given

	sorter     *rowstore.Sorter // nil until the memory was full
	overflowed bool
	serial     int64
	rest       iterator // aggregates the rows of the sorter
}

func (n *HashAggregate) open(r *Run) iterator {
	return &hashAggregate{HashAggregate: n, accumulator: r.newAccumulator(&n.Aggregate), hold: r.newHold(), input: n.Input.open(r), groups: groupTable{r: r, keys: n.Keys}}
}

func (it *hashAggregate) rewind() {
	it.input.rewind()
	it.groups.Reset()
	clear(it.states)
	it.states, it.bytes, it.read, it.given, it.overflowed = it.states[:0], 0, false, 0, false
}

func (it *hashAggregate) statesOf(group int) []builtin.Aggregate {
	return it.states[(group-1)*len(it.Calls) : group*len(it.Calls)]
}

func (it *hashAggregate) next() bool {
	for !it.read {
		if it.read = !it.input.next(); it.read && it.overflowed {
			it.sorter.Sort()
			it.rest.rewind()
		} else if !it.read && it.take() && len(it.Calls) == 0 {
			it.given++
			return true
		}
	}
	if it.given == it.groups.Len() {
		return it.overflowed && it.rest.next()
	}
	it.given++
	it.r.Charge(rowWork)
	it.finish(it.statesOf(it.given))
	clear(it.statesOf(it.given))
	rowstore.Cut(it.groups.Record(it.given), it.r.Slots, it.Kept)
	return true
}

// take adds the row in the slots to its group, and reports whether that is a new one.
func (it *hashAggregate) take() (isNew bool) {
	hash, group := it.groups.find()
	if isNew = group == 0; isNew {
		if size := it.groups.Bytes() + it.bytes; it.overflowed || size > it.r.Env.SpillSpace().HashBytes || !it.hold.Fits(it.r.Meter.Memory, size) {
			it.overflow()
			return false
		}
		it.groups.Insert(hash, it.r.recordOf(it.Kept))
		it.states, group = it.begin(it.states), it.groups.Len()
		it.bytes += int64(len(it.Calls)) * stateBytes
	}
	if grown := it.add(it.statesOf(group)); grown > 0 { // A group that has begun cannot spill.
		it.bytes += grown
		expr.Check(it.hold.Need(it.r.Meter.Memory, it.groups.Bytes()+it.bytes))
	}
	return isNew
}

func (it *hashAggregate) overflow() {
	if it.sorter == nil {
		it.sorter = it.r.newSorter(it.Overflow)
		it.rest = &aggregate{Aggregate: &it.Aggregate, accumulator: it.accumulator, input: sortedRows{it.r, it.sorter}}
	}
	if !it.overflowed {
		if it.sorter.Close(); it.Counters != nil {
			it.r.counters(it.Counters).Spilled = true
		}
	}
	it.overflowed, it.serial = true, it.serial+1
	it.r.Slots[it.Serial] = types.IntValue(it.serial)
	it.sorter.Add(it.r.Slots)
}

// sortedRows gives the rows of a sorter once.
type sortedRows struct {
	r      *Run
	sorter *rowstore.Sorter
}

func (sortedRows) rewind() {}

func (s sortedRows) next() bool { return s.sorter.Next(s.r.Slots) }
