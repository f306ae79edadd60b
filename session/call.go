package session

import (
	"context"

	"polyreme/pgwire"
	"polyreme/raftlog"
	"polyreme/txn"
)

// call runs CALL. done tells that it has been answered; else p.Rows is the row of the procedure's
// OUT arguments.
// https://www.postgresql.org/docs/15/sql-call.html
func (s *Session) call(ctx context.Context, p *portal, r *pgwire.Reply) (done bool, err error) {
	cat, err := s.client.Catalog(ctx)
	if err != nil {
		return true, err
	}
	if was := p.Plan; was.Version != cat.Version || was.Catalog.Local() != cat.Local() {
		next, err := s.planRaw(ctx, was.Raw, was.Text, was.Parameters(), cat)
		if err != nil {
			return true, err
		}
		p.Plan = next
	}
	last := len(p.Plan.Calls) - 1
	if err := s.callUpTo(ctx, &p.Portal, last); err != nil {
		return true, err
	}
	args, err := s.callArguments(ctx, &p.Portal, last)
	if err != nil {
		return true, err
	}
	h, leave, err := s.enterFunction(ctx, false)
	if err != nil {
		return true, err
	}
	defer leave()
	f, args, err := h.compiled(p.Plan.Calls[last].Callee(), args)
	if err != nil {
		return true, err
	}
	if len(f.declared.Config) > 0 || f.declared.Definer {
		s.calls.atomic = true
	}
	needTransaction(s.client)
	got, err := h.invoke(ctx, f, args)
	if err != nil {
		return true, err
	}
	if len(got.Rows) == 0 {
		r.CommandComplete("CALL")
		return true, nil
	}
	all := raftlog.Rows{Columns: len(got.Rows[0])}
	all.Append(got.Rows[0])
	p.Rows = txn.NewValueRows(all)
	return false, nil
}
