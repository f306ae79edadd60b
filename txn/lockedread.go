package txn

import (
	"cmp"
	"context"
	"encoding/binary"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/txn/plans"
	"polyreme/txn/script"
)

var strengths = [...]string{
	ast.ForKeyShare: "FOR KEY SHARE", ast.ForShare: "FOR SHARE", ast.ForNoKeyUpdate: "FOR NO KEY UPDATE", ast.ForUpdate: "FOR UPDATE",
}

// lockedQuery is a query with FOR UPDATE or its kin.
type lockedQuery struct {
	tx     *Transaction
	portal *Portal
	// first has the place of each row in the first result, by lockedRow.identity, once the query runs again.
	first map[string]int
}

// lockedRow is a row of the result and its locks.
type lockedRow struct {
	values []types.Value
	items  []locks.Item
}

// readLocked runs such a query: it locks the rows, waits for those that others have, and
// sees them as they are then.
func (t *Transaction) readLocked(ctx context.Context, p *Portal) error {
	if t.ReadOnly && !p.Plan.Temporary {
		return t.CheckWritable("SELECT " + strengths[p.Plan.Locks[0].Strength])
	}
	if err := t.shareKeys(ctx, p.Plan); err != nil {
		return err
	}
	if err := t.stateFor(ctx, p); err != nil {
		return err
	}
	q, before := lockedQuery{tx: t, portal: p}, len(t.locks.Items())
	for {
		lock := q.lockAll
		if q.waits(ast.LockWaitSkip) {
			lock = q.lockFree
		}
		rows, g, err := lock(ctx)
		if err != nil {
			return err
		}
		stale, err := t.outdated(ctx, g, p.Plan)
		if err != nil {
			return err
		}
		if !stale || t.oneSnapshot() {
			if q.waits(ast.LockWaitSkip) && q.first != nil {
				q.dropOthers(before, rows)
			}
			return q.keep(ctx, rows, stale)
		}
		if q.first == nil {
			q.first = make(map[string]int, len(rows))
			for i := range rows {
				q.first[q.identity(&rows[i])] = i
			}
		}
		if err := t.move(ctx); err != nil {
			return err
		}
		if err := t.freshPlan(ctx, p); err != nil {
			return err
		}
	}
}

// shareKeys has the writers of tables that a query reads FOR KEY SHARE ask for the locks of their rows. Those of
// foreign keys need not: who may take a key away that others refer to never goes straight to the log.
func (t *Transaction) shareKeys(ctx context.Context, p *plans.Plan) error {
	var items []locks.Item
	for _, l := range p.Locks {
		if l.Strength == ast.ForKeyShare && plans.Lockable(p.Catalog.RelationByOID(l.Relation)) && !t.private(l.Relation) {
			items = append(items, locks.AgainstStraight(l.Relation))
		}
	}
	_, err := t.lockRows(ctx, locks.Request{Items: items})
	return err
}

func (q *lockedQuery) waits(how ast.LockWait) bool {
	return slices.ContainsFunc(q.portal.Plan.Locks, func(l plan.RowLock) bool { return l.Wait == how })
}

// identity says which rows of its tables a row of the result comes from.
func (q *lockedQuery) identity(row *lockedRow) string {
	var b []byte
	for _, l := range q.portal.Plan.Locks {
		b = binary.AppendVarint(b, q.tx.Place(l.Relation, row.values[l.Column].Int64()))
	}
	return string(b)
}

// row finds the locks of a row. The empty side of an outer join has none, nor has what only this transaction sees.
func (q *lockedQuery) row(values []types.Value) lockedRow {
	row, p := lockedRow{values: make([]types.Value, len(values))}, q.portal.Plan
	for i := range values {
		row.values[i] = values[i].Clone()
	}
	for _, l := range p.Locks {
		v := values[l.Column]
		if v.Kind == types.Int && plans.Lockable(p.Catalog.RelationByOID(l.Relation)) && !q.tx.private(l.Relation) && !q.tx.space.Numbers(l.Relation, v.Int64()) {
			row.items = append(row.items, locks.OnRow(l.Relation, v.Int64(), locks.Mode(l.Strength)))
		}
	}
	return row
}

// lockAll runs the query and locks its rows. When it runs again it has only the rows that it had at first, in that
// order, as in PostgreSQL; but LIMIT goes on to others.
func (q *lockedQuery) lockAll(ctx context.Context) (rows []lockedRow, g locks.Grant, err error) {
	again := q.first != nil && !q.portal.Plan.Limited
	r := locks.Request{}
	if q.waits(ast.LockWaitError) {
		r.Wait = locks.Fail
	}
	err = q.tx.each(ctx, q.portal, q.portal.Plan.SQL, func(values []types.Value) bool {
		row := q.row(values)
		if again {
			if _, had := q.first[q.identity(&row)]; !had {
				return true
			}
		}
		rows, r.Items = append(rows, row), append(r.Items, row.items...)
		return true
	})
	if err != nil {
		return nil, g, err
	}
	if again {
		slices.SortStableFunc(rows, func(a, b lockedRow) int { return cmp.Compare(q.first[q.identity(&a)], q.first[q.identity(&b)]) })
	}
	if g, err = q.tx.lockRows(ctx, r); g.Moved {
		err = errMoved()
	}
	return rows, g, err
}

// freeChunk is how many rows are offered at once where some may be locked.
const freeChunk = 32

// lockFree is lockAll for SKIP LOCKED: rows that others have do not count, and
// no more rows are read and locked than LIMIT and OFFSET ask for.
func (q *lockedQuery) lockFree(ctx context.Context) (rows []lockedRow, g locks.Grant, err error) {
	limit, offset, err := q.limit(ctx)
	if err != nil || limit == 0 {
		return nil, g, err
	}
	var offered []lockedRow
	var failure error
	offer := func() (more bool) {
		var free []lockedRow
		var got locks.Grant
		free, got, failure = q.lockSome(ctx, offered, int(max(offset+limit-int64(len(rows)), 0)), limit < 0)
		g.Join(got)
		rows, offered = append(rows, free...), nil
		return failure == nil && (limit < 0 || int64(len(rows)) < offset+limit)
	}
	err = q.tx.each(ctx, q.portal, cmp.Or(q.portal.Plan.UnlimitedSQL, q.portal.Plan.SQL), func(values []types.Value) bool {
		offered = append(offered, q.row(values))
		return len(offered) < freeChunk || offer()
	})
	if err == nil && len(offered) > 0 {
		offer()
	}
	return rows[min(offset, int64(len(rows))):], g, cmp.Or(err, failure)
}

// lockSome locks as many free rows as wanted, or all, and returns them.
func (q *lockedQuery) lockSome(ctx context.Context, rows []lockedRow, want int, all bool) (free []lockedRow, g locks.Grant, err error) {
	r := locks.Request{Wait: locks.Skip, Want: min(want, len(rows)), Width: len(rows[0].items)}
	for _, row := range rows {
		if all || len(row.items) != r.Width {
			r.Want = 0
		}
		r.Items = append(r.Items, row.items...)
	}
	if g, err = q.tx.lockRows(ctx, r); err != nil {
		return nil, g, err
	}
	held := g.Held
	for _, row := range rows {
		if !slices.Contains(held[:len(row.items)], false) && (all || len(free) < want) {
			free = append(free, row)
		}
		held = held[len(row.items):]
	}
	return free, g, nil
}

// limit returns LIMIT, -1 for none, and OFFSET, where they are to count only rows that are free.
func (q *lockedQuery) limit(ctx context.Context) (limit, offset int64, err error) {
	if limit = -1; q.portal.Plan.LimitSQL != "" {
		err = q.tx.each(ctx, q.portal, q.portal.Plan.LimitSQL, func(row []types.Value) bool {
			if row[0].Kind == types.Int {
				limit = row[0].Int64()
			}
			offset = max(row[1].Int64(), 0)
			return false
		})
	}
	return limit, offset, err
}

// dropOthers gives up the locks after the first n that are not those of some rows.
func (q *lockedQuery) dropOthers(n int, rows []lockedRow) {
	kept := map[locks.Item]bool{}
	for _, row := range rows {
		for _, it := range row.items {
			kept[it] = true
		}
	}
	q.tx.locks.Drop(n, func(it locks.Item) bool { return it.Key.Scope == locks.OneRow && !kept[it] })
}

// keep answers the query. Should a fault take the locks, the log finds that the rows are not what the
// client was shown. At SERIALIZABLE no other row may have come, either.
func (q *lockedQuery) keep(ctx context.Context, rows []lockedRow, stale bool) error {
	t, p := q.tx, q.portal
	st := t.step(p, script.Check)
	for _, l := range p.Plan.Locks {
		if ids := rowIDs(rows, l); len(ids) > 0 {
			check := p.Plan.Validated(st.Number, l.Check, ids)
			check.Sets = len(ids)
			st.Operations, st.Tables = append(st.Operations, check), append(st.Tables, l.Relation)
		}
	}
	t.equipLog(st)
	if _, err := t.run(ctx, st, st.Operations); err != nil {
		return err
	}
	for i := range st.Operations {
		st.Operations[i].Returns = false // the log needs the digest only
	}
	t.push(st)
	if stale {
		if err := t.meetOthers(ctx); err != nil {
			return err
		}
	}
	if t.comparesReads() && p.Plan.UnlimitedSQL == "" && (len(rows) == 0 || p.Plan.KeySQL == "") {
		if err := q.keepWhole(ctx); err != nil {
			return err
		}
	}
	shown := raftlog.Rows{Columns: len(p.Plan.Result)}
	for _, row := range rows {
		shown.Append(row.values[:shown.Columns])
	}
	p.Rows = NewValueRows(shown)
	return nil
}

// keepWhole has COMMIT check the query as any other of a SERIALIZABLE transaction.
func (q *lockedQuery) keepWhole(ctx context.Context) (err error) {
	st := q.tx.step(q.portal, script.Check)
	if runsOnce(st.Plan) {
		q.tx.noteRead(st, nil)
	} else {
		_, err = q.tx.validate(ctx, st, q.portal)
	}
	q.tx.push(st)
	return err
}

// rowIDs are the distinct rowids that are locked for an entry of FROM, sorted.
func rowIDs(rows []lockedRow, lock plan.RowLock) (ids []types.Value) {
	for _, row := range rows {
		if v := row.values[lock.Column]; slices.Contains(row.items, locks.OnRow(lock.Relation, v.Int64(), locks.Mode(lock.Strength))) && !v.IsNull() {
			ids = append(ids, v)
		}
	}
	slices.SortFunc(ids, func(a, b types.Value) int { return cmp.Compare(a.Int64(), b.Int64()) })
	return slices.CompactFunc(ids, types.Value.Identical)
}
