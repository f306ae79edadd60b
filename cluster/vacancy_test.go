package cluster

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// TestLeaderThatHasEndedIsReplacedAtOnce: before raft would have missed it, whichever follower has the longer log,
// and also if its process is started again at once.
func TestLeaderThatHasEndedIsReplacedAtOnce(t *testing.T) {
	for behind := range 2 {
		for _, restarts := range []bool{false, true} {
			synctest.Test(t, func(t *testing.T) {
				c := newTrial(t, 3)
				defer c.close()
				dead := c.leader(-1)
				c.settle()
				c.isolate((dead + 1 + behind) % 3)
				if _, _, err := c.nodes[dead].Propose(t.Context(), entry("for one follower")); err != nil {
					t.Fatal(err)
				}
				c.crash(dead)
				c.net.Heal()
				if restarts {
					c.start(dead)
				}
				began := time.Now()
				c.leader(-1)
				if took := time.Since(began); took >= c.nodes[(dead+1)%3].cfg.Timing.Heartbeat {
					t.Errorf("follower %d behind, restart %v: no leader for %v", behind, restarts, took)
				}
			})
		}
	}
}

// TestLeaderThatLivesStays: one follower that takes it for gone is not enough.
func TestLeaderThatLivesStays(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTrial(t, 3)
		defer c.close()
		leader := c.nodes[c.leader(-1)]
		c.settle()
		follower := c.nodes[(c.leader(-1)+1)%3].Node
		own := vacancy{follower}.own()
		own.Misses, own.Last = true, own.Last+1
		if (vacancy{follower}).isNext(t.Context(), "id-"+raft.ServerID(leader.name), own) {
			t.Error("a follower would stand although no other misses the leader")
		}
	})
}
