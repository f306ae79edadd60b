package builtin

import (
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// The constructors of SQL/JSON, their aggregates, and IS JSON. pgsql/analyze writes the calls.
// https://www.postgresql.org/docs/18/functions-json.html#FUNCTIONS-JSON-CREATION-TABLE

// JSONBuild has the clauses of a constructor.
type JSONBuild uint8

// Clauses.
const (
	JSONBinary JSONBuild = 1 << iota // the result is jsonb
	JSONAbsent                       // ABSENT ON NULL
	JSONUnique                       // WITH UNIQUE KEYS
)

func registerJSONConstructors(r *registry) {
	r.support("sql_json_array", false, func(e *Env, a []types.Value) (types.Value, error) {
		how := JSONBuild(a[0].Int64())
		var present []argument
		for i := 1; i+1 < len(a); i += 2 {
			if !a[i+1].IsNull() || how&JSONAbsent == 0 {
				present = append(present, argument{types.OID(a[i].Int64()), a[i+1]})
			}
		}
		b, err := e.appendBuiltArray(nil, present)
		return e.built(how, b, err)
	})
	r.support("sql_json_object", false, sqlJSONObject)
	r.support("sql_json_is", true, isJSON)
	r.support("sql_json_unique", true, func(e *Env, a []types.Value) (types.Value, error) {
		unique, err := e.hasUniqueKeys(a[0].Bytes)
		if err == nil && !unique {
			err = pgerr.New(duplicateJSONKey, "duplicate JSON object key value")
		}
		return a[0], err
	})
	r.support("sql_json_decode", true, func(_ *Env, a []types.Value) (types.Value, error) {
		return types.TextBytes(a[0].Bytes), types.CheckUTF8(a[0].Bytes)
	})
	r.support("sql_json_encode", true, func(_ *Env, a []types.Value) (types.Value, error) { return types.BlobValue(a[0].Bytes), nil })
	for i, j := range jsonNames {
		binary := JSONBuild(i) * JSONBinary
		r.aggregate(j+"_agg_strict(anyelement)", "json_item($1,@1),$1 IS NULL", false, func() Aggregate {
			return &jsonItems{sparseAgg{jsonAgg: jsonAgg{binary: binary != 0, open: "[", shut: "]", nested: "\n "}}}
		})
		for suffix, how := range map[string]JSONBuild{"_strict": JSONAbsent, "_unique": JSONUnique, "_unique_strict": JSONAbsent | JSONUnique} { // in any order: each has its own key
			r.aggregate(j+"_object_agg"+suffix+"(any,any)", "@*", false, func() Aggregate {
				return &jsonPairs{sparseAgg{jsonAgg: jsonAgg{binary: binary != 0, open: "{ ", shut: " }"}}, jsonKeys{how: how | binary}}
			})
		}
	}
}

const duplicateJSONKey = "22030"

// built returns the value of a text that a constructor has written.
func (e *Env) built(how JSONBuild, text []byte, err error) (types.Value, error) {
	switch {
	case err != nil:
		return types.Value{}, err
	case how&JSONBinary != 0:
		return e.canonical(text)
	}
	return e.text(text), nil
}

// jsonKeys are those of an object that is being built.
type jsonKeys struct {
	how  JSONBuild
	seen map[string]bool
}

// add notes a key, and tells whether its pair is to be written.
func (k *jsonKeys) add(e *Env, key, value argument) (written bool, err error) {
	if key.v.IsNull() {
		return false, nullKey()
	}
	if k.how&JSONUnique != 0 {
		text, err := e.appendJSONKey(nil, key)
		switch {
		case err != nil:
			return false, err
		case k.seen[string(text)] && k.how&JSONBinary != 0:
			return false, pgerr.New(duplicateJSONKey, "duplicate JSON object key value")
		case k.seen[string(text)]:
			return false, pgerr.New(duplicateJSONKey, "duplicate JSON object key value: %s", text)
		case k.seen == nil:
			k.seen = map[string]bool{}
		}
		k.seen[string(text)] = true
		if err := e.meter.Extend(valueOverhead*len(k.seen), len(text)); err != nil {
			return false, err
		}
	}
	return !value.v.IsNull() || k.how&JSONAbsent == 0, nil
}

// sqlJSONObject takes the clauses, and then keys and values in turn, each after its type.
func sqlJSONObject(e *Env, a []types.Value) (types.Value, error) {
	keys := jsonKeys{how: JSONBuild(a[0].Int64())}
	args, err := anyArguments(a[1:])
	if err != nil {
		return types.Value{}, err
	}
	var present []argument
	for i := 0; i+1 < len(args); i += 2 {
		if args[i].v.IsNull() && keys.how&JSONBinary != 0 {
			return types.Value{}, jsonError("argument %d: key must not be null", i+1)
		}
		if written, err := keys.add(e, args[i], args[i+1]); err != nil {
			return types.Value{}, err
		} else if written {
			present = append(present, args[i], args[i+1])
		}
	}
	b, err := e.appendBuiltObject(nil, present, keys.how&JSONBinary != 0)
	return e.built(keys.how, b, err)
}

// sparseAgg is a jsonAgg that leaves rows out. If it has left out all, its result is empty and not NULL.
type sparseAgg struct {
	jsonAgg
	begun bool
}

func (s *sparseAgg) Result(e *Env) (types.Value, error) {
	if s.out != nil || !s.begun {
		return s.jsonAgg.Result(e)
	} else if s.binary {
		return e.canonical([]byte(s.open + s.shut))
	}
	return types.TextValue(s.open + s.shut), nil
}

// jsonItems is json_agg_strict. It takes an item, and whether that is for a NULL.
type jsonItems struct{ sparseAgg }

func (s *jsonItems) Step(e *Env, a []types.Value) error {
	if s.begun = true; a[1].Bool() {
		return nil
	}
	return s.jsonAgg.Step(e, a)
}

// jsonPairs is json_object_agg with clauses. It takes a key and a value, each after its type.
type jsonPairs struct {
	sparseAgg
	keys jsonKeys
}

func (s *jsonPairs) Step(e *Env, a []types.Value) error {
	key, value := argument{types.OID(a[0].Int64()), a[1]}, argument{types.OID(a[2].Int64()), a[3]}
	if s.begun = true; key.v.IsNull() && s.binary {
		return jsonError("field name must not be null")
	}
	if written, err := s.keys.add(e, key, value); err != nil || !written {
		return err
	}
	pair, err := e.appendJSONKey(nil, key)
	if err != nil {
		return err
	}
	return s.jsonAgg.Step(e, []types.Value{types.TextBytes(e.appendJSON(append(pair, " : "...), value.oid, value.v))})
}

// isJSON takes a text, the kind that it has to be of, and whether its keys have to be unique.
func isJSON(e *Env, a []types.Value) (types.Value, error) {
	const work = 16 // of reading a byte
	text := a[0].Bytes
	if err := e.meter.Charge(work * len(text)); err != nil {
		return types.Value{}, err
	}
	if err := types.ValidateJSON(text); types.IsBadInput(err) {
		return types.BoolValue(false), nil
	} else if err != nil {
		return types.Value{}, err
	}
	kind := jsonKindName(types.JSONKind(text))
	if kind != "object" && kind != "array" {
		kind = "scalar"
	}
	if wanted := string(a[1].Bytes); wanted != "" && wanted != kind {
		return types.BoolValue(false), nil
	} else if !a[2].Bool() {
		return types.BoolValue(true), nil
	}
	unique, err := e.hasUniqueKeys(text)
	return types.BoolValue(unique), err
}

// hasUniqueKeys tells whether no object in a valid text has a key twice.
func (e *Env) hasUniqueKeys(text []byte) (bool, error) {
	if err := e.meter.Charge(valueOverhead + len(text)); err != nil {
		return false, err
	}
	object, seen := types.JSONKind(text) == '{', map[string]bool{}
	for it := types.IterJSON(text); it.Next(); {
		if object {
			key := string(types.JSONUnquote(nil, it.Key))
			if seen[key] {
				return false, nil
			}
			seen[key] = true
		}
		if unique, err := e.hasUniqueKeys(it.Value); err != nil || !unique {
			return false, err
		}
	}
	return true, nil
}
