package cluster

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

// TestMoves: members that come back at other addresses, also at those of others,
// find each other, keep what was written, and the configuration follows.
func TestMoves(t *testing.T) {
	const away = "" // the node does not come back
	for _, trial := range []struct {
		name  string
		hosts [3]string // after the restart of all
		seed  string
	}{
		{"all anew", [3]string{"a", "b", "c"}, "a:7432"},
		{"all anew, one is missing", [3]string{away, "b", "c"}, "c:7432"},
		{"all but one anew", [3]string{"a", "n1", "c"}, ""},
		{"two have swapped", [3]string{"n1", "n0", "n2"}, ""},
		{"two have swapped, the third is missing", [3]string{"n1", "n0", away}, ""},
		{"in a ring", [3]string{"n1", "n2", "n0"}, ""},
		{"at the address of one that is missing", [3]string{"n1", away, "n2"}, ""},
	} {
		t.Run(trial.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newTrial(t, 3)
				defer c.close()
				c.write(0, "before")
				c.settle()
				for i := range c.nodes {
					c.stop(i)
				}
				last := 0
				for i, host := range trial.hosts {
					if host == away {
						continue
					}
					c.nodes[i].host = host
					if trial.seed != "" {
						c.nodes[i].seeds = []string{trial.seed}
					}
					c.start(i)
					last = i
				}
				c.write(last, "after")
				if peers := c.nodes[last].Peers(); !slices.Contains(peers, c.addr((last+1)%3)) && !slices.Contains(peers, c.addr((last+2)%3)) {
					t.Errorf("to be healed now, a node would ask %v", peers)
				}
				time.Sleep(10 * time.Second)
				if got := c.settle(); len(got) != 2 {
					t.Errorf("values = %v", got)
				}
				c.checkAddresses(last)
			})
		})
	}
}

// TestMovesOneByOne: each node in turn moves while the others go on.
func TestMovesOneByOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTrial(t, 3)
		defer c.close()
		for i, d := range c.nodes {
			c.stop(i)
			d.host = fmt.Sprint("moved", i)
			c.write((i+1)%3, fmt.Sprint("without ", i))
			c.start(i)
			c.write(i, fmt.Sprint("from ", i))
			time.Sleep(5 * time.Second)
			c.settle()
		}
		c.checkAddresses(0)
	})
}

// checkAddresses requires that node i knows where the running nodes are, and takes all
// for voters.
func (c *trial) checkAddresses(i int) {
	c.t.Helper()
	for k, d := range c.nodes {
		if got := c.nodes[i].configuredAddress("id-" + d.name); d.Node != nil && got != c.addr(k) {
			c.t.Errorf("node %d is configured at %s, it is at %s", k, got, c.addr(k))
		}
		if s, member := c.nodes[i].suffrage("id-" + d.name); !member || s != raft.Voter {
			c.t.Errorf("node %d: member %v, %v", k, member, s)
		}
	}
}

// TestRemoved: a node that was removed learns of it, whether it runs then or comes
// back later, and the others are not disturbed by it.
func TestRemoved(t *testing.T) {
	for _, away := range []bool{false, true} {
		t.Run(fmt.Sprint("away=", away), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newTrial(t, 4)
				defer c.close()
				l := c.leader(-1)
				gone := (l + 1) % 4
				if away {
					c.stop(gone)
				}
				if err := c.nodes[l].Leave(t.Context(), "id-"+c.nodes[gone].name); err != nil {
					t.Fatal(err)
				}
				if away {
					c.start(gone)
				}
				term := c.nodes[l].raft().CurrentTerm()
				select {
				case <-c.nodes[gone].Removed():
				case <-time.After(map[bool]time.Duration{false: time.Second, true: 10 * time.Second}[away]):
					t.Fatal("the node does not notice its removal")
				}
				time.Sleep(time.Minute)
				if now := c.nodes[l].raft().CurrentTerm(); now != term || !c.nodes[l].IsLeader() {
					t.Errorf("the removed node disturbs the others: term %d after %d", now, term)
				}
				st := c.nodes[gone].Status(t.Context())
				for _, s := range st.Nodes {
					if (s.ID == st.Node) != (s.State == "removed") {
						t.Errorf("status of %s: %q", s.Name, s.State)
					}
				}
				c.stop(gone)
				c.write(l, "after")
				c.settle()
			})
		})
	}
}
