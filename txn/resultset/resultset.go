// Package resultset has the rows that statements give: those of a running query, and
// those in memory or in a temporary file.
package resultset

import (
	"context"
	"errors"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// Rows is a source of result rows.
type Rows interface {
	// Next moves to the next row; false at the end.
	Next() (bool, error)
	// Column returns a column of the row, valid until the next call of Next.
	Column(i int) types.Value
	// Close releases what the rows hold. It is idempotent.
	Close()
}

// Watch makes the end of ctx interrupt the rows until Unwatch, if a statement gives them.
func Watch(ctx context.Context, rows Rows) {
	if q, ok := rows.(*Query); ok {
		q.Watch(ctx)
	}
}

// Unwatch ends Watch.
func Unwatch(rows Rows) {
	if q, ok := rows.(*Query); ok {
		q.Unwatch()
	}
}

// Want tells how many more rows are sure to be asked for, or with 0 that all are. A query locks no others ahead.
func Want(rows Rows, n int64) {
	if q, ok := rows.(*Query); ok && q.stmt != nil {
		q.Execution().wanted = n
	}
}

// Query are the rows of a running statement.
type Query struct {
	Source
	stmt    *Execution
	Closed  func()                        // called at the end, to release the source; or nil
	Catalog *catalog.Catalog              // that it is planned for
	Resumed func()                        // called before it computes rows for a statement of the client; or nil
	Around  func(step func() error) error // runs each step, if the transaction has to know what that does; or nil
	current **Query                       // is this one while it computes a row
	watcher *sqlite.Watcher
	ctx     context.Context // of the client's statement that wants rows now
	done    bool            // it has given its last row
}

// Watch makes the end of ctx interrupt the rows until Unwatch.
func (q *Query) Watch(ctx context.Context) {
	if q.ctx = ctx; q.Resumed != nil {
		q.Resumed()
	}
	q.watcher.Begin(ctx, q.Conn)
}

// Unwatch ends Watch.
func (q *Query) Unwatch() { q.watcher.End() }

// Pin fixes the state that the query sees. It fails if the query has been canceled.
func (q *Query) Pin() error {
	q.Watch(q.ctx)
	defer q.Unwatch()
	return q.failure(q.stmt.pin())
}

// InTransaction tells whether it reads a state of its transaction, with the changes of that.
func (q *Query) InTransaction() bool { return q.Indexes != nil }

// Worked is sqlite.Conn.Worked of its connection.
func (q *Query) Worked() int64 { return q.Conn.Worked() }

// Ended tells whether it has found that there are no more rows.
func (q *Query) Ended() bool { return q.done }

func (q *Query) step() (more bool, err error) {
	outer := *q.current
	*q.current = q
	more, err = q.stmt.Step()
	*q.current = outer
	return more, err
}

// Execution returns its run of the executor, or nil after Close.
func (q *Query) Execution() *Execution { return q.stmt }

// Again has the executor run the query anew, with other parameters.
func (q *Query) Again(params []types.Value) {
	q.Execution().again(params)
	q.done = false
}

// Next implements Rows.
func (q *Query) Next() (bool, error) {
	if q.done {
		return false, nil
	}
	var err error
	if q.Around != nil {
		err = q.Around(q.advance)
	} else {
		err = q.advance()
	}
	return err == nil && !q.done, err
}

func (q *Query) advance() error {
	more, err := q.step()
	if err != nil {
		return q.failure(err)
	}
	q.done = !more
	return nil
}

// failure gives the reason of an interrupt, and of what went wrong in a reader that was
// ended, as all are when one meets a damaged page.
func (q *Query) failure(err error) error {
	if errors.Is(err, sqlite.ErrInterrupted) {
		if cause := context.Cause(q.ctx); cause != nil {
			return cause
		}
	}
	return q.Err(err)
}

// Column implements Rows.
func (q *Query) Column(i int) types.Value { return q.stmt.Column(i) }

// Values are those of the row, valid until the next call of Next.
func (q *Query) Values() []types.Value {
	row := make([]types.Value, q.stmt.ColumnCount())
	for i := range row {
		row[i] = q.stmt.Column(i)
	}
	return row
}

// Close implements Rows.
func (q *Query) Close() {
	if q.stmt == nil {
		return
	}
	q.stmt.Release()
	q.stmt = nil
	if q.Closed != nil {
		q.Closed()
	}
}

// NewQuery returns the rows of a statement that has its parameters. ctx is that of the client's, and current has the
// query of that client which computes a row.
func NewQuery(ctx context.Context, stmt *Execution, watcher *sqlite.Watcher, current **Query) *Query {
	return &Query{current: current, stmt: stmt, Source: stmt.source, watcher: watcher, ctx: ctx}
}

// Values are rows in memory.
type Values struct {
	left raftlog.Rows
	row  []types.Value
}

// NewValues returns the rows of a result.
func NewValues(r raftlog.Rows) *Values {
	return &Values{left: r, row: make([]types.Value, r.Columns)}
}

// Next implements Rows.
func (v *Values) Next() (bool, error) { return v.left.Next(v.row) }

// Row has the values of the row, valid until the next call of Next.
func (v *Values) Row() []types.Value { return v.row }

// Column implements Rows.
func (v *Values) Column(i int) types.Value { return v.row[i] }

// Close implements Rows.
func (v *Values) Close() {}
