package session

import (
	"fmt"
	"strconv"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/types"
	"polyreme/txn"
)

// listLocks makes the rows of pg_locks: the advisory locks of all nodes.
func (s *functions) listLocks([]types.Value) []builtin.Row {
	store := s.db.Store
	if err := s.db.Log.WaitApplied(s.client.Running(), s.client.Index()); err != nil {
		return nil // the statement ends: it was canceled, or the node is
	}
	locks := store.AdvisoryLocks()
	rows := make([]builtin.Row, 0, len(locks))
	for i := range locks {
		l := &locks[i]
		if l.Lock.Temporary {
			continue // the cluster's own
		}
		class, object, sub := l.Lock.Parts()
		row := builtin.Row{
			"locktype": types.TextValue("advisory"), "database": types.IntValue(int64(s.datid)),
			"classid": types.IntValue(int64(class)), "objid": types.IntValue(int64(object)), "objsubid": types.IntValue(sub),
			"virtualtransaction": types.TextValue(fmt.Sprintf("%d/0", l.Holder.Session)), "pid": types.IntValue(l.PID),
			"mode": types.TextValue(l.Lock.Mode()), "granted": types.BoolValue(l.Granted), "fastpath": types.BoolValue(false),
		}
		if !l.Granted {
			row["waitstart"] = types.IntValue(l.Asked)
		}
		rows = append(rows, row)
	}
	return append(rows, s.listRowLocks()...)
}

// listRowLocks are the rows of pg_locks for row and table locks. A row is named by
// its table only: it has no page and place there as in PostgreSQL.
func (s *functions) listRowLocks() []builtin.Row {
	list, err := s.db.Locks.List(s.client.Running())
	if err != nil {
		return nil // the leader cannot be asked: nobody keeps them
	}
	rows := make([]builtin.Row, 0, len(list))
	for _, h := range list {
		if txn.IsOfCommit(h.Item) {
			continue // of a COMMIT
		}
		kind := "tuple"
		if h.Item.Key.Whole {
			kind = "relation"
		}
		rows = append(rows, builtin.Row{
			"locktype": types.TextValue(kind), "database": types.IntValue(int64(s.datid)),
			"relation":           types.IntValue(int64(h.Item.Key.Relation)),
			"virtualtransaction": types.TextValue(strconv.FormatUint(h.Owner.ID>>32, 10) + "/0"),
			"pid":                types.IntValue(int64(uint32(h.Owner.ID))), "mode": types.TextValue(h.Item.Mode.String()),
			"granted": types.BoolValue(h.Granted), "fastpath": types.BoolValue(false),
		})
	}
	return rows
}
