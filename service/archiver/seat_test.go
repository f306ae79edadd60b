package archiver

import (
	"testing"
	"time"
)

// Where all have failed lately each gets its turn, also one that always asks last.
func TestFailedNodesTakeTurns(t *testing.T) {
	began, nodes := time.Now(), []string{"a", "b", "leader"}
	s := seat{term: 1, fit: began, failed: map[string]time.Time{"a": began, "b": began, "leader": began}}
	seated := map[string]bool{}
	for now := began; now.Sub(began) < 45*time.Second; now = now.Add(claimPeriod) {
		for _, node := range nodes {
			c := claim{Node: node}
			if s.Holder == node {
				c.Status = &Status{Error: "the store is down", FailingSince: began}
			}
			seated[s.decide(c, chair{id: "leader", term: 1}, now).Holder] = true
		}
	}
	for _, node := range nodes {
		if !seated[node] {
			t.Errorf("%s has not had the seat", node)
		}
	}
}
