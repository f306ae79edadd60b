package cluster

import (
	"context"
	"encoding/binary"
	"maps"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"polyreme/raftlog"
)

const (
	// A holder that a write has waited for longer than lagFree gets no lease for lagFactor times the excess.
	lagFree   = 5 * time.Millisecond
	lagFactor = 100
	// releaseLimit bounds the wait for voters to take back their promises, which run out anyway.
	releaseLimit = 50 * time.Millisecond
)

// grantor is the leader's side of lease.go.
type grantor struct {
	node *Node
	lease
	turn chan struct{} // capacity 1: full while the lease is renewed or suspended; guards last
	last promise

	mu            sync.Mutex // guards all below
	announced     uint64
	holders       leases
	schemaHolders leases // of leases that cover only the schema
	barred        map[string]time.Time
}

// leases has the end of each node's lease.
type leases map[string]time.Time

func (l leases) extend(id string, until time.Time) {
	if until.After(l[id]) {
		l[id] = until
	}
}

// renew has the leader's lease outlast one that is granted now. An only voter has none: it elects itself at once.
func (g *grantor) renew(ctx context.Context) {
	select {
	case g.turn <- struct{}{}:
		defer func() { <-g.turn }()
	default:
		return
	}
	n, asked := g.node, time.Now()
	term := n.leadership.ready.Load()
	others, self := n.otherVoters()
	if !self || len(others) == 0 || !n.leadsIn(term) || g.left(asked) > n.cfg.Timing.Lease {
		return
	}
	if g.poll(ctx, promise{term, g.last.Number + 1, promiseTime}, others, (len(others)+1)/2) {
		g.extend(asked, promiseTime)
	}
}

// poll tells whether this node and so many others have taken a promise. No question is sent after it has returned.
func (g *grantor) poll(ctx context.Context, p promise, others []raft.Server, need int) bool {
	ctx, done := impatient(ctx, max(p.Length, releaseLimit))
	var asking sync.WaitGroup
	defer asking.Wait()
	defer done()
	g.last = p
	question, _ := binary.Append(nil, binary.LittleEndian, p) // its size is fixed
	answers := make(chan error, len(others))
	for _, s := range others {
		asking.Go(func() {
			_, err := g.node.calls.call(ctx, string(s.ID), methodPromise, question)
			answers <- err
		})
	}
	_, err := g.node.reads.doorman.serve(question)
	for i := 0; i < len(others) && need > 0; i++ {
		if <-answers == nil {
			need--
		}
	}
	return err == nil && need == 0
}

// impatient ends after a time that is too short to give up a connection for, as a deadline would.
func impatient(ctx context.Context, limit time.Duration) (context.Context, func()) {
	ctx, cancel := context.WithCancel(ctx)
	timer := time.AfterFunc(limit, cancel)
	return ctx, func() {
		timer.Stop()
		cancel()
	}
}

// serve grants a lease, which may be of no length.
func (g *grantor) serve(ctx context.Context, question []byte) ([]byte, error) {
	return g.grant(ctx, string(question), g.holders)
}

// serveSchema grants a lease that covers only the schema.
func (g *grantor) serveSchema(ctx context.Context, question []byte) ([]byte, error) {
	return g.grant(ctx, string(question), g.schemaHolders)
}

func (g *grantor) grant(ctx context.Context, id string, among leases) ([]byte, error) {
	n := g.node
	if _, member := n.suffrage(id); !member {
		return nil, errNotMember
	}
	g.renew(ctx)
	g.mu.Lock()
	defer g.mu.Unlock()
	now, answer := time.Now(), grant{Announced: max(g.announced, n.commits.published.index.Load())}
	if !now.Before(g.barred[id]) {
		answer.Length = min(n.cfg.Timing.Lease, g.left(now))
	}
	among.extend(id, now.Add(answer.Length))
	return binary.Append(nil, binary.LittleEndian, answer)
}

// holding returns the running leases that cover what some entries change. Later grants will know of these entries.
func (g *grantor) holding(of raftlog.Footprint) leases {
	g.mu.Lock()
	defer g.mu.Unlock()
	concerned := []leases{g.holders, g.schemaHolders}
	if g.announced = max(g.announced, uint64(of.Last)); of.Tables != raftlog.AllTables {
		concerned = concerned[:1]
	}
	running := leases{}
	for _, some := range concerned {
		maps.DeleteFunc(some, func(_ string, until time.Time) bool { return time.Until(until) <= 0 })
		for id, until := range some {
			running.extend(id, until)
		}
	}
	return running
}

// announce returns when no read by a lease can miss some entries, or ctx has ended.
func (g *grantor) announce(ctx context.Context, of raftlog.Footprint) {
	g.node.reads.tenant.heard.Note(of)
	var telling sync.WaitGroup
	for id, until := range g.holding(of) {
		telling.Go(func() { g.tell(ctx, id, until, of) })
	}
	telling.Wait()
}

func (g *grantor) tell(ctx context.Context, id string, until time.Time, of raftlog.Footprint) {
	payload, _ := binary.Append(nil, binary.LittleEndian, of) // its size is fixed
	began := time.Now()
	ctx, done := impatient(ctx, until.Sub(began))
	defer done()
	if _, err := g.node.calls.call(ctx, id, methodAnnounce, payload); err != nil {
		<-ctx.Done()
	}
	if excess := min(time.Since(began), promiseTime) - lagFree; excess > 0 {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.barred[id] = time.Now().Add(lagFactor * excess)
	}
}

// suspend ends all leases and promises, until resume is called. Reads and writes go on meanwhile.
func (g *grantor) suspend() (resume func()) {
	g.turn <- struct{}{}
	g.until.Store(nil)
	for _, until := range g.holding(raftlog.Footprint{Tables: raftlog.AllTables}) {
		time.Sleep(time.Until(until))
	}
	others, _ := g.node.otherVoters()
	g.poll(g.node.group.ctx, promise{max(g.last.Term, g.node.leadership.ready.Load()), g.last.Number + 1, 0}, others, len(others))
	return func() { <-g.turn }
}

// unleased has raft change who votes, or who leads.
func (n *Node) unleased(change func(*raft.Raft) raft.Future) error {
	defer n.reads.grantor.suspend()()
	return change(n.raft()).Error()
}
