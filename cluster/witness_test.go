package cluster

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"polyreme/pgwire/pgerr"
)

// The nodes of newWitnessed.
const nodeA, nodeB, nodeW = 0, 1, 2

// newWitnessed returns two nodes with data, of which the first leads, and a witness.
func newWitnessed(t *testing.T, timing Timing) *trial {
	c := newTrialTimed(t, 2, timing)
	c.write(nodeA, "before the witness")
	c.nodes[c.add()].witness = true
	c.start(nodeW)
	c.join(nodeW)
	return c
}

// deaths are the ways in which a leader ends.
var deaths = map[string]func(*trial, int){"crash": (*trial).crash, "silence": (*trial).isolate}

// TestWitnessFeeds: the leader has committed with the witness alone, and dies. The other node gets all, and leads.
func TestWitnessFeeds(t *testing.T) {
	for name, die := range deaths {
		synctest.Test(t, func(t *testing.T) {
			c := newWitnessed(t, Timing{SnapshotBytes: 8 << 10, TrailingBytes: 1 << 10})
			defer c.close()
			c.crash(nodeB)
			writes := 1
			for ; writes < (16<<10)/memEntryBytes; writes++ { // twice the size at which a log is cut
				c.write(nodeA, fmt.Sprint(writes))
				time.Sleep(50 * time.Millisecond)
			}
			die(c, nodeA)
			c.start(nodeB)
			c.write(nodeB, "after")
			if got := len(c.nodes[nodeB].machine.values()); c.leader(nodeA) != nodeB || got != writes+1 {
				t.Errorf("%s: node %d leads, and has %d values of %d", name, c.leader(nodeA), got, writes+1)
			}
			if c.net.Heal(); c.nodes[nodeA].Node == nil {
				c.start(nodeA)
			}
			time.Sleep(3 * warningsPeriod)
			if bytes := c.nodes[nodeW].log.Bytes(); bytes >= 8<<10 || len(c.nodes[nodeW].machine.values()) > 0 {
				t.Errorf("%s: the witness keeps %d bytes of log, and %q", name, bytes, c.nodes[nodeW].machine.values())
			}
		})
	}
}

// TestWitnessLeadsOnlyWhenNeeded: where the node with data has as much, one election is enough.
func TestWitnessLeadsOnlyWhenNeeded(t *testing.T) {
	for name, die := range deaths {
		for range 10 {
			synctest.Test(t, func(t *testing.T) {
				c := newWitnessed(t, Timing{})
				defer c.close()
				time.Sleep(time.Second)
				term := c.nodes[nodeB].Info().Term
				die(c, nodeA)
				if c.leader(nodeA); c.nodes[nodeB].Info().Term != term+1 {
					t.Errorf("%s: term %d follows %d", name, c.nodes[nodeB].Info().Term, term)
				}
			})
		}
	}
}

// TestWitnessLogIsBounded: it gives up on a node that stays away, and says so. That node then cannot take over, and gets
// no empty database either. All is well when the leader is back.
func TestWitnessLogIsBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newWitnessed(t, Timing{SnapshotBytes: 2 << 10, TrailingBytes: 1 << 10})
		defer c.close()
		time.Sleep(2 * warningsPeriod)
		c.crash(nodeB)
		warns := func() bool { return strings.Contains(fmt.Sprint(c.nodes[nodeW].Warnings()), "cannot take over") }
		for i := 0; !warns(); i++ {
			c.write(nodeA, fmt.Sprint(i))
			time.Sleep(100 * time.Millisecond)
			if bytes := c.nodes[nodeW].log.Bytes(); bytes > (growthMax+1)*2<<10 || i > 1000 {
				t.Fatalf("the witness has %d bytes of log after %d writes, and does not warn", bytes, i)
			}
		}
		if first := (witness{c.nodes[nodeW].Node}).first(); first < growthMax*2<<10/memEntryBytes-(1<<10)/memEntryBytes {
			t.Errorf("the witness gives up when its log begins at %d", first)
		}
		c.crash(nodeA)
		c.start(nodeB)
		time.Sleep(time.Minute)
		if _, err := c.nodes[nodeB].ReadIndex(t.Context()); err == nil || len(c.nodes[nodeB].machine.values()) != 1 {
			t.Errorf("a node that lacks entries reads: %v, and has %q", err, c.nodes[nodeB].machine.values())
		}
		if state := c.nodes[nodeW].Info().State; !strings.HasPrefix(state, "leading") {
			t.Errorf("the witness says %q", state)
		}
		c.start(nodeA)
		c.write(nodeB, "after")
		c.settle()
		if time.Sleep(2 * warningsPeriod); warns() {
			t.Error("the witness still warns")
		}
	})
}

// TestWitnessReturns: one that was away for longer than the log goes back gets a snapshot without data, and helps again.
func TestWitnessReturns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newWitnessed(t, Timing{SnapshotBytes: 2 << 10, TrailingBytes: 1 << 10})
		defer c.close()
		c.crash(nodeW)
		for i := range 100 {
			c.write(nodeA, fmt.Sprint(i))
			time.Sleep(100 * time.Millisecond)
		}
		c.start(nodeW)
		time.Sleep(5 * time.Second)
		if taken, _ := lastSnapshot(c.nodes[nodeW].snaps); c.nodes[nodeW].Stats().Installs.Load() != 1 || taken.Size != 0 {
			t.Errorf("%d snapshots, the last of %d bytes", c.nodes[nodeW].Stats().Installs.Load(), taken.Size)
		}
		c.crash(nodeA)
		c.write(nodeB, "after")
	})
}

// TestWitnessIsNoSuccessor: no command leaves the cluster to it.
func TestWitnessIsNoSuccessor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newWitnessed(t, Timing{})
		defer c.close()
		if got := c.nodes[nodeB].Members(); len(got) != 2 {
			t.Errorf("the members with data are %v", got)
		}
		c.requireRefusal(c.nodes[nodeB].TransferLeadership(t.Context(), "n2"), nodeA)
		c.crash(nodeB)
		if err := c.nodes[nodeA].TransferLeadership(t.Context(), ""); pgerr.Code(err) != pgerr.ObjectNotInPrerequisiteState {
			t.Errorf("the leadership is handed to any voter: %v", err)
		}
		if err := c.leave(nodeW, nodeB); err != nil {
			t.Fatal(err)
		}
		c.requireRefusal(c.leave(nodeW, nodeA), nodeA)
	})
}

// TestSpareOfItsKind: a witness does not replace a node with data, nor the other way round.
func TestSpareOfItsKind(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newWitnessed(t, Timing{})
		defer c.close()
		spare := c.nodes[c.add()]
		spare.witness, spare.spare = true, replaceAfter
		c.start(3)
		c.join(3)
		c.crash(nodeB)
		time.Sleep(2 * replaceAfter)
		c.requireMembers("without a node with data", []int{0, 1, 2}, []int{3})
		c.start(nodeB)
		c.addSpare()
		c.crash(nodeW)
		time.Sleep(2 * replaceAfter)
		c.requireMembers("without the witness", []int{0, 1, 3}, []int{4})
		if !c.nodes[nodeA].isWitness("id-n3") {
			t.Error("the spare is no witness any more")
		}
	})
}
