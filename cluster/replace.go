package cluster

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net"
	"time"

	"github.com/hashicorp/raft"
)

// leadProofTime is how long a leader has to be seen: one without a majority steps down
// sooner.
const leadProofTime = 3 * time.Second

// FindLeader returns when one of the nodes at addrs has led for some time, while the
// caller, whose node does not run, cannot have helped it: the others have a majority, and
// so all that was ever acknowledged.
func FindLeader(ctx context.Context, dial func(context.Context, string) (net.Conn, error), addrs []string) error {
	g := newGroup()
	defer g.close()
	calls := newCalls(g, kindCalls, newPeers("probe", "", "", dial))
	var leader string
	var since time.Time
	for {
		now := ""
		for _, addr := range addrs {
			asked, done := context.WithTimeout(ctx, infoTimeout)
			reply, err := calls.callAt(asked, addr, methodInfo, []byte("{}"))
			done()
			var i Info
			if err == nil && json.Unmarshal(reply, &i) == nil && i.Role == "leader" {
				now = i.ID
			}
		}
		if now != leader {
			leader, since = now, time.Now()
		}
		if leader != "" && time.Since(since) > leadProofTime {
			return nil
		}
		if !sleep(ctx, joinRetry) {
			return errors.New("the other nodes have no leader")
		}
	}
}

// removeReplaced removes the member in whose place a new one comes. That one has lost
// its data: it must go first, so that it is not counted for a majority that it cannot
// help with, and its address is free.
func (n *Node) removeReplaced(ctx context.Context, q joinRequest) error {
	if q.Replaces == "" || q.Replaces == n.cfg.ID {
		return nil
	}
	if removed, err := n.remove(ctx, q.Replaces); !removed {
		return err
	}
	n.log.Warn("member with damaged data removed", "node", q.Replaces, "name", q.Info.Name, "replaced by", q.ID)
	return nil
}

// Peers returns the addresses of the other members: what they have said, where the configuration is behind.
func (n *Node) Peers() []string {
	var addrs []string
	for _, s := range n.Servers() {
		if s.ID != raft.ServerID(n.cfg.ID) {
			addrs = append(addrs, cmp.Or(n.peers.addressOf(string(s.ID)), addressOf(s)))
		}
	}
	return addrs
}
