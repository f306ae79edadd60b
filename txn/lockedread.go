package txn

import (
	"context"
	"errors"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/txn/resultset"
)

var strengths = [...]string{
	ast.ForKeyShare: "FOR KEY SHARE", ast.ForShare: "FOR SHARE", ast.ForNoKeyUpdate: "FOR NO KEY UPDATE", ast.ForUpdate: "FOR UPDATE",
}

// lockedQuery is a query with FOR UPDATE or its kin.
type lockedQuery struct {
	*Transaction
	*Portal
}

// readLocked runs such a query: it claims the rows, waits for those that others have, and
// sees them as they are then.
func (t *Transaction) readLocked(ctx context.Context, p *Portal) error {
	if t.ReadOnly && !p.Plan.Temporary {
		return t.CheckWritable("SELECT " + strengths[p.Plan.Locks[0].Strength])
	}
	if err := t.stateFor(ctx, p); err != nil {
		return err
	}
	q := lockedQuery{t, p}
	for range queueRounds {
		rows, again, err := q.claimRows(ctx)
		if err != nil {
			return err
		}
		if !again {
			return q.keep(ctx, rows)
		}
		if err := t.freshPlan(ctx, p); err != nil {
			return err
		}
	}
	return errChangedTooOften
}

// lockedRow is a row of the result and what it claims.
type lockedRow struct {
	values []types.Value
	items  []locks.Item
}

// claimRows runs the query and claims the rows; again tells that it has to run
// once more.
func (q *lockedQuery) claimRows(ctx context.Context) (rows []lockedRow, again bool, err error) {
	if slices.ContainsFunc(q.Plan.Locks, func(l plan.RowLock) bool { return l.Wait == ast.LockWaitSkip }) {
		return q.claimFree(ctx)
	}
	wait := locks.Block
	if slices.ContainsFunc(q.Plan.Locks, func(l plan.RowLock) bool { return l.Wait == ast.LockWaitError }) {
		wait = locks.Fail
	}
	all, err := q.lockableRows(ctx, q.Plan.SQL)
	if err != nil {
		return nil, false, err
	}
	items := q.tables(locks.RowShare)
	for _, row := range all {
		items = append(items, row.items...)
	}
	if len(items) > locks.ItemsMax {
		items = q.tables(locks.Exclusive) // too many rows: the whole table
	}
	g, err := q.claims.take(ctx, locks.Claim{Items: items, Wait: wait})
	if err != nil {
		return nil, false, err
	}
	again, err = q.catchLocks(ctx, g)
	return all, again, err
}

// freeChunk is how many rows are offered at once where some may be locked.
const freeChunk = 32

// claimFree is claimRows for SKIP LOCKED: rows that others have do not count, and
// no more rows are read and claimed than LIMIT and OFFSET ask for.
func (q *lockedQuery) claimFree(ctx context.Context) (rows []lockedRow, again bool, err error) {
	limit, offset, sql := int64(-1), int64(0), q.Plan.SQL
	if q.Plan.UnlimitedSQL != "" {
		sql = q.Plan.UnlimitedSQL
		if limit, offset, err = q.limitOf(ctx); err != nil {
			return nil, false, err
		}
	}
	running, err := q.look(ctx, q.Portal, sql)
	if err != nil {
		return nil, false, err
	}
	defer running.Close()
	running.Watch(ctx)
	defer running.Unwatch()
	var newest locks.Grant
	for limit < 0 || int64(len(rows)) < offset+limit {
		offered, err := q.next(running, freeChunk)
		if err != nil {
			return nil, false, q.workspaceFailed(ctx, err)
		}
		if len(offered) == 0 {
			break
		}
		want := 0
		if limit >= 0 {
			want = int(offset+limit) - len(rows)
		}
		free, g, err := q.claimSome(ctx, offered, want)
		if err != nil {
			return nil, false, err
		}
		newest.AsNewAs, newest.Unlocked = max(newest.AsNewAs, g.AsNewAs), max(newest.Unlocked, g.Unlocked)
		rows = append(rows, free...)
	}
	running.Close()
	again, err = q.catchLocks(ctx, newest)
	return rows[min(offset, int64(len(rows))):], again, err
}

// next reads up to so many rows.
func (q *lockedQuery) next(from *resultset.Query, most int) (rows []lockedRow, err error) {
	for range most {
		more, err := from.Next()
		if err != nil || !more {
			return rows, err
		}
		values := make([]types.Value, len(q.Plan.Result)+len(q.Plan.Locks))
		for i := range values {
			values[i] = from.Column(i).Clone()
		}
		rows = append(rows, q.row(values))
	}
	return rows, nil
}

// claimSome claims rows that are free, as many as wanted (0: all), and returns them.
func (q *lockedQuery) claimSome(ctx context.Context, rows []lockedRow, want int) ([]lockedRow, locks.Grant, error) {
	c := locks.Claim{Wait: locks.Skip, Want: want, Width: len(rows[0].items)}
	for _, row := range rows {
		if len(row.items) != c.Width {
			c.Want = 0 // the empty side of an outer join has nothing to claim
		}
		c.Items = append(c.Items, row.items...)
	}
	g, err := q.claims.take(ctx, c)
	if err != nil || len(g.Held) != len(c.Items) {
		return nil, g, err
	}
	var free []lockedRow
	at := 0
	for _, row := range rows {
		held := g.Held[at : at+len(row.items)]
		at += len(row.items)
		if !slices.Contains(held, false) && (want == 0 || len(free) < want) {
			free = append(free, row)
		}
	}
	return free, g, nil
}

// lockableRows runs the query in the workspace.
func (q *lockedQuery) lockableRows(ctx context.Context, sql string) ([]lockedRow, error) {
	result, err := q.peek(ctx, sql)
	if err != nil {
		return nil, err
	}
	var rows []lockedRow
	from := NewValueRows(result.Rows)
	for {
		more, err := from.Next()
		if err != nil || !more {
			return rows, err
		}
		rows = append(rows, q.row(slices.Clone(from.Row())))
	}
}

// row finds what a row claims.
func (q *lockedQuery) row(values []types.Value) lockedRow {
	row := lockedRow{values: values}
	for _, l := range q.Plan.Locks {
		if v := values[l.Column]; v.Kind == types.Int { // NULL: the empty side of an outer join
			row.items = append(row.items, locks.Item{
				Key: locks.Key{Relation: l.Relation, Row: v.Int64()}, Mode: locks.Mode(l.Strength),
			})
		}
	}
	return row
}

// peek runs a query of p in the workspace without adding it to the block.
func (q *lockedQuery) peek(ctx context.Context, sql string) (raftlog.StatementResult, error) {
	running := []raftlog.Operation{q.Plan.Validated(q.script.Number, sql, q.Params)}
	return q.run(ctx, q.environment(q.Plan), running)
}

func (q *lockedQuery) limitOf(ctx context.Context) (limit, offset int64, err error) {
	result, err := q.peek(ctx, q.Plan.LimitSQL)
	if err != nil {
		return 0, 0, err
	}
	row := NewValueRows(result.Rows)
	if more, err := row.Next(); err != nil || !more || len(row.Row()) != 2 {
		return 0, 0, errors.Join(err, pgerr.New(pgerr.InternalError, "LIMIT has no value"))
	}
	limit, offset = -1, 0
	if v := row.Column(0); v.Kind == types.Int {
		limit = v.Int64()
	}
	if v := row.Column(1); v.Kind == types.Int {
		offset = max(v.Int64(), 0)
	}
	return limit, offset, nil
}

// tables claims the tables of the query's rows as a whole.
func (q *lockedQuery) tables(m locks.Mode) []locks.Item {
	items := make([]locks.Item, 0, len(q.Plan.Locks))
	for _, l := range q.Plan.Locks {
		items = append(items, locks.Item{Key: locks.Key{Relation: l.Relation, Whole: true}, Mode: m})
	}
	return items
}

// keep answers the query, and has the log check at COMMIT that the rows
// are still what the client was shown: those rows, and at SERIALIZABLE the whole query, so that
// no other has come.
func (q *lockedQuery) keep(ctx context.Context, rows []lockedRow) error {
	statement := q.script.Number
	var checks []raftlog.Operation
	if q.comparesReads() && q.Plan.UnlimitedSQL == "" {
		checks = append(checks, q.Plan.Validated(statement, q.Plan.SQL, q.Params))
	} else {
		for _, l := range q.Plan.Locks {
			if ids := q.rowIDs(rows, l); len(ids) > 0 {
				check := q.Plan.Validated(statement, l.Check, ids)
				check.Sets = len(ids)
				checks = append(checks, check)
			}
		}
	}
	for i := range checks {
		if _, err := q.run(ctx, q.environment(q.Plan), checks[i:i+1]); err != nil {
			return err
		}
		checks[i].Returns = false // the log needs the digest only
	}
	q.note(q.Portal).Operations = checks
	if err := q.meetOthers(ctx); err != nil {
		return err
	}
	shown := raftlog.Rows{Columns: len(q.Plan.Result)}
	for _, row := range rows {
		shown.Append(row.values[:shown.Columns])
	}
	q.Rows = NewValueRows(shown)
	return nil
}

// rowIDs are the distinct rowids that are locked, sorted. What the transaction has inserted itself
// is nobody else's, and may have another rowid at the log.
func (q *lockedQuery) rowIDs(rows []lockedRow, lock plan.RowLock) []types.Value {
	var ids []int64
	for _, row := range rows {
		if v := row.values[lock.Column]; v.Kind == types.Int && !q.place.workspace.Numbers(lock.Relation, v.Int64()) {
			ids = append(ids, v.Int64())
		}
	}
	slices.Sort(ids)
	ids = slices.Compact(ids)
	out := make([]types.Value, len(ids))
	for i, id := range ids {
		out[i] = types.IntValue(id)
	}
	return out
}
