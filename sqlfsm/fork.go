package sqlfsm

import (
	"context"
	"errors"
	"maps"

	"polyreme/raftlog"
)

// Forkable tells whether Fork may be called.
func (w *Workspace) Forkable() bool { return !w.Lost() && w.view.overlay.Forkable() }

// Fork opens another workspace with the same content (sqlite/fork.go). From then on neither sees what is written in the other. The
// fork has no savepoints. No keys may be postponed. config.At does not count.
func (w *Workspace) Fork(ctx context.Context, config WorkspaceConfig) (*Workspace, error) {
	if err := w.view.sequences.flush(); err != nil {
		return nil, w.Err(err)
	}
	config.At = &Reader{Conn: w.Conn, Index: w.Index}
	fork, err := w.store.Workspace(ctx, config)
	if err != nil {
		return nil, err
	}
	if err := fork.inherit(w); err != nil {
		return nil, errors.Join(fork.Err(err), fork.Close())
	}
	return fork, nil
}

func (w *Workspace) inherit(parent *Workspace) error {
	x := &w.view.executor
	if parent.view.executor.deferring {
		if err := x.other(&raftlog.Operation{Kind: raftlog.OpDefer}); err != nil {
			return err
		}
	}
	if err := w.view.overlay.Inherit(parent.view.overlay); err != nil {
		return err
	}
	x.lowest, w.Schema, w.Lagging, w.worked = maps.Clone(parent.view.executor.lowest), parent.Schema, parent.Lagging, parent.worked
	return nil
}
