package sqlfsm

import (
	"encoding/binary"
	"errors"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
	"polyreme/sqlfsm/treewriter"
	"polyreme/sqlfsm/violation"
)

// executor runs operations on a connection. The applier and each Workspace have
// one, so that a patch does the same in both.
type executor struct {
	conn        *sqlite.Conn
	statements  []raftlog.StatementResult // of the entry being run
	digest      []byte                    // of the last operation, if it was asked for
	digester    *raftlog.Digester
	row         []types.Value
	how         violation.Manner           // other than violation.AsItIs while a failure is looked into
	enough      func() bool                // tells whether such a rerun can stop; nil at all other times
	preparing   bool                       // an operation's own text is being prepared
	unchecked   bool                       // foreign keys are switched off
	vacated     bool                       // and stay so
	deferring   bool                       // foreign keys are checked at the end
	unlinks     bool                       // the pages of dropped tables are freed later, which no older release would do
	used        func(sqlite.Access, int64) // told of each table that a write has used, and of how many rows it has changed; may be nil
	trees       *treewriter.Writer
	watch       writeWatch
	marksRowIDs bool // the file has treewriter.MarksTable

	rowWatch

	updatesOnce bool // the running statement asks for env.Changed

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
	x.lowest = nil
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

// attach makes x run operations on conn. Operations may not end the transaction
// around them, nor reach beyond the file, nor change how the connection works:
// in apply that would be the end of the group, of others' entries with it.
func (x *executor) attach(conn *sqlite.Conn, env *builtin.Env) {
	x.conn, x.env, x.watch.x = conn, env, x
	x.trees = treewriter.New(conn, new(RowHasher).Sum, &x.watch)
	conn.SetAuthorizer(func(action sqlite.Action, name, _, _, _ string) bool {
		if !x.preparing {
			return true
		}
		switch action {
		case sqlite.ActionTransaction, sqlite.ActionSavepoint, sqlite.ActionAttach, sqlite.ActionDetach:
			return false
		case sqlite.ActionPragma:
			return harmlessPragmas[name]
		}
		return true
	})
}

// harmlessPragmas are the pragmas that operations may use: they read, or have
// no effect in a transaction.
var harmlessPragmas = map[string]bool{
	"foreign_keys": true, "foreign_key_list": true, "foreign_key_check": true,
	"table_info": true, "table_xinfo": true, "table_list": true, "index_info": true,
	"index_xinfo": true, "index_list": true, "quick_check": true, "integrity_check": true,
}

// rerun has operations run in another manner, to look into a failure.
func (x *executor) rerun(how violation.Manner, enough func() bool) {
	x.how, x.enough, x.env.Noting = how, enough, how == violation.Noting
}

// replacingText returns the text of an operation in which an INSERT or UPDATE deletes the rows that have its new keys.
func replacingText(op *raftlog.Operation) string {
	if op.Verb == 0 {
		return op.SQL
	}
	return op.SQL[:op.Verb] + " OR REPLACE" + op.SQL[op.Verb:]
}

// exec runs the SQL of an operation and adds to its statement's result. The
// digest is that of the operation's own rows and changes.
func (x *executor) exec(op *raftlog.Operation, result *raftlog.StatementResult, digest bool) error {
	sql, params := op.SQL, op.Params
	if x.how == violation.Replacing {
		sql = replacingText(op)
	}
	if op.Kind == raftlog.OpUniqueIndex {
		params = nil
	}
	stmt, err := x.prepare(sql)
	if err != nil {
		return err
	}
	defer stmt.Release()
	if x.used != nil && !stmt.ReadOnly() {
		defer func(before int64) { x.ran(stmt, x.conn.TotalChanges()-before) }(x.conn.TotalChanges())
	}

	sets := max(op.Sets, 1)
	x.updatesOnce = slices.ContainsFunc(stmt.Accesses(), func(a sqlite.Access) bool {
		return a.Function == builtin.UpdateOnce || a.Function == builtin.RowUpdated
	})
	if (x.numbers || x.log != nil || x.updatesOnce) && !stmt.ReadOnly() {
		defer x.watchRows(x.conn.TotalChanges())()
	}
	if x.footprint != nil && !stmt.ReadOnly() {
		x.footprint.watch(x.conn, stmt, op)
		defer x.footprint.end(x.conn, stmt)
	}
	captures := x.capture.Wants(op) && !stmt.ReadOnly()
	if captures {
		defer x.conn.SetChangeHook(nil)
		if err := x.capture.Watch(stmt, op); err != nil {
			return err
		}
	}
	width := len(params) / sets
	if width*sets != len(params) {
		return pgerr.New(pgerr.ProtocolViolation, "operation has %d parameters for %d sets", len(params), sets)
	}
	if digest {
		x.startDigest()
	}
	columns := 0
	writes := (op.Counts || digest) && !stmt.ReadOnly()
	var changed int64
	for set := range sets {
		if err := stmt.BindAll(params[set*width : (set+1)*width]); err != nil {
			return err
		}
		if x.enough != nil && x.enough() {
			return violation.ErrEnough
		}
		if err := x.log.Err(); err != nil {
			return err
		}
		if captures {
			if err := x.capture.Before(op); err != nil {
				return err
			}
		}
		x.env.Changed = nil
		before := x.conn.TotalChanges()
		if columns, err = x.step(stmt, op, result, digest); err != nil {
			return err
		}
		if op.Kind == raftlog.OpChangeRow && (x.conn.TotalChanges() == before || x.conn.Changes() != 1) {
			return x.rowDiffers(op, params[set*width])
		}
		// A statement that is not INSERT, UPDATE or DELETE leaves the number of
		// the connection's last one behind.
		if writes && x.conn.TotalChanges() != before {
			changed += x.conn.Changes()
		}
		if sets > 1 {
			stmt.Reset()
		}
		if captures {
			if err := x.capture.After(); err != nil {
				return err
			}
		}
	}
	if op.Counts {
		result.Changed += changed
	}
	if digest {
		x.digest = x.digester.Sum(x.digest[:0], columns, changed)
	}
	return nil
}

// ran follows a statement that has changed so many rows. One that has no parameters and changes no row stands for a table that was emptied,
// patched or replaced.
func (x *executor) ran(stmt *sqlite.Stmt, rows int64) {
	if rows == 0 && stmt.ParameterCount() == 0 {
		rows = wholeTable
	}
	for _, a := range stmt.Accesses() {
		if a.Table != "" {
			x.used(a, rows)
		}
	}
}

// setsSavepoint is the savepoint around the executions of one operation.
const setsSavepoint = "sets"

// run executes an operation that changes rows: all of it or nothing, also where its
// statement runs several times.
func (x *executor) run(session uint64, op *raftlog.Operation, result *raftlog.StatementResult, digest bool) error {
	switch op.Kind {
	case raftlog.OpExec, raftlog.OpUniqueIndex:
		if op.Sets <= 1 {
			return x.exec(op, result, digest)
		}
	case raftlog.OpWrite:
		return x.write(op)
	case raftlog.OpEdit:
		return x.edit(op, result)
	case raftlog.OpChangeRow:
		return x.changeRows(op, result)
	case raftlog.OpStageExec, raftlog.OpClearTables, raftlog.OpFillIndex, raftlog.OpCatchUpIndex, raftlog.OpAdoptIndex, raftlog.OpDropBuild,
		raftlog.OpKeepPart, raftlog.OpFillTree, raftlog.OpVacateTables, raftlog.OpAdoptTrees:
	default:
		return x.other(op)
	}
	if err := x.conn.Savepoint(setsSavepoint); err != nil {
		return err
	}
	var err error
	switch op.Kind {
	case raftlog.OpStageExec:
		err = x.stageOf(session, op).Exec(x.execOld, op, result)
	case raftlog.OpClearTables:
		err = x.clearTables(op, result)
	case raftlog.OpKeepPart, raftlog.OpFillTree:
		err = x.appendToBuild(op)
	case raftlog.OpDropBuild:
		err = x.dropBuild(Build(op.Stage))
	case raftlog.OpFillIndex, raftlog.OpCatchUpIndex, raftlog.OpAdoptIndex:
		err = x.oldBuild(Build(op.Stage)).Apply(op, result)
	case raftlog.OpVacateTables:
		err = x.vacate(op, result)
	case raftlog.OpAdoptTrees:
		err = x.adoptTrees(op)
	default:
		err = x.exec(op, result, digest)
	}
	if err == nil {
		return x.conn.Release(setsSavepoint)
	}
	if x.conn.InTransaction() {
		if undo := errors.Join(x.conn.RollbackTo(setsSavepoint), x.conn.Release(setsSavepoint)); undo != nil {
			return undo
		}
	}
	return err
}

// prepare compiles an operation's text. A text that is not one statement is the
// entry's fault, not this node's.
func (x *executor) prepare(sql string) (*sqlite.Stmt, error) {
	x.preparing = true
	stmt, err := x.conn.Prepare(sql)
	x.preparing = false
	if err == nil {
		return stmt, nil
	}
	var engine *sqlite.Error
	if errors.As(err, &engine) || sqlite.Classify(err) != sqlite.Deterministic {
		return nil, err
	}
	return nil, pgerr.New(pgerr.SyntaxError, "%v", err)
}

func (x *executor) startDigest() {
	if x.digester == nil {
		x.digester = raftlog.NewDigester()
	}
	x.digester.Reset()
}

// step runs a bound statement to its end and takes its rows. It returns how many columns
// they have, where anybody asks: known from the first step on, in which SQLite prepares
// anew what was prepared for the schema of before.
func (x *executor) step(stmt *sqlite.Stmt, op *raftlog.Operation, result *raftlog.StatementResult, digest bool) (columns int, err error) {
	for first := true; ; first = false {
		more, err := stmt.Step()
		if first && err == nil && (op.Returns || digest) {
			columns = stmt.ColumnCount()
			if op.Returns {
				result.Rows.Columns = columns
			}
		}
		if err != nil || !more {
			return columns, err
		}
		if columns == 0 {
			continue
		}
		x.row = x.row[:0]
		for i := range columns {
			x.row = append(x.row, stmt.Column(i))
		}
		if digest {
			x.digester.Row(x.row)
		}
		if op.Returns {
			if len(result.Rows.Data) > resultBytesMax {
				return columns, pgerr.New(pgerr.ProgramLimitExceeded, "result of a write exceeds %d bytes", resultBytesMax)
			}
			result.Rows.Append(x.row)
		}
	}
}

// resultBytesMax bounds the RETURNING rows of one statement, which every node
// holds in memory while it applies.
const resultBytesMax = 256 << 20
