package xactid

import (
	"context"
	"maps"
	"slices"
	"time"

	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
)

// A snapshot shows all ids as in progress that a node has drawn and might still use (sqlfsm/xactsnapshot.go). Programs wait for the lowest
// of them to rise. So a node that has shown a snapshot urges the nodes in it to give up their ranges, and to tell the log which ids are really open.

// settleLimit bounds the work of Tend.
const settleLimit = time.Second

// Noticed says that a client has been shown a snapshot.
func (x *IDs) Noticed(s sqlfsm.XactSnapshot) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, node := range s.Nodes {
		x.urged[node] = max(x.urged[node], s.Max)
	}
}

// SettleSoon has the next Tend settle this node's ids below one.
func (x *IDs) SettleSoon(below int64) {
	x.Noticed(sqlfsm.XactSnapshot{Max: below, Nodes: []string{x.config.Node}})
}

// Tend does what has become due since its last call. What fails becomes due again with the next snapshot.
func (x *IDs) Tend(ctx context.Context) {
	x.mu.Lock()
	urged := maps.Clone(x.urged)
	clear(x.urged)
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
	return sqlfsm.Settlement{Node: x.config.Node, Draws: draws, Below: x.left, Open: slices.Sorted(maps.Keys(x.open))}.Params()
}
