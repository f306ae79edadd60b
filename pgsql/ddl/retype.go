package ddl

import (
	"slices"
	"time"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
)

// keepsValues tells whether the new values of a column are stored as its old ones are, whatever the rows have:
// x is the column under casts that change no value and refuse none.
func (t *alteration) keepsValues(x tree.Expr, num int16) bool {
	switch x := x.(type) {
	case *tree.Var:
		return x.Entry.Columns[x.Col].Num == num
	case *tree.Cast:
		return t.keepsValues(x.X, num) && (!x.Run || t.changesNothing(x))
	}
	return false
}

// changesNothing tells that of a cast which is not a mere change of the label.
func (t *alteration) changesNothing(x *tree.Cast) bool {
	from, to := x.X.Type(), x.Type()
	if from == to {
		return types.Widens(to, x.X.Mod(), x.Mod())
	}
	isTimestamp := func(oid types.OID) bool { return oid == types.TimestampOID || oid == types.TimestamptzOID }
	return isTimestamp(from) && isTimestamp(to) && isUTC(t.names.Env.TimeZone)
}

// isUTC tells whether a time zone has never had an offset.
func isUTC(zone *time.Location) bool {
	if zone == nil {
		return true
	}
	moment := time.Unix(0, 0).In(zone)
	_, offset := moment.Zone()
	start, end := moment.ZoneBounds()
	return offset == 0 && start.IsZero() && end.IsZero()
}

// renameRetyped gives the indexes over retyped columns the names that they would get now. PostgreSQL makes them anew from their
// definitions, which do not have the names of their columns, nor those of the partitions' indexes.
func (t *alteration) renameRetyped() {
	var attached []*catalog.Index
	for _, i := range t.r.Indexes {
		if !slices.ContainsFunc(t.retyped, func(num int16) bool { return t.indexUses(i, num) }) {
			continue
		}
		for n, key := range i.Columns {
			i.Columns[n].Name = t.currentName(key)
		}
		if nameExpressions(i); i.Parent != 0 {
			attached = append(attached, i)
			renameIndex(t.r, i, "")
		}
	}
	for _, i := range attached {
		renameIndex(t.r, i, t.copyName(t.r, i))
	}
}

// currentName is the name that the definition of a key gives it.
func (t *alteration) currentName(key catalog.IndexColumn) string {
	if key.Num != 0 {
		return t.r.ColumnByNum(key.Num).Name
	}
	written, err := parse.ParseExpr(key.Expr)
	t.names.Check(-1, err)
	return keyName(written, t.storedValue(t.r, key.Expr).x)
}

// keepsBytes tells whether x is a column under casts that change nothing of what is stored here, as from integer to bigint.
func keepsBytes(x tree.Expr, num int16) bool {
	switch x := x.(type) {
	case *tree.Var:
		return x.Entry.Columns[x.Col].Num == num
	case *tree.Cast:
		const value = "value"
		cast, _ := builtin.CastSQL(x.X.Type(), x.OID, x.Typmod, x.Explicit, value)
		return (!x.Run || cast == value) && keepsBytes(x.X, num)
	}
	return false
}
