package txn

import (
	"cmp"
	"context"
	"errors"
	"time"

	"polyreme/locks"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
)

// Early validation
//
// A transaction with one snapshot does not see that others have changed its rows or taken its keys (Berenson and others, A Critique of
// ANSI SQL Isolation Levels, 1995). The log would refuse its entry, but PostgreSQL reports such a conflict at the statement. So when a
// grant shows that the snapshot is stale, the transaction tries its script on the newest state, in a second workspace.

// validation is what a transaction knows of its early validations.
type validation struct {
	due   bool          // The transaction has locked rows that others may have changed since its snapshot.
	spent time.Duration // All runs of the whole script have taken this long.
}

// Runs of the whole script may take validationFree, and validationShare times as long as the rest of the transaction. Each step that takes rows out of
// the snapshot renews that allowance, up to validatedRemovalsMax times. Beyond these bounds only COMMIT finds a conflict.
const (
	validationFree       = 20 * time.Millisecond
	validationShare      = 4
	validatedRemovalsMax = 100
)

// validateEarly returns the error that COMMIT would get because of what others have committed since the snapshot.
func (t *Transaction) validateEarly(ctx context.Context) error {
	return t.validateKeeping(ctx, len(t.locks.Items()))
}

// validateKeeping is validateEarly, but the transaction holds only its first so many locks while it waits for others.
func (t *Transaction) validateKeeping(ctx context.Context, keeps int) error {
	t.validation.due = false
	began := t.node.Now()
	lasted := time.Duration(raftlog.Microseconds(began)-t.moment.Time) * time.Microsecond
	if t.validation.spent > validationFree+validationShare*(lasted-t.validation.spent) {
		return nil
	}
	defer func() { t.validation.spent += t.node.Now().Sub(began) }()
	err := t.tryUnobstructed(ctx, keeps)
	if pgerr.Code(err) == pgerr.UniqueViolation && t.comparesReads() { // it may have read that the key is free
		err = t.tryNewestState(ctx, t.state)
	}
	return err
}

// tryNewestState runs the script on the newest state, in a second workspace. The transaction stays as it is.
func (t *Transaction) tryNewestState(ctx context.Context, since raftlog.Index) error {
	return t.onNewestState(ctx, since, func() error { return nil })
}

// onNewestState is tryNewestState, and then calls f in that workspace.
func (t *Transaction) onNewestState(ctx context.Context, since raftlog.Index, f func() error) (err error) {
	here, steps := t.space, t.script.Steps
	defer func() { t.space, t.script.Steps = here, steps }()
	if t.space, err = t.openSpace(ctx, nil); err != nil {
		return err
	}
	defer t.closeSpace()
	if err := t.replay(ctx, since); err != nil {
		return err
	}
	return f()
}

// obstructed is the error of a step whose key belongs to another row in the newest state. waits are the locks that wait for that row's
// writer.
type obstructed struct {
	error
	waits []locks.Item
}

func (o obstructed) Unwrap() error { return o.error }

// tryUnobstructed is tryNewestState. While others are changing the row that is in the way there, it waits and tries again.
// It does not hold its locks after the first so many while it waits.
func (t *Transaction) tryUnobstructed(ctx context.Context, keeps int) error {
	for round := 0; ; round++ {
		err := t.tryNewestState(ctx, 0)
		o, ok := errors.AsType[obstructed](err)
		if !ok || round == clearingsMax {
			return err
		}
		later := append([]locks.Item(nil), t.locks.Items()[keeps:]...)
		t.locks.Cut(keeps)
		if g, failure := t.lockRows(ctx, locks.Request{Items: o.waits}); failure != nil || !g.Waited {
			return cmp.Or(failure, o.error)
		}
		if err := t.reachIndex(ctx, t.index); err != nil {
			return err
		}
		if later == nil {
			continue
		} else if err := t.tryNewestState(ctx, 0); err != nil { // it would wait for the later locks in vain, and might close a circle
			return err
		}
		if _, err := t.lockRows(ctx, locks.Request{Items: later}); err != nil {
			return err
		}
		if err := t.reachIndex(ctx, t.index); err != nil {
			return err
		}
	}
}
