package txn

import (
	"strconv"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/sqlfsm/replay"
	"polyreme/txn/plans"
	"polyreme/txn/script"
)

// environment is what a statement in the workspace goes by. Whatever runs there is given
// one: what the functions of the last statement went by is of no account.
type environment struct {
	catalog   *catalog.Catalog
	settings  *settings.State
	temporary int64 // number of the session's schema of temporary relations
}

// environment is that of a statement which runs now.
func (c *Client) environment(p *plans.Plan) environment {
	return environment{p.Catalog, c.settings, c.temporary.number}
}

// equip makes the functions in the workspace answer as they will when the state machine
// applies the same operation.
func (t *Transaction) equip(under environment) {
	if t.place.under == under {
		return
	}
	t.place.under = under
	env := t.place.workspace.Env
	env.SetTypes(under.settings.Env)
	env.Types.TransactionTime = t.moment.Time
	env.Clock = nil
	env.Session = replay.Session(under.settings.WithTemporary(t.temporary.schema()))
	env.Sequences = workspaceSequences{t.place.sequences, t}
	env.Transactions = writeXact{queryXact{t.Client}}
	env.Catalog = replay.Catalog(env, func() *catalog.Catalog { return under.catalog })
}

// equipQuery makes the functions in the workspace answer for a query whose rows are no part
// of what the log validates: also what only this node knows. Its time and
// sequences stay those of the transaction.
func (t *Transaction) equipQuery(cat *catalog.Catalog) {
	t.place.under = environment{}
	env := t.place.workspace.Env
	env.Types = *t.ValueEnv(cat)
	env.Begin(t.moment.Time, t.seed())
	env.Clock = t.Clock
	env.Session = t.host.Functions()
	env.Catalog = t.catalogFunctions(cat)
	env.Sequences = workspaceSequences{t.place.sequences, t}
	env.Transactions = queryXact{t.Client}
}

// equipReader makes env answer for the query that begins outside of a workspace.
func (c *Client) equipReader(env *builtin.Env, cat *catalog.Catalog) {
	env.Types = *c.ValueEnv(cat)
	env.Begin(env.Types.TransactionTime, c.seed())
	env.Clock = c.Clock
	env.StatementTime = c.Clock()
	env.Session = c.host.Functions()
	env.Catalog = c.catalogFunctions(cat)
	env.Sequences = querySequences{c}
	env.Transactions = queryXact{c}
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
		Query:   plan.PrintQuery, Writable: plan.WritableColumns,
	}
	return &f.facts
}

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

// querySequences serves currval and lastval in queries. nextval and setval
// change the database: statements with them are writes.
type querySequences struct{ *Client }

var _ builtin.Sequences = querySequences{}

func (q querySequences) NextValue(uint32) (int64, error) {
	return 0, pgerr.Unsupported("nextval() in this place is not supported")
}

func (q querySequences) SetValue(uint32, int64, bool) error {
	return pgerr.Unsupported("setval() in this place is not supported")
}

func (q querySequences) CurrentValue(oid uint32) (int64, error) {
	if v, ok := q.drawn.values[oid]; ok {
		return v, nil
	}
	name := strconv.FormatUint(uint64(oid), 10)
	if cat := q.node.Catalogs.Last(); cat != nil {
		if r := cat.RelationByOID(oid); r != nil {
			name = r.Name
		}
	}
	return 0, pgerr.New(pgerr.ObjectNotInPrerequisiteState, "currval of sequence %q is not yet defined in this session", name)
}

func (q querySequences) LastValue() (int64, error) {
	if q.drawn.last == 0 {
		return 0, pgerr.New(pgerr.ObjectNotInPrerequisiteState, "lastval is not yet defined in this session")
	}
	return q.drawn.values[q.drawn.last], nil
}

// workspaceSequences answers in the workspace of a transaction: what the transaction did not
// draw itself the session may have drawn before.
type workspaceSequences struct {
	builtin.Sequences
	of *Transaction
}

// knows tells whether what the workspace drew last counts, not what the session did. After a move it
// has not drawn for rows that travel.
func (q workspaceSequences) knows() bool {
	t := q.of
	return t.phase == Trial || t.values.OwnsAny() || t.place.reruns
}

// SetValue is setval.
func (q workspaceSequences) SetValue(oid uint32, value int64, called bool) error {
	if err := q.of.setValue(oid, value, called); err != nil {
		return err
	}
	return q.Sequences.SetValue(oid, value, called)
}

func (q workspaceSequences) CurrentValue(oid uint32) (int64, error) {
	if v, err := q.Sequences.CurrentValue(oid); err == nil && q.knows() {
		return v, nil
	}
	return querySequences{q.of.Client}.CurrentValue(oid)
}

func (q workspaceSequences) LastValue() (int64, error) {
	if v, err := q.Sequences.LastValue(); err == nil && q.knows() {
		return v, nil
	}
	return querySequences{q.of.Client}.LastValue()
}

// environmentOf is what a step goes by when it runs again.
func environmentOf(st *script.Step, temporary int64) environment {
	return environment{st.Plan.Catalog, st.Settings, temporary}
}
