package session

import (
	"context"
	"slices"
	"strings"
	"time"

	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/txn"
	"polyreme/txn/plans"
)

// Query implements pgwire.Session.
// https://www.postgresql.org/docs/15/protocol-flow.html#PROTOCOL-FLOW-MULTI-STATEMENT
func (s *Session) Query(ctx context.Context, sql string, r *pgwire.Reply) error {
	defer s.report(r)
	defer s.client.Idle()
	defer s.forgetText()
	sql, err := decodeText(s.client.Settings().Encoding, sql)
	s.begins(sql)
	s.followLevel(ctx)
	s.batchBegan, s.pipelined = time.Time{}, false
	delete(s.statements, "") // a simple query ends the unnamed statement and portal
	s.ClosePortal("")
	if err == nil {
		err = s.queryAll(ctx, sql, r)
	}
	if err != nil {
		err = txn.Failure(ctx, err)
		s.client.Fail()
		r.Settle()
		s.noticesBefore(err, r)
	}
	tx := s.client.Tx()
	switch {
	case tx == nil, tx.Explicit():
	case err != nil || tx.Failed():
		s.client.Rollback()
	default:
		s.dropped = false
		if err = s.client.CommitImplicit(ctx); err != nil && !s.dropped {
			r.TakeBack() // the last statement was reported complete
		}
	}
	return err
}

func (s *Session) queryAll(ctx context.Context, sql string, r *pgwire.Reply) error {
	if s.replicates {
		if known, err := s.replicate(ctx, sql, r); known {
			return err
		}
	}
	if p := s.cached(ctx, sql); p != nil {
		return s.runSimple(ctx, p, nil, true, r)
	}
	if p, params := s.normalized(ctx, sql); p != nil {
		return s.runSimple(ctx, p, params, true, r)
	}
	planning, done := s.limitPlanning(ctx, sql)
	defer done()
	script, err := s.parseText(planning, sql)
	if err != nil {
		return err
	}
	if script.Count == 0 {
		r.EmptyQueryResponse()
		return nil
	}
	if script.Count == 1 {
		cat, err := s.client.Catalog(ctx)
		if err != nil {
			return err
		}
		p, err := s.planOnly(planning, script.Kept[0], sql, nil, cat)
		if err != nil {
			return err
		}
		return s.runSimple(ctx, p, nil, true, r)
	}
	for i, raw := range script.All() {
		s.start.Memory.Rest()
		cat, err := s.client.Catalog(ctx)
		if err != nil {
			return err
		}
		p, err := s.planRaw(ctx, raw, sql, nil, cat)
		if err != nil {
			return s.settleFirst(ctx, err)
		}
		last := i == script.Count-1 && s.client.Tx() == nil
		if s.client.Tx() == nil && !isTransactionControl(raw.Stmt) && (!last || p.Kind == plan.Utility) {
			s.client.Begin(txn.Several)
			last = false
		}
		if err := s.runSimple(ctx, p, nil, last, r); err != nil {
			return s.settleFirst(ctx, err)
		}
	}
	return nil
}

// cached returns the shared plan of a query string, if there is one.
func (s *Session) cached(ctx context.Context, sql string) *plans.Plan {
	key, shared := s.sharedKey(sql, nil)
	if !shared {
		return nil
	}
	cat, err := s.client.Catalog(ctx)
	if err != nil {
		return nil
	}
	return s.db.Plans.Get(key, cat)
}

// runSimple runs one statement of a query string to its end. Its parameters, if
// it has any, are the constants of the text.
func (s *Session) runSimple(ctx context.Context, planned *plans.Plan, params []types.Value, last bool, r *pgwire.Reply) (err error) {
	if len(planned.Params) > len(params) {
		return pgerr.New(pgerr.UndefinedParameter, "there is no parameter $1")
	}
	p := &portal{Portal: txn.Portal{Plan: planned, Params: params}, plain: true, started: true}
	defer s.statementEnded(ctx, p, s.statementBegan(p), &err)
	ctx, cancel := s.client.Limit(ctx)
	defer cancel()
	if err := s.announce(ctx, p, r); err != nil {
		return err
	}
	done, err := s.run(ctx, p, 0, last, r)
	if err == nil && !done {
		s.describe(p, r)
		err = s.sendRows(ctx, p, 0, r)
	} else if err != nil && p.Plan != nil && isQuery(p.Plan) && !precedesRows(pgerr.Code(txn.Failure(ctx, err))) {
		s.describe(p, r) // it has failed at its first row
	}
	return txn.Failure(ctx, err)
}

// precedesRows tells whether an error is of those that keep a query from starting: of its names, privileges, locks or transaction.
func precedesRows(code string) bool {
	return slices.ContainsFunc([]string{"0A", "25", "3F", "40", "42", "55", "57"}, func(class string) bool { return strings.HasPrefix(code, class) })
}

func isTransactionControl(stmt ast.Stmt) bool {
	_, ok := stmt.(*ast.TransactionStmt)
	return ok
}
