package cluster

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"polyreme/internal/memnet"
)

// newcomers are nodes that form a cluster. They all have one name, which has a record for each.
type newcomers struct {
	t      *testing.T
	net    *memnet.Network
	expect int
	hosts  []string

	mu      sync.Mutex        // guards all below
	backs   map[string]string // what each has on disk
	cluster map[string]string // and the cluster that it knows, which has the name of its founder
}

func newNewcomers(t *testing.T, count, expect int) *newcomers {
	c := &newcomers{t: t, net: memnet.New(), expect: expect, backs: map[string]string{}, cluster: map[string]string{}}
	for i := range count {
		host := fmt.Sprint("n", i)
		c.hosts, c.backs[host] = append(c.hosts, host), host
	}
	return c
}

// run is one run of a node, until ctx ends. When it knows its cluster it only answers as a member of that.
func (c *newcomers) run(ctx context.Context, name string) {
	host := c.net.Host(name)
	c.mu.Lock()
	backs, cluster := c.backs[name], c.cluster[name]
	c.mu.Unlock()
	keep := func(where map[string]string, what string) error {
		c.mu.Lock()
		defer c.mu.Unlock()
		where[name] = what
		return nil
	}
	l, _ := host.Listen(7432)
	if cluster == "" {
		formed, err := Form(ctx, Formation{
			ID: name, Expect: c.expect, Seeds: []string{"all:7432"}, Backs: backs, Keep: func(backs string) error { return keep(c.backs, backs) },
			Listener: l, Dial: host.Dial, Resolve: func(context.Context, string) ([]string, error) { return c.hosts, nil }, Logger: discard(),
		})
		if err != nil {
			return
		}
		if cluster = formed.Cluster; formed.Founds {
			cluster = name
		}
		keep(c.cluster, cluster)
		sleep(ctx, time.Second) // it is being opened
		l, _ = host.Listen(7432)
	}
	g, peers := newGroup(), newPeers(name, cluster, "", host.Dial)
	defer g.close()
	mux := newMux(l, peers, g, discard())
	defer mux.Close()
	mux.services[kindCalls] = newCalls(g, kindCalls, peers)
	g.start(mux.serve)
	<-ctx.Done()
}

// runFor runs some nodes for a while, and returns the clusters that all nodes know then.
func (c *newcomers) runFor(hosts ...string) (clusters []string) {
	ctx, cancel := context.WithTimeout(c.t.Context(), 20*time.Second)
	defer cancel()
	var running sync.WaitGroup
	for _, host := range hosts {
		running.Go(func() { c.run(ctx, host) })
	}
	running.Wait()
	for _, host := range c.hosts {
		clusters = append(clusters, c.cluster[host])
	}
	return clusters
}

// TestFormationHasOneFounder: up to nine nodes expect two or three. They start and stop at any time, and links are cut
// in either direction.
func TestFormationHasOneFounder(t *testing.T) {
	seeds := uint64(40)
	if testing.Short() {
		seeds = 4
	}
	for seed := range seeds {
		synctest.Test(t, func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 0))
			c := newNewcomers(t, 3+random.IntN(7), 2+random.IntN(2))
			var running sync.WaitGroup
			for i, host := range c.hosts {
				own := rand.New(rand.NewPCG(seed, uint64(i+1)))
				running.Go(func() {
					for range 3 {
						time.Sleep(time.Duration(own.Int64N(int64(3 * time.Second))))
						ctx, cancel := context.WithTimeout(t.Context(), time.Duration(own.Int64N(int64(8*time.Second))))
						c.run(ctx, host)
						cancel()
					}
				})
			}
			for range 5 {
				for range random.IntN(len(c.hosts) * len(c.hosts)) {
					from, to := c.hosts[random.IntN(len(c.hosts))], c.hosts[random.IntN(len(c.hosts))]
					c.net.SetDelay(to, from, time.Duration(random.Int64N(int64(300*time.Millisecond))))
					c.net.CutOneWay(from, to)
				}
				time.Sleep(4 * time.Second)
				c.net.Heal()
			}
			running.Wait()
			if got := slices.Compact(c.runFor(c.hosts...)); len(got) != 1 || got[0] == "" {
				t.Errorf("seed %d: the nodes belong to the clusters %q", seed, got)
			}
		})
	}
}

func TestFormationWaits(t *testing.T) {
	for name, test := range map[string]struct {
		count   int
		prepare func(c *newcomers)
		start   []string
		want    []string
	}{
		"for enough nodes":    {3, func(*newcomers) {}, []string{"n0", "n2"}, []string{"", "", ""}},
		"not for a minority":  {5, func(*newcomers) {}, []string{"n1", "n2", "n4"}, []string{"", "n1", "n1", "", "n1"}},
		"for its candidate":   {4, func(c *newcomers) { c.backs["n3"] = "n0" }, []string{"n1", "n2", "n3"}, []string{"", "", "", ""}},
		"for one that founds": {3, func(c *newcomers) { c.backs["n0"] = "" }, []string{"n0", "n1", "n2"}, []string{"n1", "n1", "n1"}},
		"for more than half": {6, func(c *newcomers) {
			for _, host := range c.hosts[:3] {
				c.net.Isolate(host, c.hosts[3:]...)
			}
		}, []string{"n0", "n1", "n2", "n3", "n4", "n5"}, make([]string, 6)},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := newNewcomers(t, test.count, 3)
			test.prepare(c)
			if got := c.runFor(test.start...); !slices.Equal(got, test.want) {
				t.Errorf("%s: the nodes belong to the clusters %q, want %q", name, got, test.want)
			}
		})
	}
}

// TestFormationWithTwoFamilies: the nodes' name has IPv6 records as well, at which they do not listen.
func TestFormationWithTwoFamilies(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newNewcomers(t, 3, 3)
		c.hosts = append(c.hosts, "::1", "::2", "::3")
		if got := c.runFor(c.hosts[:3]...); !slices.Equal(got[:3], []string{"n0", "n0", "n0"}) {
			t.Errorf("the nodes belong to the clusters %q", got)
		}
	})
}
