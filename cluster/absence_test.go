package cluster

import (
	"context"
	"fmt"
	"io"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// cutLog has a node take a snapshot, and keep nearly nothing of its log.
func (c *trial) cutLog(i int) {
	c.t.Helper()
	r := c.nodes[i].raft()
	config := r.ReloadableConfig()
	config.TrailingLogs = 1
	if err := r.ReloadConfig(config); err != nil {
		c.t.Fatal(err)
	}
	if err := c.nodes[i].Snapshot(); err != nil {
		c.t.Fatal(err)
	}
}

// countedSnapshots counts how often the databases are opened to be sent.
type countedSnapshots struct {
	raft.SnapshotStore
	opened *atomic.Int64
}

func (s countedSnapshots) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	s.opened.Add(1)
	return s.SnapshotStore.Open(id)
}

// TestReturningFollower: a follower catches up at once, however long it was away, by the log or by
// a snapshot. While it is away no snapshot is opened for it.
func TestReturningFollower(t *testing.T) {
	for _, away := range []int{20, 23, 27, 100} {
		for _, cut := range []bool{false, true} {
			t.Run(fmt.Sprintf("%d s, log cut %v", away, cut), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					c := newTrial(t, 3)
					defer c.close()
					l := c.leader(-1)
					f := (l + 1) % 3
					c.crash(f)
					before := c.nodes[l].opened.Load()
					for second := range away {
						c.write(l, "while it is away")
						if cut && second == 5 {
							c.cutLog(l)
						}
						time.Sleep(time.Second)
					}
					if opened := c.nodes[l].opened.Load() - before; opened > 0 {
						t.Errorf("%d snapshots were opened for a dead node", opened)
					}
					index := c.write(l, "last")
					c.start(f)
					ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
					defer cancel()
					if err := c.nodes[f].machine.WaitApplied(ctx, index); err != nil {
						t.Errorf("the follower has not caught up: %v", err)
					}
				})
			})
		}
	}
}

// TestFollowerDiesInSnapshot: a snapshot is not opened again and again for a node that died
// when it was to get one.
func TestFollowerDiesInSnapshot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTrial(t, 3)
		defer c.close()
		l := c.leader(-1)
		f := (l + 1) % 3
		c.crash(f)
		for range 5 {
			c.write(l, "while it is away")
		}
		c.cutLog(l)
		c.net.SetDelay(c.nodes[l].host, c.nodes[f].host, 50*time.Millisecond)
		before := c.nodes[l].opened.Load()
		c.start(f)
		for c.nodes[l].opened.Load() == before {
			time.Sleep(time.Millisecond)
		}
		c.crash(f)
		time.Sleep(time.Minute)
		if opened := c.nodes[l].opened.Load() - before; opened != 1 {
			t.Errorf("%d snapshots were opened", opened)
		}
		c.start(f)
		c.settle()
	})
}
