package session

import (
	"context"
	"slices"
	"time"

	"polyreme/locks"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/planner/explain"
	"polyreme/pgsql/plpgsql"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/pgwire"
	"polyreme/txn/plans"
)

// explain makes the rows of EXPLAIN.
func (s *Session) explain(ctx context.Context, p *portal) error {
	if err := s.client.FlushBefore(ctx, &p.Portal); err != nil {
		return err
	}
	if s.client.Settings().ReadConsistency == settings.Linearizable {
		if _, err := s.db.Current(ctx); err != nil {
			return err
		}
	}
	report, began := explain.Report{Options: p.Plan.Explain.Options, Run: &explain.Run{}}, time.Now()
	inner, err := s.explained(ctx, p)
	if err != nil {
		return err
	}
	if err := s.admitExplained(ctx, inner, report.Options); err != nil {
		return err
	}
	way := s.client.Way(inner.Plan)
	e, err := s.explanation(ctx, inner, p.Plan.Raw.Stmt.(*ast.ExplainStmt).Options, report.Generic)
	if err != nil {
		return err
	}
	if report.Plan, report.Run.Planning = e.Tree(inner.Plan.Text != ""), time.Since(began); report.Way {
		report.More = e.Details(way)
	}
	if report.Analyze {
		inner.Plan = inner.Plan.Explained(e.Statement)
		if report.Serialize != "" {
			inner.dropped = s.serializer(inner, report.Serialize == "binary", report.Run)
		}
		if err := s.measure(ctx, inner, report.Run); err != nil {
			return err
		}
	}
	p.Rows = textRows(1, report.Lines()...)
	return nil
}

// explained returns the portal of the statement in an EXPLAIN.
func (s *Session) explained(ctx context.Context, p *portal) (*portal, error) {
	st := &plpgsql.Statement{Raw: p.Plan.Raw, Text: p.Plan.Text, Params: p.Plan.Params}
	query, cursor := plan.Explained(st.Raw.Stmt.(*ast.ExplainStmt))
	st.Raw.Stmt = query
	if t, ok := query.(*ast.ExecuteStmt); ok {
		inner, err := s.executed(ctx, p, t)
		if err == nil && (inner == nil || inner.Plan.Kind > plan.Schema) {
			err = plan.ErrNoExplanation()
		}
		return inner, err
	}
	if t, ok := query.(*ast.CreateTableAsStmt); ok && !isSelect(t.Query) {
		return s.creationOverExecuted(ctx, p, t)
	}
	params := p.Params
	if e := p.Plan.Explain; e.Options.Generic {
		st.Params, params = e.Statement.Params, make([]types.Value, len(e.Statement.Params))
	}
	inner, _, err := (&functionHost{Session: s, ctx: ctx}).start(ctx, st, params)
	if err == nil {
		inner.Cursor = cursor
	}
	return inner, err
}

// admitExplained takes the table locks of the statement in an EXPLAIN, and has it planned for the schema that they protect.
// A statement that is not going to run also takes the snapshot of its transaction here.
func (s *Session) admitExplained(ctx context.Context, p *portal, options explain.Options) error {
	if _, refreshes := p.Plan.Raw.Stmt.(*ast.RefreshMatViewStmt); refreshes { // PostgreSQL does not plan it.
		return nil
	}
	if p.Plan.Kind == plan.Schema {
		if options.Analyze { // Its run takes the locks, together with that of the new name.
			return nil
		}
		return s.admitSources(ctx, p)
	}
	if options.Generic { // The parameters have no values that could rule out a partition.
		defer func(params []types.Value) { p.Params = params }(p.Params)
		p.Params = nil
	}
	if err := s.client.Admit(ctx, &p.Portal); err != nil || options.Analyze {
		return err
	}
	return s.client.Reserve(ctx, p.Plan)
}

// admitSources is admitExplained for a CREATE TABLE AS that is not going to run. Others remain free to take the name of its table.
func (s *Session) admitSources(ctx context.Context, p *portal) error {
	sources := *p.Plan
	sources.TableLocks = slices.DeleteFunc(slices.Clone(sources.TableLocks), func(it locks.Item) bool {
		return plans.IsNameLock(it) || !slices.Contains(sources.ReadsRelations, it.Key.Relation)
	})
	if err := s.client.Reserve(ctx, &sources); err != nil {
		return err
	}
	cat, err := s.client.Catalog(ctx)
	if err != nil {
		return err
	}
	return s.client.Refresh(ctx, &p.Portal, cat)
}

// explanation plans a statement as it would run now, for an EXPLAIN with some options.
func (s *Session) explanation(ctx context.Context, p *portal, options []ast.DefElem, generic bool) (*plan.ExplainPlan, error) {
	facts, err := s.client.FactsOf(ctx, &p.Portal)
	if err != nil {
		return nil, err
	}
	if facts.Given = p.Params; generic {
		facts.Params, facts.Given = nil, nil
	}
	around := *p.Plan
	around.Raw.Stmt = &ast.ExplainStmt{Query: p.Plan.Raw.Stmt, Options: options}
	st, err := s.client.PlanFor(ctx, &around, facts)
	if err != nil {
		return nil, err
	}
	return st.Explain, nil
}

// serializer returns a function that encodes the row at which a portal is, as for a client, and adds the time and the bytes to a run.
func (s *Session) serializer(p *portal, binary bool, run *explain.Run) func() {
	const countBytes = 2 // a DataRow begins with the number of its values
	format, env := pgwire.FormatText, s.client.ValueEnv(p.Plan.Catalog)
	if binary {
		format = pgwire.FormatBinary
	}
	var row []byte
	return func() {
		began := time.Now()
		row = row[:0]
		for i, encode := range p.Plan.Encode[format] {
			row = pgwire.AppendValue(row, encode, p.Rows.Column(i), env)
		}
		run.Output += countBytes + int64(len(row))
		run.Serializing += time.Since(began)
	}
}

// measure runs a statement as a function would, and drops its rows.
func (s *Session) measure(ctx context.Context, p *portal, run *explain.Run) error {
	host, leave, err := s.enterFunction(ctx, true)
	if err != nil {
		return err
	}
	defer leave()
	needTransaction(s.client)
	began := time.Now()
	result, err := host.runPortal(ctx, p, nil, plpgsql.NoRows)
	if err == nil {
		run.Rows, run.Took = result.Count, time.Since(began)
	}
	return err
}
