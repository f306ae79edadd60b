package txn

import (
	"cmp"
	"context"

	"polyreme/pgsql/distribution"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/settings"
	"polyreme/service/plans"
	"polyreme/sqlfsm/sqlite"
)

// textOf returns the SQLite text of a query that runs only here: the best for its tables and parameters as they are.
// What the log runs again has the plan's own.
func textOf(ctx context.Context, c *Client, p *Portal) (string, error) {
	if p.Plan.Questions == nil || p.Text != "" {
		return cmp.Or(p.Text, p.Plan.Query()), nil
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
	off := func(name string) bool { return c.queryWay(p.Plan) == readValidated || c.settings.Is(name, "off") }
	return &distribution.Facts{
		Tables: tables, Params: p.Params, Env: c.ValueEnv(p.Plan.Catalog),
		NoScans: off("enable_seqscan"), NoHashGroups: off("enable_hashagg"), NoHashJoins: off("enable_hashjoin"),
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

// Inspect gives look a connection with the schema that the client sees. It is not for reading rows.
func Inspect(ctx context.Context, c *Client, look func(*sqlite.Conn) error) error {
	if c.Shares() {
		return c.node.Store.Read(ctx, look)
	}
	if err := c.tx.enter(ctx); err != nil {
		return err
	}
	c.watcher.Begin(ctx, c.tx.place.workspace.Conn)
	defer c.watcher.End()
	return look(c.tx.place.workspace.Conn)
}
