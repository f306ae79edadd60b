// Package modify writes the rows that the executor's ModifyTable gives it, and does all that the schema adds to them
// (plan.Modify). https://www.postgresql.org/docs/15/trigger-definition.html
//
//	BEFORE STATEMENT triggers                                    triggers.go
//	for each row: BEFORE ROW triggers, checks, the write         rows.go, upsert.go
//	  in the partition or the child that stores it               family.go
//	then, for each row in turn: the actions and checks of        events.go, keys.go, assert.go
//	foreign keys, which cause more such events, and AFTER triggers
//
// Rows wait to be written together for as long as no statement can look at their table (queue.go).
// All of it runs once, on the client's node, in its transaction. The log has the rows.
package modify

import (
	"cmp"
	"context"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/exec"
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
	// CallTrigger runs the function of a trigger. The row is that which it returns, nil for NULL.
	CallTrigger(ctx context.Context, function uint32, t *plpgsql.Trigger) (row []types.Value, err error)
	// EnterAction begins the action of a foreign key on a table. In PostgreSQL that is a trigger which runs as the table's owner.
	EnterAction(owner uint32) (leave func())
	// Role returns the current role, and ActAs makes it another one for a while.
	Role() uint32
	ActAs(role uint32) (restore func())
}

// run is one execution of a statement, with the actions of its foreign keys. It implements exec.Writer.
type run struct {
	*plan.Modify
	ctx    context.Context
	tx     *txn.Transaction
	host   Host
	plan   *plans.Plan
	params []types.Value
	portal *txn.Portal
	stage  *plan.Stage // whose query runs
	result raftlog.StatementResult
	// oldNulls is txn.Transaction.OldNulls for the statement.
	oldNulls []uint32

	env      *builtin.Env                // of the formulas that read no table, once one is needed
	formulas map[*plan.Formula]*exec.Run // their runs
	args     []types.Value               // memory for the arguments of a formula
	files    []interface{ Close() }

	queue
	changed  places // no row changes twice
	writes   int    // txn.Transaction.Writes when it began
	doubts   bool   // a new row may lack its parent: the table writer has not found one, or the statement takes keys away
	excludes bool   // it has written rows with an EXCLUDE constraint or a deferrable key
	acting   bool   // the stage is the action of a foreign key

	events   *list                  // that have not been followed yet
	ended    []*plan.RowChange      // whose statement triggers are not among them yet
	subjects map[subject]*statement // the last for each
}

// Run runs the write of p in a transaction.
func Run(ctx context.Context, tx *txn.Transaction, p *txn.Portal, host Host) (all raftlog.StatementResult, err error) {
	all.Rows.Columns = len(p.Plan.Result)
	for i := range p.Plan.Modify.Stages {
		r := &run{Modify: p.Plan.Modify, ctx: ctx, tx: tx, host: host, plan: p.Plan, portal: p, writes: tx.Writes(), events: new(list), changed: places{}}
		if r.params = p.Params; len(r.params) < r.Params {
			r.params = append(slices.Clip(r.params), make([]types.Value, r.Params-len(r.params))...)
		}
		r.result.Rows.Columns, r.oldNulls = len(p.Plan.Result), tx.OldNulls(p.Plan)
		if err := r.runStatement(&r.Stages[i]); err != nil {
			return raftlog.StatementResult{}, err
		}
		if all.Changed += r.result.Changed; len(r.result.Rows.Data) > 0 {
			all.Rows = r.result.Rows
		}
	}
	return all, nil
}

func (r *run) runStatement(s *plan.Stage) (err error) {
	defer r.close()
	defer r.tx.HoldBack(&r.unwritten)()
	if r.unwritten.Write = r.flush; r.Truncate != nil {
		err = r.truncate(s.Changes)
	} else {
		err = r.runStage(s, r.params)
	}
	if err != nil {
		return err
	}
	return r.follow()
}

func (r *run) close() {
	for _, file := range r.files {
		file.Close()
	}
}

// runStage runs a query to its end, and writes its rows.
func (r *run) runStage(s *plan.Stage, params []types.Value) error {
	p := r.portal
	if r.stage = s; s.Part != plan.NoPart {
		p = &txn.Portal{Plan: r.plan.OfPart(s.Part), Params: params}
	}
	var show func([]types.Value) error
	if s.Shows {
		show = func(row []types.Value) error { return r.tx.AddRow(r.portal, &r.result.Rows, row) }
	}
	err := r.tx.Execute(r.ctx, p, txn.Writing{Writer: r, Repeats: s.Repeats, Interleaves: s.Interleaves}, show)
	if r.ctx.Err() == nil || err == nil {
		err = cmp.Or(r.flush(), err) // the error of an earlier row comes first
	}
	if err != nil && r.plan.Kind == plan.Copy && s.Part == plan.NoPart {
		return pgerr.AtRow(err, max(cmp.Or(r.failedLine, p.Line()), 0))
	}
	return cmp.Or(err, r.endStatements())
}

// truncate runs TRUNCATE between the triggers of its tables.
func (r *run) truncate(changes []*plan.RowChange) error {
	for _, c := range changes {
		if err := r.begin(c); err != nil {
			return err
		}
	}
	if _, _, err := r.tx.Write(r.ctx, &txn.Portal{Plan: r.plan.OfPart(r.Truncate.Part)}, false, nil); err != nil {
		return err
	}
	for _, c := range changes {
		r.end(c)
	}
	return r.endStatements()
}
