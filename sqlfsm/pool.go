package sqlfsm

import (
	"context"
	"errors"
	"sync"
	"time"

	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// pool hands out read connections. Leases without a connection of the pool
// (workspaces) are registered in it too, so that they can be ended.
type pool struct {
	store    *Store
	slots    chan struct{} // one for each lease of a read connection
	opening  chan struct{} // holds a token while a read connection is being opened
	calm     calm
	favoured quota // of its readers

	mu         sync.Mutex // guards what follows
	idle       idleStack[*connection]
	views      idleStack[*view]
	leases     map[*lease]struct{}
	anchors    map[readLock]*anchor
	begun      uint64        // leases so far
	generation uint64        // of the file: connections of an older one are closed
	gate       chan struct{} // not nil while no new lease may begin; closed then
	drained    chan struct{} // closed when the last lease ends, if somebody waits
	closed     bool
}

func (p *pool) init(s *Store) {
	p.store = s
	p.slots = make(chan struct{}, leasesPerClient*s.config.Readers)
	p.opening = make(chan struct{}, 1)
	p.leases = make(map[*lease]struct{})
	p.anchors = make(map[readLock]*anchor)
}

// take returns an idle connection or opens one.
func (p *pool) take(ctx context.Context, l *lease) (*connection, error) {
	if err := takeToken(ctx, p.slots); err != nil {
		return nil, err
	}
	own, err := p.admit(ctx, l, true)
	if err == nil && own == nil {
		own, err = p.grow(ctx, l, p.takeIdleLocked)
	}
	if err != nil {
		<-p.slots
		p.finished(l)
		return nil, err
	}
	return own, nil
}

// takeToken waits for room in a channel. Where there is room at once, it does not look at ctx.
func takeToken(ctx context.Context, tokens chan<- struct{}) error {
	select {
	case tokens <- struct{}{}:
		return nil
	default:
	}
	select {
	case tokens <- struct{}{}:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-time.After(leaseWait):
		return errNoReader
	}
}

// grow opens a connection, unless one has come back by the caller's turn. A connection takes about a megabyte, and opening it takes longer than most
// statements do. So a burst of clients shares a few, and does not get one each.
func (p *pool) grow(ctx context.Context, l *lease, takeLocked func() *connection) (*connection, error) {
	if err := takeToken(ctx, p.opening); err != nil {
		return nil, err
	}
	defer func() { <-p.opening }()
	p.mu.Lock()
	var own *connection
	err := p.endedLocked(l)
	if err == nil {
		own = takeLocked()
	}
	p.mu.Unlock()
	if own != nil || err != nil {
		return own, err
	}
	return p.openReader()
}

// admit begins a lease, with an idle connection if one is wanted and there.
func (p *pool) admit(ctx context.Context, l *lease, want bool) (*connection, error) {
	for {
		p.mu.Lock()
		if p.closed {
			p.mu.Unlock()
			return nil, ErrClosed
		}
		if errors.Is(p.store.Fault(), raftlog.ErrDamaged) {
			p.mu.Unlock()
			return nil, errDamagedReader
		}
		if gate := p.gate; gate != nil {
			p.mu.Unlock()
			select {
			case <-gate:
				continue
			case <-ctx.Done():
				return nil, context.Cause(ctx)
			}
		}
		l.store, l.began, l.generation = p.store, time.Now(), p.generation
		l.ended = make(chan struct{})
		p.leases[l] = struct{}{}
		p.begun++
		var own *connection
		if want {
			own = p.takeIdleLocked()
		}
		p.mu.Unlock()
		return own, nil
	}
}

// started makes a lease endable. One that was ended already is interrupted now.
func (p *pool) started(l *lease, end func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	l.end = end
	if l.cause != nil {
		end()
	}
}

// endedLocked returns why a lease is over, or nil. While it lasts, the connections of the pool have its file.
func (p *pool) endedLocked(l *lease) error {
	if l.cause == nil && l.generation != p.generation {
		return errReplaced
	}
	return l.cause
}

// finished ends a lease from inside.
func (p *pool) finished(l *lease) (current bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.leases, l)
	if len(p.leases) == 0 && p.drained != nil {
		close(p.drained)
		p.drained = nil
	}
	return !p.closed && l.generation == p.generation
}

// giveBack takes a read connection back, and ends its lease.
func (p *pool) giveBack(own *connection, l *lease) {
	own.endUse()
	if !l.keeps {
		_ = own.conn.Rollback() // A truncation may follow the end of the lease at once. shelve meets an error again.
	}
	p.finished(l)
	p.shelve(own, l.generation, l.keeps)
	<-p.slots
}

// endUse takes from a read connection all that belongs to its last user, except for the transaction.
func (c *connection) endUse() {
	c.turn.end()
	c.cache.dismiss()
	c.conn.SpillTo(nil)
	c.env.Catalog, c.env.Session, c.env.Sequences, c.env.Clock = nil, nil, nil, nil
	c.env.Transactions, c.env.Notifier = nil, nil
}

// shelve makes a connection idle that no lease can interrupt any more, or closes it. keeps tells that its transaction may stay (kept.go).
func (p *pool) shelve(own *connection, generation uint64, keeps bool) {
	own.conn.ClearInterrupt()
	var err error
	if !keeps {
		err = own.conn.Rollback()
	}
	p.mu.Lock()
	if keeps && own.calm != p.calm.now.Load() {
		err = own.conn.Rollback()
	}
	usable := !p.closed && generation == p.generation && err == nil
	if usable {
		p.idle.put(own)
	}
	p.mu.Unlock()
	if !usable {
		p.closeReader(own)
	}
}

// closeQuietly closes a connection that read only.
func (s *Store) closeQuietly(conn *sqlite.Conn) {
	if err := conn.Close(); err != nil {
		s.log.Warn("read connection did not close cleanly", "error", err)
	}
}

// endWhere ends the leases that pick chooses, with cause. Those of parked readers give up their states at once.
func (p *pool) endWhere(cause error, pick func(l *lease) bool) int {
	p.mu.Lock()
	n, parked := 0, []*lease(nil)
	for l := range p.leases { // in any order: all that are picked end
		if l.cause != nil || !pick(l) {
			continue
		}
		l.cause = cause
		close(l.ended)
		if l.end != nil {
			l.end() // sets a flag; under the mutex, so that the lease is still held
		} else if l.anchor != nil {
			parked = append(parked, l)
		}
		n++
	}
	p.mu.Unlock()
	for _, l := range parked {
		p.finishParked(l)
	}
	return n
}

// oldest returns when the oldest lease that was not ended began; zero without
// one.
func (p *pool) oldest() time.Time {
	p.mu.Lock()
	defer p.mu.Unlock()
	var began time.Time
	for l := range p.leases { // in any order: the oldest counts
		if l.cause == nil && (began.IsZero() || l.began.Before(began)) {
			began = l.began
		}
	}
	return began
}

// pause lets no new lease begin, until resume, and returns a channel that is
// closed when none is left.
func (p *pool) pause() <-chan struct{} {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.gate == nil {
		p.gate = make(chan struct{})
	}
	if p.drained == nil {
		p.drained = make(chan struct{})
	}
	drained := p.drained
	if len(p.leases) == 0 {
		close(drained)
		p.drained = nil
	}
	return drained
}

func (p *pool) resume() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.gate != nil {
		close(p.gate)
		p.gate = nil
	}
}

// retire ends all leases and closes all idle connections: the file is going to
// be another one. Leases still held go on reading the old file, which lives
// until they are released.
func (p *pool) retire(cause error) {
	p.mu.Lock()
	p.generation++
	idle, views := p.idle.drain(), p.views.drain()
	p.mu.Unlock()
	p.endWhere(cause, func(*lease) bool { return true })
	p.opening <- struct{}{} // A connection that is being opened must find the old file whole.
	<-p.opening
	p.discard(idle, views)
}

// trim closes the connections that were idle since the last time, and shrinks the caches of the others.
func (p *pool) trim() {
	p.mu.Lock()
	idle, views := p.idle.trim(), p.views.trim()
	for _, own := range p.idle.items {
		own.cache.look()
	}
	for _, a := range p.anchors { // in any order: each for itself
		a.own.cache.look()
	}
	p.mu.Unlock()
	p.discard(idle, views)
}

func (p *pool) discard(idle []*connection, views []*view) {
	for _, own := range idle {
		p.closeReader(own)
	}
	for _, v := range views {
		p.store.closeView(v)
	}
}

// close ends all leases and lets no new one begin.
func (p *pool) close() {
	p.mu.Lock()
	p.closed = true
	p.mu.Unlock()
	p.retire(pgerr.New(pgerr.AdminShutdown, "terminating connection due to administrator command"))
	p.resume()
}
