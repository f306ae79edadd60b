package builtin

import "polyreme/pgsql/types"

// Distinct is the name of an aggregate that gives another one the first of each run of rows with equal keys. Without rows it is NULL.
//
//	pg_distinct(the other, as Function.Framed calls it, a record as the key, arguments… ORDER BY …)
const Distinct = "pg_distinct"

func registerDistinct(r *registry) {
	r.aggregates = append(r.aggregates, aggregateEntry{name: Distinct, make: func() Aggregate { return &distinctRuns{} }})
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
