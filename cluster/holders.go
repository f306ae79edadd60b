package cluster

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
)

// holderLooks is how often, within Timing.HolderSilence, the leader asks the nodes
// whose clients hold advisory locks for a sign of life.
const holderLooks = 10

// holders are the nodes whose clients hold advisory locks, as the leader knows them.
type holders struct {
	node  *Node
	heard map[string]time.Time // when each answered last
	ended map[string]bool      // which were not running at the last look
}

// watch releases the advisory locks of nodes that are dead or cut off: after one look more where the
// process is known to have ended, and else after Timing.HolderSilence. A node that only
// seemed dead learns of it from the log, and ends the sessions that had the locks.
func (h *holders) watch(ctx context.Context) {
	n := h.node
	if n.cfg.Holders == nil {
		return
	}
	looked, pause := time.Now(), n.cfg.Timing.HolderSilence/holderLooks
	for sleep(ctx, pause) {
		if time.Since(looked) > pause+2*infoTimeout {
			clear(h.heard) // this node itself stood still: the silence may be its own
		}
		looked = time.Now()
		h.hear(ctx)
		for id, last := range h.heard {
			if silent := time.Since(last); (silent >= n.cfg.Timing.HolderSilence || h.ended[id] && silent >= pause) && ctx.Err() == nil {
				h.end(id, silent)
			}
		}
	}
}

// hear brings heard up to date. A node that is new in it has answered now.
func (h *holders) hear(ctx context.Context) {
	n := h.node
	hold := map[string]bool{}
	for _, id := range n.cfg.Holders() {
		if id == n.cfg.ID {
			continue
		}
		hold[id] = true
		if h.heard[id].IsZero() {
			h.heard[id] = time.Now()
		}
	}
	for id := range h.heard {
		if !hold[id] {
			delete(h.heard, id)
		}
	}
	h.ended = map[string]bool{}
	var mu sync.Mutex // guards heard and ended
	var asked sync.WaitGroup
	for _, s := range n.Servers() {
		id := string(s.ID)
		if !hold[id] {
			continue
		}
		asked.Go(func() {
			answers, err := n.answers(ctx, s)
			mu.Lock()
			defer mu.Unlock()
			if h.ended[id] = notRunning(err); answers {
				h.heard[id] = time.Now()
			}
		})
	}
	asked.Wait()
}

// answers tells whether a member says anything, be it that it has no time.
func (n *Node) answers(ctx context.Context, s raft.Server) (bool, error) {
	i, err := n.infoOf(ctx, s)
	var refused *pgerr.Error
	return err == nil && i.ID == string(s.ID) || errors.As(err, &refused), err
}

// end releases the advisory locks of a node.
func (h *holders) end(id string, silent time.Duration) {
	n := h.node
	a := raftlog.Advisory{Action: raftlog.AdvisoryEnd, Holder: raftlog.AdvisoryHolder{Node: id}}
	op := a.Operation()
	if err := n.controlAll(op.Kind, op.Params...); err != nil {
		n.log.Debug("advisory locks of a silent node not released", "node", id, "err", err)
		return
	}
	n.log.Warn("advisory locks of a silent node released", "node", id, "silent", silent)
}
