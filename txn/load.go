package txn

import (
	"cmp"
	"context"

	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/staging"
)

// Load takes the rows of a COPY FROM. They all take effect or none: at the end they are the parameters of one write.
type Load struct {
	client *Client
	portal *Portal
	bytes  int
	stage  *staging.Stage // has the rows that went ahead, nil while none did
}

// Load begins to take the rows of p, which is admitted. The caller must call Abandon at the end.
func (c *Client) Load(p *Portal) *Load {
	p.Params, p.copied = nil, 0
	return &Load{client: c, portal: p}
}

// Add takes rows, whose values take about so many bytes. Those that are too many for one entry go ahead of it,
// unless they are written one by one.
func (l *Load) Add(ctx context.Context, values []types.Value, rows, bytes int) error {
	p := l.portal
	if p.Plan.Rowwise != nil {
		if l.bytes += int(types.Footprint(values)); int64(l.bytes) > l.client.settings.WorkspaceBytes {
			return sqlfsm.ErrTooManyRows
		}
	} else if l.bytes += bytes; l.stage == nil && l.bytes > entryBytes {
		l.stage = l.client.stage()
		if p.copied > 0 {
			if err := l.stage.SendAll(ctx, &raftlog.Operation{Params: p.Params, Sets: p.copied}, l.bytes-bytes); err != nil {
				return err
			}
		}
		p.Params, p.copied = nil, 0
	}
	if l.stage != nil {
		return l.stage.Send(ctx, values, rows)
	}
	p.Params, p.copied = append(p.Params, values...), p.copied+rows
	return nil
}

// stage begins to send rows ahead of an entry.
func (c *Client) stage() *staging.Stage {
	return staging.New(c.node.Log, c.node.Store.Version(), c.random.Uint64(), c.moment, c.settings.CommitTimeout)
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
	if l.stage != nil {
		return 0, l.finishStaged(ctx)
	}
	if l.portal.copied == 0 && l.portal.Plan.Rowwise == nil {
		return 0, nil
	}
	result, _, err := l.client.Write(ctx, l.portal, true, nil)
	if l.portal.Plan.Rowwise == nil {
		return 0, err
	}
	return int64(l.portal.copied) - result.Changed, err
}

// finishStaged makes the rows that went ahead a step which the workspace sees only if a statement follows.
// Most often nothing does but COMMIT.
func (l *Load) finishStaged(ctx context.Context) error {
	c, p := l.client, l.portal
	if err := cmp.Or(p.Plan.CheckReplica(c.settings), l.stage.Wait()); err != nil {
		return err
	}
	t, alone := c.tx, c.tx == nil
	if alone {
		t = c.Begin(Implicit)
	}
	c.index = max(c.index, l.stage.Index)
	st := t.statementStep(p)
	st.Operations[0].Kind, st.Operations[0].Stage, st.Unlisted = raftlog.OpStageExec, l.stage.Number, p.Plan.StraightLocks
	t.script.Push(st)
	if t.unseen = len(t.script.Steps); alone {
		if err := c.Commit(ctx); err != nil {
			return err
		}
	}
	l.stage.Used()
	return nil
}
