package locks

import (
	"context"
	"iter"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"polyreme/raftlog"
)

// Peers is how a Client reaches the leader.
type Peers interface {
	ID() string
	// Leader returns the leader's id, "" when none is known.
	Leader() (id, addr string)
	IsLeader() bool
	// Members returns the ids of all nodes.
	Members() []string
	// CallLocks sends a request to the Serve of another node's Client.
	CallLocks(ctx context.Context, id string, payload []byte) ([]byte, error)
	// Unlocked returns an index that is not before the last log entry which changed rows
	// of a relation, or inserted some, without having locks.
	Unlocked(relation uint32, inserted bool) raftlog.Index
	// Written returns an index that is not before the last log entry which wrote to a relation.
	Written(relation uint32) raftlog.Index
	// Settle waits until the log has what this node proposed before the call.
	Settle(ctx context.Context)
}

const (
	// aliveInterval is how often a node tells the leader which of its blocks live,
	// while there are locks: a release may have got lost. After aliveLimit without
	// a word all its locks are free.
	aliveInterval = 2 * time.Second
	aliveLimit    = 10 * time.Second
	// activeLimit is for how long a node believes that a relation has locks.
	activeLimit = 3 * aliveInterval
	// activeMax bounds the relations that the leader names.
	activeMax = 1 << 14
	callLimit = 5 * time.Second
	// tellLimit bounds how long the first locks of a relation wait for the other nodes.
	tellLimit = 50 * time.Millisecond
)

// Client is one node's part: it serves the Table while this node leads, and
// takes the requests of its sessions to the leader.
type Client struct {
	peers Peers
	run   string // the node's id and its start: what a node held before is not its own
	table *Table

	mu      sync.Mutex                   // guards all below
	active  map[sign]time.Time           // until when somebody may hold locks
	blind   map[uint64]*blind            // by owner of this node
	next    uint64                       // number of the last owner
	owners  map[uint64]struct{}          // of this node, that live
	waiting map[Owner]context.CancelFunc // requests of other nodes being served
	seen    map[string]time.Time         // when other nodes were heard of
	queue   []request                    // to be sent
	sending []request                    // on the way
	kick    chan struct{}                // capacity 1: queue is not empty
}

// NewClient returns a Client; Run does its work in the background.
func NewClient(peers Peers) *Client {
	return &Client{
		peers: peers, run: peers.ID() + "/" + strconv.FormatInt(time.Now().UnixNano(), 36), table: NewTable(), active: map[sign]time.Time{}, blind: map[uint64]*blind{},
		owners: map[uint64]struct{}{}, waiting: map[Owner]context.CancelFunc{}, seen: map[string]time.Time{},
		kick: make(chan struct{}, 1),
	}
}

// Alone returns the Client of a node without others.
func Alone() *Client { return NewClient(alone{}) }

type alone struct{}

func (alone) ID() string                          { return "alone" }
func (alone) Leader() (id, addr string)           { return "alone", "" }
func (alone) IsLeader() bool                      { return true }
func (alone) Members() []string                   { return nil }
func (alone) Unlocked(uint32, bool) raftlog.Index { return 0 }
func (alone) Written(uint32) raftlog.Index        { return 0 }
func (alone) Settle(context.Context)              {}
func (alone) CallLocks(context.Context, string, []byte) ([]byte, error) {
	return nil, nil
}

// NewOwner returns a number for a transaction block of a session, to be released
// when that is over.
func (c *Client) NewOwner(pid uint32) uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.next++
	owner := c.next<<32 | uint64(pid)
	c.owners[owner] = struct{}{}
	return owner
}

// Active tells whether somebody may hold locks of a relation or its rows now. It is
// a hint.
func (c *Client) Active(relation uint32) bool { return c.sees(sign(relation)) }

// Barred tells whether somebody may hold a lock of a relation that excludes all writes,
// also of new rows. It is a hint.
func (c *Client) Barred(relation uint32) bool { return c.sees(sign(relation) | barred) }

// Taken tells whether somebody may have rows of a relation FOR UPDATE, to which no others
// may refer by a foreign key. It is a hint.
func (c *Client) Taken(relation uint32) bool { return c.sees(sign(relation) | taken) }

// Read tells whether a SERIALIZABLE transaction may hold what it has read of a relation.
// It is a hint.
func (c *Client) Read(relation uint32) bool { return c.sees(sign(relation) | read) }

func (c *Client) sees(s sign) bool {
	if c.peers.IsLeader() && c.table.Active(s) {
		return true
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	until, known := c.active[s]
	return known && time.Now().Before(until)
}

// expect notes what has locks for a while. It tells whether one of them is news, or
// will soon be; and whether this node may have changed meanwhile what is held as read, since
// it did not know of that.
func (c *Client) expect(signs iter.Seq[sign]) (news, late bool) {
	now := time.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	for s := range signs {
		if c.isNews(s, now) {
			late = late || s&read != 0 && !c.active[s].After(now)
			c.active[s], news = now.Add(activeLimit), true
		}
	}
	return news, late
}

// isNews tells whether it is not known that a sign holds, or will soon not be.
func (c *Client) isNews(s sign, now time.Time) bool {
	return c.active[s].Sub(now) < activeLimit-aliveInterval
}

// expects tells whether all of that is known to have locks, and to the other nodes as well.
func (c *Client) expects(signs iter.Seq[sign]) bool {
	now := time.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	for s := range signs {
		if c.isNews(s, now) {
			return false
		}
	}
	return true
}

// signs are those of the items of a claim.
func (c *Claim) signs(yield func(sign) bool) {
	last, lastTaken := ^sign(0), sign(0)
	for i := range c.Items {
		it := &c.Items[i]
		s := sign(it.Key.Relation)
		switch it.Mode {
		case SIRead:
			if !yield(s | read) {
				return
			}
			continue
		case Landing:
			continue
		}
		if it.Key.Whole && it.Mode.bit()&conflicts[RowExclusive] != 0 && !yield(s|barred) {
			return
		}
		if !it.Key.Whole && it.Mode == ForUpdate && s != lastTaken {
			if !yield(s | taken) {
				return
			}
			lastTaken = s
		}
		if s != last {
			if !yield(s) {
				return
			}
			last = s
		}
	}
}

// Acquire claims items for an owner. Where the leader cannot be asked everything
// is granted: validation decides.
func (c *Client) Acquire(ctx context.Context, owner uint64, claim Claim) Grant {
	o := Owner{c.run, owner}
	leader, _ := c.peers.Leader()
	if c.peers.IsLeader() {
		return c.acquire(ctx, o, claim)
	}
	if leader == "" {
		return everything(&claim)
	}
	c.expect(claim.signs)
	r := request{op: opAcquire, owner: o, claim: claim, over: c.releases()}
	reply, err := c.peers.CallLocks(ctx, leader, r.encode())
	if ctx.Err() != nil {
		c.send(request{op: opAbandon, owner: o})
		return Grant{Outcome: Abandoned}
	}
	if err != nil {
		return everything(&claim)
	}
	g, err := decodeGrant(reply, len(claim.Items))
	if err != nil {
		return everything(&claim)
	}
	return g
}

// acquire claims items as the leader. The first locks of a relation are granted when the
// other nodes know that it has some, or do not answer soon.
func (c *Client) acquire(ctx context.Context, o Owner, claim Claim) Grant {
	if news, late := c.expect(claim.signs); news {
		limited, cancel := context.WithTimeout(ctx, tellLimit)
		defer cancel()
		c.tellActive(limited, slices.Collect(claim.signs))
		if late {
			c.peers.Settle(limited)
		}
	}
	g := c.table.Acquire(ctx, o, claim)
	c.unlocked(&g, &claim)
	return g
}

// unlocked tells how new a state must be to have what was changed without locks.
func (c *Client) unlocked(g *Grant, claim *Claim) {
	if claim.Keyed != 0 {
		g.Unlocked = c.peers.Unlocked(claim.Keyed, true)
	}
	for s := range claim.signs {
		switch {
		case s.plain():
			g.Unlocked = max(g.Unlocked, c.peers.Unlocked(uint32(s), false))
		case s&read != 0:
			g.AsNewAs = max(g.AsNewAs, c.peers.Written(uint32(s)))
		}
	}
}

// everything grants all items, where nobody keeps them.
func everything(c *Claim) Grant {
	g := Grant{}
	if c.Wait == Skip {
		g.Held = slices.Repeat([]bool{true}, len(c.Items))
	}
	return g
}

// Name is what an entry calls an owner whose locks end with it (Committed).
func (c *Client) Name(owner uint64) string { return c.run + "/" + strconv.FormatUint(owner, 36) }

// Committed ends the locks of the owner that an entry named, which was applied at index.
func (c *Client) Committed(name string, index raftlog.Index) {
	cut := strings.LastIndexByte(name, '/')
	id, err := strconv.ParseUint(name[cut+1:], 36, 64)
	if cut <= 0 || err != nil {
		return
	}
	// A node that does not lead has none, or those of a time when it did, which may come
	// again before they are forgotten.
	if o := (Owner{name[:cut], id}); c.peers.IsLeader() || c.table.Has(o) {
		c.table.Release(o, index)
	}
}

// Done forgets an owner whose locks ended with an entry that named it.
func (c *Client) Done(owner uint64) {
	c.mu.Lock()
	delete(c.owners, owner)
	delete(c.blind, owner)
	c.mu.Unlock()
}

// Release gives up the locks of an owner, whose transaction was committed at
// index, 0 for one that was not. It does not wait.
func (c *Client) Release(owner uint64, index raftlog.Index) {
	c.mu.Lock()
	_, has := c.owners[owner]
	delete(c.owners, owner)
	delete(c.blind, owner)
	c.mu.Unlock()
	if !has {
		return
	}
	o := Owner{c.run, owner}
	c.table.Release(o, index)
	if !c.peers.IsLeader() {
		c.send(request{op: opRelease, owner: o, index: index})
	}
}

// Undo gives up some locks of an owner, which goes on.
func (c *Client) Undo(ctx context.Context, owner uint64, items []Item) {
	o := Owner{c.run, owner}
	c.table.Undo(o, items)
	if c.peers.IsLeader() {
		return
	}
	for part := range slices.Chunk(items, ItemsMax) {
		c.call(ctx, "", &request{op: opUndo, owner: o, claim: Claim{Items: part}})
	}
}

// Lapse gives up locks of an owner whose client sleeps. It does not wait.
func (c *Client) Lapse(owner uint64, items []Item) {
	o := Owner{c.run, owner}
	c.table.Undo(o, items)
	if !c.peers.IsLeader() {
		c.send(request{op: opUndo, owner: o, claim: Claim{Items: items}})
	}
}

// send queues a request that needs no answer.
func (c *Client) send(r request) {
	c.mu.Lock()
	c.queue = append(c.queue, r)
	c.mu.Unlock()
	wake(c.kick)
}

func wake(ch chan struct{}) {
	select {
	case ch <- struct{}{}:
	default:
	}
}

// Run sends releases and signs of life, and as the leader forgets the locks of
// nodes that are gone, until ctx ends.
func (c *Client) Run(ctx context.Context) {
	tick := time.NewTicker(aliveInterval)
	defer tick.Stop()
	for {
		select {
		case <-c.kick:
			c.sendQueued(ctx)
		case <-tick.C:
			c.sweep(ctx)
		case <-ctx.Done():
			return
		}
	}
}

func (c *Client) sendQueued(ctx context.Context) {
	c.mu.Lock()
	queue := c.queue
	c.queue, c.sending = nil, queue
	c.mu.Unlock()
	for i := range queue {
		c.call(ctx, "", &queue[i])
		c.mu.Lock()
		c.sending = queue[i+1:]
		c.mu.Unlock()
	}
}

// releases are those that the leader may not have heard of yet, of many the last.
func (c *Client) releases() (over []ending) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, list := range [][]request{c.sending, c.queue} {
		for _, r := range list {
			if r.op == opRelease {
				over = append(over, ending{r.owner.ID, r.index})
			}
		}
	}
	return over[max(0, len(over)-overMax):]
}

// call sends a request to a node, "" for the leader, and drops the answer.
func (c *Client) call(ctx context.Context, id string, r *request) {
	if id == "" {
		if id, _ = c.peers.Leader(); id == "" {
			return
		}
	}
	if id == c.peers.ID() {
		c.Serve(ctx, r.encode())
		return
	}
	limited, cancel := context.WithTimeout(ctx, callLimit)
	defer cancel()
	c.peers.CallLocks(limited, id, r.encode())
}

// tellActive tells all nodes which relations have, or will have, locks to respect, and
// takes what their blocks have changed there.
func (c *Client) tellActive(ctx context.Context, soon []sign) {
	if !c.peers.IsLeader() {
		return
	}
	active := append(c.table.Signs(activeMax-len(soon)), soon...)
	if len(active) == 0 {
		return
	}
	c.expect(slices.Values(active))
	request := request{op: opActive, active: active}
	payload := request.encode()
	var calls sync.WaitGroup
	for _, id := range c.peers.Members() {
		if id == c.peers.ID() {
			continue
		}
		calls.Go(func() {
			if reply, err := c.peers.CallLocks(ctx, id, payload); err == nil {
				if list, err := decodeConfession(reply); err == nil {
					c.table.Adopt(list)
				}
			}
		})
	}
	c.table.Adopt(c.confess(active))
	calls.Wait()
}

// sweep says that this node lives, and as the leader looks for nodes that do not.
func (c *Client) sweep(ctx context.Context) {
	now := time.Now()
	c.mu.Lock()
	maps.DeleteFunc(c.active, func(_ sign, until time.Time) bool { return until.Before(now) })
	c.mu.Unlock()
	if !c.peers.IsLeader() {
		for _, node := range c.table.Nodes() { // of a time as the leader
			c.table.ReleaseNode(node)
		}
		c.mu.Lock()
		clear(c.seen)
		c.mu.Unlock()
		if below, live, active := c.live(); len(live) > 0 || active {
			c.call(ctx, "", &request{op: opAlive, owner: Owner{c.run, below}, live: live})
		}
		return
	}
	for _, node := range c.table.Nodes() {
		if node == c.run { // its own may have got locks after their entry was applied
			below, live, _ := c.live()
			c.table.Keep(node, below, live)
			continue
		}
		c.mu.Lock()
		last, known := c.seen[node]
		if !known {
			c.seen[node] = now
		}
		c.mu.Unlock()
		if known && now.Sub(last) > aliveLimit {
			c.table.ReleaseNode(node)
		}
	}
	limited, cancel := context.WithTimeout(ctx, callLimit)
	defer cancel()
	c.tellActive(limited, nil)
}

// Leave frees the locks of all owners of this node: their sessions have ended.
func (c *Client) Leave(ctx context.Context) {
	if below, _, active := c.live(); active {
		c.call(ctx, "", &request{op: opAlive, owner: Owner{c.run, below}})
	}
}

// live returns the owners of this node, and the first number that none has had. active
// tells that there may be locks.
func (c *Client) live() (below uint64, live []uint64, active bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return (c.next + 1) << 32, slices.Collect(maps.Keys(c.owners)), len(c.active) > 0
}

// Idle tells that nobody has had locks of late.
func (c *Client) Idle() bool {
	_, _, active := c.live()
	return !active
}

// Holds tells whether this node's table has owners, which it has only while the node leads.
func (c *Client) Holds() bool { return len(c.table.Nodes()) > 0 }

// Serve answers another node's request.
func (c *Client) Serve(ctx context.Context, payload []byte) ([]byte, error) {
	r, err := decodeRequest(payload)
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	c.seen[r.owner.Node] = time.Now()
	c.mu.Unlock()
	switch r.op {
	case opAcquire:
		return c.serveAcquire(ctx, &r)
	case opAlive:
		c.table.Keep(r.owner.Node, r.owner.ID, r.live)
	case opUndo:
		c.table.Undo(r.owner, r.claim.Items)
	case opRelease:
		c.table.Release(r.owner, r.index)
	case opAbandon:
		c.mu.Lock()
		cancel := c.waiting[r.owner]
		c.mu.Unlock()
		if cancel != nil {
			cancel()
		}
	case opList:
		return encodeList(c.table.List()), nil
	case opActive:
		if _, late := c.expect(slices.Values(r.active)); late {
			limited, cancel := context.WithTimeout(ctx, tellLimit)
			defer cancel()
			c.peers.Settle(limited)
		}
		return encodeConfession(c.run, c.confess(r.active)), nil
	}
	return nil, nil
}

// ServeNow answers a request at once if it asks for locks that are free. Else ok is false,
// and the request is for Serve.
func (c *Client) ServeNow(payload []byte) (reply []byte, ok bool) {
	if len(payload) == 0 || payload[0] != opAcquire || !c.peers.IsLeader() {
		return nil, false
	}
	r, err := decodeRequest(payload)
	if err != nil || !c.expects(r.claim.signs) {
		return nil, false
	}
	c.release(&r)
	g, done := c.table.AcquireNow(r.owner, r.claim)
	c.unlocked(&g, &r.claim)
	return g.encode(), done
}

// release ends the owners whose releases come with a request.
func (c *Client) release(r *request) {
	for _, e := range r.over {
		c.table.Release(Owner{r.owner.Node, e.id}, e.index)
	}
}

// serveAcquire waits for locks as the leader.
func (c *Client) serveAcquire(ctx context.Context, r *request) ([]byte, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	c.mu.Lock()
	c.waiting[r.owner] = cancel
	c.mu.Unlock()
	defer func() {
		c.mu.Lock()
		delete(c.waiting, r.owner)
		c.mu.Unlock()
	}()
	if !c.peers.IsLeader() {
		g := everything(&r.claim)
		return g.encode(), nil
	}
	c.release(r)
	g := c.acquire(ctx, r.owner, r.claim)
	return g.encode(), nil
}

// List returns all locks and waits. The owner's node is not told.
func (c *Client) List(ctx context.Context) ([]Held, error) {
	leader, _ := c.peers.Leader()
	if c.peers.IsLeader() || leader == "" {
		return c.table.List(), nil
	}
	limited, cancel := context.WithTimeout(ctx, callLimit)
	defer cancel()
	r := request{op: opList, owner: Owner{Node: c.run}}
	reply, err := c.peers.CallLocks(limited, leader, r.encode())
	if err != nil {
		return nil, err
	}
	return decodeList(reply)
}
