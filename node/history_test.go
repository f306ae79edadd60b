package node

import (
	"math"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"polyreme/cluster"
	"polyreme/service/cumulative"
)

// TestHistory: two days of a statement a second, of which each tenth is slow and fails. A second node dies two hours before the end.
func TestHistory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var h history
		var traffic cumulative.Traffic
		before := sampleOf(&traffic)
		for left := 2 * historyTime; left > 0; left -= samplePeriod {
			for range 9 {
				traffic.Reads.Observe(time.Millisecond)
			}
			traffic.Writes.Observe(100 * time.Millisecond)
			traffic.Failed("40001")
			time.Sleep(samplePeriod)
			now := sampleOf(&traffic)
			if h.add("1", "n1", []Point{now.since(&before)}); left > 2*time.Hour {
				h.add("2", "n2", []Point{now.since(&before)})
			}
			before = now
		}
		for _, c := range []struct {
			id      string
			seconds int64
			count   int
		}{{"1", 600, 60}, {"1", 2 * 86400, 360 + 23*12}, {"2", 600, 0}, {"2", 86400, 22 * 12}} {
			points := h.pointsOf(c.id, c.seconds)
			if len(points) != c.count {
				t.Errorf("node %s has %d points for %d s, want %d", c.id, len(points), c.seconds, c.count)
			}
			for _, p := range points {
				if math.Abs(p.Statements-1) > 1e-9 || math.Abs(p.Errors+p.Conflicts-0.2) > 1e-9 || p.Latency < 64 || p.Latency > 128 {
					t.Fatalf("of %d s: %+v", c.seconds, p)
				}
			}
		}
	})
}

func TestEvents(t *testing.T) {
	node := func(name, failure, note string) cluster.NodeStatus {
		return cluster.NodeStatus{Info: cluster.Info{ID: name, Name: name, Note: note}, Error: failure}
	}
	before := Status{Status: cluster.Status{Leader: "a", Nodes: []cluster.NodeStatus{node("a", "", ""), node("b", "down", ""), node("c", "", "")}}}
	now := Status{Status: cluster.Status{Leader: "b", Nodes: []cluster.NodeStatus{node("a", "down", ""), node("b", "", ""), node("d", "", "healed")}}}
	now.Archive.Location = "/mnt"
	var got []string
	for _, e := range append(eventsBetween(&before, &now), eventsBetween(&now, &now)...) {
		got = append(got, e.Text)
	}
	const want = "c has left the cluster; a has stopped answering; b answers again; d has joined the cluster; d was healed; b was elected the leader; the archive is /mnt now"
	if strings.Join(got, "; ") != want {
		t.Errorf("the events are %q, want %s", got, want)
	}
}
