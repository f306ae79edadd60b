package ddl

import (
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
)

// RestoreStats plans a change of the statistics of a relation or of a column.
func (d *Planner) RestoreStats(s *ast.RestoreStatsStmt) *Change {
	if r := d.names.Catalog.RelationByOID(s.Relation); r.IsLocal() {
		d.names.Use(r) // That replicates it.
	}
	key := []types.Value{types.IntValue(int64(s.Relation)), types.IntValue(int64(s.Column)), types.BoolValue(s.Inherited)}
	// The nodes read statistics anew only after an insertion into pg_statistic (sqlfsm.Store.Analyzed), so each change begins with one.
	d.ChangeRows(catalog.AddStatistic(s.Relation, s.Column, s.Inherited, nil))
	if s.Clears || s.Column == 0 {
		d.ChangeRows(catalog.DeleteRows("pg_statistic", catalog.StatisticKey, key...))
	}
	switch {
	case s.Clears:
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
		d.ChangeRows(catalog.UpdateRows("pg_statistic", columns, catalog.StatisticKey, append(values, key...)...))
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
