package txn

import (
	"context"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/exec"
	"polyreme/pgsql/planner"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/plans"
	"polyreme/txn/resultset"
	"polyreme/txn/rowlocks"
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

	called      bool             // Params has the results of the plan's Calls
	newest      bool             // Client.FollowDDL has seen it
	rerun       bool             // its query runs again for SERIALIZABLE, and takes no locks
	interleaves bool             // plan.Stage.Interleaves of its query
	skipped     rowlocks.Skipped // takes what its query skips, at SERIALIZABLE
	copied      copied           // the rows of COPY FROM

	line   int          // of these, see Line
	byKey  *firstLook   // while a write by key runs on a state that may be older than the statement; else nil
	rivals []locks.Item // that its query has tried to lock last, if the plan is a Rival

	head  resultset.Head      // of the rows that its write returns
	lists []*builtin.RowSpool // the results of its Calls that are in temporary files
}

// computesOnDemand tells whether a query that would otherwise be run to its end at once has to wait until its rows are asked for.
// Those are the queries that draw from sequences or notify, and all queries at SERIALIZABLE.
func (p *Portal) computesOnDemand() bool { return p.Sparing && p.Plan.Executable && !p.Plan.Bounded }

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
	if p.called && !p.Plan.SameCalls(next) || p.copied.rows > 0 && !slices.Equal(p.Plan.Copy.Columns, next.Copy.Columns) {
		return errSchemaConflict()
	}
	if next.Statement != p.Plan.Statement {
		p.Planned = nil
	}
	for i, oid := range p.Plan.Params[:min(len(p.Plan.Params), len(p.Params))] {
		if !next.Catalog.SameFields(p.Plan.Catalog, oid) {
			p.Params = slices.Clone(p.Params)
			p.Params[i] = next.Catalog.Reshaped(p.Plan.Catalog, oid, p.Params[i])
		}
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

// openOn starts the query of p outside of any transaction's state.
func (c *Client) openOn(ctx context.Context, p *Portal, reader *sqlfsm.Reader) (*resultset.Query, error) {
	c.equipReader(reader.Env, p.Plan.Catalog)
	source := resultset.Source{Reader: reader}
	query, err := c.planned(ctx, p, source, nil)
	if err != nil {
		return nil, err
	}
	return c.start(ctx, p, query, source, exec.Host{}), nil
}

// start returns the rows of a plan of p's query, none of which is computed yet.
func (c *Client) start(ctx context.Context, p *Portal, query *planner.Query, source resultset.Source, host exec.Host) *resultset.Query {
	if c.noteCtids(p.Plan, source.Index); query.Parallel {
		host.Crew = c.newCrew(p.Plan, source)
	}
	rows := resultset.NewQuery(ctx, resultset.NewExecution(query, source, p.Params, host, c.use), &c.watcher, &c.stepping)
	rows.Catalog = p.Plan.Catalog
	return rows
}

// namedRows is how many rows its write lists or names by their keys.
func (p *Portal) namedRows() int { return max(p.Plan.NamedRows, p.copied.rows) }
