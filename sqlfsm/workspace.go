package sqlfsm

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"polyreme/pgsql/builtin"
	"polyreme/raftlog"
	"polyreme/sqlfsm/readers"
	"polyreme/sqlfsm/spill"
	"polyreme/sqlfsm/sqlite"
)

// WorkspaceConfig says which state a workspace is of, and where it keeps its changes.
type WorkspaceConfig struct {
	// Space takes the changed pages beyond PagesBytes. Without it they all stay in memory.
	Space      *spill.Space
	PagesBytes int64
	// At has the state. nil is for the newest. It must live longer than the workspace.
	At *Reader
}

// Workspace is a private, writable copy of one committed state, in which a node rehearses what it is going to apply: a patch
// (graft.go) or an upgrade. Nothing of it reaches the file, and no client's statement runs in it. It belongs to one goroutine at a time.
type Workspace struct {
	Conn   *sqlite.Conn
	Env    *builtin.Env
	Index  raftlog.Index         // the last entry in the state
	Schema raftlog.SchemaVersion // the schema's version in it

	store *Store
	lease readers.Lease
	view  *view
}

// view is the connection of a workspace, used by one after the other.
type view struct {
	connection
	pin      *sqlite.Conn // tells the overlay which file; reads nothing, so that the state is the newest
	overlay  *sqlite.Overlay
	executor executor
	endTurn  func()
}

// Workspace opens a view of the state as it is now.
func (s *Store) Workspace(ctx context.Context, config WorkspaceConfig) (*Workspace, error) {
	w := &Workspace{store: s}
	if err := s.readers.Admit(ctx, &w.lease); err != nil {
		return nil, err
	}
	if err := w.open(config); err != nil {
		return nil, errors.Join(fmt.Errorf("open workspace: %w", err), w.Close())
	}
	return w, nil
}

func (w *Workspace) open(config WorkspaceConfig) (err error) {
	s := w.store
	w.view = s.views.take()
	begun := w.view == nil
	if begun {
		if w.view, err = s.openView(); err != nil {
			return err
		}
	}
	if config.At != nil {
		w.view.overlay.Pin(config.At.Conn)
	}
	if !begun || config.At != nil {
		if err := w.view.overlay.Reset(); err != nil {
			return err
		}
	}
	w.view.overlay.OverflowTo(config.Space, config.PagesBytes)
	w.Conn, w.Env = w.view.conn, w.view.env
	s.readers.Started(&w.lease, w.Conn.Interrupt)
	if err := s.config.Settings(w.Env, nil); err != nil {
		return err
	}
	w.view.executor.begin(raftlog.Moment{})
	w.view.executor.trees.ForgetSchema()
	if w.Index, w.Schema, err = s.version(w.Conn); config.At != nil { // A state that is no longer the newest would get an earlier index now (Store.version).
		w.Index = config.At.Index
	}
	return err
}

// openView opens a connection for workspaces and begins its first.
func (s *Store) openView() (*view, error) {
	pin, err := s.open(sqlite.Config{ReadOnly: true, CacheKiB: 64})
	if err != nil {
		return nil, err
	}
	overlay := sqlite.NewOverlay(pin)
	conn, err := overlay.Open(sqlite.Config{CacheKiB: s.config.ReaderCacheKiB, Schema: s.parsed.Load()})
	if err != nil {
		return nil, errors.Join(err, pin.Close())
	}
	own, err := s.equip(conn)
	if err != nil {
		return nil, errors.Join(err, pin.Close())
	}
	v := &view{connection: *own, pin: pin, overlay: overlay}
	v.endTurn = s.readers.TakeTurns(conn)
	v.executor.attach(conn, v.env)
	v.executor.settings, v.executor.unlinks = s.config.Settings, true
	return v, nil
}

// idleViews keeps a few views for the next workspaces.
type idleViews struct {
	mu   sync.Mutex // guards list
	list []*view
}

const idleViewsMax = 8

// take returns nil if there is none.
func (i *idleViews) take() (v *view) {
	i.mu.Lock()
	defer i.mu.Unlock()
	if last := len(i.list) - 1; last >= 0 {
		v, i.list = i.list[last], i.list[:last]
	}
	return v
}

// giveBackView ends a workspace's lease and keeps its view for the next.
func (s *Store) giveBackView(v *view, l *readers.Lease) error {
	if v.endTurn(); v.overlay.Grown() {
		s.readers.Finished(l)
		s.closeView(v)
		return nil
	}
	v.overlay.OverflowTo(nil, 0)
	err := errors.Join(v.executor.checkAgain(), v.overlay.End())
	v.overlay.Pin(v.pin)
	v.conn.SpillTo(nil)
	v.env.Catalog, v.env.Session = nil, nil
	s.views.mu.Lock()
	defer s.views.mu.Unlock()
	current := s.readers.Finished(l)
	if v.conn.ClearInterrupt(); current && err == nil && len(s.views.list) < idleViewsMax {
		s.views.list = append(s.views.list, v)
	} else {
		s.closeView(v)
	}
	return err
}

// closeViews closes the idle ones. That has to follow when the readers of a file have been retired.
func (s *Store) closeViews() {
	for v := s.views.take(); v != nil; v = s.views.take() {
		s.closeView(v)
	}
}

func (s *Store) closeView(v *view) {
	s.closeQuietly(v.conn)
	s.closeQuietly(v.pin)
}

// Run executes an operation as apply would on the same state. The result's Digest is what Operation.Expect must hold there.
func (w *Workspace) Run(op *raftlog.Operation) (result raftlog.StatementResult, err error) {
	x := &w.view.executor
	x.next(op)
	x.sql.Digest = x.sql.Digest[:0]
	w.Conn.SetVMStepLimit(w.store.config.stepsMax)
	defer w.Conn.SetVMStepLimit(0)
	err = x.run(0, op, &result, true)
	result.Digest = slices.Clone(x.sql.Digest)
	return result, w.Err(err)
}

// Err returns err, or what the client is to be told instead when the workspace
// was ended from outside.
func (w *Workspace) Err(err error) error { return w.lease.Err(err) }

// Close drops everything. Statements must have been released. It is idempotent.
func (w *Workspace) Close() error {
	if w.store == nil {
		return nil
	}
	s, v := w.store, w.view
	w.store, w.Conn, w.view = nil, nil, nil
	if v == nil {
		s.readers.Finished(&w.lease)
		return nil
	}
	return s.giveBackView(v, &w.lease)
}
