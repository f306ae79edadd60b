package plan

import (
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan/analyze"
)

// UniqueKey is a unique key of which an INSERT or UPDATE says the values.
type UniqueKey struct {
	Index   uint32   // its OID
	Columns []string // their physical names
	SQL     string   // the key's values in the rows of the JSON array ?1 of SQLite rowids
}

// insertedKeys returns the unique keys whose columns an INSERT gives. One with a
// default (a sequence, a random value) is not inserted twice.
func insertedKeys(rel *catalog.Relation, given []*catalog.Column) []UniqueKey {
	return uniqueKeys(rel, func(columns []*catalog.Column) bool {
		return !slices.ContainsFunc(columns, func(c *catalog.Column) bool { return !slices.Contains(given, c) })
	})
}

// assignedKeys returns the unique keys that an UPDATE may change, which sets some columns.
func assignedKeys(rel *catalog.Relation, sets func(*catalog.Column) bool) []UniqueKey {
	return uniqueKeys(rel, func(columns []*catalog.Column) bool { return slices.ContainsFunc(columns, sets) })
}

// uniqueKeys returns the keys whose columns are wanted, but for those of expressions and of
// a part of the rows.
func uniqueKeys(rel *catalog.Relation, wanted func([]*catalog.Column) bool) []UniqueKey {
	var keys []UniqueKey
	for _, ix := range rel.Indexes {
		if !ix.Unique || ix.Where != "" {
			continue
		}
		columns, names := make([]*catalog.Column, len(ix.Columns)), make([]string, len(ix.Columns))
		for i, c := range ix.Columns {
			if columns[i] = analyze.ColumnByNum(rel, c.Num); columns[i] != nil {
				names[i] = columns[i].Physical
			}
		}
		if !slices.Contains(columns, nil) && wanted(columns) {
			keys = append(keys, UniqueKey{ix.OID, names, "SELECT " + strings.Join(names, ", ") + " FROM " + rel.Physical +
				" WHERE " + rel.RowID + " IN (SELECT value FROM json_each(?1))"})
		}
	}
	return keys
}

// Parent is a table that rows refer to by a foreign key.
type Parent struct {
	Relation uint32
	Columns  []string // physical names of those that refer to it
	SQL      string   // the SQLite rowids of what the rows in the JSON array ?1 refer to
}

// referenced returns the parents of the foreign keys whose columns a statement gives.
func referenced(cat *catalog.Catalog, rel *catalog.Relation, given func(*catalog.Column) bool) []Parent {
	var parents []Parent
	for _, k := range rel.Constraints {
		if k.Kind != catalog.ForeignKey || !slices.ContainsFunc(k.Columns, func(n int16) bool { return given(analyze.ColumnByNum(rel, n)) }) {
			continue
		}
		ref := cat.RelationByOID(k.RefRelation)
		if ref == nil {
			continue
		}
		columns, equal := make([]string, len(k.Columns)), make([]string, len(k.Columns))
		for i, n := range k.Columns {
			columns[i] = analyze.ColumnByNum(rel, n).Physical
			equal[i] = "p." + analyze.ColumnByNum(ref, k.RefColumns[i]).Physical + " = c." + columns[i]
		}
		parents = append(parents, Parent{ref.OID, columns, "SELECT p." + ref.RowID + " FROM " + rel.Physical + " AS c JOIN " +
			ref.Physical + " AS p ON " + strings.Join(equal, " AND ") + " WHERE c." + rel.RowID + " IN (SELECT value FROM json_each(?1))"})
	}
	return parents
}
