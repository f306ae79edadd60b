package sqlfsm

import (
	"errors"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// other runs an operation that is no SQL. SQLite's PRAGMA foreign_keys does nothing inside
// a transaction, where a table is made anew: the engine's own means switch them.
func (x *executor) other(op *raftlog.Operation) error {
	switch op.Kind {
	case raftlog.OpDefer:
		// SQLite does that for all foreign keys, also for those that are not declared
		// deferrable. The table writer has checked those.
		x.deferring = true
		return x.conn.Exec("PRAGMA defer_foreign_keys=ON")
	case raftlog.OpUncheck:
		x.unchecked = true
		return x.conn.SetForeignKeys(false)
	case raftlog.OpCheck:
		x.unchecked = x.vacated
		return x.conn.SetForeignKeys(!x.vacated)
	case raftlog.OpSet:
		return x.changeSettings(op.Params)
	case raftlog.OpDefineTable:
		if len(op.Params) == 1 {
			return x.conn.Define(string(op.Params[0].Bytes), op.SQL)
		}
	case raftlog.OpDropColumns:
		if names := textsOf(op.Params); len(names) > 1 {
			if err := x.spoilBuilds(names[0], true); err != nil {
				return err
			}
			return x.conn.Define(names[0], op.SQL, names[1:]...)
		}
	case raftlog.OpFillColumn:
		if op.SQL == "" && len(op.Params) == 3 {
			return x.conn.Fill(string(op.Params[0].Bytes), string(op.Params[1].Bytes), op.Params[2])
		} else if len(op.Params) >= 2 {
			return x.sql.FillColumn(op)
		}
	case raftlog.OpDropTables:
		if err := x.renumber(textsOf(op.Params), false); err != nil {
			return err
		}
		if x.unlinks {
			return x.conn.UnlinkTables(textsOf(op.Params))
		}
		return x.conn.DropTables(textsOf(op.Params))
	case raftlog.OpDropIndex:
		if len(op.Params) == 1 {
			return x.conn.DropIndex(string(op.Params[0].Bytes))
		}
	case raftlog.OpDefine, raftlog.OpUniqueIndex: // SQLite makes the tree, and gives a plain index the keys of its table.
		return x.conn.Run(op.SQL)
	case raftlog.OpDropTrigger:
		if len(op.Params) == 1 {
			return x.conn.Run("DROP TRIGGER IF EXISTS " + sqlite.Quote(string(op.Params[0].Bytes)))
		}
	case raftlog.OpExpect, raftlog.OpRecheck:
		return x.expect(op)
	case raftlog.OpAddIndex:
		return x.addIndex(op)
	case raftlog.OpCatchUpKeys:
		return x.catchUpKeys(op)
	case raftlog.OpUnclaimed: // It matters only beside prepared transactions.
		return nil
	case raftlog.OpUnfilled:
		return x.trees.SetUnfilled(op.Params)
	case raftlog.OpMessage:
		return x.capture.Message(op)
	case raftlog.OpEstimate:
		return x.conn.Estimate(textsOf(op.Params))
	}
	return pgerr.New(pgerr.ProtocolViolation, "operation not understood: %d", op.Kind)
}

// clearTables is OpClearTables. Up to format 7, a DELETE does the work while foreign keys are violated, so that SQLite's count of these stays right.
func (x *executor) clearTables(op *raftlog.Operation) error {
	if op.Kind == raftlog.OpClearTables {
		if err := x.capture.Truncate(op); err != nil {
			return err
		}
	}
	defer x.capture.Suspend()()
	tables := textsOf(op.Params)
	if err := x.renumber(tables, op.Kind == raftlog.OpVacateTables); err != nil {
		return err
	}
	if !x.conn.DeferredForeignKeys() {
		if err := x.conn.Clear(tables); err != nil {
			return err
		}
	}
	if x.sql.Log != nil {
		x.sql.Log.Foreign = true
	}
	for _, table := range tables {
		if err := x.spoilBuilds(table, false); err != nil {
			return err
		}
		if err := x.changedWhole(table, ""); err != nil {
			return err
		}
	}
	return nil
}

// checkAgain switches foreign keys on, and to being checked at once, after an entry
// that left them otherwise.
func (x *executor) checkAgain() error { return errors.Join(x.checkAtOnce(), x.enforce()) }

// checkAtOnce ends OpDefer.
func (x *executor) checkAtOnce() error {
	if !x.deferring {
		return nil
	}
	x.deferring = false
	return x.conn.Exec("PRAGMA defer_foreign_keys=OFF")
}

// enforce ends OpUncheck.
func (x *executor) enforce() error {
	if !x.unchecked {
		return nil
	}
	x.unchecked, x.vacated = false, false
	return x.conn.SetForeignKeys(true)
}

func textsOf(values []types.Value) (texts []string) {
	for _, v := range values {
		texts = append(texts, string(v.Bytes))
	}
	return texts
}
