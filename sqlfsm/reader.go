package sqlfsm

import (
	"context"
	"fmt"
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

	lease  lease
	own    *connection
	parked *sqlite.Snapshot // takes the place of own (park.go)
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
// depends on the schema compares Store.SchemaVersion before its statement
// pins a state, and afterwards.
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
	if r.parked != nil {
		r.parked = nil
		r.lease.store.readers.finishParked(&r.lease)
	}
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
	anchor     *anchor // holds the state of a parked reader, until the lease ends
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
