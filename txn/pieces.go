package txn

import (
	"cmp"
	"context"
	"time"

	"polyreme/locks"
	"polyreme/raftlog"
	"polyreme/service/sweep"
	"polyreme/sqlfsm"
	"polyreme/txn/script"
)

const (
	piecesAhead = 16 // between two waits for the followers, who may be behind by twice as many
	// keyOverhead is what storing a key or a row counts for in a piece, besides its bytes.
	keyOverhead = 32
	// A piece that takes queueingMax longer than the fastest has stood in line for a disk or a processor, as the writes
	// of others do then. The next one pauses twice as long, up to pauseMax.
	queueingMax = 15 * time.Millisecond
	pauseMax    = 250 * time.Millisecond
)

// pieces sends the entries of builds, one at a time. The transaction holds a lock for each build, and what is left when
// that has ended the leader sweeps.
type pieces struct {
	tx       *Transaction
	sent     int
	followed raftlog.Index // that all nodes must have applied at the next wait for them
	fastest  time.Duration // that a piece has taken
}

// newBuild takes the lock of one.
func (t *Transaction) newBuild(ctx context.Context) (sqlfsm.Build, error) {
	b := sqlfsm.Build(t.random.Uint64()>>1 | 1)
	_, err := t.request(ctx, locks.Request{Items: []locks.Item{sweep.BuildLock(b)}, Patience: t.settings.CommitTimeout})
	return b, err
}

// proposePiece has the log apply a piece of a build, no faster than all nodes can follow.
func (s *pieces) proposePiece(ctx context.Context, op raftlog.Operation) (raftlog.Result, error) {
	t := s.tx
	if s.sent++; s.sent%piecesAhead == 0 {
		if t.node.AwaitFollowers(ctx, s.followed); t.node.Store.AppliedIndex() < s.followed {
			if err := t.node.Log.WaitApplied(ctx, s.followed); err != nil {
				return raftlog.Result{}, err
			}
		}
		s.followed = t.index
	}
	began := t.node.Now()
	result, err := s.propose(ctx, &raftlog.Entry{Costly: true, Grows: true, Operations: []raftlog.Operation{op}})
	if err == nil {
		s.yield(ctx, t.node.Now().Sub(began))
	}
	return result, err
}

// sendParts sends the beginning of a record that is too long for one piece, and returns the rest of it.
func (s *pieces) sendParts(ctx context.Context, b sqlfsm.Build, record []byte) (end []byte, err error) {
	for part := int(s.tx.largeBytes()); len(record) > 2*part && err == nil; record = record[part:] {
		_, err = s.proposePiece(ctx, b.Part(record[:part]))
	}
	return record, err
}

// yield follows a piece that has taken some time.
func (s *pieces) yield(ctx context.Context, took time.Duration) {
	s.fastest = min(cmp.Or(s.fastest, took), took)
	if queued := took - s.fastest; queued > queueingMax {
		select {
		case <-time.After(min(2*queued, pauseMax)):
		case <-ctx.Done():
		}
	}
}

// propose has the log apply an entry of a build.
func (s *pieces) propose(ctx context.Context, e *raftlog.Entry) (raftlog.Result, error) {
	t := s.tx
	if ctx.Err() != nil {
		return raftlog.Result{}, context.Cause(ctx)
	}
	e.Moment, e.Settings, e.Rehearsed = t.moment, t.entrySettings(t.settings, false), true
	switch result, err := t.proposeAfterPrepared(ctx, e); {
	case err != nil, result.Status == raftlog.Applied:
		return result, err
	case result.Status == raftlog.Failed:
		return result, result.Err
	case result.Status == raftlog.SchemaChanged, result.Status == raftlog.ResultLost:
		return result, script.Conflict(nil)
	default:
		return result, cmp.Or(context.Cause(ctx), result.Unexpected())
	}
}
