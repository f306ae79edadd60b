package sqlfsm

import (
	"context"

	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// Clone leases another connection on the state of the reader. Several goroutines may clone a reader that nobody
// else uses meanwhile.
func (r *Reader) Clone(ctx context.Context) (*Reader, error) {
	return r.lease.share(ctx, r.Conn, r.Index)
}

// share leases a connection on the state that conn pins under the lease, and that has an index. The state is no younger for that.
func (l *lease) share(ctx context.Context, conn *sqlite.Conn, index raftlog.Index) (*Reader, error) {
	s := l.store
	r, err := s.Lease(ctx)
	if err != nil {
		return nil, err
	}
	s.readers.mu.Lock()
	r.lease.began, err = l.began, l.cause // after a cause, the file may be another one
	s.readers.mu.Unlock()
	if err == nil {
		err = s.checkpoint.do(func() error { return r.Conn.BeginReadAt(conn) }) // between two checkpoints
	}
	if err == nil {
		r.Index = index
		_, r.Schema, err = s.version(r.Conn)
	}
	return r.unless(err)
}
