package plpgsql

import (
	"context"
	"math"
	"slices"
	"strconv"

	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
)

// Arrays in variables
//
// To find or change an element of a stored array takes time in proportion to the array. So a variable keeps its array unpacked
// while only a[i], a[i] := x, a := a || x and its spellings as a call touch it. All else reads it by value.packed.

// unpackAfter is how many of these touches in a row are worth unpacking an array and packing it again.
const unpackAfter = 8

// unpacked is the array of a variable.
type unpacked struct {
	types.Array
	bytes   int  // Its elements have so many bytes of text.
	changed bool // The variable's scalar is out of date.
}

// packed returns the value of a variable that is no record.
func (v *value) packed() *types.Value {
	if v.touches = 0; v.array != nil && v.array.changed {
		v.scalar, v.array = v.array.Value(), nil
	}
	return &v.scalar
}

// touch counts a use of an element, and returns the array if it is unpacked now.
func (v *value) touch(host Host) *unpacked {
	if v.touches++; v.array == nil && v.touches >= unpackAfter && !v.scalar.IsNull() {
		if a, err := decodeArray(host, v.scalar.Bytes); err != nil { // The packed form reports damage, and needs no memory.
			v.touches = 0
		} else {
			v.array = &unpacked{Array: a}
			for _, elem := range a.Elems {
				v.array.bytes += len(elem.Bytes)
			}
		}
	}
	return v.array
}

// decodeArray is types.DecodeArray within the budget of memory.
func decodeArray(host Host, stored []byte) (types.Array, error) {
	if err := host.AdmitItems(types.GuessItems(stored)); err != nil {
		return types.Array{}, err
	}
	return types.DecodeArray(stored)
}

// setItem is types.Array.Set within that budget.
func setItem(host Host, a *types.Array, at []int32, x types.Value) error {
	if len(a.Dims) == 1 {
		offset := int(at[0]) - int(a.Dims[0].Lower)
		if err := admitGrowth(host, a, max(offset+1, len(a.Elems)-offset)); err != nil {
			return err
		}
	}
	return a.Set(at, x)
}

// admitGrowth comes before an array gets a length. An array beyond the limit fails for that.
func admitGrowth(host Host, a *types.Array, length int) error {
	if length <= cap(a.Elems) || length > types.ArrayItemsMax {
		return nil
	}
	return host.AdmitItems(length + length/4)
}

// offsetOf returns the place of an element among all, or -1 if the array has none at some subscripts.
func offsetOf(dims []types.ArrayDim, at []int32) (offset int) {
	if len(at) != len(dims) {
		return -1
	}
	for i, d := range dims {
		n := int(at[i]) - int(d.Lower)
		if n < 0 || n >= int(d.Len) {
			return -1
		}
		offset = offset*int(d.Len) + n
	}
	return offset
}

// element is a[i].
func (v *value) element(host Host, at []int32) (none types.Value, err error) {
	var a types.Array
	if u := v.touch(host); u != nil {
		a = u.Array
	} else if v.scalar.IsNull() {
		return none, nil
	} else if p, ok := types.ReadPacked(v.scalar.Bytes); ok {
		r := types.ReadArray(v.scalar.Bytes)
		for n := offsetOf(p.Dims, at); n >= 0 && r.Next(); n-- {
			if n == 0 {
				return r.Elem.Clone(), nil
			}
		}
		return none, r.Err()
	} else if a, err = decodeArray(host, v.scalar.Bytes); err != nil {
		return none, err
	}
	if n := offsetOf(a.Dims, at); n >= 0 {
		return a.Elems[n], nil
	}
	return none, nil
}

// set is a[i] := x.
func (u *unpacked) set(host Host, at []int32, x types.Value) error {
	bytes := u.bytes + len(x.Bytes)
	if n := offsetOf(u.Dims, at); n >= 0 {
		bytes -= len(u.Elems[n].Bytes)
	}
	if bytes > types.ValueBytesMax {
		return types.ValueTooLarge()
	} else if err := setItem(host, &u.Array, at, x); err != nil {
		return err
	}
	u.bytes, u.changed = bytes, true
	return nil
}

// add appends elements to an array of one dimension, unless that would exceed a limit.
func (u *unpacked) add(elems ...types.Value) (added bool) {
	bytes, count := u.bytes, len(u.Elems)+len(elems)
	for _, x := range elems {
		bytes += len(x.Bytes)
	}
	if bytes > types.ValueBytesMax || count > types.ArrayItemsMax || int(u.Dims[0].Lower)+count > math.MaxInt32 {
		return false
	}
	u.Elems, u.Dims[0].Len, u.bytes, u.changed = append(u.Elems, elems...), int32(count), bytes, true
	return true
}

// arrayVariable returns the number of the variable that an expression is, if that is an array.
func (v *visible) arrayVariable(e ast.Expr) (number int, found *ast.Variable) {
	if param, ok := e.(*ast.ParamRef); ok {
		e = &ast.ColumnRef{Names: []string{"$" + strconv.Itoa(param.Number)}}
	}
	ref, ok := e.(*ast.ColumnRef)
	if !ok || ref.Star {
		return 0, nil
	}
	found, err := v.Variable(ref.Names)
	if err != nil || found == nil || found.Param == 0 || typeconv.Elem(types.OID(found.Type)) == 0 || v.sources[found.Param-1].field >= 0 {
		return 0, nil
	}
	return v.sources[found.Param-1].variable, found
}

// appending is an expression a || x, where a is a variable.
type appending struct {
	variable int
	param    int    // This parameter of the statement is a.
	by       string // This is the name of the operator, or of a function that does the same.
}

// appending returns nil unless a query is such an expression, and x can be computed without a being packed.
func (v *visible) appending(e *expression) *appending {
	if !isPlain(e.raw.Stmt) {
		return nil
	}
	array, by := appendedTo(e.raw.Stmt.(*ast.SelectStmt).Targets[0].Value)
	number, found := v.arrayVariable(array)
	if found == nil {
		return nil
	}
	isArray := func(m mention) bool { return m.variable == number }
	if slices.ContainsFunc(e.mentioned[slices.IndexFunc(e.mentioned, isArray)+1:], isArray) {
		return nil
	}
	return &appending{variable: number, param: found.Param, by: by}
}

// appendedTo returns the first operand of ||, array_append or array_cat, or nil for another expression.
func appendedTo(e ast.Expr) (array ast.Expr, by string) {
	switch e := e.(type) {
	case *ast.BinaryExpr:
		if e.Op.Is("||") {
			return e.Left, "||"
		}
	case *ast.FuncCall:
		if name := e.Name[len(e.Name)-1]; (name == "array_append" || name == "array_cat") && len(e.Args) == 2 {
			return e.Args[0], name
		}
	}
	return nil, ""
}

var emptyArray = new(types.Array).Value()

// appendTo runs an assignment if it is a := a || x and the array is unpacked.
func (c *call) appendTo(ctx context.Context, s *assign, p *prepared) (done bool, err error) {
	to, declared := &c.values[s.to.variable], c.variables[s.to.variable]
	if c.host.Overloads(p.appending.by) {
		to.touches = 0
		return false, nil
	}
	u := to.touch(c.host)
	if u == nil || len(u.Dims) != 1 {
		to.touches %= unpackAfter
		return false, nil
	}
	// The same statement with an empty array gives what is to be appended, in the type of the result.
	args := c.arguments(p.statement)
	args.given, args.replaced = &emptyArray, p.appending.param
	v, from, err := c.evaluateWith(ctx, s.value, p.statement, args)
	if err != nil {
		return true, err
	}
	if from.OID == declared.typ.OID && !v.IsNull() {
		var tail types.Array
		if *v, err = c.convert(*v, from, declared.typ); err == nil {
			tail, err = types.DecodeArray(v.Bytes)
		}
		if err == nil {
			err = admitGrowth(c.host, &u.Array, len(u.Elems)+len(tail.Elems))
		}
		if err != nil || len(tail.Dims) <= 1 && u.add(tail.Elems...) {
			return true, c.explainAssignment(err, s.value)
		}
	}
	if !v.IsNull() {
		const text = "SELECT $1 || $2"
		raws, err := c.host.Options().Parse(text)
		if err != nil {
			return true, err
		}
		join := &Statement{Text: text, Raw: raws[0], Params: []types.OID{declared.typ.OID, from.OID}}
		if *v, from, err = c.evaluateByQuery(ctx, s.value, join, []types.Value{*to.packed(), *v}); err != nil {
			return true, err
		}
	}
	return true, c.explainAssignment(c.set(ctx, s.to, v, from), s.value)
}
