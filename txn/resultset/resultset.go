// Package resultset has the rows that statements give: those of a running query, and
// those in memory or in a temporary file.
package resultset

import (
	"context"
	"errors"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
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
	if q, ok := rows.(*Query); ok && q.Execution() != nil {
		q.Execution().wanted = n
	}
}

// Statement gives the rows of a Query. It is an Execution, or a statement of SQLite's.
type Statement interface {
	Step() (more bool, err error)
	ColumnCount() int
	Column(i int) types.Value
	Release()
}

// Query are the rows of a running statement.
type Query struct {
	stmt     Statement
	conn     *sqlite.Conn
	Reader   *sqlfsm.Reader        // released at the end when set
	Closed   func()                // called at the end, of one that reads a workspace; or nil
	Env      *builtin.Env          // of its functions
	Schema   raftlog.SchemaVersion // that it is planned for
	Bounded  bool                  // it has read all that it will when it gives its first row, or calls a function for it
	Borrowed bool                  // it reads the workspace of another query, which outlives it
	// WorkspaceState is the last entry of the log that its own workspace has, or 0.
	WorkspaceState raftlog.Index
	Resumed        func()                        // called before it computes rows for a statement of the client; or nil
	Around         func(step func() error) error // runs each step, if the transaction has to know what that does; or nil
	current        **Query                       // is this one while it computes a row
	watcher        *sqlite.Watcher
	ctx            context.Context // of the client's statement that wants rows now
	peeked         bool            // the first step was made; more is what it said
	more           bool
	done           bool // SQLite begins anew when it is asked for rows after the last

	stepping bool // it computes a row: perhaps a function that it calls runs
}

// Watch makes the end of ctx interrupt the rows until Unwatch.
func (q *Query) Watch(ctx context.Context) {
	if q.ctx = ctx; q.Resumed != nil {
		q.Resumed()
	}
	q.watcher.Begin(ctx, q.conn)
}

// Unwatch ends Watch.
func (q *Query) Unwatch() { q.watcher.End() }

// First makes the first step, which pins the state that the statement sees.
func (q *Query) First() error {
	q.Watch(q.ctx)
	defer q.Unwatch()
	more, err := q.step()
	q.peeked, q.more = true, more
	if err != nil {
		return q.failure(err)
	}
	return nil
}

// InWorkspace tells whether it reads a workspace, and so would see what its transaction does meanwhile.
func (q *Query) InWorkspace() bool { return q.Closed != nil || q.Borrowed }

// State returns the last entry of the log that the query sees, or 0 if it reads a state that is not its own.
func (q *Query) State() raftlog.Index {
	if q.Reader != nil {
		return q.Reader.Index
	}
	return q.WorkspaceState
}

// Worked is sqlite.Conn.Worked of its connection.
func (q *Query) Worked() int64 { return q.conn.Worked() }

// Ended tells whether it has found that there are no more rows.
func (q *Query) Ended() bool { return q.done }

// Steps tells whether it computes a row: we are in a function that it calls.
func (q *Query) Steps() bool { return q.stepping }

func (q *Query) step() (more bool, err error) {
	outer := *q.current
	q.stepping, *q.current = true, q
	more, err = q.stmt.Step()
	q.stepping, *q.current = false, outer
	return more, err
}

// Conn is the connection that it reads.
func (q *Query) Conn() *sqlite.Conn { return q.conn }

// Execution returns its run of the executor, or nil if SQLite runs it.
func (q *Query) Execution() *Execution {
	e, _ := q.stmt.(*Execution)
	return e
}

// MayRead tells whether it may still read a table.
func (q *Query) MayRead(table uint32) bool {
	return !q.done && !q.Bounded && (q.Execution() == nil || q.Execution().mayRead(table))
}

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
	if q.peeked {
		q.peeked, q.done = false, !q.more
		return q.more, nil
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
	if q.Reader != nil {
		return q.Reader.Err(err)
	}
	return err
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
	if q.Reader != nil {
		q.Reader.Release()
		q.Reader = nil
	}
}

// NewQuery returns the rows of a statement that has its parameters. ctx is that of the client's, and current has the
// query of that client which computes a row.
func NewQuery(ctx context.Context, conn *sqlite.Conn, stmt Statement, watcher *sqlite.Watcher, current **Query) *Query {
	return &Query{current: current, stmt: stmt, conn: conn, watcher: watcher, ctx: ctx}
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
