package session

import (
	"cmp"
	"context"
	"slices"

	"polyreme/pgsql/effect"
	"polyreme/pgsql/plpgsql"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/txn"
)

// A FOR loop of PL/pgSQL fetches so many rows at first, and so many each time after that. (exec_for_query)
const (
	loopRowsFirst = 10
	loopRowsLater = 50
)

// loop is the query of a FOR loop or of a lazySet, which computes its rows as the loop fetches them. It is less than a cursor: it has no name,
// keeps no row that it has given, and ends before its function does. It implements plpgsql.Rest.
type loop struct {
	host    *functionHost
	portal  *portal         // Its Rows are nil when the query has ended.
	fetched [][]types.Value // The body has not seen these rows yet.
	ahead   rowQueue        // These rows were computed before the loop asked for them.
	failure error           // This came in the place of the row after those.
	step    int             // The next fetch takes so many rows.
	fragile bool            // See isFragile.
	running bool            // The query computes a row: we are in a function that it calls.
}

// beginLoop makes the rows of a running query those of a loop, which closes the portal.
func (h *functionHost) beginLoop(p *portal) (plpgsql.Rest, error) {
	l := &loop{host: h, portal: p, step: loopRowsFirst}
	if !h.calls.atomic || h.set != nil {
		l.step = 1
	}
	l.fragile = isFragile(p.Plan)
	running := 0
	for _, outer := range h.calls.loops {
		if outer.portal.Rows != nil {
			running++
		}
	}
	h.calls.loops = append(h.calls.loops, l)
	if h.lacksRoom(running) {
		if err := l.computeRest(); err != nil {
			l.Drop()
			return nil, err
		}
	}
	return l, nil
}

// Next implements plpgsql.Rest.
func (l *loop) Next() ([]types.Value, error) {
	if len(l.fetched) == 0 {
		if err := l.fetch(); err != nil || len(l.fetched) == 0 {
			return nil, txn.Failure(l.host.ctx, err)
		}
	}
	row := l.fetched[0]
	l.fetched = l.fetched[1:]
	return row, nil
}

// Drop implements plpgsql.Rest. Whoever is going through the loops of the session keeps the list as it was.
func (l *loop) Drop() {
	l.portal.Close()
	l.ahead.Drop()
	all := &l.host.calls.loops
	if at := slices.Index(*all, l); at >= 0 {
		*all = slices.Concat((*all)[:at], (*all)[at+1:])
	}
}

func (l *loop) calls() bool { return l.portal.Plan.Effects.Has(effect.Calls | effect.TakesAdvisory) }

// fetch takes the next rows, and fewer if they are large. The body sees none of them if one fails.
func (l *loop) fetch() error {
	wanted, room := l.step, l.host.rowsAheadBytes()
	if l.step == loopRowsFirst {
		l.step = loopRowsLater
	}
	take := func(row []types.Value) (more bool, err error) {
		l.fetched, room = append(l.fetched, row), room-types.Footprint(row)
		return len(l.fetched) < wanted && room > 0, nil
	}
	if l.portal.Rows != nil {
		return l.compute(wanted, take)
	}
	for {
		row, err := l.ahead.Next()
		if row == nil {
			return cmp.Or(err, l.failure)
		} else if more, _ := take(row); !more {
			return nil
		}
	}
}

// compute gives take rows of its own while it wants more, which are so many, or with 0 all.
func (l *loop) compute(wanted int, take func([]types.Value) (more bool, err error)) (err error) {
	h, p := l.host, l.portal
	rows, left := p.Rows, true
	txn.Watch(h.ctx, rows)
	txn.Want(rows, int64(wanted))
	h.calls.uses.beginRows(p)
	l.running = true
	for more := true; more && err == nil; {
		left, err = rows.Next()
		if h.warn(h.calls.reply); !left || err != nil {
			break
		}
		more, err = take(p.ownRow())
	}
	l.running = false
	h.calls.uses.end()
	txn.Unwatch(rows)
	if !left || err != nil {
		p.Close()
	}
	return err
}

// settle is computeRest for another statement than that of the loop.
func (l *loop) settle(ctx context.Context) error {
	if l.portal.Rows == nil || l.running {
		return nil
	} else if set := l.host.set; set != nil {
		return set.resume(ctx, l.computeRest)
	}
	return l.computeRest()
}

// computeRest computes the rest of the rows. An error waits for the fetch that reaches it, unless it has left a function half done.
func (l *loop) computeRest() error {
	l.ahead = rowQueue{space: l.host.client.Space(), room: l.host.Room()}
	l.failure = l.compute(0, func(row []types.Value) (bool, error) { return true, l.ahead.add(row) })
	if l.host.ctx.Err() != nil || l.calls() {
		return l.failure
	}
	return nil
}

// settle has the fragile cursors and loops compute the rest of their rows, since a statement begins.
func (s *Session) settle(ctx context.Context) error {
	for _, l := range s.calls.loops {
		if l.fragile {
			if err := l.settle(ctx); err != nil {
				return err
			}
		}
	}
	return s.cursors.settle(ctx, func(c *cursor) bool { return c.fragile })
}

// holdLoops computes the rest of the rows of all loops, which outlive the transaction that is about to end. (HoldPinnedPortals)
func (s *Session) holdLoops(ctx context.Context) error {
	for _, l := range s.calls.loops {
		if err := cmp.Or(l.settle(ctx), l.failure); err != nil {
			return err
		}
	}
	for _, c := range s.calls.pinned {
		txn.Want(c.rest, 0)
		if err := cmp.Or(c.compute(ctx, 0, allRows), c.failure); err != nil {
			return err
		}
	}
	return nil
}

// Pin implements plpgsql.Host.
func (h *functionHost) Pin(name string) (unpin func()) {
	c, all := h.cursors[name], &h.calls.pinned
	*all = append(*all, c)
	return func() {
		if *all = slices.Delete(*all, len(*all)-1, len(*all)); h.cursors[name] == c {
			h.cursors.close(name)
		}
	}
}

// checkNotPinned refuses to close the cursor that a loop runs over.
func (s *Session) checkNotPinned(name string) error {
	if slices.Contains(s.calls.pinned, s.cursors[name]) {
		return pgerr.New(pgerr.InvalidCursorState, "cannot drop pinned portal \"%s\"", name)
	}
	return nil
}
