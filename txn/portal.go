package txn

import (
	"context"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/exec"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/plan/planner"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
	"polyreme/txn/plans"
	"polyreme/txn/resultset"
	"polyreme/txn/script"
)

// Portal is a statement bound to its parameters, and its rows once it runs.
type Portal struct {
	Plan   *plans.Plan
	Params []types.Value
	Rows   Rows // nil when there are none (left)
	// Fixed tells that the client knows the columns: another plan must have the same.
	Fixed bool
	// Cursor tells that it is one.
	Cursor bool
	// Sparing tells that the client may want only the first rows. See computesOnDemand.
	Sparing bool
	// Planned, unless it is nil, is what the executor runs for the plan's query.
	Planned *planner.Query

	ahead  *script.Ahead // what was done for its DDL beforehand, or nil
	called bool          // Params has the results of the plan's Calls
	newest bool          // Client.FollowDDL has seen it
	long   bool          // what is left of that DDL would take the log long
	copied copied        // the rows of COPY FROM, unless Params has them
	sets   int           // how many it has then

	line   int          // of these, see Line
	byKey  *firstLook   // while a write by key runs on a state that may be older than the statement; else nil
	rivals []locks.Item // that its query has tried to lock last, if the plan is a Rival

	head  resultset.Head      // of the rows that its write returns
	lists []*builtin.RowSpool // the results of its Calls that are in temporary files
}

// computesOnDemand tells whether a query that would otherwise be run to its end at once has to wait until its rows are asked for.
// Those are the queries that draw from sequences or notify, and all queries at SERIALIZABLE.
func (p *Portal) computesOnDemand() bool { return p.Sparing && p.Plan.Executable && !p.Plan.Bounded }

// operations are those of a write, as the statement with a number.
func (p *Portal) operations(number int) []raftlog.Operation {
	operations := plans.AppendOperations(nil, p.Plan.Statement, p.Params, number)
	if p.Plan.Kind == plan.Copy {
		operations[0].Sets = p.sets
	}
	return operations
}

// Returned gives all rows of its write, of which the result has the last, unless its query is still running.
func (p *Portal) Returned(last raftlog.Rows) Rows {
	if p.Rows != nil {
		return p.Rows
	}
	return p.head.Then(last)
}

// Close ends the rows, and drops its temporary files.
func (p *Portal) Close() {
	if p.Rows != nil {
		p.Rows.Close()
		p.Rows = nil
	}
	for _, list := range p.lists {
		list.Close()
	}
	p.head.Drop()
	p.lists = nil
}

// Renew makes the portal run another plan of its statement.
func (p *Portal) Renew(next *plans.Plan) error {
	if p.Fixed && !p.Plan.SameResult(next) {
		return ErrPlanChanged()
	}
	if p.called && !p.Plan.SameCalls(next) || p.sets+p.copied.rows > 0 && !slices.Equal(p.Plan.Copy.Columns, next.Copy.Columns) {
		return errSchemaConflict()
	}
	if next.Statement != p.Plan.Statement {
		p.Planned = nil
	}
	p.Plan = next
	return nil
}

// ErrPlanChanged tells a client to prepare its statement again: pgJDBC and Active
// Record do that by themselves, and know the error by the routine that raises it.
func ErrPlanChanged() error {
	e := pgerr.New(pgerr.FeatureNotSupported, "cached plan must not change result type")
	e.Routine = "RevalidateCachedQuery"
	return e
}

// Rows is a source of result rows.
type Rows = resultset.Rows

// What who takes rows says to them.
var (
	Watch   = resultset.Watch
	Unwatch = resultset.Unwatch
	Want    = resultset.Want
)

// NewValueRows returns the rows of a result.
func NewValueRows(r raftlog.Rows) *resultset.Values { return resultset.NewValues(r) }

// open starts the query of p on conn, whose functions have env.
func (c *Client) open(ctx context.Context, p *Portal, conn *sqlite.Conn, env *builtin.Env, host exec.Host) (*resultset.Query, error) {
	if err := c.useCtids(p.Plan); err != nil {
		return nil, err
	}
	if !p.Plan.Executable {
		return c.openText(ctx, p, conn, env, p.Plan.SQL)
	}
	query, err := c.planned(ctx, p, conn)
	if err != nil {
		return nil, err
	}
	if query.Parallel {
		host.Crew = c.newCrew(p.Plan.Catalog, conn, env)
	}
	return c.queryOf(ctx, p, conn, env, resultset.NewExecution(query, conn, env, p.Params, host, c.use)), nil
}

// openText has SQLite run a text with the parameters of p.
func (c *Client) openText(ctx context.Context, p *Portal, conn *sqlite.Conn, env *builtin.Env, sql string) (*resultset.Query, error) {
	c.watcher.Begin(ctx, conn)
	stmt, err := conn.Prepare(sql)
	c.watcher.End()
	if err != nil {
		return nil, err
	}
	if err := stmt.BindAll(p.Params); err != nil {
		stmt.Release()
		return nil, err
	}
	stmt.Tally(c.use)
	return c.queryOf(ctx, p, conn, env, stmt), nil
}

func (c *Client) queryOf(ctx context.Context, p *Portal, conn *sqlite.Conn, env *builtin.Env, stmt resultset.Statement) *resultset.Query {
	q := resultset.NewQuery(ctx, conn, stmt, &c.watcher, &c.stepping)
	q.Env, q.Schema, q.Bounded = env, raftlog.SchemaVersion(p.Plan.Version), p.Plan.Bounded && p.Plan.Modify == nil && !p.Plan.Effects.Has(effect.ReadsByCalls)
	return q
}
