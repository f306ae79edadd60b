package txn

import (
	"context"
	"time"

	"polyreme/locks"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/raftlog"
	"polyreme/txn/plans"
	"polyreme/txn/script"
)

// alone is a write that is a transaction of its own: one entry of the log, whose result is
// the client's answer.
type alone struct {
	*Client
	portal    *Portal
	moment    raftlog.Moment
	xact      int64
	rehearsed bool                     // it has run in a workspace
	ran       []raftlog.Operation      // there
	free      *raftlog.StatementResult // of that, where it changed rows with SKIP LOCKED
	long      bool                     // and applying it takes long
	trial     *Transaction             // that has its locks, or nil
}

// writeAlone runs such a write.
func (c *Client) writeAlone(ctx context.Context, p *Portal) (result raftlog.StatementResult, err error) {
	a := alone{Client: c, portal: p, moment: c.moment(), rehearsed: p.Plan.Kind != plan.Write}
	defer func() { a.releaseLocks() }()
	if a.xact, err = c.drawAsked(ctx, p.Plan); err != nil {
		return result, err
	}
	defer c.node.Xacts.Release(a.xact)
	for attempt := 0; ; attempt++ {
		meets := a.trial == nil && c.meetsLocks(p.Plan)
		if meets || attempt == 0 && !p.Plan.Bounded && p.Plan.Kind == plan.Write {
			costly, err := a.rehearse(ctx, meets)
			if costly || err == nil && script.Surplus(a.ran) > script.LightWork {
				a.releaseLocks()
				return c.writeCostly(ctx, p)
			}
			if err != nil {
				return result, err
			}
		}
		log, err := a.propose(ctx)
		if err != nil {
			return result, err
		}
		switch log.Status {
		case raftlog.Applied, raftlog.ResultLost:
			if a.free != nil {
				return *a.free, nil
			}
			if len(log.Statements) > 0 {
				result = log.Statements[0]
			}
			return result, nil
		case raftlog.Failed:
			if !a.rehearsed && tooMuchWork(log.Err) || tooManySteps(log.Err) {
				a.releaseLocks()
				return c.writeCostly(ctx, p)
			}
			return result, c.translate(p.Plan, log.Err)
		case raftlog.SchemaChanged, raftlog.Conflict:
			if attempt >= replansMax {
				return result, errSchemaUnstable()
			}
			if err := a.replan(ctx); err != nil {
				return result, err
			}
		default:
			return result, log.Unexpected()
		}
	}
}

// rehearse runs a write whose work its own text does not bound in a workspace
// first, where it can be canceled, times out and meets memory limits. Nothing
// that runs away enters the log, where nobody could stop it. With claims it also waits
// for the rows that others have locked, and has their locks then.
// costly tells that the write is rather to run as a block (rowchanges.go).
func (a *alone) rehearse(ctx context.Context, claims bool) (costly bool, err error) {
	t, p := a.Begin(Trial), a.portal
	defer func() { // it was only a rehearsal, but for its locks
		a.tx = nil
		a.node.Xacts.Release(t.xact)
		t.place.close()
	}()
	if claims {
		a.trial = t
	}
	if err := t.stateFor(ctx, p); err != nil {
		return false, err
	}
	a.rehearsed = true
	if claims {
		t.watchRows()
		var result raftlog.StatementResult
		result, err = t.runWrite(ctx, p)
		if len(t.script.Steps) > 0 && t.script.Steps[0].Rows {
			a.free = &result
		} else if len(t.script.Steps) > 0 {
			a.ran = t.script.Steps[0].Operations
		}
	} else {
		began := time.Now()
		var result raftlog.StatementResult
		a.ran = plans.AppendOperations(nil, p.Plan.Statement, p.Params, 0)
		result, err = t.run(ctx, t.environment(p.Plan), a.ran)
		costly = a.rowsTravel(result.Changed) &&
			(tooMuchWork(err) || err == nil && time.Since(began) > costlyTime)
	}
	if err != nil {
		err = t.translate(p.Plan, err)
	}
	a.long = t.place.workspace != nil && t.place.workspace.Costly()
	return costly, err
}

// rowsTravel tells whether the rows that a write changes, so many, can take its place in the log.
func (a *alone) rowsTravel(changed int64) bool {
	p := a.portal.Plan
	return p.ChangesRowsOnly() && !p.Temporary && changed <= locks.ItemsMax &&
		IsolationOf(a.settings, "default_transaction_isolation") != ast.Serializable
}

// propose carries the write through the log.
func (a *alone) propose(ctx context.Context) (result raftlog.Result, err error) {
	p := a.portal
	operations := plans.AppendOperations(nil, p.Plan.Statement, p.Params, 0)
	e := &raftlog.Entry{Moment: a.moment, Xact: a.xact, Rehearsed: a.rehearsed && p.Plan.Kind == plan.Write, Costly: a.long || p.Plan.GoesOverRows()}
	a.bring(e, a.settings, p.Plan.Effects)
	for i := range min(len(operations), len(a.ran)) {
		operations[i].Took = a.ran[i].Took
	}
	e.Operations = operations
	script.AllowSteps(e)
	if t := a.trial; t != nil {
		if a.free != nil {
			if operations = t.script.Steps[0].Operations; len(operations) == 0 {
				return raftlog.Result{Status: raftlog.Applied}, nil // all rows are locked
			}
		}
		e.Owner = t.claims.loggedOwner()
	}
	after, err := a.onCommitAlone(p.Plan)
	if err != nil {
		return result, err
	}
	e.Dependencies, e.ChangesSchema, e.Operations = p.Plan.Used, p.Plan.Kind == plan.Schema, append(operations, after...)
	landing := claims{Client: a.Client}
	defer landing.release(0)
	if a.trial != nil {
		a.trial.claims.land(ctx, p.Plan.Writes)
	} else {
		landing.land(ctx, p.Plan.Writes)
	}
	result, err = a.Client.propose(ctx, e)
	if err != nil || result.Status != raftlog.Applied && result.Status != raftlog.ResultLost {
		return result, err
	}
	if a.trial != nil {
		a.trial.committed = a.index
	}
	a.keepCreated(p.Plan.Created())
	if p.Plan.Kind == plan.Schema {
		a.awaitSchema(ctx)
	}
	return result, nil
}

// replan plans the write for the newest schema.
func (a *alone) replan(ctx context.Context) error {
	cat, err := a.newestCatalog(ctx)
	if err != nil {
		return err
	}
	if err := a.Refresh(ctx, a.portal, cat); err != nil {
		return err
	}
	if a.trial != nil && a.portal.Plan.SkipsLocked() { // it has to find its rows again
		a.releaseLocks()
		a.free = nil
	}
	return nil
}

func (a *alone) releaseLocks() {
	if a.trial != nil {
		a.trial.claims.release(a.trial.committed)
		a.trial = nil
	}
}
