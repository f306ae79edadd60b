package statistics

import (
	"maps"
	"slices"
	"sync/atomic"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan/distribution"
	"polyreme/pgsql/types"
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
	shown := entryOf([]counted{c}, valueEnv(cat)).Operations
	return &Local{
		Table:      &distribution.Table{Rows: float64(c.rows), Columns: c.columns, Read: localReads.Add(1)},
		Operations: slices.DeleteFunc(shown, func(op raftlog.Operation) bool { return op.Kind == raftlog.OpEstimate }),
	}, nil
}

// Without returns what is still known of a table when some of its columns are dropped or get another type.
func (l *Local) Without(table uint32, columns []int16) *Local {
	next := &Local{Table: new(*l.Table), Operations: slices.Clone(l.Operations)}
	next.Table.Columns, next.Table.Read = maps.Clone(l.Table.Columns), localReads.Add(1)
	for _, num := range columns {
		delete(next.Table.Columns, num)
		next.Operations = append(next.Operations, raftlog.Operation{
			Kind: raftlog.OpExec, SQL: "DELETE FROM pg_statistic WHERE starelid = ?1 AND staattnum = ?2",
			Params: []types.Value{types.IntValue(int64(table)), types.IntValue(int64(num))},
		})
	}
	return next
}
