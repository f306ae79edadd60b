package xactid

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"polyreme/sqlfsm"
	"polyreme/sqlfsm/xacts"
)

// silentLimit is for how long the leader asks a node in vain before it aborts the transactions of that node.
const silentLimit = 5 * time.Second

// askedMax bounds the ids of one question, and of one entry.
const askedMax = 4096

// sweeper is what one call of Tend leaves for the next.
type sweeper struct {
	// seen is the end of the ids that had been drawn.
	seen int64
	// silent has the time since which each node has not answered.
	silent map[string]time.Time
}

// Tend aborts the ids that no transaction has any more. One goroutine calls it, about once in a second.
func (x *IDs) Tend(ctx context.Context) {
	x.tendRanges(ctx)
	lasting, silent, leader := x.lasting(ctx), map[string]time.Time{}, x.config.Leader()
	for _, node := range slices.Sorted(maps.Keys(lasting)) {
		for ids := range slices.Chunk(lasting[node], askedMax) {
			limited, done := context.WithTimeout(ctx, settleLimit)
			switch {
			case leader == "":
			case node == x.config.Node:
				x.abort(ctx, slices.DeleteFunc(ids, func(id int64) bool { return x.State(id) != Ended }))
			case leader == x.config.Node:
				x.abort(ctx, x.endedAt(limited, node, ids, silent))
			default: // The leader tends only the databases that it has open.
				x.config.Urge(limited, leader, 0)
			}
			done()
		}
	}
	x.silent = silent
}

// lasting returns the ids that have been running since the last call and are not prepared, by their nodes. After a failure it returns none.
func (x *IDs) lasting(ctx context.Context) map[string][]int64 {
	if !x.config.Store.AnyRunningXact() {
		return nil
	}
	ctx, done := context.WithTimeout(ctx, readerLimit)
	defer done()
	reader, err := x.config.Store.Reader(ctx)
	if err != nil {
		return nil
	}
	defer reader.Release()
	s, err := xacts.SnapshotOf(reader.Conn)
	if err != nil {
		return nil
	}
	byNode, prepared := map[string][]int64{}, x.config.Store.Prepared()
	for _, r := range s.Running {
		if r.ID < x.seen && !slices.ContainsFunc(prepared, func(p *sqlfsm.Prepared) bool { return p.Xact == r.ID }) {
			byNode[r.Node] = append(byNode[r.Node], r.ID)
		}
	}
	x.seen = s.Max
	return byNode
}

// endedAt returns those of some ids that another node has lost. It notes in silent if that node does not answer.
func (x *IDs) endedAt(ctx context.Context, node string, ids []int64, silent map[string]time.Time) (ended []int64) {
	since := cmp.Or(x.silent[node], x.config.Now())
	states, err := x.config.Ask(ctx, node, ids...)
	if err != nil {
		silent[node] = since
		if x.config.Now().Sub(since) < silentLimit {
			return nil
		}
		x.config.Logger.Info("node does not answer: its transactions with ids are aborted", "node", node, "transactions", len(ids), "err", err)
		return ids
	}
	for i, state := range states {
		if state == Ended {
			ended = append(ended, ids[i])
		}
	}
	return ended
}
