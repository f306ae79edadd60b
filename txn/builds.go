package txn

import (
	"cmp"
	"context"

	"polyreme/locks"
	"polyreme/raftlog"
	"polyreme/service/sweep"
	"polyreme/sqlfsm"
	"polyreme/txn/bulk"
	"polyreme/txn/rowlocks"
)

// What package bulk needs of a transaction

// largeBytes is the size from which on tables count as large. A transaction with little memory has a lower one.
func (c *Client) largeBytes() int64 {
	return c.Threshold(min(1<<20, c.settings.WorkspaceBytes/256))
}

// pieceBytes is the size of the entries in which large data travel. It is at least what the lowest polyreme.workspace_mem gives.
func (c *Client) pieceBytes() int64 { return max(c.largeBytes(), 4<<10) }

func (t *Transaction) sender() bulk.Sender {
	return bulk.Sender{Log: buildLog{t}, PieceBytes: t.pieceBytes()}
}

// newBuild takes the lock of one. The leader drops what is left of the build when the transaction has given that lock up.
func (t *Transaction) newBuild(ctx context.Context) (sqlfsm.Build, error) {
	b := sqlfsm.Build(t.random.Uint64()>>1 | 1)
	_, err := t.request(ctx, locks.Request{Items: []locks.Item{sweep.BuildLock(b)}, Patience: t.settings.CommitTimeout})
	return b, err
}

// buildLog implements bulk.Log.
type buildLog struct{ tx *Transaction }

func (l buildLog) Apply(ctx context.Context, e *raftlog.Entry) (result raftlog.Result, _ raftlog.Index, err error) {
	t := l.tx
	if ctx.Err() != nil {
		return result, 0, context.Cause(ctx)
	}
	e.Moment, e.Settings, e.Rehearsed = t.moment, t.entrySettings(t.settings, false), true
	switch result, err = t.proposeAfterPrepared(ctx, e); {
	case err != nil, result.Status == raftlog.Applied:
	case result.Status == raftlog.Failed:
		err = result.Err
	case result.Status == raftlog.SchemaChanged, result.Status == raftlog.ResultLost:
		err = rowlocks.ErrUpdated()
	default:
		err = cmp.Or(context.Cause(ctx), result.Unexpected())
	}
	return result, t.index, err
}

func (l buildLog) AwaitNodes(ctx context.Context, index raftlog.Index) error {
	node := l.tx.node
	if node.AwaitFollowers(ctx, index); node.Store.AppliedIndex() >= index {
		return nil
	}
	return node.Log.WaitApplied(ctx, index)
}

func (t *Transaction) survey() bulk.Survey {
	return bulk.Survey{Changes: &t.changes, Large: t.largeBytes()}
}
