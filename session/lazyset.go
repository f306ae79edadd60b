package session

import (
	"context"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/plpgsql"
	"polyreme/pgsql/types"
)

// lazySet has the rows of a function in SQL that a select list calls. Its last statement is a loop, which computes a row each time
// that the calling query wants one. Between two rows the session is not in the function. It implements builtin.KeptRows.
type lazySet struct {
	host     *functionHost
	function *compiled
	defined  []byte // See plpgsql.Returned.RowsAs.
	rows     *plpgsql.Set
}

// BeginSet implements builtin.FunctionCaller.
func (f *functions) BeginSet(callee builtin.Callee, defined []byte, args []types.Value) (builtin.KeptRows, error) {
	cat, err := f.client.Catalog(f.client.Running())
	if err != nil {
		return nil, err
	}
	declared := cat.Function(callee.OID)
	if declared == nil || declared.Language != "sql" || !declared.ReturnsSet || declared.Strict && slices.ContainsFunc(args, types.Value.IsNull) {
		return f.CallSet(callee, defined, args)
	}
	set := &lazySet{defined: defined}
	defer f.client.Calling(declared.ReadsByCall())()
	if err := f.client.Amid(func(ctx context.Context) error { return set.begin(ctx, (*Session)(f), callee, types.CloneRow(args)) }); err != nil {
		set.Drop()
		return nil, err
	}
	return set, nil
}

func (l *lazySet) begin(ctx context.Context, s *Session, callee builtin.Callee, args []types.Value) error {
	h, leave, err := s.enterFunction(ctx, true)
	if err != nil {
		return err
	}
	defer leave()
	if l.function, args, err = h.compiled(callee, args); err != nil {
		return err
	}
	l.host, h.set = h, l
	settings, base := s.client.Settings(), s.client.Base()
	err = h.configured(l.function, func() (err error) {
		l.rows, err = plpgsql.Begin(ctx, l.function.Function, h, args)
		return err
	})
	if err != nil { // There may be no transaction that takes its SET back.
		s.client.Use(settings, base)
	}
	return err
}

// resume runs do in the function again, with the role and the settings that the function has.
func (l *lazySet) resume(ctx context.Context, do func() error) error {
	_, leave, err := l.host.enterFunction(ctx, true)
	if err != nil {
		return err
	}
	defer leave()
	l.host.ctx = ctx
	return l.host.asDeclared(l.function, do)
}

// Next implements builtin.Rows.
func (l *lazySet) Next() (row []types.Value, err error) {
	err = l.host.client.Amid(func(ctx context.Context) error {
		return l.resume(ctx, func() error {
			got, err := l.rows.Next()
			if got == nil {
				return err
			}
			rows, err := got.RowsAs(l.defined)
			if err == nil {
				row = rows[0]
			}
			return err
		})
	})
	return row, err
}

// Drop implements builtin.KeptRows.
func (l *lazySet) Drop() {
	if l.rows != nil {
		l.rows.Close()
	}
}
