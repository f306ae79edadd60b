package cluster

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"polyreme/raftlog"
)

// onlooker compares a read with what was acknowledged, and with what other reads saw,
// before it began.
type onlooker struct {
	least atomic.Int64 // values that must be there
	reads atomic.Int64
	back  atomic.Int64 // reads that saw fewer

	leased bool // it reads by leases, and writes so seldom that they pay
}

// saw notes that there are n values.
func (w *onlooker) saw(n int64) {
	for old := w.least.Load(); old < n && !w.least.CompareAndSwap(old, n); old = w.least.Load() {
	}
}

// read reads through a node.
func (w *onlooker) read(d *trialNode) {
	n := d.running()
	if n == nil {
		return
	}
	least := w.least.Load()
	ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
	defer cancel()
	prove := n.ReadIndex
	if w.leased {
		prove = func(ctx context.Context) (raftlog.Index, error) {
			return n.ReadIndexByLease(ctx, raftlog.Interest{Tables: witnessed})
		}
	}
	index, err := prove(ctx)
	if err == nil {
		err = d.machine.WaitApplied(ctx, index)
	}
	if err != nil {
		return
	}
	got := int64(len(slices.DeleteFunc(d.machine.values(), func(v string) bool { return v == otherEntry })))
	w.reads.Add(1)
	if got < least {
		w.back.Add(1)
	}
	w.saw(got)
}

// work writes and reads through all nodes until the function that it returns is called.
func (w *onlooker) work(c *trial) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	var written atomic.Int64
	for id, d := range c.nodes {
		random := rand.New(rand.NewPCG(1, uint64(id)))
		wg.Go(func() {
			for ctx.Err() == nil {
				if n := d.running(); n != nil {
					if w.leased && random.IntN(3) == 0 {
						n.Propose(context.Background(), entry(otherEntry))
					} else if r, _, err := n.Propose(context.Background(), entry("x")); err == nil && r.Status == raftlog.Applied {
						w.saw(written.Add(1)) // at least so many are there
					}
				}
				time.Sleep(time.Duration(random.IntN(20000)) * time.Microsecond)
				if w.leased {
					sleep(ctx, time.Duration(random.IntN(400))*time.Millisecond)
				}
			}
		})
		for range 2 {
			wg.Go(func() {
				for ctx.Err() == nil {
					w.read(d)
					time.Sleep(10 * time.Millisecond)
				}
			})
		}
	}
	return func() {
		cancel()
		wg.Wait()
	}
}

// trouble makes some for a while and ends it.
func (c *trial) trouble(r *rand.Rand) {
	a, b := r.IntN(3), r.IntN(3)
	wait := func(most int) { time.Sleep(time.Duration(r.IntN(most)) * time.Millisecond) }
	switch r.IntN(8) {
	case 0:
		c.isolate(a)
	case 1:
		c.net.CutOneWay(c.nodes[a].name, c.nodes[b].name)
	case 2:
		c.net.SetDelay(c.nodes[a].name, c.nodes[b].name, time.Duration(r.IntN(300))*time.Millisecond)
		defer c.net.SetDelay(c.nodes[a].name, c.nodes[b].name, 0)
	case 3:
		end := c.nodes[a].log.setStall()
		wait(3000)
		end()
	case 4:
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
		c.nodes[a].TransferLeadership(ctx, "")
		cancel()
	default: // one of them applies slowly, and may be lost amid it
		slow := &c.nodes[a].machine.slow
		slow.Store(int64(r.IntN(400)) * int64(time.Millisecond))
		defer slow.Store(0)
		wait(1000)
		if r.IntN(2) == 0 {
			c.crash(b)
			wait(2000)
			c.start(b)
		}
	}
	wait(2500)
	c.net.Heal()
	wait(1500)
}

// TestReadsAreLinearizable writes and reads through all nodes while they and the network
// misbehave: a read sees at least what was acknowledged, and what others saw, before it
// began. The last cluster is wrong on purpose.
func TestReadsAreLinearizable(t *testing.T) {
	troubles, clusters := 12, []bool{false, false, true}
	if testing.Short() {
		troubles, clusters = 3, clusters[:1]
	}
	for seed, hasty := range clusters {
		synctest.Test(t, func(t *testing.T) {
			c := newTrial(t, 3)
			defer c.close()
			for _, d := range c.nodes {
				d.machine.hasty.Store(hasty)
			}
			var w onlooker
			stop := w.work(c)
			r := rand.New(rand.NewPCG(uint64(seed), 2))
			for range troubles {
				c.trouble(r)
			}
			stop()
			back := w.back.Load()
			t.Logf("%d reads, %d went back", w.reads.Load(), back)
			if back > 0 != hasty {
				t.Errorf("%d reads went back where nodes show what is not published: %v", back, hasty)
			}
		})
	}
}

// TestHeldEntry has followers that have executed an entry at which the leader still is, and
// then something happens. It tells whether the entry is seen before the leader has done
// its work.
func TestHeldEntry(t *testing.T) {
	for name, happens := range map[string]func(c *trial, leader, f int) bool{
		"the leader dies":       func(c *trial, leader, _ int) bool { c.crash(leader); return true },
		"the leader is cut off": func(c *trial, leader, _ int) bool { c.isolate(leader); return true },
		"a follower restarts": func(c *trial, _, f int) bool {
			c.stop(f)
			c.start(f)
			return false
		},
		"its raft instance does": func(c *trial, _, f int) bool { c.nodes[f].instance.restart("test"); return false },
		"it gets a snapshot": func(c *trial, leader, f int) bool {
			c.isolate(f)
			for range 50 {
				c.write(leader, "next")
			}
			r := c.nodes[leader].raft()
			config := r.ReloadableConfig()
			config.TrailingLogs = 1
			if err := errors.Join(r.ReloadConfig(config), c.nodes[leader].Snapshot()); err != nil {
				c.t.Error(err)
			}
			c.net.Heal()
			time.Sleep(30 * time.Second) // raft tries again seldom by now
			if c.nodes[f].Stats().Installs.Load() == 0 {
				c.t.Error("it did not")
			}
			return true
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newTrial(t, 3)
				defer c.close()
				c.write(0, "first")
				l := c.leader(-1)
				f, g := c.nodes[(l+1)%3], c.nodes[(l+2)%3]
				slow := &c.nodes[l].machine.slow
				slow.Store(int64(time.Minute))
				go c.nodes[l].Propose(context.Background(), entry("held"))
				time.Sleep(time.Second)
				slow.Store(0)
				if len(f.machine.values()) != 1 || !f.commits.published.waiting.Load() || !g.commits.published.waiting.Load() {
					t.Fatal("the followers do not hold the entry")
				}
				seen := happens(c, l, (l+1)%3)
				var w onlooker
				time.Sleep(20 * time.Second)
				w.read(f)
				if w.reads.Load() != 1 || w.least.Load() > 1 != seen {
					t.Errorf("a read at a follower sees %d values", w.least.Load())
				}
				c.net.Heal()
				if c.nodes[l].Node == nil {
					c.start(l)
				}
				time.Sleep(time.Minute)
				c.write(0, "last")
				if got := c.settle(); !slices.Contains(got, "held") {
					t.Errorf("values = %v", got)
				}
				if f.commits.published.waiting.Load() || g.commits.published.waiting.Load() {
					t.Error("an entry is still held")
				}
			})
		})
	}
}

// TestReadsDoNotGoBack has one node after the other apply an entry later than the others:
// what one node has shown, all show from then on. Nodes that do not wait until an entry
// is published are found out.
func TestReadsDoNotGoBack(t *testing.T) {
	for name, hasty := range map[string]bool{"published": false, "hasty": true} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newTrial(t, 3)
				defer c.close()
				c.write(0, "first") // and with it the session
				time.Sleep(time.Second)
				var w onlooker
				for i, d := range c.nodes {
					d.machine.slow.Store(int64(500 * time.Millisecond))
					var write sync.WaitGroup
					write.Go(func() { c.write(i, "next") })
					for _, d := range c.nodes {
						d.machine.hasty.Store(hasty)
					}
					for range 600 {
						time.Sleep(time.Millisecond)
						for _, at := range c.nodes {
							w.read(at)
						}
					}
					write.Wait()
					d.machine.slow.Store(0)
					c.settle()
				}
				if back := w.back.Load(); back > 0 != hasty {
					t.Errorf("%d of %d reads went back behind earlier ones", back, w.reads.Load())
				}
			})
		})
	}
}
