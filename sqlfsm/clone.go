package sqlfsm

import (
	"context"
	"errors"
)

// Clone leases another connection on the state of the reader, which must not be parked. The state is no younger for that. Several goroutines may
// clone a reader that nobody else uses meanwhile.
func (r *Reader) Clone(ctx context.Context) (*Reader, error) {
	snapshot, pinned := r.Conn.Snapshot()
	if !pinned {
		return nil, r.Err(errors.New("clone a reader: it pins no state"))
	}
	clone, err := r.lease.store.borrow(ctx)
	if err != nil {
		return nil, err
	}
	p := &r.lease.store.readers
	p.mu.Lock()
	clone.lease.began, err = r.lease.began, p.endedLocked(&r.lease)
	p.mu.Unlock()
	if err == nil {
		clone.Index, clone.Schema, err = r.Index, r.Schema, clone.Conn.BeginReadAt(snapshot)
	}
	return clone.unless(err)
}
