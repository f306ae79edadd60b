// Package rowlocks has what a transaction needs around the locks of the rows that its queries find: update chains, ranges, the claims of
// EXCLUDE constraints, and the tables that SERIALIZABLE has read. The locks of new keys and of parents are those of package tablewriter.
package rowlocks

import (
	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/txn/plans"
	"polyreme/txn/tablewriter"
)

// Scope is what a statement's locks depend on besides its rows.
type Scope struct {
	// Provisional is changeset.Set.Provisional.
	Provisional func(table *catalog.Relation, rowid int64) bool
	Holder      *locks.Holder
	Plan        *plans.Plan
	// Private tells whether nobody else can change a table, or lock its rows.
	Private func(table uint32) bool
}

// shares tells whether other transactions can write to a table, which may be nil.
func (s Scope) shares(r *catalog.Relation) bool { return plans.Lockable(r) && !s.Private(r.OID) }

// sharesRow tells whether they also see one of its rows.
func (s Scope) sharesRow(r *catalog.Relation, rowid int64) bool {
	return s.shares(r) && !s.Provisional(r, rowid) && !tablewriter.Inserted(s.Holder, r, rowid)
}

// Awaiting returns the locks that wait for whoever is changing some rows of a table.
func (s Scope) Awaiting(table uint32, rows ...int64) (waits []locks.Item) {
	for _, row := range rows {
		if s.sharesRow(s.Plan.Catalog.RelationByOID(table), row) {
			waits = append(waits, locks.OnRow(table, row, locks.AwaitChange))
		}
	}
	return waits
}
