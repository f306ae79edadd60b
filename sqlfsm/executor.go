package sqlfsm

import (
	"encoding/binary"
	"errors"

	"polyreme/pgsql/builtin"
	"polyreme/raftlog"
	"polyreme/sqlfsm/legacy"
	"polyreme/sqlfsm/sqlite"
	"polyreme/sqlfsm/stream"
	"polyreme/sqlfsm/treewriter"
)

// executor runs operations on a connection. The applier and each Workspace have
// one, so that a patch does the same in both.
type executor struct {
	conn        *sqlite.Conn
	statements  []raftlog.StatementResult // of the entry being run
	sql         legacy.Executor
	unchecked   bool                       // foreign keys are switched off
	vacated     bool                       // and stay so
	deferring   bool                       // foreign keys are checked at the end
	unlinks     bool                       // the pages of dropped tables are freed later, which no older release would do
	used        func(sqlite.Access, int64) // told of each table that a write has used, and of how many rows it has changed; may be nil
	trees       *treewriter.Writer
	watch       writeWatch
	marksRowIDs bool // the file has treewriter.MarksTable

	footprint *footprint     // where the log is applied, else nil
	capture   *stream.Writer // the same

	settings  func(*builtin.Env, []raftlog.Setting) error // Config.Settings
	resettled bool                                        // an operation has changed them

	env    *builtin.Env
	moment raftlog.Moment
	operationPlace
}

// operationPlace is that of an operation in its transaction.
type operationPlace struct {
	statement int // client statement of the last operation
	ordinal   int // of the last operation within it
}

// begin starts a transaction at a moment.
func (x *executor) begin(moment raftlog.Moment) {
	x.moment = moment
	x.sql.Lowest = nil
	x.trees.Begin()
	x.restart()
	x.env.Begin(moment.Time, moment.Seed)
	x.env.RowVersion = builtin.VersionAt(moment)
}

// restart makes the next operation the first of its statement.
func (x *executor) restart() { x.statement, x.ordinal = -1, 0 }

// next starts an operation. Each has random values of its own, which depend only on its place in the entry.
func (x *executor) next(op *raftlog.Operation) {
	if op.Statement == x.statement {
		x.ordinal++
	} else {
		x.statement, x.ordinal = op.Statement, 0
		x.env.ForgetKept()
	}
	x.again()
}

// again starts the same operation anew.
func (x *executor) again() {
	seed := x.moment.Seed
	binary.LittleEndian.PutUint32(seed[:], binary.LittleEndian.Uint32(seed[:])^uint32(x.statement))
	binary.LittleEndian.PutUint32(seed[4:], binary.LittleEndian.Uint32(seed[4:])^uint32(x.ordinal))
	x.env.Begin(x.moment.Time, seed)
}

// attach makes x run operations on conn.
func (x *executor) attach(conn *sqlite.Conn, env *builtin.Env) {
	x.conn, x.env, x.watch.x = conn, env, x
	x.trees = treewriter.New(conn, new(RowHasher).Sum, &x.watch)
	x.sql = legacy.Executor{Conn: conn, Env: env, Watch: x.watchStatement, Capture: x.capture}
	x.sql.Confine()
}

// run executes an operation, and adds to the result of its statement. digest asks for that of an OpExec.
func (x *executor) run(session uint64, op *raftlog.Operation, result *raftlog.StatementResult, digest bool) error {
	switch op.Kind {
	case raftlog.OpWrite:
		return x.write(op)
	case raftlog.OpEdit:
		return x.edit(op, result)
	case raftlog.OpClearTables:
		return x.atomically(func() error { return x.clearTables(op) })
	case raftlog.OpKeepPart, raftlog.OpFillTree:
		return x.atomically(func() error { return x.appendToBuild(op) })
	case raftlog.OpDropBuild:
		return x.atomically(func() error { return x.dropBuild(Build(op.Stage)) })
	case raftlog.OpVacateTables:
		return x.atomically(func() error { return x.vacate(op) })
	case raftlog.OpAdoptTrees:
		return x.atomically(func() error { return x.adoptTrees(op) })
	case raftlog.OpExec, raftlog.OpChangeRow, raftlog.OpStageExec, raftlog.OpFillIndex, raftlog.OpCatchUpIndex, raftlog.OpAdoptIndex:
		return x.runOld(session, op, result, digest)
	}
	return x.other(op)
}

// atomically undoes all of a step that fails.
func (x *executor) atomically(step func() error) error {
	const savepoint = "sets"
	if err := x.conn.Savepoint(savepoint); err != nil {
		return err
	}
	err := step()
	if err == nil {
		return x.conn.Release(savepoint)
	}
	if x.conn.InTransaction() {
		if undo := errors.Join(x.conn.RollbackTo(savepoint), x.conn.Release(savepoint)); undo != nil {
			return undo
		}
	}
	return err
}
