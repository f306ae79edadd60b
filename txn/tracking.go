package txn

import (
	"context"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/treewriter"
)

// An index that is built while others write (sqlfsm/indexbuild.go)
//
// The log lists the rows that change. The build sends their keys in pieces until few are left. Apply copies the last keys of a plain index. The entry of any other
// index is refused if some are left, and COMMIT then sends these while the commits of others wait.

// track has the log list the rows that others change from now on, if they may.
func (b *build) track(ctx context.Context) error {
	if !b.Tracked {
		return nil
	}
	// The list names columns, which must still be there.
	e := &raftlog.Entry{ChangesSchema: true, Operations: []raftlog.Operation{b.Build.Track(b.table.Physical, b.index.ReadNames())}}
	e.Dependencies = []raftlog.Dependency{{Relation: b.table.OID, Version: raftlog.SchemaVersion(b.plan.Catalog.VersionOf(b.table.OID))}}
	release, err := b.betweenPatches(ctx)
	if err != nil {
		return err
	}
	defer release()
	if _, _, err := b.sender.Log.Apply(ctx, e); err != nil {
		return err
	}
	return b.tx.reachIndex(ctx, b.tx.index)
}

// betweenPatches waits for a patch of the table of a tracked build, and keeps the next one out until release is called. The
// nodes work its rows into the list of the changed ones, too, which has to stay as it is meanwhile.
func (b *build) betweenPatches(ctx context.Context) (release func(), err error) {
	t := b.tx
	before := len(t.locks.Items())
	return func() { t.locks.Cut(before) }, t.lockCommitting(ctx, b.table.OID)
}

// pieceRows is how many rows one piece catches up with.
func (b *build) pieceRows() int {
	return int(max(b.tx.pieceBytes()/piecesInLarge/changeBytes, changesMin))
}

// catchUp goes through the list of a tracked build until less than a piece is left. If that has not converged after twice the
// table's rows, it blocks large commits on the table. After as many rows again, it leaves the rest to COMMIT.
func (b *build) catchUp(ctx context.Context) error {
	rows := int64(b.pieceRows())
	patience := 2*b.keys.Records + rows*rows
	for done := int64(0); b.Tracked && done < 2*patience; done += rows {
		b.report(CatchingUp, b.keys.Records)
		release, err := b.betweenPatches(ctx)
		if err != nil {
			return err
		}
		whole, err := b.sendChanged(ctx)
		if done < patience {
			release()
		}
		if whole || err != nil {
			return err
		}
	}
	return nil
}

// finishBuilds empties the lists of committer.tracked.
func (cm *committer) finishBuilds(ctx context.Context) (err error) {
	for _, b := range cm.tracked {
		b.resume = nil
		for more := true; more && err == nil; more = b.resume != nil {
			_, err = b.sendChanged(ctx)
			err = b.failure(err)
		}
	}
	return err
}

// sendChanged sends the keys of the next listed rows, and tells whether these were the whole list.
func (b *build) sendChanged(ctx context.Context) (whole bool, err error) {
	t, op, first := b.tx, b.Build.CatchUp(b.Definition), b.resume == nil
	if err := t.reachIndex(ctx, t.index); err != nil {
		return false, err
	}
	err = t.readNewestRows(ctx, b.plan.NewCatalog, func(_ *state, trees storage.Snapshot) error {
		return b.readChanged(trees, t.FormulaEnv(ctx, b.plan.NewCatalog), &op)
	})
	if err == nil && op.Sets > 0 {
		_, err = b.sender.Piece(ctx, op)
	}
	return first && b.resume == nil, err
}

// readChanged gives an OpCatchUpKeys its rows.
func (b *build) readChanged(trees storage.Snapshot, env *builtin.Env, op *raftlog.Operation) error {
	columns, was := b.index.Select(), len(b.index.Search.Table.Fields)
	listed, err := b.Build.Changed(trees, append(slices.Clip(columns), storage.Column{Name: b.table.Physical, Slot: was}), was+1)
	if err != nil {
		return err
	}
	rows, err := b.index.Open(trees)
	if err != nil {
		return err
	}
	more, err := listed.Seek(b.resume, false, false)
	b.resume = nil
	for bytes := int64(0); more; more, err = listed.Step(false) {
		if op.Sets == b.pieceRows() || bytes > b.tx.pieceBytes() {
			b.resume = []types.Value{types.IntValue(listed.RowID())}
			return nil
		}
		set, err := b.changedRow(env, listed, rows, columns)
		if err != nil {
			return err
		}
		op.Params, op.Sets, bytes = append(op.Params, set...), op.Sets+1, bytes+descriptor.RecordBytes(set)
	}
	return err
}

// changedRow returns the parameters for the listed row at a cursor, whose last value is a treewriter.Was.
func (b *build) changedRow(env *builtin.Env, listed, rows *storage.Rows, columns []storage.Column) ([]types.Value, error) {
	const hash, oldKey, newKey = 1, 2, 3
	set := []types.Value{types.IntValue(listed.RowID()), {}, raftlog.Packed(nil), raftlog.Packed(nil)}
	if err := listed.Read(); err != nil {
		return nil, err
	}
	switch treewriter.Was(listed.Values[len(listed.Values)-1].Int64()) {
	case treewriter.WasUnknown:
		return nil, sqlfsm.ErrBuildLost
	case treewriter.WasRow:
		key, err := b.index.AppendKey(nil, env, listed.Values)
		if err == nil {
			set[oldKey] = raftlog.Packed(key)
		} else if !dependsOnData(err) { // Otherwise the sort has not met these values, or it would have failed.
			return nil, err
		}
	}
	row, err := rows.Fetch(listed.RowID())
	if row == nil || err != nil {
		return set, err
	}
	read := make([]types.Value, len(columns))
	for i, c := range columns {
		read[i] = row[c.Slot]
	}
	key, err := b.index.AppendKey(nil, env, row)
	set[hash], set[newKey] = types.IntValue(b.tx.hasher.Sum(read)), raftlog.Packed(key)
	return set, err
}
