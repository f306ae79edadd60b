package locks

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"polyreme/raftlog"
)

// Peers is the cluster as the locks of one database see it.
type Peers interface {
	ID() string
	// Leadership returns the leader's id, "" when none is known, and this node's term. The context
	// ends when the leader is another one.
	Leadership() (id string, term raftlog.Term, lasts context.Context)
	IsLeader() bool
	// Members returns the ids of all nodes.
	Members() []string
	// CallLocks sends a message to the Serve of another node's Client.
	CallLocks(ctx context.Context, id string, payload []byte) ([]byte, error)
	// Notice makes a message for the leader's ServeNow the raftlog.Entry.Notice of an entry.
	Notice(payload []byte) []byte
	// ProposeWithin carries an entry through the log, unless a majority is out of reach for so long.
	ProposeWithin(ctx context.Context, e *raftlog.Entry, limit time.Duration) (raftlog.Result, raftlog.Index, error)
	// CatchUp waits until this node has applied all that is committed.
	CatchUp(ctx context.Context) error
	AppliedIndex() raftlog.Index
	// Written returns an index that is not before the last entry which wrote to a relation.
	Written(relation uint32) raftlog.Index
	// Prepared returns the prepared transactions of the newest state.
	Prepared() []Prepared
	// AdvisoryWaits returns enough of the waits for advisory locks in that state to show every circle. The caller
	// may change the list.
	AdvisoryWaits() []AdvisoryWait
}

const (
	// tick is how often nodes tell the leader which of their owners live, while there are locks, and
	// how often the leader looks after nodes and gates.
	tick = time.Second
	// retryPause is the time between two attempts to reach the leader.
	retryPause = 10 * time.Millisecond
	// askLimit bounds a question for what pg_locks shows.
	askLimit = 2 * time.Second
)

// Client is one node's part: it has the Holders of its sessions and the gates, takes requests to
// the leader, and is that while the node leads.
type Client struct {
	peers Peers
	run   string // the node's id and its start: what a node held before is not its own

	mu        sync.Mutex // guards all below, and the Holders
	holders   map[uint64]*Holder
	lastOwner uint64
	gates     gateList // as the leader has told them last
	closed    map[gate]struct{}
	opened    openings
	standing  raftlog.Index // the newest gateList.standing
	informed  bool          // a leader has told this run of the node about the gates
	recalls   uint64        // how often a leader has asked for all locks
	untold    bool          // the leader may have missed a release
	leader    *leader       // of the term in which this node leads, or led last; else nil
}

// NewClient returns a Client; Run does its work in the background.
func NewClient(peers Peers) *Client {
	return &Client{
		peers: peers, run: peers.ID() + "/" + strconv.FormatInt(time.Now().UnixNano(), 36),
		holders: map[uint64]*Holder{}, closed: map[gate]struct{}{}, opened: newOpenings(),
	}
}

// nodeOf returns the id of the node that has a run.
func nodeOf(run string) string { return run[:max(strings.LastIndexByte(run, '/'), 0)] }

// passes tells whether a lock is weak and its gate is open. The mutex is held.
func (c *Client) passes(it Item) bool {
	_, weak := it.gate()
	return weak && !it.behind(c.isClosed)
}

func (c *Client) isClosed(g gate) bool {
	_, closed := c.closed[g]
	return closed
}

// Introduce has the leader tell a node that has just started which gates are closed. Without a
// leader they count as open: nothing can be written then.
func (c *Client) Introduce(ctx context.Context) {
	c.mu.Lock()
	informed := c.informed
	c.mu.Unlock()
	if !informed {
		c.Rejoin(ctx)
	}
}

var errNoLeader = errors.New("the leader of locks is not known")

// leadership returns the leader's id, and a context that ends with ctx or when the leader is another.
func (c *Client) leadership(ctx context.Context) (id string, lasts context.Context, done func(), err error) {
	id, term, known := c.peers.Leadership()
	c.mu.Lock()
	deposed := term < c.gates.term || term == c.gates.term && id != nodeOf(c.gates.run)
	c.mu.Unlock()
	if id == "" || deposed {
		return "", nil, nil, errNoLeader
	}
	lasts, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(known, cancel)
	return id, lasts, func() { stop(); cancel() }, nil
}

// callLeader sends a message to the leader, once.
func (c *Client) callLeader(ctx context.Context, m *message) ([]byte, error) {
	id, ctx, done, err := c.leadership(ctx)
	if err != nil {
		return nil, err
	}
	defer done()
	return c.call(ctx, id, m)
}

func (c *Client) call(ctx context.Context, id string, m *message) ([]byte, error) {
	if id == c.peers.ID() {
		return c.serve(ctx, m)
	}
	return c.peers.CallLocks(ctx, id, m.encode())
}

// tell sends the leader a message that needs no answer. What it misses, it learns from the next
// sign of life.
func (c *Client) tell(m *message) {
	if l := c.leading(); l != nil {
		l.take(m)
		return
	}
	ctx, done := context.WithTimeout(context.Background(), tellLimit)
	defer done()
	if _, err := c.callLeader(ctx, m); err != nil {
		c.mu.Lock()
		c.untold = true
		c.mu.Unlock()
	}
}

// acquire has a leader answer a request.
func (c *Client) acquire(ctx context.Context, o Owner, r *Request) Grant {
	if l := c.leading(); l != nil {
		if g, done := l.acquireNow(o, r); done {
			return g
		}
	}
	var lost time.Time // since when no leader answers
	for {
		began := time.Now()
		g, err := c.acquireOnce(ctx, o, r)
		switch {
		case ctx.Err() != nil:
			return Grant{Outcome: Abandoned}
		case err == nil && g.Outcome != Abandoned:
			return g
		case lost.IsZero() || time.Since(began) > silentLimit: // it has waited at one
			lost = time.Now()
		case r.Patience > 0 && time.Since(lost) > r.Patience:
			return Grant{Outcome: Unreachable}
		}
		if pause(ctx, retryPause); c.hasLost(o) {
			return Grant{Outcome: Lost}
		}
	}
}

func (c *Client) acquireOnce(ctx context.Context, o Owner, r *Request) (Grant, error) {
	reply, err := c.callLeader(ctx, &message{op: opAcquire, owner: o, request: *r})
	if err != nil {
		return Grant{}, err
	}
	return decodeGrant(reply, r)
}

func pause(ctx context.Context, d time.Duration) {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ctx.Done():
	}
}

// leading returns the leader's part while this node leads, else nil. Each term has a new one.
func (c *Client) leading() *leader {
	_, term, _ := c.peers.Leadership()
	leads := c.peers.IsLeader()
	c.mu.Lock()
	defer c.mu.Unlock()
	if !leads || term < c.gates.term {
		return nil
	}
	if c.leader == nil || c.leader.term < term {
		c.leader.resign()
		c.leader = newLeader(c, term)
	}
	return c.leader
}

// Committed ends the locks of the owner that an entry named, which was applied at index.
func (c *Client) Committed(name string, index raftlog.Index) {
	cut := strings.LastIndexByte(name, '/')
	id, err := strconv.ParseUint(name[cut+1:], 36, 64)
	if l := c.leading(); l != nil && cut > 0 && err == nil {
		l.table.Release(Owner{name[:cut], id}, index)
	}
}

// Run sends signs of life, and does the leader's chores, until ctx ends.
func (c *Client) Run(ctx context.Context) {
	ticker := time.NewTicker(tick)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return
		}
		l := c.leading()
		c.mu.Lock()
		if l == nil {
			c.leader.resign()
			c.leader = nil
		}
		c.mu.Unlock()
		if !c.Idle() {
			c.sayAlive()
		}
		if l != nil {
			l.tend(ctx)
		}
	}
}

// sayAlive tells the leader which owners of this node live.
func (c *Client) sayAlive() {
	c.mu.Lock()
	c.untold = false
	m := &message{op: opAlive, owner: Owner{c.run, (c.lastOwner + 1) << 32}, live: slices.Collect(maps.Keys(c.holders))}
	c.mu.Unlock()
	c.tell(m)
}

// Leave tells the leader, if it may not know, that the sessions of this node have ended.
func (c *Client) Leave() {
	if !c.Idle() {
		c.sayAlive()
	}
}

// Idle tells that the leader keeps no locks as far as this node knows.
func (c *Client) Idle() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, h := range c.holders {
		if h.known {
			return false
		}
	}
	return len(c.closed) == 0 && !c.untold
}

// Holds tells whether this node keeps locks as the leader.
func (c *Client) Holds() bool {
	l := c.leading()
	return l != nil && len(l.table.Nodes()) > 0
}

// Serve answers another node's message.
func (c *Client) Serve(ctx context.Context, payload []byte) ([]byte, error) {
	m, err := decodeMessage(payload)
	if err != nil {
		return nil, err
	}
	return c.serve(ctx, &m)
}

// ServeNow answers a message at once if it offers rows, or asks for locks that are free. Else ok is false,
// and the message is for Serve.
func (c *Client) ServeNow(payload []byte) (reply []byte, ok bool) {
	if len(payload) == 0 || payload[0] != opAcquire && payload[0] != opOffer {
		return nil, false
	}
	m, err := decodeMessage(payload)
	l := c.leading()
	if err != nil || l == nil {
		return nil, false
	}
	if l.take(&m); m.op == opOffer {
		return nil, true
	}
	g, done := l.acquireNow(m.owner, &m.request)
	return g.encode(), done
}

func (c *Client) serve(ctx context.Context, m *message) ([]byte, error) {
	switch m.op {
	case opGates:
		return c.followGates(&m.gates)
	case opWeak:
		return encodeList(c.weakLocks()), nil
	}
	l := c.leading()
	if l == nil {
		return nil, errNoLeader
	}
	return l.serve(ctx, m)
}

// followGates closes the gates that the leader names, opens all others, and hands in the locks that
// the leader asks for.
func (c *Client) followGates(list *gateList) ([]byte, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if list.term < c.gates.term {
		return nil, errNoLeader
	}
	if c.followStanding(list); list.term > c.gates.term || list.run != c.gates.run || list.number > c.gates.number {
		c.setGates(list)
	}
	if list.recall {
		c.recalls++
		return c.handIn(func(Item) bool { return true }), nil
	}
	return c.handIn(passedOneOf(list.closed[:list.fresh])), nil
}

// setGates takes a list that is newer than the last. The mutex is held.
func (c *Client) setGates(list *gateList) {
	if list.run != c.gates.run || list.term != c.gates.term || list.number != c.gates.number+1 || c.gates.recall {
		c.opened.others = max(c.opened.others, list.opened) // Gates may have closed and opened without this node.
	}
	closed := make(map[gate]struct{}, len(list.closed))
	for _, g := range list.closed {
		closed[g] = struct{}{}
	}
	for g := range c.closed { // in any order: all get the same entry
		if list.recall { // which gates are needed is not known before a recall has ended
			closed[g] = struct{}{}
		} else if _, stays := closed[g]; !stays {
			c.opened.note(g, list.opened)
		}
	}
	c.gates, c.closed, c.informed = *list, closed, c.informed || !list.recall
}

// passedOneOf returns a test for the weak locks of some gates.
func passedOneOf(gates []gate) func(Item) bool {
	if len(gates) == 0 {
		return nil
	}
	return func(it Item) bool {
		return it.behind(func(g gate) bool { return slices.Contains(gates, g) })
	}
}

// handInBytesMax bounds the locks that a node hands in at once; one message takes no more.
const handInBytesMax = itemBytes << 19

// handIn returns the report of some locks, of none if wanted is nil. The mutex is held.
func (c *Client) handIn(wanted func(Item) bool) []byte {
	var list []Held
	size := 0
	for _, h := range c.holders {
		for i := 0; wanted != nil && !h.lost && i < len(h.list) && size < handInBytesMax; i++ {
			if wanted(h.list[i]) {
				size += h.list[i].Size()
				list, h.known = append(list, Held{h.owner(), h.list[i], true}), true
			}
		}
	}
	return encodeReport(c.run, list)
}

// weakLocks returns the weak locks of tables that the sessions of this node hold.
func (c *Client) weakLocks() (list []Held) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, h := range c.holders {
		for _, it := range h.list {
			if _, weak := it.gate(); weak && it.Key.Scope == WholeTable && it.shown() && len(list) < listMax {
				list = append(list, Held{h.owner(), it, true})
			}
		}
	}
	return list
}

// List returns the locks and waits of all nodes that answer. Their owners have no Node.
func (c *Client) List(ctx context.Context) ([]Held, error) {
	list, err := c.Queued(ctx)
	if err != nil {
		return nil, err
	}
	ctx, done := context.WithTimeout(ctx, askLimit)
	defer done()
	members := c.peers.Members()
	weak := make([][]Held, len(members))
	var calls sync.WaitGroup
	for i, id := range members {
		calls.Go(func() {
			if reply, err := c.call(ctx, id, &message{op: opWeak}); err == nil {
				weak[i], _ = decodeList(reply) // a node that cannot be understood shows none
			}
		})
	}
	calls.Wait()
	seen := map[Held]bool{}
	return slices.DeleteFunc(append(list, slices.Concat(weak...)...), func(h Held) bool {
		defer func() { seen[h] = true }()
		return seen[h]
	}), nil
}

// Queued is List without the locks on the fast path.
func (c *Client) Queued(ctx context.Context) ([]Held, error) {
	reply, err := c.inquire(ctx, opList, 0)
	if err != nil {
		return nil, err
	}
	return decodeList(reply)
}

// Waits returns who waits for whom.
func (c *Client) Waits(ctx context.Context) ([]Blocked, error) {
	reply, err := c.inquire(ctx, opWaits, 0)
	if err != nil {
		return nil, err
	}
	return decodeWaits(reply)
}

// Examine is Table.Examine at the leader.
func (c *Client) Examine(ctx context.Context, pid uint32) (Verdict, error) {
	reply, err := c.inquire(ctx, opExamine, pid)
	if err != nil {
		return Verdict{}, err
	}
	d := reader{b: reply}
	v := Verdict{Deadlock: d.uvarint() != 0, Overtake: uint32(d.uvarint())}
	return v, d.err()
}

func (c *Client) inquire(ctx context.Context, op byte, pid uint32) ([]byte, error) {
	ctx, done := context.WithTimeout(ctx, askLimit)
	defer done()
	return c.callLeader(ctx, &message{op: op, owner: Owner{c.run, uint64(pid)}})
}
