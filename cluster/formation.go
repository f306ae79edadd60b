package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"polyreme/raftlog"
)

// Forming a cluster
//
// New nodes that are started alike, in any order, choose one of themselves to found the cluster. The others join it.
// Each asks all seeds, again and again, whom the nodes there back:
//
//	(1) A node that finds a member of a cluster joins that.
//	(2) A node is a candidate at first, and backs itself, unless it cannot found a cluster.
//	(3) When the expected number of nodes has answered, it backs the candidate with the lowest id. A candidate
//	    that backs another has withdrawn, for ever.
//	(4) A node leaves another's side only when that one says that it has withdrawn. Whom it backs is durable before
//	    anybody is told.
//	(5) A candidate founds the cluster when the expected number of nodes backs it, and these are more than all other
//	    nodes that may be at the seeds.
//
// Two founders would have a backer in common (5). That one has left the side of the first, which therefore had
// withdrawn (4), and so was no founder (3). So there is one cluster, however many nodes start and whichever can reach
// each other. The price is that its backers wait for a candidate that does not answer: it may have founded one.

// formationPoll is the time between two rounds of questions.
const formationPoll = 200 * time.Millisecond

// Formation says with whom a new node is to form a cluster.
type Formation struct {
	ID     string
	Expect int // how many nodes it takes
	Seeds  []string
	// Backs is the id of the node that this one backs: at first its own, or "" if it cannot found a cluster.
	// Keep makes another one durable.
	Backs string
	Keep  func(backs string) error

	Listener net.Listener // the peer port; Form closes it
	Dial     func(ctx context.Context, addr string) (net.Conn, error)
	Resolve  Resolver
	Logger   *slog.Logger
}

// pledge is what a node answers that has no cluster yet.
type pledge struct {
	ID     string `json:"id"`
	Expect int    `json:"expect"`
	Backs  string `json:"backs"`
}

func (p pledge) isCandidate() bool { return p.ID != "" && p.Backs == p.ID }

// canvass is what a round of questions has found.
type canvass struct {
	pledges  map[string]pledge // by id, with that of this node
	silent   int               // how many more nodes there may be
	troubles []string          // why these do not count
	member   string            // the address of a member of a cluster, "" for none
}

// Formed is what a node is to do with a cluster.
type Formed struct {
	Founds  bool   // else it joins one
	Cluster string // the id of that one
}

// Form returns when this node is to found the cluster, or to join it.
func Form(ctx context.Context, f Formation) (Formed, error) {
	g, peers := newGroup(), newPeers(f.ID, "", "", f.Dial)
	defer g.close()
	calls, mux := newCalls(g, kindCalls, peers), newMux(f.Listener, peers, g, f.Logger)
	defer mux.Close()
	var own atomic.Pointer[pledge]
	own.Store(&pledge{f.ID, f.Expect, f.Backs})
	calls.handleNow(methodPledge, func([]byte) ([]byte, error) { return json.Marshal(own.Load()) })
	mux.services[kindCalls] = calls
	g.start(mux.serve)
	for reported := time.Now().Add(time.Second - joinReport); ; {
		now := *own.Load()
		c := f.canvass(ctx, calls, now)
		if c.member != "" {
			if id, err := Probe(ctx, f.Dial, c.member, raftlog.Newest); err == nil {
				return Formed{Cluster: id}, nil
			}
		} else if c.elects(now) {
			return Formed{Founds: true}, nil
		} else if backs := c.choice(now); backs != now.Backs {
			if err := f.Keep(backs); err != nil {
				return Formed{}, err
			}
			own.Store(&pledge{f.ID, f.Expect, backs})
		}
		if time.Since(reported) >= joinReport && ctx.Err() == nil {
			reported = time.Now()
			f.Logger.Info("no cluster yet", "why", c.obstacle(now), "troubles", strings.Join(c.troubles, "; "))
		}
		if !sleep(ctx, formationPoll) {
			return Formed{}, ctx.Err()
		}
	}
}

// canvass asks all addresses of all seeds.
func (f *Formation) canvass(ctx context.Context, calls *calls, own pledge) canvass {
	c := canvass{pledges: map[string]pledge{own.ID: own}}
	var mu sync.Mutex // guards c, and the counts of each seed
	var asked sync.WaitGroup
	// A node may have a record in each family of addresses, and need not answer at both. So a seed stands for as many
	// silent nodes as it has silent addresses in the better family.
	silent := make([]map[bool]int, len(f.Seeds))
	for i, seed := range f.Seeds {
		silent[i] = map[bool]int{}
		for _, addr := range f.Resolve.Expand(ctx, seed) {
			asked.Go(func() {
				p, err := f.ask(ctx, calls, addr)
				mu.Lock()
				defer mu.Unlock()
				ipv6 := strings.HasPrefix(addr, "[")
				silent[i][ipv6] += c.add(addr, p, err)
			})
		}
	}
	asked.Wait()
	for _, families := range silent {
		c.silent += slices.Min(slices.Collect(maps.Values(families)))
	}
	slices.Sort(c.troubles)
	return c
}

func (f *Formation) ask(ctx context.Context, calls *calls, addr string) (p pledge, err error) {
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	reply, err := calls.callAt(ctx, addr, methodPledge, nil)
	if err == nil {
		err = json.Unmarshal(reply, &p)
	}
	if err == nil && p.Expect != f.Expect {
		err = fmt.Errorf("the node at %s has --bootstrap-expect %d: give all the same", addr, p.Expect)
	}
	return p, err
}

// add takes the answer of an address, and returns 1 if it is a silent one.
func (c *canvass) add(addr string, p pledge, err error) (silent int) {
	switch {
	case err == nil:
		c.pledges[p.ID] = p
	case errors.Is(err, errMethod): // only a node without a cluster has it
		c.member = addr
	default:
		c.troubles, silent = append(c.troubles, err.Error()), 1
	}
	return silent
}

// elects is rule 5.
func (c *canvass) elects(own pledge) bool {
	backers := 0
	for _, p := range c.pledges {
		if p.Backs == own.ID {
			backers++
		}
	}
	return own.isCandidate() && backers >= own.Expect && backers > len(c.pledges)-backers+c.silent
}

// choice returns whom this node is to back, by rules 3 and 4.
func (c *canvass) choice(own pledge) string {
	backed, answers := c.pledges[own.Backs]
	free := own.Backs == "" || own.isCandidate() || answers && !backed.isCandidate()
	if free && len(c.pledges) >= own.Expect {
		for _, id := range slices.Sorted(maps.Keys(c.pledges)) {
			if c.pledges[id].isCandidate() {
				return id
			}
		}
	}
	return own.Backs
}

// obstacle tells an operator what this node waits for.
func (c *canvass) obstacle(own pledge) string {
	_, answers := c.pledges[own.Backs]
	switch {
	case own.Backs != "" && !answers:
		return fmt.Sprintf("node %s is to found it, and does not answer: start it, or if it is lost, clear the data directories of all nodes", own.Backs)
	case len(c.pledges) < own.Expect:
		return fmt.Sprintf("%d of %d nodes are there", len(c.pledges), own.Expect)
	case len(c.pledges) <= c.silent:
		return fmt.Sprintf("%d nodes are there, but %d more at the addresses of --join could form a cluster of their own", len(c.pledges), c.silent)
	case c.choice(own) == "":
		return "none of the nodes that are there can found one: start one that has a vote and data"
	}
	return "the nodes are choosing its founder"
}
