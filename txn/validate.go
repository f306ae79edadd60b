package txn

import (
	"context"
	"time"

	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
)

// Early validation
//
// A transaction with one snapshot does not see that others have changed the rows that it locks, or have violated the query of one of its
// constraints (Transaction.Assert). The log would refuse its entry, but PostgreSQL reports such a conflict at the statement. So when a
// grant shows that the snapshot is stale, the transaction tries its script on the newest state, in a second workspace.

// Runs of the whole script may take validationFree, and validationShare times as long as the rest of the transaction.
// Beyond that only COMMIT finds such a conflict.
const (
	validationFree  = 20 * time.Millisecond
	validationShare = 4
)

// validateEarly returns the error that COMMIT would get because of what others have committed since the snapshot.
func (t *Transaction) validateEarly(ctx context.Context) error {
	began := t.node.Now()
	lasted := time.Duration(raftlog.Microseconds(began)-t.moment.Time) * time.Microsecond
	if t.validating > validationFree+validationShare*(lasted-t.validating) {
		return nil
	}
	defer func() { t.validating += t.node.Now().Sub(began) }()
	err := t.tryNewestState(ctx, 0)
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
