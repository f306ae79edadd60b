package builtin

import (
	"bytes"
	"strconv"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// JSON_EXISTS, JSON_QUERY and JSON_VALUE. pgsql/analyze writes the calls:
//
//	sql_json_passing(names, type, value, …)                        the variables of PASSING
//	sql_json_query(clauses, type, typmod, column, item, path, variables)
//	sql_json_convert(clauses, type, typmod, item)                  an item as JSON_QUERY returns it
//	sql_json_behavior(clauses, type, typmod, item, what)           the same for the value ON EMPTY or ON ERROR
//	sql_json_unfit(what)                                           fails for such a value that a domain refuses
//
// With JSONDeferred the result of sql_json_query is a JSONOutcome followed by the value, which sql_json_outcome and sql_json_result
// take apart. The statement then computes what ON EMPTY or ON ERROR says only where it is needed.
// https://www.postgresql.org/docs/18/functions-json.html#SQLJSON-QUERY-FUNCTIONS

// JSONQuery has the function and its clauses. Without JSONExists and JSONValue it is JSON_QUERY.
type JSONQuery uint16

// Functions and clauses.
const (
	JSONExists JSONQuery = 1 << iota
	JSONValue
	JSONWrapper            // WITH UNCONDITIONAL WRAPPER
	JSONConditionalWrapper // WITH CONDITIONAL WRAPPER
	JSONOmitQuotes
	JSONErrorOnEmpty
	JSONErrorOnError
	JSONFalseOnError
	JSONDeferred
)

// JSONOutcome tells whether a query has found a value.
type JSONOutcome uint8

// Outcomes.
const (
	JSONFound JSONOutcome = iota
	JSONEmpty
	JSONFailed
)

func registerJSONQueries(r *registry) {
	r.support("sql_json_passing", false, passJSON)
	r.support("sql_json_query", true, sqlJSONQuery)
	r.support("sql_json_convert", true, func(e *Env, a []types.Value) (types.Value, error) { return jsonAskingOf(e, a).convert(a[3].Bytes) })
	r.support("sql_json_behavior", true, func(e *Env, a []types.Value) (types.Value, error) {
		v, err := jsonAskingOf(e, a).convert(a[3].Bytes)
		if types.IsBadInput(err) {
			err = unfitBehavior(a[4]).WithDetail("%s", pgerr.From(err).Message)
		}
		return v, err
	})
	r.support("sql_json_unfit", true, func(_ *Env, a []types.Value) (types.Value, error) { return types.Value{}, unfitBehavior(a[0]) })
	r.support("sql_json_outcome", true, func(_ *Env, a []types.Value) (types.Value, error) { return types.IntValue(int64(a[0].Bytes[0])), nil })
	r.support("sql_json_result", true, func(_ *Env, a []types.Value) (types.Value, error) {
		v, _, _ := types.CutTagged(a[0].Bytes[1:])
		return v, nil
	})
}

// unfitBehavior is the error for a value ON EMPTY or ON ERROR that the result cannot have. what is how the message calls that value.
func unfitBehavior(what types.Value) *pgerr.Error {
	return pgerr.New(pgerr.DatatypeMismatch, "could not coerce %s to the RETURNING type", what.Bytes)
}

// jsonPassing has the variables of PASSING: tagged names and items in turn.
type jsonPassing []byte

func (p jsonPassing) find(wanted []byte) (item []byte, ok bool) {
	for len(p) > 0 {
		name, rest, _ := types.CutTagged(p)
		value, rest, _ := types.CutTagged(rest)
		if p = rest; bytes.Equal(name.Bytes, wanted) {
			return value.Bytes, true
		}
	}
	return nil, false
}

// passJSON takes the names with a zero byte after each, and then the values, each after its type.
func passJSON(e *Env, a []types.Value) (types.Value, error) {
	var all []byte
	for i, names := 1, a[0].Bytes; i+1 < len(a); i += 2 {
		name, rest, _ := bytes.Cut(names, []byte{0})
		item, err := e.pathItem(types.OID(a[i].Int64()), a[i+1])
		if err != nil {
			return types.Value{}, err
		}
		all, names = types.AppendTagged(types.AppendTagged(all, types.TextBytes(name)), types.TextBytes(item)), rest
	}
	return types.BlobValue(all), nil
}

// pathItem makes an item of a value of SQL.
func (e *Env) pathItem(oid types.OID, v types.Value) ([]byte, error) {
	switch oid {
	case types.DateOID, types.TimeOID, types.TimetzOID, types.TimestampOID, types.TimestamptzOID:
		if !v.IsNull() {
			return momentItem(types.Moment{Type: oid, Value: v}), nil
		}
	}
	item, err := e.canonical(e.appendJSON(nil, oid, v))
	return item.Bytes, err
}

// beginPassing begins the evaluation of a path over an item, as SQL/JSON does it.
func (e *Env) beginPassing(item, path, variables types.Value) (*pathRun, *types.Path, error) {
	r, p, _, err := pathAsker{zoned: true}.begin(e, []types.Value{item, path})
	if err == nil {
		r.passed, r.objects = new(jsonPassing(variables.Bytes)), 2
	}
	return r, p, err
}

// jsonAsking is one call.
type jsonAsking struct {
	env    *Env
	how    JSONQuery
	oid    types.OID
	typmod int32
	column []byte // of JSON_TABLE, for messages
}

func jsonAskingOf(e *Env, a []types.Value) jsonAsking {
	if e.Types.RegIn == nil {
		e.SetTypes(e.Types)
	}
	return jsonAsking{env: e, how: JSONQuery(a[0].Int64()), oid: types.OID(a[1].Int64()), typmod: int32(a[2].Int64())}
}

func sqlJSONQuery(e *Env, a []types.Value) (types.Value, error) {
	q := jsonAskingOf(e, a)
	q.column = a[3].Bytes
	r, p, err := e.beginPassing(a[4], a[5], a[6])
	if err != nil {
		return types.Value{}, err
	}
	v, outcome, err := q.ask(r, p)
	switch {
	case err != nil && (!isFault(err) || q.how&JSONErrorOnError != 0):
		return types.Value{}, plainly(err, false)
	case err != nil && q.how&JSONFalseOnError != 0:
		v = types.BoolValue(false)
	case err != nil:
		v, outcome = types.Value{}, JSONFailed
	case outcome == JSONEmpty && q.how&JSONErrorOnEmpty != 0 && len(q.column) > 0:
		return v, pgerr.New("22035", "no SQL/JSON item found for specified path of column \"%s\"", q.column)
	case outcome == JSONEmpty && q.how&JSONErrorOnEmpty != 0:
		return v, pgerr.New("22035", "no SQL/JSON item found for specified path")
	}
	if q.how&JSONDeferred == 0 {
		return v, nil
	}
	return types.BlobValue(types.AppendTagged([]byte{byte(outcome)}, v)), nil
}

// ask returns the value of the call. The errors that ON ERROR is about are pathFaults.
func (q jsonAsking) ask(r *pathRun, p *types.Path) (v types.Value, _ JSONOutcome, err error) {
	to := &found{}
	if q.how&JSONExists != 0 && !p.Strict { // the first item is enough
		to = nil
	}
	exists, err := r.item(p.First, r.root, to, r.lax)
	switch {
	case err != nil:
		return v, JSONFailed, err
	case q.how&JSONExists != 0 && (q.oid == types.BoolOID || q.oid == types.Int4OID):
		return types.BoolValue(exists), JSONFound, nil
	case q.how&JSONExists != 0:
		v, err = q.convert(strconv.AppendBool(nil, exists))
	case len(to.values) == 0:
		return v, JSONEmpty, nil
	case q.how&JSONValue != 0:
		v, err = q.scalar(to.values)
	default:
		v, err = q.query(to.values)
	}
	if types.IsBadInput(err) {
		err = pathFault{pgerr.From(err)}
	}
	return v, JSONFound, err
}

// subject is what messages call the path.
func (q jsonAsking) subject(function string) string {
	if len(q.column) > 0 {
		return `JSON path expression for column "` + string(q.column) + `"`
	}
	return "JSON path expression in " + function
}

// scalar is JSON_VALUE of some items.
func (q jsonAsking) scalar(items [][]byte) (types.Value, error) {
	text, kind := asJSON(items[0]), pathKind(items[0])
	switch {
	case len(items) > 1:
		return types.Value{}, pgerr.New("22034", "%s must return single scalar item", q.subject("JSON_VALUE"))
	case kind == '[' || kind == '{':
		return types.Value{}, pgerr.New("2203F", "%s must return single scalar item", q.subject("JSON_VALUE"))
	case kind == 'z':
		return types.Value{}, nil
	case q.oid == types.JSONOID || q.oid == types.JSONBOID:
	case kind == 's':
		text = types.JSONUnquote([]byte{}, text)
	case kind == 't' || kind == 'f':
		text = text[:1]
	case kind == momentKind:
		moment, err := momentOf(items[0])
		if err != nil {
			return moment, err
		}
		text = types.AppendText(nil, momentTypes[items[0][1]], -1, moment, &q.env.Types)
	}
	return types.ParseText(q.oid, q.typmod, text, &q.env.Types)
}

// query is JSON_QUERY of some items.
func (q jsonAsking) query(items [][]byte) (types.Value, error) {
	if q.how&JSONWrapper == 0 && len(items) == 1 {
		return q.convert(asJSON(items[0]))
	} else if q.how&(JSONWrapper|JSONConditionalWrapper) == 0 {
		return types.Value{}, pgerr.New("22034", "%s must return single item when no wrapper is requested", q.subject("JSON_QUERY")).
			WithHint("Use the WITH WRAPPER clause to wrap SQL/JSON items into an array.")
	}
	l := newList('[')
	for _, item := range items {
		if err := q.env.meter.Extend(len(l.out), len(item)); err != nil {
			return types.Value{}, err
		}
		l.add(nil, asJSON(item))
	}
	return q.convert(l.shut())
}

// convert makes a value of the call's type of a JSON text.
func (q jsonAsking) convert(text []byte) (types.Value, error) {
	switch kind := types.JSONKind(text); {
	case q.how&JSONOmitQuotes != 0 && kind == 's':
		text = types.JSONUnquote([]byte{}, text)
	case q.oid == types.JSONBOID:
		return types.TextBytes(text), nil
	case q.how&JSONOmitQuotes != 0:
	case types.IsRow(q.oid):
		return populateRow(q.env, q.oid, types.Value{}, text)
	case types.ElemOf(q.oid) != 0 && kind != '[':
		return types.Value{}, pgerr.New(pgerr.InvalidTextRepresentation, "expected JSON array")
	case types.ElemOf(q.oid) != 0:
		return populateArray(q.env, types.RecordField{Type: q.oid, Typmod: q.typmod}, text)
	}
	return types.ParseText(q.oid, q.typmod, text, &q.env.Types)
}
