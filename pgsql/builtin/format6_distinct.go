package builtin

import (
	"encoding/binary"

	"polyreme/pgsql/types"
)

// Only entries of released formats call what is here (format6.go).

// registerDistinct registers an aggregate that gives another one the first of each run of rows with equal keys. Without rows it is NULL.
//
//	pg_distinct(the other, as aggregateNamed knows it, a record as the key, arguments… ORDER BY …)
func registerDistinct(r *registry) {
	r.aggregates = append(r.aggregates, aggregateEntry{name: "pg_distinct", make: func() Aggregate { return &distinctRuns{} }})
	r.support("string_pair", false, stringPair)
}

type distinctRuns struct {
	of    *aggregateEntry
	state Aggregate
	key   []byte // of the last row
}

// Step implements Aggregate.
func (d *distinctRuns) Step(e *Env, a []types.Value) error {
	key, args := a[1].Bytes, a[2:]
	if d.of == nil {
		if d.of = aggregateNamed(string(a[0].Bytes)); d.of == nil {
			return unsupportedFunction("with DISTINCT")
		}
		d.state = d.of.make()
	} else if types.CompareRecords(d.key, key) == 0 {
		return nil
	}
	if d.key = append(d.key[:0], key...); d.of.skipNulls && anyNull(args) {
		return nil
	}
	return d.state.Step(e, args)
}

// Result implements Aggregate.
func (d *distinctRuns) Result(e *Env) (types.Value, error) {
	if d.state == nil {
		return types.Value{}, nil
	}
	return d.state.Result(e)
}

// stringPair packs a value and its delimiter into one argument, so that DISTINCT
// can be applied to both: the length of the value, the value, the delimiter.
func stringPair(e *Env, a []types.Value) (types.Value, error) {
	if a[0].IsNull() {
		return types.Value{}, nil
	}
	b := binary.AppendUvarint(e.buffer(), uint64(len(a[0].Bytes)))
	b = append(append(b, a[0].Bytes...), a[1].Bytes...)
	e.scratch = b
	return types.BlobValue(b), nil
}
