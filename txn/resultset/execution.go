package resultset

import (
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/plan/planner"
	"polyreme/pgsql/types"
	"polyreme/sqlfsm/sqlite"
)

// Execution is a run of the executor over the trees of a connection. It implements Statement.
type Execution struct {
	query   *planner.Query
	conn    *sqlite.Conn
	env     *builtin.Env
	params  []types.Value
	host    exec.Host
	wanted  int64 // what Want has said since the last step, or -1
	tell    func(*sqlite.Usage)
	reading *sqlite.Reading // nil before the first step, and for a query that reads nothing of the database
	run     *exec.Run       // nil before the first step
}

// NewExecution returns one that has not begun. env is that of the connection's functions. At its end tell is told how it has used the trees.
func NewExecution(query *planner.Query, conn *sqlite.Conn, env *builtin.Env, params []types.Value, host exec.Host, tell func(*sqlite.Usage)) *Execution {
	// The caller may use the memory of the parameters again while the rows are read.
	own := make([]types.Value, len(params))
	for i := range params {
		own[i] = params[i].Clone()
	}
	return &Execution{query: query, conn: conn, env: env, params: own, host: host, tell: tell}
}

// Step implements Statement. The first step pins the state that the query sees.
func (e *Execution) Step() (more bool, err error) {
	if e.run == nil {
		snapshot, err := e.begin()
		if err != nil {
			return false, err
		}
		e.run = e.query.Start(snapshot, e.env, e.params)
		e.run.Host = e.host
	}
	if e.wanted >= 0 {
		e.run.Wanted, e.wanted = e.wanted, -1
	}
	return e.run.Next()
}

// begin returns the trees that the query reads.
func (e *Execution) begin() (_ storage.Snapshot, err error) {
	if !e.query.Stored {
		return noTrees{}, e.conn.Interrupted()
	}
	e.reading, err = e.conn.BeginReading()
	return e.reading, err
}

// Plan is what it runs.
func (e *Execution) Plan() *planner.Query { return e.query }

// Params are its own copies of the parameters.
func (e *Execution) Params() []types.Value { return e.params }

func (e *Execution) mayRead(table uint32) bool {
	if e.run == nil {
		return e.query.AnyTable || slices.Contains(e.query.AllTables(), table)
	}
	return e.run.MayRead(table)
}

func (e *Execution) again(params []types.Value) {
	if e.params = params; e.run != nil && e.reading != nil {
		e.Release()
		e.run, e.reading = nil, nil
	} else if e.run != nil {
		e.run.Restart(params)
	}
}

// ColumnCount implements Statement.
func (e *Execution) ColumnCount() int { return len(e.query.Columns) }

// Column implements Statement.
func (e *Execution) Column(i int) types.Value { return e.run.Column(i) }

// Release implements Statement.
func (e *Execution) Release() {
	if e.run != nil {
		e.run.Close()
	}
	if e.reading != nil {
		e.reading.End(e.tell)
	}
}

// noTrees is the snapshot of a query that opens no cursor.
type noTrees struct{ storage.Snapshot }

func (noTrees) Pages() (hits, reads int64) { return 0, 0 }
