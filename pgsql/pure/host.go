package pure

import (
	"context"
	"slices"

	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/planner"
	"polyreme/pgsql/planner/distribution"
	"polyreme/pgsql/plpgsql"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// host implements plpgsql.Host for a function that only computes.
type host struct {
	scope
	env   *builtin.Env
	ctx   metered
	stack plpgsql.Stack
	// nameOf gives a function the name that it has in the context of errors.
	nameOf func(types.OID, int64) string
}

// metered is a context that ends when a meter gives no more work. The interpreter asks it before each statement.
type metered struct {
	context.Context
	cancel context.CancelCauseFunc
	meter  *types.Meter
}

func (m *metered) Err() error {
	const statementWork = 50
	if err := m.meter.Charge(statementWork); err != nil {
		m.cancel(err)
	}
	return m.Context.Err()
}

func newHost(cat *catalog.Catalog) *host {
	const portion = 1 << 16
	h := &host{scope: scope{cat, lookup.CatalogPath}, env: builtin.NewEnv()}
	h.ctx.Context, h.ctx.cancel = context.WithCancelCause(context.Background())
	h.env.Meter().More = func() (int64, error) { return portion, h.ctx.meter.Charge(portion) }
	return h
}

// workFor has the work and the temporary files count as those of an environment.
func (h *host) workFor(env *builtin.Env) {
	h.ctx.meter, h.env.Catalog, h.nameOf = env.Meter(), env.Catalog, env.Types.RegOut
	h.env.SpillTo(env.SpillSpace())
}

// planned is what a statement keeps. evaluator is nil unless the query is nothing but a formula.
type planned struct {
	*planner.Query
	fields    []plpgsql.Field
	evaluator *expr.Evaluator
}

func (h *host) plan(s *plpgsql.Statement) (_ *planned, err error) {
	if kept, ok := s.Kept.(*planned); ok {
		return kept, nil
	}
	a, q, err := h.analyze(s)
	if err != nil {
		return nil, err
	}
	defer lookup.Recover(&err)
	p := &planned{fields: fieldsOf(q)}
	p.Query = planner.Plan(q, planner.Config{
		Common: &a.Names().Common, Facts: &distribution.Facts{}, WithFormula: true, Presorts: h.catalog.Level.Has(level.PresortedAggregates),
	})
	if s.Kept = p; p.Formula != nil {
		p.evaluator = p.Formula.Evaluator()
	}
	return p, nil
}

func (h *host) Compute(_ context.Context, s *plpgsql.Statement, variables expr.Variables, result *types.Value) (*plpgsql.Field, error) {
	p, err := h.plan(s)
	if err != nil || p.evaluator == nil {
		return nil, err
	}
	return &p.fields[0], p.evaluator.Compute(h.env, variables, result)
}

func (h *host) Run(_ context.Context, s *plpgsql.Statement, params []types.Value, rowsMax int) (*plpgsql.Result, error) {
	p, err := h.plan(s)
	if err != nil {
		return nil, err
	}
	result, rest := &plpgsql.Result{Fields: p.fields}, rows{p.Start(nil, h.env, params), len(p.fields)}
	if rowsMax == plpgsql.LoopRows {
		result.Rest = rest
		return result, nil
	}
	defer rest.Drop()
	for ; rowsMax <= 0 || len(result.Rows) < rowsMax; result.Count++ {
		row, err := rest.Next()
		if row == nil {
			return result, err
		} else if rowsMax != plpgsql.NoRows {
			result.Rows = append(result.Rows, row)
		}
	}
	return result, nil
}

// rows implements plpgsql.Rest.
type rows struct {
	run     *exec.Run
	columns int
}

func (r rows) Next() ([]types.Value, error) {
	if more, err := r.run.Next(); !more {
		return nil, err
	}
	row := make([]types.Value, r.columns)
	for i := range row {
		row[i] = r.run.Column(i).Clone()
	}
	return row, nil
}

func (r rows) Drop() { r.run.Close() }

// Within has nothing to undo. It keeps the faults of this node from the handlers, whose result would be another on the next node.
func (h *host) Within(_ context.Context, f func() error) error {
	err := f()
	if err != nil && slices.Contains([]string{"53", "57", "58", "XX"}, pgerr.From(err).Code[:2]) {
		h.ctx.cancel(err)
	}
	return err
}

func (h *host) Catalog() (*catalog.Catalog, error) { return h.catalog, nil }
func (h *host) Stack() *plpgsql.Stack              { return &h.stack }
func (h *host) Env() *types.Env                    { return &h.env.Types }
func (*host) Overloads(string) bool                { return false }

// A pure function has no statement that needs the other methods.

func (*host) Notice(*pgerr.Error)                           {}
func (*host) Room() int64                                   { return 0 }
func (*host) Take(*plpgsql.Returned) error                  { return errImpure }
func (*host) End(context.Context, bool, bool) error         { return errImpure }
func (*host) Fetch(*ast.FetchStmt) (*plpgsql.Result, error) { return nil, errImpure }
func (*host) CloseCursor(string) error                      { return errImpure }
func (*host) Pin(string) (unpin func())                     { return func() {} }

func (*host) Open(context.Context, string, *plpgsql.Statement, []types.Value, ast.CursorOptions) (string, error) {
	return "", errImpure
}

// AdmitItems implements plpgsql.Host.
func (h *host) AdmitItems(count int) error { return h.ctx.meter.AdmitItems(count) }
