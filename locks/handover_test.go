package locks

import (
	"testing"
	"testing/synctest"
)

// handOver is a table in which owners want one row.
type handOver struct {
	*testing.T
	table *Table
}

func withHotRow(t *testing.T, test func(h handOver)) {
	synctest.Test(t, func(t *testing.T) {
		h := handOver{t, NewTable()}
		h.inherits(h.update(1), 0, "")
		test(h)
		h.table.ReleaseAll(func(Owner) bool { return true }, 0)
	})
}

func (h handOver) ask(owner uint64, r Request) <-chan Grant {
	answer := make(chan Grant, 1)
	go func() { answer <- h.table.Acquire(h.Context(), nth(owner), &r) }()
	synctest.Wait()
	return answer
}

func (h handOver) update(owner uint64) <-chan Grant {
	return h.ask(owner, Request{Items: []Item{{Key: row(1), Mode: ForNoKeyUpdate}}, Seen: 5, Inherits: true})
}

func (h handOver) offer(owner uint64, values string) {
	h.table.Offer(nth(owner), []Offer{{row(1), values}})
}

func (h handOver) waits(answers ...<-chan Grant) {
	h.Helper()
	synctest.Wait()
	for i, answer := range answers {
		if len(answer) > 0 {
			h.Fatalf("request %d has not waited", i)
		}
	}
}

// inherits requires a grant with the values of an owner, or with 0 one without any.
func (h handOver) inherits(answer <-chan Grant, from uint64, values string) {
	h.Helper()
	if synctest.Wait(); len(answer) == 0 {
		h.Fatal("the request waits")
	}
	g := <-answer
	if g.Outcome != Granted || (g.Inherited == nil) != (from == 0) || from != 0 && *g.Inherited != (Inheritance{nth(from), values}) {
		h.Fatalf("outcome %d with %+v, want %q of %d", g.Outcome, g.Inherited, values, from)
	}
}

func TestHeirsFollowEachOther(t *testing.T) {
	withHotRow(t, func(h handOver) {
		h.inherits(h.ask(2, Request{Items: []Item{{Key: row(1), Mode: ForKeyShare}}}), 0, "")
		third, second, fourth := h.update(3), h.update(2), h.update(4)
		h.offer(1, "first")
		h.inherits(second, 1, "first") // Who holds a lock in a weaker mode goes first.
		h.waits(third, fourth)
		h.offer(2, "second")
		h.inherits(third, 2, "second")
		h.table.Release(nth(3), 0)
		h.inherits(fourth, 2, "second")
	})
}

func TestHeirsOvertakeNobody(t *testing.T) {
	for _, mode := range []Mode{ForShare, ForNoKeyUpdate, ForUpdate} {
		withHotRow(t, func(h handOver) {
			other, heir := h.ask(2, Request{Items: []Item{{Key: row(1), Mode: mode}}}), h.update(3)
			h.offer(1, "first")
			h.waits(other, heir, h.update(4))
			h.table.Release(nth(1), 9)
			h.inherits(other, 0, "")
		})
	}
}

func TestOthersWaitForAllHolders(t *testing.T) {
	withHotRow(t, func(h handOver) {
		h.offer(1, "first")
		h.inherits(h.update(2), 1, "first")
		other := h.ask(3, Request{Items: []Item{{Key: row(1), Mode: ForUpdate}}})
		h.table.Release(nth(2), 0)
		h.waits(other)
		h.table.Release(nth(1), 9)
		if g := <-other; g.AsNewAs() != 9 {
			h.Errorf("the grant names entry %d", g.AsNewAs())
		}
	})
}

// TestHeirOutlastsOneHolder: an heir whose entry was refused waits for the one before it and not for its own heir. It offers nothing meanwhile.
func TestHeirOutlastsOneHolder(t *testing.T) {
	withHotRow(t, func(h handOver) {
		h.offer(1, "first")
		h.inherits(h.update(2), 1, "first")
		h.offer(2, "second")
		h.inherits(h.update(3), 2, "second")
		h.offer(3, "third")
		ended := h.ask(2, Request{Items: []Item{{Key: row(1), Mode: ForNoKeyUpdate}}, Wait: Outlast, Only: nth(1)})
		next := h.update(4)
		h.waits(ended, next)
		h.table.Release(nth(1), 0)
		h.inherits(ended, 0, "")
		h.waits(next)
	})
}

func TestReplacedRowIsNotInherited(t *testing.T) {
	withHotRow(t, func(h handOver) {
		h.table.history.note(row(1), ForUpdate.bit(), 6)
		h.offer(1, "first")
		h.waits(h.update(2))
	})
}

// TestAdoptedHoldersOfferNothing: a new leader hears of an heir before the holder from which that has inherited.
func TestAdoptedHoldersOfferNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, it := handOver{t, NewTable()}, Item{Key: row(1), Mode: ForNoKeyUpdate}
		h.table.Adopt([]Held{{nth(2), it, true}, {nth(1), it, true}})
		h.offer(2, "second")
		h.offer(1, "first")
		next := h.update(3)
		h.waits(next)
		h.table.Release(nth(1), 6)
		h.table.Release(nth(2), 7)
		h.inherits(next, 0, "")
	})
}
