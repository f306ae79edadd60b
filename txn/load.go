package txn

import (
	"context"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/txn/plans"
	"polyreme/txn/staging"
)

// loadEntryBytes is how much data COPY sends in one entry. What is larger
// goes ahead in pieces that are kept aside and take effect together.
const loadEntryBytes = 8 << 20

// Load takes the rows of a COPY FROM. They all take effect or none.
type Load struct {
	client *Client
	portal *Portal

	kept  []raftlog.Operation // not sent yet, while all fit one entry
	bytes int
	stage *staging.Stage // has the rows that went ahead, nil while none did
}

// Load begins to take the rows of p. The caller must call Abandon at the end.
func (c *Client) Load(p *Portal) *Load { return &Load{client: c, portal: p} }

// Add takes rows, whose values take about so many bytes.
func (l *Load) Add(ctx context.Context, values []types.Value, rows, bytes int) error {
	if l.portal.Plan.Rowwise != nil {
		return l.keep(values, rows)
	}
	if l.stage == nil && l.bytes+bytes > loadEntryBytes {
		l.stage = l.client.stage()
		for _, op := range l.kept {
			if err := l.stage.Send(ctx, op.Params, op.Sets); err != nil {
				return err
			}
		}
		l.kept = nil
	}
	if l.stage != nil {
		return l.stage.Send(ctx, values, rows)
	}
	op := l.operation()
	op.Params, op.Sets = values, rows
	l.kept = append(l.kept, op)
	l.bytes += bytes
	return nil
}

// keep takes rows that are written one by one when all are there.
func (l *Load) keep(values []types.Value, rows int) error {
	if l.bytes += int(types.Footprint(values)); int64(l.bytes) > l.client.settings.WorkspaceBytes {
		return errTooManyRows
	}
	for i, width := 0, len(values)/rows; i < rows; i++ {
		l.portal.Copied = append(l.portal.Copied, values[i*width:(i+1)*width])
	}
	return nil
}

// operation stores a row.
func (l *Load) operation() raftlog.Operation {
	return plans.AppendOperations(nil, l.portal.Plan.Statement, nil, 0)[0]
}

// stage begins to send rows ahead of an entry.
func (c *Client) stage() *staging.Stage {
	return staging.New(c.node.Log, c.random.Uint64(), c.moment, c.settings.CommitTimeout)
}

// Abandon drops what was kept aside and not used.
func (l *Load) Abandon() {
	if l.stage != nil {
		l.stage.Close()
	}
}

// Finish lets the rows take effect: at once outside of a transaction. It returns how many of them
// triggers have left out.
func (l *Load) Finish(ctx context.Context) (skipped int64, err error) {
	if err := l.portal.Plan.CheckReplica(l.client.settings); err != nil {
		return 0, err
	}
	if l.portal.Plan.Rowwise == nil {
		return 0, l.finishWhole(ctx)
	}
	result, err := l.client.writeRowwise(ctx, l.portal, true)
	return int64(len(l.portal.Copied)) - result.Changed, err
}

func (l *Load) finishWhole(ctx context.Context) error {
	operations := l.kept
	if l.stage != nil {
		if err := l.stage.Wait(); err != nil {
			return err
		}
		l.client.index = max(l.client.index, l.stage.Index)
		op := l.operation()
		op.Kind, op.Stage = raftlog.OpStageExec, l.stage.Number
		operations = []raftlog.Operation{op}
	}
	if len(operations) == 0 {
		return nil
	}
	finish := l.finishAlone
	if l.client.tx != nil {
		finish = l.client.tx.load
	}
	if err := finish(ctx, l.portal, operations); err != nil {
		return err
	}
	if l.stage != nil {
		l.stage.Used()
	}
	return nil
}

// finishAlone makes the rows a transaction of their own.
func (l *Load) finishAlone(ctx context.Context, p *Portal, operations []raftlog.Operation) error {
	c := l.client
	xact, err := c.drawAsked(ctx, p.Plan)
	if err != nil {
		return err
	}
	defer c.node.Xacts.Release(xact)
	after, err := c.onCommitAlone(p.Plan)
	if err != nil {
		return err
	}
	e := &raftlog.Entry{Moment: c.moment(), Xact: xact, Dependencies: p.Plan.Used, Operations: append(operations, after...), Costly: l.stage != nil}
	c.bring(e, c.settings, p.Plan.Effects)
	landing := claims{Client: c}
	defer landing.release(0)
	landing.land(ctx, p.Plan.MayWrite)
	result, err := c.propose(ctx, e)
	if err != nil {
		return err
	}
	switch result.Status {
	case raftlog.Applied, raftlog.ResultLost:
		return nil
	case raftlog.Failed:
		return c.translate(p.Plan, result.Err)
	case raftlog.SchemaChanged:
		return pgerr.New(pgerr.SerializationFailure, "the table was changed while the data was read").
			WithHint("Repeat the COPY.")
	}
	return result.Unexpected()
}

// aheadBytesMin is what an operation of row changes has at least to go ahead of a large entry.
const aheadBytesMin = 64 << 10

// propose proposes the entry of the transaction. Row changes that are too many for it go ahead, as
// the rows of a large COPY do.
func (t ending) propose(ctx context.Context, e *raftlog.Entry) (result raftlog.Result, err error) {
	size := 0
	for i := range e.Operations {
		size += e.Operations[i].SizeMax()
	}
	if size <= loadEntryBytes {
		return t.Client.propose(ctx, e)
	}
	for i := range e.Operations {
		op := &e.Operations[i]
		bytes := op.SizeMax()
		if op.Kind != raftlog.OpChangeRow || bytes < aheadBytesMin {
			continue
		}
		stage := t.stage()
		defer stage.Close()
		if err := stage.SendAll(ctx, op, bytes); err != nil {
			return result, err
		}
		defer func() {
			if err == nil && result.Status == raftlog.Applied {
				stage.Used()
			}
		}()
	}
	return t.Client.propose(ctx, e)
}

// load makes the rows of a COPY part of the transaction.
func (t *Transaction) load(ctx context.Context, p *Portal, operations []raftlog.Operation) error {
	if err := t.holdReads(ctx, p.Plan); err != nil {
		return err
	}
	aside := operations[0].Kind == raftlog.OpStageExec
	if !aside {
		// With another schema the table may have another name, and the operations are made
		// already.
		if t.place.stands() && !t.changesSchema() && t.place.workspace.Schema == t.node.Store.SchemaVersion() {
			if err := t.renew(ctx, p.Plan); err != nil {
				return err
			}
		}
		if err := t.enter(ctx); err != nil {
			return err
		}
	}
	st := t.note(p)
	st.Operations = operations
	for i := range operations {
		operations[i].Statement = st.Number
	}
	if aside {
		t.place.unseen = len(t.script.Steps) // most often nothing follows but COMMIT
		return nil
	}
	if _, err := t.runStep(ctx, st); err != nil {
		return t.translate(p.Plan, err)
	}
	return nil
}
