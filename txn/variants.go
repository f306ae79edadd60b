package txn

import (
	"cmp"
	"context"

	"polyreme/pgsql/plan"
	"polyreme/pgsql/planner"
	"polyreme/pgsql/planner/distribution"
	"polyreme/pgsql/settings"
	"polyreme/txn/plans"
	"polyreme/txn/resultset"
)

// FactsOf returns what is known of the tables and parameters of a statement.
func (c *Client) FactsOf(ctx context.Context, p *Portal) (*distribution.Facts, error) {
	tables, err := c.node.Statistics.Tables(ctx, p.Plan.Catalog, p.Plan.ReadsRelations, p.Plan.Statistics())
	facts := &distribution.Facts{Tables: c.withLocalStatistics(p.Plan, tables), Cursor: p.Cursor, Env: c.ValueEnv(p.Plan.Catalog)}
	if !c.settings.GenericPlans && p.Plan.Kind != plan.Copy {
		facts.Params = p.Params
	}
	if s := &c.settings.Parallel; !p.Cursor {
		facts.Parallel = distribution.Parallel{
			Workers: min(s.WorkersPerGather, s.Workers), SetupCost: s.SetupCost, TupleCost: s.TupleCost, TableBytesMin: s.TableBytesMin,
		}
	}
	for i, name := range distribution.WaySettings {
		if c.settings.Is(name, "off") {
			facts.Off |= 1 << i
		}
	}
	return facts, err
}

// planned returns the plan by which the executor runs the query of a portal on a source. oldNulls is distribution.Lacks.NotNulls.
func (c *Client) planned(ctx context.Context, p *Portal, source resultset.Source, oldNulls []uint32) (*planner.Query, error) {
	if err := c.refuseBlockRanges(p, source); err != nil {
		return nil, err
	}
	query, lacks := p.Planned, distribution.Lacks{NotNulls: oldNulls}
	if oldNulls == nil {
		query = cmp.Or(query, p.Plan.Planned)
	}
	for ; ; query = nil {
		if query == nil {
			facts, err := c.FactsOf(ctx, p)
			if err != nil {
				return nil, err
			}
			facts.Lacks = lacks
			if query, err = p.Plan.PlannedFor(facts, func() (*planner.Query, error) { return c.planQuery(ctx, p.Plan, facts) }); err != nil {
				return nil, err
			}
		}
		if uint64(source.Schema) == p.Plan.Version && !p.Plan.Private {
			return query, nil
		}
		missing, err := source.Lacking(query.Indexes)
		if err != nil || missing == nil {
			return query, err
		}
		lacks.Indexes = append(lacks.Indexes, missing...)
	}
}

func (c *Client) planQuery(ctx context.Context, p *plans.Plan, facts *distribution.Facts) (*planner.Query, error) {
	st, err := c.PlanFor(ctx, p, facts)
	if err != nil {
		return nil, err
	} else if st = p.Within(st); st == nil || st.Planned == nil {
		return nil, errSchemaConflict()
	}
	return st.Planned, nil
}

// PlanFor plans a statement again, for some facts. Its names mean the same, and what it makes has the same OIDs.
func (c *Client) PlanFor(ctx context.Context, was *plans.Plan, facts *distribution.Facts) (*plan.Statement, error) {
	defer func(now *settings.State) { c.settings = now }(c.settings)
	c.settings = was.Settings
	options := c.optionsOf(ctx, was.Catalog, was.Literals)
	oids := was.OIDs
	options.ParamTypes, options.Facts, options.OIDs, options.Families, options.Gone = was.Params, facts, &oids, was.Families, was.Gone
	options.SearchPath = was.Path()
	return plan.Plan(was.Raw, was.Text, options)
}
