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
	return (*Session)(h).callUpTo(ctx, p, len(p.Plan.Calls))
}

// callUpTo makes the first n calls of a statement.
func (s *Session) callUpTo(ctx context.Context, p *txn.Portal, n int) error {
	for i := range n {
		args, err := s.callArguments(ctx, p, i)
		if err != nil {
			return err
		}
		value := types.Value{}
		switch call := &p.Plan.Calls[i]; {
		case call.Function == 0:
			value = args[0]
		case call.Set:
			rows, err := s.callSet(ctx, call.Function, call.Defined, args)
			if err != nil {
				return err
			}
			value = builtin.RowList(rows)
		default:
			got, err := s.callFunction(ctx, call.Function, args)
			if err != nil {
				return err
			}
			value = got.Value
		}
		p.Params = append(slices.Clip(p.Params), value)
	}
	return nil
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
	if call.Function == 0 {
		args = make([]types.Value, 1)
	}
	q := &txn.Portal{Plan: p.Plan.OfCall(i), Params: p.Params}
	if err := s.client.Read(ctx, q); err != nil {
		return nil, err
	}
	defer q.Close()
	txn.Watch(ctx, q.Rows)
	defer txn.Unwatch(q.Rows)
	if more, err := q.Rows.Next(); err != nil || !more {
		return args, err
	}
	for i := range args {
		args[i] = q.Rows.Column(i).Clone()
	}
	return args, nil
}
