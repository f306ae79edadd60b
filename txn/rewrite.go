package txn

import (
	"cmp"
	"context"

	"polyreme/pgsql/catalog"
	"polyreme/raftlog"
	"polyreme/txn/script"
)

// renewRows gives the tables that DDL is about to rewrite their newest rows, in a transaction that keeps one snapshot. PostgreSQL rewrites
// these rows, and shows them afterwards. The log does the same.
func (t *Transaction) renewRows(ctx context.Context, p *Portal) error {
	tables := p.Plan.Refiled
	if len(tables) == 0 || p.Plan.IsLocal() || !t.oneSnapshot() || !t.node.Store.Changed(tables, t.space.Index) {
		return nil
	}
	st, rows := t.step(p, script.Check), new(script.Step)
	st.OnSnapshot = []raftlog.Operation{{Kind: raftlog.OpUncheck}}
	err := t.onNewestState(ctx, 0, func() (err error) {
		for i := 0; err == nil && i < len(tables); i++ {
			st.OnSnapshot = append(st.OnSnapshot, raftlog.Operation{Kind: raftlog.OpExec, SQL: "DELETE FROM " + catalog.TablePhysical(tables[i]) + " AS copied"})
			err = t.space.CopyRows(tables[i], t.largeBytes(), func(op raftlog.Operation) error {
				return cmp.Or(context.Cause(ctx), t.script.SpillRows(t.ownSpace(), rows, []raftlog.Operation{op}))
			})
		}
		return err
	})
	if err != nil {
		return err
	}
	st.NewestRows = &rows.Spilled
	if err := (&replayer{tx: t}).operations(ctx, st, st.EachOnSnapshot); err != nil {
		t.loseWorkspace()
		return cmp.Or(context.Cause(ctx), script.Conflict(nil))
	}
	t.script.Push(st)
	return nil
}
