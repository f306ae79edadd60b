package txn

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/catalogrows"
	"polyreme/txn/resultset"
	"polyreme/txn/rowlocks"
	"polyreme/txn/writebuffer"
)

// Queries that see the changes of their transaction

// view is what one reader sees: a state, and the write buffers as they were when it began.
type view struct {
	resultset.Source
	state *state
	at    progress
}

// viewOf returns a state with all changes so far. The caller has to release the view. cat has the indexes that it may open.
func (t *Transaction) viewOf(s *state, cat *catalog.Catalog) view {
	return t.viewAt(s, cat, t.progress())
}

// progress is how far the changes of a transaction were at one moment.
type progress struct {
	rows, local writebuffer.View
	ddl         catalogrows.Content
}

// progress returns the present one, which the caller has to release or to give to viewAt.
func (t *Transaction) progress() progress {
	return progress{t.changes.Rows.View(), t.buffers.Local.View(), catalogrows.Content{Statements: t.changes.Statements, Local: t.local}}
}

func (p progress) clone() progress { return progress{p.rows.Clone(), p.local.Clone(), p.ddl} }

func (p progress) release() {
	p.rows.Release()
	p.local.Release()
}

// viewAt is viewOf for the changes up to some moment.
func (t *Transaction) viewAt(s *state, cat *catalog.Catalog, at progress) view {
	s.users++
	changes := writebuffer.Stack(nil).With(s.adopted.View()).With(at.local).With(at.rows)
	return view{resultset.Source{Reader: s.Reader, Changes: changes, Indexes: &indexKeys{t, s, cat}}, s, at}
}

func (v view) release() {
	v.Changes.Release()
	v.state.release()
}

// read gives look the trees of a state with all changes so far. The end of ctx interrupts it.
func (t *Transaction) read(ctx context.Context, s *state, cat *catalog.Catalog, look func(storage.Snapshot) error) error {
	v := t.viewOf(s, cat)
	defer v.release()
	return t.watching(ctx, s, func() error { return v.Read(look) })
}

// readNewestRows is read for the newest state of this node.
func (t *Transaction) readNewestRows(ctx context.Context, cat *catalog.Catalog, look func(*state, storage.Snapshot) error) error {
	s, err := t.newestState(ctx)
	if err != nil {
		return err
	}
	defer s.release()
	return t.read(ctx, s, cat, func(trees storage.Snapshot) error { return look(s, trees) })
}

// watching does some work on the connection of a state, which may have been parked. The end of ctx interrupts that work.
func (t *Transaction) watching(ctx context.Context, s *state, work func() error) error {
	if err := s.Resume(ctx); err != nil {
		return err
	}
	_, resume := t.watcher.Pause()
	defer resume()
	t.watcher.Begin(ctx, s.Conn)
	defer t.watcher.End()
	err := work()
	if errors.Is(err, sqlfsm.ErrInterrupted) {
		return cmp.Or(context.Cause(ctx), err)
	}
	return err
}

// query starts that of p on a view, which it takes over.
func (t *Transaction) query(ctx context.Context, p *Portal, v view, host exec.Host) (*resultset.Query, error) {
	err := t.refuseOldCtids(p.Plan)
	if err == nil {
		err = t.beforeXmin(ctx, p.Plan)
	}
	if err == nil {
		err = v.state.Resume(ctx)
	}
	if err != nil {
		v.release()
		return nil, err
	}
	t.equip(v.state, p.Plan.Catalog)
	t.reads.noteFamilies(p.Plan)
	planned, err := t.planned(ctx, p, v.Source, t.oldNulls(v.state, p.Plan))
	own := v
	if v.showsTooNew(p.Plan) {
		err = rowlocks.ErrUpdated()
	} else if err == nil && planned.ReadsCatalogs {
		own.Changes, err = t.withCatalogRows(ctx, v, p.Plan.Catalog)
	}
	if err != nil {
		v.release()
		return nil, err
	}
	if p.Plan.LocksRows() && !p.rerun && !t.attempt.isOptimistic() {
		host.Locker = &locker{tx: t, portal: p, view: v, writes: t.writes}
	}
	rows := t.start(ctx, p, planned, own.Source, host)
	t.open = append(t.open, openQuery{rows, v})
	rows.Closed = func() {
		t.open = slices.DeleteFunc(t.open, func(other openQuery) bool { return other.Query == rows })
		own.release()
	}
	return rows, nil
}

// openQuery is one that has not been closed.
type openQuery struct {
	*resultset.Query
	view view
}

// withCatalogRows returns the changes of a view, and on top of them those of the system catalogs.
func (t *Transaction) withCatalogRows(ctx context.Context, v view, cat *catalog.Catalog) (writebuffer.Stack, error) {
	if v.at.ddl.Statements == nil && v.at.ddl.Local.Relations() == nil {
		return v.Changes, nil
	}
	v.at.ddl.Stored, v.at.ddl.Schema = min(v.Index, t.node.Store.Written(catalog.PgClassOID)), uint64(v.state.Schema)
	var rows writebuffer.View
	err := t.watching(ctx, v.state, func() error {
		return resultset.Source{Reader: v.Reader}.Read(func(stored storage.Snapshot) (err error) {
			rows, err = t.catalogRows.View(v.at.ddl, cat, stored, v.Indexes)
			return err
		})
	})
	return slices.Clip(v.Changes).With(rows), err
}

// resumable starts the query of p on a view, as its rows. Other statements may run between two of them.
func (t *Transaction) resumable(ctx context.Context, p *Portal, v view) (*resultset.Query, error) {
	rows, err := t.query(ctx, p, v, exec.Host{})
	if err != nil {
		return nil, err
	}
	rows.Resumed = func() { t.equip(v.state, rows.Catalog) }
	p.Rows = rows
	return rows, nil
}

// drain gives take the rows of a query. Each is valid for the call. take may be nil.
func drain(ctx context.Context, rows *resultset.Query, take func(row []types.Value) error) error {
	rows.Watch(ctx)
	defer rows.Unwatch()
	for {
		if more, err := rows.Next(); !more {
			return err
		} else if take == nil {
			continue
		}
		if err := take(rows.Values()); errors.Is(err, ErrEnough) {
			return nil
		} else if err != nil {
			return err
		}
	}
}

// each runs the query of p on a view, which it takes over, and gives take its rows.
func (t *Transaction) each(ctx context.Context, p *Portal, v view, host exec.Host, take func(row []types.Value) error) error {
	rows, err := t.query(ctx, p, v, host)
	if err != nil {
		return err
	}
	defer rows.Close()
	return drain(ctx, rows, take)
}

// ErrEnough ends a query whose rows are not wanted any more. It is no failure.
var ErrEnough = errors.New("no more rows are wanted")

// collecting returns what adds a row to the last ones of a portal's result (Portal.Returned).
func (t *Transaction) collecting(p *Portal, rows *raftlog.Rows) func(row []types.Value) error {
	p.head.Drop()
	rows.Columns = len(p.Plan.Result)
	return func(row []types.Value) error { return t.AddRow(p, rows, row) }
}
