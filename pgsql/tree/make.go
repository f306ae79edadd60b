package tree

import (
	"slices"
	"strconv"

	"polyreme/pgsql/types"
)

// WithoutRelabel takes an implicit cast that changes nothing from x.
func WithoutRelabel(x Expr) Expr {
	if c, ok := x.(*Cast); ok && !c.Run && c.Implicit {
		return c.X
	}
	return x
}

// WithoutImplicit takes the implicit casts from x.
func WithoutImplicit(x Expr) Expr {
	for {
		c, ok := x.(*Cast)
		if !ok || !c.Implicit {
			return x
		}
		x = c.X
	}
}

// FieldName is the name of a field, f1, f2… where it has none.
func FieldName(row *Row, i int) string {
	if i < len(row.Names) {
		return row.Names[i]
	}
	return "f" + strconv.Itoa(i+1)
}

// NewInt is a constant integer of a type.
func NewInt(n int64, oid types.OID) *Const {
	return &Const{Base: Typed(oid, -1, -1), Val: types.IntValue(n)}
}

// WithoutCollate takes COLLATE from x, for what only wants to know its value.
func WithoutCollate(x Expr) Expr {
	if c, ok := x.(*Collate); ok {
		return c.X
	}
	return x
}

// TypedBool is what a boolean expression has.
func TypedBool(pos int) Base { return Typed(types.BoolOID, -1, pos) }

// IsNullConst tells whether x is the word NULL, whose type is not known.
func IsNullConst(x Expr) bool {
	c, ok := x.(*Const)
	return ok && c.Val.IsNull() && c.OID == types.UnknownOID
}

// IsNull tells whether x is the constant NULL of any type.
func IsNull(x Expr) bool {
	c, ok := x.(*Const)
	return ok && c.Val.IsNull()
}

// VarOf is the column num of an entry.
func VarOf(r *Entry, num int16) Expr {
	for i := range r.Columns {
		if r.Columns[i].Num == num {
			return NewVar(r, i, -1)
		}
	}
	return nil
}

// Both joins two conditions, either of which may be nil.
func Both(x, y Expr) Expr {
	switch {
	case x == nil:
		return y
	case y == nil:
		return x
	}
	return &Bool{Base: TypedBool(x.Position()), Kind: And, Args: []Expr{x, y}}
}

// NewVar is a column of an entry; that of a row whose fields are known is the row.
func NewVar(r *Entry, col, pos int) Expr {
	c := &r.Columns[col]
	if c.Fields != nil {
		row := &Row{Base: Typed(c.OID, -1, pos), Names: c.Names, Column: &Var{Base: Typed(c.OID, c.Typmod, pos), Entry: r, Col: col}}
		for _, f := range c.Fields {
			row.Args = append(row.Args, NewVar(r, f, pos))
		}
		return row
	}
	return &Var{Base: Typed(c.OID, c.Typmod, pos), Entry: r, Col: col}
}

// ConstInt returns the number of a constant integer.
func ConstInt(x Expr) (int64, bool) {
	c, ok := x.(*Const)
	if !ok || c.Val.Kind != types.Int {
		return 0, false
	}
	return c.Val.Int64(), true
}

// Compare compares two values as an index over the first does. op is SQLite's.
func Compare(x Expr, op string, y Expr) Expr { return CompareIn(types.Order{}, x, op, y) }

// CompareIn is Compare for an index in an order. Without a collation that is the one of the column, if x is one.
func CompareIn(order types.Order, x Expr, op string, y Expr) Expr {
	sql := "($1 " + op + " $2)"
	if c := order.Collation(x.Type()); c != "" {
		sql = "($1 " + op + " $2 COLLATE " + c + ")"
	}
	return &Template{Base: TypedBool(-1), SQL: sql, Args: []Expr{x, y}}
}

// Conjuncts are the conditions that x joins with AND.
func Conjuncts(x Expr) []Expr {
	if x == nil {
		return nil
	}
	b, ok := x.(*Bool)
	if !ok || b.Kind != And {
		return []Expr{x}
	}
	var all []Expr
	for _, arg := range b.Args {
		all = append(all, Conjuncts(arg)...)
	}
	return all
}

// StrictOfNull tells whether x is NULL, or a call that is NULL for such an argument. PostgreSQL takes that for a constant.
func StrictOfNull(x Expr) bool {
	switch x := x.(type) {
	case *Cast:
		return StrictOfNull(x.X)
	case *Call:
		return x.Fn.Strict && x.Fn.Variadic == 0 && slices.ContainsFunc(x.Args, StrictOfNull)
	}
	return IsNull(x)
}
