package session

import (
	"context"
	"fmt"

	"polyreme/pgsql/plan"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/service/plans"
	"polyreme/txn"
)

// explain makes the rows of EXPLAIN from SQLite's query plan.
func (s *Session) explain(ctx context.Context, p *portal, r *pgwire.Reply) error {
	if err := s.client.SettleBefore(ctx, &p.Portal); err != nil {
		return err
	}
	e := p.Plan.Explain
	if e.Analyze {
		return pgerr.Unsupported("EXPLAIN ANALYZE is not supported").WithHint("Use EXPLAIN without ANALYZE.")
	}
	var steps []plan.ExplainRow
	if e.SQL != "" {
		inner := *p.Plan
		// SQLite would not plan the same text again when statistics have changed.
		inner.Statement = &plan.Statement{Kind: plan.Read, SQL: fmt.Sprint(e.SQL, " --", s.db.Store.AppliedIndex())}
		query := &portal{Portal: txn.Portal{Plan: &inner, Params: p.Params}}
		if err := s.client.Read(ctx, &query.Portal); err != nil {
			return err
		}
		defer query.Close()
		for {
			more, err := query.Rows.Next()
			if err != nil {
				return err
			}
			if !more {
				break
			}
			steps = append(steps, plan.ExplainRow{
				ID: query.Rows.Column(0).Int64(), Parent: query.Rows.Column(1).Int64(),
				Detail: string(query.Rows.Column(3).Bytes),
			})
		}
	}
	lines := e.Lines(steps)
	if e.Verbose {
		lines = append(lines, e.Details(s.client.Way(plans.New(e.Statement, p.Plan.Raw, p.Plan.Text, p.Plan.Catalog)))...)
	}
	p.Rows = textRows(1, lines...)
	return nil
}
