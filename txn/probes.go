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
func (t *Transaction) inspected(ctx context.Context, commit func(context.Context) error) error {
	if t.node.Probes.Inspect == nil || !t.hasRun || t.isPrepared() || t.attempt.placeholders != nil {
		return commit(ctx)
	}
	if err := t.inspect(ctx); err != nil {
		return err
	}
	err := commit(ctx)
	t.inspection.Ended(err == nil)
	t.inspection = nil
	return err
}

// inspectAgain follows an UPDATE that COMMIT has run again. Its client was shown no values of the first run (handover.go).
func (t *Transaction) inspectAgain(ctx context.Context) error {
	if t.inspection == nil {
		return nil
	}
	return t.inspect(ctx)
}

func (t *Transaction) inspect(ctx context.Context) error {
	if err := t.ensureState(ctx); err != nil {
		return err
	}
	cat, err := t.Catalog(ctx)
	if err != nil {
		return err
	} else if !t.changesSchema() && !t.oneSnapshot() {
		cat = t.state.catalog
	}
	s, err := t.snapshot()
	tables := slices.DeleteFunc(t.writable(cat), func(r *catalog.Relation) bool { // The transaction cannot read such a table.
		return !t.changes.Table(r).Created() && !s.Shows(t.committedUnder(cat), r.OID)
	})
	for i := 0; err == nil && t.oneSnapshot() && i < len(tables); i++ {
		err = t.adopt(cat, []uint32{tables[i].OID})
	}
	if err != nil {
		return err
	}
	return t.read(ctx, t.state, cat, func(trees storage.Snapshot) error {
		t.inspection = t.node.Probes.Inspect(View{
			Trees: trees, State: t.state.Reader, Catalog: cat, Tables: tables, Store: t.node.Store, Version: t.RowVersion(),
			Steps: t.changes.Rows.Steps() + t.buffers.Local.Steps() + t.state.adopted.Steps(),
		})
		return nil
	})
}

// writable returns the tables of a View. It goes by the locks as well as by the changes, since these are what an inspection doubts.
func (t *Transaction) writable(cat *catalog.Catalog) (tables []*catalog.Relation) {
	oids := slices.Concat(slices.Collect(maps.Keys(t.changes.Wrote)), slices.Collect(maps.Keys(t.changes.Made)))
	for _, it := range t.locks.Items() {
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
func (t *Transaction) proposingContext(ctx context.Context) context.Context {
	if t.inspection == nil {
		return ctx
	}
	return t.inspection.Proposing(ctx)
}
