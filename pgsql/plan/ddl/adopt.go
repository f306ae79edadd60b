package ddl

import (
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan/emit"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

// Adopt returns the operations that give a table or a sequence of an old snapshot the definition that it has now. was is nil
// where the snapshot does not have the table, which is empty then. Else no column may have changed its
// type, and the new ones must know their missing values.
func (d *Planner) Adopt(was, is *catalog.Relation) []emit.Op {
	if d.ops = nil; is.Sequence != nil { // its values come through the log
		for _, op := range catalog.SequenceOperations(is) {
			d.add(emit.Op{SQL: op.SQL, Params: op.Params, Sets: op.Sets})
		}
		return d.ops
	}
	if was == nil {
		d.AddSQL(d.tableSQL(is, is.Physical))
		d.createIndexes(is)
		return d.ops
	}
	var dropped []string
	for _, c := range was.LiveColumns() {
		if is.ColumnByNum(c.Num).Dropped {
			dropped = append(dropped, c.Physical)
		}
	}
	for _, i := range was.Indexes {
		if dropped != nil && i.Physical != "" && is.IndexByOID(i.OID) == nil { // one that is newer than the snapshot is not there
			d.add(emit.Op{Step: emit.DropIndex, Params: textValues(i.Physical)})
		}
	}
	d.add(withoutColumns(d.defineOp(is, is.Physical), textValues(dropped...)))
	for _, c := range is.Columns[len(was.Columns):] {
		if c.Missing != "" {
			d.add(fillOp(is, c, "?", d.missingValue(c)))
		}
	}
	return d.ops
}

// missingText is catalog.Column.Missing for a new column that the rows get a value in.
func (d *Planner) missingText(c *catalog.Column, value tree.Expr) string {
	k, constant := value.(*tree.Const)
	if !constant || k.Val.IsNull() || types.IsDeclared(c.Type) || types.IsDeclared(types.ElemOf(c.Type)) { // their texts may change
		return catalog.MissingUnknown
	}
	env := types.DefaultEnv()
	array := types.NewArray([]types.Value{types.TextBytes(types.AppendText(nil, c.Type, c.Typmod, k.Val, env))})
	return string(types.AppendText(nil, types.ArrayOf(types.TextOID), -1, array.Value(), env))
}

// missingValue is the inverse of missingText.
func (d *Planner) missingValue(c *catalog.Column) types.Value {
	env := types.DefaultEnv()
	array, err := types.ParseText(types.ArrayOf(types.TextOID), -1, []byte(c.Missing), env)
	d.names.Check(-1, err)
	texts := types.ReadArray(array.Bytes)
	texts.Next()
	value, err := types.ParseText(c.Type, c.Typmod, texts.Elem.Bytes, env)
	d.names.Check(-1, err)
	return value
}
