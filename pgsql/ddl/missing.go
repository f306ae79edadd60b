package ddl

import (
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

// missingText is catalog.Column.Missing for a new column that the rows get a value in.
func (d *Planner) missingText(c *catalog.Column, value tree.Expr) string {
	k, constant := value.(*tree.Const)
	if !constant || k.Val.IsNull() || types.IsDeclared(c.Type) || types.IsDeclared(types.ElemOf(c.Type)) { // their texts may change
		return catalog.MissingUnknown
	}
	env := types.DefaultEnv()
	array := types.NewArray([]types.Value{types.TextBytes(types.AppendText(nil, c.Type, c.Typmod, k.Val, env))})
	return string(array.Value().Bytes)
}

// MissingValue returns what the rows from before a column show in it. That must not be catalog.MissingUnknown.
func MissingValue(c *catalog.Column) (types.Value, error) {
	if c.Missing == "" {
		return types.Value{}, nil
	}
	texts := types.ReadArray([]byte(c.Missing))
	texts.Next()
	return types.ParseText(c.Type, c.Typmod, texts.Elem.Bytes, types.DefaultEnv())
}
