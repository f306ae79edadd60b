package locks

import (
	"context"
	"slices"
	"time"

	"polyreme/raftlog"
)

// Locks while a cluster is upgraded from format 5
//
// Its nodes know the modes up to Landing, and take locks for hints. Their leader names the relations
// that have locks again and again (opHints) and never says that they have none. As long as such a
// node may be a member, every node speaks to the others as they do. Transactions then wait for each
// other as well as they did, and the conditions of entries decide the rest.

// hintsLast is how long the hints of such a leader hold.
const hintsLast = 6 * time.Second

// mixed tells whether some member may have format 5.
func (c *Client) mixed() bool { return c.peers.Version() < raftlog.Version6 }

// unknownToFormat5 tells whether a node of format 5 would refuse a message with the lock.
func unknownToFormat5(it Item) bool { return it.Mode > Landing || it.Key.Scope > Turn }

// callFormat5 is Client.call for a node that may have format 5.
func (c *Client) callFormat5(ctx context.Context, id string, m *message) ([]byte, error) {
	old := *m
	old.request.Items = slices.DeleteFunc(slices.Clone(m.request.Items), unknownToFormat5)
	if m.request.Wait == Outlast {
		old.request.Wait, old.request.Items = Block, nil
	}
	if m.op == opUndo && m.request.number != 0 {
		if _, err := c.peers.CallLocks(ctx, id, (&message{op: opAbandon, owner: m.owner}).encode()); err != nil {
			return nil, err
		}
	}
	reply, err := c.peers.CallLocks(ctx, id, old.encode())
	if m.op != opGates || err != nil || len(reply) > 0 {
		return reply, err
	}
	old.op = opHints // it has not understood
	return c.peers.CallLocks(ctx, id, old.encode())
}

// followHints closes the gates that a leader of format 5 names, and hands in what has passed them.
func (c *Client) followHints(gates []gate) []byte {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, g := range gates {
		c.closed[g] = struct{}{}
	}
	c.hinted = time.Now()
	passed := passedOneOf(gates)
	return c.handIn(func(it Item) bool { return passed != nil && passed(it) && !unknownToFormat5(it) })
}

// forgetHints opens the gates when such a leader has named none for a while.
func (c *Client) forgetHints() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.hinted.IsZero() && time.Since(c.hinted) > hintsLast {
		clear(c.closed)
		c.hinted = time.Time{}
	}
}
