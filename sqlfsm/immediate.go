package sqlfsm

import (
	"slices"

	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// Foreign keys after SET CONSTRAINTS
//
// SQLite defers all foreign keys or none (raftlog.OpDefer), and then lets RESTRICT pass, too. So once a transaction has
// said which constraints are deferred, its workspace notes the rows that each statement changes at either end of a
// foreign key. If any key misses a row afterwards, it checks these rows against the keys that are not deferred.

// immediateKeys is what a workspace needs for that.
type immediateKeys struct {
	keys []foreignKey // all of the schema; nil before they are needed, and when the schema may have changed
	rows []touched    // that the operation which runs has changed, up to one more than immediateRowsMax
}

// immediateRowsMax is beyond how many changed rows the whole tables are checked.
const immediateRowsMax = 1 << 16

// watchKeys prepares the check of an operation, and tells whether it needs one. Row changes do not: a write that the
// executor runs checks its keys itself.
func (w *Workspace) watchKeys(op *raftlog.Operation) (watches bool, err error) {
	x, k := &w.view.executor, &w.immediate
	switch {
	case op.Kind == raftlog.OpChangeRow || op.Read:
		return false, nil
	case x.log == nil: // it may be DDL
		k.keys = nil
		return false, nil
	case w.Deferred == nil:
		return false, nil
	case k.keys == nil:
		k.keys, err = foreignKeys(w.Conn)
		oldestFirst(k.keys)
	}
	if len(k.keys) == 0 || err != nil {
		return false, err
	}
	x.immediate = k
	return true, nil
}

func (k *immediateKeys) note(c *sqlite.Change) {
	if len(k.rows) <= immediateRowsMax && concerns(k.keys, c.Table) {
		k.rows = append(k.rows, note(c))
	}
}

// checkKeys ends watchKeys. failure is that of the operation, and comes first.
func (w *Workspace) checkKeys(failure error) error {
	rows := w.immediate.rows
	w.view.executor.immediate, w.immediate.rows = nil, nil
	if failure != nil || !w.Conn.DeferredForeignKeys() {
		return failure
	}
	for i := range rows {
		for k := range w.immediate.keys {
			if err := w.checkKey(&rows[i], &w.immediate.keys[k]); err != nil {
				return w.Err(err)
			}
		}
	}
	if len(rows) > immediateRowsMax {
		return w.CheckConstraints(w.Deferred)
	}
	return nil
}

// checkKey returns the raw error of a changed row that violates a key which does not wait.
func (w *Workspace) checkKey(row *touched, key *foreignKey) error {
	if row.table != key.child && row.table != key.parent {
		return nil
	}
	deferred := w.Deferred(key.oid())
	if deferred && !slices.Contains(key.restricts, row.op) {
		return nil
	}
	side := RawReferenced
	value, err := orphaned(w.Conn, row, key, false)
	if value == nil && err == nil && !deferred {
		side = RawReferencing
		value, err = dangling(w.Conn, row, key)
	}
	if value == nil {
		return err
	}
	violated := *errDeferred
	complete(&violated, key, side, value)
	return &violated
}
