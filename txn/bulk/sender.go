package bulk

import (
	"cmp"
	"context"
	"time"

	"polyreme/raftlog"
	"polyreme/sqlfsm"
)

// Log takes the entries of a Sender.
type Log interface {
	// Apply returns an error unless the log has applied the entry.
	Apply(context.Context, *raftlog.Entry) (raftlog.Result, raftlog.Index, error)
	// AwaitNodes waits until the nodes have applied the log up to an index, but for followers that are down or far behind.
	AwaitNodes(context.Context, raftlog.Index) error
}

const (
	piecesAhead = 16 // between two waits for the followers, who may be behind by twice as many
	// A piece that takes queueingMax longer than the fastest has stood in line for a disk or a processor, as the writes
	// of others do then. The next one pauses twice as long, up to pauseMax.
	queueingMax = 15 * time.Millisecond
	pauseMax    = 250 * time.Millisecond
	// dropLimit bounds how long a statement that has failed tries to drop a build.
	dropLimit = 2 * time.Second
)

// Sender sends pieces, one at a time.
type Sender struct {
	Log Log
	// PieceBytes is about the size of a piece.
	PieceBytes int64
	// Frees tells that the data only say which rows go. Such pieces may use the reserve of a disk that is nearly full.
	Frees bool

	sent           int
	last, followed raftlog.Index // of the last piece, and of the one that all nodes must have applied at the next wait
	fastest        time.Duration // that a piece has taken
	shares         bool          // others have written between its entries, so there is somebody to pause for
}

// Begin has the log apply the operations that begin a build of about so many bytes. What some disk has no room for is
// refused now, and not when it has taken the room of other writes.
func (s *Sender) Begin(ctx context.Context, operations []raftlog.Operation, bytes int64) error {
	_, err := s.apply(ctx, &raftlog.Entry{ChangesSchema: true, Grows: !s.Frees, Dirties: bytes, Operations: operations})
	return err
}

// Append adds a list of records to a tree of a build. A list that is too long for a piece goes in parts.
func (s *Sender) Append(ctx context.Context, b sqlfsm.Build, tree int, list []byte) error {
	for part := int(s.PieceBytes); len(list) > 2*part; list = list[part:] {
		if _, err := s.Piece(ctx, b.Part(list[:part])); err != nil {
			return err
		}
	}
	_, err := s.Piece(ctx, b.Append(tree, list))
	return err
}

// Send begins a build with trees of some shapes, and appends all of a content.
func (s *Sender) Send(ctx context.Context, b sqlfsm.Build, content *Content, shapes ...sqlfsm.Shape) error {
	if err := s.Begin(ctx, b.Begin(shapes...), content.Bytes/2); err != nil {
		return err
	}
	return content.Each(func(list List) error { return s.Append(ctx, b, list.Tree, list.Bytes) })
}

// Drop gives a build up, also if ctx has ended. Where that fails the leader drops it later.
func (s *Sender) Drop(ctx context.Context, b sqlfsm.Build) {
	ctx, done := context.WithTimeout(context.WithoutCancel(ctx), dropLimit)
	defer done()
	_, _, _ = s.Log.Apply(ctx, &raftlog.Entry{ChangesSchema: true, Operations: []raftlog.Operation{b.Drop()}})
}

// Piece has the log apply one operation of many, no faster than all nodes can follow.
func (s *Sender) Piece(ctx context.Context, op raftlog.Operation) (result raftlog.Result, err error) {
	if s.sent++; s.sent%piecesAhead == 0 {
		if err := s.Log.AwaitNodes(ctx, s.followed); err != nil {
			return result, err
		}
		s.followed = s.last
	}
	began := time.Now()
	if result, err = s.apply(ctx, &raftlog.Entry{Costly: true, Grows: !s.Frees, Operations: []raftlog.Operation{op}}); err == nil {
		s.yield(ctx, time.Since(began))
	}
	return result, err
}

func (s *Sender) apply(ctx context.Context, e *raftlog.Entry) (raftlog.Result, error) {
	result, index, err := s.Log.Apply(ctx, e)
	s.shares, s.last = s.shares || s.last != 0 && index > s.last+1, index
	return result, err
}

// yield follows a piece that has taken some time.
func (s *Sender) yield(ctx context.Context, took time.Duration) {
	s.fastest = min(cmp.Or(s.fastest, took), took)
	if queued := took - s.fastest; queued > queueingMax && s.shares {
		select {
		case <-time.After(min(2*queued, pauseMax)):
		case <-ctx.Done():
		}
	}
}
