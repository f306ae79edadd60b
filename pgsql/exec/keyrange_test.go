package exec

import (
	"math/rand/v2"
	"slices"
	"testing"

	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
)

// sortedEntries is a storage.Cursor over a sorted slice. Each entry ends with its rowid. It hides what has passed Until, as a write buffer may.
type sortedEntries struct {
	storage.Cursor
	keys    *KeyRange
	entries [][]types.Value
	until   []types.Value
	at      int
}

func (s *sortedEntries) order(entry, key []types.Value) (order int) {
	for n := 0; order == 0 && n < len(key); n++ {
		order = s.keys.keyNumber(n).Order(&entry[n], &key[n])
	}
	return order
}

func direction(backward bool) int {
	if backward {
		return -1
	}
	return 1
}

func (s *sortedEntries) Seek(key []types.Value, beyond, backward bool) (more bool, _ error) {
	if s.at = -1; backward {
		s.at = len(s.entries)
	}
	for more, _ = s.Step(backward); more; more, _ = s.Step(backward) {
		if order := direction(backward) * s.order(s.entries[s.at], key); order > 0 || order == 0 && !beyond {
			break
		}
	}
	return more, nil
}

func (s *sortedEntries) Step(backward bool) (bool, error) {
	s.at += direction(backward)
	return s.at >= 0 && s.at < len(s.entries) && direction(backward)*s.order(s.entries[s.at], s.until) <= 0, nil
}

func (s *sortedEntries) Keys(into []types.Value) error {
	copy(into, s.entries[s.at])
	return nil
}

func (s *sortedEntries) Compare(key []types.Value) (int, error) {
	return s.order(s.entries[s.at], key), nil
}
func (s *sortedEntries) Until(key []types.Value) { s.until = key }
func (s *sortedEntries) RowID() int64            { return s.entries[s.at][testedKeys].Int64() }
func (s *sortedEntries) Reject()                 {}

const testedKeys, testedValues = 4, 5

// randomRange returns a KeyRange, and the conditions that it stands for. recheck are those of rows, which a scan tests again.
func (b *bench) randomRange(random *rand.Rand) (k *KeyRange, exact, recheck []func([]types.Value) bool) {
	coin := func() bool { return random.IntN(2) == 0 }
	k = &KeyRange{Index: &storage.Tree{}, Backward: coin()}
	for range testedKeys {
		k.Index.Keys = append(k.Index.Keys, storage.Key{Desc: random.IntN(4) == 0})
	}
	for n := range random.IntN(testedKeys) {
		if random.IntN(4) == 0 {
			k.Equal = append(k.Equal, KeyValues{Any: true})
			continue
		}
		var equal KeyValues
		list := random.Perm(testedValues + 1)[:1+random.IntN(3)]
		for _, v := range list {
			equal.List = append(equal.List, b.integer(int64(v)))
		}
		k.Equal = append(k.Equal, equal)
		exact = append(exact, func(e []types.Value) bool { return !e[n].IsNull() && slices.Contains(list, int(e[n].Int64())) })
	}
	first := len(k.Equal)
	for side, bound := range []*KeyBound{&k.Lower, &k.Upper} {
		var limits []int64
		for n := first; n < testedKeys && k.Index.Keys[n].Desc == k.Index.Keys[first].Desc && coin(); n++ {
			limits = append(limits, random.Int64N(testedValues))
			bound.Values = append(bound.Values, b.integer(limits[n-first]))
		}
		meets := func(e []types.Value) bool {
			for i, limit := range limits {
				if v := e[first+i]; v.IsNull() || v.Int64() != limit {
					return !v.IsNull() && v.Int64() > limit == (side == 0)
				}
			}
			return !bound.Exclusive
		}
		if len(limits) == 1 {
			bound.Exclusive, exact = coin(), append(exact, meets)
		} else {
			recheck = append(recheck, meets)
		}
	}
	for n := first; n < testedKeys; n++ {
		if coin() && (n > first || k.Lower.Values == nil && k.Upper.Values == nil) {
			k.MoveNulls = append(k.MoveNulls, n)
		}
	}
	return k, exact, recheck
}

func meeting(entries [][]types.Value, conditions []func([]types.Value) bool) [][]types.Value {
	entries = slices.Clone(entries)
	for _, meets := range conditions {
		entries = slices.DeleteFunc(entries, func(e []types.Value) bool { return !meets(e) })
	}
	return entries
}

// A range gives what a filter and a sort of all entries would.
func TestKeyRanges(t *testing.T) {
	b := newBench(t, ampleMemory)
	for seed := range uint64(5000) {
		random := rand.New(rand.NewPCG(seed, 0))
		k, exact, recheck := b.randomRange(random)
		index := &sortedEntries{keys: k, entries: make([][]types.Value, random.IntN(200))}
		for i := range index.entries {
			index.entries[i] = append(make([]types.Value, testedKeys), types.IntValue(int64(i)))
			for n := range testedKeys {
				if v := random.Int64N(testedValues); v > 0 {
					index.entries[i][n] = types.IntValue(v)
				}
			}
		}
		slices.SortFunc(index.entries, index.order)
		want := meeting(meeting(index.entries, exact), recheck)
		slices.SortFunc(want, func(x, y []types.Value) (order int) {
			for n := 0; order == 0 && n < len(x); n++ {
				if order = k.keyNumber(n).Order(&x[n], &y[n]); slices.Contains(k.MoveNulls, n) && x[n].IsNull() != y[n].IsNull() {
					order = -order
				}
			}
			return order * direction(k.Backward)
		})
		c := rangeCursor{KeyRange: k, r: b.start(nil), cursor: index}
		for range 2 {
			var got [][]types.Value
			for c.rewind(); c.next(); {
				got = append(got, index.entries[index.at])
			}
			if got = meeting(got, recheck); slices.CompareFunc(got, want, index.order) != 0 {
				t.Fatalf("seed %d: %+v gives %d entries, want %d or another order", seed, k, len(got), len(want))
			}
		}
	}
}
