package legacy

import (
	"errors"
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
	"polyreme/sqlfsm/stream"
	"polyreme/sqlfsm/violation"
)

// Executor runs the statements of operations on one connection.
type Executor struct {
	Conn *sqlite.Conn
	Env  *builtin.Env
	// Watch, unless it is nil, is told of each statement that writes. done follows that statement.
	Watch func(*sqlite.Stmt, *raftlog.Operation) (done func())
	// Capture makes the records of the change stream. It may be nil.
	Capture *stream.Writer
	// Log is nil unless a prepared transaction is being rehearsed.
	Log *RowLog
	// Lowest, unless it is nil, gets the first row that Log has seen inserted into each table. Log then counts such rows from the end, as
	// the transactions of releases 0.2 and 0.3 did.
	Lowest map[string]int64
	// Digest is that of the last operation, if it was asked for.
	Digest []byte

	digester    *raftlog.Digester
	row         []types.Value
	how         violation.Manner // other than violation.AsItIs while a failure is looked into
	enough      func() bool      // tells whether such a rerun can stop; nil at all other times
	preparing   bool             // an operation's own text is being prepared
	updatesOnce bool             // the running statement asks for Env.Changed
	watched     uint64           // how many rows have changed under the hook
}

// Confine keeps statements from ending the transaction around them, from reaching beyond the file, and from changing how the connection works.
// In apply that would be the end of the group, and of the entries of others with it.
func (x *Executor) Confine() {
	x.Conn.SetAuthorizer(func(action sqlite.Action, name, _, _, _ string) bool {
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

// Rerun has operations run in another manner, to look into a failure.
func (x *Executor) Rerun(how violation.Manner, enough func() bool) {
	x.how, x.enough, x.Env.Noting = how, enough, how == violation.Noting
}

// replacingText returns the text of an operation in which an INSERT or UPDATE deletes the rows that have its new keys.
func replacingText(op *raftlog.Operation) string {
	if op.Verb == 0 {
		return op.SQL
	}
	return op.SQL[:op.Verb] + " OR REPLACE" + op.SQL[op.Verb:]
}

// Exec runs the SQL of an operation and adds to its statement's result. The
// digest is that of the operation's own rows and changes.
func (x *Executor) Exec(op *raftlog.Operation, result *raftlog.StatementResult, digest bool) error {
	sql, params := op.SQL, op.Params
	if x.how == violation.Replacing {
		sql = replacingText(op)
	}
	stmt, err := x.prepare(sql)
	if err != nil {
		return err
	}
	defer stmt.Release()

	sets := max(op.Sets, 1)
	x.updatesOnce = slices.ContainsFunc(stmt.Accesses(), func(a sqlite.Access) bool {
		return a.Function == builtin.UpdateOnce || a.Function == builtin.RowUpdated
	})
	if (x.Log != nil || x.updatesOnce) && !stmt.ReadOnly() {
		defer x.watchRows(x.Conn.TotalChanges())()
	}
	if x.Watch != nil && !stmt.ReadOnly() {
		defer x.Watch(stmt, op)()
	}
	captures := x.Capture.Wants(op) && !stmt.ReadOnly()
	if captures {
		defer x.Conn.SetChangeHook(nil)
		if err := x.Capture.Watch(stmt, op); err != nil {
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
		if err := x.Log.Err(); err != nil {
			return err
		}
		if captures {
			if err := x.Capture.Before(op); err != nil {
				return err
			}
		}
		x.Env.Changed = nil
		before := x.Conn.TotalChanges()
		if columns, err = x.step(stmt, op, result, digest); err != nil {
			return err
		}
		if op.Kind == raftlog.OpChangeRow && (x.Conn.TotalChanges() == before || x.Conn.Changes() != 1) {
			return x.rowDiffers(op, params[set*width])
		}
		// A statement that is not INSERT, UPDATE or DELETE leaves the number of
		// the connection's last one behind.
		if writes && x.Conn.TotalChanges() != before {
			changed += x.Conn.Changes()
		}
		if sets > 1 {
			stmt.Reset()
		}
		if captures {
			if err := x.Capture.After(); err != nil {
				return err
			}
		}
	}
	if op.Counts {
		result.Changed += changed
	}
	if digest {
		x.Digest = x.digester.Sum(x.Digest[:0], columns, changed)
	}
	return nil
}

// prepare compiles an operation's text. A text that is not one statement is the
// entry's fault, not this node's.
func (x *Executor) prepare(sql string) (*sqlite.Stmt, error) {
	x.preparing = true
	stmt, err := x.Conn.Prepare(sql)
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

func (x *Executor) startDigest() {
	if x.digester == nil {
		x.digester = raftlog.NewDigester()
	}
	x.digester.Reset()
}

// step runs a bound statement to its end and takes its rows. It returns how many columns
// they have, where anybody asks: known from the first step on, in which SQLite prepares
// anew what was prepared for the schema of before.
func (x *Executor) step(stmt *sqlite.Stmt, op *raftlog.Operation, result *raftlog.StatementResult, digest bool) (columns int, err error) {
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

// FillColumn is OpFillColumn with a query.
func (x *Executor) FillColumn(op *raftlog.Operation) error {
	query, err := x.prepare(op.SQL)
	if err != nil {
		return err
	}
	var row []types.Value
	if err = query.BindAll(op.Params[2:]); err == nil {
		row, err = query.NextRow()
	}
	if query.Release(); row == nil {
		return err
	}
	return x.Conn.Fill(string(op.Params[0].Bytes), string(op.Params[1].Bytes), row[0])
}
