package cluster

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

const replaceAfter = 20 * time.Second

func (c *trial) addSpare() int {
	i := c.add()
	c.nodes[i].spare = replaceAfter
	c.start(i)
	c.join(i)
	return i
}

// requireMembers checks who the leader's members are, and that it can write.
func (c *trial) requireMembers(when string, voters, others []int) {
	c.t.Helper()
	l := c.leader(-1)
	var got [2][]int
	for i, d := range c.nodes {
		if suffrage, member := c.nodes[l].suffrage("id-" + d.name); member && suffrage == raft.Voter {
			got[0] = append(got[0], i)
		} else if member {
			got[1] = append(got[1], i)
		}
	}
	if !slices.Equal(got[0], voters) || !slices.Equal(got[1], others) {
		c.t.Fatalf("%s: voters and others are %v, want %v and %v", when, got, voters, others)
	}
	c.write(l, when)
}

// TestSpareReplacesDeadVoter: one of two spares does, not before its time, and not for a voter that has only restarted.
func TestSpareReplacesDeadVoter(t *testing.T) {
	for _, trouble := range []string{"dead", "cut off"} {
		synctest.Test(t, func(t *testing.T) {
			c := newTrial(t, 3)
			defer c.close()
			c.addSpare()
			c.addSpare()
			for range 3 {
				c.crash(2)
				time.Sleep(replaceAfter / 2)
				c.start(2)
				time.Sleep(time.Second)
			}
			end := troubles[trouble](c, 2)
			time.Sleep(replaceAfter - time.Second)
			c.requireMembers("before the time", []int{0, 1, 2}, []int{3, 4})
			time.Sleep(replaceAfter)
			c.requireMembers("after the time", []int{0, 1, 3}, []int{4})

			if end(); c.nodes[2].Node == nil {
				c.start(2)
			}
			time.Sleep(replaceAfter)
			if !c.nodes[2].removed() || len(c.nodes[3].Warnings()) > 0 {
				t.Errorf("the old voter knows of its removal: %v; the new one warns: %q", c.nodes[2].removed(), c.nodes[3].Warnings())
			}
			c.crash(0)
			c.requireMembers("without the leader", []int{0, 1, 3}, []int{4})
		})
	}
}

// TestSpareTakesNoRisk: nobody is removed for a plain non-voter or for a spare that is of no use, nor while
// the other voters are no working majority.
func TestSpareTakesNoRisk(t *testing.T) {
	behind := func(c *trial, i int) func() {
		c.nodes[i].machine.slow.Store(int64(10 * time.Second))
		return func() { c.nodes[i].machine.slow.Store(0) }
	}
	for name, test := range map[string]struct {
		node  int
		begin func(*trial, int) func()
	}{
		"spare cut off": {4, troubles["cut off"]}, "spare behind": {4, behind},
		"voter about to stop": {1, func(c *trial, i int) func() {
			c.nodes[i].leadership.resigned.Store(true)
			return func() { c.nodes[i].leadership.resigned.Store(false) }
		}},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := newTrial(t, 3)
			defer c.close()
			c.nodes[c.add()].learner = true
			c.start(3)
			c.join(3)
			c.addSpare()
			end := test.begin(c, test.node)
			c.crash(2)
			for range 2 * replaceAfter / time.Second {
				c.write(0, "meanwhile")
				time.Sleep(time.Second)
			}
			c.requireMembers(name, []int{0, 1, 2}, []int{3, 4})
			end()
			time.Sleep(replaceAfter)
			c.requireMembers("after "+name, []int{0, 1, 4}, []int{3})
		})
	}
}

// TestSpareIsPromotedInTheEnd: by the next leader, or the next spare is if the first has died before it got its vote.
func TestSpareIsPromotedInTheEnd(t *testing.T) {
	for _, spareDies := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			c := newTrial(t, 3)
			defer c.close()
			c.addSpare()
			c.addSpare()
			c.crash(2)
			c.crash(3)
			time.Sleep(time.Second)
			c.crash(4)
			if err := c.nodes[0].markSuccessor(t.Context(), "id-n3", "id-n2"); err != nil {
				t.Fatal(err)
			}
			if _, err := c.nodes[0].remove(t.Context(), "id-n2"); err != nil {
				t.Fatal(err)
			}
			c.crash(0)
			c.start(0)
			c.start(4)
			if spareDies {
				time.Sleep(2 * replaceAfter)
				c.requireMembers("by the next spare", []int{0, 1, 4}, nil)
				return
			}
			c.start(3)
			time.Sleep(replaceAfter / 2)
			c.requireMembers("by the next leader", []int{0, 1, 3}, []int{4})
		})
	}
}
