package locks

import (
	"testing"
	"testing/synctest"

	"polyreme/raftlog"
)

func forUpdate(rows ...int64) (items []Item) {
	for _, n := range rows {
		items = append(items, Item{Key: row(n), Mode: ForUpdate})
	}
	return items
}

// TestWaryRequest has a request for the rows 1 and 2, of which the second is busy, after a commit at entry 10.
func TestWaryRequest(t *testing.T) {
	for name, c := range map[string]struct {
		committed Item
		request   Request
		want      Outcome
	}{
		"a row that it holds is replaced":     {forUpdate(1)[0], Request{Seen: 9, Wary: true}, Outdated},
		"the busy row is replaced":            {forUpdate(2)[0], Request{Seen: 9, Wary: true}, Outdated},
		"all rows were locked":                {OnAllRows(row(1).Relation, ForUpdate), Request{Seen: 9, Wary: true}, Outdated},
		"an optimistic write has passed":      {OnAllRows(row(1).Relation, OptimisticWrite), Request{Seen: 9, Wary: true}, Outdated},
		"another row is replaced":             {forUpdate(3)[0], Request{Seen: 9, Wary: true}, Granted},
		"the row has kept its key":            {Item{Key: row(2), Mode: ForNoKeyUpdate}, Request{Seen: 9, Wary: true}, Granted},
		"it has seen the commit":              {forUpdate(2)[0], Request{Seen: 10, Wary: true}, Granted},
		"it is not wary":                      {forUpdate(2)[0], Request{Seen: 9}, Granted},
		"it does not say what state it knows": {forUpdate(2)[0], Request{Wary: true}, Granted},
	} {
		synctest.Test(t, func(t *testing.T) {
			table := NewTable()
			table.Acquire(t.Context(), nth(1), &Request{Items: []Item{c.committed}})
			table.Release(nth(1), 10)
			table.Acquire(t.Context(), nth(2), &Request{Items: forUpdate(2)})
			c.request.Items = forUpdate(1, 2)
			got := make(chan Grant)
			go func() { got <- table.Acquire(t.Context(), nth(3), &c.request) }()
			synctest.Wait()
			table.Release(nth(2), 0)
			g := <-got
			if g.Outcome != c.want || g.Waited != (c.want == Granted) || c.want == Outdated && (g.at != 1 || g.AsNewAs() != 10) {
				t.Errorf("%s: %+v, want the outcome %d", name, g, c.want)
			}
		})
	}
}

// TestOutdatedRequestOpensCircle has two requests that are not wary wait for each other, after row 2 was replaced at entry 10.
func TestOutdatedRequestOpensCircle(t *testing.T) {
	for name, c := range map[string]struct {
		seen [2]raftlog.Index // by the first to wait, and by the one that closes the circle
		want [2]Outcome
	}{
		"the first is outdated":  {[2]raftlog.Index{9, 10}, [2]Outcome{Outdated, Granted}},
		"the second is outdated": {[2]raftlog.Index{10, 9}, [2]Outcome{Granted, Outdated}},
		"a true deadlock":        {[2]raftlog.Index{10, 10}, [2]Outcome{Granted, Deadlock}},
	} {
		synctest.Test(t, func(t *testing.T) {
			table := NewTable()
			table.Acquire(t.Context(), nth(9), &Request{Items: forUpdate(2)})
			table.Release(nth(9), 10)
			table.Acquire(t.Context(), nth(1), &Request{Items: forUpdate(2)})
			var got [2]Outcome
			for i, items := range [][]Item{forUpdate(1, 2), forUpdate(2, 1)} {
				go func() {
					got[i] = table.Acquire(t.Context(), nth(uint64(i)), &Request{Items: items, Seen: c.seen[i]}).Outcome
					table.Release(nth(uint64(i)), 0)
				}()
				synctest.Wait()
			}
			if got != c.want {
				t.Errorf("%s: the outcomes are %v, want %v", name, got, c.want)
			}
		})
	}
}
