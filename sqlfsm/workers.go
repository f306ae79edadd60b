package sqlfsm

import (
	"context"
	"runtime"
	"time"

	"polyreme/sqlfsm/sqlite"
)

// The workers of parallel queries are readers that take no turns (turns.go): their leader does that for them, and gives them
// work only while it has its turn.

// workers counts those of all databases. There are no more than processors.
var workers quota

// atOnce is a context for a lease that must not wait.
var atOnce = func() context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return ctx
}()

// Worker leases a connection on the state that a reader's connection has. It returns nil if none can be had at once, and for the
// connection of a workspace, whose changes no other can see.
func (s *Store) Worker(leader *sqlite.Conn) *Reader {
	if s.Crowded() || !workers.take(int32(runtime.GOMAXPROCS(0))) {
		return nil
	}
	r, err := s.Lease(atOnce)
	if err != nil {
		workers.giveBack()
		return nil
	}
	s.hired.Add(1)
	r.own.cache.serve()
	if !s.readers.follow(&r.lease, leader) || r.Conn.BeginReadAt(leader) != nil { // the second fails during a checkpoint
		r.Release()
		return nil
	}
	return r
}

// follow makes a lease as old as that of a reader's connection. It reports whether that reader has the same file.
func (p *pool) follow(l *lease, leader *sqlite.Conn) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	for other := range p.leases { // in any order: at most one has the connection
		if other.conn == leader {
			l.began = other.began
			return other.cause == nil && other.generation == l.generation
		}
	}
	return false
}

// quietTime is how long nobody else must have used a database before a query takes the processor that is left to the others.
const quietTime = 50 * time.Millisecond

// Processors tells a parallel query how many of its workers may be busy. It belongs to the leader's goroutine.
type Processors struct {
	store *Store
	used  uint64    // groups applied and connections leased, but for workers
	until time.Time // others count as active
}

// Processors returns one for a query that begins.
func (s *Store) Processors() *Processors { return &Processors{store: s, used: s.uses()} }

func (s *Store) uses() uint64 { return s.groups.Load() + s.readers.leased() - s.hired.Load() }

// Count returns the processors that no other long statement has. That includes the last one only while the database is quiet.
func (p *Processors) Count() int {
	now := time.Now()
	if used := p.store.uses(); used != p.used {
		p.used, p.until = used, now.Add(quietTime)
	}
	free, others := p.store.turns.free(now)
	if !others && now.After(p.until) {
		free++
	}
	return max(free, 1)
}
