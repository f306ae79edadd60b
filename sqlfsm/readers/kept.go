package readers

import (
	"context"
	"sync/atomic"
)

// To begin and to end a read transaction is a fifteenth of a statement by key. So a connection that is used again while nothing has been
// applied keeps its own, also while it is idle. The writer and a truncating checkpoint end these before they begin: they hold up neither.

// calm numbers the times in which the file does not change.
type calm struct {
	now  atomic.Uint64 // 0 while it may
	last uint64        // guarded by Pool.mu
}

// LendNewest is Lend for one statement, which begins at once.
func (p *Pool) LendNewest(ctx context.Context, r *Reader) (err error) {
	if err := p.borrow(ctx, r); err != nil {
		return err
	}
	own, now := r.own, p.calm.now.Load()
	switch r.lease.keeps = now != 0 && now == own.calm; {
	case !r.lease.keeps:
		own.calm, err = now, own.conn.Rollback()
	case !own.conn.InTransaction():
		err = own.conn.BeginRead()
	}
	return r.releaseFor(err)
}

// LendPinned is Lend with a transaction on the newest state.
func (p *Pool) LendPinned(ctx context.Context, r *Reader) (err error) {
	if err := p.borrow(ctx, r); err != nil {
		return err
	}
	own, now := r.own, p.calm.now.Load()
	if r.lease.keeps = now != 0; now == 0 || now != own.calm {
		own.calm, err = now, own.conn.Rollback()
	}
	if err == nil && !own.conn.InTransaction() {
		err = own.conn.BeginRead()
	}
	return r.releaseFor(err)
}

// Stir ends a calm, and the transactions of idle connections.
func (p *Pool) Stir() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.calm.now.Store(0)
	for _, own := range p.idle.items {
		_ = own.conn.Rollback() // who takes it next tries again
	}
}

// Settle begins a calm.
func (p *Pool) Settle() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.calm.last++
	p.calm.now.Store(p.calm.last)
}
