package builtin

import (
	"math"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// What only entries of released formats call
//
// Up to format 6 SQLite ran all queries and writes, and their texts could reach the log: up to format 5 those of any
// transaction that wrote, and in format 6 those of a SERIALIZABLE one that was prepared, or that committed during an upgrade.
// Logs and archives are read for ever. So the functions of these texts stay, in the files format6*.go, with their results and
// with the work that they charge. This release writes no text that calls them.

// registerFormat6 registers all of them. Those of this file are
//
//	pg_single(x)               aggregate: the one value of a scalar sub-query
//	pg_limit(n), pg_offset(n)  checked counts of LIMIT and OFFSET
//	array_values(array)        the table of its elements, which is empty for NULL
//	pg_claim(…)                true; on the client's node it locked a row for a sub-query
//	pg_row_free(table, row)    true; on the client's node it told whether SKIP LOCKED may try a row
func registerFormat6(r *registry) {
	r.aggregates = append(r.aggregates, aggregateEntry{name: "pg_single", make: func() Aggregate { return &single{} }})
	r.support("pg_limit", false, func(_ *Env, a []types.Value) (types.Value, error) {
		return rowCount(a[0], types.IntValue(math.MaxInt64), pgerr.InvalidRowCountInLimit, "LIMIT must not be negative")
	})
	r.support("pg_offset", false, func(_ *Env, a []types.Value) (types.Value, error) {
		return rowCount(a[0], types.IntValue(0), pgerr.InvalidRowCountInOffset, "OFFSET must not be negative")
	})
	r.supportSet("array_values", 1, []string{"value"}, func(e *Env, a []types.Value) (Rows, error) {
		if len(a) == 0 || a[0].IsNull() {
			return &valueRows{}, nil
		}
		return unnest(e, a)
	})
	for _, name := range []string{"pg_claim", "pg_row_free"} {
		r.supportVolatile(name, false, func(*Env, []types.Value) (types.Value, error) { return types.BoolValue(true), nil })
	}
	registerDistinct(r)
	registerFrames(r)
	registerHashTables(r)
	registerInvertedSearch(r)
	registerKept(r)
}

// single is the state of pg_single: one row, or an error.
type single struct {
	seen  bool
	value types.Value
}

func (s *single) Step(_ *Env, a []types.Value) error {
	if s.seen {
		return pgerr.New(pgerr.CardinalityViolation, "more than one row returned by a subquery used as an expression")
	}
	s.seen, s.value = true, a[0].Clone()
	return nil
}

func (s *single) Result(*Env) (types.Value, error) { return s.value, nil }

func rowCount(n, null types.Value, code, message string) (types.Value, error) {
	switch {
	case n.IsNull():
		return null, nil
	case n.Int64() < 0:
		return types.Value{}, pgerr.New(code, "%s", message)
	}
	return n, nil
}
