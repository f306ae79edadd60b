package cluster

import (
	"cmp"
	"context"
	"time"

	"github.com/hashicorp/raft"
)

// Replacing a dead voter
//
// A spare is a non-voter that offers to take the place of a voter which has not answered the leader for some time
// (Config.ReplaceAfter). When it keeps up, the leader changes the configuration three times:
//
//	mark      the spare is noted as the successor, so that a later leader takes the other steps
//	remove    the dead voter goes, if a majority of the others works
//	promote   the spare gets a vote, as any node does that has joined
//
// The dead one goes first. Else three voters would become four, of which only three run and all three are needed: a
// spare that failed then would stop the cluster. In this order the cluster never needs a node that it did not need before.

// vacate makes room for a spare that keeps up, and tells whether it is to get a vote now.
func (n *Node) vacate(ctx context.Context, spare raft.Server, after time.Duration) bool {
	if n.isDue(spare) {
		return true
	}
	dead, silent := n.longestDead(after, memberOf(spare).witness)
	if err := n.markSuccessor(ctx, string(spare.ID), dead); err != nil || dead == "" {
		return false
	}
	name := n.called(dead)
	removed, err := n.remove(ctx, dead)
	if !removed {
		n.log.Debug("dead voter not replaced yet", "node", dead, "err", err)
		return false
	}
	n.stats.Replacements.Add(1)
	n.log.Warn("dead voter removed: a spare takes its place", "node", name, "silent", silent.Round(time.Second), "spare", n.called(string(spare.ID)))
	return true
}

// isDue tells whether the voter has gone whose place a spare is to take.
func (n *Node) isDue(spare raft.Server) bool {
	succeeds := memberOf(spare).succeeds
	_, there := n.server(succeeds)
	return succeeds != "" && !there
}

// longestDead returns the voter that has been silent for longest, if that is long enough; else "". A spare that has died
// before it got the vote that was due counts as one. A witness replaces witnesses only, and a node with data its like.
func (n *Node) longestDead(atLeast time.Duration, witness bool) (id string, longest time.Duration) {
	for _, s := range n.Servers() {
		replaceable := memberOf(s).witness == witness && (s.Suffrage == raft.Voter || n.isDue(s))
		if silent := n.leadership.contacts.silentFor(s.ID); replaceable && silent >= max(atLeast, longest) {
			id, longest = string(s.ID), silent
		}
	}
	return id, longest
}

// markSuccessor makes a spare the only successor of a voter, or of nobody for "".
func (n *Node) markSuccessor(ctx context.Context, spare, dead string) (err error) {
	for _, s := range n.Servers() {
		if dead != "" && string(s.ID) != spare && memberOf(s).succeeds == dead {
			err = cmp.Or(err, n.amend(ctx, string(s.ID), func(m *member) { m.succeeds = "" }))
		}
	}
	if err != nil {
		return err
	}
	return n.amend(ctx, spare, func(m *member) { m.succeeds = dead })
}
