package txn

import (
	"context"
	"slices"

	"polyreme/txn/script"
)

// The shadow of a long transaction
//
// An early validation (validate.go) leaves a workspace that has the script on the newest state. A long transaction keeps that workspace
// as its shadow. For the next validation the shadow imports what others have changed (advance.go), and runs only the steps that are new.
// So a validation costs the same however long the transaction is.
//
// A shadow only ever confirms steps. If anything fails there, the transaction drops the shadow, and the whole script runs on the
// newest state to find the error.

// shadow is such a workspace. Its space is nil while the transaction has none.
type shadow struct {
	space      *space
	steps      int // how many steps of the script it has
	savepoints int // how many savepoints of the transaction it has
}

// keepAsShadow ends a validation that has succeeded in the workspace that the transaction stands on for the moment.
func (t *Transaction) keepAsShadow() error {
	if t.isLong() && !t.onSnapshot() && !t.node.Store.Crowded() {
		t.validation.shadow, t.space = shadow{t.space, len(t.script.Steps), len(t.savepoints)}, nil
	}
	return nil
}

// shadowConfirms tells whether the shadow finds that the whole script fits the newest state. Otherwise the transaction has no shadow afterwards.
func (t *Transaction) shadowConfirms(ctx context.Context, needed []uint32) bool {
	s, own := &t.validation.shadow, t.space
	if s.space == nil || !t.changed.HasAllRows() || t.duties.firing { // Deferred checks are also about the earlier steps.
		s.drop()
		return false
	}
	t.space, t.replaying = s.space, true
	fits := t.extendShadow(ctx, needed)
	if s.space, t.space, t.replaying = t.space, own, false; !fits {
		s.drop()
	}
	return fits
}

// extendShadow is shadowConfirms while the transaction stands on the shadow.
func (t *Transaction) extendShadow(ctx context.Context, needed []uint32) bool {
	s := &t.validation.shadow
	steps := t.script.Steps[s.steps:]
	if t.changesSchema() && t.script.Schema().Base != uint64(t.space.Schema) { // Its DDL has to be planned again.
		return false
	}
	if imported, _ := t.importChanges(ctx, slices.Concat(needed, script.Touched(steps))); !imported {
		return false
	}
	r := replayer{tx: t, savepoints: s.savepoints}
	for i, st := range steps {
		if r.setSavepoints(s.steps+i) != nil || !st.Local() && (st.Plan.NewerThan(t.space.Schema) && !t.changesSchema() || r.run(ctx, st) != nil) {
			return false
		}
	}
	s.steps, s.savepoints = len(t.script.Steps), r.savepoints
	return true
}

// release follows RELEASE of the savepoint with a number.
func (s *shadow) release(savepoint int) {
	if savepoint >= s.savepoints {
		return
	}
	if s.savepoints = savepoint; s.space.Release(savepoint) != nil {
		s.drop()
	}
}

// rollBackTo follows ROLLBACK TO the savepoint with a number, which has left so many steps and has undone some others.
func (s *shadow) rollBackTo(savepoint, steps int, undone []*script.Step) {
	if savepoint >= s.savepoints {
		return
	}
	if s.steps, s.savepoints = steps, savepoint+1; script.Deferred(undone) || s.space.RollbackTo(savepoint) != nil {
		s.drop()
	}
}

// cut follows a script that was cut to so many steps without a savepoint.
func (s *shadow) cut(steps int) {
	if steps < s.steps {
		s.drop()
	}
}

func (s *shadow) drop() {
	if s.space != nil {
		s.space.close()
	}
	*s = shadow{}
}
