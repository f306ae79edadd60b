package plpgsql

import (
	"bytes"
	"cmp"
	"strconv"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
)

// What loops compute most is integers, comparisons and joined texts: these need no database. An
// expression of which any part is something else goes there as a whole.

// simple computes a value of a type; compute is nil where the database has to do it.
type simple struct {
	typ     types.OID
	compute func(c *call) (types.Value, error)
}

func constant(oid types.OID, v types.Value) simple {
	return simple{oid, func(*call) (types.Value, error) { return v, nil }}
}

// simplify finds out whether a query is a simple expression.
func (v *visible) simplify(s ast.Stmt) simple {
	if !isPlain(s) {
		return simple{}
	}
	return v.simple(s.(*ast.SelectStmt).Targets[0].Value)
}

// isPlain tells whether a query is a value without any clause.
func isPlain(s ast.Stmt) bool {
	q, _ := s.(*ast.SelectStmt)
	return isSimple(s) && len(q.GroupBy) == 0 && q.Having == nil && q.Limit == nil && q.Offset == nil && q.With == nil
}

func nameOfParam(e *ast.ParamRef) *ast.ColumnRef {
	return &ast.ColumnRef{Names: []string{"$" + strconv.Itoa(e.Number)}}
}

func (v *visible) simple(e ast.Expr) simple {
	switch e := e.(type) {
	case *ast.Const:
		return simpleConst(e)
	case *ast.ColumnRef:
		return v.simpleVariable(e)
	case *ast.ParamRef:
		return v.simpleVariable(nameOfParam(e))
	case *ast.IndirectionExpr:
		return v.simpleElement(e)
	case *ast.UnaryExpr:
		if x := v.simple(e.X); e.Op.Is("-") && isInteger(x) {
			return integers(builtin.Arithmetic("-", x.typ), x.typ, constant(x.typ, types.IntValue(0)), x)
		}
	case *ast.BinaryExpr:
		return simpleOperator(e.Op, v.simple(e.Left), v.simple(e.Right))
	case *ast.NullTest:
		if x := v.simple(e.X); x.compute != nil {
			return simple{types.BoolOID, func(c *call) (types.Value, error) {
				got, err := x.compute(c)
				return types.BoolValue(got.IsNull() != e.Not), err
			}}
		}
	case *ast.NotExpr:
		if x := v.simple(e.X); x.typ == types.BoolOID {
			return simple{types.BoolOID, func(c *call) (types.Value, error) {
				got, err := x.compute(c)
				if err != nil || got.IsNull() {
					return got, err
				}
				return types.BoolValue(!got.Bool()), nil
			}}
		}
	case *ast.BoolExpr:
		args := make([]simple, len(e.Args))
		for i, x := range e.Args {
			args[i] = v.simple(x)
		}
		return simpleBool(e.Op, args)
	case *ast.InExpr:
		x, args := v.simple(e.X), make([]simple, len(e.List))
		for i, y := range e.List {
			args[i] = simpleOperator(ast.Operator{Name: "="}, x, v.simple(y))
		}
		if !e.Not {
			return simpleBool(ast.Or, args)
		}
	}
	return simple{}
}

func simpleConst(e *ast.Const) simple {
	switch e.Kind {
	case ast.ConstInt4:
		return constant(types.Int4OID, types.IntValue(e.Int))
	case ast.ConstInt8:
		return constant(types.Int8OID, types.IntValue(e.Int))
	case ast.ConstBool:
		return constant(types.BoolOID, types.BoolValue(e.Bool()))
	case ast.ConstString:
		return constant(types.UnknownOID, types.TextValue(e.Text))
	}
	return simple{}
}

func (v *visible) simpleVariable(e *ast.ColumnRef) simple {
	found, err := v.Variable(e.Names)
	if e.Star || err != nil || found == nil || found.Param == 0 || types.OID(found.Type) == types.TextOID && (found.Collate != nil || found.Collation != 0) {
		return simple{}
	}
	from := v.sources[found.Param-1]
	t := types.OID(found.Type)
	switch t {
	case types.Int4OID, types.Int8OID, types.BoolOID, types.TextOID:
	default:
		return simple{}
	}
	if from.field >= 0 {
		return simple{t, func(c *call) (types.Value, error) { return c.values[from.variable].fields[from.field], nil }}
	}
	return simple{t, func(c *call) (types.Value, error) { return c.values[from.variable].scalar, nil }}
}

// simpleBool is AND or OR: one FALSE, or TRUE, decides, and NULL is neither.
func simpleBool(op ast.BoolOp, args []simple) simple {
	for _, x := range args {
		if x.typ != types.BoolOID {
			return simple{}
		}
	}
	decides := op == ast.Or
	return simple{types.BoolOID, func(c *call) (types.Value, error) {
		result := types.BoolValue(!decides)
		for _, x := range args {
			got, err := x.compute(c)
			if err != nil || !got.IsNull() && got.Bool() == decides {
				return got, err
			}
			if got.IsNull() {
				result = got
			}
		}
		return result, nil
	}}
}

func isInteger(x simple) bool { return x.typ == types.Int4OID || x.typ == types.Int8OID }

func simpleOperator(op ast.Operator, x, y simple) simple {
	if len(op.Schema) > 0 || x.compute == nil || y.compute == nil {
		return simple{}
	}
	if isInteger(x) && isInteger(y) {
		t := types.Int4OID
		if x.typ != y.typ {
			t = types.Int8OID
		} else {
			t = x.typ
		}
		if f := builtin.Arithmetic(op.Name, t); f != nil {
			return integers(f, t, x, y)
		}
		if f := comparison(op.Name); f != nil {
			return strict(types.BoolOID, x, y, func(a, b types.Value) (types.Value, error) {
				return types.BoolValue(f(cmp.Compare(a.Int64(), b.Int64()))), nil
			})
		}
		return simple{}
	}
	isText := func(a, b simple) bool {
		return a.typ == types.TextOID && (b.typ == types.TextOID || b.typ == types.UnknownOID)
	}
	switch {
	case isText(x, y) || isText(y, x):
		if f := comparison(op.Name); op.Name == "=" || op.Name == "<>" { // their order is the database's
			return strict(types.BoolOID, x, y, func(a, b types.Value) (types.Value, error) {
				return types.BoolValue(f(bytes.Compare(a.Bytes, b.Bytes))), nil
			})
		}
		if op.Name == "||" {
			return joined(x, y)
		}
	case op.Name == "||" && (x.typ == types.TextOID && isInteger(y) || isInteger(x) && y.typ == types.TextOID):
		return joined(x, y)
	}
	return simple{}
}

// strict is an operator that gives NULL for NULL.
func strict(t types.OID, x, y simple, f func(a, b types.Value) (types.Value, error)) simple {
	return simple{t, func(c *call) (types.Value, error) {
		a, err := x.compute(c)
		if err != nil {
			return a, err
		}
		b, err := y.compute(c)
		if err != nil || a.IsNull() || b.IsNull() {
			return types.Value{}, err
		}
		return f(a, b)
	}}
}

func integers(f func(a, b int64) (int64, error), t types.OID, x, y simple) simple {
	return strict(t, x, y, func(a, b types.Value) (types.Value, error) {
		n, err := f(a.Int64(), b.Int64())
		return types.IntValue(n), err
	})
}

func joined(x, y simple) simple {
	return strict(types.TextOID, x, y, func(a, b types.Value) (types.Value, error) {
		if len(a.Bytes)+len(b.Bytes) > types.ValueBytesMax {
			return types.Value{}, types.ValueTooLarge()
		}
		text := appendPlain(make([]byte, 0, len(a.Bytes)+len(b.Bytes)+20), a)
		return types.TextBytes(appendPlain(text, b)), nil
	})
}

func appendPlain(dst []byte, v types.Value) []byte {
	if v.Kind == types.Int {
		return strconv.AppendInt(dst, v.Int64(), 10)
	}
	return append(dst, v.Bytes...)
}

// comparison is what an operator makes of an order, nil where it does not compare.
func comparison(name string) func(order int) bool {
	switch name {
	case "=":
		return func(order int) bool { return order == 0 }
	case "<>":
		return func(order int) bool { return order != 0 }
	case "<":
		return func(order int) bool { return order < 0 }
	case "<=":
		return func(order int) bool { return order <= 0 }
	case ">":
		return func(order int) bool { return order > 0 }
	case ">=":
		return func(order int) bool { return order >= 0 }
	}
	return nil
}
