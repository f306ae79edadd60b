package txn

import (
	"context"
	"errors"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/sqlite"
	"polyreme/txn/plans"
	"polyreme/txn/resultset"
	"polyreme/txn/script"
)

// space is a workspace, and what its transaction knows of it.
type space struct {
	*sqlfsm.Workspace
	sequences builtin.Sequences  // the workspace's own
	under     environment        // that its functions answer by; the session's has only settings
	catalog   *catalog.Catalog   // of its state without the transaction's DDL; nil before it is needed
	adopted   int                // seen.adopted when it was opened
	locals    script.Locals      // that it has, once it is left
	open      []*resultset.Query // that read it
	// left tells that the transaction has gone on to another one, and it ends with its last query. lost
	// tells that SQLite has undone all that was in it.
	left, lost bool
}

// stepped tells whether a query of the workspace computes a row: we are in a function that it calls. There may
// be no workspace.
func (s *space) stepped() bool {
	return s != nil && slices.ContainsFunc(s.open, (*resultset.Query).Steps)
}

// disturbs tells whether a write has to leave the workspace to its queries. They must not see what is written after they began, and
// SQLite drops nothing while one runs.
func (s *space) disturbs(p *plans.Plan) bool {
	return slices.ContainsFunc(s.open, func(q *resultset.Query) bool {
		return p.AsStatement() || p.Target != 0 && p.Modify == nil && q.MayRead(p.Target)
	})
}

// close ends the workspace and its queries.
func (s *space) close() {
	for len(s.open) > 0 {
		s.open[0].Close()
	}
	s.Close()
}

// closeIfUnused ends a workspace that the transaction has left, unless a query needs it.
func (s *space) closeIfUnused() {
	if s.left && len(s.open) == 0 {
		s.Close()
	}
}

// openSpace opens a workspace in the state of a reader, or in the newest.
func (t *Transaction) openSpace(ctx context.Context, at *sqlfsm.Reader) (*space, error) {
	w, err := t.node.Store.Workspace(ctx, t.spaceConfig(at))
	if err != nil {
		return nil, err
	}
	return t.newSpace(w), nil
}

func (t *Transaction) spaceConfig(at *sqlfsm.Reader) sqlfsm.WorkspaceConfig {
	return sqlfsm.WorkspaceConfig{Moment: t.moment, Settings: t.entrySettings(t.settings, false), Space: t.ownSpace(), PagesBytes: t.pagesBytes(), At: at}
}

func (t *Transaction) newSpace(w *sqlfsm.Workspace) *space {
	if t.standing.Relation == 0 {
		t.standing, _ = t.locks.Standing()
	}
	w.DrawFrom(t.drawValue)
	w.Conn.SpillTo(t.Space())
	return &space{Workspace: w, sequences: w.Env.Sequences}
}

// closeSpace gives up the workspace, if there is one. Queries that still read it go on.
func (t *Transaction) closeSpace() {
	s := t.space
	if t.space = nil; s == nil {
		return
	}
	s.left, s.locals = true, t.script.Locals()
	if s.closeIfUnused(); len(s.open) > 0 {
		t.left = append(slices.DeleteFunc(t.left, func(other *space) bool { return len(other.open) == 0 }), s)
	}
}

// closeAll ends all workspaces of the transaction, and their queries.
func (t *Transaction) closeAll() {
	t.closeSpace()
	for _, s := range t.left {
		s.close()
	}
	t.left = nil
}

// hasWorkspace tells whether there is a workspace. It has all that the transaction did.
func (t *Transaction) hasWorkspace() bool { return t.space != nil }

// inWorkspace tells whether the transaction has done something in a workspace.
func (t *Transaction) inWorkspace() bool { return t.space != nil || t.state != 0 }

// run runs operations of a step, whose digests become what they must give when they run again.
// SQLite ends the whole transaction when a write is interrupted or a temporary file fails: the
// workspace is dropped then, and made again by ROLLBACK TO.
func (t *Transaction) run(ctx context.Context, st *script.Step, operations []raftlog.Operation) (result raftlog.StatementResult, err error) {
	defer t.running(st)()
	t.watcher.Begin(ctx, t.space.Conn)
	defer t.watcher.End()
	err = t.eachOf(st, allOf(operations), func(op *raftlog.Operation) error {
		got, err := t.runOperation(st, op)
		if err != nil {
			return t.workspaceFailed(ctx, err)
		}
		if op.Counts || op.Returns { // the client is shown nothing of the others
			op.Expect = got.Digest
		}
		if op.Counts {
			result.Changed += got.Changed
		}
		if op.Returns {
			result.Rows = got.Rows
		}
		return nil
	})
	return result, err
}

// source gives do one operation after the other.
type source func(do func(*raftlog.Operation) error) error

func allOf(operations []raftlog.Operation) source {
	return func(do func(*raftlog.Operation) error) (err error) {
		for i := 0; err == nil && i < len(operations); i++ {
			err = do(&operations[i])
		}
		return err
	}
}

// StoreKeys ends sqlite.Conn.PostponeKeys, if there still is a workspace.
func (t *Transaction) StoreKeys(ctx context.Context) error {
	if t.space == nil || !t.space.Conn.PostponesKeys() {
		return nil
	}
	t.watcher.Begin(ctx, t.space.Conn)
	defer t.watcher.End()
	if err := t.space.Conn.StoreKeys(); err != nil {
		return t.workspaceFailed(ctx, t.space.Err(err))
	}
	return nil
}

// running makes a step the one that draws from sequences, until done is called.
func (t *Transaction) running(st *script.Step) (done func()) {
	outer := t.current
	t.current = st
	st.Drawn.Again()
	return func() { t.current = outer }
}

// query starts the query of p in the workspace.
func (t *Transaction) query(ctx context.Context, p *Portal, host exec.Host) (*resultset.Query, error) {
	if err := t.StoreKeys(ctx); err != nil { // The executor reads the indexes without SQLite's knowledge.
		return nil, err
	}
	s := t.space
	t.equipSession(s, p.Plan.Catalog)
	rows, err := t.open(ctx, p, s.Conn, s.Env, host)
	if err != nil {
		return nil, err
	}
	rows.WorkspaceState = s.Index
	rows.Closed = func() {
		s.open = slices.DeleteFunc(s.open, func(other *resultset.Query) bool { return other == rows })
		s.closeIfUnused()
	}
	s.open = append(s.open, rows)
	return rows, nil
}

// resumable starts the query of p in the workspace, as its rows. Other statements may use the workspace between two of them.
func (t *Transaction) resumable(ctx context.Context, p *Portal) (*resultset.Query, error) {
	rows, err := t.query(ctx, p, t.hostOf(p))
	if err != nil {
		return nil, err
	}
	s, cat := t.space, p.Plan.Catalog
	rows.Resumed = func() {
		if t.advisory.Leased = s.Workspace; s.under != (environment{settings: t.settings}) {
			t.equipSession(s, cat)
		}
	}
	p.Rows = rows
	return rows, nil
}

// hostOf returns that of a query which is about to start in the workspace, and writes nothing.
func (t *Transaction) hostOf(p *Portal) (host exec.Host) {
	if p.Plan.LocksRows() {
		host.Locker = &locker{tx: t, portal: p, space: t.space, writes: t.writes}
	}
	return host
}

// ErrEnough ends a query whose rows are not wanted any more. It is no failure.
var ErrEnough = errors.New("no more rows are wanted")

// drain gives take the rows of a query in the workspace. Each is valid for the call.
func (t *Transaction) drain(ctx context.Context, rows *resultset.Query, take func(row []types.Value) error) error {
	rows.Watch(ctx)
	defer rows.Unwatch()
	for {
		more, err := rows.Next()
		if err != nil {
			return t.workspaceFailed(ctx, err)
		} else if !more {
			return nil
		}
		if err := take(rows.Values()); errors.Is(err, ErrEnough) {
			return nil
		} else if err != nil {
			return err
		}
	}
}

// each runs the query of p in the workspace, and gives take its rows.
func (t *Transaction) each(ctx context.Context, p *Portal, host exec.Host, take func(row []types.Value) error) error {
	rows, err := t.query(ctx, p, host)
	if err != nil {
		return err
	}
	defer rows.Close()
	return t.drain(ctx, rows, take)
}

// collecting returns what adds a row to the last ones of a portal's result (Portal.Returned).
func (t *Transaction) collecting(p *Portal, rows *raftlog.Rows) func(row []types.Value) error {
	p.head.Drop()
	rows.Columns = len(p.Plan.Result)
	return func(row []types.Value) error { return t.AddRow(p, rows, row) }
}

// spaceOf returns the workspace that a query reads, or nil.
func (t *Transaction) spaceOf(q *resultset.Query) *space {
	if t.space != nil && t.space.Conn == q.Conn() {
		return t.space
	} else if at := slices.IndexFunc(t.left, func(s *space) bool { return slices.Contains(s.open, q) }); at >= 0 {
		return t.left[at]
	}
	return nil
}

// protectQueries leaves the workspace to its queries, if they would see a write. The script then runs again in another one.
func (t *Transaction) protectQueries(p *plans.Plan) error {
	if !t.hasWorkspace() || !t.space.disturbs(p) {
		return nil
	}
	defer t.closeSpace()
	return t.keepSequences()
}

// workspaceFailed gives the reason of a failure in the workspace, which is
// dropped when its transaction is gone.
func (t *Transaction) workspaceFailed(ctx context.Context, err error) error {
	if errors.Is(err, sqlite.ErrInterrupted) {
		if cause := context.Cause(ctx); cause != nil {
			err = cause
		}
	}
	if t.space != nil && t.space.Lost() {
		t.loseWorkspace()
	}
	return err
}

// loseWorkspace gives up a workspace that does not have what the transaction did any more.
// ROLLBACK TO makes it again.
func (t *Transaction) loseWorkspace() {
	s := t.space
	if s == nil {
		return
	}
	s.lost = true
	t.watcher.End()
	if t.closeSpace(); !s.stepped() {
		s.close()
	}
}

// stateCatalog returns the catalog of the state that the workspace began with, in which nothing
// has changed the schema yet.
func (t *Transaction) stateCatalog() (cat *catalog.Catalog, err error) {
	s := t.space
	if s.catalog == nil || s.catalog.Version != uint64(s.Schema) {
		s.catalog, err = t.node.Catalogs.At(s.Conn, s.Schema)
	}
	return s.catalog, err
}

// eachOf gives do the operations of a step as they run: with their rows from files, and without foreign keys where
// session_replication_role says so.
func (t *Transaction) eachOf(st *script.Step, operations source, do func(*raftlog.Operation) error) error {
	if err := t.space.ActAsReplica(st.KeysOff()); err != nil {
		return err
	}
	return operations(func(op *raftlog.Operation) error { return t.unlist(op, do) })
}
