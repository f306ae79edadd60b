package txn

import (
	"context"
	"maps"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/sqlite"
)

// Probes are what tests attach to the transactions of a node. A node that serves users has the zero value.
type Probes struct {
	// Inspect, unless it is nil, is called when a transaction that has a workspace begins to commit.
	Inspect func(View) Inspection
	// Overlooked, unless it is nil, is told of each violated constraint that SQLite finds after the table writer has passed its row.
	Overlooked func(violation error)
	// MemoryDivisor, unless it is 0, divides each size from which data count as large. The settings keep their values,
	// and so do the limits beyond which a statement is refused.
	MemoryDivisor int64
}

// View is what a transaction sees of the replicated tables that it may have changed. It is valid during the call that gets it.
type View struct {
	Store   *sqlfsm.Store
	Conn    *sqlite.Conn
	Catalog *catalog.Catalog
	Tables  []*catalog.Relation
	// State is the entry up to which Conn has the changes of others.
	State raftlog.Index
	// Version is the xmin of the rows that the transaction has written.
	Version int64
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

// overlooked returns the client's error for a failure of SQLite's, and tells the tests if that is a violation.
func (t *Transaction) overlooked(client, raw error) error {
	if tell := t.node.Probes.Overlooked; tell != nil && pgerr.From(raw).Schema == sqlfsm.RawSchema {
		tell(client)
	}
	return client
}

// inspected runs a commit under the node's inspection, if there is one.
func (t *Transaction) inspected(ctx context.Context, commit func(context.Context) error) error {
	if t.node.Probes.Inspect == nil || !t.hasWorkspace() || t.isPrepared() {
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
	cat, err := t.Catalog(ctx)
	if err != nil {
		return err
	}
	t.inspection = t.node.Probes.Inspect(View{
		Conn: t.space.Conn, Catalog: cat, Tables: t.writable(cat), State: t.space.Index, Store: t.node.Store, Version: t.RowVersion(),
	})
	return nil
}

// writable returns the tables of a View. It goes by the locks as well as by the script, since the script is what an inspection doubts.
func (t *Transaction) writable(cat *catalog.Catalog) (tables []*catalog.Relation) {
	oids := slices.Concat(slices.Collect(maps.Keys(t.script.Wrote)), slices.Collect(maps.Keys(t.script.Made)))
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
