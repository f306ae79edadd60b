package cluster

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

// TestRepliesBringTheCommitIndex: after a call to the leader, a follower applies all that the leader had published, without a question.
func TestRepliesBringTheCommitIndex(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newLeaseTrial(t)
		leader, follower := c.nodes[0], c.nodes[1]
		leader.Handle(MethodUserMin, func(context.Context, []byte) ([]byte, error) { return nil, nil })
		// A node's first write is two entries, and the follower might still be storing the first when the second is committed.
		c.write(0, "first")
		time.Sleep(time.Second)
		c.write(0, "x")
		index := leader.machine.AppliedIndex()
		if follower.KnowsCommitted(index) {
			t.Fatal("the follower knows of the commit before anybody has told it")
		}
		if _, err := follower.Call(t.Context(), leader.cfg.ID, MethodUserMin, nil); err != nil {
			t.Fatal(err)
		}
		if !follower.KnowsCommitted(index) || follower.KnowsCommitted(index+1) {
			t.Errorf("the follower has heard %v, want index %d", follower.commits.hearsay.newest.Load(), index)
		}
		began := time.Now()
		if err := follower.WaitApplied(t.Context(), index); err != nil || time.Since(began) > time.Millisecond {
			t.Errorf("WaitApplied = %v after %v", err, time.Since(began))
		}
		if latest := follower.commits.news.latest(); latest != (committed{}) {
			t.Errorf("a follower tells others of %v", latest)
		}
	})
}
