package session

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"polyreme/locks"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/types"
	"polyreme/service/advisorylock"
	"polyreme/txn/plans"
)

// listLocks makes the rows of pg_locks, for all nodes.
func (s *functions) listLocks([]types.Value) []builtin.Row {
	store := s.db.Store
	if err := s.db.Log.WaitApplied(s.client.Running(), s.client.Index()); err != nil {
		return nil // the statement ends: it was canceled, or the node is
	}
	advisory := store.Advisory().Locks()
	rows := make([]builtin.Row, 0, len(advisory))
	for i := range advisory {
		l := &advisory[i]
		if l.Lock.Temporary {
			continue // the cluster's own
		}
		class, object, sub := l.Lock.Parts()
		row := builtin.Row{
			"locktype": types.TextValue("advisory"), "database": types.IntValue(int64(s.datid)),
			"classid": types.IntValue(int64(class)), "objid": types.IntValue(int64(object)), "objsubid": types.IntValue(sub),
			"virtualtransaction": types.TextValue(fmt.Sprintf("%d/0", l.Holder.Session)), "pid": holderPID(l.PID),
			"mode": types.TextValue(l.Lock.Mode()), "granted": types.BoolValue(l.Granted), "fastpath": types.BoolValue(false),
		}
		if !l.Granted {
			row["waitstart"] = types.IntValue(l.Asked)
		}
		rows = append(rows, row)
	}
	rows = slices.Concat(s.listRowLocks(), s.listCatalogLocks(), rows, s.listXactLocks())
	nameTransactions(rows)
	return rows
}

// listCatalogLocks are the rows of pg_locks for the system's relations that the running statement reads, pg_locks among them.
// Nobody can alter those, so no node keeps these locks.
func (s *functions) listCatalogLocks() (rows []builtin.Row) {
	p := s.calls.started
	if p == nil {
		return nil
	}
	for _, oid := range p.ReadsRelations {
		if r := p.Catalog.RelationByOID(oid); r != nil && r.System && !plans.Lockable(r) {
			rows = append(rows, builtin.Row{
				"locktype": types.TextValue("relation"), "database": types.IntValue(int64(s.datid)), "relation": types.IntValue(int64(oid)),
				"virtualtransaction": types.TextValue("0/0"), "pid": holderPID(int64(s.start.PID)),
				"mode": types.TextValue(locks.AccessShare.String()), "granted": types.BoolValue(true), "fastpath": types.BoolValue(true),
			})
		}
	}
	return rows
}

// listXactLocks are the rows of pg_locks for the locks that transactions have on their own ids.
func (s *functions) listXactLocks() (rows []builtin.Row) {
	_ = s.client.RevealXact() // without a majority it stays without an id, and has no row
	for _, b := range s.manager.backends(s.client.Running()) {
		if id := b.Numbers["backend_xid"]; id != 0 {
			rows = append(rows, builtin.Row{
				"locktype": types.TextValue("transactionid"), "transactionid": types.IntValue(id),
				"virtualtransaction": types.TextValue("0/0"), "pid": holderPID(int64(b.PID)),
				"mode": types.TextValue(locks.Exclusive.String()), "granted": types.BoolValue(true), "fastpath": types.BoolValue(false),
			})
		}
	}
	return rows
}

// nameTransactions gives all rows of a session one virtualtransaction that no other has: its PID, and the number that
// the first of them has for the transaction.
func nameTransactions(rows []builtin.Row) {
	names := map[int64]types.Value{}
	for _, row := range rows {
		if row["pid"].IsNull() {
			continue
		}
		pid := row["pid"].Int64()
		if _, named := names[pid]; !named {
			number, _, _ := strings.Cut(string(row["virtualtransaction"].Bytes), "/")
			names[pid] = types.TextValue(fmt.Sprintf("%d/%s", pid, number))
		}
		row["virtualtransaction"] = names[pid]
	}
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
		kind := "tuple"
		if plans.IsPin(h.Item) {
			continue
		} else if h.Item.Key.Scope == locks.WholeTable {
			kind = "relation"
		}
		rows = append(rows, builtin.Row{
			"locktype": types.TextValue(kind), "database": types.IntValue(int64(s.datid)),
			"relation":           types.IntValue(int64(h.Item.Key.Relation)),
			"virtualtransaction": types.TextValue(strconv.FormatUint(h.Owner.ID>>32, 10) + "/0"),
			"pid":                holderPID(int64(h.Owner.PID())), "mode": types.TextValue(h.Item.Mode.String()),
			"granted": types.BoolValue(h.Granted), "fastpath": types.BoolValue(false),
		})
	}
	return rows
}

// holderPID is the column pid of pg_locks: NULL for a prepared transaction, whose PID is 0.
func holderPID(pid int64) types.Value {
	if pid == 0 {
		return types.Value{}
	}
	return types.IntValue(pid)
}

// blockers are the PIDs of the sessions that one waits for, on any node.
func (s *functions) blockers(pid types.Value) (pids []types.Value) {
	waits, _ := s.db.Locks.Waits(s.client.Running()) // without a leader only those for advisory locks are known
	for _, w := range append(waits, advisorylock.Waits(s.db.Store)...) {
		if by := types.IntValue(int64(w.By)); int64(w.PID) == pid.Int64() && !slices.ContainsFunc(pids, by.Identical) {
			pids = append(pids, by)
		}
	}
	return pids
}

// blockingPIDs is pg_blocking_pids.
func (s *functions) blockingPIDs(pid types.Value) types.Value {
	array := types.NewArray(s.blockers(pid))
	return array.Value()
}

// isBlocked is pg_isolation_test_session_is_blocked: whether a session waits for one of some others.
func (s *functions) isBlocked(pid, others types.Value) (types.Value, error) {
	interesting, err := types.DecodeArray(others.Bytes)
	return types.BoolValue(slices.ContainsFunc(s.blockers(pid), func(by types.Value) bool {
		return slices.ContainsFunc(interesting.Elems, by.Identical)
	})), err
}
