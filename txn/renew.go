package txn

import (
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/effect"
	"polyreme/sqlfsm"
	"polyreme/txn/plans"
	"polyreme/txn/resultset"
	"polyreme/txn/script"
)

// Reading a row anew
//
// At READ COMMITTED a statement may lock a row that others have updated since the state of the workspace. The workspace then gets the newer
// version of just that row, which costs the same however much the transaction has done. That is no step of the script, since every later state has
// that version too. All other rows of the workspace stay as old as they were, so later statements still read a view, or go by their own locks.
//
// Where that is not enough the workspace gets the newest state (advance.go): see mayRenew, and rowlocks.Chains.Renew.

// renewCostPerRow is in the units of rebaseCost.
const renewCostPerRow = 3

// renewFound gives the workspace the rows of all candidates as the query's view has them. It tells whether that could be done.
func (k *locking) renewFound() (done bool, err error) {
	rows := k.rowsOfOthers(0, len(k.rows))
	mayBeNewer := func(i int) bool { return k.tx.locks.Covers(locks.Item{Key: k.rows[i].Key, Mode: locks.ForShare}) }
	if !k.mayRenew(rows) || slices.ContainsFunc(rows, mayBeNewer) {
		return false, nil
	}
	outcome, err := k.renew(rows, k.found.Newer)
	return outcome != sqlfsm.NotRenewable, err
}

// renewLocked gives the workspace the newest versions of the rows of some candidates, which have their locks.
func (k *locking) renewLocked(chosen []int) (sqlfsm.Renewal, error) {
	var rows []int
	for _, c := range chosen {
		rows = append(rows, k.rowsOfOthers(k.spans[c][0], k.spans[c][1])...)
	}
	if k.outdated || k.lags() || !k.mayRenew(rows) {
		return sqlfsm.NotRenewable, nil
	}
	newest, err := k.tx.node.Store.Reader(k.ctx)
	if err != nil {
		return sqlfsm.NotRenewable, err
	}
	defer newest.Release()
	k.beginChains()
	return k.renew(rows, newest)
}

func (k *locking) renew(rows []int, from *sqlfsm.Reader) (sqlfsm.Renewal, error) {
	t := k.tx
	if from == nil || !t.sameTables(k.portal.Plan, from) {
		return sqlfsm.NotRenewable, nil
	}
	t.equipLog(t.step(k.portal, script.Check))
	outcome, err := k.chains.Renew(rows, from, t.space.Workspace)
	if k.renewed = true; err == nil || dependsOnData(err) { // The row may violate a constraint that is NOT VALID.
		return outcome, nil
	}
	return outcome, t.workspaceFailed(k.ctx, err)
}

// rowsOfOthers returns the numbers of those rows in a range of which others may have a newer version. The transaction's
// workspace has the last word about the rows that it has changed or inherited. In a table that it has to itself by now, others may have written before.
func (k *locking) rowsOfOthers(from, to int) (rows []int) {
	t := k.tx
	for i := from; i < to; i++ {
		key := k.rows[i].Key
		if k.chains != nil {
			now, _ := k.chains.Now(i, t.space.Workspace)
			key = now.Key
		}
		inherited := slices.ContainsFunc(t.hot.unconfirmed, func(from *script.Inheritance) bool { return from.Row == key })
		if plans.Lockable(k.tableOf(k.rows[i]).relation) && !k.isNew(k.found, k.rows[i]) && !inherited && !t.changed.Has(sqlfsm.RowID{Relation: key.Relation, Row: key.Row}) {
			rows = append(rows, i)
		}
	}
	return rows
}

// mayRenew tells whether newer versions of some rows are all that the statement needs, and are cheaper than a rebase.
func (k *locking) mayRenew(rows []int) bool {
	t, p := k.tx, k.portal.Plan
	if t.oneSnapshot() || t.changesSchema() || !t.changed.Complete() || p.Rival || t.locks.Ranges() > 0 || renewCostPerRow*float64(len(rows)) > t.costOfRebase() {
		return false
	}
	for _, row := range k.rows {
		table := row.Key.Relation
		takesKeys := row.Changes && row.Mode == locks.ForUpdate // It has to know all rows that refer to these.
		wouldSee := func(q *resultset.Query) bool { return k.wouldSee(q, table) }
		if takesKeys || k.tableOf(row).relation.System || t.locks.Covers(locks.OnAllRows(table, row.Mode)) || slices.ContainsFunc(t.space.open, wouldSee) {
			return false
		}
	}
	return true
}

// wouldSee tells whether a query of the workspace might show a row of a table after that has been renewed. One with a view does not read
// such rows in the workspace. Nor does the statement's own query come to a row again that it has found by its key, and names only once.
func (k *locking) wouldSee(q *resultset.Query, table uint32) bool {
	if e := q.Execution(); e != nil && e.View.Newer != nil {
		return false
	}
	p := k.portal.Plan
	if q != k.query {
		return q.MayRead(table)
	}
	byKey := k.portal.byKey != nil || p.Bounded && len(p.Accesses) == 1
	return !byKey || p.Effects.Has(effect.Calls|effect.ReadsByCalls)
}
