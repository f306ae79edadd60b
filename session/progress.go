package session

import (
	"maps"
	"strconv"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/txn"
)

// progressParams is how many numbers pg_stat_get_progress_info() has for a command.
const progressParams = 20

// buildPhases are PostgreSQL's phase and, of a B-tree, sub-phase.
var buildPhases = [...][2]int64{txn.Sorting: {2, 2}, txn.Loading: {2, 5}, txn.CatchingUp: {6, 0}}

// listProgress makes the rows of pg_stat_get_progress_info(). Only index builds tell how far they are.
func (f *functions) listProgress(args []types.Value) (rows []builtin.Row) {
	if string(args[0].Bytes) != "CREATE INDEX" {
		return nil
	}
	cat, me := (*Session)(f).authority()
	for _, b := range f.manager.backends(f.client.Running()) {
		if b.Building == nil {
			continue
		}
		row := builtin.Row{"pid": types.IntValue(int64(b.PID)), "datid": types.IntValue(int64(b.Database))}
		if rows = append(rows, row); cat.ActsAs(me, b.Role) || cat.ActsAs(me, catalog.ReadAllStatsRole) {
			maps.Copy(row, buildColumns(b.Building))
		}
	}
	return rows
}

// buildColumns has the numbers at the places from which the view pg_stat_progress_create_index takes them.
func buildColumns(p *txn.BuildProgress) builtin.Row {
	params := [progressParams + 1]int64{
		1: 1, 7: int64(p.Index), 9: int64(catalog.AccessMethodOID("btree")), 10: buildPhases[p.Phase][0], 11: buildPhases[p.Phase][1], 12: p.Rows, 13: p.Done,
	}
	if p.Concurrently {
		params[1] = 2
	}
	row := builtin.Row{"relid": types.IntValue(int64(p.Table))}
	for n := 1; n <= progressParams; n++ {
		row["param"+strconv.Itoa(n)] = types.IntValue(params[n])
	}
	return row
}
