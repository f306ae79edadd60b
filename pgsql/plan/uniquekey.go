package plan

import (
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
)

// inserts notes the keys that an INSERT gives rows of the target: all, but for those with a column that
// draws its value. given tells the columns that do not get their defaults.
func (w *Writing) inserts(cat *catalog.Catalog, given func(*catalog.Column) bool) {
	for _, ix := range w.target.Indexes {
		drawn := slices.ContainsFunc(ix.Columns, func(key catalog.IndexColumn) bool {
			return key.Num != 0 && !given(w.target.ColumnByNum(key.Num)) && draws(w.target.ColumnByNum(key.Num))
		})
		if ix.Unique && drawn {
			w.DrawnKeys = with(w.DrawnKeys, ix.OID)
		} else if ix.Unique {
			w.gives(ix, given)
		}
	}
	w.refers(cat, func(c *catalog.Column) bool { return given(c) || c.Default != "" })
}

// gives notes that the statement gives keys in an index. sets tells which columns it assigns.
func (w *Writing) gives(ix *catalog.Index, sets func(*catalog.Column) bool) {
	w.Keys = with(w.Keys, ix.OID)
	w.NamesDrawnKey = w.NamesDrawnKey || slices.ContainsFunc(ix.Columns, func(key catalog.IndexColumn) bool {
		return key.Num != 0 && sets(w.target.ColumnByNum(key.Num)) && draws(w.target.ColumnByNum(key.Num))
	})
}

// draws tells whether the default of a column is another value each time: of a sequence, or a UUID.
func draws(c *catalog.Column) bool {
	return c.Identity != 0 || strings.HasPrefix(c.Default, "nextval(") || c.Default == "gen_random_uuid()" || strings.HasSuffix(c.Default, "uuid_generate_v4()")
}

// updates notes the keys that an UPDATE of the target may change, which sets some columns.
func (w *Writing) updates(cat *catalog.Catalog, sets func(*catalog.Column) bool) {
	changes := func(c *catalog.Column) bool { return sets(c) || c.Generated != 0 }
	for _, ix := range w.target.Indexes {
		if !ix.Unique {
			continue
		}
		column := slices.ContainsFunc(ix.Columns, func(key catalog.IndexColumn) bool { return key.Num != 0 && changes(w.target.ColumnByNum(key.Num)) })
		if column || ix.Where != "" || slices.ContainsFunc(ix.Columns, func(key catalog.IndexColumn) bool { return key.Num == 0 }) {
			w.gives(ix, changes)
			w.Rekeys = w.Rekeys || column
		}
	}
	w.refers(cat, changes)
}

// refers notes the parents of the foreign keys to whose columns the statement gives values.
func (w *Writing) refers(cat *catalog.Catalog, gives func(*catalog.Column) bool) {
	for _, k := range w.target.Enforced() {
		if k.Kind == catalog.ForeignKey && cat.RelationByOID(k.RefRelation) != nil && setsAny(w.target, k.Columns, gives) {
			w.Parents = with(w.Parents, k.RefRelation)
		}
	}
}

func with(list []uint32, oid uint32) []uint32 {
	if slices.Contains(list, oid) {
		return list
	}
	return append(list, oid)
}
