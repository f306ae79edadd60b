package session

import (
	"context"
	"errors"
	"time"

	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/txn"
)

// run starts the statement of p, of which the client wants up to rowsMax rows, 0 for all.
// last tells that nothing of its transaction follows. done tells that it has been answered,
// or will be; else p.Rows are its rows.
func (s *Session) run(ctx context.Context, p *portal, rowsMax int64, last bool, r *pgwire.Reply) (done bool, err error) {
	s.calls.reply, s.calls.started, r.Encoding = r, p.Plan, s.client.Settings().Encoding
	if err := s.client.Refusal(p.Plan.Raw.Stmt); err != nil {
		return true, err
	}
	if err := s.settleBefore(ctx, p.Plan); err != nil {
		return true, err
	}
	if tx := s.client.Tx(); tx != nil && p.Plan.Kind != plan.Utility {
		if command := concurrently(p.Plan.Raw.Stmt); command != "" && s.client.InBlock() {
			return true, pgerr.New(pgerr.ActiveSQLTransaction, "%s CONCURRENTLY cannot run inside a transaction block", command)
		}
		tx.Queried()
	}
	switch p.Plan.Kind {
	case plan.Read:
		if s.client.Tx() == nil && !last && txn.KeepsState(s.client.Settings()) {
			s.client.Begin(txn.Implicit) // what follows must fit what this one reads
		}
		p.Sparing = p.Sparing || rowsMax > 0
		return false, s.client.Read(ctx, &p.Portal)
	case plan.Write, plan.Schema:
		return s.write(ctx, p, rowsMax, last, r)
	case plan.Copy:
		return true, s.copy(ctx, p, last, r)
	case plan.Explain:
		return false, s.explain(ctx, p)
	}
	s.auditRun(p.Plan)
	return s.utility(ctx, p, last, r)
}

// announce sends the notices of a statement's plan, once it is known which objects the statement skips.
func (s *Session) announce(ctx context.Context, p *portal, r *pgwire.Reply) error {
	if err := s.client.FollowDDL(ctx, &p.Portal); err != nil {
		return err
	}
	for _, n := range p.Plan.Notices {
		s.notice(n, r)
	}
	return nil
}

// write runs a statement that changes data or schema.
func (s *Session) write(ctx context.Context, p *portal, rowsMax int64, last bool, r *pgwire.Reply) (done bool, err error) {
	if p.Plan.Function != nil {
		if err := (&functionHost{Session: s, ctx: ctx}).check(p); err != nil {
			return true, err
		}
	}
	if err := s.beforeChange(ctx, p.Plan); err != nil {
		return true, err
	}
	if err := p.Plan.TryConversions(p.Params, &s.client.Settings().Env); err != nil {
		return true, err
	}
	if detachesConcurrently(p.Plan.Raw.Stmt) {
		if err = s.withEvents(ctx, p.Plan.EventTag, func(e *events) error { return s.detachBetweenEvents(ctx, p, e) }); err == nil {
			s.complete(p, 0, r)
		}
		return true, err
	}
	last = last || standsAlone(p.Plan.Raw.Stmt)
	if p.Sparing = rowsMax > 0 && isQuery(p.Plan); p.Sparing {
		last = false // its rows are computed after it has begun
	}
	var hold func() txn.Answer
	if p.Plan.Result != nil && r.Encoding.Converts() {
		last = false // its rows may fail to be converted, and then it must not have committed
	} else if (rowsMax == 0 || p.Plan.Result == nil) && r.Holds() < pgwire.HoldsMax {
		hold = func() txn.Answer { return &heldAnswer{s, p, r, r.Hold()} }
	}
	result, later, err := s.change(ctx, p, last, hold)
	if err != nil {
		s.leaveInvalidIndex(ctx, p, err)
	}
	if err != nil || p.Plan.Fill != nil {
		p.Close() // The rows of its calls may be in temporary files.
	}

	switch {
	case err != nil || later:
		return true, err
	case p.Plan.Result != nil:
		p.Rows = p.Returned(result.Rows)
		return false, nil
	}
	s.answer(p, &result, r)
	return true, nil
}

// heldAnswer is the place in the reply of the answer to a write that waits.
type heldAnswer struct {
	session *Session
	portal  *portal
	reply   *pgwire.Reply
	place   int
}

// Fill implements txn.Answer.
func (h *heldAnswer) Fill(result *raftlog.StatementResult) {
	h.reply.Fill(h.place)
	h.session.answer(h.portal, result, h.reply)
	h.reply.EndFill()
}

// Settle implements txn.Answer.
func (h *heldAnswer) Settle() { h.reply.Settle() }

// Drop implements txn.Answer.
func (h *heldAnswer) Drop() {
	h.reply.SettleBefore(h.place)
	h.session.dropped = true
}

// answer sends the whole result of a write: RETURNING rows and the tag.
func (s *Session) answer(p *portal, result *raftlog.StatementResult, r *pgwire.Reply) {
	unasked := p.plain && p.Plan.Unasked != nil
	if unasked {
		p.Plan = new(*p.Plan)
		p.Plan.Show(p.Plan.Unasked)
	} else if p.Plan.Result == nil {
		s.complete(p, result.Changed, r)
		return
	}
	if p.plain {
		s.describe(p, r)
	}
	rows, env, encoders := p.Returned(result.Rows), s.client.ValueEnv(p.Plan.Catalog), p.encoders()
	defer rows.Close()
	var n int64
	for {
		more, err := rows.Next()
		if err != nil || !more || p.sendRow(rows, encoders, env, r) != nil {
			break
		}
		n++
	}
	if unasked {
		n = result.Changed
	}
	s.complete(p, n, r)
}

// sendRow sends the row at which rows stand.
func (p *portal) sendRow(rows txn.Rows, encoders []types.Encoder, env *types.Env, r *pgwire.Reply) (err error) {
	dst := r.StartRow(len(encoders))
	for i, encode := range encoders {
		at, v := len(dst), rows.Column(i)
		if size := at + 2*len(v.Bytes); size > cap(dst) { // The text of a bytea is twice as long.
			if err := r.Memory.Admit(int64(size)); err != nil {
				return err
			}
		}
		if dst = pgwire.AppendValue(dst, encode, v, env); r.Encoding != nil {
			if dst, err = encodeLast(r.Encoding, p.Plan.Result[i].Type, pgwire.FormatOf(p.formats, i), dst, at); err != nil {
				return err
			}
		}
	}
	r.EndRow(dst)
	return r.Err()
}

// sendRows sends rows of a started portal.
func (s *Session) sendRows(ctx context.Context, p *portal, rowsMax int64, r *pgwire.Reply) error {
	s.calls.reply = r
	txn.Watch(ctx, p.Rows)
	defer txn.Unwatch(p.Rows)
	s.calls.uses.beginRows(p)
	defer s.calls.uses.end()
	txn.Want(p.Rows, rowsMax)
	var n int64
	env, encoders := s.client.ValueEnv(p.Plan.Catalog), p.encoders()
	for rowsMax == 0 || n < rowsMax {
		more, err := p.Rows.Next()
		s.warn(r)
		if errors.Is(err, txn.ErrRedefined) && n == 0 && !p.resumed && p.Plan.Kind == plan.Read {
			return s.sendRowsAgain(ctx, p, rowsMax, r)
		} else if err != nil {
			p.Close()
			return err
		}
		if !more {
			p.Close()
			p.finished = true
			s.complete(p, n, r)
			return nil
		}
		n++
		if err := p.sendRow(p.Rows, encoders, env, r); err != nil {
			p.Close()
			return err
		}
	}
	p.resumed = true
	r.PortalSuspended()
	return nil
}

// sendRowsAgain plans and runs a query anew of which the client has seen nothing.
func (s *Session) sendRowsAgain(ctx context.Context, p *portal, rowsMax int64, r *pgwire.Reply) error {
	if err := s.client.ReadAgain(ctx, &p.Portal); err != nil {
		return err
	}
	return s.sendRows(ctx, p, rowsMax, r)
}

// complete sends the tag of a statement that returned n rows.
func (s *Session) complete(p *portal, n int64, r *pgwire.Reply) {
	if s.countQuery(p, n); p.Plan.TagCount {
		r.CommandCompleteCount(p.Plan.Tag, n)
		return
	}
	r.CommandComplete(p.Plan.Tag)
}

// Sync implements pgwire.Session.
func (s *Session) Sync(ctx context.Context, r *pgwire.Reply) error {
	defer s.report(r)
	defer s.client.Idle()
	defer s.forgetText()
	s.batchBegan, s.pipelined = time.Time{}, false
	switch tx := s.client.Tx(); {
	case tx == nil:
		s.dropPortals()
		return nil
	case tx.Explicit():
		return s.Flush(ctx, r)
	case tx.Failed():
		r.Settle()
		s.client.Rollback()
		return nil
	}
	return s.client.CommitImplicit(ctx)
}

// Flush implements pgwire.Session.
func (s *Session) Flush(ctx context.Context, r *pgwire.Reply) error {
	limited, done := s.client.Limit(ctx)
	defer done()
	if err := s.client.Flush(limited); err != nil {
		s.client.Fail()
		return txn.Failure(limited, err)
	}
	return nil
}

// settleFirst gives the client the answers of the writes before a statement
// that failed: one of them may have failed first.
func (s *Session) settleFirst(ctx context.Context, err error) error {
	if earlier := s.client.Flush(ctx); earlier != nil {
		return earlier
	}
	return err
}

// failBatch ends the batch of the extended protocol with err. The answers of
// the writes before go first: one of them may have failed first.
func (s *Session) failBatch(ctx context.Context, err error) error {
	err = s.settleFirst(ctx, err)
	s.client.Fail()
	return txn.Failure(ctx, err)
}
