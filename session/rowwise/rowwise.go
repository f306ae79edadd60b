// Package rowwise runs writes that go row by row (plan.Rowwise), and fires their triggers.
// https://www.postgresql.org/docs/15/trigger-definition.html
//
//	BEFORE STATEMENT triggers                                       triggers.go
//	the rows are found, and locked                                  rows.go
//	for each: its values, BEFORE ROW triggers, the write, RETURNING
//	  in the partition or the child that stores it                  family.go
//	actions of foreign keys, which are such changes too; checks     keys.go, assert.go
//	AFTER ROW and AFTER STATEMENT triggers                          triggers.go
//
// All of it runs once, on the client's node, as statements of its transaction. The log has the rows.
package rowwise

import (
	"context"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/plpgsql"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/txn"
	"polyreme/txn/plans"
)

// Host is the session in which triggers run.
type Host interface {
	// CallTrigger runs the function of a trigger. The row is that which it returns, nil for NULL. before, unless it is nil, comes
	// before all that the function does besides computing.
	CallTrigger(ctx context.Context, function uint32, t *plpgsql.Trigger, before func() error) (row []types.Value, err error)
	// EnterAction begins the action of a foreign key on a table. In PostgreSQL that is a trigger which runs as the table's owner.
	EnterAction(owner uint32) (leave func())
}

// run is one execution of a write.
type run struct {
	*plan.Rowwise
	ctx    context.Context
	tx     *txn.Transaction
	host   Host
	plan   *plans.Plan
	params []types.Value
	portal *txn.Portal            // with the rows of COPY
	past   *txn.Past              // what sub-queries see
	files  []interface{ Close() } // of its lists

	line      int     // the number of the row of COPY whose turn it is, or that has failed; 0 if that is not known
	changed   places  // no row changes twice
	unseen    list    // rows that are written when the statement's queries have run
	postponed []event // rows that wait to be written together
	bytes     int64   // of these
	events    list    // that are done, in order, as far as something follows from them
	said      int     // how many of them the statement itself says; the rest come of foreign keys
	wrote     bool    // any row has changed
	stops     bool    // txn.Portal.Stops of its queries
	subjects  map[subject]*statement
	result    raftlog.StatementResult
}

// Run runs the write of p in a transaction.
func Run(ctx context.Context, tx *txn.Transaction, p *txn.Portal, host Host) (all raftlog.StatementResult, err error) {
	if !p.Plan.Rowwise.Apart {
		return runStages(ctx, tx, p, host, p.Plan.Rowwise)
	}
	all.Rows.Columns = len(p.Plan.Result)
	for _, stage := range p.Plan.Rowwise.Stages {
		one := *p.Plan.Rowwise
		stage.Hidden = false
		one.Stages = []plan.Stage{stage}
		result, err := runStages(ctx, tx, p, host, &one)
		if err != nil {
			return raftlog.StatementResult{}, err
		}
		if all.Changed += result.Changed; len(result.Rows.Data) > 0 {
			all.Rows = result.Rows
		}
	}
	return all, nil
}

func runStages(ctx context.Context, tx *txn.Transaction, p *txn.Portal, host Host, stages *plan.Rowwise) (raftlog.StatementResult, error) {
	r := &run{
		Rowwise: stages, ctx: ctx, tx: tx, host: host, plan: p.Plan, portal: p,
		changed: places{}, subjects: map[subject]*statement{},
	}
	r.params = make([]types.Value, r.Params)
	r.past = tx.Past()
	defer r.close()
	if p.Plan.Kind != plan.Copy {
		copy(r.params, p.Params)
	}
	r.result.Rows.Columns = len(p.Plan.Result)
	for _, phase := range [...]func() error{r.before, r.stages, r.act, r.exclude, r.check, r.after} {
		if err := phase(); err != nil {
			return raftlog.StatementResult{}, err
		}
	}
	return r.result, nil
}

func (r *run) close() {
	r.past.Close()
	for _, file := range r.files {
		file.Close()
	}
}

// stages makes the changes that the statement itself says. None of its queries may see them: those
// whose rows nobody reads are made last, and of the others the writes wait where that is needed.
func (r *run) stages() error {
	find := r.findAll
	if r.Merges {
		find = r.findMerged
	}
	found, err := find()
	if err != nil {
		return err
	}
	if r.Result != nil {
		if err := r.each(r.Result, nil, r.show); err != nil {
			return err
		}
	}
	if err := r.unseen.each(func(_ int, e event) error { return r.queue(e) }); err != nil {
		return err
	}
	if err := r.flush(); err != nil {
		return err
	}
	for _, counts := range [...]bool{true, false} {
		for i := range r.Stages {
			if s := &r.Stages[i]; s.Keep == 0 && s.Counts == counts {
				if err := r.change(s, found[i], r.show); err != nil {
					return err
				}
			}
		}
	}
	return r.endAll()
}

// findAll returns the rows of each stage, and makes the changes whose rows later stages read.
func (r *run) findAll() ([]*list, error) {
	found := make([]*list, len(r.Stages))
	for i := range r.Stages {
		s := &r.Stages[i]
		rows := func(take taker) (err error) {
			if s.Shows {
				r.result.Rows.Columns = s.Query.Columns
				return r.each(s.Query, nil, r.show)
			} else if s.Query != nil {
				return r.each(s.Query, nil, take)
			} else if found[i], err = r.find(s.Change, nil); err != nil || s.Keep == 0 {
				return err
			}
			return r.change(s, found[i], take)
		}
		kept, err := r.rowList(rows)
		if err != nil {
			return nil, err
		} else if s.Keep > 0 {
			r.params[s.Keep-1] = kept
		}
	}
	return found, nil
}

// taker is given rows.
type taker = func(row []types.Value) error

// listShare is the part of polyreme.workspace_mem from which on the rows of WITH and of transition tables go to a file.
const listShare = 8

// rowList returns the value by which the queries of the statement read some rows.
func (r *run) rowList(rows func(taker) error) (types.Value, error) {
	list := builtin.NewRowSpool(r.tx.Space(), r.tx.Settings().WorkspaceBytes/listShare)
	r.files = append(r.files, list)
	if err := rows(list.Add); err != nil {
		return types.Value{}, err
	}
	return list.Value()
}

// show adds a row to the client's result.
func (r *run) show(row []types.Value) error {
	err := r.tx.Shed(r.portal, &r.result.Rows)
	r.result.Rows.Append(row)
	return err
}

// arguments are the parameters of a formula on a frame.
func (r *run) arguments(f *plan.Formula, in frame) []types.Value {
	params := make([]types.Value, len(f.Params))
	for i, n := range f.Params {
		if n > 0 {
			params[i] = r.params[n-1]
		} else {
			params[i] = in[^n]
		}
	}
	return params
}

// query returns the rows of a formula on a frame.
func (r *run) query(f *plan.Formula, in frame) (rows [][]types.Value, err error) {
	var bytes int64
	err = r.each(f, in, func(row []types.Value) error {
		rows = append(rows, row)
		if bytes += types.Footprint(row); bytes > r.tx.Settings().WorkspaceBytes {
			return pgerr.New(pgerr.OutOfMemory, "the rows of the statement take more than %d kB", r.tx.Settings().WorkspaceBytes>>10).
				WithHint("Write fewer rows at once, or raise polyreme.workspace_mem.")
		}
		return nil
	})
	return rows, err
}

// each runs a formula on a frame, and gives take its rows.
func (r *run) each(f *plan.Formula, in frame, take taker) error {
	for _, piece := range f.First {
		if err := r.compute(piece, in); err != nil {
			return err
		}
	}
	if !r.outdates(f) {
		return r.eachNow(f, in, take)
	}
	return r.past.Run(r.ctx, func() error { return r.eachNow(f, in, take) })
}

// outdates tells whether the statement has changed something that a formula must see as it was.
func (r *run) outdates(f *plan.Formula) bool {
	if !f.Earlier || f.Part == plan.NoPart {
		return false
	}
	if part := r.Parts[f.Part]; !part.Effects.Has(effect.Calls) {
		return len(part.ReadsRelations) > 0 && r.past.Differs(part.ReadsRelations)
	}
	return r.past.Differs(nil)
}

// eachNow is each on the tables as they are.
func (r *run) eachNow(f *plan.Formula, in frame, take taker) error {
	params := r.arguments(f, in)
	if f.Part == plan.NoPart {
		return take(params)
	}
	p := &txn.Portal{Plan: r.plan.OfPart(f.Part), Params: params, Stops: r.stops}
	if err := r.tx.Query(r.ctx, p); err != nil {
		return err
	}
	defer p.Close()
	txn.Watch(r.ctx, p.Rows)
	defer txn.Unwatch(p.Rows)
	for {
		if more, err := p.Rows.Next(); err != nil || !more {
			return err
		}
		row := make([]types.Value, f.Columns)
		for i := range row {
			row[i] = p.Rows.Column(i).Clone()
		}
		if err := take(row); err != nil {
			return err
		}
	}
}

// compute puts what a formula gives into its frame. There may be none.
func (r *run) compute(f *plan.Formula, in frame) error {
	if f == nil {
		return nil
	}
	rows, err := r.query(f, in)
	if err == nil {
		in.take(f, rows[0])
	}
	return err
}

// holds tells whether a condition is true of a frame. There may be none.
func (r *run) holds(f *plan.Formula, in frame) (bool, error) {
	if f == nil {
		return true, nil
	}
	rows, err := r.query(f, in)
	return err == nil && !rows[0][0].IsNull() && rows[0][0].Bool(), err
}
