package cluster

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// TestFollowersApart: two followers that cannot reach each other say so while the leader lives.
func TestFollowersApart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTrial(t, 3)
		defer c.close()
		l := c.leader(-1)
		a, b := c.nodes[(l+1)%3], c.nodes[(l+2)%3]
		c.net.Cut(a.host, b.host)
		time.Sleep(4 * warningsPeriod)
		for _, s := range c.nodes[l].Status(t.Context()).Nodes {
			other := map[string]string{a.ID(): b.ID(), b.ID(): a.ID()}[s.ID]
			if got := strings.Join(s.Warnings, "\n"); !strings.Contains(got, other) || (got == "") != (other == "") {
				t.Errorf("node %s warns of %q", s.Name, got)
			}
		}
		if got := a.Unreachable(); got != 1 {
			t.Errorf("%d members are unreachable", got)
		}
		c.net.Heal()
		time.Sleep(2 * warningsPeriod)
		if len(a.Warnings()) > 0 || a.Unreachable() > 0 {
			t.Errorf("still warned of %q", a.Warnings())
		}
	})
}
