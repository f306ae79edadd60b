package txn

import (
	"context"

	"polyreme/pgsql/distribution"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/settings"
	"polyreme/service/plans"
)

// textOf returns the SQLite text of a query that runs only here: the best for its tables and parameters as they are.
// What the log runs again has the plan's own.
func textOf(ctx context.Context, c *Client, p *Portal) (string, error) {
	if p.Plan.Questions == nil {
		return p.Plan.Query(), nil
	}
	facts, err := FactsOf(ctx, c, p)
	if err != nil {
		return "", err
	}
	return p.Plan.Variant(facts, func() (*plan.Statement, error) { return PlanFor(ctx, c, p.Plan, facts) })
}

// FactsOf returns what is known of the tables and parameters of a statement.
func FactsOf(ctx context.Context, c *Client, p *Portal) (*distribution.Facts, error) {
	tables, err := c.node.Statistics.Tables(ctx, p.Plan.Catalog, p.Plan.ReadsRelations)
	return &distribution.Facts{
		Tables: tables, Params: p.Params, Env: c.ValueEnv(p.Plan.Catalog), NoScans: c.settings.Is("enable_seqscan", "off"),
		NoHashGroups: c.settings.Is("enable_hashagg", "off"), NoHashJoins: c.settings.Is("enable_hashjoin", "off"),
	}, err
}

// PlanFor plans a statement again, for some facts.
func PlanFor(ctx context.Context, c *Client, was *plans.Plan, facts *distribution.Facts) (*plan.Statement, error) {
	defer func(now *settings.State) { c.settings = now }(c.settings)
	c.settings = was.Settings
	options := optionsOf(ctx, c, was.Catalog, was.Literals)
	options.ParamTypes, options.Facts = was.Params, facts
	return plan.Plan(was.Raw, was.Text, options)
}
