package txn

import (
	"context"
	"errors"
	"slices"

	"polyreme/locks"
	"polyreme/raftlog"
	"polyreme/txn/plans"
	"polyreme/txn/rowlocks"
	"polyreme/txn/script"
)

// Rows that are in a statement's way
//
// A row that has a new key already, or refers to one that is to go, counts as it is now, whatever the snapshot has. If
// others have changed it since, a transaction at SERIALIZABLE is rebased. One at REPEATABLE READ takes the row out of its
// workspace, and the newest state decides. PostgreSQL goes on showing the old row, even beside a new
// one with its key. So the workspace keeps it in a table of rows that are gone, which later searches read, too. Who wants
// to lock or change such a row gets 40001.

// clearWay gives a transaction that keeps one state a workspace without those of some rows that others have changed,
// and with no more than so many steps. It does nothing where there is no such row.
func (t *Transaction) clearWay(ctx context.Context, p *plans.Plan, rows []locks.Item, steps int) (cleared bool, err error) {
	if rows, err = t.outdatedRows(ctx, p, rows); len(rows) == 0 {
		return false, err
	}
	if t.script.Len() > steps {
		if !t.script.CutTo(steps) {
			return false, script.Conflict(nil)
		}
		t.closeSpace()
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
		return it.Key == t.awaitedRow && (p.Rival || it.Mode == locks.ForKeyShare)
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
