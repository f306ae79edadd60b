package locks

import "slices"

// Deadlocks
//
// An owner waits for the holders of its lock whose modes exclude its own, and for such waiters
// before it in the queue. A circle of the first kind of edges is a deadlock, and the owner that
// closes it is refused. A circle with an edge of the second kind is opened by letting that waiter go
// first, as PostgreSQL does (src/backend/storage/lmgr/README, "The Deadlock Detection Algorithm").
// A circle with an outdated request is opened by ending that request (outdated.go).
//
// Advisory locks are in the replicated state, and the leader reads their edges there. A session that waits for one
// asks the leader whether it is in a circle (Client.Examine): soon after it has begun to wait, and then again and again.

// AdvisoryWait says that a session waits for another because of an advisory lock.
type AdvisoryWait struct {
	Blocked
	Queued bool  // the other one does not hold the lock, but waits for it further ahead
	Order  int64 // a wait that has begun later has a larger one
}

// Verdict tells a session that waits for an advisory lock what is to be done about a circle.
type Verdict struct {
	Deadlock bool   // it has closed one, and must give up
	Overtake uint32 // the PID of a session that opens one by going first in the queue of its advisory lock, or 0
}

// edge is one wait of a session for another.
type edge struct {
	from   *waiter // nil in the wait for an advisory lock
	pid    uint32  // of the session that waits for such a lock
	to     *owner  // nil there, too
	queued bool    // the other one does not hold the lock, but waits for it further ahead
}

// edges yields all that a waiter waits for.
func (w *waiter) edges(yield func(edge) bool) {
	for _, h := range w.lock.holders {
		if h.owner != w.owner && h.modes&conflicts[w.mode] != 0 && !yield(edge{from: w, to: h.owner}) {
			return
		}
	}
	if w.lock.key.Scope == OneRow {
		return // whoever can have a row gets it
	}
	for _, ahead := range w.lock.queue[:slices.Index(w.lock.queue, w)] {
		if ahead.mode.Excludes(w.mode) && !yield(edge{from: w, to: ahead.owner, queued: true}) {
			return
		}
	}
}

// session is a vertex of the graph of waits: an owner that waits in the table, or else a PID.
type session struct {
	owner *owner
	pid   uint32
}

func sessionOf(o *owner) session {
	if o.waiter == nil {
		return session{pid: o.PID()}
	}
	return session{owner: o}
}

// search is one for a circle.
type search struct {
	start    session
	queues   bool                      // it follows the edges within the queues of the table
	advisory map[uint32][]AdvisoryWait // that it follows, by who waits
	waiting  map[uint32]*owner         // in the table, by PID; only where there are such edges
	seen     map[session]bool
}

// circle returns the edges by which a session waits for itself, the last one first, and nil if it does not.
func (t *Table) circle(start session, queues bool, advisory []AdvisoryWait) []edge {
	s := search{start: start, queues: queues, seen: map[session]bool{}}
	if len(advisory) > 0 {
		s.advisory, s.waiting = map[uint32][]AdvisoryWait{}, map[uint32]*owner{}
		for _, w := range advisory {
			s.advisory[w.PID] = append(s.advisory[w.PID], w)
		}
		for _, o := range t.owners {
			if o.waiter != nil {
				s.waiting[o.PID()] = o
			}
		}
	}
	return s.from(start)
}

func (s *search) from(at session) []edge {
	if s.seen[at] {
		return nil
	}
	s.seen[at] = true
	if at.owner != nil {
		for e := range at.owner.waiter.edges {
			if e.queued && !s.queues {
				continue
			}
			if rest := s.over(e, sessionOf(e.to)); rest != nil {
				return rest
			}
		}
		return nil
	}
	for _, w := range s.advisory[at.pid] {
		to := session{pid: w.By}
		if o := s.waiting[w.By]; o != nil {
			to = sessionOf(o)
		}
		if rest := s.over(edge{pid: w.PID, queued: w.Queued}, to); rest != nil {
			return rest
		}
	}
	return nil
}

// over follows an edge to a session.
func (s *search) over(e edge, to session) []edge {
	if to == s.start {
		return []edge{e}
	}
	if rest := s.from(to); rest != nil {
		return append(rest, e)
	}
	return nil
}

// deadlocked tells whether the wait that an owner has just begun closes a circle that cannot be opened. One that
// goes through the queue of an advisory lock is left to Examine.
func (t *Table) deadlocked(o *owner) bool {
	advisory := slices.DeleteFunc(t.advisoryWaits(), func(w AdvisoryWait) bool { return w.Queued })
	for range len(t.owners) + 1 {
		if o.waiter == nil { // it has gone first and has its lock, or its request is outdated
			return false
		}
		edges := t.circle(sessionOf(o), false, advisory)
		if edges == nil {
			edges = t.circle(sessionOf(o), true, advisory)
		}
		if edges == nil {
			return false
		}
		if o.waiter.mode == SIRead || o.waiter.mode == Landing || !t.open(edges) { // These two modes go on without their lock.
			o.waiter.grant.AllRepeat = !slices.ContainsFunc(edges, func(e edge) bool { return e.from == nil || !e.from.owner.request.Repeats })
			break
		}
	}
	return true
}

// Examine looks for circles through the session with a PID, which waits for an advisory lock. Of several such
// sessions in one circle, only the one that began to wait last finds it.
func (t *Table) Examine(pid uint32) Verdict {
	t.mu.Lock()
	defer t.mu.Unlock()
	all := t.advisoryWaits()
	own := slices.IndexFunc(all, func(w AdvisoryWait) bool { return w.PID == pid })
	if own < 0 {
		return Verdict{}
	}
	began := all[own].Order
	all = slices.DeleteFunc(all, func(w AdvisoryWait) bool { return w.Order > began })
	held := slices.DeleteFunc(slices.Clone(all), func(w AdvisoryWait) bool { return w.Queued })
	if edges := t.circle(session{pid: pid}, false, held); edges != nil {
		return Verdict{Deadlock: !t.open(edges)}
	}
	edges := t.circle(session{pid: pid}, true, all)
	if at := slices.IndexFunc(edges, func(e edge) bool { return e.queued }); !t.open(edges) && at >= 0 {
		return Verdict{Overtake: edges[at].pid}
	}
	return Verdict{}
}

// open takes an edge of the table out of a circle, if that costs nobody a transaction.
func (t *Table) open(edges []edge) bool {
	for _, e := range edges {
		switch {
		case e.from == nil:
		case t.outdates(e.from.owner.request, e.from.grant.at, e.from.grant):
			t.dequeue(e.from)
			return true
		case e.queued:
			l := e.from.lock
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
			passing := !e.queued && w.lock.holders[w.lock.holding(e.to)].modes&conflicts[w.mode]&^setOf(OptimisticWrite, OptimisticRefer, Landing) == 0
			if !passing && len(list) < listMax {
				list = append(list, Blocked{o.PID(), e.to.PID()})
			}
		}
	}
	return list
}
