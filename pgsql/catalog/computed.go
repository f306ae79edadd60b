package catalog

import (
	"cmp"
	"fmt"
	"slices"

	"polyreme/pgsql/types"
)

// HiddenColumn is a column of a stored table that no client sees. It has the value of an expression or of
// the predicate of an index that calls a function which only a session can run. The client's node computes
// the value, and it travels through the log with its row.
type HiddenColumn struct {
	Physical string
	Type     types.OID
	Expr     string // PostgreSQL expression text
}

// predicatePlace stands for the predicate where keys have their places. An index has at most 32 keys.
const predicatePlace = 99

// HiddenKey is the name of the hidden column that has key number n of a computed index.
func (i *Index) HiddenKey(n int) string { return fmt.Sprintf("c%d%02d", i.OID, n) }

// HiddenPredicate is the name of the hidden column that tells which rows a computed index has.
func (i *Index) HiddenPredicate() string { return i.HiddenKey(predicatePlace) }

// HiddenColumns returns the columns that the index adds to its table. A key is NULL in the rows that the
// predicate leaves out, because its expression may fail for them.
func (i *Index) HiddenColumns() (columns []HiddenColumn) {
	if !i.Computed || i.Physical == "" {
		return nil
	}
	for n, key := range i.Columns {
		if key.Num != 0 {
			continue
		}
		if i.Where != "" {
			key.Expr = "CASE WHEN " + i.Where + " THEN " + key.Expr + " END"
		}
		columns = append(columns, HiddenColumn{i.HiddenKey(n), key.Type, key.Expr})
	}
	if i.Where != "" {
		columns = append(columns, HiddenColumn{i.HiddenPredicate(), types.BoolOID, i.Where})
	}
	return columns
}

// HiddenColumns returns those of all indexes, by name.
func (r *Relation) HiddenColumns() (columns []HiddenColumn) {
	for _, i := range r.Indexes {
		columns = append(columns, i.HiddenColumns()...)
	}
	slices.SortFunc(columns, func(a, b HiddenColumn) int { return cmp.Compare(a.Physical, b.Physical) })
	return columns
}

// MayGoStale reports whether SQLite computes an expression or the condition of the index, which may give other results
// later if it depends on a setting.
func (i *Index) MayGoStale() bool {
	return i.Physical != "" && !i.Computed && i.Texts() != nil
}
