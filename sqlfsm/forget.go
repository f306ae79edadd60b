package sqlfsm

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// A forgetful state machine (Config.Forgetful) applies each group of entries with a new applier, which knows only
// what the file has, as after a restart. It reads ledger, sequences, prepared transactions and catalog anew. It has no
// pages in its cache and none of the statements that entries have run, and its functions have compiled nothing.
//
// A new connection costs as much as dozens of groups. So the connection, with the schema that SQLite has parsed,
// is replaced only after a change of the schema, which is when it could come to differ from a new one.

// kept is what a forgetful state machine knows of its connection.
type kept struct {
	schema raftlog.SchemaVersion // at which it was opened
	loads  []string              // the statements with which an applier reads its state
}

// readsState tells whether a statement is one of the loads, or only reads tables of the system, as those do that read the catalog later.
func (k kept) readsState(s *sqlite.Stmt) bool {
	doesMore := func(a sqlite.Access) bool {
		_, ofUser := catalog.TableOID(a.Table)
		return ofUser || a.Write || a.Function != ""
	}
	return slices.Contains(k.loads, s.SQL()) || len(s.Accesses()) > 0 && !slices.ContainsFunc(s.Accesses(), doesMore)
}

// forget makes the state machine drop all that it has in memory.
func (f *FSM) forget() error {
	footprint := f.applier.executor.footprint
	err := f.renew()
	// To forget changes no table, so readers with a lease need not wait for more than they would.
	f.applier.executor.footprint = footprint
	return err
}

// renew replaces the applier.
func (f *FSM) renew() error {
	writer := f.applier.writer
	if schema := f.applier.versions.schema(); schema != f.kept.schema {
		fresh, err := openApplier(f.store)
		if err != nil {
			return err
		}
		f.applier, f.kept = fresh, kept{schema, fresh.writer.conn.IdleStatements()}
		return writer.conn.Close()
	}
	writer.conn.DropStatementsExcept(f.kept.readsState)
	writer.conn.ReleaseMemory()
	writer.env.Reset()
	f.applier = newApplier(f.store, writer)
	return f.applier.load()
}
