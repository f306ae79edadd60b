package exec

import (
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/exec/rowstore"
	"polyreme/pgsql/types"
)

// HashJoin puts the rows of its inner side into a hash table, and probes that with each outer row. The outer rows keep their order.
type HashJoin struct {
	Join
	Keys []HashKey
	// OuterSlots are those that are NULL beside an inner row without a match.
	OuterSlots []expr.Slot
	Dependence Dependence // of the hash table
}

// HashKey is an equality of an outer and an inner value.
type HashKey struct {
	Outer, Inner expr.Eval
	Order        expr.Order
	NullSafe     bool // NULL equals NULL
}

// keyedTable is a hash table whose records begin with the values of some keys.
type keyedTable struct {
	r       *Run
	keys    []HashKey
	table   *rowstore.HashTable
	values  []types.Value // of the keys of the row that is added or looked for
	matches rowstore.Matches
}

func (r *Run) newKeyedTable(keys []HashKey) keyedTable {
	return keyedTable{r: r, keys: keys, table: r.newHashTable(), values: make([]types.Value, len(keys)), matches: rowstore.Matches{Meter: r.Meter}}
}

// hash computes the keys of the outer or the inner row. null tells that the row can match none.
func (t *keyedTable) hash(inner bool) (hash uint64, null bool) {
	for i := range t.keys {
		key, v := &t.keys[i], &t.values[i]
		if inner {
			v.Assign(key.Inner(&t.r.Frame))
		} else {
			v.Assign(key.Outer(&t.r.Frame))
		}
		hash, null = key.Order.Hash(hash, v, &t.r.Scratch), null || v.IsNull() && !key.NullSafe
		t.r.Charge(rowWork + len(v.Bytes))
	}
	return hash, null
}

// add adds the keys that hash has computed, and the values of some slots.
func (t *keyedTable) add(hash uint64, slots []expr.Slot) {
	record := t.r.record[:0]
	for i := range t.values {
		record = rowstore.AppendValue(record, &t.values[i])
	}
	t.r.record = rowstore.Append(t.r.Meter, record, t.r.Slots, slots)
	t.r.Charge(rowWork + len(t.r.record))
	t.table.Add(hash, t.r.record)
}

// nextMatch returns what follows the keys in the next record that has those which hash has computed.
func (t *keyedTable) nextMatch() (rest []byte, found bool) {
	var stored types.Value
	for !found {
		if rest, found = t.matches.Next(); !found {
			break
		}
		t.r.Charge(rowWork)
		for i := 0; i < len(t.keys) && found; i++ {
			rest = rowstore.CutValue(rest, &stored)
			found = t.keys[i].Order.Same(&t.values[i], &stored)
		}
	}
	return rest, found
}

type hashJoin struct {
	*HashJoin
	keyedTable
	outer, inner iterator
	dependent
	built            bool
	probing, matched bool     // the table is being searched for an outer row, and one of its rows has matched
	marked           bool     // the outer side is at its end, and inner rows are being given by whether they have had a match
	met              []uint64 // a bit for each inner row that has matched, if the kind of join asks
}

func (n *HashJoin) open(r *Run) iterator {
	return &hashJoin{HashJoin: n, keyedTable: r.newKeyedTable(n.Keys), outer: n.Outer.open(r), inner: n.Inner.open(r)}
}

func (it *hashJoin) rewind() {
	it.outer.rewind()
	it.built = !it.changed(it.r, &it.Dependence) && it.built
	it.probing, it.marked = false, false
	clear(it.met)
}

// build fills the table. It runs when the first outer row is there, so that an empty outer side spares it.
func (it *hashJoin) build() {
	if shared := it.r.tables[it.HashJoin]; shared != nil {
		it.table, it.built = shared, true
		return
	}
	it.table.Close()
	for it.inner.rewind(); it.inner.next(); {
		if hash, null := it.hash(true); !null || it.Kind.keepsInner() {
			it.add(hash, it.InnerSlots)
		}
	}
	it.table.Seal()
	if it.built = true; it.Kind.MarksInner() {
		it.met = make([]uint64, it.table.Len()/64+1)
	}
}

// share builds the table of a join for all who run it: the leader itself, and the workers that it hires from now on.
func (r *Run) share(n *HashJoin) {
	if r.tables[n] != nil {
		return
	}
	it := &hashJoin{HashJoin: n, keyedTable: r.newKeyedTable(n.Keys), inner: n.Inner.open(r)}
	if it.build(); r.tables == nil {
		r.tables = map[*HashJoin]*rowstore.HashTable{}
	}
	r.tables[n] = it.table
}

func (it *hashJoin) next() bool {
	for !it.marked {
		if !it.probing && !it.probeNext() {
			if !it.Kind.MarksInner() {
				return false
			}
			it.beginMarked()
			break
		}
		rest, found := it.nextMatch()
		if !found {
			if it.probing = false; !it.matched && it.Kind.keepsOuter() {
				it.r.setNull(it.InnerSlots)
				return true
			}
			continue
		}
		if it.Kind >= RightSemiJoin && it.hasMet() {
			continue
		}
		if rowstore.Cut(rest, it.r.Slots, it.InnerSlots); !it.r.passes(it.On) {
			continue
		}
		if n := it.matches.Number; it.met != nil {
			it.met[n/64] |= 1 << (n % 64)
		}
		if it.matched, it.probing = true, it.Kind != SemiJoin && it.Kind != AntiJoin; it.Kind < AntiJoin {
			return true
		}
	}
	return it.nextMarked()
}

// probeNext begins the search for the next outer row, and reports whether there is one that matters.
func (it *hashJoin) probeNext() bool {
	if !it.outer.next() {
		return false
	}
	if !it.built {
		it.build()
	}
	if it.table.Len() == 0 && !it.Kind.keepsOuter() {
		return false
	}
	if hash, null := it.hash(false); null {
		it.matches.Stop()
	} else {
		it.matches.Find(it.table, hash)
	}
	it.probing, it.matched = true, false
	return true
}

// hasMet tells whether the inner row that the table has given last has had a match.
func (it *hashJoin) hasMet() bool {
	return it.met[it.matches.Number/64]&(1<<(it.matches.Number%64)) != 0
}

func (it *hashJoin) beginMarked() {
	if !it.built {
		it.build()
	}
	it.marked = true
	it.matches.All(it.table)
}

func (it *hashJoin) nextMarked() bool {
	for {
		record, found := it.matches.Next()
		if !found {
			return false
		}
		if it.r.Charge(rowWork); it.hasMet() != (it.Kind == RightSemiJoin) {
			continue
		}
		for i := range it.values {
			record = rowstore.CutValue(record, &it.values[i])
		}
		rowstore.Cut(record, it.r.Slots, it.InnerSlots)
		it.r.setNull(it.OuterSlots)
		return true
	}
}
