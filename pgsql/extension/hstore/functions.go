package hstore

import (
	"slices"
	"unsafe"

	"polyreme/pgsql/builtin"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
)

// hstoreWork is the work of reading or writing a byte of an hstore.
const hstoreWork = 10

// register implements the extension hstore.
func register(r builtin.Registry) {
	registerHstoreReaders(r)
	registerHstoreMakers(r)
	for _, name := range []string{"hstore_eq", "hstore_ne"} {
		r.Native("($1 "+map[string]string{"hstore_eq": "=", "hstore_ne": "<>"}[name]+" $2)", name+"(hstore,hstore)")
	}
	change := func(f func(pairs []pair, a types.Value) []pair) builtin.Scalar {
		return func(e *builtin.Env, a []types.Value) (types.Value, error) {
			pairs, err := chargedPairs(e, a[0])
			if err != nil {
				return types.Value{}, err
			}
			return valueOf(f(pairs, a[1])), e.Meter().Charge(hstoreWork * len(a[1].Bytes))
		}
	}
	r.Scalar("delete(hstore,text)", change(func(pairs []pair, key types.Value) []pair {
		return slices.DeleteFunc(pairs, func(p pair) bool { return p.Key == string(key.Bytes) })
	}))
	r.Scalar("delete(hstore,_text)", change(func(pairs []pair, keys types.Value) []pair {
		gone := textSet(keys)
		return slices.DeleteFunc(pairs, func(p pair) bool { return gone[p.Key] })
	}))
	r.Scalar("delete(hstore,hstore)", change(func(pairs []pair, other types.Value) []pair {
		gone := map[pair]bool{}
		for _, p := range pairsOf(other) {
			gone[p] = true
		}
		return slices.DeleteFunc(pairs, func(p pair) bool { return gone[p] })
	}))
	r.Scalar("slice(hstore,_text)", change(func(pairs []pair, keys types.Value) []pair {
		stays := textSet(keys)
		return slices.DeleteFunc(pairs, func(p pair) bool { return !stays[p.Key] })
	}))
	r.Scalar("hs_concat(hstore,hstore)", change(func(pairs []pair, other types.Value) []pair {
		return append(pairsOf(other), pairs...)
	}))
}

// chargedPairs charges for the pairs of a value and returns them.
func chargedPairs(e *builtin.Env, v types.Value) ([]pair, error) {
	if err := e.Meter().Charge(hstoreWork * len(v.Bytes)); err != nil {
		return nil, err
	}
	return pairsOf(v), nil
}

// textSet is the elements of a text[] that are not NULL.
func textSet(array types.Value) map[string]bool {
	set := map[string]bool{}
	for r := types.ReadArray(array.Bytes); r.Next(); {
		if !r.Elem.IsNull() {
			set[string(r.Elem.Bytes)] = true
		}
	}
	return set
}

// textOf is the value of a pair.
func textOf(p pair) types.Value {
	if p.Null {
		return types.Value{}
	}
	return types.TextValue(p.Value)
}

func registerHstoreReaders(r builtin.Registry) {
	find := func(pairs []pair, key string) (pair, bool) {
		i := slices.IndexFunc(pairs, func(p pair) bool { return p.Key == key })
		if i < 0 {
			return pair{Null: true}, false
		}
		return pairs[i], true
	}
	read := func(f func(pairs []pair, a []types.Value) types.Value) builtin.Scalar {
		return func(e *builtin.Env, a []types.Value) (types.Value, error) {
			pairs, err := chargedPairs(e, a[0])
			if err != nil {
				return types.Value{}, err
			}
			return f(pairs, a), e.Meter().Charge(len(pairs))
		}
	}
	r.Scalar("fetchval(hstore,text)", read(func(pairs []pair, a []types.Value) types.Value {
		p, _ := find(pairs, string(a[1].Bytes))
		return textOf(p)
	}))
	for _, name := range []string{"exist", "isexists"} {
		r.Scalar(name+"(hstore,text)", read(func(pairs []pair, a []types.Value) types.Value {
			_, ok := find(pairs, string(a[1].Bytes))
			return types.BoolValue(ok)
		}))
	}
	for _, name := range []string{"defined", "isdefined"} {
		r.Scalar(name+"(hstore,text)", read(func(pairs []pair, a []types.Value) types.Value {
			p, _ := find(pairs, string(a[1].Bytes))
			return types.BoolValue(!p.Null)
		}))
	}
	count := func(pairs []pair, keys map[string]bool) (n int) {
		for _, p := range pairs {
			if keys[p.Key] {
				n++
			}
		}
		return n
	}
	r.Scalar("exists_any(hstore,_text)", read(func(pairs []pair, a []types.Value) types.Value {
		return types.BoolValue(count(pairs, textSet(a[1])) > 0)
	}))
	r.Scalar("exists_all(hstore,_text)", read(func(pairs []pair, a []types.Value) types.Value {
		keys := textSet(a[1])
		return types.BoolValue(count(pairs, keys) == len(keys))
	}))
	contains := func(x, y int) builtin.Scalar {
		return func(e *builtin.Env, a []types.Value) (types.Value, error) {
			all, err := chargedPairs(e, a[x])
			if err != nil {
				return types.Value{}, err
			}
			has := make(map[pair]bool, len(all))
			for _, p := range all {
				has[p] = true
			}
			part, err := chargedPairs(e, a[y])
			return types.BoolValue(!slices.ContainsFunc(part, func(p pair) bool { return !has[p] })), err
		}
	}
	r.Scalar("hs_contains(hstore,hstore)", contains(0, 1))
	r.Scalar("hs_contained(hstore,hstore)", contains(1, 0))
	r.Scalar("slice_array(hstore,_text)", read(func(pairs []pair, a []types.Value) types.Value {
		values := make(map[string]types.Value, len(pairs))
		for _, p := range pairs {
			values[p.Key] = textOf(p)
		}
		var out []types.Value
		for r := types.ReadArray(a[1].Bytes); r.Next(); {
			out = append(out, values[string(r.Elem.Bytes)])
		}
		return types.ArrayValue(out)
	}))
	registerHstoreLists(r, read)
}

// registerHstoreLists implements what gives all keys or values.
func registerHstoreLists(r builtin.Registry, read func(f func(pairs []pair, a []types.Value) types.Value) builtin.Scalar) {
	list := func(keys, values bool) func(pairs []pair) []types.Value {
		return func(pairs []pair) (out []types.Value) {
			for _, p := range pairs {
				if keys {
					out = append(out, types.TextValue(p.Key))
				}
				if values {
					out = append(out, textOf(p))
				}
			}
			return out
		}
	}
	for name, of := range map[string]func([]pair) []types.Value{
		"akeys": list(true, false), "avals": list(false, true), "hstore_to_array": list(true, true),
	} {
		r.Scalar(name+"(hstore)", read(func(pairs []pair, _ []types.Value) types.Value { return types.ArrayValue(of(pairs)) }))
	}
	r.Scalar("hstore_to_matrix(hstore)", read(func(pairs []pair, _ []types.Value) types.Value {
		array := types.NewArray(list(true, true)(pairs))
		if len(pairs) > 0 {
			array.Dims = []types.ArrayDim{{Len: int32(len(pairs)), Lower: 1}, {Len: 2, Lower: 1}}
		}
		return array.Value()
	}))
	rows := func(columns []string, row func(p pair) []types.Value) (string, []string, builtin.SetFunction) {
		return "$1", columns, func(e *builtin.Env, a []types.Value) (builtin.Rows, error) {
			pairs, err := chargedPairs(e, a[0])
			all := make([][]types.Value, len(pairs))
			for i, p := range pairs {
				all[i] = row(p)
			}
			return builtin.RowsOf(all), err
		}
	}
	for key, of := range map[string]struct {
		columns []string
		row     func(p pair) []types.Value
	}{
		"skeys(hstore)": {[]string{"value"}, func(p pair) []types.Value { return []types.Value{types.TextValue(p.Key)} }},
		"svals(hstore)": {[]string{"value"}, func(p pair) []types.Value { return []types.Value{textOf(p)} }},
		"each(hstore)": {[]string{"key", "value"}, func(p pair) []types.Value {
			return []types.Value{types.TextValue(p.Key), textOf(p)}
		}},
	} {
		args, columns, start := rows(of.columns, of.row)
		r.Set(key, args, columns, start)
	}
}

// pairOf makes a pair that shares the bytes of two arguments, and so must not outlive the call.
func pairOf(key, value types.Value) pair {
	text := func(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) }
	return pair{Key: text(key.Bytes), Value: text(value.Bytes), Null: value.IsNull()}
}

func registerHstoreMakers(r builtin.Registry) {
	for _, name := range []string{"hstore", "tconvert"} {
		r.Scalar(name+"(text,text)", func(_ *builtin.Env, a []types.Value) (types.Value, error) {
			if a[0].IsNull() {
				return types.Value{}, nil
			}
			return valueOf([]pair{pairOf(a[0], a[1])}), nil
		})
	}
	r.Scalar("hstore(_text,_text)", func(e *builtin.Env, a []types.Value) (types.Value, error) {
		if a[0].IsNull() {
			return types.Value{}, nil
		}
		keys, err := types.DecodeArray(a[0].Bytes)
		if err != nil {
			return types.Value{}, err
		}
		values := types.NewArray(make([]types.Value, len(keys.Elems)))
		if !a[1].IsNull() {
			if values, err = types.DecodeArray(a[1].Bytes); err != nil {
				return types.Value{}, err
			}
		}
		if len(keys.Dims) > 1 || len(values.Dims) > 1 {
			return types.Value{}, pgerr.New(pgerr.ArraySubscriptError, "wrong number of array subscripts")
		}
		if len(keys.Elems) != len(values.Elems) {
			return types.Value{}, pgerr.New(pgerr.ArraySubscriptError, "arrays must have same bounds")
		}
		pairs := make([]pair, len(keys.Elems))
		for i, key := range keys.Elems {
			if key.IsNull() {
				return types.Value{}, errNullKey()
			}
			pairs[i] = pairOf(key, values.Elems[i])
		}
		return valueOf(pairs), e.Meter().Charge(hstoreWork * (len(a[0].Bytes) + len(a[1].Bytes)))
	})
	r.Scalar("hstore(_text)", func(e *builtin.Env, a []types.Value) (types.Value, error) {
		v, err := ofArray(a[0])
		if err != nil {
			return v, err
		}
		return v, e.Meter().Charge(hstoreWork * len(a[0].Bytes))
	})
	registerHstoreJSON(r)
	registerHstoreRecords(r)
}

// rowOrNulls returns a row of NULLs in the place of a NULL of a composite type.
func rowOrNulls(e *builtin.Env, row types.Value, oid int64) (types.Value, error) {
	if !row.IsNull() || !e.Format.Has(raftlog.NullRows) || !types.IsComposite(types.OID(oid)) {
		return row, nil
	}
	return types.MakeComposite(types.OID(oid), &e.Types, func(int, types.RecordField) (types.Value, error) { return types.Value{}, nil })
}

// registerHstoreRecords implements what makes rows to pairs, and puts pairs into rows.
func registerHstoreRecords(r builtin.Registry) {
	r.Typed("hstore(record)", "$1,@1", func(e *builtin.Env, a []types.Value) (_ types.Value, err error) {
		if a[0], err = rowOrNulls(e, a[0], builtin.IntArg(a, 1, 0)); a[0].IsNull() {
			return types.Value{}, err
		}
		var pairs []pair
		for r := types.ReadRecord(a[0].Bytes); r.Next(); {
			p := pair{Key: string(r.Name), Null: r.Value.IsNull()}
			if !p.Null {
				p.Value = string(types.AppendText(nil, r.Type, r.Typmod, r.Value, &e.Types))
			}
			pairs = append(pairs, p)
		}
		return valueOf(pairs), e.Meter().Charge(hstoreWork * len(a[0].Bytes))
	})
	r.Typed("populate_record(anyelement,hstore)", "$1,$2,@1", func(e *builtin.Env, a []types.Value) (types.Value, error) {
		base, err := rowOrNulls(e, a[0], builtin.IntArg(a, 2, 0))
		switch {
		case err != nil:
			return types.Value{}, err
		case base.IsNull():
			return types.Value{}, pgerr.Unsupported("populate_record() of no row is not supported")
		case a[1].IsNull():
			return a[0], nil
		}
		pairs, err := chargedPairs(e, a[1])
		if err != nil {
			return types.Value{}, err
		}
		given := make(map[string]pair, len(pairs))
		for _, p := range pairs {
			given[p.Key] = p
		}
		var row []byte
		for r := types.ReadRecord(base.Bytes); r.Next(); {
			v := r.Value
			if p, ok := given[string(r.Name)]; ok && p.Null {
				v = types.Value{}
			} else if ok {
				if v, err = types.ParseText(r.Type, r.Typmod, []byte(p.Value), &e.Types); err != nil {
					return types.Value{}, err
				}
			}
			row = types.AppendRecord(row, types.AppendRecordField(nil, types.RecordField{Name: string(r.Name), Type: r.Type, Typmod: r.Typmod}), v)
		}
		return types.TextBytes(row), e.Meter().Charge(hstoreWork * len(a[0].Bytes))
	})
}

// registerHstoreJSON implements the casts to json and jsonb. The loose ones write numbers and
// booleans as such.
func registerHstoreJSON(r builtin.Registry) {
	for _, loose := range []bool{false, true} {
		write := func(e *builtin.Env, a []types.Value) (types.Value, error) {
			pairs, err := chargedPairs(e, a[0])
			if err != nil {
				return types.Value{}, err
			}
			return e.Text(appendJSON(e.Buffer(), pairs, loose)), nil
		}
		suffix := ""
		if loose {
			suffix = "_loose"
		}
		r.Scalar("hstore_to_json"+suffix+"(hstore)", write)
		r.Scalar("hstore_to_jsonb"+suffix+"(hstore)", func(e *builtin.Env, a []types.Value) (types.Value, error) {
			v, err := write(e, a)
			if err != nil {
				return types.Value{}, err
			}
			return types.ParseText(types.JSONBOID, -1, slices.Clone(v.Bytes), &e.Types)
		})
	}
}
