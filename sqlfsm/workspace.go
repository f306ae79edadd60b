package sqlfsm

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"strconv"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/spill"
	"polyreme/sqlfsm/sqlite"
)

// WorkspaceConfig is the circumstances of a transaction.
type WorkspaceConfig struct {
	Moment   raftlog.Moment
	Settings []raftlog.Setting
	// Space takes the changed pages beyond PagesBytes. Without it they all stay in memory.
	Space      *spill.Space
	PagesBytes int64
	// At has the state that the workspace is of. nil is for the newest. It must live longer.
	At *Reader
}

// Workspace is a private, writable view of one committed state: what a
// transaction does before it is proposed. Nothing of it reaches the file.
// Operations give the results, and the digests, that they would give in apply
// on the same state. It belongs to one goroutine at a time.
type Workspace struct {
	Conn   *sqlite.Conn
	Env    *builtin.Env
	Index  raftlog.Index         // the last entry in the state
	Schema raftlog.SchemaVersion // the schema's version in it

	store   *Store
	lease   lease
	view    *view
	moment  raftlog.Moment
	results [1]raftlog.StatementResult
	lowest  []map[string]int64 // that of rowWatch at each savepoint
	worked  int64              // about how many nanoseconds its operations took
}

// view is the connection of a workspace, used by one after the other.
type view struct {
	connection
	pin       *sqlite.Conn // tells the overlay which file; reads nothing, so that the state is the newest
	overlay   *sqlite.Overlay
	executor  executor
	sequences *sequences
}

// Workspace opens a view of the state as it is now.
func (s *Store) Workspace(ctx context.Context, config WorkspaceConfig) (*Workspace, error) {
	w := &Workspace{store: s, moment: config.Moment}
	if _, err := s.readers.admit(ctx, &w.lease, false); err != nil {
		return nil, err
	}
	if err := w.open(config); err != nil {
		return nil, errors.Join(fmt.Errorf("open workspace: %w", err), w.Close())
	}
	return w, nil
}

func (w *Workspace) open(config WorkspaceConfig) (err error) {
	s := w.store
	w.view = s.readers.takeView()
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
	s.readers.started(&w.lease, w.Conn.Interrupt, nil)
	w.Env.Sequences = w.view.sequences
	w.view.sequences.forget()
	w.view.sequences.begin()
	w.view.sequences.source = nil
	if err := s.config.Settings(w.Env, config.Settings); err != nil {
		return err
	}
	if err = w.locate(); config.At != nil { // A state that is no longer the newest would get an earlier index now (Store.version).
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
	v.takeTurns(s.turns)
	v.executor.attach(conn, v.env)
	v.executor.settings, v.executor.numbers, v.executor.unlinks = s.config.Settings, true, true
	v.sequences = newSequences(conn)
	return v, nil
}

// takeView returns an idle view, or nil.
func (p *pool) takeView() *view {
	p.mu.Lock()
	defer p.mu.Unlock()
	v, _ := p.views.take(func(*view) bool { return true })
	return v
}

// giveBackView ends a workspace's lease and keeps its view for the next.
func (p *pool) giveBackView(v *view, l *lease) error {
	if v.turn.end(); v.overlay.Grown() {
		p.finished(l)
		p.store.closeView(v)
		return nil
	}
	v.overlay.OverflowTo(nil, 0)
	err := errors.Join(v.executor.checkAgain(), v.overlay.End())
	v.overlay.Pin(v.pin)
	v.conn.SpillTo(nil)
	v.env.Catalog, v.env.Session, v.env.Sequences, v.env.Clock = nil, nil, nil, nil
	v.env.Transactions = nil
	keep := p.finished(l) && err == nil
	v.conn.ClearInterrupt()
	p.mu.Lock()
	if keep = keep && !p.closed && l.generation == p.generation; keep {
		p.views.put(v)
	}
	p.mu.Unlock()
	if !keep {
		p.store.closeView(v)
	}
	return err
}

func (s *Store) closeView(v *view) {
	s.closeQuietly(v.conn)
	s.closeQuietly(v.pin)
}

// locate reads which state the view is of, and starts the Moment.
func (w *Workspace) locate() (err error) {
	if w.Index, w.Schema, err = w.store.version(w.Conn); err != nil {
		return err
	}
	w.view.executor.begin(w.moment)
	w.worked, w.lowest = 0, nil
	return nil
}

// Grown tells whether the workspace has changed too much to be rebased.
func (w *Workspace) Grown() bool { return w.view.overlay.Grown() }

// Rebase drops all changes and takes the state as it is now.
func (w *Workspace) Rebase() error {
	w.view.overlay.Pin(w.view.pin)
	if err := errors.Join(w.view.executor.checkAgain(), w.view.overlay.Reset()); err != nil {
		return w.Err(err)
	}
	w.view.sequences.forget()
	w.view.sequences.begin()
	return w.locate()
}

// Run executes an operation. The result's Digest is what Operation.Expect must
// hold for the operation to be validated when the transaction is applied. After
// an error the operation has changed nothing, unless it is an OpChangeRow, or SQLite rolled the whole
// transaction back (Lost).
func (w *Workspace) Run(op *raftlog.Operation) (raftlog.StatementResult, error) {
	w.results[0] = raftlog.StatementResult{}
	w.view.sequences.mark()
	w.Env.Notifier = unsent{}
	defer func() { w.Env.Notifier = nil }() // a query by other means notifies nobody
	statementTime := w.Env.StatementTime
	w.view.executor.next(op)
	if w.Env.Clock != nil { // it runs only here
		w.Env.StatementTime = statementTime
	}
	w.Conn.SetVMStepLimit(w.store.config.stepsMax) // as in apply
	defer w.Conn.SetVMStepLimit(0)
	if op.Sequences {
		if err := w.view.sequences.flush(); err != nil {
			return raftlog.StatementResult{}, w.Err(err)
		}
	}
	steps, work := w.Conn.Stepped(), w.Conn.Worked()
	w.view.executor.failedSet = 0
	err := w.view.run(op, &w.results[0])
	w.Conn.FloorForeignKeys()
	op.Took = raftlog.Cost{Steps: w.Conn.Stepped() - steps, Work: w.Conn.Worked() - work}
	w.worked += op.Took.Work
	if err != nil {
		failed, set := *op, w.view.executor.failedSet
		if op.Kind == raftlog.OpChangeRow && op.Sets > 0 && set > 0 {
			width := len(op.Params) / op.Sets
			failed.Params, failed.Sets = op.Params[(set-1)*width:set*width], 1
		}
		if err = w.clientError(&failed, err); op.Sets > 0 {
			err = pgerr.AtRow(err, set)
		}

		return raftlog.StatementResult{}, err
	}
	if op.Sequences {
		if err := w.view.sequences.flush(); err != nil { // DDL may have drawn for each row
			return raftlog.StatementResult{}, w.Err(err)
		}
		w.view.sequences.forget()
		op.Took.Read = w.view.executor.queried
	}
	result := w.results[0]
	result.Digest = append([]byte(nil), w.view.executor.digest...)
	return result, nil
}

// BeginStatement makes the next operation the first of its statement, as it will be in the log. Its random values depend on that.
func (w *Workspace) BeginStatement() { w.view.executor.restart() }

// Costly tells whether applying what the workspace did takes long, so that others should
// not wait for several such entries.
func (w *Workspace) Costly() bool {
	return w.worked+w.view.overlay.ChangedBytes()*workPerByteWritten > costlyWork
}

// Dirties returns the bytes of the pages that it has changed.
func (w *Workspace) Dirties() int64 { return w.view.overlay.ChangedBytes() }

// run executes an operation that a transaction may have.
func (v *view) run(op *raftlog.Operation, result *raftlog.StatementResult) error {
	v.executor.digest = v.executor.digest[:0] // a staged operation has none
	v.executor.queried = nil
	return v.executor.run(0, op, result, true)
}

// clientError makes the error that the same failure gives in apply.
func (w *Workspace) clientError(op *raftlog.Operation, err error) (explained error) {
	if cause := w.Err(err); cause != err { //nolint:errorlint // the very same error is meant
		return cause
	}
	switch {
	case errors.Is(err, sqlite.ErrStepLimit):
		return clientError(err)
	case sqlite.Classify(err) != sqlite.Deterministic || w.Lost() || RowDiffers(err):
		return err
	}
	if clientError(err).Code == pgerr.UniqueViolation {
		// The explanation replaces each row that is in the way. Foreign keys would search their tables for each, and act.
		enforce, fault := w.relaxKeys()
		if fault != nil {
			return fault
		}
		defer func() { explained = cmp.Or(enforce(), explained) }()
	}
	watch := w.view.executor.rowWatch // explain has a hook of its own
	w.view.executor.rowWatch = rowWatch{}
	defer func() { w.view.executor.rowWatch = watch }()
	client, fault := explain(w.Conn, raftlog.Newest, err, op, func(how manner, enough func() bool) error {
		restore := w.view.sequences.rewind()
		w.view.executor.rerun(how, enough)
		w.view.executor.again()
		var result raftlog.StatementResult
		err := w.view.run(op, &result)
		w.view.executor.rerun(asItIs, nil)
		restore()
		return err
	})
	if fault != nil {
		return fault
	}
	return client
}

// relaxKeys switches foreign keys off until enforce is called. It is for operations that are rolled back before that call.
func (w *Workspace) relaxKeys() (enforce func() error, err error) {
	x := &w.view.executor
	if x.unchecked {
		return func() error { return nil }, nil
	}
	return x.enforce, x.other(&raftlog.Operation{Kind: raftlog.OpUncheck})
}

// DrawFrom has nextval give the values of source, which the entry must bring when
// the transaction is applied (raftlog.Entry.Values); with false, those that follow
// in the workspace.
func (w *Workspace) DrawFrom(source func(oid uint32) (value int64, ok bool, err error)) {
	w.view.sequences.source = source
}

// Digest returns the digest of rows that were read from Conn by other means
// than Run, of an operation that changes nothing.
func (w *Workspace) Digest(columns int, rows func(yield func([]types.Value) bool)) []byte {
	w.view.executor.startDigest()
	for row := range rows {
		w.view.executor.digester.Row(row)
	}
	return w.view.executor.digester.Sum(nil, columns, 0)
}

// Lost tells whether SQLite has rolled the transaction back by itself: a
// full disk, an interrupt. Nothing but Rebase or Close is left then.
func (w *Workspace) Lost() bool { return !w.Conn.InTransaction() }

// Savepoint sets the savepoint with a number: they are counted from 0.
func (w *Workspace) Savepoint(n int) error {
	w.lowest = append(w.lowest[:n], maps.Clone(w.view.executor.lowest))
	return errors.Join(w.view.sequences.flush(), w.Conn.Savepoint(savepointName(n)))
}

// RollbackTo undoes what was done since a savepoint, but for OpDefer.
func (w *Workspace) RollbackTo(n int) error {
	w.view.sequences.forget()
	w.view.executor.restart()
	w.view.executor.lowest = maps.Clone(w.lowest[n])
	return errors.Join(w.view.executor.enforce(), w.Conn.RollbackTo(savepointName(n)))
}

// Release ends a savepoint and those after it, and keeps what was done.
func (w *Workspace) Release(n int) error { return w.Conn.Release(savepointName(n)) }

func savepointName(n int) string { return "s" + strconv.Itoa(n) }

// SequenceState returns an operation that gives a sequence the state that it has here, and writes that
// to the workspace's own tables.
func (w *Workspace) SequenceState(oid uint32) (raftlog.Operation, error) {
	s, err := w.view.sequences.get(oid)
	if err != nil {
		return raftlog.Operation{}, w.Err(err)
	}
	return SequenceAt(oid, s.value, s.called), w.view.sequences.flush()
}

// SequenceAt returns the operation that gives a sequence a state.
func SequenceAt(oid uint32, value int64, called bool) raftlog.Operation {
	s := sequence{oid: oid, value: value, called: called}
	return raftlog.Operation{Kind: raftlog.OpExec, SQL: storeSequence, Params: s.state(), Sequences: true}
}

// Err returns err, or what the client is to be told instead when the workspace
// was ended from outside.
func (w *Workspace) Err(err error) error { return w.lease.err(err) }

// Ended is closed when the workspace is ended from outside.
func (w *Workspace) Ended() <-chan struct{} { return w.lease.ended }

// Close drops everything. Statements must have been released. It is idempotent.
func (w *Workspace) Close() error {
	if w.store == nil {
		return nil
	}
	readers := &w.store.readers
	v := w.view
	w.store, w.Conn, w.view = nil, nil, nil
	if v == nil {
		readers.finished(&w.lease)
		return nil
	}
	return readers.giveBackView(v, &w.lease)
}

// TablesOf returns the OIDs of the users' tables that a statement reads or writes.
func (w *Workspace) TablesOf(sql string) (tables []uint32, err error) {
	stmt, err := w.Conn.Prepare(sql)
	if err != nil {
		return nil, w.Err(err)
	}
	defer stmt.Release()
	return tablesOf(stmt), nil
}

func tablesOf(stmt *sqlite.Stmt) (tables []uint32) {
	for _, a := range stmt.Accesses() {
		if oid, ok := userTable(a.Table); ok {
			tables = append(tables, oid)
		}
	}
	return tables
}
