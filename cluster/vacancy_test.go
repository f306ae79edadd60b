package cluster

import (
	"fmt"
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

// TestSilentLeaderInDatacenter: it is replaced as soon as promises allow, also where a witness has to feed its successor. That
// does not wait for it, until it is back.
func TestSilentLeaderInDatacenter(t *testing.T) {
	timing := Timing{Silence: DatacenterSilence}
	for name, start := range map[string]func(*testing.T) *trial{
		"three": func(t *testing.T) *trial { return newTrialTimed(t, 3, timing) }, "five": func(t *testing.T) *trial { return newTrialTimed(t, 5, timing) },
		"witness": func(t *testing.T) *trial { return newWitnessed(t, timing) },
	} {
		synctest.Test(t, func(t *testing.T) {
			c := start(t)
			defer c.close()
			time.Sleep(time.Second)
			c.nodes[0].reads.grantor.renew(t.Context())
			c.net.Cut("n0", "n1")
			c.write(0, "not for n1")
			c.isolate(0)
			began := time.Now()
			c.write(1, "after")
			next := c.nodes[c.leader(0)]
			if _, err := next.Call(t.Context(), "id-n0", methodInfo, nil); err == nil || time.Since(began) > 600*time.Millisecond {
				t.Errorf("%s: a write and a call to the old leader take %v: %v", name, time.Since(began), err)
			}
			c.net.Heal()
			time.Sleep(2 * time.Second)
			if _, err := next.Call(t.Context(), "id-n0", methodInfo, nil); err != nil {
				t.Errorf("%s: the old leader is back: %v", name, err)
			}
		})
	}
}

// TestSlowLeaderInDatacenter: no election for disks that take longer than Timing.Silence, nor for one link that is cut.
func TestSlowLeaderInDatacenter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTrialTimed(t, 3, Timing{Silence: DatacenterSilence})
		defer c.close()
		term := c.nodes[0].Info().Term
		for _, slow := range [][]int{{0}, {1, 2}, {0, 1, 2}} {
			for _, i := range slow {
				time.AfterFunc(7*DatacenterSilence/4, c.nodes[i].log.setStall())
			}
			c.write(1, fmt.Sprint(slow))
			time.Sleep(time.Second)
		}
		c.net.Cut("n0", "n1")
		time.Sleep(10 * time.Second)
		c.net.Heal()
		if c.write(1, "after"); c.nodes[0].Info().Term != term {
			t.Errorf("the term has moved from %d to %d", term, c.nodes[0].Info().Term)
		}
	})
}
