// Package xactid gives out the transaction ids of a node, and tells what became of any.
//
// Ids come in ranges, drawn through the log, which records the outcome of each that
// commits. Of one without a record the node that gave it out says whether it is in progress;
// else the log decides that it never commits.
package xactid

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
)

const (
	// rangeUse is how long ids of a range are given out. Much less than the
	// state machine keeps a range: what is left of it bounds the life of a
	// transaction with an id.
	rangeUse = 10 * time.Minute
	// askLimit bounds the question to the node that gave out an id. A node that
	// does not answer has lost its open transactions to whoever asks for thex.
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
	// Ask asks another node for its State of an id; nil where there is none.
	Ask func(ctx context.Context, node string, id int64) (State, error)
	// Urge has another node call SettleSoon.
	Urge   func(ctx context.Context, node string, below int64)
	Logger *slog.Logger
}

// IDs are those of one node. It knows which are open.
type IDs struct {
	config  Config
	drawing chan struct{} // held (one token) while a range is drawn

	mu        sync.Mutex // guards what follows
	next, end int64      // what is left of the range
	left      int64      // the end of the ranges so far
	until     time.Time  // when the range is given up
	open      map[int64]struct{}
	urged     map[string]int64 // the nodes that are to settle their ids, and below which
}

// New returns IDs that have no range yet.
func New(config Config) *IDs {
	return &IDs{config: config, drawing: make(chan struct{}, 1), open: map[int64]struct{}{}, urged: map[string]int64{}}
}

// take gives out an id of the range, 0 when none is left. The id is open until
// Release.
func (x *IDs) take(now time.Time) int64 {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.next == x.end || now.After(x.until) {
		x.end = x.next
		return 0
	}
	id := x.next
	x.next++
	x.open[id] = struct{}{}
	return id
}

// refill begins a range.
func (x *IDs) refill(first int64, until time.Time) {
	x.mu.Lock()
	x.next, x.end, x.until = first, first+sqlfsm.XactRangeSize, until
	x.left = x.end
	x.mu.Unlock()
}

// Release tells that the transaction has ended, 0 that it had no id.
func (x *IDs) Release(id int64) {
	if id == 0 {
		return
	}
	x.mu.Lock()
	delete(x.open, id)
	x.mu.Unlock()
}

// State tells what this node knows of an id that it gave out.
func (x *IDs) State(id int64) State {
	x.mu.Lock()
	defer x.mu.Unlock()
	if _, ok := x.open[id]; ok {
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
	for {
		if id := x.take(x.config.Now()); id != 0 {
			return id, nil
		}
		if err := x.drawRange(ctx, limit); err != nil {
			return 0, err
		}
	}
}

// drawRange draws the next range through the log. Of those who want one at the
// same time the first does.
func (x *IDs) drawRange(ctx context.Context, limit time.Duration) error {
	select {
	case x.drawing <- struct{}{}:
		defer func() { <-x.drawing }()
	default:
		select {
		case x.drawing <- struct{}{}:
			<-x.drawing
			return nil
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	now := x.config.Now()
	result, err := x.control(ctx, limit, raftlog.OpDrawXacts, x.leaveRange(true, 0)...)
	if err != nil {
		return err
	}
	x.refill(int64(result.Number), now.Add(rangeUse))
	return nil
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
	if x.State(id) == Open {
		return "in progress", nil
	}
	fate, node, err := x.fate(ctx, id)
	if err == nil && fate == sqlfsm.XactUndecided {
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
	case sqlfsm.XactUndecided: // it is prepared
		return "in progress", nil
	case sqlfsm.XactCommitted:
		return "committed", nil
	case sqlfsm.XactAborted:
		return "aborted", nil
	case sqlfsm.XactFuture:
		return "", builtin.ErrFutureXact(id)
	}
	return "", nil
}

// fate reads what is recorded of an id, in a state that has all that was
// acknowledged.
func (x *IDs) fate(ctx context.Context, id int64) (sqlfsm.XactFate, string, error) {
	index, err := x.config.Log.ReadIndex(ctx)
	if err != nil {
		return 0, "", err
	}
	if err := x.config.Log.WaitApplied(ctx, index); err != nil {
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
	return reader.Xact(id)
}

// ask asks the node that gave out an id.
func (x *IDs) ask(ctx context.Context, node string, id int64) State {
	if node == x.config.Node {
		return x.State(id)
	}
	if x.config.Ask == nil {
		return Ended
	}
	ctx, done := context.WithTimeout(ctx, askLimit)
	defer done()
	state, err := x.config.Ask(ctx, node, id)
	if err != nil {
		x.config.Logger.Info("node of a transaction does not answer: its outcome is decided without it", "node", node, "err", err)
		return Ended
	}
	return state
}
