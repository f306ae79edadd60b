package txn

import (
	"context"
	"slices"
)

// Forks and savepoints
//
// A fork has the content of the workspace that it was made of, but cannot undo any of that. So the fork keeps that workspace as its
// parent while a savepoint lives that was set there, and ROLLBACK TO goes back to the parent. Only one parent is kept. For a still older
// savepoint the script runs again.

// fork leaves the workspace to its queries, and goes on in a copy. Where there can be none, the transaction has no workspace afterwards.
func (t *Transaction) fork(ctx context.Context) error {
	old := t.space
	if err := t.keepSequences(); err != nil || !old.Forkable() {
		t.closeSpace()
		return err
	} else if err := t.StoreKeys(ctx); err != nil {
		return err
	}
	w, err := old.Fork(ctx, t.spaceConfig(nil))
	if err != nil {
		t.closeSpace()
		return err
	}
	next := t.newSpace(w)
	if len(t.savepoints) > old.forkedAt {
		next.parent, old.kept = old, true
	} else {
		next.parent, old.parent = old.parent, nil
	}
	t.closeSpace()
	t.space = next
	t.space.catalog, t.space.imported, t.space.adopted, t.space.forkedAt = old.catalog, old.imported, old.adopted, len(t.savepoints)
	for n := 0; err == nil && n < len(t.savepoints); n++ {
		err = w.Savepoint(n)
	}
	if err != nil {
		t.loseWorkspace()
	}
	return err
}

// leaveFork prepares ROLLBACK TO the savepoint with a number. Afterwards the transaction has a workspace that can go back there, or none.
func (t *Transaction) leaveFork(savepoint int) {
	if !t.hasWorkspace() || savepoint >= t.space.forkedAt {
		return
	}
	parent := t.space.parent
	if parent == nil || savepoint < parent.forkedAt || parent.Lost() {
		t.closeSpace()
		return
	}
	parent.left = false
	t.closeSpace()
	t.space, t.left = parent, slices.DeleteFunc(t.left, func(s *space) bool { return s == parent })
}

// ownSavepoints notes that the savepoints from a number on have ended, or are the workspace's own now.
func (s *space) ownSavepoints(from int) {
	if s.forkedAt = min(s.forkedAt, from); s.parent != nil && s.forkedAt <= s.parent.forkedAt {
		s.dropParent()
	}
}

func (s *space) dropParent() {
	if s.parent != nil {
		s.parent.kept = false
		s.parent.closeIfUnused()
		s.parent = nil
	}
}
