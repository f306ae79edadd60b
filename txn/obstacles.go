package txn

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"polyreme/locks"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/plans"
	"polyreme/txn/rowlocks"
	"polyreme/txn/script"
)

// Rows that are in a statement's way
//
// A row that has a new key already, or refers to one that is to go, counts as it is now, whatever the snapshot has. If
// others have changed it since, a transaction at SERIALIZABLE is rebased. One at REPEATABLE READ takes the row out of its
// workspace, and the newest state decides (validateEarly). PostgreSQL goes on showing the old row, even beside a new
// one with its key. So the workspace keeps it in a table of rows that are gone, which later searches read, too. Who wants
// to lock or change such a row gets 40001.
//
// A statement fails at the first such row, and then runs again. If it fails at a second one, there may be thousands. So a
// trial run that nothing stops finds them all (clearAhead).

// clearingsMax is how often one statement runs again for that.
const clearingsMax = 100

// runOnSnapshot is run for a transaction that keeps one state.
func (w *writing) runOnSnapshot(ctx context.Context) (result raftlog.StatementResult, err error) {
	t := w.tx
	for round := range clearingsMax {
		attempt, failure := t.beginAttempt(t.script.Removals() > 0)
		if failure != nil {
			return result, failure
		}
		result, err = w.run(ctx)
		violation := rowlocks.Violation(err)
		rows, failure := w.outdatedObstacles(ctx, err)
		if len(rows) == 0 {
			if violation != nil && violation.DataType == sqlfsm.RawReferencing && t.script.Gone(w.portal.Plan.Touches) != nil {
				err = script.Conflict(nil)
			}
			return result, cmp.Or(failure, err, attempt.keep())
		}
		if err := w.beginAgain(ctx, attempt, rows); err != nil {
			return result, err
		}
		if round > 0 && violation != nil && t.repeatableRead() {
			if err := w.clearAhead(ctx, violation.Code); err != nil {
				return result, err
			}
		}
	}
	return result, script.Conflict(nil)
}

// outdatedObstacles returns the rows that others have changed among those for which the last run has ended with an error, or
// has skipped a row of its own.
func (w *writing) outdatedObstacles(ctx context.Context, ended error) ([]locks.Item, error) {
	t, p, code := w.tx, w.portal.Plan, pgerr.Code(ended)
	refused := code == pgerr.UniqueViolation || code == pgerr.ForeignKeyViolation || conflicts(ended)
	if skipped := ended == nil && w.last.state != stateFresh && len(w.last.changes.Rivals) > 0; !refused && !skipped || t.space == nil {
		return nil, nil
	}
	return t.outdatedRows(ctx, p, append(w.last.obstacles, t.scope(p).Met(w.last.changes)...))
}

// beginAgain takes an attempt back and some rows out of the way. The write may search their table itself, and must still find them.
func (w *writing) beginAgain(ctx context.Context, a attempt, rows []locks.Item) error {
	t, p := w.tx, w.portal
	if err := a.rollBack(); err != nil {
		return err
	}
	if err := t.remove(ctx, p.Plan, rows); err != nil {
		return err
	}
	t.locks.Cut(w.before)
	if err := t.showGone(ctx, p); err != nil {
		return err
	}
	if w.step.Plan, w.step.Notified = p.Plan, nil; p.Plan.Modify != nil {
		return errModify
	}
	return nil
}

// clearAhead takes all rows out of the way that others have changed, and for which the write would fail with a code.
func (w *writing) clearAhead(ctx context.Context, code string) error {
	t, p := w.tx, w.portal.Plan
	survey := rowlocks.Survey{Changed: func(table uint32) bool { return t.node.Store.Changed([]uint32{table}, t.reader.Index) }}
	if err := w.try(ctx, code, func(changes sqlfsm.Changes) { survey.Note(t.scope(p), changes, code) }); err != nil {
		return err
	}
	t.watcher.Begin(ctx, t.space.Conn)
	rows, err := survey.Rows(t.scope(p))
	if t.watcher.End(); err != nil {
		return t.workspaceFailed(ctx, err)
	}
	_, err = t.clearWay(ctx, p, rows, t.script.Len())
	return err
}

// try runs the write so that no violation with a code stops it, gives note its changes in parts, and takes it back. Either the
// write replaces the rows that have its keys, or it leaves rows without their parents.
func (w *writing) try(ctx context.Context, code string, note func(sqlfsm.Changes)) error {
	t, replaces := w.tx, code == pgerr.UniqueViolation
	attempt, err := t.beginAttempt(t.script.Removals() > 0)
	if err != nil {
		return err
	}
	enforce, err := t.space.RelaxKeys(replaces)
	if err != nil {
		return err
	}
	operations := func(do func(*raftlog.Operation) error) error {
		return w.source()(func(given *raftlog.Operation) error {
			op := *given
			if op.Returns = false; replaces {
				op.SQL, op.Verb = sqlfsm.Replacing(given), 0
			}
			return do(&op)
		})
	}
	// A trial that fails has still shown the rows up to there, and the write itself will report its failure.
	_, rest, _ := t.record(ctx, w.step, operations, func(part sqlfsm.Changes) error { note(part); return nil })
	if t.hasWorkspace() {
		note(rest)
		err = enforce()
	}
	if err := cmp.Or(err, attempt.rollBack(), context.Cause(ctx)); err != nil {
		return err
	}
	return t.ensureWorkspace(ctx)
}

// clearWay gives a transaction that keeps one state a workspace without those of some rows that others have changed,
// and with no more than so many steps. It does nothing where there is no such row.
func (t *Transaction) clearWay(ctx context.Context, p *plans.Plan, rows []locks.Item, steps int) (cleared bool, err error) {
	if rows, err = t.outdatedRows(ctx, p, rows); len(rows) == 0 {
		return false, err
	}
	if t.script.Len() > steps {
		if err := (attempt{tx: t, steps: steps}).rollBack(); err != nil {
			return false, err
		}
	}
	return true, t.remove(ctx, p, rows)
}

// outdatedRows returns those of some rows in a statement's way that others have changed, if the transaction can get past them.
func (t *Transaction) outdatedRows(ctx context.Context, p *plans.Plan, rows []locks.Item) (_ []locks.Item, err error) {
	if len(rows) == 0 || t.comparesReads() && t.reads.shown {
		return nil, nil
	}
	if err := t.reach(ctx, raftlog.Interest{}); err != nil {
		return nil, err
	}
	if rows, err = t.changedRows(ctx, rows); err != nil {
		return nil, err
	}
	// Once PostgreSQL waits for the lock of a row, for ON CONFLICT or for a foreign key, it looks for no other.
	settled := func(it locks.Item) bool {
		return it.Key == t.awaitedRow && (p.LocksRivals || p.Rival || it.Mode == locks.ForKeyShare)
	}
	if slices.ContainsFunc(rows, settled) {
		return nil, script.Conflict(nil)
	}
	return rows, nil
}

// remove gives the transaction a workspace without such rows. If it has one, that must have nothing but the steps of the script.
func (t *Transaction) remove(ctx context.Context, p *plans.Plan, rows []locks.Item) error {
	if t.repeatableRead() {
		st := t.step(&Portal{Plan: p}, script.Check)
		st.Removes = script.InOrder(rows)
		st.OnSnapshot = rowlocks.Removal(st.Removes)
		t.script.Push(st)
		if t.validation.due = true; t.script.Removals() <= validatedRemovalsMax {
			t.validation.spent = 0
		}
		// A statement may come here for each row, and must not replay all that it has done each time.
		if t.hasWorkspace() && t.onSnapshot() && len(t.space.open) == 0 {
			err := (&replayer{tx: t}).run(ctx, st)
			if err != nil {
				t.loseWorkspace()
			}
			return err
		}
	}
	t.closeSpace()
	return t.ensureWorkspace(ctx)
}

// showGone has a statement planned so that it finds the rows that are gone.
func (t *Transaction) showGone(ctx context.Context, p *Portal) error {
	gone := t.script.Gone(p.Plan.ReadsRelations)
	if p.Plan.ForPart > 0 || slices.Equal(gone, p.Plan.Gone) || !p.Plan.Searches() || p.Plan.AsStatement() {
		return nil
	}
	if t.script.Reshapes(gone) {
		return script.Conflict(nil)
	}
	with := *p.Plan
	with.Gone = gone
	next, err := t.planAgain(ctx, &with, with.Catalog)
	if err != nil {
		return err
	}
	return p.Renew(next)
}

// AwaitRows waits, by some locks that it does not keep, for those who are changing rows that are in the way of a
// write. again tells that the transaction sees another state now, where they may be gone. What it has read
// since so many Changes, to find them, does not count then.
func (t *Transaction) AwaitRows(ctx context.Context, p *plans.Plan, waits []locks.Item, since int) (again bool, err error) {
	defer t.aside()()
	defer t.locks.Cut(len(t.locks.Items()))
	g, err := t.lockRows(ctx, locks.Request{Items: waits})
	if t.oneSnapshot() && (err == nil || conflicts(err)) {
		return t.clearWay(ctx, p, waits, since)
	} else if err != nil || !g.Waited {
		return false, err
	}
	if stale, err := t.outdated(ctx, g, p); err != nil || !stale {
		return false, err
	}
	return true, t.rebaseAmid(ctx)
}

// conflicts tells whether the transaction would succeed if it ran again.
func conflicts(err error) bool {
	_, conflict := errors.AsType[script.ConflictError](err)
	return conflict
}
