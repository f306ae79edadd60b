package sqlfsm

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"polyreme/pgsql/builtin"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// Reader is a leased connection that sees one committed state. It belongs to
// one goroutine at a time; give it back with Release.
type Reader struct {
	Conn   *sqlite.Conn
	Env    *builtin.Env
	Index  raftlog.Index         // the last entry in the state
	Schema raftlog.SchemaVersion // the schema's version in it

	lease lease
	own   *connection
}

const (
	// leasesPerClient lets each client keep a snapshot or an open query, and look at the newest state besides: to load the catalog, or to
	// see what has become of a row. Such a look waits for nobody who waits in turn.
	leasesPerClient = 2
	// leaseWait bounds the wait for a lease. Functions that queries call may have taken all leases, and each may wait for one more.
	leaseWait = 10 * time.Second
)

var errNoReader = pgerr.New(pgerr.TooManyConnections, "too many queries are open on this node").
	WithHint("Close cursors and end idle transactions, or raise the node's limit of open files.")

// Reader leases a connection and pins the state as it is now. While all connections
// are leased it waits until ctx ends, and for leaseWait at most.
func (s *Store) Reader(ctx context.Context) (*Reader, error) {
	r, err := s.Lease(ctx)
	if err != nil {
		return nil, err
	}
	if err := r.Renew(); err != nil {
		r.Release()
		return nil, fmt.Errorf("pin snapshot: %w", err)
	}
	return r, nil
}

// Read gives look a Reader's connection, which the end of ctx interrupts.
func (s *Store) Read(ctx context.Context, look func(*sqlite.Conn) error) error {
	r, err := s.Reader(ctx)
	if err != nil {
		return err
	}
	defer r.Release()
	var w sqlite.Watcher
	defer w.Forget()
	w.Begin(ctx, r.Conn)
	defer w.End()
	return r.Err(look(r.Conn))
}

// Lease leases a connection without pinning a state: each statement on it sees
// the newest state as it begins. Index and Schema are not set. A caller that
// depends on the schema compares Store.SchemaVersion before the first step of
// its statement and after it.
func (s *Store) Lease(ctx context.Context) (*Reader, error) {
	r, err := s.borrow(ctx)
	if err != nil {
		return nil, err
	}
	return r.unless(r.Conn.Rollback())
}

// Crowded tells whether there are more leases than half of the clients: who can do without one should not keep it.
func (s *Store) Crowded() bool { return 2*len(s.readers.slots) > s.config.Readers }

// unless gives the reader back if there is an error.
func (r *Reader) unless(err error) (*Reader, error) {
	if err = r.Err(err); err != nil {
		r.lease.keeps = false
		r.Release()
		return nil, err
	}
	return r, nil
}

// borrow leases a connection as it is, perhaps with a transaction (kept.go).
func (s *Store) borrow(ctx context.Context) (*Reader, error) {
	r := &Reader{}
	own, err := s.readers.take(ctx, &r.lease)
	if err != nil {
		return nil, err
	}
	r.own, r.Conn, r.Env = own, own.conn, own.env
	s.readers.started(&r.lease, own.conn.Interrupt)
	return r, nil
}

// Renew lets the pinned state go and pins the newest. No statement may be
// running on the connection.
func (r *Reader) Renew() error {
	if err := r.Conn.Rollback(); err != nil {
		return err
	}
	if err := r.Conn.BeginRead(); err != nil {
		return err
	}
	var err error
	r.Index, r.Schema, err = r.lease.store.version(r.Conn)
	return err
}

// Err returns err, or what the client is to be told instead when the lease was
// ended from outside.
func (r *Reader) Err(err error) error { return r.lease.err(err) }

// Ended is closed when the lease is ended from outside: the connection answers
// no more statements, and should be released at once.
func (r *Reader) Ended() <-chan struct{} { return r.lease.ended }

// Release gives the connection back. Statements must have been released. It is
// idempotent.
func (r *Reader) Release() {
	if r.own == nil {
		return
	}
	own := r.own
	r.own, r.Conn = nil, nil
	r.lease.store.readers.giveBack(own, &r.lease)
}

// lease is the right to use a connection, and to pin a state with it.
type lease struct {
	store      *Store
	began      time.Time
	generation uint64
	keeps      bool          // its transaction may stay for the next
	stream     bool          // sends a snapshot: not bound by age
	end        func()        // interrupts the connection; does not wait
	ended      chan struct{} // closed when the lease was ended from outside
	cause      error         // why; set before ended is closed
}

func (l *lease) err(err error) error {
	if err == nil {
		return nil
	}
	select {
	case <-l.ended:
		return l.cause
	default:
		return err
	}
}

// The causes of an ended lease.
var (
	errSnapshotTooOld = pgerr.New(pgerr.SnapshotTooOld, "snapshot too old").
				WithHint("The statement or transaction kept old data alive for too long.")
	errReplaced = pgerr.New(pgerr.CannotConnectNow, "the database of this node was replaced by a newer state").
			WithHint("Try again.")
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
}

// take returns an idle connection or opens one.
func (p *pool) take(ctx context.Context, l *lease) (*connection, error) {
	if err := takeToken(ctx, p.slots); err != nil {
		return nil, err
	}
	own, err := p.admit(ctx, l, true)
	if err == nil && own == nil {
		own, err = p.grow(ctx)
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
func (p *pool) grow(ctx context.Context) (*connection, error) {
	if err := takeToken(ctx, p.opening); err != nil {
		return nil, err
	}
	defer func() { <-p.opening }()
	p.mu.Lock()
	own := p.takeIdleLocked()
	p.mu.Unlock()
	if own != nil {
		return own, nil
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

// giveBack takes a read connection back.
func (p *pool) giveBack(own *connection, l *lease) {
	own.turn.end()
	own.cache.dismiss()
	var err error
	if !l.keeps {
		err = own.conn.Rollback()
	}
	own.conn.SpillTo(nil)
	own.env.Catalog, own.env.Session, own.env.Sequences, own.env.Clock = nil, nil, nil, nil
	own.env.Transactions, own.env.Notifier = nil, nil
	keep := p.finished(l) && err == nil
	own.conn.ClearInterrupt() // nobody can interrupt it any more
	if keep {
		p.mu.Lock()
		if own.calm != p.calm.now.Load() {
			err = own.conn.Rollback()
		}
		if keep = !p.closed && l.generation == p.generation && err == nil; keep {
			p.idle.put(own)
		}
		p.mu.Unlock()
	}
	if !keep {
		p.closeReader(own)
	}
	<-p.slots
}

// closeQuietly closes a connection that read only.
func (s *Store) closeQuietly(conn *sqlite.Conn) {
	if err := conn.Close(); err != nil {
		s.log.Warn("read connection did not close cleanly", "error", err)
	}
}

// endWhere ends the leases that pick chooses, with cause.
func (p *pool) endWhere(cause error, pick func(l *lease) bool) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	n := 0
	for l := range p.leases { // in any order: all that are picked end
		if l.cause != nil || !pick(l) {
			continue
		}
		l.cause = cause
		close(l.ended)
		if l.end != nil {
			l.end() // sets a flag; under the mutex, so that the lease is still held
		}
		n++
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
	p.discard(idle, views)
}

// trim closes the connections that were idle since the last time, and shrinks the caches of the others.
func (p *pool) trim() {
	p.mu.Lock()
	idle, views := p.idle.trim(), p.views.trim()
	for _, own := range p.idle.items {
		own.cache.look()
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
