package readers

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"polyreme/pgsql/builtin"
	"polyreme/pgwire/pgerr"
	"polyreme/sqlfsm/sqlite"
)

// Config is what a Pool needs of the file's owner.
type Config struct {
	// Clients is how many may read at the same time.
	Clients int
	// CacheKiB is the usual page cache of a connection.
	CacheKiB int
	Open     func(sqlite.Config) (*sqlite.Conn, *builtin.Env, error)
	Close    func(*sqlite.Conn)
	// Refusal returns why no lease may begin, or nil.
	Refusal func() error
	// Commits counts those of the writer.
	Commits func() uint64
}

// ErrClosed is returned by a closed Pool.
var ErrClosed = errors.New("database is closed")

// connection is one of the pool's, with the state of its functions.
type connection struct {
	conn     *sqlite.Conn
	env      *builtin.Env
	turn     *turn
	cache    *growing
	favoured bool   // it has a large cache (roomy.go)
	among    *quota // of its cache, or nil for a lean one
	calm     uint64 // in which it was used last (kept.go)
}

// Pool hands out read connections. Its methods may be called from any goroutine.
type Pool struct {
	config          Config
	turns           *turns
	hired           atomic.Uint64 // how many leases were for workers
	slots           chan struct{} // one for each lease of a read connection
	opening         chan struct{} // holds a token while a read connection is being opened
	calm            calm
	favoured, usual quota // of its readers

	mu         sync.Mutex // guards what follows
	idle       idleStack[*connection]
	leases     map[*Lease]struct{}
	anchors    map[readLock]*anchor
	begun      uint64        // leases so far
	generation uint64        // of the file: connections of an older one are closed
	gate       chan struct{} // not nil while no new lease may begin; closed then
	drained    chan struct{} // closed when the last lease ends, if somebody waits
	closed     bool
}

// New returns a pool without connections.
func New(config Config) *Pool {
	return &Pool{
		config: config, turns: newTurns(), slots: make(chan struct{}, leasesPerClient*config.Clients), opening: make(chan struct{}, 1),
		leases: map[*Lease]struct{}{}, anchors: map[readLock]*anchor{},
	}
}

// Stats are the numbers of a pool.
type Stats struct {
	Leases, Idle int
	// Anchors are the connections that hold the snapshots of parked readers.
	Anchors int
	// Work counts one for 1,000 steps of SQLite, or for about a millisecond in functions.
	Work uint64
}

// Stats returns the present ones.
func (p *Pool) Stats() Stats {
	p.mu.Lock()
	defer p.mu.Unlock()
	return Stats{len(p.leases), len(p.idle.items), len(p.anchors), p.turns.paced.Load()}
}

// Admit begins the lease of a connection that is not the pool's. Started and Finished follow.
func (p *Pool) Admit(ctx context.Context, l *Lease) error {
	_, err := p.admit(ctx, l, false)
	return err
}

// take returns an idle connection or opens one.
func (p *Pool) take(ctx context.Context, l *Lease) (*connection, error) {
	if err := takeToken(ctx, p.slots); err != nil {
		return nil, err
	}
	own, err := p.admit(ctx, l, true)
	if err == nil && own == nil {
		own, err = p.grow(ctx, l, p.takeIdleLocked)
	}
	if err != nil {
		<-p.slots
		p.Finished(l)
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
func (p *Pool) grow(ctx context.Context, l *Lease, takeLocked func() *connection) (*connection, error) {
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
func (p *Pool) admit(ctx context.Context, l *Lease, want bool) (*connection, error) {
	for {
		p.mu.Lock()
		if p.closed {
			p.mu.Unlock()
			return nil, ErrClosed
		}
		if err := p.config.Refusal(); err != nil {
			p.mu.Unlock()
			return nil, err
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
		l.pool, l.began, l.generation = p, time.Now(), p.generation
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

// Started makes a lease endable. One that was ended already is interrupted now.
func (p *Pool) Started(l *Lease, end func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	l.end = end
	if l.cause != nil {
		end()
	}
}

// endedLocked returns why a lease is over, or nil. While it lasts, the connections of the pool have its file.
func (p *Pool) endedLocked(l *Lease) error {
	if l.cause == nil && l.generation != p.generation {
		return ErrReplaced
	}
	return l.cause
}

// Finished ends a lease from inside, and tells whether its file is still the pool's.
func (p *Pool) Finished(l *Lease) (current bool) {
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
func (p *Pool) giveBack(own *connection, l *Lease) {
	own.endUse()
	if !l.keeps || p.isPaused() {
		_ = own.conn.Rollback() // A truncation may follow the end of the lease at once. shelve meets an error again.
	}
	p.Finished(l)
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
func (p *Pool) shelve(own *connection, generation uint64, keeps bool) {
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

// EndWhere ends the leases that pick chooses, with cause. Those of parked readers give up their states at once.
func (p *Pool) EndWhere(cause error, pick func(l *Lease) bool) int {
	p.mu.Lock()
	n, parked := 0, []*Lease(nil)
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

// Oldest returns when the oldest lease that was not ended began; zero without
// one.
func (p *Pool) Oldest() time.Time {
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

// Pause lets no new lease begin, until Resume, and returns a channel that is
// closed when none is left.
func (p *Pool) Pause() <-chan struct{} {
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

func (p *Pool) isPaused() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.gate != nil
}

// Resume ends a pause.
func (p *Pool) Resume() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.gate != nil {
		close(p.gate)
		p.gate = nil
	}
}

// Retire ends all leases and closes all idle connections: the file is going to
// be another one. Leases still held go on reading the old file, which lives
// until they are released.
func (p *Pool) Retire(cause error) {
	p.mu.Lock()
	p.generation++
	idle := p.idle.drain()
	p.mu.Unlock()
	p.EndWhere(cause, func(*Lease) bool { return true })
	p.opening <- struct{}{} // A connection that is being opened must find the old file whole.
	<-p.opening
	p.discard(idle)
}

// Trim closes the connections that were idle since the last time, and shrinks the caches of the others.
func (p *Pool) Trim() {
	p.mu.Lock()
	idle := p.idle.trim()
	for _, own := range p.idle.items {
		own.cache.look()
	}
	for _, a := range p.anchors { // in any order: each for itself
		a.own.cache.look()
	}
	p.mu.Unlock()
	p.discard(idle)
}

func (p *Pool) discard(idle []*connection) {
	for _, own := range idle {
		p.closeReader(own)
	}
}

// Close ends all leases and lets no new one begin.
func (p *Pool) Close() {
	p.mu.Lock()
	p.closed = true
	p.mu.Unlock()
	p.Retire(pgerr.New(pgerr.AdminShutdown, "terminating connection due to administrator command"))
	p.Resume()
}

// FileGeneration counts the files that the store has had.
func (p *Pool) FileGeneration() uint64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.generation
}
