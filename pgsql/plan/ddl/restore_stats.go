package ddl

import (
	"fmt"
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/emit"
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
	d.add(emit.Op{SQL: addStatistic, Params: append(slices.Clip(key), types.BoolValue(s.Column != 0 && !s.Clears))})
	switch {
	case s.Clears:
		d.add(emit.Op{SQL: "DELETE FROM pg_statistic" + ofStatistic, Params: key})
	case s.Column == 0:
		for _, v := range s.Values {
			d.restoreSize(d.names.Catalog.RelationByOID(s.Relation), v)
		}
	case s.Values != nil:
		sets := ""
		for _, v := range s.Values {
			form := ", %s = ?%d"
			if strings.HasPrefix(v.Column, "stavalues") { // anyarray is stored as text
				form = ", %s = CAST(?%d AS TEXT)"
			}
			key = append(key, v.Value)
			sets += fmt.Sprintf(form, v.Column, len(key))
		}
		d.add(emit.Op{SQL: "UPDATE pg_statistic SET" + sets[1:] + ofStatistic, Params: key})
	}
	return d.Finish()
}

// restoreSize sets a column of pg_class. An index keeps its form in relpages (catalog.IndexForms).
func (d *Planner) restoreSize(r *catalog.Relation, v ast.CatalogValue) {
	value := "?2"
	if v.Column == "relpages" && r.Index != nil {
		value = fmt.Sprintf("max(?2, 0) / %d * %[1]d + relpages %% %[1]d", catalog.IndexForms)
	}
	d.add(emit.Op{SQL: "UPDATE pg_class SET " + v.Column + " = " + value + " WHERE oid = ?1", Params: []types.Value{types.IntValue(int64(r.OID)), v.Value}})
}
