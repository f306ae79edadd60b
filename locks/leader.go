package locks

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"polyreme/raftlog"
)

const (
	// silentLimit is how long the leader waits for a node to hand in its locks. A node that has not
	// answered is silent, and is not waited for again until it does.
	silentLimit = 2 * time.Second
	// The locks of a node are free when it has not been heard of for lostLimit and is silent, and
	// after aliveLimit in any case.
	lostLimit  = 3 * time.Second
	aliveLimit = 10 * time.Second
	// lingerTime is how long a gate stays closed after it was needed last.
	lingerTime = 2 * time.Second
	// callAttempts is how often a call that fails at once is made: its connection may have been old.
	callAttempts = 3
)

// leader is the part of a node that grants locks, for one term.
type leader struct {
	client  *Client
	term    raftlog.Term
	table   *Table
	handIns handIns
	// turn holds a token while the nodes are told of the gates: one round at a time.
	turn chan struct{}
	// lasts ends when the node leads no more.
	lasts context.Context
	stop  context.CancelFunc

	mu     sync.Mutex // guards all below
	ready  bool       // the nodes have handed in what they held before this term
	closed map[gate]*closure
	began  raftlog.Index           // the table knows the holders of locks after this entry
	opened raftlog.Index           // gateList.opened
	rounds uint64                  // how often the gates were told
	nodes  map[string]standing     // by the id of the node
	heard  map[string]time.Time    // by the run of the node
	losers recent[Owner, struct{}] // that have lost locks to others
}

// closure is a gate that is closed, or about to be.
type closure struct {
	done   bool          // all nodes know, and have handed in their locks
	since  raftlog.Index // what passed the gate before and has ended is in the state at this entry
	needed time.Time     // when a request needed it last
}

// gateList is what the leader tells the nodes.
type gateList struct {
	term   raftlog.Term
	run    string // the leader's
	number uint64 // of the round; a later list replaces an earlier one
	closed []gate
	fresh  int  // the locks that have passed the first so many are to be handed in
	recall bool // all locks are
	// opened is the entry at which the leader has last opened a gate, or has become ready.
	opened raftlog.Index
	// standing is an entry after the last mark of the node, and lost has the numbers of its owners that have lost locks
	// to others (standing.go). A recall has neither.
	standing raftlog.Index
	lost     []uint64
}

func newLeader(c *Client, term raftlog.Term) *leader {
	l := &leader{
		client: c, term: term, table: NewTable(), turn: make(chan struct{}, 1),
		closed: map[gate]*closure{}, nodes: map[string]standing{}, heard: map[string]time.Time{},
		losers: recent[Owner, struct{}]{limit: endedMax},
	}
	l.table.advisoryWaits = c.peers.AdvisoryWaits
	l.lasts, l.stop = context.WithCancel(context.Background())
	return l
}

// resign ends all waits. There may be no leader.
func (l *leader) resign() {
	if l != nil {
		l.stop()
		l.table.ReleaseAll(func(Owner) bool { return true }, 0)
	}
}

// serve answers a message.
func (l *leader) serve(ctx context.Context, m *message) ([]byte, error) {
	l.take(m)
	switch m.op {
	case opAcquire:
		if err := l.closeGates(ctx, &m.request); err != nil {
			return nil, err
		}
		if outcome := l.admits(m.owner); outcome != Granted {
			return (&Grant{Outcome: outcome}).encode(), l.lasts.Err()
		}
		began := l.lastWrite(&m.request)
		g := l.table.Acquire(ctx, m.owner, &m.request)
		if g.Waited {
			g.Began = began
		}
		if !l.complete(&m.request, &g) { // a gate has opened before the table knew that it is needed
			g.Outcome = Abandoned
		}
		return g.encode(), l.lasts.Err()
	case opHello:
		return nil, l.inTurn(ctx, func() { l.welcome(nodeOf(m.owner.Node)) })
	case opList:
		err := l.closeGates(ctx, &Request{})
		return encodeList(l.table.List()), err
	case opExamine:
		v := l.table.Examine(m.owner.PID())
		return appendNumbers(nil, uint64(flag(v.Deadlock)), uint64(v.Overtake)), nil
	case opWaits:
		return encodeWaits(l.table.Waits()), nil
	}
	return nil, nil
}

// lastWrite is Grant.Began for a request that comes now.
func (l *leader) lastWrite(r *Request) raftlog.Index {
	first := slices.IndexFunc(r.Items, func(it Item) bool { return it.Key.Scope == OneRow })
	if first < 0 {
		return 0
	}
	return l.client.peers.Written(r.Items[first].Key.Relation)
}

// take does what a message says that needs no answer.
func (l *leader) take(m *message) {
	l.hear(m.owner.Node)
	switch m.op {
	case opRelease:
		l.table.Release(m.owner, m.index)
	case opUndo:
		l.handIns.withdraw(m)
		l.table.Undo(m.owner, m.request.number, m.request.Items)
	case opOffer:
		l.table.Offer(m.owner, m.offers)
	case opAlive:
		slices.Sort(m.live)
		l.releaseAll(func(o Owner) bool {
			_, lives := slices.BinarySearch(m.live, o.ID)
			return o.Node == m.owner.Node && o.ID < m.owner.ID && !lives
		})
	}
}

func (l *leader) hear(run string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.heard[run] = time.Now()
}

func (l *leader) releaseAll(gone func(Owner) bool) {
	l.table.ReleaseAll(gone, l.client.peers.AppliedIndex())
}

// acquireNow answers a request that needs neither a wait nor a round.
func (l *leader) acquireNow(o Owner, r *Request) (g Grant, done bool) {
	if !l.complete(r, &g) || l.admits(o) != Granted {
		return g, false
	}
	g, done = l.table.AcquireNow(o, r)
	return g, done && l.complete(r, &g)
}

// complete tells whether the leader is ready and the gates of a request are closed, and keeps them so
// for a while. It adds to the grant what the table does not know.
func (l *leader) complete(r *Request, g *Grant) bool {
	now := time.Now()
	l.mu.Lock()
	defer l.mu.Unlock()
	for of := range r.gates {
		c := l.closed[of]
		if c == nil || !c.done {
			return false
		}
		c.needed, g.unknown = now, max(g.unknown, c.since)
		if of&landingGate != 0 { // not every writer waits for SIRead
			g.committed = max(g.committed, l.client.peers.Written(uint32(of)))
		}
	}
	for i := 0; r.Yields && i < len(r.Items); i++ { // The table knows nothing of the writes that pass an open gate.
		relation := r.Items[i].Key.Relation
		if c := l.closed[gate(relation)|rowsGate]; c == nil || !c.done {
			g.unknown = max(g.unknown, l.client.peers.Written(relation))
		}
	}
	g.unknown = max(g.unknown, l.began)
	return l.ready
}

// closeGates closes the gates of a request on all nodes.
func (l *leader) closeGates(ctx context.Context, r *Request) error {
	if l.complete(r, &Grant{}) {
		return nil
	}
	return l.inTurn(ctx, func() { l.close(slices.Collect(r.gates)) })
}

// inTurn runs f when no other round is under way and the leader is ready.
func (l *leader) inTurn(ctx context.Context, f func()) error {
	select {
	case l.turn <- struct{}{}:
		defer func() { <-l.turn }()
	case <-ctx.Done():
		return ctx.Err()
	}
	if err := l.recall(); err != nil {
		return err
	}
	f()
	return l.lasts.Err()
}

// recall makes the leader ready: the nodes hand in all their locks, and the state has those of prepared transactions.
func (l *leader) recall() error {
	l.mu.Lock()
	ready := l.ready
	l.mu.Unlock()
	if ready {
		return nil
	}
	peers := l.client.peers
	l.round(peers.Members(), nil, true)
	ctx, done := context.WithTimeout(l.lasts, aliveLimit)
	defer done()
	if err := peers.CatchUp(ctx); err != nil {
		return err
	}
	for _, p := range peers.Prepared() {
		l.table.Adopt(p.held())
	}
	l.mu.Lock()
	l.began = peers.AppliedIndex()
	l.opened, l.ready = l.began, true
	l.mu.Unlock()
	if !l.close(slices.Collect(maps.Keys(l.table.neededGates()))) {
		l.round(l.answering(), nil, false)
	}
	return nil
}

// close closes those of some gates that are open, and tells whether there were any.
func (l *leader) close(gates []gate) bool {
	var fresh []gate
	l.mu.Lock()
	for _, g := range gates {
		if l.closed[g] == nil {
			l.closed[g], fresh = &closure{}, append(fresh, g)
		}
	}
	l.mu.Unlock()
	if len(fresh) == 0 {
		return false
	}
	l.round(l.answering(), fresh, false)
	for _, g := range fresh {
		if relation := uint32(g); g == gate(relation)|rowsGate {
			l.table.notePassed(relation, l.client.peers.Written(relation))
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, g := range fresh {
		*l.closed[g] = closure{done: true, since: l.client.peers.AppliedIndex(), needed: time.Now()}
	}
	return true
}

// welcome takes in a node that has started, or was silent.
func (l *leader) welcome(id string) {
	l.round([]string{id}, nil, true)
	if slices.Contains(l.answering(), id) && !l.close(slices.Collect(maps.Keys(l.table.neededGates()))) {
		l.round([]string{id}, nil, false)
	}
}

// answering returns the members that are not silent.
func (l *leader) answering() []string {
	members := l.client.peers.Members()
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.DeleteFunc(members, func(id string) bool { return l.nodes[id].silent })
}

// round tells nodes which gates are closed, and adopts the locks that have passed the fresh ones, or
// with recall all that they hold.
func (l *leader) round(nodes []string, fresh []gate, recall bool) {
	l.mu.Lock()
	l.rounds++
	list := gateList{term: l.term, run: l.client.run, number: l.rounds, closed: slices.Clone(fresh), fresh: len(fresh), recall: recall, opened: l.opened}
	for g := range l.closed {
		if !slices.Contains(fresh, g) {
			list.closed = append(list.closed, g)
		}
	}
	l.mu.Unlock()
	ctx, done := context.WithTimeout(l.lasts, silentLimit)
	defer done()
	var calls sync.WaitGroup
	l.handIns.begin(list.number)
	defer l.handIns.begin(0)
	failed := make([]string, len(nodes))
	for i, id := range nodes {
		calls.Go(func() {
			if err := l.tellGates(ctx, id, list); err != nil {
				failed[i] = id
			}
		})
	}
	calls.Wait()
	l.giveUp(slices.DeleteFunc(failed, func(id string) bool { return id == "" })...)
}

// tellGates tells one node. It is silent no more if it answers.
func (l *leader) tellGates(ctx context.Context, id string, list gateList) (err error) {
	l.mu.Lock()
	was := l.nodes[id]
	if !list.recall {
		list.standing, list.lost = l.client.peers.AppliedIndex(), was.lost
	}
	l.mu.Unlock()
	var reply []byte
	for range callAttempts {
		if reply, err = l.client.call(ctx, id, &message{op: opGates, gates: list}); err == nil {
			break
		}
		pause(ctx, retryPause)
	}
	if err != nil {
		return err
	}
	run, held, err := decodeReport(reply)
	if err != nil {
		return err
	}
	var lost []uint64
	l.hear(run)
	l.releaseAll(func(o Owner) bool { return o.Node != run && nodeOf(o.Node) == id })
	l.handIns.take(held, func(held []Held) {
		if was.silent {
			lost = l.table.Readopt(held, was.since)
		} else {
			l.table.Adopt(held)
		}
	})
	l.mu.Lock()
	defer l.mu.Unlock()
	l.nodes[id] = standing{lost: lost}
	for _, loser := range lost {
		l.losers.put(Owner{run, loser}, struct{}{})
	}
	return nil
}

// tend frees the locks of nodes that are gone, opens the gates that nobody needs, and looks for the
// nodes that were silent.
func (l *leader) tend(ctx context.Context) {
	l.table.tidy()
	for _, run := range l.table.Nodes() {
		if run != noNode && l.gone(run) {
			_ = l.inTurn(ctx, func() { l.dispossess(run) }) // it fails where there is nothing left to tend
		}
	}
	l.mu.Lock()
	ready, busy := l.ready, len(l.closed) > 0
	maps.DeleteFunc(l.heard, func(_ string, at time.Time) bool { return time.Since(at) > 2*aliveLimit })
	l.mu.Unlock()
	if !ready {
		return // nobody has wanted a lock in this term
	}
	back := l.returned(ctx)
	if !busy && len(back) == 0 {
		return
	}
	_ = l.inTurn(ctx, func() {
		for _, id := range back {
			l.welcome(id)
		}
		l.openGates()
		l.round(l.answering(), nil, false)
	})
}

// gone tells whether a run of a node has lost its locks.
func (l *leader) gone(run string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if _, known := l.heard[run]; !known {
		l.heard[run] = time.Now()
	}
	quiet := time.Since(l.heard[run])
	return run != l.client.run && (quiet > aliveLimit || quiet > lostLimit && l.nodes[nodeOf(run)].silent)
}

// returned are the silent members that answer again.
func (l *leader) returned(ctx context.Context) []string {
	answering := l.answering()
	silent := slices.DeleteFunc(l.client.peers.Members(), func(id string) bool { return slices.Contains(answering, id) })
	ctx, done := context.WithTimeout(ctx, tick/2)
	defer done()
	var calls sync.WaitGroup
	for i, id := range silent {
		calls.Go(func() {
			if _, err := l.client.call(ctx, id, &message{op: opWeak}); err != nil {
				silent[i] = ""
			}
		})
	}
	calls.Wait()
	return slices.DeleteFunc(silent, func(id string) bool { return id == "" })
}

// openGates opens the gates that have not been needed for lingerTime.
func (l *leader) openGates() {
	l.mu.Lock()
	defer l.mu.Unlock()
	needed := l.table.neededGates()
	for g, c := range l.closed {
		if _, held := needed[g]; held {
			c.needed = time.Now()
		} else if time.Since(c.needed) > lingerTime {
			delete(l.closed, g)
			l.opened = l.client.peers.AppliedIndex()
		}
	}
}
