package txn

import (
	"context"
	"slices"
	"sync"
	"time"

	"polyreme/locks"
	"polyreme/sqlfsm"
)

// One graph of waits
//
// The leader finds at once a circle of waits for rows and tables, and the state machine one of waits for
// advisory locks. A circle of both kinds has a session that waits for an advisory lock. That one looks at
// the whole graph every deadlock_timeout.

// Waits returns who waits for whom in the database, on all nodes. Without a leader it knows of advisory
// locks only.
func (c *Client) Waits(ctx context.Context) []locks.Blocked {
	waits, _ := c.node.Locks.Waits(ctx)
	return append(waits, advisoryWaits(c.node.Store.AdvisoryLocks())...)
}

// advisoryWaits returns the edges from each waiter to the holders, and the waiters before it, that exclude it.
func advisoryWaits(rows []sqlfsm.AdvisoryRow) (waits []locks.Blocked) {
	for i, w := range rows {
		for n := 0; !w.Granted && n < len(rows); n++ {
			if other := &rows[n]; other.Holder != w.Holder && (other.Granted || n < i) && other.Lock.Conflicts(w.Lock) {
				waits = append(waits, locks.Blocked{PID: uint32(w.PID), By: uint32(other.PID)})
			}
		}
	}
	return waits
}

// watchDeadlock returns the context of a wait for an advisory lock: it ends if the client is to give way.
func (c *Client) watchDeadlock(ctx context.Context) (watched context.Context, done func()) {
	watched, end := context.WithCancelCause(ctx)
	ticker := time.NewTicker(max(c.settings.DeadlockTimeout, deadlockLooksMin))
	var looking sync.WaitGroup
	looking.Go(func() {
		for {
			select {
			case <-ticker.C:
			case <-watched.Done():
				return
			}
			// The edges are not all of one moment. A deadlock stays, and so it is looked at twice.
			if suspected := c.givesWay(watched); suspected && c.givesWay(watched) {
				end(errDeadlock())
			}
		}
	})
	return watched, func() {
		ticker.Stop()
		end(nil)
		looking.Wait()
	}
}

// deadlockLooksMin bounds how often a waiter asks the leader.
const deadlockLooksMin = 10 * time.Millisecond

// givesWay tells whether the client waits for itself. Of several in one circle that wait for advisory locks, the
// one with the lowest PID does.
func (c *Client) givesWay(ctx context.Context) bool {
	if c.node.Locks.Idle() {
		return false // nobody waits for a row or a table
	}
	advisory := advisoryWaits(c.node.Store.AdvisoryLocks())
	waits := slices.DeleteFunc(c.Waits(ctx), func(w locks.Blocked) bool {
		return w.PID < c.pid && slices.ContainsFunc(advisory, func(a locks.Blocked) bool { return a.PID == w.PID })
	})
	reached := map[uint32]bool{}
	for next := []uint32{c.pid}; len(next) > 0; next = next[1:] {
		for _, w := range waits {
			if w.PID == next[0] && !reached[w.By] {
				reached[w.By], next = true, append(next, w.By)
			}
		}
	}
	return reached[c.pid]
}
