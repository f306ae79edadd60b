package readers

import (
	"context"

	"polyreme/sqlfsm/sqlite"
)

// Parked readers
//
// A connection takes about a megabyte and two files, and a transaction that waits for its client needs only its snapshot. That snapshot lasts as long as
// some connection holds its read lock, and a WAL has just five of these. So the first reader that is parked with a lock leaves its connection behind to
// hold that lock, and the later ones give theirs back to the pool.

// anchor is a connection that holds a read lock for parked readers. Pool.mu guards its fields.
type anchor struct {
	readLock
	own   *connection
	users int
}

// readLock names one of the read locks of one file.
type readLock struct {
	generation uint64
	number     int
}

// Park gives the connection back and keeps the state. No statement may be running. Conn and Env are nil until Resume.
func (r *Reader) Park() {
	if r.own == nil {
		return
	}
	snapshot, pinned := r.Conn.Snapshot()
	if !pinned {
		return
	}
	p, own := r.lease.pool, r.own
	r.parked, r.own, r.Conn, r.Env = &snapshot, nil, nil, nil
	r.lease.keeps = false // Its next connection may be of a later calm.
	own.endUse()
	spare, moored := p.moor(&r.lease, own, snapshot.Lock)
	if spare != nil {
		p.shelve(spare, r.lease.generation, false)
	}
	if !moored {
		p.Finished(&r.lease)
	}
	<-p.slots
}

// moor gives a lease the anchor of a lock that its connection holds, unless the lease has been ended. It returns the connection that is not needed for that, if any.
func (p *Pool) moor(l *Lease, own *connection, number int) (spare *connection, moored bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if l.end = nil; l.cause != nil {
		return own, false
	}
	lock := readLock{l.generation, number}
	if p.anchors[lock] == nil {
		p.anchors[lock] = &anchor{readLock: lock}
	}
	l.anchor = p.anchors[lock]
	l.anchor.users++
	if l.anchor.own == nil || l.anchor.own.favoured { // A large cache is of more use in the pool.
		l.anchor.own, own = own, l.anchor.own
	}
	return own, true
}

// Resume gives a parked reader a connection on its state, and leaves any other reader as it is. After an error the reader is still parked.
func (r *Reader) Resume(ctx context.Context) error {
	if r.parked == nil {
		return nil
	}
	p := r.lease.pool
	if err := takeToken(ctx, p.slots); err != nil {
		return err
	}
	own, err := p.rejoin(ctx, &r.lease, *r.parked)
	if err != nil {
		<-p.slots
		return r.Err(err)
	}
	r.parked, r.own, r.Conn, r.Env = nil, own, own.conn, own.env
	p.Started(&r.lease, own.conn.Interrupt)
	p.unmoor(&r.lease)
	return nil
}

// rejoin returns a connection on the snapshot of a parked lease.
func (p *Pool) rejoin(ctx context.Context, l *Lease, snapshot sqlite.Snapshot) (_ *connection, err error) {
	p.mu.Lock()
	if err := p.endedLocked(l); err != nil {
		p.mu.Unlock()
		return nil, err
	}
	anchor := l.anchor
	if anchor.users == 1 && anchor.own.conn.LastSaw(snapshot) { // The reader gets its own connection back.
		delete(p.anchors, anchor.readLock)
		l.anchor = nil
		p.mu.Unlock()
		return anchor.own, nil
	}
	own := p.takeForLocked(snapshot)
	anchor.users++ // The lock must last, even if the lease is ended meanwhile.
	p.mu.Unlock()
	defer p.dropAnchor(anchor)
	if own == nil {
		if own, err = p.grow(ctx, l, func() *connection { return p.takeForLocked(snapshot) }); err != nil {
			return nil, err
		}
	}
	if err := own.conn.BeginReadAt(snapshot); err != nil {
		p.closeReader(own)
		return nil, err
	}
	return own, nil
}

// takeForLocked returns the idle connection that loses least by joining a snapshot. It returns nil rather than empty a favoured cache, or take a schema back.
func (p *Pool) takeForLocked(s sqlite.Snapshot) *connection {
	own, ok := p.idle.take(func(c *connection) bool { return c.conn.LastSaw(s) })
	if !ok {
		own, ok = p.idle.take(func(c *connection) bool { return !c.favoured && c.conn.SchemaLead(s) == 0 })
	}
	if !ok {
		own, _ = p.idle.take(func(c *connection) bool {
			return !c.favoured && (c.conn.SchemaLead(s) < 0 || len(p.idle.items) > idleSchemasMax)
		})
	}
	return own
}

// idleSchemasMax is how many connections may be idle before one of them has to take its schema back after all.
const idleSchemasMax = 32

// finishParked ends the lease of a parked reader. It is idempotent.
func (p *Pool) finishParked(l *Lease) {
	p.unmoor(l)
	p.Finished(l)
}

// unmoor takes the anchor from a lease, if it has one.
func (p *Pool) unmoor(l *Lease) {
	p.mu.Lock()
	anchor := l.anchor
	l.anchor = nil
	p.mu.Unlock()
	if anchor != nil {
		p.dropAnchor(anchor)
	}
}

// dropAnchor ends one use of an anchor. The last one releases its lock.
func (p *Pool) dropAnchor(a *anchor) {
	p.mu.Lock()
	a.users--
	last := a.users == 0
	if last {
		delete(p.anchors, a.readLock)
	}
	p.mu.Unlock()
	if last {
		p.shelve(a.own, a.generation, false)
	}
}
