package locks

import "slices"

// Deadlocks
//
// An owner waits for the holders of its lock whose modes exclude its own, and for such waiters
// before it in the queue. A circle of the first kind of edges is a deadlock, and the owner that
// closes it is refused. A circle with an edge of the second kind is opened by letting that waiter go
// first, as PostgreSQL does (src/backend/storage/lmgr/README, "The Deadlock Detection Algorithm").

// edge is one wait of an owner for another.
type edge struct {
	from   *waiter
	to     *owner
	queued bool // the other one does not hold the lock, but waits for it further ahead
}

// edges yields all that a waiter waits for.
func (w *waiter) edges(yield func(edge) bool) {
	for _, h := range w.lock.holders {
		if h.owner != w.owner && h.modes&conflicts[w.mode] != 0 && !yield(edge{w, h.owner, false}) {
			return
		}
	}
	if w.lock.key.Scope == OneRow {
		return // whoever can have a row gets it
	}
	for _, ahead := range w.lock.queue[:slices.Index(w.lock.queue, w)] {
		if ahead.mode.Excludes(w.mode) && !yield(edge{w, ahead.owner, true}) {
			return
		}
	}
}

// circle returns the edges by which an owner waits for itself, nil if it does not. It follows those
// within queues only where that is asked for.
func circle(start *owner, queues bool) []edge {
	seen := map[*owner]bool{}
	var from func(*owner) []edge
	from = func(o *owner) []edge {
		if o.waiter == nil || seen[o] {
			return nil
		}
		seen[o] = true
		for e := range o.waiter.edges {
			if e.queued && !queues {
				continue
			}
			if e.to == start {
				return []edge{e}
			}
			if rest := from(e.to); rest != nil {
				return append(rest, e)
			}
		}
		return nil
	}
	return from(start)
}

// deadlocked tells whether the wait that an owner has just begun closes a circle that cannot be opened.
func (t *Table) deadlocked(o *owner) bool {
	for range len(t.owners) + 1 {
		edges := circle(o, false)
		if edges == nil {
			edges = circle(o, true)
		}
		if edges == nil {
			return false
		}
		if o.waiter.mode == SIRead || o.waiter.mode == Landing || !t.open(edges) {
			break // these two go on without their lock
		}
	}
	return true
}

// open takes an edge out of a circle, if that costs nobody a transaction.
func (t *Table) open(edges []edge) bool {
	for _, e := range edges {
		switch l := e.from.lock; {
		case e.queued:
			at := slices.Index(l.queue, e.from)
			l.queue = slices.Insert(slices.Delete(l.queue, at, at+1), 0, e.from)
			t.wake(l)
			return true
		case e.from.mode == Landing: // nobody need wait for what another has only read
			t.lapse(e.to)
			return true
		}
	}
	return false
}

// Waits returns who waits for whom, as pg_blocking_pids tells it.
func (t *Table) Waits() (list []Blocked) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, o := range t.owners {
		w := o.waiter
		if w == nil || w.lock.key.Scope == Turn {
			continue
		}
		for e := range w.edges {
			passing := !e.queued && w.lock.holders[w.lock.holding(e.to)].modes&conflicts[w.mode]&^setOf(StraightWrite, StraightRefer, Landing) == 0
			if !passing && len(list) < listMax {
				list = append(list, Blocked{o.PID(), e.to.PID()})
			}
		}
	}
	return list
}
