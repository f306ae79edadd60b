// Package xactid gives out the transaction ids of a node, and tells what became of any.
//
// An entry of the log draws each id, and the entry of its transaction ends it (package xacts). Readers of an outbox wait for the oldest running id,
// so every other id has to be aborted soon: by its node after a rollback, and by the leader if that node is gone (sweep.go).
package xactid

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/xacts"
)

const (
	// settleLimit bounds each wait of an abort. One that fails is made again by Tend.
	settleLimit = time.Second
	// askLimit bounds the question to the node that gave out an id. A node that
	// does not answer has lost its open transactions to whoever asks for them.
	askLimit = 3 * time.Second
	// readerLimit bounds the wait for a connection by a statement that has one.
	readerLimit = 5 * time.Second
)

// State is what a node says of a transaction id that it gave out.
type State uint8

// The states.
const (
	Ended  State = iota // it ended, or the node has lost it: the log knows, or decides
	Open                // it is in progress
	Unused              // no transaction has it yet
)

// Log orders entries and tells how new a state must be.
type Log interface {
	ProposeWithin(ctx context.Context, e *raftlog.Entry, limit time.Duration) (raftlog.Result, raftlog.Index, error)
	ReadIndex(ctx context.Context) (raftlog.Index, error)
	WaitApplied(ctx context.Context, index raftlog.Index) error
}

// Config configures IDs.
type Config struct {
	Node  string // its id, for ever: transaction ids lead back to it
	Log   Log
	Store *sqlfsm.Store
	Now   func() time.Time
	// Ask asks another node for its State of some ids. A node of release 0.3 takes only one.
	Ask func(ctx context.Context, node string, ids ...int64) ([]State, error)
	// Leader returns the id of the leader, or "" if that must not write.
	Leader func() string
	// Urge has another node keep the database open, and call SettleSoon unless below is 0.
	Urge   func(ctx context.Context, node string, below int64)
	Logger *slog.Logger
}

// IDs are those of one node. It knows which are open.
type IDs struct {
	config Config
	sweeper

	mu   sync.Mutex // guards what follows
	open map[int64]struct{}
	// last is the greatest id that this node has got. begun has what that was when each draw began that is still on its way, in order.
	last  int64
	begun []int64
	ranges
}

// New returns the IDs of a node that has no transaction.
func New(config Config) *IDs {
	return &IDs{config: config, open: map[int64]struct{}{}, ranges: ranges{drawing: make(chan struct{}, 1), urged: map[string]int64{}}}
}

// counted tells whether the cluster has left format 7.
func (x *IDs) counted() bool { return x.config.Store.Version().Has(raftlog.XactCounter) }

// Release tells that the log has the outcome of an id. It takes 0 for none.
func (x *IDs) Release(id int64) {
	if id == 0 {
		return
	}
	x.mu.Lock()
	delete(x.open, id)
	x.mu.Unlock()
}

// Abort tells that a transaction has ended, and that the log may not know it. It takes 0, and an id that was released.
func (x *IDs) Abort(id int64) {
	if id == 0 {
		return
	}
	x.mu.Lock()
	_, open := x.open[id]
	delete(x.open, id)
	x.mu.Unlock()
	if open && x.counted() {
		x.abort(context.Background(), []int64{id})
	}
}

// abort tries once to have the log abort some ids.
func (x *IDs) abort(ctx context.Context, ids []int64) {
	if len(ids) == 0 {
		return
	}
	params := make([]types.Value, len(ids))
	for i, id := range ids {
		params[i] = types.IntValue(id)
	}
	_, _ = x.control(ctx, settleLimit, raftlog.OpSettleXact, params...)
}

// State tells what this node knows of an id that it gave out.
func (x *IDs) State(id int64) State {
	x.mu.Lock()
	defer x.mu.Unlock()
	if _, ok := x.open[id]; ok || len(x.begun) > 0 && id > x.begun[0] { // A draw may be about to get it.
		return Open
	}
	if id >= x.next && id < x.end {
		return Unused
	}
	return Ended
}

// Draw gives out a transaction id. The limit is for how long a majority of the nodes may be
// out of reach.
func (x *IDs) Draw(ctx context.Context, limit time.Duration) (int64, error) {
	for !x.counted() {
		if id := x.take(x.config.Now()); id != 0 {
			return id, nil
		}
		if err := x.drawRange(ctx, limit); err != nil {
			return 0, err
		}
	}
	x.mu.Lock()
	before := x.last
	x.begun = append(x.begun, before)
	x.mu.Unlock()

	result, err := x.control(ctx, limit, raftlog.OpBeginXact, types.TextValue(x.config.Node))

	x.mu.Lock()
	defer x.mu.Unlock()
	at := slices.Index(x.begun, before)
	x.begun = slices.Delete(x.begun, at, at+1)
	if err != nil {
		return 0, err
	}
	id := int64(result.Number)
	x.open[id], x.last = struct{}{}, max(x.last, id)
	return id, nil
}

// control puts a control command into the log, on behalf of a client with a limit.
func (x *IDs) control(ctx context.Context, limit time.Duration, kind raftlog.OpKind, params ...types.Value) (raftlog.Result, error) {
	result, _, err := x.config.Log.ProposeWithin(ctx, &raftlog.Entry{
		Moment:     raftlog.Moment{Time: raftlog.Microseconds(x.config.Now())},
		Operations: []raftlog.Operation{{Kind: kind, Params: params}},
	}, limit)
	switch {
	case err != nil:
		return result, err
	case result.Status == raftlog.Fenced && context.Cause(ctx) != nil:
		return result, context.Cause(ctx)
	case result.Status != raftlog.Applied:
		return result, result.Unexpected()
	}
	return result, nil
}

// Status is pg_xact_status. What nobody recorded is in progress where its
// node says so, and is decided in the log otherwise.
func (x *IDs) Status(ctx context.Context, id int64, limit time.Duration) (string, error) {
	x.mu.Lock()
	_, open := x.open[id]
	x.mu.Unlock()
	if open {
		return "in progress", nil
	}
	fate, node, err := x.fate(ctx, id)
	if err == nil && fate == xacts.Undecided {
		switch x.ask(ctx, node, id) {
		case Open:
			return "in progress", nil
		case Unused:
			return "", builtin.ErrFutureXact(id)
		}
		if _, err = x.control(ctx, limit, raftlog.OpSettleXact, types.IntValue(id)); err == nil {
			fate, _, err = x.fate(ctx, id)
		}
	}
	if err != nil {
		return "", err
	}
	switch fate {
	case xacts.Undecided: // it is prepared
		return "in progress", nil
	case xacts.Committed:
		return "committed", nil
	case xacts.Aborted:
		return "aborted", nil
	case xacts.Future:
		return "", builtin.ErrFutureXact(id)
	}
	return "", nil
}

// fate reads what is recorded of an id, in a state that has all that was
// acknowledged.
func (x *IDs) fate(ctx context.Context, id int64) (xacts.Fate, string, error) {
	if err := x.catchUp(ctx); err != nil {
		return 0, "", err
	}
	ctx, done := context.WithTimeoutCause(ctx, readerLimit,
		pgerr.New(pgerr.TooManyConnections, "no connection to the database is free to look up a transaction"))
	defer done()
	reader, err := x.config.Store.Reader(ctx)
	if err != nil {
		return 0, "", err
	}
	defer reader.Release()
	return xacts.LookUp(reader.Conn, id)
}

// catchUp waits until this node has all that was acknowledged.
func (x *IDs) catchUp(ctx context.Context) error {
	index, err := x.config.Log.ReadIndex(ctx)
	if err != nil {
		return err
	}
	return x.config.Log.WaitApplied(ctx, index)
}

// ask asks the node that gave out an id.
func (x *IDs) ask(ctx context.Context, node string, id int64) State {
	if node == x.config.Node {
		return x.State(id)
	}
	ctx, done := context.WithTimeout(ctx, askLimit)
	defer done()
	states, err := x.config.Ask(ctx, node, id)
	if err != nil {
		x.config.Logger.Info("node of a transaction does not answer: its outcome is decided without it", "node", node, "err", err)
		return Ended
	}
	return states[0]
}
