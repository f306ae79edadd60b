package txn

import (
	"context"
	"maps"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec/storage"
	"polyreme/sqlfsm"
)

// Probes are what tests attach to the transactions of a node. A node that serves users has the zero value.
type Probes struct {
	// Inspect, unless it is nil, is called when a transaction that has run on this node begins to commit.
	Inspect func(View) Inspection
	// MemoryDivisor, unless it is 0, divides each size from which data count as large. The settings keep their values,
	// and so do the limits beyond which a statement is refused.
	MemoryDivisor int64
}

// View is what a transaction sees of the replicated tables that it may have changed. It is valid during the call that gets it.
type View struct {
	Store *sqlfsm.Store
	// Trees are those of State with the changes of the transaction.
	Trees   storage.Snapshot
	State   *sqlfsm.Reader
	Catalog *catalog.Catalog
	Tables  []*catalog.Relation
	// Version is the xmin of the rows that the transaction has written.
	Version int64
	// Steps is the sum of writebuffer.Buffer.Steps for the buffers of the transaction.
	Steps int64
}

// Inspection follows one COMMIT.
type Inspection interface {
	// Proposing returns the context in which the transaction's own entry goes to the log.
	Proposing(context.Context) context.Context
	// Ended tells whether the COMMIT is acknowledged.
	Ended(committed bool)
}

// Threshold returns the size from which data count as large, where a setting says so many bytes.
func (c *Client) Threshold(bytes int64) int64 {
	if divisor := c.node.Probes.MemoryDivisor; divisor != 0 {
		return max(bytes/divisor, 1)
	}
	return bytes
}

// inspected runs a commit under the node's inspection, if there is one.
func (cm *committer) inspected(ctx context.Context, send func(context.Context) error) error {
	if cm.tx.node.Probes.Inspect == nil || !cm.tx.hasRun || cm.isPrepared() || cm.tx.attempt.guard == blind || cm.tx.attempt.placeholders != nil {
		return send(ctx)
	}
	if err := cm.inspect(ctx); err != nil {
		return err
	}
	err := send(ctx)
	cm.inspection.Ended(err == nil)
	cm.inspection = nil
	return err
}

// inspectAgain follows an UPDATE that COMMIT has run again. Its client was shown no values of the first run (handover.go).
func (cm *committer) inspectAgain(ctx context.Context) error {
	if cm.inspection == nil {
		return nil
	}
	return cm.inspect(ctx)
}

func (cm *committer) inspect(ctx context.Context) error {
	t := cm.tx
	if err := t.ensureState(ctx); err != nil {
		return err
	}
	cat, err := t.Catalog(ctx)
	if err != nil {
		return err
	} else if !t.changesSchema() && !t.oneSnapshot() {
		cat = t.state.catalog
	}
	s := t.state.schema()
	tables := slices.DeleteFunc(cm.writable(cat), func(r *catalog.Relation) bool { // The transaction cannot read such a table.
		return !t.changes.Table(r).Created() && !s.Shows(t.committedUnder(cat), r.OID)
	})
	for i := 0; err == nil && t.oneSnapshot() && i < len(tables); i++ {
		err = t.adopt(t.state, cat, []uint32{tables[i].OID})
	}
	if err != nil {
		return err
	}
	return t.read(ctx, t.state, cat, func(trees storage.Snapshot) error {
		cm.inspection = t.node.Probes.Inspect(View{
			Trees: trees, State: t.state.Reader, Catalog: cat, Tables: tables, Store: t.node.Store, Version: t.RowVersion(),
			Steps: t.changes.Rows.Steps() + t.buffers.Local.Steps() + t.state.adopted.Steps(),
		})
		return nil
	})
}

// writable returns the tables of a View. It goes by the locks as well as by the changes, since these are what an inspection doubts.
func (cm *committer) writable(cat *catalog.Catalog) (tables []*catalog.Relation) {
	oids := slices.Concat(slices.Collect(maps.Keys(cm.tx.changes.Wrote)), slices.Collect(maps.Keys(cm.tx.changes.Made)))
	for _, it := range cm.tx.locks.Items() {
		if it.Key.Scope == locks.WholeTable && (it.Mode == locks.RowExclusive || it.BarsWriters()) {
			oids = append(oids, it.Key.Relation)
		}
	}
	slices.Sort(oids)
	for _, oid := range slices.Compact(oids) {
		r := cat.RelationByOID(oid)
		if r == nil || !r.Stored() || r.Key != nil || r.System && !r.OfLargeObjects() {
			continue
		}
		// ON COMMIT may empty a temporary table.
		if !r.IsTemporary() {
			tables = append(tables, r)
		}
	}
	return tables
}

// proposingContext returns the context for the transaction's own entry.
func (cm *committer) proposingContext(ctx context.Context) context.Context {
	if cm.inspection == nil {
		return ctx
	}
	return cm.inspection.Proposing(ctx)
}
