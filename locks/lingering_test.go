package locks

import (
	"testing"
	"testing/synctest"
)

// Nobody can tell that the locks of a large owner linger, and in the end they are gone.
func TestLingeringLocks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		table, many := NewTable(), new(Request)
		for n := range int64(3 * sweptAtOnce) {
			many.Items = append(many.Items, Item{Key: row(n), Mode: ForUpdate})
		}
		table.Acquire(t.Context(), nth(1), many)
		waited := make(chan Grant)
		go func() { waited <- table.Acquire(t.Context(), nth(2), &Request{Items: many.Items[:1]}) }()
		synctest.Wait()
		if table.Release(nth(1), 40); len(table.lingering) != len(many.Items)-1 {
			t.Fatalf("%d locks linger", len(table.lingering))
		}
		for _, g := range []Grant{<-waited, table.Acquire(t.Context(), nth(3), &Request{Items: many.Items[1:2], Wait: Fail})} {
			if g.Outcome != Granted || g.AsNewAs() < 40 {
				t.Errorf("a later owner gets %+v", g)
			}
		}
		if list := table.List(); len(list) != 2 {
			t.Errorf("pg_locks has %d rows", len(list))
		}
		table.tidy()
		if g := table.Acquire(t.Context(), nth(4), &Request{Items: many.Items[1:2], Wait: Fail}); g.Outcome != Busy {
			t.Errorf("a lock of a later owner was swept: %+v", g)
		}
		for n := range uint64(3) {
			table.Release(nth(n+2), 0)
		}
		if len(table.locks)+len(table.lingering) > 0 {
			t.Errorf("%d locks are left", len(table.locks))
		}
	})
}
