package sqlfsm

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
	"polyreme/sqlfsm/treewriter"
)

// A patch that a node runs before its entry
//
// It runs in a workspace while the log goes on, and the pages that it changes come into the file beside the old ones, in
// steps like those of the reclaimer (sqlite/graft.go). None of that is replicated state. A node that has not got so far,
// has been restarted, or finds that the tables have changed after all, runs the patch in the entry.

// graftPagesBytes is how much of these pages the workspace keeps in memory.
const graftPagesBytes = 32 << 20

// graft is the one that a store has at a time. The write token guards what changes.
type graft struct {
	Patch
	builds  []Build       // that track its tables; Tables has their lists of changed rows, too
	ready   *sqlite.Graft // nil until all is placed
	effects effects
	spoiled bool // others have written to the tables

	// life ends when the work for it is of no use any more, and the reclaimer is to free what is parked.
	life context.Context
	end  context.CancelCauseFunc
}

// effects are what running a patch leaves besides pages.
type effects struct {
	moves  moveLog // of its rows, if they are not too many
	rowids treewriter.RowIDs
}

var errGraftGone = errors.New("the patch was applied or dropped meanwhile, or the file was replaced")

// Graft gets the store ready for the entry that applies a patch, all of whose records it has. It takes the place of any earlier one.
// equip makes the functions of a connection know its schema. After an error that entry takes longer, and nothing else.
func (s *Store) Graft(ctx context.Context, p Patch, equip func(*sqlite.Conn, *builtin.Env) error) (err error) {
	if s.config.DiskIsShort() {
		return errors.New("the disk has little room left")
	}
	g, r := &graft{Patch: p}, &s.reclaimer
	g.life, g.end = context.WithCancelCause(context.Background())
	defer context.AfterFunc(ctx, func() { g.end(context.Cause(ctx)) })()
	defer func() {
		if err != nil {
			r.endGraft(g)
		}
	}()
	err = s.graftStep(g.life, func(conn *sqlite.Conn) error {
		if there, err := conn.HasTable(p.Build.tree(0)); !there {
			g.end(errGraftGone)
			return err
		}
		builds, err := tracking(conn, p.Tables...)
		if err != nil {
			return err
		}
		for _, b := range builds {
			g.Tables, g.builds = append(slices.Clip(g.Tables), b.changed()), append(g.builds, b)
		}
		r.shrinker = nil
		r.endGraft(r.graft.Swap(g))
		return conn.Unpark()
	})
	if err != nil {
		return err
	}
	var cut *sqlite.Graft
	var left effects
	err = survive(func() (err error) {
		cut, left, err = s.rehearse(g.life, g.Patch, equip)
		return err
	})
	if err != nil {
		return err
	}
	defer cut.Close()
	for done := false; !done && err == nil; {
		err = s.graftStep(g.life, func(conn *sqlite.Conn) (err error) {
			if done, err = cut.Place(conn, r.pages); done && err == nil {
				g.ready, g.effects = cut, left
			}
			return err
		})
	}
	return err
}

// rehearse runs a patch in a workspace.
func (s *Store) rehearse(ctx context.Context, p Patch, equip func(*sqlite.Conn, *builtin.Env) error) (_ *sqlite.Graft, left effects, err error) {
	base, err := s.Reader(ctx)
	if err != nil {
		return nil, left, err
	}
	defer base.Release()
	w, err := s.Workspace(ctx, WorkspaceConfig{Space: s.NewSpace(), PagesBytes: graftPagesBytes, At: base})
	if err != nil {
		return nil, left, err
	}
	defer w.Close()
	var watcher sqlite.Watcher
	defer watcher.Forget()
	watcher.Begin(ctx, w.Conn)
	defer watcher.End()

	x := &w.view.executor
	if err = equip(w.Conn, w.Env); err == nil && p.Before != nil {
		err = cmp.Or(w.define(p.Before), equip(w.Conn, w.Env))
	}
	if err != nil {
		return nil, left, w.Err(err)
	}
	cutter := sqlite.NewCutter(w.view.overlay)
	var stray error
	x.footprint = newFootprint()
	x.used = func(a sqlite.Access, _ int64) {
		if a.Write && !slices.Contains(p.Tables, a.Table) {
			stray = fmt.Errorf("the patch changes other tables than %v", p.Tables)
		}
	}
	if err := x.other(&raftlog.Operation{Kind: raftlog.OpUncheck}); err != nil {
		return nil, left, err
	}
	err = x.runPatch(p, func() error {
		if x.footprint != nil && !x.footprint.thin() {
			x.footprint = nil
		}
		return context.Cause(ctx)
	})
	if err == nil {
		err = x.trees.Check()
	}
	if err = cmp.Or(context.Cause(ctx), w.Err(err), stray); err != nil {
		return nil, left, err
	}
	if left.rowids = x.trees.TakeRowIDs(); x.footprint != nil {
		left.moves = x.footprint.moveLog
	}
	cut, err := cutter.Cut(base.Conn, p.Tables)
	return cut, left, w.Err(err)
}

// define runs Patch.Before. Should that give the tables other definitions than the entry will, the graft does not fit.
func (w *Workspace) define(before []byte) error {
	var e raftlog.Entry
	if err := new(raftlog.Decoder).Entry(before, &e); err != nil {
		return err
	}
	w.view.executor.begin(e.Moment)
	err := w.store.config.Settings(w.Env, e.Settings)
	for i := 0; err == nil && i < len(e.Operations); i++ {
		_, err = w.Run(&e.Operations[i])
	}
	return err
}

// endGraft has the reclaimer give up a graft, if there is one.
func (r *reclaimer) endGraft(g *graft) {
	if g != nil {
		g.end(errGraftGone)
		r.nudge()
	}
}

// note is told of each table whose rows the writer may have changed. It takes nil.
func (g *graft) note(table string) {
	if g != nil && slices.Contains(g.Tables, table) {
		g.spoiled = true
	}
}

// noteBuild is told of each build whose list of changed rows the writer may change. It takes nil.
func (g *graft) noteBuild(b Build) {
	if g != nil && slices.Contains(g.builds, b) {
		g.spoiled = true
	}
}

// takeGraft returns that of a build which is ending, or nil. It stays usable while the writer has the token.
func (r *reclaimer) takeGraft(b Build) *graft {
	g := r.graft.Load()
	if g == nil || g.Build != b {
		return nil
	}
	r.endGraft(g)
	return g
}

// switchTo applies a patch by its graft, if there is one that fits.
func (a *applier) switchTo(b Build) (switched bool, err error) {
	g := a.store.reclaimer.takeGraft(b)
	if g == nil || g.ready == nil || g.spoiled || a.capture.Wants(&raftlog.Operation{}) {
		return false, nil
	}
	if builds, err := tracking(a.writer.conn, g.Tables...); err != nil || !slices.Equal(builds, g.builds) {
		return false, err
	}
	if switched, err = g.ready.Switch(a.writer.conn); switched {
		a.executor.footprint.add(g.effects.moves)
		a.executor.trees.AddRowIDs(g.effects.rowids)
		a.store.grafts.Add(1)
	}
	return switched, err
}
