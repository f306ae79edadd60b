package builtin

import (
	"polyreme/pgsql/types"
)

// Only entries of released formats call what is here (format6.go).

// registerKept registers what keeps rows from one operation of a statement to the next:
//
//	pg_keep(n, rows)          keeps what row_list made under the number n
//	pg_keep_row(n, value, …)  adds one row
//	pg_kept(n)                gives them back, for row_set
func registerKept(r *registry) {
	r.supportVolatile("pg_keep", false, func(e *Env, a []types.Value) (types.Value, error) {
		e.keep(a[0].Int64(), a[1].Clone().Bytes)
		return types.Value{}, nil
	})
	r.supportVolatile("pg_keep_row", false, func(e *Env, a []types.Value) (types.Value, error) {
		n := a[0].Int64()
		l := &rowList{values: e.kept[n]}
		err := l.Step(e, a[1:])
		e.keep(n, l.values)
		return types.Value{}, err
	})
	r.supportVolatile("pg_kept", false, func(e *Env, a []types.Value) (types.Value, error) {
		if rows := e.kept[a[0].Int64()]; rows != nil {
			return types.BlobValue(rows), nil
		}
		return types.Value{}, nil
	})
}

func (e *Env) keep(n int64, rows []byte) {
	if e.kept == nil {
		e.kept = map[int64][]byte{}
	}
	e.kept[n] = rows
}

// ForgetKept drops the rows that the operations of a statement have kept. It is called
// where another begins.
func (e *Env) ForgetKept() { e.kept = nil }
