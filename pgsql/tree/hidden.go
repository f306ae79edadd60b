package tree

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
)

// ExposeFields gives the fields of rows among the columns of a sub-query hidden
// columns of their own, so that (sub.row).field can be had.
func ExposeFields(cols []Column, q *Query) []Column {
	for i, t := range q.Visible() {
		row, ok := t.X.(*Row)
		if !ok || len(row.Args) == 0 || types.IsComposite(row.OID) {
			continue
		}
		for k, f := range row.Args {
			if _, nested := f.(*Row); nested {
				continue
			}
			cols[i].Fields = append(cols[i].Fields, len(cols))
			cols[i].Names = append(cols[i].Names, FieldName(row, k))
			cols = append(cols, Column{OID: f.Type(), Typmod: f.Mod(), Hidden: true})
			q.Targets = append(q.Targets, Target{X: f, Hidden: true, FieldOf: i + 1, Field: k})
		}
	}
	return cols
}

// RowIDOf is the SQLite rowid of an entry's rows.
func RowIDOf(r *Entry) Expr { return RowIDAs(types.Int8OID, r, -1) }

// RowIDAs is the rowid as a value of a type that stores it as it is.
func RowIDAs(oid types.OID, r *Entry, pos int) Expr {
	at := slices.IndexFunc(r.Columns, func(c Column) bool { return c.Physical == "rowid" && c.OID == oid })
	if at < 0 {
		at = len(r.Columns)
		r.Columns = append(r.Columns, Column{OID: oid, Typmod: -1, Physical: "rowid", Hidden: true})
	}
	return &Var{Base: Typed(oid, -1, pos), Entry: r, Col: at}
}

// FoundColumn is the physical name of a column that the target of INSERT … ON CONFLICT has for RETURNING. It tells whether the
// row has been updated, and not inserted.
const FoundColumn = "found"

// Found returns that column.
func Found(r *Entry) Expr {
	at := slices.IndexFunc(r.Columns, func(c Column) bool { return c.Hidden && c.Physical == FoundColumn })
	if at < 0 {
		at = len(r.Columns)
		r.Columns = append(r.Columns, Column{OID: types.BoolOID, Typmod: -1, Physical: FoundColumn, Hidden: true})
	}
	return NewVar(r, at, -1)
}

// StoredVersion is catalog.VersionColumn of an entry's rows. It is nil unless all its tables have that.
func StoredVersion(r *Entry) Expr {
	if !r.Relation.Versioned || slices.ContainsFunc(r.Family, func(t *catalog.Relation) bool { return !t.Versioned }) {
		return nil
	}
	return HiddenVar(r, catalog.VersionColumn, types.XidOID)
}

// IsVersion tells whether the column is catalog.VersionColumn.
func (c *Column) IsVersion() bool { return c.Hidden && c.Physical == catalog.VersionColumn }

// SystemName returns the name of the system column that a hidden column is, or "".
func (c *Column) SystemName() string {
	switch {
	case c.IsTableOID(), c.IsVersion():
		return c.Physical
	case c.Hidden && c.Physical == "rowid" && c.OID == types.TidOID:
		return "ctid"
	}
	return ""
}

// VersionOf is RowVersion of a row with these values, in a table without versions.
func VersionOf(columns []Expr, pos int) Expr {
	return &Template{Base: Typed(types.XidOID, -1, pos), SQL: "pg_row_version($1)", Args: []Expr{&Row{Base: Typed(types.RecordOID, -1, pos), Args: columns}}}
}

// RowVersion is xmin: programs compare it to find out whether a row is still as they have read
// it. In a table of an earlier format a number for the row's content stands in for it.
func RowVersion(r *Entry, pos int) Expr {
	if v, stored := StoredVersion(r).(*Var); stored {
		v.Pos = pos
		return v
	}
	var columns []Expr
	for i := range r.Columns {
		if c := &r.Columns[i]; c.Virtual != nil { // as a trigger sees it
			columns = append(columns, &Const{Base: Typed(c.OID, c.Typmod, pos)})
		} else if !c.Hidden {
			columns = append(columns, NewVar(r, i, pos))
		}
	}
	return &Template{Base: Typed(types.XidOID, -1, pos), SQL: "iif($1 IS NULL, NULL, $2)", Args: []Expr{RowIDOf(r), VersionOf(columns, pos)}}
}
