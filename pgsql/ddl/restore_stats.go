package ddl

import (
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
)

const (
	ofStatistic = " WHERE starelid = ?1 AND staattnum = ?2 AND stainherit = ?3"
	// addStatistic gives a column an empty row in pg_statistic, if it has none and ?4 is true. It runs for all changes, because the nodes
	// read statistics anew only after an INSERT into that table (sqlfsm.Store.Analyzed).
	addStatistic = "INSERT INTO pg_statistic SELECT NULL, ?1, ?2, ?3, 0.0, 0, 0.0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0," +
		" NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL WHERE ?4 AND NOT EXISTS (SELECT 1 FROM pg_statistic" + ofStatistic + ")"
)

// RestoreStats plans a change of the statistics of a relation or of a column.
func (d *Planner) RestoreStats(s *ast.RestoreStatsStmt) *Change {
	if r := d.names.Catalog.RelationByOID(s.Relation); r.IsLocal() {
		d.names.Use(r) // That replicates it.
	}
	key := []types.Value{types.IntValue(int64(s.Relation)), types.IntValue(int64(s.Column)), types.BoolValue(s.Inherited)}
	adds := s.Column != 0 && !s.Clears
	first := Op{SQL: addStatistic, Params: append(slices.Clip(key), types.BoolValue(adds))}
	if adds {
		first.Rows = &catalog.RowChange{Table: "pg_statistic", Action: catalog.Insert, Where: statisticKey}
	}
	d.add(first)
	switch {
	case s.Clears:
		d.ChangeRows(catalog.DeleteRows("pg_statistic", statisticKey, key...))
	case s.Column == 0:
		for _, v := range s.Values {
			d.restoreSize(d.names.Catalog.RelationByOID(s.Relation), v)
		}
	case s.Values != nil:
		var columns []string
		var values []types.Value
		for _, v := range s.Values {
			if strings.HasPrefix(v.Column, "stavalues") && !v.Value.IsNull() { // anyarray is stored as text
				v.Value = types.TextBytes(v.Value.Bytes)
			}
			columns, values = append(columns, v.Column), append(values, v.Value)
		}
		d.ChangeRows(catalog.UpdateRows("pg_statistic", columns, statisticKey, append(values, key...)...))
	}
	return d.Finish()
}

// restoreSize sets a column of pg_class. An index keeps its form in relpages (catalog.IndexForms).
func (d *Planner) restoreSize(r *catalog.Relation, v ast.CatalogValue) {
	op := catalog.UpdateRows("pg_class", []string{v.Column}, []string{"oid"}, v.Value, types.IntValue(int64(r.OID)))
	if v.Column == "relpages" && r.Index != nil {
		op = catalog.SetIndexPages(r.OID, max(v.Value.Int64(), 0))
	}
	d.ChangeRows(op)
}

var statisticKey = []string{"starelid", "staattnum", "stainherit"}
