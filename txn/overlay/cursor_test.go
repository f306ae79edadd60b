package overlay

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"

	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/sqlfsm"
)

// entry is one of an index with one key.
type entry [2]int64

func (e entry) compare(key []types.Value) (order int) {
	for i, v := range key {
		order = cmp.Or(order, cmp.Compare(e[i], v.Int64()))
	}
	return order
}

// index is a storage.Cursor on entries in memory.
type index struct {
	storage.Cursor
	entries   []entry
	at, steps int
}

func indexOf(keys map[int64]int64) *index {
	x := &index{}
	for rowid, key := range keys {
		x.entries = append(x.entries, entry{key, rowid})
	}
	slices.SortFunc(x.entries, func(a, b entry) int { return slices.Compare(a[:], b[:]) })
	return x
}

func (x *index) valid() bool { return x.at >= 0 && x.at < len(x.entries) }

func (x *index) Seek(key []types.Value, beyond, backward bool) (bool, error) {
	for x.at = 0; x.valid(); x.at++ {
		if order := x.entries[x.at].compare(key); order > 0 || order == 0 && beyond == backward {
			break
		}
	}
	if backward {
		x.at--
	}
	return x.valid(), nil
}

func (x *index) Step(backward bool) (bool, error) {
	if x.steps++; backward {
		x.at--
	} else {
		x.at++
	}
	return x.valid(), nil
}

func (x *index) Compare(key []types.Value) (int, error) { return x.entries[x.at].compare(key), nil }
func (x *index) RowID() int64                           { return x.entries[x.at][1] }
func (x *index) Reject()                                {}

func (x *index) Keys(into []types.Value) error {
	into[0] = types.IntValue(x.entries[x.at][0])
	return nil
}

func merged(changes *Changes, firstOwn int64, own, newer *index) *cursor {
	t := &table{changes: changes, mark: changes.Mark(), firstOwn: firstOwn}
	return &cursor{table: t, own: side{Cursor: own}, newer: side{Cursor: newer}, keys: make([]types.Value, 1)}
}

// Both sides update, delete and insert rows, and give their new rows the same rowids. The merged cursor must behave like one on an index with
// the outcome, whichever way it seeks and steps.
func TestCursorMergesTwoTrees(t *testing.T) {
	const oldRows, keys = 20, 6
	for seed := range uint64(300) {
		random, changes := rand.New(rand.NewPCG(seed, 0)), &Changes{}
		own, newer, outcome := map[int64]int64{}, map[int64]int64{}, map[int64]int64{}
		for rowid := int64(1); rowid <= oldRows; rowid++ {
			own[rowid] = random.Int64N(keys)
			newer[rowid] = own[rowid]
			writer := newer
			if random.IntN(2) == 0 {
				writer = own
				changes.add(sqlfsm.RowID{Row: rowid})
			}
			if writer[rowid] = random.Int64N(keys); random.IntN(4) == 0 {
				delete(writer, rowid)
			} else {
				outcome[rowid] = writer[rowid]
			}
		}
		for n := range random.Int64N(4) {
			own[oldRows+1+n] = random.Int64N(keys)
			outcome[ownRows+n] = own[oldRows+1+n]
		}
		for n := range random.Int64N(4) {
			newer[oldRows+1+n] = random.Int64N(keys)
			outcome[oldRows+1+n] = newer[oldRows+1+n]
		}

		got, want := merged(changes, oldRows+1, indexOf(own), indexOf(newer)), indexOf(outcome)
		for step, found := 0, false; step < 200; step++ {
			backward, beyond := random.IntN(2) == 0, random.IntN(2) == 0
			rowid := [...]int64{random.Int64N(oldRows + 5), ownRows + random.Int64N(4)}[random.IntN(2)]
			key := []types.Value{types.IntValue(random.Int64N(keys)), types.IntValue(rowid)}[:1+random.IntN(2)]
			if found && random.IntN(4) > 0 {
				found, _ = got.Step(backward)
				_, _ = want.Step(backward)
			} else {
				found, _ = got.Seek(key, beyond, backward)
				_, _ = want.Seek(key, beyond, backward)
			}
			if found != want.valid() {
				t.Fatalf("seed %d, step %d: found is %v", seed, step, found)
			} else if !found {
				continue
			}
			if order, _ := got.Compare(key); got.RowID() != want.RowID() || order != want.entries[want.at].compare(key) {
				t.Fatalf("seed %d, step %d: at row %d, which compares %d; want entry %v", seed, step, got.RowID(), order, want.entries[want.at])
			}
		}
	}
}

// A short scan stays short, though the next changed row of the workspace is far away.
func TestCursorsMoveInStep(t *testing.T) {
	const rows, scanned = 1000, 10
	keys, changes := map[int64]int64{}, &Changes{}
	for rowid := range int64(rows) {
		keys[rowid] = rowid
	}
	changes.add(sqlfsm.RowID{Row: rows - 1})
	own := indexOf(keys)
	k := merged(changes, 0, own, indexOf(keys))
	_, _ = k.Seek([]types.Value{types.IntValue(0)}, false, false)
	for range scanned {
		_, _ = k.Step(false)
	}
	if k.RowID() != scanned || own.steps > scanned {
		t.Errorf("at row %d after %d steps in the workspace", k.RowID(), own.steps)
	}
}
