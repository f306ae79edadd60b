package session

import (
	"context"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/types"
	"polyreme/txn"
)

// CallFirst implements txn.Host.
func (h *host) CallFirst(ctx context.Context, p *txn.Portal) error {
	h.calls.uses.begin(p.Plan, p.Params)
	defer h.calls.uses.end()
	defer h.client.Calling(false)()
	return (*Session)(h).callUpTo(ctx, p, len(p.Plan.Calls))
}

// Scanning implements txn.Host.
func (h *host) Scanning(p *txn.Portal, role uint32, scan func() error) error {
	h.calls.uses.begin(p.Plan, p.Params)
	defer h.calls.uses.end()
	defer h.client.Calling(false)()
	if role == 0 {
		return scan()
	}
	return (*Session)(h).restricted(role, scan)
}

// callUpTo makes the first n calls of a statement.
func (s *Session) callUpTo(ctx context.Context, p *txn.Portal, n int) error {
	for i := range n {
		value, err := s.callResult(ctx, p, i)
		if err != nil {
			return err
		}
		p.Params = append(slices.Clip(p.Params), value)
	}
	return nil
}

// callResult makes call number i.
func (s *Session) callResult(ctx context.Context, p *txn.Portal, i int) (result types.Value, err error) {
	owner := p.Plan.Calls[i].Role
	if owner == 0 {
		return s.makeCall(ctx, p, i)
	}
	err = s.restricted(owner, func() (err error) {
		result, err = s.makeCall(ctx, p, i)
		return err
	})
	return result, err
}

// makeCall is callResult as the current role.
func (s *Session) makeCall(ctx context.Context, p *txn.Portal, i int) (types.Value, error) {
	call := &p.Plan.Calls[i]
	if call.Columns > 0 {
		return s.client.RowList(p, func(add func([]types.Value) error) error { return s.callRows(ctx, p, i, call.Columns, add) })
	}
	args, err := s.callArguments(ctx, p, i)
	switch {
	case err != nil:
		return types.Value{}, err
	case call.Set:
		return s.client.RowList(p, func(add func([]types.Value) error) error {
			return s.callSet(ctx, call.Callee(), call.Defined, args, add)
		})
	}
	if f := builtin.FunctionByOID(types.OID(call.Function)); f != nil && f.Later {
		return f.Call(s.client.NewEnv(ctx, p.Plan.Catalog), args)
	}
	got, err := s.callFunction(ctx, call.Callee(), args, nil)
	if err != nil {
		return types.Value{}, err
	}
	return got.Value, nil
}

// callArguments computes those of call number i.
func (s *Session) callArguments(ctx context.Context, p *txn.Portal, i int) ([]types.Value, error) {
	call := &p.Plan.Calls[i]
	args := make([]types.Value, len(call.Args))
	if call.Query == nil {
		for i, a := range call.Args {
			if args[i] = a.Value; a.Param > 0 {
				args[i] = p.Params[a.Param-1]
			}
		}
		return args, nil
	}
	return args, s.callRows(ctx, p, i, len(args), func(row []types.Value) error {
		copy(args, types.CloneRow(row))
		return nil
	})
}

// callRows runs the query of call number i, and gives take its rows, which have so many columns. Each is valid for the call.
func (s *Session) callRows(ctx context.Context, p *txn.Portal, i, columns int, take func([]types.Value) error) error {
	q, shown := &txn.Portal{Plan: p.Plan.OfCall(i), Params: p.Params}, columns
	if raw := p.Plan.Raw; p.Plan.Calls[i].Write != nil {
		raw.Stmt = p.Plan.Calls[i].Write
		write, err := s.planRaw(ctx, raw, p.Plan.Text, declaredAsIn(p.Plan), p.Plan.Catalog)
		if err != nil {
			return err
		}
		q.Plan, q.Fixed, shown = write, true, len(write.Result)
	}
	defer q.Close()
	if err := s.client.Query(ctx, q); err != nil {
		return err
	}
	txn.Watch(ctx, q.Rows)
	defer txn.Unwatch(q.Rows)
	for row := make([]types.Value, columns); ; {
		if more, err := q.Rows.Next(); err != nil || !more {
			return err
		}
		for i := range shown {
			row[i] = q.Rows.Column(i)
		}
		if err := take(row); err != nil {
			return err
		}
	}
}
