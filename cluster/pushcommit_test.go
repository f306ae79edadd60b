package cluster

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"polyreme/raftlog"
)

// TestNewsOfCommits has followers apply what is committed soon after the last
// write, without being asked for anything.
func TestNewsOfCommits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTrial(t, 3)
		defer c.close()
		l := c.leader(-1)
		for range 20 {
			index := c.write(l, "x")
			time.Sleep(3 * Timing{}.withDefaults().Commit / 2)
			for i, d := range c.nodes {
				if got := d.machine.AppliedIndex(); got < index {
					t.Errorf("node %d has applied %d of %d", i, got, index)
				}
			}
			time.Sleep(50 * time.Millisecond)
		}
	})
}

// TestHearsay has a follower apply its client's write as soon as that is waited for: the
// answer to the write says that it is committed.
func TestHearsay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTrialTimed(t, 3, Timing{Commit: time.Hour}) // nobody tells it otherwise
		defer c.close()
		l := c.leader(-1)
		for i := range c.nodes {
			if i == l {
				continue
			}
			for range 20 {
				index := c.write(i, "x")
				ctx, done := context.WithTimeout(t.Context(), 2*pushWaitMin) // the follower may store the entry after the others
				if err := c.nodes[i].WaitApplied(ctx, index); err != nil {
					t.Errorf("node %d has applied %d of %d", i, c.nodes[i].machine.AppliedIndex(), index)
				}
				done()
			}
		}
	})
}

// TestApplyPause has a follower apply entries together while nobody waits there, and yet soon.
func TestApplyPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTrial(t, 3)
		defer c.close()
		l := c.leader(-1)
		f := c.nodes[(l+1)%3]
		const writes = 40 // in about 9 steps or 38: a follower that is late takes two entries at once
		steps := func() int {
			states := map[raftlog.Index]bool{}
			for range writes {
				c.write(l, "x")
				time.Sleep(applyPause / 10)
				states[f.machine.AppliedIndex()] = true
			}
			return len(states)
		}
		time.Sleep(2 * wantedTime)
		began := time.Now()
		n := steps()
		if pauses := int(time.Since(began) / applyPause); n < pauses/2 || n > writes/2 {
			t.Errorf("%d entries are applied in %d steps, within %d pauses", writes, n, pauses)
		}
		time.Sleep(3 * Timing{}.withDefaults().Commit / 2)
		if got, want := f.machine.AppliedIndex(), c.nodes[l].machine.AppliedIndex(); got != want {
			t.Errorf("%d of %d are applied in the end", got, want)
		}
		f.WaitApplied(t.Context(), 0)
		if n := steps(); n <= writes/2 {
			t.Errorf("%d entries are applied in %d steps after somebody has waited", writes, n)
		}
	})
}
