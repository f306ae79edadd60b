package plan

import (
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan/emit"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

// searches returns Statement.Searches. It has the tables that a query names once, and restricts by plain comparisons in WHERE.
func (a planner) searches(statement *tree.Query) map[uint32]string {
	texts := map[uint32]string{}
	tree.EachQuery(statement, func(q *tree.Query) {
		for _, r := range tree.Leaves(q.From...) {
			if r.Kind != tree.RelationEntry {
				continue
			}
			for _, table := range r.Tables() {
				_, again := texts[table.OID]
				if texts[table.OID] = ""; !again && r.Family == nil && table.Stored() {
					texts[table.OID] = a.search(r, q.Where)
				}
			}
		}
	})
	return texts
}

func (a planner) search(r *tree.Entry, where tree.Expr) string {
	var plain tree.Expr
	for _, x := range tree.Conjuncts(where) {
		if restrictions(r, x) != nil && tree.EffectsOf(x) == 0 {
			plain = tree.Both(plain, x)
		}
	}
	values := []tree.Expr{tree.NewInt(1, types.Int4OID)}
	for _, c := range r.Relation.LiveColumns() {
		values = append(values, tree.VarOf(r, c.Num))
	}
	return emit.Row(&a.names.Common, r, plain, values...)
}

// AllRows is such a query for all rows of a table.
func AllRows(table *catalog.Relation) string {
	sql := "SELECT 1"
	for _, c := range table.LiveColumns() {
		sql += ", " + c.Physical
	}
	return sql + " FROM " + table.Physical
}
