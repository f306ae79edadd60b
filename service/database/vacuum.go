package database

import (
	"context"
	"math"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
)

// Compact is VACUUM FULL: all nodes pack tables and shorten the file, while clients go on using them. It returns
// when this node has, or tells that an old snapshot holds that up.
func (d *Database) Compact(ctx context.Context, tables []*catalog.Relation) (stalled bool, err error) {
	op := raftlog.Operation{Kind: raftlog.OpCompact}
	for _, table := range tables {
		if !table.Stored() {
			continue
		}
		if err := d.clearDropped(ctx, table.OID); err != nil {
			return false, err
		}
		for _, name := range table.StoredTables() {
			op.Params = append(op.Params, types.TextValue(name))
		}
	}
	result, index, err := d.Log.Propose(ctx, &raftlog.Entry{Operations: []raftlog.Operation{op}})
	if err != nil {
		return false, err
	} else if result.Status != raftlog.Applied && result.Status != raftlog.ResultLost {
		return false, result.Unexpected()
	}
	if err := d.Log.WaitApplied(ctx, index); err != nil {
		return false, err
	}
	return d.Store.AwaitReclaimed(ctx)
}

// clearDropped takes the values of dropped columns out of a table's rows, in small entries. That goes through the log
// because they count towards the size that a row may have.
func (d *Database) clearDropped(ctx context.Context, oid uint32) error {
	for first, more := int64(math.MinInt64), true; more; {
		cat, err := d.Catalogs.Newest(ctx)
		if err != nil {
			return err
		}
		table := cat.RelationByOID(oid)
		if table == nil || table.System {
			return nil
		}
		op, next, left, err := d.Store.ClearDropped(ctx, table, first)
		if err != nil {
			return err
		}
		if op != nil {
			result, index, err := d.Log.Propose(ctx, &raftlog.Entry{
				Rehearsed: true, Costly: true, Operations: []raftlog.Operation{*op},
				Dependencies: []raftlog.Dependency{{Relation: oid, Version: raftlog.SchemaVersion(table.Version)}},
			})
			if err == nil {
				err = d.Log.WaitApplied(ctx, index)
			}
			switch {
			case err != nil:
				return err
			case result.Status == raftlog.SchemaChanged:
				continue
			case result.Status != raftlog.Applied && result.Status != raftlog.ResultLost:
				return result.Unexpected()
			}
		}
		first, more = next, left
	}
	return nil
}
