// Package rowlocks has what a transaction needs around the locks of the rows that its queries find: update chains, ranges, the claims of
// EXCLUDE constraints, and the tables that SERIALIZABLE has read. The locks of new keys and of parents are those of package tablewriter.
package rowlocks

import (
	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/sqlite"
	"polyreme/txn/plans"
	"polyreme/txn/tablewriter"
)

// Scope is what a statement's locks depend on besides its rows.
type Scope struct {
	Workspace *sqlfsm.Workspace
	Holder    *locks.Holder
	Plan      *plans.Plan
	// Private tells whether nobody else can change a table, or lock its rows.
	Private func(table uint32) bool
}

// shares tells whether other transactions can write to a table, which may be nil.
func (s Scope) shares(r *catalog.Relation) bool { return plans.Lockable(r) && !s.Private(r.OID) }

// sharesRow tells whether they also see one of its rows.
func (s Scope) sharesRow(r *catalog.Relation, rowid int64) bool {
	return s.shares(r) && !s.Workspace.Numbers(r.OID, rowid) && !tablewriter.Inserted(s.Holder, r, rowid)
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

// eachRow runs a query, and gives each row to take, for which it is valid only.
func eachRow(conn *sqlite.Conn, sql string, params []types.Value, take func([]types.Value)) error {
	stmt, err := conn.Prepare(sql)
	if err != nil {
		return err
	}
	defer stmt.Release()
	if err := stmt.BindAll(params); err != nil {
		return err
	}
	for {
		if more, err := stmt.Step(); err != nil || !more {
			return err
		}
		row := make([]types.Value, stmt.ColumnCount())
		for i := range row {
			row[i] = stmt.Column(i)
		}
		take(row)
	}
}
