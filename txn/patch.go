package txn

import (
	"cmp"
	"context"
	"math"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/settings"
	"polyreme/raftlog"
	"polyreme/service/sweep"
	"polyreme/sqlfsm"
	"polyreme/txn/bulk"
	"polyreme/txn/changeset"
)

// Many changes to a small part of a table
//
// To replace the table would cost much more than the changes. So COMMIT sends these ahead (sqlfsm.Patch), under the same locks, and
// waits until all nodes have worked them into pages of their own. Its entry only switches to those.

// sendPatch has the log keep the row changes of some tables, which take about so many bytes of pages. It returns nil if there are none.
func (l *largeCommit) sendPatch(ctx context.Context, sender *bulk.Sender, tables []uint32, dirties int64) (p *sqlfsm.Patch, err error) {
	t := l.tx
	p = new(sqlfsm.Patch)
	for _, table := range tables { // DDL may create or drop an inverted index afterwards.
		if last := t.changes.LastChanged(table, math.MaxInt); last != nil {
			p.Tables = append(p.Tables, last.StoredTables()...)
		}
	}
	if p.Tables == nil {
		return nil, nil
	}
	if p.Build, err = t.newBuild(ctx); err != nil {
		return nil, err
	}
	defer t.changes.Tentatively()()
	var v evaluation
	err = v.run(ctx, t, func() error {
		return v.addKeys(v.tx.changes.Keyed(), func(i *catalog.Index) bool {
			goes := slices.Contains(tables, i.Table) && t.changes.Definition(i.Physical) == ""
			if goes && i.Inverted && !slices.Contains(p.Tables, i.Physical) {
				p.Tables = append(p.Tables, i.Physical)
			}
			return goes
		})
	})
	if err != nil {
		return nil, err
	}
	changes, err := sender.BeginChanges(ctx, p.Build, t.changes.Format, dirties)
	if err == nil {
		err = t.changes.RowChanges(tables, func(op *raftlog.Operation, under *settings.State) error {
			return changes.Add(op, t.entrySettings(cmp.Or(under, t.settings), false))
		})
	}
	if err != nil {
		return nil, err
	}
	return p, changes.Flush()
}

// graft has all nodes get ready for the patch of the transaction.
func (l *largeCommit) graft(ctx context.Context, p sqlfsm.Patch) error {
	t := l.tx
	if t.changes.Replaced.PatchPlace > 0 {
		e := &raftlog.Entry{Moment: t.moment, Settings: t.commit.allSettings(t.commit.firstSettings())}
		var err error
		if e.Operations, err = t.changes.BeforePatch(changeset.Packing{First: t.commit.firstSettings(), Settings: t.commit.allSettings}); err != nil {
			return err
		}
		p.Before = raftlog.EncodeEntryAs(raftlog.Version6, e)
	}
	if _, err := t.request(ctx, locks.Request{Items: []locks.Item{sweep.GraftLock()}, Patience: t.settings.CommitTimeout}); err != nil {
		return err
	}
	t.node.Graft(ctx, p, t.index)
	return context.Cause(ctx)
}
