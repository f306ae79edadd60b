package advisorylock

import (
	"context"
	"slices"
	"sync"
	"time"

	"polyreme/locks"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/advisory"
)

// Waits for advisory locks in the one graph of waits
//
// The state machine refuses at once a waiter that closes a circle of holders of advisory locks. All other circles are
// found by the leader, which also knows the waits for rows and tables (locks/deadlock.go).

// Waits returns who waits for whom, as pg_blocking_pids tells it.
func Waits(s *sqlfsm.Store) (waits []locks.Blocked) {
	for _, queue := range s.Advisory().Queues() {
		for i, w := range queue {
			for n := 0; !w.Granted && n < i; n++ {
				if blocks(queue[n], w) {
					waits = append(waits, blocked(w, queue[n]))
				}
			}
		}
	}
	return waits
}

// Edges is locks.Peers.AdvisoryWaits. Those who wait further ahead lead only to the holders of the lock, so one of
// them is enough, and none is needed where a holder is in the way.
func Edges(s *sqlfsm.Store) (edges []locks.AdvisoryWait) {
	for _, queue := range s.Advisory().Queues() {
		holders := slices.IndexFunc(queue, func(row advisory.Row) bool { return !row.Granted })
		for i := holders; i < len(queue); i++ {
			w, before := queue[i], len(edges)
			for n := 0; n < i && (n < holders || len(edges) == before); n++ {
				if blocks(queue[n], w) {
					edges = append(edges, locks.AdvisoryWait{Blocked: blocked(w, queue[n]), Queued: n >= holders, Order: w.ID})
				}
			}
		}
	}
	return edges
}

func blocks(ahead, w advisory.Row) bool {
	return ahead.Holder != w.Holder && ahead.Lock.Conflicts(w.Lock)
}

func blocked(w, by advisory.Row) locks.Blocked {
	return locks.Blocked{PID: uint32(w.PID), By: uint32(by.PID)}
}

// firstLook is how long a session waits before it first asks the leader about deadlocks, and at least between two
// such questions. Most waits are over by then.
const firstLook = 10 * time.Millisecond

// WatchDeadlock returns the context of a session's wait for an advisory lock. It ends with the cause deadlock if
// the session is to give way. every is deadlock_timeout.
func (k *Holders) WatchDeadlock(ctx context.Context, pid uint32, every time.Duration, deadlock error) (watched context.Context, done func()) {
	watched, end := context.WithCancelCause(ctx)
	timer := time.NewTimer(firstLook)
	var looking sync.WaitGroup
	looking.Go(func() {
		for ; ; timer.Reset(max(every, firstLook)) {
			select {
			case <-timer.C:
			case <-watched.Done():
				return
			}
			if k.givesWay(watched, pid) {
				end(deadlock)
			}
		}
	})
	return watched, func() {
		end(nil)
		looking.Wait()
		timer.Stop()
	}
}

// givesWay tells whether a session is in a deadlock that it has to end. A circle that another order of a queue opens
// is opened. What fails here is tried again at the next look.
func (k *Holders) givesWay(ctx context.Context, pid uint32) bool {
	v, err := k.config.Locks.Examine(ctx, pid)
	if err != nil || v.Overtake == 0 {
		return err == nil && v.Deadlock
	}
	for _, w := range slices.Concat(k.config.Store.Advisory().Queues()...) {
		if !w.Granted && uint32(w.PID) == v.Overtake {
			err = k.propose(ctx, raftlog.Advisory{Action: raftlog.AdvisoryOvertake, Holder: w.Holder, Locks: []raftlog.AdvisoryLock{w.Lock}})
		}
	}
	if err != nil {
		k.config.Logger.Debug("queue of an advisory lock not reordered yet", "pid", v.Overtake, "err", err)
	}
	return false
}
