package resultset

import (
	"slices"

	"polyreme/pgsql/exec"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/planner"
	"polyreme/pgsql/types"
	"polyreme/sqlfsm/sqlite"
	"polyreme/txn/writebuffer"
)

// Execution is a run of the executor over the trees of a Source.
type Execution struct {
	query   *planner.Query
	source  Source
	params  []types.Value
	host    exec.Host
	wanted  int64 // what Want has said since the last step, or -1
	tell    func(*sqlite.Usage)
	reading *sqlite.Reading  // nil before the first step, and for a query that reads nothing of the database
	trees   storage.Snapshot // reading with the changes of the source
	run     *exec.Run        // nil before the first step
}

// NewExecution returns one that has not begun. At its end tell is told how it has used the trees.
func NewExecution(query *planner.Query, source Source, params []types.Value, host exec.Host, tell func(*sqlite.Usage)) *Execution {
	// The caller may use the memory of the parameters again while the rows are read.
	return &Execution{query: query, source: source, params: types.CloneRow(params), host: host, tell: tell}
}

// pin fixes the state that the query sees, unless that has been done.
func (e *Execution) pin() error {
	if e.run != nil {
		return nil
	}
	snapshot, err := e.begin()
	if err != nil {
		return err
	}
	e.run = e.query.Start(snapshot, e.source.Env, e.params)
	e.run.Host = e.host
	return nil
}

// Step computes the next row.
func (e *Execution) Step() (more bool, err error) {
	if err := e.pin(); err != nil {
		return false, err
	}
	if e.wanted >= 0 {
		e.run.Wanted, e.wanted = e.wanted, -1
	}
	return e.run.Next()
}

// begin returns the trees that the query reads.
func (e *Execution) begin() (_ storage.Snapshot, err error) {
	if !e.query.Stored {
		return noTrees{}, e.source.Conn.Interrupted()
	}
	e.reading, err = e.source.Conn.BeginReading()
	e.trees = e.source.Changes.Over(e.reading, e.source.Indexes)
	return e.trees, err
}

// Plan is what it runs.
func (e *Execution) Plan() *planner.Query { return e.query }

// Params are its own copies of the parameters.
func (e *Execution) Params() []types.Value { return e.params }

func (e *Execution) again(params []types.Value) {
	if e.params = params; e.run != nil && e.reading != nil {
		e.Release()
		e.run, e.reading = nil, nil
	} else if e.run != nil {
		e.run.Restart(params)
	}
}

// ColumnCount is the width of a row.
func (e *Execution) ColumnCount() int { return len(e.query.Columns) }

// Column returns one of the row.
func (e *Execution) Column(i int) types.Value { return e.run.Column(i) }

// Release ends the run.
func (e *Execution) Release() {
	if e.run != nil {
		e.run.Close()
	}
	if e.reading != nil {
		e.reading.End(e.count)
	}
}

// noTrees is the snapshot of a query that opens no cursor.
type noTrees struct{ storage.Snapshot }

func (noTrees) Pages() (hits, reads int64) { return 0, 0 }

// count adds the rows of the write buffers to what the query has read of the stored trees.
func (e *Execution) count(u *sqlite.Usage) {
	if buffered, ok := e.trees.(*writebuffer.Snapshot); ok {
		buffered.Scans(func(tree *storage.Tree, use storage.Use, merged bool, rows int64) {
			scan := sqlite.Scan{Tree: tree.Name, Kind: sqlite.ScanKind(use), Rows: rows}
			switch at := slices.IndexFunc(u.Scans, func(s sqlite.Scan) bool { return s.Tree == scan.Tree && s.Kind == scan.Kind }); {
			case use == storage.Fetching:
			case merged && at >= 0:
				u.Scans[at].Rows += rows
			default:
				u.Scans = append(u.Scans, scan)
			}
		})
	}
	e.tell(u)
}
