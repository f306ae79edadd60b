package txn

import (
	"context"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plan"
	"polyreme/raftlog"
	"polyreme/txn/script"
)

// Writes that have no ModifyTable: DDL, and queries that draw from sequences or notify

// runWrite runs a write in the workspace as it is, and makes it a part of the transaction.
func (t *Transaction) runWrite(ctx context.Context, p *Portal) (result raftlog.StatementResult, err error) {
	switch {
	case p.Plan.DoesNothing(): // It leaves no step.
	case p.Plan.AsStatement():
		result, err = t.runStatement(ctx, p)
	default:
		result, err = t.runQuery(ctx, p)
	}
	return result, t.translate(p.Plan, err)
}

// runStatement runs what the log runs again: DDL, TRUNCATE, and the writes to tables of the system.
// Of a new table's query it has only the rows.
func (t *Transaction) runStatement(ctx context.Context, p *Portal) (result raftlog.StatementResult, err error) {
	if p.Plan.Placement == catalog.NeedsLocal { // Its names have got another meaning since replicateFor.
		return result, errSchemaConflict()
	} else if t.oneSnapshot() && p.Plan.Scans != nil && !p.Plan.IsLocal() && t.node.Store.Changed(p.Plan.Scans, t.space.Index) { // it has not seen all rows
		return result, script.Conflict(nil)
	}
	if err := t.checkCurrent(ctx, p.Plan); err != nil {
		return result, err
	}
	if err := t.renewRows(ctx, p); err != nil {
		return result, err
	}
	if err := t.renewSequences(ctx, p); err != nil {
		return result, err
	}
	st := t.statementStep(p)
	t.equipLog(st)
	t.space.Conn.SpillTo(t.maintenanceSpace())
	t.space.BeginStatement()
	if result, err = t.run(ctx, st, st.Operations); t.repeatableRead() && st.Ahead != nil && dependsOnData(err) { // for rows that are gone
		return result, script.Conflict(nil)
	} else if err != nil {
		return result, err
	}
	if t.script.Push(st); p.Plan.Fill == nil {
		return result, nil
	}
	rows, err := t.fill(ctx, p)
	if !p.Plan.Fill.Counts {
		rows = 0
	}
	return raftlog.StatementResult{Changed: rows}, err
}

// runQuery runs a query that draws from sequences or notifies.
func (t *Transaction) runQuery(ctx context.Context, p *Portal) (result raftlog.StatementResult, err error) {
	if p.computesOnDemand() {
		return result, t.startQuery(ctx, p)
	}
	err = t.asStep(p, func() error { return t.execute(ctx, p, Writing{}, t.collecting(p, &result.Rows)) })
	return result, err
}

// startQuery gives a portal the rows of such a query, or of one at SERIALIZABLE. The query computes each row only when it is asked for.
// What it draws and notifies for a row is a step of its own.
func (t *Transaction) startQuery(ctx context.Context, p *Portal) error {
	rows, err := t.resumable(ctx, p)
	if err != nil {
		return err
	}
	if t.comparesReads() {
		t.witnessRows(p, rows)
	}
	if p.Plan.Kind == plan.Write {
		rows.Around = func(step func() error) error {
			if err := t.asStep(p, step); err != nil {
				return t.translate(p.Plan, t.workspaceFailed(t.Running(), err))
			}
			return nil
		}
	}
	return nil
}

// asStep runs a statement of the executor, and makes what it has drawn from sequences and has notified a step.
func (t *Transaction) asStep(p *Portal, run func() error) (err error) {
	st := t.step(p, script.Rows)
	defer t.running(st)()
	if err := run(); err != nil {
		return err
	}
	if t.hasWorkspace() {
		st.Sequences, err = t.movedSequences()
	}
	t.push(st)
	return err
}
