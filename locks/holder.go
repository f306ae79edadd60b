package locks

import (
	"context"
	"slices"
	"strconv"
	"time"

	"polyreme/raftlog"
)

// Holder has the locks of one session, transaction after transaction. Its methods are for the
// session's goroutine, which alone changes its fields; it does so under the mutex of the Client,
// under which others read them.
type Holder struct {
	client *Client
	pid    uint32
	budget int // of Crowded

	id       uint64          // as an Owner; 0 between transactions
	list     []Item          // what it holds, in the order of the grants
	set      map[Key]modeSet // the same; nil while the list is short
	ranges   heldRanges      // among them
	requests uint64          // how many it has sent

	// known tells that the leader has heard of it, and must be told of its end. Others set it, too.
	known bool
	// lost tells that its node was silent, and others have got one of its locks. Others set it.
	lost bool
	// named is Client.recalls plus one at the time when an entry got its Name, else 0.
	named uint64
}

const (
	// searchedMax is up to how many locks a Holder searches its list.
	searchedMax = 64
	// itemsMax bounds the locks of one message.
	itemsMax = 4096
	// tellLimit bounds how long a session waits to tell the leader of locks that it has given up.
	tellLimit = time.Second
)

// NewHolder returns the Holder of the session with a PID.
func (c *Client) NewHolder(pid uint32) *Holder {
	return &Holder{client: c, pid: pid, budget: 8 * RowsMax}
}

// Crowded tells whether the Holder has so many locks that it should take no more of single rows: each takes memory here and on the leader.
func (h *Holder) Crowded() bool { return len(h.list) > h.budget }

// SetBudget says with how many locks the Holder is Crowded.
func (h *Holder) SetBudget(locks int) { h.budget = locks }

// Items returns what it holds, in the order of the grants. The caller must not change it.
func (h *Holder) Items() []Item { return h.list }

// Requests counts those that it has sent to the leader.
func (h *Holder) Requests() uint64 { return h.requests }

// Has tells whether it holds the very lock.
func (h *Holder) Has(it Item) bool { return h.modes(it.Key)&it.Mode.bit() != 0 }

// HasAny tells whether it holds a key in one of some modes.
func (h *Holder) HasAny(key Key, among ...Mode) bool { return h.modes(key)&setOf(among...) != 0 }

// modes returns those in which it holds a key.
func (h *Holder) modes(key Key) (held modeSet) {
	if h.set != nil {
		return h.set[key]
	}
	for i := range h.list {
		if it := &h.list[i]; it.Key == key {
			held |= it.Mode.bit()
		}
	}
	return held
}

// Covers tells whether it holds the lock or, of a row, a stronger one.
func (h *Holder) Covers(it Item) bool {
	if it.Key.Scope != OneRow || it.Mode >= Changed {
		return h.Has(it)
	}
	if h.InRange(it) {
		return true
	}
	enough := it.Mode.bit()
	for m := min(it.Mode, ForUpdate); m <= ForUpdate; m++ {
		enough |= m.bit()
	}
	return h.modes(it.Key)&enough != 0 || h.modes(it.Key.allRows())&enough&^FreshKey.bit() != 0
}

// BarsWriters tells whether it keeps all others from writing to a table.
func (h *Holder) BarsWriters(table uint32) bool {
	return h.modes(Key{Relation: table, Scope: WholeTable})&conflicts[RowExclusive] != 0
}

// Contested tells whether one of some weak locks, which the holder lacks, has its gate closed: a lock that excludes it
// is held or was held within the last seconds. It takes none of them.
func (h *Holder) Contested(items []Item) bool {
	c := h.client
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.informed && slices.ContainsFunc(items, func(it Item) bool { return !c.passes(it) && !h.Covers(it) })
}

// Try takes locks if that needs no message: all are held already, or weak with open gates. Otherwise
// it takes none.
func (h *Holder) Try(items []Item) (g Grant, ok bool) {
	c := h.client
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, it := range items {
		if !(c.informed && c.passes(it)) && !h.Covers(it) {
			return g, false
		}
	}
	for _, it := range items {
		h.pass(it, &g)
	}
	return g, true
}

// pass takes a weak lock whose gate is open. Of a lock that it has already the grant says nothing new. The mutex is held.
func (h *Holder) pass(it Item, g *Grant) {
	if h.add(it) {
		g.unknown = max(g.unknown, h.client.opened.of(it))
	}
}

// Acquire takes locks, and waits for them as the request says. One that fails keeps nothing of the
// message that failed, unless it is Outdated.
func (h *Holder) Acquire(ctx context.Context, r Request) Grant {
	h.client.Introduce(ctx)
	if r.Wait == Skip || r.Wait == Outlast {
		return h.ask(ctx, r)
	}
	g, left := h.takeWeak(h.escalate(ctx, r))
	for r.Items = range slices.Chunk(left, itemsMax) {
		if g.Join(h.ask(ctx, r)); g.Outcome != Granted {
			break
		}
	}
	return g
}

// escalate locks all rows of each relation of which a request has more than RowsMax, if nobody holds
// one of them: to wait for those might close a circle that the single locks do not.
func (h *Holder) escalate(ctx context.Context, r Request) (g Grant, items []Item) {
	if len(r.Items) <= RowsMax {
		return g, r.Items
	}
	counts := map[Item]int{}
	for _, it := range r.Items {
		all := OnAllRows(it.Key.Relation, it.Mode)
		if counts[all]++; counts[all] == RowsMax+1 && it.Mode <= ForUpdate {
			if got := h.ask(ctx, Request{Items: []Item{all}, Wait: Fail, Patience: r.Patience}); got.Outcome == Granted {
				g.Join(got)
			}
		}
	}
	return g, r.Items
}

// takeWeak takes what passes an open gate, and returns what has to be asked of the leader. What comes
// after such a lock is asked for, too: to hold it while waiting for an earlier one might close a circle. Nobody
// wants a fresh key.
func (h *Holder) takeWeak(g Grant, items []Item) (_ Grant, left []Item) {
	c := h.client
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, it := range items {
		if c.passes(it) && (left == nil || it.Mode == FreshKey) {
			h.pass(it, &g)
		} else if !h.Covers(it) {
			left = append(left, it)
		}
	}
	return g, left
}

// ask sends one request to the leader, and again to each next one.
func (h *Holder) ask(ctx context.Context, r Request) Grant {
	c := h.client
	for {
		c.mu.Lock()
		if h.lost {
			c.mu.Unlock()
			return Grant{Outcome: Lost}
		}
		h.begin()
		h.requests++
		h.known, r.number = true, h.requests
		recalls := c.recalls
		c.mu.Unlock()

		g := c.acquire(ctx, h.owner(), &r)
		if g.Outcome == Outdated && !h.keep(&Request{Items: r.Items[:g.at]}, &g, recalls) {
			continue
		}
		if g.Outcome != Granted {
			g.Missed = r.Items[min(g.at, len(r.Items)-1)]
			h.undo(r.number, 0, slices.DeleteFunc(slices.Clone(r.Items), h.Has))
			return g
		}
		if h.keep(&r, &g, recalls) {
			return g
		}
	}
}

// keep notes what was granted, unless a new leader has asked for all locks meanwhile: that one
// does not know of these.
func (h *Holder) keep(r *Request, g *Grant, recalls uint64) bool {
	c := h.client
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.recalls != recalls {
		return false
	}
	for i, it := range r.Items {
		if (r.Wait < Skip || r.Wait == Skip && g.Held[i]) && it.Mode != SIRead { // which ends by itself
			h.add(it)
		}
	}
	return true
}

// begin makes the Holder an Owner, if it is none. The mutex is held.
func (h *Holder) begin() {
	if c := h.client; h.id == 0 {
		c.lastOwner++
		h.id = c.lastOwner<<32 | uint64(h.pid)
		c.holders[h.id] = h
	}
}

func (h *Holder) owner() Owner { return Owner{h.client.run, h.id} }

// add notes a lock, and tells whether that is new. The mutex is held.
func (h *Holder) add(it Item) bool {
	if h.Covers(it) || it.Mode == AwaitChange {
		return false
	}
	if h.begin(); it.Key.Scope == RowRange {
		h.ranges.add(it)
	}
	if h.list = append(h.list, it); h.set != nil {
		h.set[it.Key] |= it.Mode.bit()
	} else if len(h.list) > searchedMax {
		h.set = make(map[Key]modeSet, 2*len(h.list))
		for _, held := range h.list {
			h.set[held.Key] |= held.Mode.bit()
		}
	}
	return true
}

// Cut gives up all locks but the first n.
func (h *Holder) Cut(n int) { h.Drop(n, func(Item) bool { return true }) }

// Drop gives up some of the locks after the first n.
func (h *Holder) Drop(n int, which func(Item) bool) {
	if n >= len(h.list) {
		return
	}
	var gone []Item
	h.client.mu.Lock()
	kept := slices.DeleteFunc(h.list[n:], func(it Item) bool {
		if !which(it) {
			return false
		}
		gone = append(gone, Item{Key: it.Key, Mode: it.Mode})
		if left := h.set[it.Key] &^ it.Mode.bit(); left != 0 {
			h.set[it.Key] = left
		} else {
			delete(h.set, it.Key)
		}
		return true
	})
	h.list = h.list[:n+len(kept)]
	known, round := h.known, h.client.gates.number
	h.client.mu.Unlock()
	if slices.ContainsFunc(gone, func(it Item) bool { return it.Key.Scope == RowRange }) {
		h.ranges = rangesAmong(h.list)
	}
	if known && len(gone) > 0 {
		h.undo(0, round, gone)
	}
}

// undo tells the leader of locks that are given up, and of the request with a number, if any. round is message.round.
func (h *Holder) undo(request, round uint64, items []Item) {
	for first := true; first || len(items) > 0; first = false {
		n := min(len(items), itemsMax)
		h.client.tell(&message{op: opUndo, owner: h.owner(), round: round, request: Request{Items: items[:n], number: request}})
		items = items[n:]
	}
}

// Lapser returns a function that gives up SIRead locks. Any goroutine may call it, at any time.
func (h *Holder) Lapser(tables []uint32) func() {
	m := &message{op: opUndo, owner: h.owner(), request: Request{Items: OnTables(tables, SIRead)}}
	return func() { h.client.tell(m) }
}

// Name is what an entry calls the transaction, so that its locks end at the leader as soon as that
// has applied it (Client.Committed). It is "" where the leader knows of none.
func (h *Holder) Name() string {
	c := h.client
	c.mu.Lock()
	defer c.mu.Unlock()
	if !h.known {
		return ""
	}
	h.named = c.recalls + 1
	return c.run + "/" + strconv.FormatUint(h.id, 36)
}

// Release gives up all locks. committed is where the log has the transaction, 0 if it does not.
func (h *Holder) Release(committed raftlog.Index) {
	if h.id == 0 {
		return
	}
	c, owner := h.client, h.owner()
	c.mu.Lock()
	tell := h.known && (committed == 0 || h.named != c.recalls+1)
	delete(c.holders, h.id)
	if h.set != nil {
		h.list = nil
	}
	h.ranges = heldRanges{}
	h.id, h.list, h.set, h.known, h.lost, h.named = 0, h.list[:0], nil, false, false, 0
	c.mu.Unlock()
	if tell {
		c.tell(&message{op: opRelease, owner: owner, index: committed})
	}
}
