package catalog

import (
	"slices"

	"polyreme/pgsql/rowedit"
	"polyreme/pgsql/types"
)

// Op is an edit of rows of the system or, if Rows is nil, a definition for sqlite_schema.
type Op struct {
	Rows *rowedit.Edit
	// Params has one or more sets of parameters for Rows.
	Params     []types.Value
	Definition string
}

// InsertRow returns the Op that adds a row with some values to a system catalog.
func InsertRow(table string, columns []string, values ...types.Value) Op {
	return Op{Rows: &rowedit.Edit{Table: table, Action: rowedit.Insert, Set: columns}, Params: values}
}

// UpdateRows returns the Op that sets some columns where others have some values.
func UpdateRows(table string, set, where []string, values ...types.Value) Op {
	return Op{Rows: &rowedit.Edit{Table: table, Action: rowedit.Update, Set: set, Where: where}, Params: values}
}

// DeleteRows returns the Op that deletes the rows which have some values.
func DeleteRows(table string, where []string, values ...types.Value) Op {
	return Op{Rows: &rowedit.Edit{Table: table, Action: rowedit.Delete, Where: where}, Params: values}
}

// setByOID returns the Op that sets one column in the row of an object.
func setByOID(table string, oid uint32, column string, v types.Value) Op {
	return UpdateRows(table, []string{column}, []string{"oid"}, v, number(oid))
}

// AppendOp appends an Op, or gives its parameters to the last one if both do the same.
func AppendOp(ops []Op, op Op) []Op {
	if last := len(ops) - 1; last >= 0 && ops[last].Rows.Joins(op.Rows) {
		ops[last].Params = append(ops[last].Params, op.Params...)
		return ops
	}
	op.Params = slices.Clip(op.Params)
	return append(ops, op)
}

// DefaultIn returns what a column of a system catalog has in a new row that does not name it.
func DefaultIn(table *Relation, c *Column) types.Value {
	at := slices.IndexFunc(addedColumns, func(a addedColumn) bool { return a.table == table.Name && a.name == c.Name })
	switch {
	case at >= 0:
		return addedColumns[at].value
	case !c.NotNull:
		return null
	case c.Type == types.Float4OID:
		return types.FloatValue(0)
	}
	return zero
}
