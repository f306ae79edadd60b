package statistics

import (
	"slices"
	"sync/atomic"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan/distribution"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// Local is what ANALYZE has found in a local table (catalog.Local), for which the log has no statistics.
type Local struct {
	Table      *distribution.Table
	Operations []raftlog.Operation // show it in the system catalogs of a workspace
}

// localReads gives each Local another distribution.Table.Read, by which plans know that it is new.
var localReads atomic.Uint64

// AnalyzeLocal is ANALYZE for a local table of a workspace.
func AnalyzeLocal(conn *sqlite.Conn, cat *catalog.Catalog, table *catalog.Relation) (*Local, error) {
	var c counted
	if err := conn.OnLocal(func() (err error) {
		c, err = countOn(conn, cat, table)
		return err
	}); err != nil {
		return nil, err
	}
	shown := entryOf([]counted{c}, valueEnv(cat), raftlog.Newest).Operations
	return &Local{
		Table:      &distribution.Table{Rows: float64(c.rows), Columns: c.columns, Read: localReads.Add(1)},
		Operations: slices.DeleteFunc(shown, func(op raftlog.Operation) bool { return op.Kind == raftlog.OpEstimate }),
	}, nil
}
