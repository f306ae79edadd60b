package cluster

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// handOverMax is less than what an election takes that nobody was told to begin.
const handOverMax = 300 * time.Millisecond

// TestResign: in a rolling restart the leadership moves at once, whatever connections the
// restarts before have broken, and nobody is made the leader who is about to stop.
func TestResign(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTrial(t, 3)
		defer c.close()
		for round := range 9 {
			l := c.leader(-1)
			next, last := (l+1)%3, (l+2)%3
			c.nodes[next].leadership.resigned.Store(round%2 == 0)
			if err := c.nodes[l].Resign(t.Context()); err != nil {
				t.Errorf("round %d: %v", round, err)
			}
			began := time.Now()
			c.write(last, "after")
			if took := time.Since(began); took > handOverMax {
				t.Errorf("round %d: a write took %v", round, took)
			}
			if round%2 == 0 && c.leader(-1) != last {
				t.Errorf("round %d: node %d leads, not %d", round, c.leader(-1), last)
			}
			c.nodes[next].leadership.resigned.Store(false)
			c.stop(l)
			c.start(l)
			c.settle()
		}
	})
}

// TestResignAsksAgain: a voter that is not ready at the first question still gets the leadership.
func TestResignAsksAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTrial(t, 3)
		defer c.close()
		l := c.leader(-1)
		c.settle()
		late := (l + 1) % 3
		c.nodes[late].leadership.resigned.Store(true)
		c.nodes[(l+2)%3].leadership.resigned.Store(true)
		time.AfterFunc(leadRetry/2, func() { c.nodes[late].leadership.resigned.Store(false) })
		if err := c.nodes[l].Resign(t.Context()); err != nil || c.leader(l) != late {
			t.Errorf("node %d does not lead: %v", late, err)
		}
	})
}

// TestAllResign: nodes that stop together still have a leader for their last entries.
func TestAllResign(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTrial(t, 3)
		defer c.close()
		for _, d := range c.nodes {
			d.Resign(t.Context())
		}
		c.write(0, "last words")
		c.write(1, "of another")
	})
}

// TestAbdicate: a node that cannot go on, be it that its log is broken too, gives the
// leadership to another and never gets it back, also when it is alone with one that lags.
func TestAbdicate(t *testing.T) {
	for _, broken := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			c := newTrial(t, 3)
			defer c.close()
			l := c.leader(-1)
			next := (l + 1) % 3
			c.write(next, "before")
			if broken {
				c.nodes[l].log.full.Store(true)
				// raft notices with the next entry, which must not get lost.
				go c.nodes[l].Propose(context.Background(), entry("under way"))
				synctest.Wait()
			}
			began := time.Now()
			c.nodes[l].Abdicate(t.Context())
			c.write(next, "after")
			if took := time.Since(began); took > 2*handOverMax {
				t.Errorf("broken log %v: a write took %v", broken, took)
			}
			c.isolate(c.leader(l))
			time.Sleep(time.Minute)
			if c.nodes[l].raft().State() == raft.Leader || c.nodes[l].raft().State() == raft.Candidate {
				t.Errorf("broken log %v: the node is %v again", broken, c.nodes[l].raft().State())
			}
		})
	}
}

// TestStalledFollower: a leader whose only follower does not answer for a moment, as on a
// busy machine while the third node is restarted, keeps the leadership: nobody else could
// take it sooner.
func TestStalledFollower(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const stall = 800 * time.Millisecond
		c := newTrial(t, 3)
		defer c.close()
		for range 5 {
			l := c.leader(-1)
			c.stop((l + 1) % 3)
			c.write(l, "before")
			c.isolate((l + 2) % 3)
			time.Sleep(stall)
			c.net.Heal()
			began := time.Now()
			c.write(l, "after")
			if took := time.Since(began); took > handOverMax {
				t.Errorf("a write took %v after the stall", took)
			}
			c.start((l + 1) % 3)
			c.settle()
		}
	})
}
