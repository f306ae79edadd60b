package txn

import (
	"context"
	"errors"
	"slices"

	"polyreme/locks"
	"polyreme/raftlog"
)

// An UPDATE that has to wait for a key
//
// PostgreSQL locks a row, then its new keys, and only then the next row. Here a batch of rows is locked in one message, and their keys in a second
// one. To wait for a key with the locks of later rows could close a circle that PostgreSQL does not have. So a statement that has had no effect yet
// gives up these rows, waits, and runs again on the state that it began with. Any other statement pays with more messages: it locks its
// first rows and their keys in turn (rowlocks.Stride).

// errLockedAhead ends the run of an UPDATE that has given up rows, after its wait.
var errLockedAhead = errors.New("the statement has given up the locks of its later rows")

// lockedAhead lets an UPDATE give up rows, until that UPDATE stores its first one.
type lockedAhead struct {
	before int // how many locks the transaction had before the statement
}

// runUpdate runs an UPDATE of several keys, and again each time that it has given up rows.
func (t *Transaction) runUpdate(ctx context.Context, p *Portal) (raftlog.StatementResult, error) {
	first, reads, ahead := t.state, len(t.reads.list), &lockedAhead{len(t.locks.Items())}
	first.users++
	defer first.release()
	for range retriesMax {
		t.ahead = ahead
		result, err := t.runModify(ctx, p)
		if t.ahead = nil; !errors.Is(err, errLockedAhead) {
			return result, err
		}
		if t.reads.cut(reads); !t.oneSnapshot() {
			t.dropState()
			t.state = first
			first.users++
		}
	}
	return t.runModify(ctx, p)
}

// lock asks for the locks of the first batch, which come in PostgreSQL's order.
func (a *lockedAhead) lock(ctx context.Context, h *writerHost, items []locks.Item) (locks.Grant, error) {
	g, err := h.lock(ctx, locks.Request{Items: items, Wait: locks.Fail})
	if g.Outcome != locks.Busy {
		return g, err
	}
	held, due := h.tx.locks, items[:slices.Index(items, g.Missed)+1]
	isDue := make(map[locks.Key]bool, len(due))
	for _, it := range due {
		isDue[it.Key] = true
	}
	isLater := func(it locks.Item) bool {
		return it.Key.Scope == locks.OneRow && it.Key.Relation == h.portal.Plan.Target && !isDue[it.Key]
	}
	if !slices.ContainsFunc(held.Items()[a.before:], isLater) {
		return h.lock(ctx, locks.Request{Items: items})
	}
	held.Drop(a.before, isLater)
	if g, err = h.lock(ctx, locks.Request{Items: due}); err != nil {
		return g, err
	}
	return g, errLockedAhead
}
