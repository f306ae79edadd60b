package session

import (
	"strconv"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/txn"
)

// progressParams is how many numbers pg_stat_get_progress_info() has for a command.
const progressParams = 20

// buildPhases are PostgreSQL's phase and, of a B-tree, sub-phase.
var buildPhases = [...][2]int64{txn.Sorting: {2, 2}, txn.Loading: {2, 5}, txn.CatchingUp: {6, 0}}

// progress is what pg_stat_get_progress_info() tells of a command: its table, and the numbers from 1 on that its view has names for.
type progress struct {
	table  uint32
	params [progressParams + 1]int64
}

// listProgress makes the rows of pg_stat_get_progress_info().
func (f *functions) listProgress(args []types.Value) (rows []builtin.Row) {
	cat, me := (*Session)(f).authority()
	for _, b := range f.manager.backends(f.client.Running()) {
		var p progress
		switch command := string(args[0].Bytes); {
		case command == "CREATE INDEX" && b.Building != nil:
			p = buildProgress(b.Building)
		case command == "COPY" && b.Copying != nil:
			p = b.Copying.progress()
		case b.Tending != nil && command == b.Tending.Command:
			p = b.Tending.progress()
		default:
			continue
		}
		row := builtin.Row{"pid": types.IntValue(int64(b.PID)), "datid": types.IntValue(int64(b.Database))}
		if rows = append(rows, row); cat.ActsAs(me, b.Role) || cat.ActsAs(me, catalog.ReadAllStatsRole) {
			row["relid"] = types.IntValue(int64(p.table))
			for n := 1; n <= progressParams; n++ {
				row["param"+strconv.Itoa(n)] = types.IntValue(p.params[n])
			}
		}
	}
	return rows
}

// buildProgress is for the view pg_stat_progress_create_index.
func buildProgress(b *txn.BuildProgress) progress {
	p := progress{b.Table, [...]int64{
		1: 1, 7: int64(b.Index), 9: int64(catalog.AccessMethodOID("btree")), 10: buildPhases[b.Phase][0], 11: buildPhases[b.Phase][1], 12: b.Rows, 13: b.Done,
		progressParams: 0,
	}}
	if b.Concurrently {
		p.params[1] = 2
	}
	return p
}

// copyProgress is how far a COPY is.
type copyProgress struct {
	Table       uint32 // 0 for a query
	From        bool
	Bytes, Rows int64
}

// copyReportRows is after how many rows COPY TO tells its progress.
const copyReportRows = 256

// progress is for the view pg_stat_progress_copy.
func (c *copyProgress) progress() progress {
	const from, to, pipe = 1, 2, 3
	p := progress{c.Table, [...]int64{1: c.Bytes, 3: c.Rows, 5: to, 6: pipe, progressParams: 0}}
	if c.From {
		p.params[5] = from
	}
	return p
}

// reportCopy lets other sessions see how far the COPY of this one is.
func (s *Session) reportCopy(c *plan.CopyPlan, bytes, rows int64) {
	p := &copyProgress{From: c.From, Bytes: bytes, Rows: rows}
	if c.Relation != nil {
		p.Table = c.Relation.OID
	}
	s.copying.Store(p)
}

// tending is the long part of an ANALYZE or a VACUUM FULL.
type tending struct {
	Command string // ANALYZE or CLUSTER, as PostgreSQL has them
	Table   uint32 // 0 for several
}

// progress is for the views pg_stat_progress_analyze and pg_stat_progress_cluster.
func (t *tending) progress() progress {
	const sampling, vacuumFull, writing = 1, 2, 4
	if t.Command == "ANALYZE" {
		return progress{t.Table, [...]int64{1: sampling, progressParams: 0}}
	}
	return progress{t.Table, [...]int64{1: vacuumFull, 2: writing, progressParams: 0}}
}

// tends lets other sessions see that this one works on some tables, until done is called.
func (s *Session) tends(command string, tables []*catalog.Relation) (done func()) {
	t := &tending{Command: command}
	if len(tables) == 1 {
		t.Table = tables[0].OID
	}
	s.tending.Store(t)
	return func() { s.tending.Store(nil) }
}
