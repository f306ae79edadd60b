package locks

import (
	"context"
	"slices"
	"sync"
	"time"

	"polyreme/raftlog"
)

// Table is the leader's table of locks.
type Table struct {
	mu      sync.Mutex // guards all below
	locks   map[Key]*lock
	ranges  map[uint32][]*lock // those of them that are of ranges, by relation
	owners  map[Owner]*owner
	history history
	// ended has the owners that were released last: a request of one of them that comes
	// after its release locks nothing.
	ended recent[Owner, struct{}]
	begun int64 // how many owners there have been
	// lingering are locks that may still name a holder that has ended (lingering.go).
	lingering []*lock
	// advisoryWaits is Peers.AdvisoryWaits. It is set before the table is used.
	advisoryWaits func() []AdvisoryWait
}

// owner is what the table knows of an Owner.
type owner struct {
	Owner
	serial  int64 // the Row of the lock of its lifetime
	holds   map[Key]*lock
	claims  map[Key]map[Key]*Claim // by their groups, and then by their own keys
	detours map[Item][]Item        // by the lock that each was taken for (ranges.go)
	gates   map[gate]struct{}      // that its requests have needed closed
	waiter  *waiter                // nil while it waits for nothing
	request *Request               // the one that is being served; an earlier one is given up
	offers  []Offer                // since its last request (handover.go)
	adopted bool                   // its node has handed in locks of rows that it changes
	gaveUp  uint64                 // the number of the last request that it has given up
	lapse   *time.Timer            // ends its SIRead locks; nil while it has none

	ended     bool
	committed raftlog.Index // then, or 0
}

// lock is a key that somebody holds or waits for.
type lock struct {
	key     Key
	holders []holding
	queue   []*waiter // first come, first served
	claim   *Claim    // of its holder in the mode Claims, or nil
}

type holding struct {
	owner *owner
	modes modeSet
}

type waiter struct {
	owner *owner
	lock  *lock
	mode  Mode
	moved bool          // the row has gone to another partition
	grant *Grant        // of its request so far
	over  chan struct{} // closed by the table when the waiter leaves the queue
}

const endedMax = 1 << 14

// NewTable returns an empty table.
func NewTable() *Table {
	return &Table{
		locks: map[Key]*lock{}, ranges: map[uint32][]*lock{}, owners: map[Owner]*owner{}, ended: recent[Owner, struct{}]{limit: endedMax}, history: newHistory(),
		advisoryWaits: func() []AdvisoryWait { return nil },
	}
}

// Acquire locks the items one after the other, and keeps what it has when it ends early: locks
// last until Undo or Release.
func (t *Table) Acquire(ctx context.Context, name Owner, r *Request) Grant {
	t.mu.Lock()
	defer t.mu.Unlock()
	o, g := t.begin(name, r)
	wanted := t.wanted(o, r)
	for g.Outcome == Granted {
		next, free := t.advance(o, wanted, &g)
		if free || g.Outcome != Granted {
			break
		}
		if r.Wary && t.outdates(r, g.at, &g) {
			break
		}
		o.noteDetour(wanted.Items[g.at], next)
		w := t.enqueue(o, next, &g)
		if w == nil {
			g.Outcome = Deadlock
		}
		if g.Outcome != Granted {
			break
		}
		g.Waited = true
		t.mu.Unlock()
		select {
		case <-w.over:
		case <-ctx.Done():
		}
		t.mu.Lock()
		if t.dequeue(w); o.request != r || g.Outcome != Outdated && !w.lock.heldBy(o, w.mode) {
			g.Outcome = Abandoned
		}
		g.Moved = g.Moved || w.moved
	}
	if wanted != r {
		g.at = 0
	}
	g.Rivals = t.rivals(o, r)
	return g
}

// wanted returns the request that is served for another. To outlast some owners it asks for the locks of their
// lifetimes, as PostgreSQL's WaitForLockers does. Such a lock is made only when somebody waits for it.
func (t *Table) wanted(o *owner, r *Request) *Request {
	if r.Wait != Outlast {
		return r
	}
	ends := &Request{}
	for _, it := range r.Items {
		for i, l := 0, t.locks[it.Key]; l != nil && i < len(l.holders); i++ {
			if h := l.holders[i]; h.owner != o && h.modes&conflicts[it.Mode] != 0 && (r.Only == Owner{} || r.Only == h.owner.Owner) {
				key := Key{Scope: lifetime, Row: h.owner.serial}
				t.hold(t.lock(key), h.owner, Exclusive)
				ends.Items = append(ends.Items, Item{Key: key, Mode: Share})
			}
		}
	}
	return ends
}

// AcquireNow is Acquire where that need not wait. Else done is false, and what could be
// had is held.
func (t *Table) AcquireNow(name Owner, r *Request) (g Grant, done bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	o, g := t.begin(name, r)
	if g.Outcome == Granted && r.Wait != Outlast {
		_, done = t.advance(o, r, &g)
		g.Rivals = t.rivals(o, r)
	}
	return g, done || g.Outcome != Granted
}

// begin makes a request the one that is served for its owner, unless it comes too late.
func (t *Table) begin(name Owner, r *Request) (*owner, Grant) {
	o := t.owner(name)
	if o == nil || r.number != 0 && r.number <= o.gaveUp {
		return nil, Grant{Outcome: Abandoned}
	}
	t.dequeue(o.waiter)
	o.request, o.offers = r, nil
	for g := range r.gates {
		o.gates[g] = struct{}{}
	}
	if r.Wait == Skip {
		return o, Grant{Held: make([]bool, len(r.Items))}
	}
	return o, Grant{}
}

// owner finds an owner, or makes it. It returns nil for one that has ended.
func (t *Table) owner(name Owner) *owner {
	o := t.owners[name]
	if _, over := t.ended.values[name]; o == nil && !over {
		t.begun++
		o = &owner{Owner: name, serial: t.begun, holds: map[Key]*lock{}, gates: map[gate]struct{}{}}
		t.owners[name] = o
	}
	return o
}

// advance takes the items from g.at on. It stops at a lock to wait for, which it returns, or where
// the request fails.
func (t *Table) advance(o *owner, r *Request, g *Grant) (next Item, done bool) {
	for ; g.at < len(r.Items) && !r.enough(g.Held[:min(g.at, len(g.Held))]); g.at++ {
		it := r.Items[g.at]
		next, busy, passing := t.takeItem(o, it, r)
		switch {
		case !busy:
			if g.Held != nil {
				g.Held[g.at] = true
			}
			if r.Inherits {
				g.Inherited = t.locks[it.Key].inheritance(o)
			}
			if t.noteClaim(o, it); it.Key.Scope == RowRange {
				t.tellRange(it, g)
			}
			if t.history.tell(it, g); it.Mode == AwaitChange {
				t.letGo(t.locks[it.Key], o, it.Mode.bit())
			}
		case r.Wait == Block || passing:
			return next, false
		case r.Wait == Fail:
			g.Outcome = Busy
			return next, false
		}
	}
	return next, true
}

// takeItem takes a lock if it is free, that of a row or a range after its intention lock. Otherwise it returns
// the one that is busy. passing tells that only statements on their way through the log are in the
// way, for which even NOWAIT waits: they may be about other rows.
func (t *Table) takeItem(o *owner, it Item, r *Request) (next Item, busy, passing bool) {
	if it.Key.ofRows() {
		intention := OnAllRows(it.Key.Relation, it.Mode.intention())
		if !t.take(o, intention, r.Wait == Block) {
			return intention, true, t.locks[intention.Key].heldByOthers(o)&conflicts[intention.Mode]&rowModes == 0
		}
		if next, found := t.detour(o, it); found {
			return next, true, false
		}
	}
	// PostgreSQL 15 refuses NOWAIT where others wait for a table, even if this owner is whom they wait for.
	if l := t.locks[it.Key]; r.Wait == Fail && !r.Jumps && it.Key.Scope == WholeTable && l != nil && !l.heldBy(o, it.Mode) && awaitedAgainst(l.queue, it.Mode) {
		return it, true, false
	}
	// As in PostgreSQL, a row that can be shared with its holders is, whoever waits for it.
	return it, !t.take(o, it, it.Key.Scope != OneRow), false
}

// take takes a lock unless others hold it or, if the request is fair, wait for it.
func (t *Table) take(o *owner, it Item, fair bool) bool {
	l := t.lock(it.Key)
	if l.heldByOthers(o)&conflicts[it.Mode] != 0 && !(t.mayInherit(o, l) && (l.heldBy(o, it.Mode) || t.onlyHeirsWait(l))) {
		return false
	}
	if fair && awaitedAgainst(l.queue[:l.placeFor(o, it.Mode)], it.Mode) {
		return false
	}
	t.hold(l, o, it.Mode)
	return true
}

// lock finds the lock of a key, or makes it.
func (t *Table) lock(key Key) *lock {
	l := t.find(key)
	if l == nil {
		t.sweepSome(1)
		l = &lock{key: key}
		if t.locks[key] = l; key.Scope == RowRange {
			t.ranges[key.Relation] = append(t.ranges[key.Relation], l)
		}
	}
	return l
}

func (l *lock) holding(o *owner) int {
	return slices.IndexFunc(l.holders, func(h holding) bool { return h.owner == o })
}

func (l *lock) heldBy(o *owner, m Mode) bool {
	at := l.holding(o)
	return at >= 0 && l.holders[at].modes&m.bit() != 0
}

// awaitedAgainst tells whether one of some waiters wants a mode that excludes another.
func awaitedAgainst(queue []*waiter, m Mode) bool {
	return slices.ContainsFunc(queue, func(w *waiter) bool { return w.mode.Excludes(m) })
}

// placeFor returns where an owner joins the queue for a mode. One that holds the lock already goes first. For a table it goes only before the first
// waiter whom it holds up, as in PostgreSQL: transactions that read and then write would otherwise starve CREATE INDEX.
func (l *lock) placeFor(o *owner, m Mode) int {
	if len(l.queue) == 0 || o.holds[l.key] == nil {
		return len(l.queue)
	}
	held := l.holders[l.holding(o)].modes
	if l.key.Scope != WholeTable || m > AccessExclusive || held&m.bit() != 0 {
		return 0
	} else if at := slices.IndexFunc(l.queue, func(w *waiter) bool { return held&conflicts[w.mode] != 0 }); at >= 0 {
		return at
	}
	return len(l.queue)
}

// heldByOthers returns the modes in which others than o hold the lock.
func (l *lock) heldByOthers(o *owner) (held modeSet) {
	for _, h := range l.holders {
		if h.owner != o {
			held |= h.modes
		}
	}
	return held
}

func (t *Table) hold(l *lock, o *owner, m Mode) {
	if at := l.holding(o); at >= 0 {
		l.holders[at].modes |= m.bit()
	} else {
		l.holders, o.holds[l.key] = append(l.holders, holding{o, m.bit()}), l
	}
	if m == SIRead && o.lapse == nil {
		o.lapse = time.AfterFunc(ReadsHeld, func() {
			t.mu.Lock()
			defer t.mu.Unlock()
			t.lapse(o)
		})
	}
}

// lapse ends the SIRead locks of an owner.
func (t *Table) lapse(o *owner) {
	if o.lapse == nil {
		return
	}
	o.lapse.Stop()
	o.lapse = nil
	for _, l := range o.holds {
		t.letGo(l, o, SIRead.bit())
	}
}

// enqueue has an owner wait for a lock. It returns nil where the wait would never end.
func (t *Table) enqueue(o *owner, it Item, g *Grant) *waiter {
	l := t.locks[it.Key]
	w := &waiter{owner: o, lock: l, mode: it.Mode, grant: g, over: make(chan struct{})}
	l.queue, o.waiter = slices.Insert(l.queue, l.placeFor(o, it.Mode), w), w
	if t.deadlocked(o) {
		t.dequeue(w)
		return nil
	}
	return w
}

// dequeue ends a wait that has not ended yet. There may be none.
func (t *Table) dequeue(w *waiter) {
	if w == nil || w.owner.waiter != w {
		return
	}
	w.lock.queue = slices.DeleteFunc(w.lock.queue, func(other *waiter) bool { return other == w })
	w.owner.waiter = nil
	close(w.over)
	t.wake(w.lock)
}

// wake grants a lock to each waiter whom neither a holder nor a waiter before it excludes, and
// forgets a lock that nobody wants.
func (t *Table) wake(l *lock) {
	var ahead modeSet
	heirsWait := false // Somebody who wants no offer has come first.
	l.queue = slices.DeleteFunc(l.queue, func(w *waiter) bool {
		if (ahead|l.heldByOthers(w.owner))&conflicts[w.mode] != 0 && (heirsWait || !t.mayInherit(w.owner, l)) {
			if l.key.Scope != OneRow {
				ahead |= w.mode.bit()
			}
			heirsWait = heirsWait || !t.wantsOffer(w.owner, l.key)
			return false
		}
		t.hold(l, w.owner, w.mode)
		w.owner.waiter = nil
		close(w.over)
		return true
	})
	if len(l.holders)+len(l.queue) == 0 {
		if delete(t.locks, l.key); l.key.Scope == RowRange {
			t.forgetRange(l)
		}
	}
}

// letGo takes some modes of a lock from an owner, and returns those of them that it had.
func (t *Table) letGo(l *lock, o *owner, gone modeSet) modeSet {
	at := l.holding(o)
	if gone &= l.holders[at].modes; gone == 0 {
		return 0
	}
	if gone&Claims.bit() != 0 {
		o.forgetClaim(l)
	}
	if l.holders[at].modes &^= gone; l.holders[at].modes == 0 {
		l.holders = slices.Delete(l.holders, at, at+1)
		delete(o.holds, l.key)
	}
	t.wake(l)
	return gone
}

// Adopt gives owners the locks that their nodes say they hold, whoever else has them.
func (t *Table) Adopt(list []Held) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, h := range list {
		o := t.owner(h.Owner)
		if o == nil {
			continue
		}
		if h.Item.Key.ofRows() {
			t.hold(t.lock(h.Item.Key.allRows()), o, h.Item.Mode.intention())
		}
		t.hold(t.lock(h.Item.Key), o, h.Item.Mode)
		o.adopted = o.adopted || h.Item.Mode == ForNoKeyUpdate
		t.noteClaim(o, h.Item)
		for g := range h.Item.closes {
			o.gates[g] = struct{}{}
		}
	}
}

// Undo gives up some locks of an owner, which goes on. It also gives up the request that the owner
// has made last, whether that waits or is still on its way: request is its number, 0 for none.
func (t *Table) Undo(name Owner, request uint64, items []Item) {
	t.mu.Lock()
	defer t.mu.Unlock()
	o := t.owner(name)
	if o == nil {
		return
	}
	if request > o.gaveUp {
		o.gaveUp = request
		t.abandon(o)
	}
	for _, it := range items {
		for _, held := range append(o.detours[it], it) {
			if l := o.holds[held.Key]; l != nil {
				t.letGo(l, o, held.Mode.bit())
			}
		}
		delete(o.detours, it)
	}
}

func (t *Table) abandon(o *owner) {
	o.request = nil
	t.dequeue(o.waiter)
}

// Release gives up all locks of an owner, whose transaction was committed at
// index; 0 means that it was not. It gets no others.
func (t *Table) Release(name Owner, index raftlog.Index) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.ended.put(name, struct{}{})
	if o := t.owners[name]; o != nil {
		t.release(o, index)
	}
}

// ReleaseAll gives up the locks of the owners that are gone. Those that were committed were so at
// index at the latest. Should one turn out to live, it may lock again.
func (t *Table) ReleaseAll(gone func(Owner) bool, index raftlog.Index) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for name, o := range t.owners {
		if gone(name) {
			t.release(o, index)
		}
	}
}

func (t *Table) release(o *owner, index raftlog.Index) {
	t.abandon(o)
	t.lapse(o)
	o.ended, o.committed = true, index
	for key := range o.holds {
		if key.Scope == Leaving && index != 0 && key.Row == anyRow {
			t.tellManyMoved(o, key.Relation)
		} else if key.Scope == Leaving && index != 0 {
			t.tellMoved(Key{Relation: key.Relation, Scope: OneRow, Row: key.Row})
		}
	}
	if len(o.claims) > sweptAtOnce {
		t.history.forgotten = max(t.history.forgotten, index)
	} else {
		for group := range o.claims {
			t.history.note(group, Claims.bit(), index)
		}
	}
	many := len(o.holds) > sweptAtOnce
	for key, l := range o.holds {
		if many && (key.Scope == OneRow || key.Scope == Claimed) && len(l.queue) == 0 {
			t.lingering = append(t.lingering, l)
		} else {
			t.sweep(l)
		}
	}
	delete(t.owners, o.Owner)
}

// tellMoved tells those who wait for a row that it is in another partition.
func (t *Table) tellMoved(row Key) {
	if l := t.locks[row]; l != nil {
		for _, w := range l.queue {
			w.moved = true
		}
	}
}

// tellManyMoved is tellMoved for all who wait for the rows that an owner has of a table.
func (t *Table) tellManyMoved(o *owner, relation uint32) {
	for _, other := range t.owners { // in any order: each for itself
		if w := other.waiter; w != nil && w.lock.key.Relation == relation && o.holds[w.lock.key] != nil {
			w.moved = w.moved || w.lock.key.ofRows() || w.lock.key.Scope == AllRows
		}
	}
}

// Nodes returns the nodes of all owners.
func (t *Table) Nodes() (nodes []string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for name := range t.owners {
		if !slices.Contains(nodes, name.Node) {
			nodes = append(nodes, name.Node)
		}
	}
	return nodes
}

// neededGates returns the gates that must stay closed for the owners.
func (t *Table) neededGates() map[gate]struct{} {
	t.mu.Lock()
	defer t.mu.Unlock()
	needed := map[gate]struct{}{}
	for _, o := range t.owners {
		for g := range o.gates {
			needed[g] = struct{}{}
		}
	}
	return needed
}

// listMax bounds the locks that pg_locks shows of one node or of the leader.
const listMax = 1 << 16

// List returns the locks and waits that pg_locks shows, in no order, of many only the first.
func (t *Table) List() (list []Held) {
	t.mu.Lock()
	defer t.mu.Unlock()
	add := func(o *owner, it Item, granted bool) {
		if it.Key = it.Key.widened(); it.shown() && !o.ended && len(list) < listMax {
			list = append(list, Held{o.Owner, it, granted})
		}
	}
	for _, o := range t.owners {
		if w := o.waiter; w != nil && w.mode >= intendKeyShare {
			add(o, Item{Key: w.lock.key, Mode: w.mode - intendKeyShare}, false)
		} else if w != nil && w.mode == AwaitChange {
			add(o, OnRow(w.lock.key.Relation, w.lock.key.Row, ForShare), false)
		} else if w != nil {
			add(o, Item{Key: w.lock.key, Mode: w.mode}, false)
		}
	}
	for key, l := range t.locks {
		for _, h := range l.holders {
			for m := range h.modes.all {
				add(h.owner, Item{Key: key, Mode: m}, true)
			}
		}
	}
	return list
}

// shown tells whether pg_locks has a row for the lock.
func (it Item) shown() bool { return it.Mode.String() != "" && it.Key.Scope < Turn }
