package rowstore

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/types"
	"polyreme/sqlfsm/spill"
)

// inEachBudget runs a test with memory for all its rows, and with memory for a few.
func inEachBudget(t *testing.T, test func(*testing.T, Budget)) {
	for name, memory := range map[string]int64{"in memory": 1 << 30, "in files": 1 << 10} {
		t.Run(name, func(t *testing.T) {
			space := &spill.Space{Dir: t.TempDir(), SortBytes: memory, HashBytes: memory, LimitBytes: -1}
			if test(t, Budget{Space: space, Meter: &types.Meter{}}); space.Made > 0 != (name == "in files") {
				t.Errorf("%d temporary files", space.Made)
			}
		})
	}
}

func TestRecordsKeepValues(t *testing.T) {
	values := []types.Value{
		{},
		types.IntValue(0), types.IntValue(-1), types.IntValue(math.MaxInt32 + 1), types.IntValue(math.MinInt64), types.FloatValue(-1.5),
		types.TextValue(""), types.TextValue(strings.Repeat("x", 127)), types.TextValue(strings.Repeat("x", 128)), types.BlobValue(make([]byte, 70_000)),
	}
	var record []byte
	for i := range values {
		record = AppendValue(record, &values[i])
	}
	for i, want := range values {
		var got types.Value
		if record = CutValue(record, &got); !got.Identical(want) {
			t.Errorf("value %d has changed", i)
		}
	}
	if len(record) > 0 {
		t.Errorf("%d bytes are left", len(record))
	}
}

// The rows fill more runs than one merge takes.
func TestSorter(t *testing.T) {
	const count, key, number = 5000, expr.Slot(1), expr.Slot(2)
	inEachBudget(t, func(t *testing.T, budget Budget) {
		random := rand.New(rand.NewPCG(1, 2))
		for _, bound := range []int64{0, 3, 500} {
			for _, k := range []Key{{Slot: key}, {Slot: key, Desc: true}, {Slot: key, NullsFirst: true}} {
				k.Order = expr.OrderOf(types.Int8OID, types.Order{})
				s := &Sorter{Budget: budget, Bound: bound, Sorting: NewSorting([]Key{k, {Slot: number}}, expr.SlotsOf(number))}
				keys, want, slots := make([]types.Value, count), make([]int, count), make([]types.Value, 3)
				for i := range keys {
					if n := random.Int64N(300); n > 0 {
						keys[i] = types.IntValue(n - 150)
					}
					want[i], slots[key], slots[number] = i, keys[i], types.IntValue(int64(i))
					s.Add(slots)
				}
				slices.SortStableFunc(want, func(a, b int) int { return k.Compare(&keys[a], &keys[b]) })
				want = want[:cmp.Or(bound, count)]
				var got []int
				for s.Sort(); len(got) < len(want) && s.Next(slots); {
					got = append(got, int(slots[number].Int64()))
				}
				if s.Close(); !slices.Equal(got, want) {
					t.Errorf("bound %d, descending %v, NULLs first %v: wrong order", bound, k.Desc, k.NullsFirst)
				}
			}
		}
	})
}

func TestListIsReadInAnyOrder(t *testing.T) {
	inEachBudget(t, func(t *testing.T, budget Budget) {
		l, random := &List{Budget: budget}, rand.New(rand.NewPCG(3, 4))
		defer l.Close()
		var cursors [2]Cursor
		for _, prefix := range []string{strings.Repeat("first ", 50), "after Close "} {
			l.Close()
			for n := range 1000 {
				l.Add([]byte(prefix + strconv.Itoa(n)))
				for i, at := range []int{n, random.IntN(n + 1)} {
					if got := string(cursors[i].At(l, at)); got != prefix+strconv.Itoa(at) {
						t.Fatalf("record %d of %d is %q", at, l.Len(), got)
					}
				}
			}
		}
	})
}

func TestHashTableKeepsTheOrderOfEqualKeys(t *testing.T) {
	const keys, copies = 8000, 3
	hash := func(key int) uint64 { return uint64(key+1) * 0x9e3779b97f4a7c15 }
	inEachBudget(t, func(t *testing.T, budget Budget) {
		table := &HashTable{Budget: budget}
		defer table.Close()
		for n := range keys * copies {
			table.Add(hash(n%keys), []byte(strconv.Itoa(n+1)))
		}
		table.Seal()
		m := Matches{Meter: budget.Meter}
		numbers := func() (found []int) {
			for record, ok := m.Next(); ok; record, ok = m.Next() {
				if found = append(found, m.Number); string(record) != strconv.Itoa(m.Number) {
					t.Fatalf("record %d is %q", m.Number, record)
				}
			}
			return found
		}
		for key := range keys {
			m.Find(table, hash(key))
			if got := numbers(); !slices.Equal(got, []int{key + 1, keys + key + 1, 2*keys + key + 1}) {
				t.Fatalf("key %d has the records %v", key, got)
			}
		}
		if m.All(table); len(numbers()) != keys*copies {
			t.Error("All leaves out records")
		}
	})
}
