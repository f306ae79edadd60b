package cluster

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"polyreme/pgwire/pgerr"
)

// leave asks one node to remove another, with the patience of the command.
func (c *trial) leave(asked, gone int) error {
	ctx, cancel := context.WithTimeout(c.t.Context(), time.Minute)
	defer cancel()
	return c.nodes[asked].Leave(ctx, "id-"+c.nodes[gone].name)
}

// requireRefusal checks that a command was refused, and that the node still leads and can write.
func (c *trial) requireRefusal(err error, leader int) {
	c.t.Helper()
	if pgerr.Code(err) != pgerr.ObjectNotInPrerequisiteState {
		c.t.Fatalf("got %v, want a refusal", err)
	}
	if !c.nodes[leader].IsLeader() {
		c.t.Fatal("the refused command has moved the leadership")
	}
	c.write(leader, "after the refusal")
}

// troubles are the ways in which a member is of no use for a majority.
var troubles = map[string]func(c *trial, i int) (end func()){
	"dead":          func(c *trial, i int) func() { c.crash(i); return func() {} },
	"cut off":       func(c *trial, i int) func() { c.isolate(i); return c.net.Heal },
	"about to stop": func(c *trial, i int) func() { c.nodes[i].Resign(c.t.Context()); return func() {} },
	"disk hangs":    func(c *trial, i int) func() { return c.nodes[i].log.setStall() },
}

// TestLeaveKeepsMajority: while one of three is in trouble no sound node can be removed, whichever
// node is asked, but the one in trouble can.
func TestLeaveKeepsMajority(t *testing.T) {
	for name, begin := range troubles {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newTrial(t, 3)
				defer c.close()
				l := c.leader(-1)
				sound, unsound := (l+1)%3, (l+2)%3
				defer begin(c, unsound)()
				c.write(l, "before")
				for _, asked := range []int{l, sound} {
					c.requireRefusal(c.leave(asked, sound), l)
					c.requireRefusal(c.leave(asked, l), l)
				}
				if err := c.leave(sound, unsound); err != nil {
					t.Fatal(err)
				}
				c.write(sound, "after")
			})
		})
	}
}

// TestTwoLeaveAtOnce: of two removals that are each harmless alone, only one happens.
func TestTwoLeaveAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTrial(t, 4)
		defer c.close()
		l := c.leader(-1)
		c.crash((l + 1) % 4)
		var both sync.WaitGroup
		both.Go(func() { c.leave(l, (l+2)%4) })
		both.Go(func() { c.leave(l, (l+3)%4) })
		both.Wait()
		if members := c.nodes[l].Members(); len(members) != 3 {
			t.Fatalf("the members are %v", members)
		}
		c.write(l, "after")
	})
}

// TestLeaveByAmbiguousName: nodes of one machine have its name, unless they are given one.
func TestLeaveByAmbiguousName(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTrial(t, 3)
		defer c.close()
		c.nodes[2].cfg.Name = "n1"
		if err := c.nodes[0].Leave(t.Context(), "n1"); err == nil || len(c.nodes[0].Members()) != 3 {
			t.Errorf("got %v, and the members are %v", err, c.nodes[0].Members())
		}
	})
}

// TestTransferNeedsSoundNode: the leadership goes to no node that cannot serve at once.
func TestTransferNeedsSoundNode(t *testing.T) {
	behind := func(c *trial, i int) func() {
		c.nodes[i].machine.slow.Store(int64(10 * time.Second))
		return func() { c.nodes[i].machine.slow.Store(0); time.Sleep(time.Minute) }
	}
	for name, begin := range map[string]func(*trial, int) func(){"dead": troubles["dead"], "disk hangs": troubles["disk hangs"], "behind": behind} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newTrial(t, 3)
				defer c.close()
				l := c.leader(-1)
				unsound := (l + 1) % 3
				defer begin(c, unsound)()
				c.write(l, "before")
				c.requireRefusal(c.nodes[l].TransferLeadership(t.Context(), "id-"+c.nodes[unsound].name), l)
			})
		})
	}
}

// TestStoppingNodeGetsNoVote: a second voter that is about to stop would take the majority with it.
func TestStoppingNodeGetsNoVote(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTrial(t, 1)
		defer c.close()
		i := c.add()
		c.start(i)
		c.nodes[i].Resign(t.Context())
		if err := c.nodes[i].enter(t.Context(), []string{c.addr(0)}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(10 * time.Second)
		if suffrage, _ := c.nodes[0].suffrage("id-n1"); suffrage == raft.Voter {
			t.Fatal("the node has got a vote")
		}
		c.stop(i)
		c.write(0, "after")
	})
}

// TestReplacementKeepsMajority: a node that joins in the place of a member which the majority
// needs has to wait until the others can do without that one.
func TestReplacementKeepsMajority(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTrial(t, 3)
		defer c.close()
		l := c.leader(-1)
		replaced, dead := (l+1)%3, (l+2)%3
		c.crash(dead)
		i := c.add()
		c.start(i)
		request := joinRequest{ID: "id-n3", Addr: c.addr(i), Info: c.nodes[i].Info(), Replaces: fmt.Sprint("id-n", replaced)}
		c.requireRefusal(c.nodes[i].askToJoin(t.Context(), []string{c.addr(l)}, request), l)
		c.start(dead)
		if err := c.nodes[i].askToJoin(t.Context(), []string{c.addr(l)}, request); err != nil {
			t.Fatal(err)
		}
	})
}
