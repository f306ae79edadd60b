package builtin

import (
	"bytes"
	"cmp"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// registerPopulate implements json_populate_record and its kin.
// https://www.postgresql.org/docs/15/functions-json.html#FUNCTIONS-JSON-PROCESSING-TABLE
func registerPopulate(r *registry) {
	for _, kind := range []string{"json", "jsonb"} {
		args := "$1,$2,@1"
		if kind == "json" {
			args += ",$3" // use_json_as_text, which PostgreSQL does not look at either
		}
		r.typed(kind+"_populate_record", args, func(e *Env, a []types.Value) (types.Value, error) {
			if a[1].IsNull() {
				return a[0], nil
			}
			return populateRow(e, types.OID(a[2].Int64()), a[0], a[1].Bytes)
		})
		name := kind + "_populate_recordset"
		r.set(name, args, []string{"value"}, func(e *Env, a []types.Value) (Rows, error) {
			if k := types.JSONKind(a[1].Bytes); k != '[' && k != 0 {
				return nil, pgerr.New(pgerr.InvalidParameterValue, "cannot call %s on a non-array", name)
			}
			return &populated{e, name, types.OID(a[2].Int64()), a[0].Clone(), types.IterJSON(bytes.Clone(a[1].Bytes))}, nil
		})
	}
}

// populated are the rows of an array of objects.
type populated struct {
	env   *Env
	name  string
	oid   types.OID
	base  types.Value
	items types.JSONIter
}

func (p *populated) Next() ([]types.Value, error) {
	if !p.items.Next() {
		return nil, nil
	}
	if types.JSONKind(p.items.Value) != '{' {
		return nil, pgerr.New(pgerr.InvalidParameterValue, "argument of %s must be an array of objects", p.name)
	}
	row, err := populateRow(p.env, p.oid, p.base, p.items.Value)
	return []types.Value{row}, err
}

// populateRow makes a row of an object. Fields that it has no key for are those of base.
func populateRow(e *Env, oid types.OID, base types.Value, object []byte) (types.Value, error) {
	if e.Types.RegIn == nil {
		e.SetTypes(e.Types)
	}
	env := e.Types
	switch kind := types.JSONKind(object); {
	case !types.IsRow(oid):
		return base, pgerr.New(pgerr.DatatypeMismatch, "first argument of json_populate_record must be a row type")
	case kind == '[':
		return base, pgerr.New(pgerr.InvalidParameterValue, "cannot call populate_composite on an array")
	case kind != '{':
		return base, pgerr.New(pgerr.InvalidParameterValue, "cannot call populate_composite on a scalar")
	case oid == types.RecordOID && base.IsNull():
		return base, pgerr.Unsupported("could not determine row type for result of json_populate_record").
			WithHint("Provide a non-null record argument, or call the function in the FROM clause using a column definition list.")
	case oid == types.RecordOID:
		env.Fields = func(types.OID) (fields []types.RecordField) {
			for r := types.ReadRecord(base.Bytes); r.Next(); {
				fields = append(fields, types.RecordField{Name: string(r.Name), Type: r.Type, Typmod: r.Typmod})
			}
			return fields
		}
	}
	was := types.ReadRecord(base.Bytes)
	return types.MakeComposite(oid, &env, func(_ int, f types.RecordField) (types.Value, error) {
		was.Next()
		if err := e.meter.Charge(len(object)); err != nil {
			return types.Value{}, err
		}
		if value, ok := types.JSONKey(object, []byte(f.Name)); ok {
			return populate(e, f, was.Value, value)
		}
		return was.Value, nil
	})
}

// populate makes a field of a JSON value.
func populate(e *Env, f types.RecordField, was types.Value, value []byte) (v types.Value, err error) {
	switch kind := types.JSONKind(value); {
	case kind == 'z':
		return v, nil
	case f.Type == types.JSONOID || f.Type == types.JSONBOID:
	case kind == 's':
		if value, err = types.JSONString(value); err != nil {
			return v, err
		}
	case types.IsRow(f.Type):
		return populateRow(e, f.Type, was, value)
	case types.ElemOf(f.Type) != 0:
		return populateArray(e, f, value)
	}
	return types.ParseText(f.Type, f.Typmod, value, &e.Types)
}

// populateArray makes an array with as many dimensions as the first element is deep.
func populateArray(e *Env, f types.RecordField, value []byte) (types.Value, error) {
	const dimsMax, itemWork = 6, 64
	var array types.Array
	level := [][]byte{value}
	for len(array.Dims) == 0 || len(array.Dims) < dimsMax && len(level) > 0 && types.JSONKind(level[0]) == '[' {
		n := types.JSONLen(level[0])
		var below [][]byte
		for i, one := range level {
			if types.JSONKind(one) != '[' {
				return types.Value{}, pgerr.New(pgerr.InvalidTextRepresentation, "expected JSON array").WithHint("See the value of key \"%s\".", f.Name)
			}
			for items := types.IterJSON(one); items.Next(); below = append(below, items.Value) {
				if err := e.meter.Extend(itemWork*len(below), itemWork); err != nil {
					return types.Value{}, err
				}
			}
			if len(below) != (i+1)*n {
				return types.Value{}, pgerr.New(pgerr.InvalidTextRepresentation, "malformed JSON array").
					WithDetail("Multidimensional arrays must have sub-arrays with matching dimensions.")
			}
		}
		array.Dims, level = append(array.Dims, types.ArrayDim{Len: int32(n), Lower: 1}), below
	}
	if f.Type = types.ElemOf(f.Type); len(level) == 0 {
		array.Dims = nil
	}
	size := 0
	for _, one := range level {
		v, err := populate(e, f, types.Value{}, one)
		if err = cmp.Or(err, e.meter.Extend(size, len(v.Bytes))); err != nil {
			return v, err
		}
		array.Elems, size = append(array.Elems, v), size+len(v.Bytes)
	}
	return e.zeros(array.Value()), nil
}
