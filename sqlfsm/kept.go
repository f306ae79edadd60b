package sqlfsm

import (
	"context"
	"sync/atomic"
)

// To begin and to end a read transaction is a fifteenth of a select by key. So a connection that is used again while nothing has been
// applied keeps its own, also while it is idle. The writer and a truncating checkpoint end these before they begin: they hold up neither.

// calm numbers the times in which the file does not change.
type calm struct {
	now  atomic.Uint64 // 0 while it may
	last uint64        // guarded by pool.mu
}

// Newest is Lease for one statement, which begins at once.
func (s *Store) Newest(ctx context.Context) (*Reader, error) {
	r, err := s.borrow(ctx)
	if err != nil {
		return nil, err
	}
	own, now := r.own, s.readers.calm.now.Load()
	switch r.lease.keeps = now != 0 && now == own.calm; {
	case !r.lease.keeps:
		own.calm, err = now, own.conn.Rollback()
	case !own.conn.InTransaction():
		err = own.conn.BeginRead()
	}
	return r.unless(err)
}

// stir ends a calm, and the transactions of idle connections.
func (p *pool) stir() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.calm.now.Store(0)
	for _, own := range p.idle.items {
		_ = own.conn.Rollback() // who takes it next tries again
	}
}

// settle begins a calm.
func (p *pool) settle() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.calm.last++
	p.calm.now.Store(p.calm.last)
}
