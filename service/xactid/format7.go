package xactid

import (
	"context"
	"maps"
	"slices"
	"time"

	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/xacts"
)

// Ids while nodes of release 0.3 are members
//
// Each node gives out ids from a range. A snapshot shows all of these as in progress, and programs wait for the lowest
// of them to rise. So a node that has shown a snapshot urges the nodes in it to give up their ranges, and to tell the log which ids are really open.

// rangeUse is how long ids of a range are given out. That is much less than xacts.RangeLife.
const rangeUse = 10 * time.Minute

// ranges is the state for that. The mutex of IDs guards it.
type ranges struct {
	drawing   chan struct{}    // held (one token) while a range is drawn
	next, end int64            // what is left of the range
	left      int64            // the end of the ranges so far
	until     time.Time        // when the range is given up
	urged     map[string]int64 // the nodes that are to settle their ids, and below which
}

// take gives out an id of the range, 0 when none is left. The id is open until
// Release.
func (x *IDs) take(now time.Time) int64 {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.next == x.end || now.After(x.until) {
		x.end = x.next
		return 0
	}
	id := x.next
	x.next++
	x.open[id] = struct{}{}
	return id
}

// refill begins a range.
func (x *IDs) refill(first int64, until time.Time) {
	x.mu.Lock()
	x.next, x.end, x.until = first, first+xacts.RangeSize, until
	x.left = x.end
	x.mu.Unlock()
}

// drawRange draws the next range through the log. Of those who want one at the
// same time the first does.
func (x *IDs) drawRange(ctx context.Context, limit time.Duration) error {
	select {
	case x.drawing <- struct{}{}:
		defer func() { <-x.drawing }()
	default:
		select {
		case x.drawing <- struct{}{}:
			<-x.drawing
			return nil
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	now := x.config.Now()
	result, err := x.control(ctx, limit, raftlog.OpDrawXacts, x.leaveRange(true, 0)...)
	if result.Status == raftlog.SchemaChanged { // The format has been raised.
		return x.catchUp(ctx)
	} else if err != nil {
		return err
	}
	x.refill(int64(result.Number), now.Add(rangeUse))
	return nil
}

// Noticed says that a client has been shown a snapshot.
func (x *IDs) Noticed(s xacts.Snapshot) {
	if len(s.Running) == 0 || x.config.Store.AnyRunningXact() {
		return
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, r := range s.Running {
		x.urged[r.Node] = max(x.urged[r.Node], s.Max)
	}
}

// SettleSoon has the next Tend settle this node's ids below one.
func (x *IDs) SettleSoon(below int64) {
	x.Noticed(xacts.Snapshot{Max: below, Running: []xacts.Running{{Node: x.config.Node}}})
}

// tendRanges does what has become due since its last call. What fails becomes due again with the next snapshot.
func (x *IDs) tendRanges(ctx context.Context) {
	x.mu.Lock()
	urged := maps.Clone(x.urged)
	clear(x.urged)
	if x.counted() {
		x.end = x.next
	}
	x.mu.Unlock()
	for node, below := range urged {
		limited, done := context.WithTimeout(ctx, settleLimit)
		if node == x.config.Node {
			x.settle(limited, below)
		} else {
			x.config.Urge(limited, node, below)
		}
		done()
	}
}

func (x *IDs) settle(ctx context.Context, below int64) {
	select {
	case x.drawing <- struct{}{}:
		params := x.leaveRange(false, below)
		<-x.drawing
		_, _ = x.control(ctx, settleLimit, raftlog.OpDrawXacts, params...)
	default: // A draw settles the earlier ranges by itself.
	}
}

// leaveRange gives up what is left of the range, and returns the parameters of the OpDrawXacts that says so. The caller holds the token of
// drawing, so no range that has been drawn so far will be used any more. The ids below a given one have all been drawn.
func (x *IDs) leaveRange(draws bool, below int64) []types.Value {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.end, x.left = x.next, max(x.left, below)
	return xacts.Settlement{Node: x.config.Node, Draws: draws, Below: x.left, Open: slices.Sorted(maps.Keys(x.open))}.Params()
}
