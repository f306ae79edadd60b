package builtin

import (
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// registerInputOutput implements the input, output and send functions of the
// types, which can be called by name like any other.
func registerInputOutput(r *registry) {
	for t := range types.All {
		if !t.Implemented || t.IsArray() || t.Kind != 'b' || t.Name == "txid_snapshot" { // which has the functions of pg_snapshot
			continue
		}
		oid := t.OID
		if r.byKey[t.Output] == nil && t.Output != "array_out" {
			r.scalar(t.Output, func(e *Env, a []types.Value) (types.Value, error) {
				return e.text(types.AppendText(e.buffer(), oid, -1, a[0], &e.Types)), nil
			})
		}
		if r.byKey[t.Input] == nil && t.Input != "array_in" {
			r.scalar(t.Input, func(e *Env, a []types.Value) (types.Value, error) {
				return types.ParseText(oid, int32(intArg(a, 2, -1)), a[0].Bytes, &e.Types)
			})
		}
		if r.byKey[t.Send] == nil && t.Send != "array_send" && t.Send != "" {
			r.scalar(t.Send, func(e *Env, a []types.Value) (types.Value, error) {
				return e.blob(types.AppendBinary(e.buffer(), oid, -1, a[0], &e.Types)), nil
			})
		}
		if t.ModOut != "" && r.byKey[t.ModOut] == nil {
			r.scalar(t.ModOut, func(_ *Env, a []types.Value) (types.Value, error) {
				return types.TextBytes(types.AppendTypmod(nil, oid, int32(a[0].Int64()))), nil
			})
		}
	}
	for _, key := range []string{"array_out", "anyarray_out", "anycompatiblearray_out", "enum_out", "anyenum_out"} {
		r.typed(key, "$1,@1", func(e *Env, a []types.Value) (types.Value, error) {
			return e.text(types.AppendText(e.buffer(), types.OID(a[1].Int64()), -1, a[0], &e.Types)), nil
		})
	}
	for _, key := range []string{"array_send", "anyarray_send", "anycompatiblearray_send", "enum_send"} {
		r.typed(key, "$1,@1", func(e *Env, a []types.Value) (types.Value, error) {
			return e.blob(types.AppendBinary(e.buffer(), types.OID(a[1].Int64()), -1, a[0], &e.Types)), nil
		})
	}
}

// templateCacheMax bounds the templates of each kind kept on a connection.
const templateCacheMax = 64

// template returns a template of to_char, parsed when it is first seen.
func template[T any](cache *map[string]T, pattern []byte, parse func(string) (T, error)) (T, error) {
	if f, ok := (*cache)[string(pattern)]; ok {
		return f, nil
	}
	f, err := parse(string(pattern))
	if err != nil {
		return f, err
	}
	if *cache == nil || len(*cache) >= templateCacheMax {
		*cache = make(map[string]T, 4)
	}
	(*cache)[string(pattern)] = f
	return f, nil
}

// templateBytesMax bounds the template of to_char and its kin, each letter of which is
// looked up among all patterns.
const templateBytesMax = 8 << 10

// chargeTemplate charges for a template, and refuses one that is too long.
func (e *Env) chargeTemplate(pattern types.Value) error {
	if n := len(pattern.Bytes); n > templateBytesMax {
		return pgerr.New(pgerr.ProgramLimitExceeded, "format template is too long").
			WithDetail("It can have at most %d bytes.", templateBytesMax)
	}
	return e.meter.Charge(256 * len(pattern.Bytes))
}

// registerFormatting implements to_char and its inverses.
func registerFormatting(r *registry) {
	for key, oid := range map[string]types.OID{
		"timestamp_to_char": types.TimestampOID, "timestamptz_to_char": types.TimestamptzOID, "interval_to_char": types.IntervalOID,
	} {
		r.scalar(key, func(e *Env, a []types.Value) (types.Value, error) {
			if err := e.chargeTemplate(a[1]); err != nil {
				return types.Value{}, err
			}
			f, _ := template(&e.dateFormats, a[1].Bytes, func(pattern string) (*types.DateFormat, error) {
				return types.ParseDateFormat(pattern), nil
			})
			text, ok, err := f.ToChar(oid, a[0], &e.Types)
			if err != nil || !ok {
				return types.Value{}, err
			}
			return types.TextValue(text), nil
		})
	}
	for key, format := range map[string]func(f *types.NumberFormat, v types.Value) (string, error){
		"int4_to_char": func(f *types.NumberFormat, v types.Value) (string, error) {
			return f.Numeric(types.NumericInt(v.Int64()))
		},
		"int8_to_char": func(f *types.NumberFormat, v types.Value) (string, error) {
			return f.Numeric(types.NumericInt(v.Int64()))
		},
		"numeric_to_char": func(f *types.NumberFormat, v types.Value) (string, error) { return f.Numeric(types.NumericOf(v)) },
		"float8_to_char":  func(f *types.NumberFormat, v types.Value) (string, error) { return f.Float(v.Float8(), 64) },
		"float4_to_char":  func(f *types.NumberFormat, v types.Value) (string, error) { return f.Float(v.Float8(), 32) },
	} {
		r.scalar(key, func(e *Env, a []types.Value) (types.Value, error) {
			if err := e.chargeTemplate(a[1]); err != nil {
				return types.Value{}, err
			}
			f, err := template(&e.numberFormats, a[1].Bytes, types.ParseNumberFormat)
			if err != nil {
				return types.Value{}, err
			}
			text, err := format(f, a[0])
			if err != nil && f.Roman() && e.edges18() { // it shows any number without a numeral as it does 0
				text, err = f.Numeric(types.NumericInt(0))
			}
			if err != nil {
				return types.Value{}, err
			}
			return types.TextValue(text), nil
		})
	}
	r.scalar("to_date", func(e *Env, a []types.Value) (types.Value, error) {
		if err := e.chargeTemplate(a[1]); err != nil {
			return types.Value{}, err
		}
		return integer(types.ToDate(string(a[0].Bytes), string(a[1].Bytes), &e.Types))
	})
	r.scalar("to_timestamp", func(e *Env, a []types.Value) (types.Value, error) {
		if err := e.chargeTemplate(a[1]); err != nil {
			return types.Value{}, err
		}
		return integer(types.ToTimestampFormat(string(a[0].Bytes), string(a[1].Bytes), &e.Types))
	})
	r.scalar("numeric_to_number", func(e *Env, a []types.Value) (types.Value, error) {
		if err := e.chargeTemplate(a[1]); err != nil {
			return types.Value{}, err
		}
		if len(a[1].Bytes) == 0 {
			return types.Value{}, nil
		}
		n, err := types.ToNumber(string(a[0].Bytes), string(a[1].Bytes), &e.Types)
		if err != nil {
			return types.Value{}, err
		}
		return e.numeric(n), nil
	})
}
