package emit

import (
	"strings"

	"polyreme/pgsql/catalog"
)

// The conditions of a foreign key with PERIOD. Both are about a row of the referring table, which the query calls t.

// RefersInTime is the condition that the row has some values in the key's columns. With overlapping its period need only overlap
// the last value: that finds the rows which a row of the referenced table helps to cover.
func RefersInTime(ref catalog.ForeignKeyRef, values []string, overlapping bool) string {
	var terms []string
	for i, num := range ref.Constraint.Columns {
		c := ref.Relation.ColumnByNum(num)
		if overlapping && i == len(values)-1 {
			terms = append(terms, catalog.OverlapsSQL(c.Type, "t."+c.Physical, values[i]))
		} else {
			terms = append(terms, "t."+c.Physical+" = "+values[i])
		}
	}
	return strings.Join(terms, " AND ")
}

// Covered is the condition that the rows with its key cover the whole period of the row. parents are the referenced table and its partitions.
func Covered(ref catalog.ForeignKeyRef, parents []*catalog.Relation) string {
	k, last := ref.Constraint, len(ref.Constraint.Columns)-1
	period := ref.Relation.ColumnByNum(k.Columns[last])
	if parents[0].Key == nil {
		parents = parents[:1]
	}
	var parts []string
	for _, table := range parents {
		var terms []string
		nums := table.Renumber(parents[0], k.RefColumns)
		for i, num := range nums[:last] {
			terms = append(terms, "p."+table.ColumnByNum(num).Physical+" = t."+ref.Relation.ColumnByNum(k.Columns[i]).Physical)
		}
		own := "p." + table.ColumnByNum(nums[last]).Physical
		terms = append(terms, catalog.OverlapsSQL(period.Type, own, "t."+period.Physical))
		parts = append(parts, "SELECT "+own+" AS part FROM "+table.Physical+" AS p WHERE "+strings.Join(terms, " AND "))
	}
	return "ifnull((SELECT " + catalog.CoverSQL(period.Type, "part", "t."+period.Physical) + " FROM (" + strings.Join(parts, " UNION ALL ") + ")), 0)"
}
