// Package sequence draws values of sequences through the log for the blocks of a node.
//
// How many it draws at once follows from the demand: single values, without gaps, at first
// and for a client that asks now and then, and for a busy sequence what is used within
// drawSpan. What is left is given back (Spare), so that a client which is alone sees no gaps. Where others
// have drawn meanwhile it is lost, as with CACHE in PostgreSQL. No value is kept for longer than
// spareAgeMax, so that the values of different nodes do not drift far apart.
package sequence

import (
	"context"
	crand "crypto/rand"
	"sync"
	"time"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
)

// Config configures a Source.
type Config struct {
	// Draw draws n values through the log. The limit is for how long a majority of the nodes
	// may be out of reach.
	Draw func(ctx context.Context, oid uint32, n int, limit time.Duration) ([]int64, error)
	// Set is setval through the log, in the same way.
	Set func(ctx context.Context, oid uint32, value int64, called bool, limit time.Duration) error
	// Moves is Store.SequenceMoves.
	Moves func() uint64
	Now   func() time.Time
	// Definition returns that of a sequence, nil where it is not known.
	Definition func(oid uint32) *catalog.Sequence
}

// Source gives values to all blocks of a node.
type Source struct {
	config Config

	mu        sync.Mutex // guards what follows
	sequences map[uint32]*drawnSequence
}

// drawnSequence is what the Source has of one sequence.
type drawnSequence struct {
	spare   []int64
	last    int64         // of them
	given   int64         // the value that was given out last
	used    time.Time     // when it was
	moves   uint64        // from before they were drawn
	at      time.Time     // when they were
	batch   int           // how many were
	quick   int           // draws one after the other without a pause
	waiting int           // blocks that wait for the draw under way
	drawing chan struct{} // closed when it ends; nil without one
	stale   bool          // Forget was called meanwhile
}

const (
	drawSpan     = 100 * time.Millisecond
	drawSingles  = 8
	drawGrowth   = 4 // times as many as a statement has had
	drawBatchMax = 1024
	spareAgeMax  = time.Second

	// sequencesMax is how many sequences are remembered that nobody draws from:
	// those of temporary tables come and go.
	sequencesMax = 1024
)

// New returns a Source that has no values yet.
func New(config Config) *Source {
	return &Source{config: config, sequences: map[uint32]*drawnSequence{}}
}

// Next returns a value that nobody else is given. The statement that asks has had so many before, which
// tells that it may want more. The limit is that of Config.Draw.
func (d *Source) Next(ctx context.Context, oid uint32, had int, limit time.Duration) (int64, error) {
	for {
		d.mu.Lock()
		q := d.sequences[oid]
		if q == nil {
			d.prune()
			q = &drawnSequence{}
			d.sequences[oid] = q
		}
		if q.moves != d.config.Moves() {
			q.reset()
		} else if d.config.Now().Sub(q.at) > spareAgeMax {
			q.spare = nil
		}
		if len(q.spare) > 0 {
			value := q.spare[0]
			q.spare, q.given, q.used = q.spare[1:], value, d.config.Now()
			d.mu.Unlock()
			return value, nil
		}
		drawing := q.drawing
		if drawing == nil {
			return d.draw(ctx, oid, had, limit, q)
		}
		q.waiting++
		d.mu.Unlock()
		select {
		case <-drawing:
		case <-ctx.Done():
			return 0, context.Cause(ctx)
		}
	}
}

// prune forgets the sequences that have no value left, when there are many.
func (d *Source) prune() {
	if len(d.sequences) < sequencesMax {
		return
	}
	for oid, q := range d.sequences {
		if q.drawing == nil && d.config.Now().Sub(q.at) > spareAgeMax {
			delete(d.sequences, oid)
		}
	}
}

// draw draws a batch, keeps the first value and leaves the others to all. It
// releases mu.
func (d *Source) draw(ctx context.Context, oid uint32, had int, limit time.Duration, q *drawnSequence) (int64, error) {
	now := d.config.Now()
	n := q.demand(now.Sub(q.at))
	if had >= drawSingles {
		n = max(n, had*drawGrowth)
	}
	if n > 1 {
		n = min(n, d.room(oid, q.last))
	}
	drawing := make(chan struct{})
	q.drawing, q.waiting, q.stale = drawing, 0, false
	d.mu.Unlock()

	moves := d.config.Moves()
	values, err := d.config.Draw(ctx, oid, n, limit)

	d.mu.Lock()
	defer d.mu.Unlock()
	close(drawing)
	q.drawing = nil
	if err != nil {
		return 0, err
	}
	q.spare, q.last, q.moves, q.at, q.batch = values[1:], values[n-1], moves, now, n
	q.given, q.used = values[0], now
	if q.stale {
		q.reset()
	}
	return values[0], nil
}

// demand is how many values to draw when the last batch has lasted for a while.
func (q *drawnSequence) demand(lasted time.Duration) int {
	if q.quick++; q.batch == 0 || lasted > spareAgeMax {
		q.quick = 0
	}
	if q.quick < drawSingles {
		return 1
	}
	n := 2 * q.batch
	if lasted > 0 {
		n = int(min(int64(n), int64(q.batch)*int64(drawSpan)/int64(lasted)))
	}
	return max(n, q.waiting, 1)
}

// reset gives up what is left, and begins with single values again.
func (q *drawnSequence) reset() { q.spare, q.batch, q.quick = nil, 0, 0 }

// room is how many values may be drawn at once after the last one, at most
// drawBatchMax: no batch may fail because the sequence ends within it, for its values
// would be lost.
func (d *Source) room(oid uint32, last int64) int {
	def := d.config.Definition(oid)
	switch {
	case def == nil:
		return 1
	case def.Cycle:
		return drawBatchMax
	}
	var left uint64
	if def.Increment > 0 {
		left = (uint64(def.Max) - uint64(last)) / uint64(def.Increment)
	} else {
		left = (uint64(last) - uint64(def.Min)) / -uint64(def.Increment)
	}
	return int(min(max(left, 1), drawBatchMax))
}

// Set has the sequence go on from a value, for everybody. The limit is that of Config.Draw.
func (d *Source) Set(ctx context.Context, oid uint32, value int64, called bool, limit time.Duration) error {
	defer d.Forget(oid)
	return d.config.Set(ctx, oid, value, called, limit)
}

// Forget gives up what is left of a sequence whose values somebody here has drawn by
// other means: later values must not be given before earlier ones.
func (d *Source) Forget(oid uint32) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if q := d.sequences[oid]; q != nil {
		q.reset()
		q.stale = true
	}
}

// Given returns the last value that somebody was given of a sequence that the log has at a value: those that
// are left here do not count.
func (d *Source) Given(oid uint32, logged int64) int64 {
	d.mu.Lock()
	defer d.mu.Unlock()
	if q := d.sequences[oid]; q != nil && len(q.spare) > 0 && q.last == logged && q.moves == d.config.Moves() &&
		d.config.Now().Sub(q.at) <= spareAgeMax {
		return q.given
	}
	return logged
}

// Spare takes away the values that are left of the sequences for which wanted says so, given how long
// nobody has taken one, and returns the operations that give them back.
func (d *Source) Spare(wanted func(oid uint32, idle time.Duration) bool) (back []raftlog.Operation) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for oid, q := range d.sequences {
		if len(q.spare) > 0 && q.moves == d.config.Moves() && wanted(oid, d.config.Now().Sub(q.used)) {
			params := []types.Value{types.IntValue(int64(oid)), types.IntValue(q.last), types.IntValue(q.given)}
			back, q.spare, q.last = append(back, raftlog.Operation{Kind: raftlog.OpReturnValues, Params: params}), nil, q.given
		}
	}
	return back
}

// Log orders entries.
type Log interface {
	ProposeWithin(ctx context.Context, e *raftlog.Entry, limit time.Duration) (raftlog.Result, raftlog.Index, error)
}

// Draw draws n values of a sequence through the log, at a time.
func Draw(ctx context.Context, log Log, now time.Time, oid uint32, n int, limit time.Duration) ([]int64, error) {
	op := raftlog.Operation{Kind: raftlog.OpExec, SQL: "SELECT nextval_oid(?1)", Sets: n, Returns: true}
	for range n {
		op.Params = append(op.Params, types.IntValue(int64(oid)))
	}
	result, err := apply(ctx, log, now, op, limit)
	if err != nil {
		return nil, err
	}
	values, rows := make([]int64, 0, n), result.Rows
	for row := make([]types.Value, 1); ; {
		more, err := rows.Next(row)
		if err != nil || !more {
			return values, err
		}
		values = append(values, row[0].Int64())
	}
}

// Set is setval through the log, at a time.
func Set(ctx context.Context, log Log, now time.Time, oid uint32, value int64, called bool, limit time.Duration) error {
	_, err := apply(ctx, log, now, raftlog.Operation{
		Kind: raftlog.OpExec, SQL: "SELECT setval3_oid(?1, ?2, ?3)", Returns: true,
		Params: []types.Value{types.IntValue(int64(oid)), types.IntValue(value), types.BoolValue(called)},
	}, limit)
	return err
}

// apply has the log apply an operation on a sequence.
func apply(ctx context.Context, log Log, now time.Time, op raftlog.Operation, limit time.Duration) (raftlog.StatementResult, error) {
	moment := raftlog.Moment{Time: raftlog.Microseconds(now)}
	crand.Read(moment.Seed[:])
	result, _, err := log.ProposeWithin(ctx, &raftlog.Entry{Moment: moment, Operations: []raftlog.Operation{op}}, limit)
	switch {
	case pgerr.Code(err) == pgerr.TransactionResolutionUnknown: // drawn or not, nobody was given them
		err = pgerr.New(pgerr.CannotConnectNow, "the sequence could not be reached").
			WithDetail("No majority of the nodes could be asked.")
	case err != nil:
	case result.Err != nil && ctx.Err() != nil:
		err = context.Cause(ctx)
	case result.Err != nil:
		err = result.Err
	case result.Status != raftlog.Applied || len(result.Statements) != 1:
		err = pgerr.New(pgerr.SerializationFailure, "the sequence could not be reached").WithHint("Try again.")
	default:
		return result.Statements[0], nil
	}
	return raftlog.StatementResult{}, err
}
