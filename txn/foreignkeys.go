package txn

import (
	"context"
	"encoding/binary"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/txn/deferred"
	"polyreme/txn/plans"
	"polyreme/txn/tablewriter"
)

// The checks of foreign keys
//
// The table writer decides them, for the events that a statement has queued. Those of a deferred key wait among the deferred triggers
// (package deferred). As in PostgreSQL their parents are locked only when they are checked, and others may delete these rows until then.

func checkOf(k *plan.Reference) tablewriter.Check {
	return tablewriter.Check{Constraint: k.Constraint.OID, Referenced: k.Referenced, Restricts: k.Always, FollowsAction: k.FollowsAction}
}

// CheckKeys is tablewriter.Writer.Check for one end of a foreign key.
func (t *Transaction) CheckKeys(ctx context.Context, k *plan.Reference, keys [][]types.Value, tally *tablewriter.Tally) (sound int, err error) {
	defer t.aside()()
	w, err := t.tableWriter(ctx, t.newWriterHost(nil), tally)
	if err != nil {
		return 0, err
	}
	sound, err = w.Check(ctx, checkOf(k), keys)
	if err == nil && sound < len(keys) && t.comparesReads() {
		t.reads.addViolated(w.Searches(checkOf(k)))
	}
	return sound, asConflict(err)
}

// ViolatesKeys is tablewriter.Writer.Violates for one end of a foreign key.
func (t *Transaction) ViolatesKeys(ctx context.Context, k *plan.Reference, keys [][]types.Value) (bool, error) {
	defer t.aside()()
	w, err := t.tableWriter(ctx, t.newWriterHost(nil), nil)
	if err != nil {
		return false, err
	}
	return w.Violates(ctx, checkOf(k), keys)
}

// DeferKey has a key checked when its constraint is not deferred any more. table has or had the row, and p is the plan of its statement.
func (t *Transaction) DeferKey(p *plans.Plan, k *plan.Reference, table uint32, key []types.Value) error {
	event := raftlog.AppendValues(binary.LittleEndian.AppendUint32(nil, table), key)
	return t.Deferred.Add(deferred.Duty{Constraint: k.Constraint, Key: k}, func(ctx context.Context, events [][]byte) error {
		keys, err := keysOf(k, events)
		if err != nil {
			return err
		}
		sound, err := t.CheckKeys(ctx, k, keys, &t.deferredKeys)
		if err != nil || sound == len(keys) {
			return err
		}
		return p.Discreet(p.Catalog, k.Violation(p.Catalog, binary.LittleEndian.Uint32(events[sound]), keys[sound], t.ValueEnv(p.Catalog)))
	}, event)
}

// keysOf decodes the keys of such events.
func keysOf(k *plan.Reference, events [][]byte) (keys [][]types.Value, err error) {
	const tableBytes = 4
	keys = make([][]types.Value, len(events))
	for i := 0; err == nil && i < len(keys); i++ {
		keys[i] = make([]types.Value, len(k.Places))
		_, err = raftlog.DecodeValues(events[i][tableBytes:], keys[i])
	}
	return keys, err
}

// Violates tells whether the transaction has left rows that violate a deferred foreign key.
func (t *Transaction) Violates(ctx context.Context, k *catalog.Constraint) (violates bool, err error) {
	err = t.Deferred.Each(func(d deferred.Duty, events [][]byte) error {
		if violates || d.Key == nil || d.Constraint.OID != k.OID {
			return nil
		}
		keys, err := keysOf(d.Key, events)
		if err == nil {
			violates, err = t.ViolatesKeys(ctx, d.Key, keys)
		}
		return err
	})
	return violates, err
}
