package txn

import (
	"context"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
)

// equip makes the functions of a state answer for a statement of the transaction.
func (t *Transaction) equip(s *state, cat *catalog.Catalog) {
	t.advisory.Leased = s.Reader
	t.equipReader(s.Env, cat)
	s.Env.Sequences, s.Env.Notifier = drawing{querySequences{t.Client}}, notifier{t}
}

// equipReader makes env answer for a statement that begins on this node.
func (c *Client) equipReader(env *builtin.Env, cat *catalog.Catalog) {
	env.Types = *c.ValueEnv(cat)
	env.Begin(env.Types.TransactionTime, c.seed())
	env.Clock, env.Seeded, env.LastUUID, env.Format = c.Clock, &c.seeded, &c.lastUUID, c.Format()
	env.StatementTime = max(c.began, env.Types.TransactionTime)
	env.Session = c.host.Functions()
	env.Catalog = c.catalogFunctions(cat)
	env.Sequences, env.Notifier = querySequences{c}, nil
	env.Transactions = queryXact{c}
	env.SpillTo(c.Space())
}

// workPortion is what functions may do between two looks for a cancellation: about a millisecond.
const workPortion = 1 << 20

// NewEnv returns an environment for expressions that a statement computes outside of any query.
func (c *Client) NewEnv(ctx context.Context, cat *catalog.Catalog) *builtin.Env {
	env := builtin.NewEnv()
	c.equipReader(env, cat)
	env.Meter().More = func() (int64, error) { return workPortion, context.Cause(ctx) }
	return env
}

// sortingEnv is NewEnv for the keys of whole indexes, which are sorted in maintenance_work_mem.
func (c *Client) sortingEnv(ctx context.Context, cat *catalog.Catalog) *builtin.Env {
	env := c.NewEnv(ctx, cat)
	env.SpillSpace().SortBytes = c.Threshold(c.settings.MaintenanceBytes)
	return env
}

// formulaEnv is the one environment of a client's formulas, and what it was last equipped for.
type formulaEnv struct {
	env *builtin.Env
	ctx context.Context
	formulaMoment
}

type formulaMoment struct {
	catalog                *catalog.Catalog
	settings               *settings.State
	statement, transaction int64 // when these began
}

// FormulaEnv is NewEnv for an expression that is computed at once, and calls no function of the schema.
func (c *Client) FormulaEnv(ctx context.Context, cat *catalog.Catalog) *builtin.Env {
	return c.equipFormulas(ctx, &c.formulas, cat)
}

func (c *Client) equipFormulas(ctx context.Context, f *formulaEnv, cat *catalog.Catalog) *builtin.Env {
	now := formulaMoment{catalog: cat, settings: c.settings, statement: c.began}
	if f.env == nil {
		f.env = builtin.NewEnv()
		f.env.Meter().More = func() (int64, error) { return workPortion, context.Cause(f.ctx) }
	}
	if f.ctx = ctx; c.tx != nil {
		now.transaction = c.tx.moment.Time
	}
	if f.formulaMoment != now || c.functions.cat != cat {
		f.formulaMoment = now
		c.equipReader(f.env, cat)
	}
	return f.env
}

// catalogFunctions keeps what functions are told of the catalog used last.
type catalogFunctions struct {
	cat   *catalog.Catalog
	facts catalog.Functions
	env   types.Env
	state *settings.State // that env was made for
}

// catalogFunctions answers what functions ask about the schema cat.
func (c *Client) catalogFunctions(cat *catalog.Catalog) *catalog.Functions {
	f := &c.functions
	if f.cat == cat {
		return &f.facts
	}
	f.cat = cat
	f.facts = catalog.Functions{
		Current: func() *catalog.Catalog { return cat },
		Path:    c.SearchPath,
		Expr:    plan.PrintExpr,
		Query:   plan.PrintQuery, Body: plan.PrintBody, Writable: plan.Updatable, Collation: plan.ExprCollation,
		Origins: plan.ViewOrigins,
		Size:    c.relationSize,
		Values:  func() *types.Env { return &c.settings.Env },
	}
	if c.Shares() {
		f.facts.Later = c.node.Catalogs.Last
	}
	return &f.facts
}

// FunctionsCatalog returns the catalog that functions were last told of, or nil.
func (c *Client) FunctionsCatalog() *catalog.Catalog { return c.functions.cat }

// ValueEnv is the environment in which values are read and written: the
// session's settings, and the names of cat for regclass and its kind.
func (c *Client) ValueEnv(cat *catalog.Catalog) *types.Env {
	f := &c.functions
	if f.state == c.settings && f.cat == cat && f.env.RegIn != nil {
		f.env.TransactionTime = c.transactionTime()
		return &f.env
	}
	facts := c.catalogFunctions(cat)
	f.state = c.settings
	f.env = c.settings.Env
	f.env.TransactionTime = c.transactionTime()
	facts.Serve(&f.env)
	return &f.env
}
