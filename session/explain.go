package session

import (
	"context"
	"fmt"
	"time"

	"polyreme/pgsql/explain"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/plpgsql"
	"polyreme/pgwire"
	"polyreme/service/plans"
	"polyreme/txn"
)

// explain makes the rows of EXPLAIN from SQLite's query plan.
func (s *Session) explain(ctx context.Context, p *portal, r *pgwire.Reply) error {
	if err := s.client.SettleBefore(ctx, &p.Portal); err != nil {
		return err
	}
	e := p.Plan.Explain
	var steps []explain.Row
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
			steps = append(steps, explain.Row{
				ID: query.Rows.Column(0).Int64(), Parent: query.Rows.Column(1).Int64(),
				Detail: string(query.Rows.Column(3).Bytes),
			})
		}
		query.Close()
	}
	report := explain.Report{Plan: e.Tree(steps)}
	if e.Verbose {
		report.More = e.Details(s.client.Way(plans.New(e.Statement, p.Plan.Raw, p.Plan.Text, p.Plan.Catalog)))
	}
	if e.Analyze {
		report.Run = new(e.Shown)
		if err := measure(ctx, s, p, report.Run); err != nil {
			return err
		}
	}
	p.Rows = textRows(1, report.Lines(e.Format)...)
	return nil
}

// measure runs the statement of an EXPLAIN as a function would, and drops its rows.
func measure(ctx context.Context, s *Session, p *portal, run *explain.Run) error {
	host, leave, err := enterFunction(ctx, s, true)
	if err != nil {
		return err
	}
	defer leave()
	needTransaction(s.client)
	st, began := &plpgsql.Statement{Raw: p.Plan.Raw, Text: p.Plan.Text, Params: p.Plan.Params}, time.Now()
	st.Raw.Stmt = st.Raw.Stmt.(*ast.ExplainStmt).Query
	result, err := host.Run(ctx, st, p.Params, plpgsql.NoRows)
	if err == nil {
		run.Rows, run.Milliseconds = result.Count, float64(time.Since(began).Microseconds())/1000
	}
	return err
}
