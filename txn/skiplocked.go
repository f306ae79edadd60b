package txn

import (
	"cmp"
	"context"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
	"polyreme/txn/rowlocks"
)

// SKIP LOCKED
//
// The outermost query offers the leader its rows in chunks, and takes the free ones. A sub-query runs to its end
// first. If others have a row that it came to, the query runs again without that one.

const (
	// freeChunk is how many rows the outermost query offers at once.
	freeChunk = 32
	// skipChunk is how many rows of sub-queries one request has at most.
	skipChunk = 1024
)

// runSkipping runs a query whose own rows do not count if others have them. No more rows are read and locked
// than LIMIT and OFFSET ask for.
func (q *lockedQuery) runSkipping(ctx context.Context, sql string) (g locks.Grant, err error) {
	var offered [][]types.Value
	var failure error
	offer := func() (more bool) {
		var got locks.Grant
		got, failure = q.takeFree(ctx, offered)
		g.Join(got)
		offered = nil
		return failure == nil && q.wanted() != 0
	}
	err = q.each(ctx, sql, func(row []types.Value) bool {
		offered = append(offered, row)
		return len(offered) < freeChunk || offer()
	})
	if err == nil && len(offered) > 0 {
		offer()
	}
	return g, cmp.Or(err, failure)
}

// takeFree locks and takes as many free rows as are wanted.
func (q *lockedQuery) takeFree(ctx context.Context, rows [][]types.Value) (locks.Grant, error) {
	r, widths := locks.Request{Wait: locks.Skip, Want: int(min(q.wanted(), int64(len(rows))))}, make([]int, len(rows))
	for i, row := range rows {
		items := q.items(skipped(rowlocks.RowsOf(q.portal.Plan, row)))
		if widths[i], r.Items = len(items), append(r.Items, items...); r.Want < 0 || widths[i] != widths[0] {
			r.Want = 0
		}
	}
	r.Width = widths[0]
	g, err := q.tx.lockRows(ctx, r)
	for i, held := 0, g.Held; err == nil && i < len(rows); i, held = i+1, held[widths[i]:] {
		if !slices.Contains(held[:widths[i]], false) && q.wanted() != 0 {
			q.take(rows[i])
		}
	}
	return g, err
}

// skipped returns the rows with SKIP LOCKED.
func skipped(rows []rowlocks.Row) []rowlocks.Row {
	return slices.DeleteFunc(slices.Clone(rows), func(c rowlocks.Row) bool { return c.Wait != ast.LockWaitSkip })
}

// trySkipped takes the locks that sub-queries with SKIP LOCKED want, and tells whether it got all. Those that
// others have are left out of the next run.
func (q *lockedQuery) trySkipped(ctx context.Context) (g locks.Grant, all bool, err error) {
	t := q.tx
	var missed []locks.Item
	for some := range slices.Chunk(slices.DeleteFunc(q.items(skipped(q.Noted)), t.locks.Covers), skipChunk) {
		got, err := t.lockRows(ctx, locks.Request{Items: some, Wait: locks.Skip})
		if g.Join(got); err != nil {
			return g, false, err
		}
		for i, it := range some {
			if !got.Held[i] {
				q.Skip(it.Key)
				missed = append(missed, it)
			}
		}
	}
	if missed == nil {
		return g, true, nil
	}
	// The next ones in the queue are likely to be taken, too. Without the list it finds them one after the other.
	list, _ := t.node.Locks.Queued(ctx)
	for _, h := range list {
		if key := h.Item.Key; key.Relation == missed[0].Key.Relation && h.Granted && h.Owner.PID() != t.pid && h.Item.Mode.Excludes(missed[0].Mode) {
			q.Skip(key)
		}
	}
	return g, false, nil
}
