package statistics

import (
	"maps"
	"slices"
	"sync/atomic"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/planner/distribution"
	"polyreme/pgsql/types"
)

// Local is what ANALYZE has found in a local table (catalog.Local), for which the log has no statistics.
type Local struct {
	Table      *distribution.Table
	Operations []catalog.Op // show it in the system catalogs
}

// localReads gives each Local another distribution.Table.Read, by which plans know that it is new.
var localReads atomic.Uint64

// AnalyzeLocal is ANALYZE for a local table, which has so many rows in so many bytes.
func AnalyzeLocal(trees storage.Snapshot, cat *catalog.Catalog, table *catalog.Relation, rows, bytes int64) (*Local, error) {
	columns, err := describeLocal(trees, cat, table, rows)
	if err != nil {
		return nil, err
	}
	l := &Local{Table: &distribution.Table{Rows: float64(rows), Columns: columns, Read: localReads.Add(1)}}
	oid, tuples, pages := types.IntValue(int64(table.OID)), float4(float64(rows)), min(rows, 1)*(bytes+pageBytes-1)/pageBytes
	l.Operations = []catalog.Op{
		catalog.DeleteRows("pg_statistic", []string{"starelid"}, oid),
		catalog.UpdateRows("pg_class", []string{"reltuples", "relpages"}, []string{"oid"}, tuples, types.IntValue(pages), oid),
	}
	for _, index := range table.Indexes {
		l.Operations = append(l.Operations, catalog.UpdateRows("pg_class", []string{"reltuples"}, []string{"oid"}, tuples, types.IntValue(int64(index.OID))))
	}
	for _, num := range slices.Sorted(maps.Keys(columns)) {
		l.Operations = append(l.Operations, showColumn(table.OID, num, columns[num], float64(rows), valueEnv(cat)))
	}
	return l, nil
}

// describeLocal is describe for a local table. It reads all rows, and takes its sample by Knuth's algorithm S.
func describeLocal(trees storage.Snapshot, cat *catalog.Catalog, table *catalog.Relation, rows int64) (map[int16]*distribution.Column, error) {
	columns := slices.DeleteFunc(table.LiveColumns(), (*catalog.Column).IsVirtual)
	samples, names := make([]distribution.Sample, len(columns)), make([]string, len(columns))
	for i, c := range columns {
		samples[i].Type, samples[i].Order, names[i] = c.Type, cat.Order(c.Type, c.Collation), c.Physical
	}
	all, err := storage.OpenRows(trees, &storage.Tree{Name: table.Physical}, storage.Named(names...), len(names))
	if err != nil || rows == 0 {
		return nil, err
	}
	target, roll := targetOf(columns), dice()
	left, wanted := rows, int64(target*rowsPerTarget)
	err = all.Each(func(_ int64, row []types.Value) error {
		if left--; roll(left+1) >= wanted {
			return nil
		}
		wanted--
		for i, v := range row {
			size := len(v.Bytes)
			if size > distribution.ValueBytesMax {
				v = types.Value{}
			}
			samples[i].Add(v, size)
		}
		return nil
	})
	described := map[int16]*distribution.Column{}
	for i := 0; i < len(columns) && err == nil; i++ {
		described[columns[i].Num] = samples[i].Describe(float64(rows), target)
	}
	return described, err
}

// Without returns what is still known of a table when some of its columns are dropped or get another type.
func (l *Local) Without(table uint32, columns []int16) *Local {
	next := &Local{Table: new(*l.Table), Operations: slices.Clone(l.Operations)}
	next.Table.Columns, next.Table.Read = maps.Clone(l.Table.Columns), localReads.Add(1)
	for _, num := range columns {
		delete(next.Table.Columns, num)
		next.Operations = append(next.Operations, catalog.DropStatistic(table, num))
	}
	return next
}
