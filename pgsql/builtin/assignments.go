package builtin

import (
	"bytes"
	"cmp"
	"strconv"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// registerAssignments registers what the planner emits to fit one value into another:
//
//	jsonb_assign(jsonb, value, key, ...)    SET jsonb[key][...] = value
//	shape_set(shape, i, size, part)         SET shape[i] = part, whose first bytes it takes
//	row_as(row, defined)                    the row as one of a column definition list
//	row_reshape(value, type, of, fields)    the value with other fields in the rows of the type "of" that it has
func registerAssignments(r *registry) {
	r.support("row_reshape", true, rowReshape)
	r.support("jsonb_assign", false, jsonbAssign)
	r.support("shape_set", false, shapeSet)
	r.support("row_as", true, rowAs)
}

// jsonbAssign makes what is missing of its path, and fills arrays up with nulls.
// https://www.postgresql.org/docs/15/datatype-json.html#JSONB-SUBSCRIPTING
func jsonbAssign(e *Env, a []types.Value) (types.Value, error) {
	g := jsonAssignment{meter: e.meter, value: a[1].Bytes}
	if a[1].IsNull() {
		g.value = []byte("null")
	}
	for _, key := range a[2:] {
		if key.IsNull() {
			return key, pgerr.New(pgerr.NullValueNotAllowed, "jsonb subscript in assignment must not be null")
		} else if key.Kind == types.Int {
			key.Bytes = strconv.AppendInt(nil, key.Int64(), 10)
		}
		g.path = append(g.path, key.Bytes)
	}
	whole := a[0].Bytes
	if a[0].IsNull() && a[2].Kind == types.Int {
		whole = []byte("[]")
	} else if a[0].IsNull() {
		whole = []byte("{}")
	}
	text, err := g.into(whole, 0)
	if err != nil {
		return types.Value{}, err
	}
	return e.canonical(text)
}

type jsonAssignment struct {
	meter *types.Meter
	path  [][]byte
	value []byte
}

// into returns the text at a level of the path with the value in it. Where the level is missing, text is nil.
func (g jsonAssignment) into(text []byte, level int) ([]byte, error) {
	if level == len(g.path) {
		return g.value, nil
	}
	if err := g.meter.Charge(len(text) + len(g.value)); err != nil {
		return nil, err
	}
	at, notInteger := strconv.ParseInt(string(g.path[level]), 10, 32)
	if text == nil && notInteger == nil {
		text, at = []byte("[]"), max(at, 0)
	} else if text == nil {
		text = []byte("{}")
	}
	switch kind := types.JSONKind(text); {
	case kind == '{':
		return g.intoObject(text, level)
	case kind != '[':
		return nil, jsonError("cannot replace existing key").WithDetail("The path assumes key is a composite object, but it is a scalar value.")
	case notInteger != nil:
		return nil, pgerr.New(pgerr.InvalidTextRepresentation, "path element at position %d is not an integer: \"%s\"", level+1, g.path[level])
	case -at > int64(types.JSONLen(text)):
		return nil, pgerr.New(pgerr.InvalidParameterValue, "path element at position %d is out of range: %d", level+1, at)
	case at < 0:
		at += int64(types.JSONLen(text))
	}
	return g.intoArray(text, level, int(at))
}

func (g jsonAssignment) intoObject(text []byte, level int) ([]byte, error) {
	key, l := g.path[level], newList('{')
	var old []byte
	for it := types.IterJSON(text); it.Next(); {
		if types.JSONKeyEqual(it.Key, key) {
			old = it.Value
		} else {
			l.add(it.Key, it.Value)
		}
	}
	value, err := g.into(old, level+1)
	l.add(types.AppendJSONString(nil, key), value)
	return l.shut(), err
}

func (g jsonAssignment) intoArray(text []byte, level, at int) ([]byte, error) {
	const filler = "null"
	if err := g.meter.Extend(len(text), at*len(filler+", ")); err != nil {
		return nil, err
	}
	l, it := newList('['), types.IterJSON(text)
	for i, more := 0, it.Next(); more || i <= at; i++ {
		var value []byte
		if more {
			value = it.Value
			more = it.Next()
		}
		if i == at {
			var err error
			if value, err = g.into(value, level+1); err != nil {
				return nil, err
			}
		} else if value == nil {
			value = []byte(filler)
		}
		l.add(nil, value)
	}
	return l.shut(), nil
}

// shapeSet leaves the shape as it is where it or the part is NULL.
func shapeSet(_ *Env, a []types.Value) (types.Value, error) {
	shape, i, size, part := a[0], a[1].Int64(), a[2].Int64(), a[3]
	switch {
	case a[1].IsNull():
		return shape, subscriptNull()
	case shape.IsNull() || part.IsNull():
		return shape, nil
	case i < 0 || i >= int64(len(shape.Bytes))/size:
		return shape, arraySubscriptError("array subscript out of range")
	}
	changed := bytes.Clone(shape.Bytes)
	copy(changed[i*size:(i+1)*size], part.Bytes)
	return types.BlobValue(changed), nil
}

// rowAs gives a row the names of another, whose types it must have. (tupledesc_match)
func rowAs(_ *Env, a []types.Value) (types.Value, error) {
	mismatch := pgerr.New(pgerr.DatatypeMismatch, "function return row and query-specified return row do not match")
	if got, want := fieldCount(a[0]), fieldCount(a[1]); got == 1 && want != 1 {
		return a[0], mismatch.WithDetail("Returned row contains 1 attribute, but query expects %d.", want)
	} else if got != want {
		return a[0], mismatch.WithDetail("Returned row contains %d attributes, but query expects %d.", got, want)
	}
	var row []byte
	got, want := types.ReadRecord(a[0].Bytes), types.ReadRecord(a[1].Bytes)
	for n := 1; got.Next() && want.Next(); n++ {
		if got.Type != want.Type && !(got.Type == types.VarcharOID && want.Type == types.TextOID) {
			return a[0], mismatch.WithDetail("Returned type %s at ordinal position %d, but query expects %s.", types.FormatType(got.Type, -1), n, types.FormatType(want.Type, -1))
		}
		row = types.AppendRecord(row, types.AppendRecordField(nil, types.RecordField{Name: string(want.Name), Type: want.Type, Typmod: want.Typmod}), got.Value)
	}
	return types.TextBytes(row), cmp.Or(got.Err(), want.Err())
}

func fieldCount(row types.Value) (n int) {
	for r := types.ReadRecord(row.Bytes); r.Next(); {
		n++
	}
	return n
}

// rowReshape takes the fields as a row, in which each has the place of the one that it was, or NULL if it is new.
func rowReshape(_ *Env, a []types.Value) (types.Value, error) {
	return reshape(a[0], types.OID(a[1].Int64()), types.OID(a[2].Int64()), a[3].Bytes)
}

func reshape(v types.Value, oid, of types.OID, fields []byte) (types.Value, error) {
	elem := types.ElemOf(oid)
	if v.IsNull() || !types.IsComposite(cmp.Or(elem, oid)) {
		return v, nil
	}
	if elem != 0 {
		array, err := types.DecodeArray(v.Bytes)
		for i := 0; err == nil && i < len(array.Elems); i++ {
			array.Elems[i], err = reshape(array.Elems[i], elem, of, fields)
		}
		return array.Value(), err
	}
	var values []types.Value
	was := types.ReadRecord(v.Bytes)
	for was.Next() {
		value, err := reshape(was.Value, was.Type, of, fields)
		if err != nil {
			return v, err
		}
		values = append(values, value)
	}
	if oid != of {
		fields = v.Bytes
	}
	row := []byte{}
	for i, f := 0, types.ReadRecord(fields); f.Next(); i++ {
		var value types.Value
		if oid != of {
			value = values[i]
		} else if at := f.Value.Int64(); !f.Value.IsNull() && at >= 0 && at < int64(len(values)) {
			value = values[at]
		}
		row = types.AppendRecord(row, types.AppendRecordField(nil, types.RecordField{Name: string(f.Name), Type: f.Type, Typmod: f.Typmod}), value)
	}
	return types.TextBytes(row), was.Err()
}
