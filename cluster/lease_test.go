package cluster

import (
	"context"
	"encoding/binary"
	"flag"
	"math/rand/v2"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"polyreme/raftlog"
)

var leaseSeeds = flag.Int("lease.seeds", 8, "clusters that TestLeasesInTrouble runs")

// newLeaseTrial has three voters, of which the first leads, and a fourth node without a vote.
func newLeaseTrial(t *testing.T) *trial {
	c := newTrial(t, 3)
	t.Cleanup(c.close)
	c.nodes[c.add()].learner = true
	c.start(3)
	c.join(3)
	time.Sleep(time.Second)
	return c
}

// keeps has a voter keep its promises for a part of their time.
func keeps(n *Node, part float64) {
	n.calls.handleNow(methodPromise, func(b []byte) ([]byte, error) {
		return n.reads.doorman.serve(altered(b, func(p *promise) { p.Length = time.Duration(part * float64(p.Length)) }))
	})
}

// grants changes what followers make of a leader's grants.
func grants(n *Node, change func(*grant)) {
	n.calls.handle(methodLease, func(ctx context.Context, b []byte) ([]byte, error) {
		b, err := n.reads.grantor.serve(ctx, b)
		return altered(b, change), err
	})
}

func altered[T any](b []byte, change func(*T)) []byte {
	var v T
	binary.Decode(b, binary.LittleEndian, &v)
	change(&v)
	b, _ = binary.Append(nil, binary.LittleEndian, v)
	return b
}

// leaseRules each bring about a write that a lease could hide, with a rule of lease.go kept or broken.
var leaseRules = map[string]func(c *trial, broken bool){
	"1 no vote": func(c *trial, broken bool) {
		for _, d := range c.nodes {
			if broken {
				keeps(d.Node, 0)
			}
		}
		c.lease()
		c.usurp()
	},
	"1 nor after a start": func(c *trial, broken bool) {
		c.lease()
		for _, i := range []int{1, 2} {
			c.crash(i)
			if c.start(i); broken {
				c.nodes[i].reads.doorman.bind(0)
			}
		}
		c.usurp()
	},
	"2 from the question": func(c *trial, broken bool) {
		c.lease()
		time.Sleep(time.Second)
		c.net.SetDelay("n1", "n0", 300*time.Millisecond)
		c.net.SetDelay("n2", "n0", 300*time.Millisecond)
		if c.lease(); broken {
			c.nodes[0].reads.grantor.extend(time.Now(), promiseTime)
		}
		c.usurp()
	},
	"3 within the leader's": func(c *trial, broken bool) {
		if c.lease(); broken {
			grants(c.nodes[0].Node, func(g *grant) { g.Length = DefaultLease })
		}
		c.nodes[0].reads.grantor.turn <- struct{}{} // a renewal that takes long
		time.Sleep(promiseTime - DefaultLease/4)
		c.lease()
		c.usurp()
	},
	"3 with an index": func(c *trial, broken bool) {
		c.nodes[3].machine.slow.Store(int64(time.Second))
		if c.write(0, "x"); broken {
			grants(c.nodes[0].Node, func(g *grant) { g.Announced = 0 })
		}
		c.lease()
	},
	"4 heard or lost": func(c *trial, broken bool) {
		if c.lease(); broken {
			clear(c.nodes[0].reads.grantor.holders)
		}
		c.isolate(3)
		began := time.Now()
		if c.write(0, "x"); time.Since(began) > DefaultLease+lagFree {
			c.t.Errorf("the write takes %v", time.Since(began))
		}
	},
	"5 what was heard": func(c *trial, broken bool) {
		if c.lease(); broken {
			c.nodes[3].calls.handleNow(methodAnnounce, func([]byte) ([]byte, error) { return nil, nil })
		}
		c.nodes[3].machine.slow.Store(int64(time.Second))
		c.write(0, "x")
	},
	"5 and what was not": func(c *trial, broken bool) {
		c.nodes[3].machine.slow.Store(int64(time.Second))
		c.write(0, "x")
		of := raftlog.Footprint{After: c.nodes[0].machine.AppliedIndex()}
		if c.write(0, otherEntry); broken {
			of.After = 0
		}
		of.Last = c.nodes[0].machine.AppliedIndex()
		c.nodes[3].reads.tenant.heard.Note(of) // before the grant
		c.lease()
	},
	"6 leases end first": func(c *trial, broken bool) {
		if c.lease(); broken {
			clear(c.nodes[0].reads.grantor.holders)
		}
		c.nodes[0].reads.grantor.suspend()()
		c.usurp()
	},
}

func (c *trial) lease() { c.nodes[3].reads.tenant.renew(context.Background()) }

// usurp has the second node stand at once, as after a TimeoutNow that comes late, and write.
func (c *trial) usurp() {
	c.isolate(0)
	c.isolate(3)
	c.nodes[1].instance.electSelf(context.Background())
	c.write(c.leader(0), "x")
}

func TestLeaseRules(t *testing.T) {
	for name, run := range leaseRules {
		for _, broken := range []bool{false, true} {
			synctest.Test(t, func(t *testing.T) {
				c, w := newLeaseTrial(t), onlooker{leased: true}
				run(c, broken)
				w.saw(1)
				go w.read(c.nodes[0])
				w.read(c.nodes[3])
				time.Sleep(5 * time.Second)
				if w.back.Load() > 0 != broken {
					t.Errorf("rule %s, broken: %v: %d stale reads", name, broken, w.back.Load())
				}
			})
		}
	}
}

func TestReadsPassOtherTables(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, w := newLeaseTrial(t), onlooker{leased: true}
		c.write(0, "x")
		time.Sleep(time.Second)
		c.lease()
		c.nodes[3].machine.slow.Store(int64(time.Second))
		c.write(0, otherEntry)
		began := time.Now()
		if w.read(c.nodes[3]); time.Since(began) > 0 || w.reads.Load() != 1 {
			t.Errorf("the read waits %v", time.Since(began))
		}
	})
}

// TestFarHolder: a node that reads asks hardly anybody; when it is far, few writes wait for it.
func TestFarHolder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, w := newLeaseTrial(t), onlooker{leased: true}
		for range 2000 {
			w.read(c.nodes[3])
			time.Sleep(time.Millisecond)
		}
		if asked := c.nodes[3].stats.Reads.Load(); asked > 120 {
			t.Errorf("%d of 2000 reads have asked", asked)
		}
		c.net.SetDelay("n3", "n0", 50*time.Millisecond)
		var waited time.Duration
		for range 100 {
			c.lease()
			began := time.Now()
			c.write(0, "x")
			waited += time.Since(began)
		}
		if waited > 500*time.Millisecond {
			t.Errorf("100 writes take %v", waited)
		}
	})
}

// TestLeasesInTrouble is TestReadsAreLinearizable with leases, sudden elections, and clocks as far apart as they may be.
func TestLeasesInTrouble(t *testing.T) {
	for seed := range *leaseSeeds {
		if testing.Short() && seed > 0 {
			break
		}
		t.Run(strconv.Itoa(seed), func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				c, w, r := newLeaseTrial(t), onlooker{leased: true}, rand.New(rand.NewPCG(uint64(seed), 3))
				stop := w.work(c)
				for range 3 {
					for _, d := range c.nodes {
						keeps(d.Node, 1-1.0/drift)
						grants(d.Node, func(g *grant) { g.Length += g.Length / drift })
					}
					time.Sleep(time.Duration(300+r.IntN(300)) * time.Millisecond)
					if l := c.leader(-1); r.IntN(3) == 0 {
						c.net.Isolate(c.nodes[l].name, c.names()[:3]...)
						c.nodes[(l+1)%3].instance.electSelf(t.Context())
					}
					c.trouble(r)
				}
				stop()
				if leased := c.nodes[3].stats.LeasedReads.Load(); w.back.Load() > 0 || leased == 0 {
					t.Errorf("%d stale reads, %d by a lease", w.back.Load(), leased)
				}
			})
		})
	}
}

// schemaEntry stands for a change of the schema.
const schemaEntry = "alter table"

// TestSchemaLease: a follower whose clients write by key asks hardly anybody. Only changes of the schema wait for it, and it misses none.
func TestSchemaLease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newLeaseTrial(t)
		leader, holder := c.nodes[0], c.nodes[3]
		needs := func(in raftlog.Interest) (raftlog.Index, error) {
			ctx, done := context.WithTimeout(t.Context(), 10*time.Millisecond)
			defer done()
			return holder.ReadIndexByLease(ctx, in)
		}
		var altered raftlog.Index
		for round := range 500 {
			if c.write(0, "x"); round%50 == 49 {
				c.write(0, schemaEntry)
				altered = leader.machine.AppliedIndex()
			}
			if index, err := needs(raftlog.OnlySchema); err != nil || index < altered {
				t.Fatalf("round %d needs index %d (%v), and the schema has changed at %d", round, index, err, altered)
			}
			time.Sleep(4 * time.Millisecond)
		}
		if asked := holder.stats.Reads.Load(); asked > 80 {
			t.Errorf("%d of 500 writes have asked", asked)
		}

		holder.reads.tenant.renewSchema(t.Context())
		c.isolate(3)
		began := time.Now()
		if c.write(0, "x"); time.Since(began) > lagFree {
			t.Errorf("a write of rows waits %v for the holder", time.Since(began))
		}
		if index, err := needs(raftlog.Interest{Tables: witnessed}); err == nil {
			t.Errorf("a query gets index %d by a schema lease", index)
		}
		c.write(0, schemaEntry)
		if index, err := needs(raftlog.OnlySchema); err == nil {
			t.Errorf("the holder goes by index %d after a change of the schema that it has not heard of", index)
		}
	})
}
