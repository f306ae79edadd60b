// Package staging sends rows that are too many for one entry of the log ahead of it, in pieces. They
// are kept aside there, and take effect together, with the entry that uses them.
package staging

import (
	"context"
	"slices"
	"time"

	"polyreme/pgsql/types"
	"polyreme/raftlog"
)

// Log orders entries.
type Log interface {
	ProposeWithin(ctx context.Context, e *raftlog.Entry, limit time.Duration) (raftlog.Result, raftlog.Index, error)
}

const (
	// pieceBytes is about how much SendAll sends at once.
	pieceBytes = 2 << 20
	// wholeBytesMax is the size above which rows are cut into parts, wherever they end.
	wholeBytesMax = raftlog.EntryBytesMax / 2
)

// Stage has the rows of one operation.
type Stage struct {
	Number uint64        // that the operation names
	Index  raftlog.Index // of the last piece, once Wait has its outcome

	log    Log
	format raftlog.Version // in force
	moment func() raftlog.Moment
	limit  time.Duration
	sent   chan error // nil while no piece is under way
	index  raftlog.Index
	used   bool
	frees  bool // the rows are those of a DELETE
}

// New returns a Stage with a random number. limit is for how long a majority of the nodes may be out
// of reach.
func New(log Log, format raftlog.Version, random uint64, moment func() raftlog.Moment, limit time.Duration) *Stage {
	return &Stage{Number: random>>1 | 1, log: log, format: format, moment: moment, limit: limit}
}

// Send proposes the values of so many rows, while the next ones are being read.
func (s *Stage) Send(ctx context.Context, values []types.Value, rows int) error {
	op := raftlog.Operation{Kind: raftlog.OpStageAppend, Stage: s.Number, Params: values, Sets: rows}
	size := op.SizeMax()
	if size <= wholeBytesMax || s.format < raftlog.Version6 {
		return s.propose(ctx, op)
	}
	for data := raftlog.AppendValues(make([]byte, 0, size), values); len(data) > 0; {
		n := min(len(data), pieceBytes)
		params := []types.Value{types.IntValue(0), types.IntValue(0), types.BlobValue(data[:n])}
		if data = data[n:]; len(data) == 0 {
			params[0], params[1] = types.IntValue(int64(len(values)/rows)), types.IntValue(int64(rows))
		}
		if err := s.propose(ctx, raftlog.Operation{Kind: raftlog.OpStagePart, Stage: s.Number, Params: params}); err != nil {
			return err
		}
	}
	return nil
}

// propose sends a piece, when the one before it has arrived.
func (s *Stage) propose(ctx context.Context, op raftlog.Operation) error {
	if err := s.Wait(); err != nil {
		return err
	}
	moment, sent := s.moment(), make(chan error, 1)
	s.sent = sent
	go func() { // Wait waits for it
		result, index, err := s.log.ProposeWithin(ctx, &raftlog.Entry{Moment: moment, Grows: !s.frees, Operations: []raftlog.Operation{op}}, s.limit)
		s.index = index
		if err == nil && result.Status != raftlog.Applied && result.Status != raftlog.ResultLost {
			err = result.Unexpected()
		}
		sent <- err
	}()
	return nil
}

// SendAll has the rows of an operation go ahead of it, which take so many bytes.
func (s *Stage) SendAll(ctx context.Context, op *raftlog.Operation, bytes int) error {
	s.frees = op.Kind == raftlog.OpChangeRow && op.Verb == 0
	sets := max(op.Sets, 1)
	width, rows := len(op.Params)/sets, max(sets*pieceBytes/bytes, 1)
	for part := range slices.Chunk(op.Params, rows*width) {
		if err := s.Send(ctx, part, len(part)/width); err != nil {
			return err
		}
	}
	op.Kind, op.Stage, op.Params, op.Sets = raftlog.OpStageExec, s.Number, nil, 0
	return s.Wait()
}

// Wait waits for the piece that is under way.
func (s *Stage) Wait() error {
	if s.sent == nil {
		return nil
	}
	err := <-s.sent
	s.sent, s.Index = nil, s.index
	return err
}

// Used tells that the rows have taken effect, or will with their transaction.
func (s *Stage) Used() { s.used = true }

// Close drops the rows unless they are used. Where that fails, they expire.
func (s *Stage) Close() {
	_ = s.Wait()
	if s.used {
		return
	}
	op := raftlog.Operation{Kind: raftlog.OpStageDiscard, Stage: s.Number}
	_, _, _ = s.log.ProposeWithin(context.Background(), &raftlog.Entry{Moment: s.moment(), Operations: []raftlog.Operation{op}}, s.limit)
}
