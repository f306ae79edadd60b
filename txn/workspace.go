package txn

import (
	"context"
	"errors"
	"slices"
	"time"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/sqlite"
	"polyreme/txn/resultset"
	"polyreme/txn/script"
)

// place is where a transaction does its work: a workspace over one state of the database.
type place struct {
	workspace *sqlfsm.Workspace  // nil before the first statement that needs it
	sequences builtin.Sequences  // the workspace's own
	under     environment        // that its functions answer by
	open      []*resultset.Query // that read it
	schema    *catalog.Catalog   // of the one state that the transaction sees, nil before it is needed

	// unseen is how many steps the workspace has to run before it is used again: the last
	// of them is a large COPY, whose rows came through the log.
	unseen int
	// lost tells that the workspace is gone, and with it the state that its reads saw. broken is the
	// same while a query still reads it.
	lost, broken bool
	// newest tells that COMMIT may have it stand on another state than the transaction's one.
	newest bool
	reruns bool // steps run again

	// What is known of the state (statementstate.go).
	fresh    bool          // it has all that was acknowledged before the statement
	byKey    bool          // the statement that opens the workspace is a write by key
	taken    time.Time     // when the transaction moved there
	worked   time.Duration // by the transaction's own statements
	replayed time.Duration // by running them again
	surplus  int64         // script.Surplus of the writes whose rows could have traveled
}

// closeRows ends the queries that read the workspace.
func (p *place) closeRows() {
	for len(p.open) > 0 {
		p.open[0].Close()
	}
}

// close gives up the workspace.
func (p *place) close() {
	p.closeRows()
	if p.workspace != nil {
		p.workspace.Close()
	}
	p.workspace, p.under = nil, environment{}
}

// stands tells whether there is a workspace that has seen all that the transaction did.
func (p *place) stands() bool { return p.workspace != nil && p.unseen == 0 }

// used tells whether the transaction has done something in a workspace, or will have to.
func (p *place) used() bool { return p.workspace != nil || p.unseen > 0 }

// enter sees to it that there is a workspace in which all has run that the transaction
// did.
func (t *Transaction) enter(ctx context.Context) error {
	if t.place.broken {
		return errBroken()
	}
	if t.place.stands() {
		return nil
	}
	if t.place.unseen > 0 {
		if err := t.node.Log.WaitApplied(ctx, t.index); err != nil {
			return err
		}
	}
	if t.place.workspace != nil { // its state does not have the rows
		if !t.isolated() {
			return t.rebase(ctx)
		}
		t.place.close()
	}
	if err := t.openWorkspace(ctx); err != nil {
		return err
	}
	return t.rerun(ctx)
}

func (t *Transaction) openWorkspace(ctx context.Context) error {
	if err := t.firstState(ctx); err != nil {
		return err
	}
	if t.isolated() {
		if err := t.takeSnapshot(ctx); err != nil {
			return err
		}
	}
	at := t.reader
	if t.place.newest {
		at = nil
	}
	w, err := t.workspace(ctx, at)
	if err != nil {
		return err
	}
	t.place.workspace, t.place.sequences, t.place.lost = w, w.Env.Sequences, false
	t.place.taken = time.Now()
	if t.phase != Trial { // which does so itself, where it takes locks
		t.watchRows()
	}
	return nil
}

// workspace opens a workspace in the state of a reader, or in the newest.
func (t *Transaction) workspace(ctx context.Context, at *sqlfsm.Reader) (*sqlfsm.Workspace, error) {
	w, err := t.node.Store.Workspace(ctx, sqlfsm.WorkspaceConfig{
		Moment: t.moment, Settings: t.entrySettings(t.settings, false), MemoryLimit: t.settings.WorkspaceBytes, At: at,
	})
	if err != nil {
		return nil, err
	}
	w.DrawFrom(t.drawValue)
	return w, nil
}

// run runs operations of one statement, whose digests become what the log must find again.
// SQLite ends the whole transaction when a write is interrupted or runs out of memory: the
// workspace is dropped then, and made again by ROLLBACK TO.
func (t *Transaction) run(ctx context.Context, under environment, operations []raftlog.Operation) (raftlog.StatementResult, error) {
	w, began := t.place.workspace, time.Now()
	t.equip(under)
	t.watcher.Begin(ctx, w.Conn)
	defer t.watcher.End()
	defer func() { t.place.worked += time.Since(began) }()
	var result raftlog.StatementResult
	for i := range operations {
		op := &operations[i]
		got, err := w.Run(op)
		if err != nil {
			return result, t.workspaceFailed(ctx, err)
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
	}
	return result, Constraints{t}.check(ctx)
}

// runStep runs a step for the first time.
func (t *Transaction) runStep(ctx context.Context, st *script.Step) (raftlog.StatementResult, error) {
	return t.run(ctx, environmentOf(st, t.temporary.number), st.Operations)
}

// query starts the query of p in the workspace. The client has its rows from there.
func (t *Transaction) query(ctx context.Context, p *Portal, sql string) (*resultset.Query, error) {
	t.equipQuery(p.Plan.Catalog)
	return t.openHere(ctx, p, sql)
}

// look starts a query in the workspace that a write asks, with the parameters of p.
func (t *Transaction) look(ctx context.Context, p *Portal, sql string) (*resultset.Query, error) {
	t.equip(t.environment(p.Plan))
	return t.openHere(ctx, p, sql)
}

func (t *Transaction) openHere(ctx context.Context, p *Portal, sql string) (*resultset.Query, error) {
	rows, err := t.Client.open(ctx, p, t.place.workspace.Conn, sql)
	if err != nil {
		return nil, err
	}
	rows.Closed = func() {
		t.place.open = slices.DeleteFunc(t.place.open, func(other *resultset.Query) bool { return other == rows })
	}
	t.place.open = append(t.place.open, rows)
	return rows, nil
}

// workspaceFailed gives the reason of a failure in the workspace, which is
// dropped when its transaction is gone.
func (t *Transaction) workspaceFailed(ctx context.Context, err error) error {
	if errors.Is(err, sqlite.ErrInterrupted) {
		if cause := context.Cause(ctx); cause != nil {
			err = cause
		}
	}
	if t.place.workspace != nil && t.place.workspace.Lost() {
		t.loseWorkspace()
	}
	return err
}

// loseWorkspace gives up a workspace that does not have what the transaction did any more.
// ROLLBACK TO makes it again.
func (t *Transaction) loseWorkspace() {
	switch {
	case t.place.workspace == nil:
	case t.place.stepped():
		t.place.broken = true
	default:
		t.watcher.End()
		t.place.close()
		t.place.lost, t.place.broken = true, false
	}
}

// catalog returns the catalog of the state that the workspace began with, in which nothing
// has changed the schema yet.
func (t *Transaction) catalog() (*catalog.Catalog, error) {
	return t.node.Catalogs.At(t.place.workspace.Conn, t.place.workspace.Schema)
}
