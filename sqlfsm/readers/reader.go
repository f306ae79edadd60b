package readers

import (
	"context"
	"time"

	"polyreme/pgsql/builtin"
	"polyreme/pgwire/pgerr"
	"polyreme/sqlfsm/sqlite"
)

// Reader is a leased connection that sees one committed state. It belongs to
// one goroutine at a time; give it back with Release.
type Reader struct {
	Conn *sqlite.Conn
	Env  *builtin.Env

	lease  Lease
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

// Lend gives a new Reader a connection without a transaction. While all connections are leased it waits until ctx ends, and for leaseWait at most.
func (p *Pool) Lend(ctx context.Context, r *Reader) error {
	if err := p.borrow(ctx, r); err != nil {
		return err
	}
	return r.releaseFor(r.Conn.Rollback())
}

// Crowded tells whether there are more leases than half of the clients: who can do without one should not keep it.
func (p *Pool) Crowded() bool { return 2*len(p.slots) > p.config.Clients }

// releaseFor gives the reader back if there is an error.
func (r *Reader) releaseFor(err error) error {
	if err = r.Err(err); err != nil {
		r.lease.keeps = false
		r.Release()
	}
	return err
}

// borrow leases a connection as it is, perhaps with a transaction (kept.go).
func (p *Pool) borrow(ctx context.Context, r *Reader) error {
	own, err := p.take(ctx, &r.lease)
	if err != nil {
		return err
	}
	r.own, r.Conn, r.Env = own, own.conn, own.env
	p.Started(&r.lease, own.conn.Interrupt)
	return nil
}

// Err returns err, or what the client is to be told instead when the lease was
// ended from outside.
func (r *Reader) Err(err error) error { return r.lease.Err(err) }

// Ended is closed when the lease is ended from outside: the connection answers
// no more statements, and should be released at once.
func (r *Reader) Ended() <-chan struct{} { return r.lease.ended }

// Release gives the connection back. Statements must have been released. It is
// idempotent.
func (r *Reader) Release() {
	if r.parked != nil {
		r.parked = nil
		r.lease.pool.finishParked(&r.lease)
	}
	if r.own == nil {
		return
	}
	own := r.own
	r.own, r.Conn = nil, nil
	r.lease.pool.giveBack(own, &r.lease)
}

// Lease is the right to use a connection, and to pin a state with it.
type Lease struct {
	// Stream tells that the lease sends a snapshot to another node, and so is not bound by age.
	Stream bool

	pool       *Pool
	anchor     *anchor // holds the state of a parked reader, until the lease ends
	began      time.Time
	generation uint64
	keeps      bool          // its transaction may stay for the next
	end        func()        // interrupts the connection; does not wait
	ended      chan struct{} // closed when the lease was ended from outside
	cause      error         // why; set before ended is closed
}

// Began is when the state of the lease was taken.
func (l *Lease) Began() time.Time { return l.began }

// Err returns err, or the cause in its place if the lease was ended from outside.
func (l *Lease) Err(err error) error {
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
	ErrSnapshotTooOld = pgerr.New(pgerr.SnapshotTooOld, "snapshot too old").
				WithHint("The statement or transaction kept old data alive for too long.")
	ErrReplaced = pgerr.New(pgerr.CannotConnectNow, "the database of this node was replaced by a newer state").
			WithHint("Try again.")
)
