package sqltest

import (
	"context"
	"fmt"

	"polyreme/cluster"
	"polyreme/raftlog"
)

// status tells how the nodes are.
func (c *Cluster) status(context.Context) []cluster.NodeStatus {
	var all []cluster.NodeStatus
	for _, n := range c.Nodes {
		i := cluster.Info{ID: n.Name, Name: n.Name, Role: "follower", Version: "test", Applied: n.Store.AppliedIndex()}
		if n.IsLeader() {
			i.Role = "leader"
		}
		all = append(all, cluster.NodeStatus{Info: i, Voter: true})
	}
	return all
}

// node finds a node.
func (c *Cluster) node(id string) (*Node, error) {
	for _, n := range c.Nodes {
		if n.Name == id {
			return n, nil
		}
	}
	return nil, fmt.Errorf("there is no node %s", id)
}

// What follows makes a node a database.Cluster. The first leads for ever.

// ID is the node's name.
func (n *Node) ID() string { return n.Name }

// Leader returns that of the first.
func (n *Node) Leader() (id, address string) { return n.cluster.Nodes[0].Name, "" }

// Leadership is that of the first, in one term.
func (n *Node) Leadership() (id string, term raftlog.Term, lasts context.Context) {
	return n.cluster.Nodes[0].Name, 1, context.Background()
}

// IsLeader tells whether it is the first.
func (n *Node) IsLeader() bool { return n == n.cluster.Nodes[0] }

// Members returns the names of all.
func (n *Node) Members() (ids []string) {
	for _, other := range n.cluster.Nodes {
		ids = append(ids, other.Name)
	}
	return ids
}

// Handle registers what Call calls.
func (n *Node) Handle(method uint8, h cluster.Handler) { n.handlers[method] = h }

// HandleNow registers what ServeNotice calls. No other call has to be quick.
func (n *Node) HandleNow(method uint8, h cluster.NowHandler) { n.quick[method] = h }

// ServeNotice has the leader serve the notice of an entry, as it does when the entry has its place in the log.
func (c *Cluster) ServeNotice(e *raftlog.Entry) {
	if len(e.Notice) == 0 {
		return
	}
	if _, err := c.Nodes[0].quick[e.Notice[0]](e.Notice[1:]); err != nil {
		c.t.Error(err)
	}
}

// PushCommit does nothing: all nodes follow soon.
func (*Node) PushCommit() {}

// PushCommitIfIdle implements database.Cluster.
func (*Node) PushCommitIfIdle() {}

// Call calls another node.
func (n *Node) Call(ctx context.Context, id string, method uint8, payload []byte) ([]byte, error) {
	n.cluster.calls.Add(1)
	other, err := n.cluster.node(id)
	if err != nil {
		return nil, err
	}
	return other.handlers[method](ctx, payload)
}

func (n *Node) cancelElsewhere(_ context.Context, pid uint32, secret []byte) {
	for _, other := range n.cluster.Nodes {
		if other != n {
			other.server.Cancel(pid, secret)
		}
	}
}

// Calls counts the messages between the nodes that are no entries.
func (c *Cluster) Calls() int64 { return c.calls.Load() }
