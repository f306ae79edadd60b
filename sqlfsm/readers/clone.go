package readers

import (
	"context"
	"errors"
)

// CloneTo gives a new Reader a connection on the state of the reader, which must not be parked. The state is no younger for that. Several goroutines may
// clone a reader that nobody else uses meanwhile.
func (r *Reader) CloneTo(ctx context.Context, clone *Reader) error {
	snapshot, pinned := r.Conn.Snapshot()
	if !pinned {
		return r.Err(errors.New("clone a reader: it pins no state"))
	}
	err := r.lease.pool.borrow(ctx, clone)
	if err != nil {
		return err
	}
	p := r.lease.pool
	p.mu.Lock()
	clone.lease.began, err = r.lease.began, p.endedLocked(&r.lease)
	p.mu.Unlock()
	if err == nil {
		err = clone.Conn.BeginReadAt(snapshot)
	}
	return clone.releaseFor(err)
}
