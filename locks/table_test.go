package locks

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"polyreme/raftlog"
)

func row(n int64) Key { return Key{Relation: 16384, Row: n} }

func nth(n uint64) Owner { return Owner{"n1", n} }

// TestConflicts checks every pair of modes: what one holds another may have or
// not, whichever comes first.
func TestConflicts(t *testing.T) {
	for a := range Landing + 1 {
		for b := range Landing + 1 {
			if (a < AccessShare) != (b < AccessShare) {
				continue
			}
			key := Key{Relation: 1}
			if a >= AccessShare {
				key.Scope = WholeTable
			}
			table := NewTable()
			table.Acquire(t.Context(), nth(1), &Request{Items: []Item{{Key: key, Mode: a}}, Wait: Fail})
			got := table.Acquire(t.Context(), nth(2), &Request{Items: []Item{{Key: key, Mode: b}}, Wait: Fail}).Outcome
			want := Granted
			if conflicts[a]&b.bit() != 0 {
				want = Busy
			}
			if got != want || (conflicts[a]&b.bit() != 0) != (conflicts[b]&a.bit() != 0) {
				t.Errorf("%v then %v: %v, want %v", a, b, got, want)
			}
			if again := table.Acquire(t.Context(), nth(1), &Request{Items: []Item{{Key: key, Mode: b}}, Wait: Fail}); got == Busy && again.Outcome != Granted {
				t.Errorf("the owner of %v does not get %v", a, b)
			}
		}
	}
}

func TestFirstComeFirstServed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		table := NewTable()
		table.Acquire(t.Context(), nth(1), &Request{Items: []Item{{Key: row(1), Mode: ForUpdate}}, Wait: Block})
		got := make(chan uint64, 8)
		for i := uint64(2); i <= 5; i++ {
			go func() {
				g := table.Acquire(t.Context(), nth(i), &Request{Items: []Item{{Key: row(1), Mode: ForUpdate}}, Wait: Block})
				if g.Outcome != Granted || !g.Waited || g.AsNewAs() < 40 {
					t.Errorf("%d: %+v", i, g)
				}
				got <- i
				table.Release(nth(i), 40)
			}()
			synctest.Wait()
		}
		// A reader does not overtake those who wait.
		if g := table.Acquire(t.Context(), nth(9), &Request{Items: []Item{{Key: row(1), Mode: ForShare}}, Wait: Fail}); g.Outcome != Busy {
			t.Errorf("a share lock overtakes: %+v", g)
		}
		table.Release(nth(1), 49)
		for want := uint64(2); want <= 5; want++ {
			if i := <-got; i != want {
				t.Errorf("%d was served, want %d", i, want)
			}
		}
		table.Release(nth(9), 0)
		synctest.Wait()
		if n := len(table.locks); n != 0 {
			t.Errorf("%d locks are left", n)
		}
	})
}

func TestDeadlock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		table := NewTable()
		for i := range uint64(3) {
			table.Acquire(t.Context(), nth(i), &Request{Items: []Item{{Key: row(int64(i)), Mode: ForUpdate}}, Wait: Block})
		}
		done := make(chan Grant, 3)
		for i := range uint64(2) {
			go func() {
				done <- table.Acquire(t.Context(), nth(i), &Request{Items: []Item{{Key: row(int64(i) + 1), Mode: ForUpdate}}, Wait: Block})
			}()
			synctest.Wait()
		}
		if g := table.Acquire(t.Context(), nth(2), &Request{Items: []Item{{Key: row(0), Mode: ForUpdate}}, Wait: Block}); g.Outcome != Deadlock {
			t.Errorf("%+v", g)
		}
		table.Release(nth(2), 0)
		if g := <-done; g.Outcome != Granted {
			t.Errorf("%+v", g)
		}
		table.Release(nth(1), 0)
		if g := <-done; g.Outcome != Granted {
			t.Errorf("%+v", g)
		}
	})
}

// TestUpgradesDeadlock has two owners of a share lock that both want more.
func TestUpgradesDeadlock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		table := NewTable()
		for i := range uint64(2) {
			table.Acquire(t.Context(), nth(i), &Request{Items: []Item{{Key: row(0), Mode: ForShare}}, Wait: Block})
		}
		done := make(chan Grant, 1)
		go func() {
			done <- table.Acquire(t.Context(), nth(0), &Request{Items: []Item{{Key: row(0), Mode: ForUpdate}}, Wait: Block})
		}()
		synctest.Wait()
		if g := table.Acquire(t.Context(), nth(1), &Request{Items: []Item{{Key: row(0), Mode: ForUpdate}}, Wait: Block}); g.Outcome != Deadlock {
			t.Errorf("%+v", g)
		}
		table.Release(nth(1), 0)
		if g := <-done; g.Outcome != Granted {
			t.Errorf("%+v", g)
		}
	})
}

func TestSkipAndAbandon(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		table := NewTable()
		table.Acquire(t.Context(), nth(1), &Request{Items: []Item{{Key: row(2), Mode: ForUpdate}}, Wait: Block})
		g := table.Acquire(t.Context(), nth(2), &Request{Items: []Item{{Key: row(1), Mode: ForUpdate}, {Key: row(2), Mode: ForUpdate}, {Key: row(3), Mode: ForUpdate}}, Wait: Skip})
		if g.Outcome != Granted || !g.Held[0] || g.Held[1] || !g.Held[2] {
			t.Errorf("%+v", g)
		}
		g = table.Acquire(t.Context(), nth(2), &Request{Wait: Skip, Want: 1, Width: 1, Items: []Item{
			{Key: row(2), Mode: ForUpdate}, {Key: row(5), Mode: ForUpdate}, {Key: row(6), Mode: ForUpdate},
		}})
		if g.Held[0] || !g.Held[1] || g.Held[2] {
			t.Errorf("one row wanted: %+v", g)
		}
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan Grant, 1)
		go func() {
			done <- table.Acquire(ctx, nth(3), &Request{Items: []Item{{Key: row(2), Mode: ForUpdate}}, Wait: Block})
		}()
		synctest.Wait()
		cancel()
		if g := <-done; g.Outcome != Abandoned {
			t.Errorf("%+v", g)
		}
		table.Release(nth(1), 7)
		if g := table.Acquire(t.Context(), nth(4), &Request{Items: []Item{{Key: row(2), Mode: ForUpdate}}, Wait: Fail}); g.Outcome != Granted || g.AsNewAs() != 7 {
			t.Errorf("%+v", g)
		}
		table.ReleaseAll(func(Owner) bool { return true }, 0)
		if len(table.locks) != 0 {
			t.Errorf("%d locks are left", len(table.locks))
		}
	})
}

// TestLateRequest has a request come after the release of its owner.
func TestLateRequest(t *testing.T) {
	table := NewTable()
	table.Release(nth(1), 0)
	if g := table.Acquire(t.Context(), nth(1), &Request{Items: []Item{{Key: row(1), Mode: ForUpdate}}}); g.Outcome != Abandoned {
		t.Errorf("%+v", g)
	}
	if g := table.Acquire(t.Context(), nth(2), &Request{Items: []Item{{Key: row(1), Mode: ForUpdate}}, Wait: Fail}); g.Outcome != Granted {
		t.Errorf("the lock of an owner that is gone: %+v", g)
	}
}

// TestReleaseEndsWaits: an owner that has released its locks gets none, also where
// it still waits.
func TestReleaseEndsWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		table := NewTable()
		claim := &Request{Items: []Item{{Key: row(1), Mode: ForUpdate}}}
		table.Acquire(t.Context(), nth(1), claim)
		go table.Acquire(t.Context(), nth(2), claim)
		synctest.Wait()
		table.Release(nth(2), 0)
		table.Release(nth(1), 0)
		synctest.Wait()
		if list := table.List(); len(list) != 0 {
			t.Errorf("locks without owners: %+v", list)
		}
	})
}

// TestUndo: an owner keeps what it had before, and others get the rest.
func TestUndo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		table := NewTable()
		claim := func(o Owner, wait Wait, items ...Item) Outcome {
			return table.Acquire(t.Context(), o, &Request{Items: items, Wait: wait}).Outcome
		}
		claim(nth(1), Fail, Item{Key: row(1), Mode: ForShare}, Item{Key: row(1), Mode: ForUpdate}, Item{Key: row(2), Mode: ForUpdate})
		got := make(chan Outcome, 1)
		go func() { got <- claim(nth(2), Block, Item{Key: row(2), Mode: ForUpdate}) }()
		synctest.Wait()
		table.Undo(nth(1), 0, []Item{{Key: row(1), Mode: ForUpdate}, {Key: row(2), Mode: ForUpdate}, {Key: row(3), Mode: ForUpdate}})
		synctest.Wait()
		if len(got) == 0 {
			t.Error("who waits for what is given up waits on")
		}
		if o := claim(nth(3), Fail, Item{Key: row(1), Mode: ForShare}); o != Granted {
			t.Errorf("a lock that was given up: %v", o)
		}
		if o := claim(nth(3), Fail, Item{Key: row(1), Mode: ForUpdate}); o != Busy {
			t.Errorf("a lock from before: %v", o)
		}
		table.Undo(nth(1), 0, []Item{{Key: row(1), Mode: ForShare}})
		table.Undo(nth(3), 0, []Item{{Key: row(1), Mode: ForShare}})
		table.Undo(nth(2), 0, []Item{{Key: row(2), Mode: ForUpdate}})
		if list := table.List(); len(list) != 0 {
			t.Errorf("left are %+v", list)
		}
	})
}

// TestNewerThan: who writes rows of a table must have seen the last commits that changed
// those, and who locks the table against writers all that changed any.
func TestNewerThan(t *testing.T) {
	table, whole := NewTable(), Key{Relation: 16384, Scope: WholeTable}
	commit := func(n uint64, index raftlog.Index, items ...Item) {
		table.Acquire(t.Context(), nth(n), &Request{Items: items})
		table.Release(nth(n), index)
	}
	commit(1, 10, Item{Key: whole, Mode: RowExclusive}, Item{Key: row(1), Mode: ForNoKeyUpdate})
	commit(2, 20, Item{Key: whole, Mode: RowExclusive}, Item{Key: row(2), Mode: ForNoKeyUpdate})
	needs := func(n uint64, want raftlog.Index, items ...Item) {
		t.Helper()
		g, done := table.AcquireNow(nth(n), &Request{Items: items})
		if !done || g.AsNewAs() != want {
			t.Errorf("%v: done %v, as new as %d, want %d", items, done, g.AsNewAs(), want)
		}
		table.Release(nth(n), 0)
	}
	needs(3, 0, Item{Key: whole, Mode: RowExclusive}, Item{Key: row(3), Mode: ForUpdate})
	needs(4, 10, Item{Key: whole, Mode: RowExclusive}, Item{Key: row(1), Mode: ForUpdate})
	needs(5, 20, Item{Key: whole, Mode: Share})
	commit(6, 30, Item{Key: whole, Mode: Exclusive})
	needs(7, 30, Item{Key: whole, Mode: RowExclusive}, Item{Key: row(1), Mode: ForUpdate})
	// A holder that committed earlier than the one before it does not make the row look older.
	commit(8, 50, Item{Key: row(9), Mode: ForUpdate})
	commit(9, 40, Item{Key: row(9), Mode: ForUpdate})
	needs(10, 50, Item{Key: row(9), Mode: ForUpdate})
	// Who refers to a row need not see what changes no key, but who deletes it must see them.
	commit(11, 60, Item{Key: row(4), Mode: ForKeyShare})
	commit(12, 70, Item{Key: row(5), Mode: ForNoKeyUpdate})
	needs(13, 0, Item{Key: row(5), Mode: ForKeyShare})
	needs(14, 60, Item{Key: row(4), Mode: ForUpdate})
	commit(15, 80, OnAllRows(16384, OptimisticWrite))
	needs(16, 80, Item{Key: row(6), Mode: ForShare})
}

// TestNow: what has to be waited for is not granted now, and is later.
func TestNow(t *testing.T) {
	table := NewTable()
	table.Acquire(t.Context(), nth(1), &Request{Items: []Item{{Key: row(2), Mode: ForUpdate}}})
	both := []Item{{Key: row(1), Mode: ForUpdate}, {Key: row(2), Mode: ForUpdate}}
	for wait, want := range map[Wait]Outcome{Fail: Busy, Skip: Granted} {
		if g, done := table.AcquireNow(nth(2), &Request{Items: both, Wait: wait}); !done || g.Outcome != want {
			t.Errorf("wait %d: done %v, %+v", wait, done, g)
		}
	}
	if g, done := table.AcquireNow(nth(2), &Request{Items: both}); done {
		t.Errorf("granted what another has: %+v", g)
	}
	table.Release(nth(1), 5)
	if g := table.Acquire(t.Context(), nth(2), &Request{Items: both}); g.Outcome != Granted || g.AsNewAs() != 5 {
		t.Errorf("after the release: %+v", g)
	}
}

// TestReads: who changes a table waits for those who have read it, but neither for long nor
// where these wait for him.
func TestReads(t *testing.T) {
	reads, lands := Item{Key: Key{Relation: 16384, Scope: WholeTable}, Mode: SIRead}, Item{Key: Key{Relation: 16384, Scope: WholeTable}, Mode: Landing}
	for _, test := range []struct {
		name  string
		then  func(*Table) // after the reader holds the table, and the writer waits for it
		after time.Duration
	}{
		{"a reader ends", func(table *Table) { table.Release(nth(1), 0) }, 0},
		{"a reader sleeps", func(*Table) {}, ReadsHeld},
		{"a reader wants what the writer has", func(table *Table) {
			go table.Acquire(context.Background(), nth(1), &Request{Items: []Item{{Key: row(1), Mode: ForUpdate}}})
		}, 0},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				table, began := NewTable(), time.Now()
				table.Acquire(t.Context(), nth(1), &Request{Items: []Item{reads}})
				table.Acquire(t.Context(), nth(2), &Request{Items: []Item{{Key: row(1), Mode: ForUpdate}}})
				landed := make(chan Grant)
				go func() { landed <- table.Acquire(t.Context(), nth(2), &Request{Items: []Item{lands}}) }()
				synctest.Wait()
				if _, done := table.AcquireNow(nth(3), &Request{Items: []Item{reads}}); done {
					t.Error("the next reader overtakes the writer")
				}
				test.then(table)
				if g := <-landed; g.Outcome != Granted || !g.Waited || time.Since(began) != test.after {
					t.Errorf("after %v: %+v", time.Since(began), g)
				}
				table.Release(nth(2), 7)
				synctest.Wait()
				table.Release(nth(1), 0)
				table.Release(nth(3), 0)
				if len(table.locks)+len(table.owners) != 0 {
					t.Errorf("left are %+v", table.List())
				}
			})
		})
	}
}

// TestQueueGivesWay: a circle that only the order of a queue closes is opened, and costs nobody a transaction.
func TestQueueGivesWay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		table := NewTable()
		take := func(n uint64, it Item) <-chan Outcome {
			outcome := make(chan Outcome, 1)
			go func() { outcome <- table.Acquire(t.Context(), nth(n), &Request{Items: []Item{it}}).Outcome }()
			synctest.Wait()
			return outcome
		}
		take(1, OnTable(1, AccessShare))
		take(2, OnTable(2, AccessExclusive))
		alters := take(3, OnTable(1, AccessExclusive))
		reads := take(2, OnTable(1, AccessShare))
		if got, want := table.Waits(), 2; len(got) != want || !slices.Contains(got, Blocked{2, 3}) || !slices.Contains(got, Blocked{3, 1}) {
			t.Errorf("waits: %v", got)
		}
		closes := take(1, OnTable(2, AccessShare))
		if len(reads) == 0 || len(alters)+len(closes) > 0 {
			t.Fatalf("the reader behind the queue has not gone first: %+v", table.List())
		}
		table.Release(nth(2), 0)
		if o := <-closes; o != Granted {
			t.Errorf("who closed the circle: %v", o)
		}
		table.Release(nth(1), 0)
		if o := <-alters; o != Granted {
			t.Errorf("who was overtaken: %v", o)
		}
	})
}

// TestAllRows: a lock of all rows and those of single ones exclude each other as two of one row would.
func TestAllRows(t *testing.T) {
	for all := range ForUpdate + 1 {
		for one := range ForUpdate + 1 {
			for _, order := range [][2]Item{{OnAllRows(1, all), OnRow(1, 7, one)}, {OnRow(1, 7, one), OnAllRows(1, all)}} {
				table := NewTable()
				table.Acquire(t.Context(), nth(1), &Request{Items: order[:1]})
				if g := table.Acquire(t.Context(), nth(2), &Request{Items: order[1:], Wait: Fail}); (g.Outcome == Busy) != all.Excludes(one) {
					t.Errorf("%v: %v", order, g.Outcome)
				}
			}
		}
	}
}

// TestRequestThatWasGivenUp has it arrive after the word that it was.
func TestRequestThatWasGivenUp(t *testing.T) {
	table := NewTable()
	table.Undo(nth(1), 3, nil)
	if g := table.Acquire(t.Context(), nth(1), &Request{Items: []Item{{Key: row(1), Mode: ForUpdate}}, number: 3}); g.Outcome != Abandoned {
		t.Errorf("it is served: %+v", g)
	}
	if g := table.Acquire(t.Context(), nth(1), &Request{Items: []Item{{Key: row(1), Mode: ForUpdate}}, number: 4}); g.Outcome != Granted {
		t.Errorf("the next one: %+v", g)
	}
}
