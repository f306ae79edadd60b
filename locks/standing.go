package locks

import (
	"context"
	"slices"

	"polyreme/raftlog"
)

// Nodes that have lost their locks
//
// The leader grants to others what a silent node may hold, or may take through a gate that it believes open. When that
// node is back its entries must not overtake those others, who would get 40001 for a fault that is not theirs. So before
// the leader goes on without a node it marks it in the log (raftlog.NodeMark), and each entry has the condition that its
// node was not marked after it last heard from the leader. The node hears from it again only when it has handed in all
// its locks, and is then told which transactions have lost theirs. These hand in nothing later and get no more locks: a
// transaction that cannot commit must not cost another one a deadlock. Until it is known which they are, no request of the
// node is served.

// lostMax bounds the owners that a node is told of. The conditions on their rows refuse any others.
const lostMax = 1 << 12

// standing is what the leader knows of the locks of a node.
type standing struct {
	silent bool
	since  raftlog.Index // after which entry others may have had them, if it is silent
	lost   []uint64      // gateList.lost, until the node is told
}

// admits returns Granted if the requests of an owner are served, Lost if it has lost locks, and Abandoned while that is not
// known. A request that has set out before its node was told may come long after that.
func (l *leader) admits(o Owner) Outcome {
	l.mu.Lock()
	defer l.mu.Unlock()
	_, lost := l.losers.values[o]
	switch {
	case !lost && !l.nodes[nodeOf(o.Node)].silent:
		return Granted
	case lost:
		return Lost
	}
	return Abandoned
}

// hasLost tells whether others have got a lock of an owner of this node.
func (c *Client) hasLost(o Owner) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	h := c.holders[o.ID]
	return h != nil && h.lost
}

// Standing returns the condition for an entry that relies on the locks of the Holder. kept is false if others have
// got one of them.
func (h *Holder) Standing() (condition raftlog.Condition, kept bool) {
	c := h.client
	c.mu.Lock()
	defer c.mu.Unlock()
	return raftlog.Condition{Relation: raftlog.NodeMark(c.peers.ID()), Index: c.standing}, !h.lost
}

// Rejoin is for a node whose entry the log has refused for that condition. It hands in all locks of the node.
func (c *Client) Rejoin(ctx context.Context) {
	ctx, done := context.WithTimeout(ctx, 2*silentLimit)
	defer done()
	if _, err := c.callLeader(ctx, &message{op: opHello, owner: Owner{Node: c.run}}); err != nil {
		pause(ctx, retryPause)
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.informed = true
}

// followStanding takes from a list what it says about this node. The mutex is held.
func (c *Client) followStanding(list *gateList) {
	for _, id := range list.lost {
		if h := c.holders[id]; h != nil {
			h.lost = true
		}
	}
	c.standing = max(c.standing, list.standing)
}

// giveUp makes nodes silent, and marks those that were not. It is the leader's turn.
func (l *leader) giveUp(ids ...string) {
	var marks []uint32
	l.mu.Lock()
	for _, id := range ids {
		if !l.nodes[id].silent {
			l.nodes[id], marks = standing{silent: true, since: l.client.peers.AppliedIndex()}, append(marks, raftlog.NodeMark(id))
		}
	}
	l.mu.Unlock()
	if marks != nil {
		// Where that fails the leader is about to be another.
		_, _, _ = l.client.peers.ProposeWithin(l.lasts, raftlog.Marking(marks), silentLimit)
	}
}

// dispossess frees the locks of a run of a node that is gone. It is the leader's turn.
func (l *leader) dispossess(run string) {
	l.giveUp(nodeOf(run))
	index := l.client.peers.AppliedIndex()
	l.table.ReleaseAll(func(o Owner) bool { return o.Node == run }, index)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.nodes[nodeOf(run)] = standing{silent: true, since: index}
}

// Readopt is Adopt for a node that was silent since an entry. It leaves out the owners of whose locks others have got one,
// ends their waits, and returns them.
func (t *Table) Readopt(list []Held, since raftlog.Index) (lost []uint64) {
	contested := map[Owner]bool{}
	t.mu.Lock()
	for _, h := range list {
		if !contested[h.Owner] && (t.contests(t.owners[h.Owner], h.Item) || t.overtaken(t.owners[h.Owner], h.Item, since)) {
			contested[h.Owner], lost = true, append(lost, h.Owner.ID)
			if o := t.owners[h.Owner]; o != nil {
				t.abandon(o)
			}
		}
	}
	t.mu.Unlock()
	t.Adopt(slices.DeleteFunc(list, func(h Held) bool { return contested[h.Owner] }))
	return lost[:min(len(lost), lostMax)]
}

// contests tells whether others than an owner, which may be nil, hold what excludes a lock that it relies on.
func (t *Table) contests(o *owner, it Item) bool {
	if it.Key.ofRows() {
		if _, found := t.detour(o, it); found || t.contests(o, OnAllRows(it.Key.Relation, it.Mode.intention())) {
			return true
		}
	}
	l := t.find(it.Key)
	return l != nil && it.Mode != Landing && it.Mode != Committing && it.Mode != Changed && l.heldByOthers(o)&conflicts[it.Mode] != 0
}

// overtaken tells whether others have committed, after an entry, under what excludes an owner's strong lock of a table. The
// name may be another table's now, which the owner would lock piecemeal.
func (t *Table) overtaken(o *owner, it Item, since raftlog.Index) bool {
	if _, weak := it.gate(); weak || it.Key.Scope != WholeTable || o != nil && o.holds[it.Key] != nil {
		return false
	}
	var g Grant
	t.history.tell(it, &g)
	return g.committed > since
}
