package locks

import (
	"math/rand/v2"
	"testing"
	"testing/synctest"
)

func requestFor(wait Wait, items ...Item) *Request { return &Request{Items: items, Wait: wait} }

// TestRangesExcludeTheirRows compares the table with the rule itself, for rows and ranges in all modes.
func TestRangesExcludeTheirRows(t *testing.T) {
	random, table, held := rand.New(rand.NewPCG(1, 1)), NewTable(), map[uint64][]Item{}
	ids := []uint64{1, 2, 3}
	for range 20_000 {
		at := random.IntN(len(ids))
		id, first, mode := ids[at], random.Int64N(100), Mode(random.IntN(int(ForUpdate)+1))
		if random.IntN(6) == 0 {
			table.Release(nth(id), 1)
			delete(held, id)
			ids[at] += 3
			continue
		}
		it := OnRow(1, first, mode)
		if random.IntN(2) == 0 {
			it = OnRange(1, first, first+random.Int64N(20), mode)
		}
		want := Granted
		for other, items := range held {
			for _, theirs := range items {
				if other != id && theirs.Key.span().overlaps(it.Key.span()) && theirs.Mode.Excludes(mode) {
					want = Busy
				}
			}
		}
		if got := table.Acquire(t.Context(), nth(id), requestFor(Fail, it)).Outcome; got != want {
			t.Fatalf("%v of %d beside %v: %v, want %v", it, id, held, got, want)
		} else if got == Granted {
			held[id] = append(held[id], it)
		}
	}
	for _, id := range ids {
		table.Release(nth(id), 1)
	}
	if len(table.locks)+len(table.ranges) > 0 {
		t.Errorf("left are %v and %v", table.locks, table.ranges)
	}
}

// TestWaitsAroundRanges: a range waits for a row and a row for a range, each learns of the other's commit, and their circle is found.
func TestWaitsAroundRanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		table, grants := NewTable(), make(chan Grant)
		ask := func(id uint64, it Item) {
			go func() { grants <- table.Acquire(t.Context(), nth(id), requestFor(Block, it)) }()
			synctest.Wait()
		}
		table.Acquire(t.Context(), nth(1), requestFor(Block, OnRow(1, 5, ForUpdate)))
		table.Acquire(t.Context(), nth(9), requestFor(Block, OnRow(1, 11, ForUpdate)))
		table.Release(nth(9), 99)
		ask(2, OnRange(1, 1, 10, ForNoKeyUpdate))
		table.Release(nth(1), 40)
		if g := <-grants; g.Outcome != Granted || !g.Waited || g.AsNewAs() != 40 {
			t.Errorf("the range: %+v", g)
		}

		table.Acquire(t.Context(), nth(3), requestFor(Block, OnRow(1, 20, ForUpdate)))
		ask(3, OnRow(1, 7, ForUpdate))
		if g := table.Acquire(t.Context(), nth(2), requestFor(Block, OnRange(1, 15, 25, ForNoKeyUpdate))); g.Outcome != Deadlock {
			t.Errorf("the circle: %+v", g)
		}
		table.Undo(nth(2), 0, []Item{OnRange(1, 1, 10, ForNoKeyUpdate)})
		if g := <-grants; g.Outcome != Granted {
			t.Errorf("the row: %+v", g)
		}
		if g := table.Acquire(t.Context(), nth(3), requestFor(Fail, OnRow(1, 5, ForUpdate))); g.Outcome != Granted {
			t.Errorf("the row that the range had waited for: %+v", g)
		}

		table.Acquire(t.Context(), nth(2), requestFor(Block, OnRange(1, 30, 40, ForUpdate)))
		ask(4, OnRow(1, 35, AwaitChange))
		table.Release(nth(2), 120)
		if g := <-grants; g.Outcome != Granted || !g.Waited || g.AsNewAs() != 120 {
			t.Errorf("a key in the range: %+v", g)
		}
	})
}

func TestHolderFindsRowsInRanges(t *testing.T) {
	h := &Holder{ranges: rangesAmong([]Item{
		OnRange(1, 30, 40, ForNoKeyUpdate), OnRange(1, 1, 5, ForNoKeyUpdate), OnRange(1, 4, 12, ForNoKeyUpdate), OnRange(1, 50, 50, ForUpdate), OnRange(2, 0, 99, ForUpdate),
	})}
	for row := range int64(60) {
		strong := row == 50
		weak := strong || 1 <= row && row <= 12 || 30 <= row && row <= 40
		if h.Covers(OnRow(1, row, ForShare)) != weak || h.Covers(OnRow(1, row, ForUpdate)) != strong {
			t.Errorf("row %d", row)
		}
	}
}
