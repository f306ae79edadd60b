package locks

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"polyreme/raftlog"
)

// world is a cluster of clients.
type world struct {
	t       *testing.T
	running sync.WaitGroup // the Run of each client

	mu      sync.Mutex // guards all below
	leader  string
	term    raftlog.Term
	lasts   context.Context
	depose  context.CancelFunc
	applied raftlog.Index
	clients map[string]*Client
	gone    map[string]bool // refuse calls, and make none
	deaf    map[string]bool // do not answer
	calls   int
	lose    byte          // messages of this kind get lost
	slow    time.Duration // that the answer to opGates takes
}

// newWorld has the nodes a, which leads, b and c. It needs a bubble.
func newWorld(t *testing.T) (w *world, a, b, c *Client) {
	w = &world{t: t, clients: map[string]*Client{}, gone: map[string]bool{}, deaf: map[string]bool{}}
	t.Cleanup(w.running.Wait) // a round may be under way
	w.elect("a")
	a, b, c = w.start("a"), w.start("b"), w.start("c")
	for _, client := range []*Client{a, b, c} {
		client.Introduce(t.Context())
	}
	return w, a, b, c
}

func (w *world) start(id string) *Client {
	c := NewClient(member{w, id})
	w.with(func() { w.clients[id] = c })
	w.running.Go(func() { c.Run(w.t.Context()) })
	return c
}

func (w *world) with(change func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	change()
}

func (w *world) elect(id string) {
	w.with(func() {
		if w.depose != nil {
			w.depose()
		}
		w.leader, w.term = id, w.term+1
		w.lasts, w.depose = context.WithCancel(w.t.Context())
	})
}

type member struct {
	*world
	id string
}

func (m member) ID() string                  { return m.id }
func (member) Members() []string             { return []string{"a", "b", "c"} }
func (member) CatchUp(context.Context) error { return nil }
func (member) Written(uint32) raftlog.Index  { return 0 }
func (member) Prepared() []Prepared          { return nil }
func (member) AdvisoryWaits() []AdvisoryWait { return nil }

func (m member) ProposeWithin(context.Context, *raftlog.Entry, time.Duration) (raftlog.Result, raftlog.Index, error) {
	return raftlog.Result{Status: raftlog.Applied}, m.AppliedIndex(), nil
}

func (m member) Leadership() (id string, term raftlog.Term, lasts context.Context) {
	m.with(func() { id, term, lasts = m.leader, m.term, m.lasts })
	return id, term, lasts
}

func (m member) IsLeader() (leads bool) {
	m.with(func() { leads = m.leader == m.id })
	return leads
}

func (m member) AppliedIndex() (index raftlog.Index) {
	m.with(func() { index = m.applied })
	return index
}

func (member) Notice(payload []byte) []byte { return payload }

func (m member) CallLocks(ctx context.Context, id string, payload []byte) ([]byte, error) {
	var to *Client
	var deaf bool
	m.with(func() {
		if m.calls++; !m.gone[id] && !m.gone[m.id] && payload[0] != m.lose {
			to, deaf = m.clients[id], m.deaf[id] || m.deaf[m.id]
		}
	})
	switch {
	case to == nil:
		return nil, errors.New("not reached")
	case deaf:
		<-ctx.Done()
		return nil, ctx.Err()
	}
	var slow time.Duration
	if payload[0] == opGates {
		m.with(func() { slow = m.slow })
	}
	defer time.Sleep(slow)
	return to.Serve(ctx, payload)
}

// request has a holder ask for locks, and returns where the grant comes.
func request(t *testing.T, h *Holder, wait Wait, items ...Item) <-chan Grant {
	granted := make(chan Grant, 1)
	go func() { granted <- h.Acquire(t.Context(), Request{Items: items, Wait: wait}) }()
	synctest.Wait()
	return granted
}

func expect(t *testing.T, what string, granted <-chan Grant, want Outcome) Grant {
	t.Helper()
	select {
	case g := <-granted:
		if g.Outcome != want {
			t.Errorf("%s: outcome %d, want %d", what, g.Outcome, want)
		}
		return g
	case <-time.After(time.Minute): // the tickers would keep the bubble going for ever
		t.Fatalf("%s: no answer", what)
		return Grant{}
	}
}

// TestFastPath: each weak lock costs no message, is waited for by what excludes it, waits for that
// in turn, and costs none again some time later.
func TestFastPath(t *testing.T) {
	for _, pair := range [][2]Item{
		{OnTable(1, AccessShare), OnTable(1, AccessExclusive)},
		{OnTable(1, RowExclusive), OnTable(1, Share)},
		{OnRow(1, 7, ForKeyShare), OnRow(1, 7, ForUpdate)},
		{OnRow(1, 7, FreshKey), OnRow(1, 7, ForUpdate)},
		{OnAllRows(1, OptimisticWrite), OnRow(1, 7, ForNoKeyUpdate)},
		{OnAllRows(1, OptimisticRefer), OnRow(1, 7, ForUpdate)},
	} {
		synctest.Test(t, func(t *testing.T) {
			w, _, b, c := newWorld(t)
			weak, strong, before := b.NewHolder(1), c.NewHolder(2), w.calls
			if _, ok := weak.Try(pair[:1]); !ok || w.calls != before {
				t.Fatalf("%v is not on the fast path", pair[0])
			}
			granted := request(t, strong, Block, pair[1])
			if len(granted) > 0 {
				t.Fatalf("%v is granted beside %v", pair[1], pair[0])
			}
			weak.Release(5)
			if g := expect(t, "after the weak lock", granted, Granted); g.AsNewAs() != 5 {
				t.Errorf("%v needs entry %d, want 5", pair[1], g.AsNewAs())
			}
			if _, ok := weak.Try(pair[:1]); ok {
				t.Errorf("%v passes beside %v", pair[0], pair[1])
			}
			w.with(func() { w.applied = 9 })
			strong.Release(9)
			time.Sleep(lingerTime + 2*tick)
			if g, ok := weak.Try(pair[:1]); !ok || g.AsNewAs() != 9 {
				t.Errorf("%v later: passes %v, needs entry %d", pair[0], ok, g.AsNewAs())
			}
		})
	}
}

// TestGatesOpenApart: a gate that opens asks for a newer state only of those who pass it afterwards. A long transaction would
// otherwise wait for such a state whenever any gate of its database opens.
func TestGatesOpenApart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, _, b, c := newWorld(t)
		long, ddl, writes := b.NewHolder(1), c.NewHolder(2), OnTable(1, RowExclusive)
		expect(t, "the DDL", request(t, ddl, Block, OnTable(1, Share)), Granted)
		ddl.Release(3)
		expect(t, "at the closed gate", request(t, long, Block, writes, OnRow(2, 1, ForUpdate)), Granted)
		w.with(func() { w.applied = 9 })
		time.Sleep(lingerTime + 2*tick)
		for _, it := range []Item{writes, OnTable(2, RowExclusive), OnRow(2, 2, ForUpdate)} {
			if g := expect(t, "later", request(t, long, Block, it), Granted); g.AsNewAs() != 0 {
				t.Errorf("%v needs entry %d, want none", it, g.AsNewAs())
			}
		}
		if g, ok := b.NewHolder(3).Try([]Item{writes}); !ok || g.AsNewAs() != 9 {
			t.Errorf("a newcomer passes %v, needs entry %d", ok, g.AsNewAs())
		}
	})
}

// TestMissedGates: a node that was silent while a gate closed and opened again asks for a state that has what was done meanwhile.
func TestMissedGates(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, _, b, c := newWorld(t)
		w.with(func() { w.gone["b"] = true })
		ddl := c.NewHolder(1)
		expect(t, "the DDL", request(t, ddl, Block, OnTable(1, Share)), Granted)
		w.with(func() { w.applied = 9 })
		ddl.Release(9)
		time.Sleep(lingerTime + 2*tick)
		w.with(func() { w.gone["b"] = false })
		time.Sleep(2 * tick)
		if g, ok := b.NewHolder(2).Try([]Item{OnTable(1, RowExclusive)}); !ok || g.AsNewAs() != 9 {
			t.Errorf("it passes %v, needs entry %d", ok, g.AsNewAs())
		}
	})
}

// TestChangeOfLeader: holders keep their locks, weak ones too, and who waits goes on waiting.
func TestChangeOfLeader(t *testing.T) {
	for _, oldLeaderDies := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			w, a, b, c := newWorld(t)
			ofA, ofB, ofC := a.NewHolder(1), b.NewHolder(2), c.NewHolder(3)
			request(t, ofA, Block, OnRow(1, 1, ForUpdate))
			request(t, ofB, Block, OnRow(1, 2, ForUpdate), OnTable(2, AccessShare))
			waits := request(t, ofC, Block, OnRow(1, 2, ForUpdate))
			w.with(func() { w.gone["a"] = oldLeaderDies })
			w.elect("c")
			time.Sleep(tick / 2)
			other := c.NewHolder(4)
			expect(t, "the table of b", request(t, other, Fail, OnTable(2, AccessExclusive)), Busy)
			expect(t, "the row of a", request(t, other, Fail, OnRow(1, 1, ForUpdate)), map[bool]Outcome{false: Busy, true: Granted}[oldLeaderDies])
			if len(waits) > 0 {
				t.Fatal("the row of b is granted twice")
			}
			ofB.Release(0)
			expect(t, "the row that b had", waits, Granted)
		})
	}
}

// TestSilentNode: a node that does not answer holds up one request for a while and no later one, loses its locks, and
// learns of the gates when it is back.
func TestSilentNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, a, b, _ := newWorld(t)
		request(t, b.NewHolder(2), Block, OnRow(1, 1, ForUpdate))
		w.with(func() { w.deaf["b"] = true })
		began, ofA := time.Now(), a.NewHolder(1)
		expect(t, "a table", request(t, ofA, Block, OnTable(2, AccessExclusive)), Granted)
		expect(t, "another", request(t, ofA, Block, OnTable(3, AccessExclusive)), Granted)
		if took := time.Since(began); took != silentLimit {
			t.Errorf("two tables have taken %v", took)
		}
		expect(t, "the row of b", request(t, ofA, Block, OnRow(1, 1, ForUpdate)), Granted)
		if took := time.Since(began); took < lostLimit || took > lostLimit+2*tick {
			t.Errorf("the row was free after %v", took)
		}
		w.with(func() { w.deaf["b"] = false })
		time.Sleep(3 * tick)
		if _, ok := b.NewHolder(3).Try([]Item{OnTable(3, AccessShare)}); ok {
			t.Error("b reads a table that is locked")
		}
	})
}

// TestLostLocksStayLost: a transaction whose lock another has got brings it to no later leader, and asks for no more.
func TestLostLocksStayLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, a, b, c := newWorld(t)
		loser, heir := c.NewHolder(1), b.NewHolder(2)
		expect(t, "the first", request(t, loser, Block, OnTable(1, AccessExclusive)), Granted)
		w.with(func() { w.gone["c"] = true })
		expect(t, "the heir", request(t, heir, Block, OnTable(1, Share)), Granted)
		w.with(func() { w.gone["c"] = false })
		time.Sleep(3 * tick)
		w.elect("b")
		expect(t, "beside the heir", request(t, a.NewHolder(3), Fail, OnTable(1, Share)), Granted)
		expect(t, "the loser", request(t, loser, Block, OnTable(2, Share)), Lost)
		loser.Release(0)
		expect(t, "its next transaction", request(t, loser, Block, OnTable(2, Share)), Granted)
	})
}

// TestLoserClosesNoCircle: a transaction that has lost a lock, and asks for others the moment its node is back, gets none
// for which the heir would have to wait.
func TestLoserClosesNoCircle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, _, b, c := newWorld(t)
		loser, heir := c.NewHolder(1), b.NewHolder(2)
		expect(t, "the first", request(t, loser, Block, OnTable(1, AccessExclusive)), Granted)
		w.with(func() { w.gone["c"] = true })
		expect(t, "the heir", request(t, heir, Block, OnTable(1, AccessExclusive)), Granted)
		w.with(func() { w.gone["c"] = false })
		asked := request(t, loser, Block, OnTable(2, Exclusive), OnTable(1, Exclusive))
		expect(t, "the heir's next", request(t, heir, Block, OnTable(2, Exclusive)), Granted)
		expect(t, "the loser", asked, Lost)
	})
}

// TestLateRequestOfLoser: neither does a request get one that was on its way while the node came back.
func TestLateRequestOfLoser(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, _, b, c := newWorld(t)
		loser, heir := c.NewHolder(1), b.NewHolder(2)
		expect(t, "the first", request(t, loser, Block, OnTable(1, AccessExclusive)), Granted)
		w.with(func() { w.gone["c"] = true })
		expect(t, "the heir", request(t, heir, Block, OnTable(1, AccessExclusive)), Granted)
		w.with(func() { w.gone["c"] = false })
		time.Sleep(3 * tick)
		if g := c.acquire(t.Context(), loser.owner(), &Request{Items: []Item{OnTable(2, Exclusive)}}); g.Outcome != Lost {
			t.Errorf("the late request: outcome %d", g.Outcome)
		}
	})
}

// TestLocksThatOthersHaveHad: a lock is lost, too, if whoever got it has committed before the node is back. One that
// nobody has wanted is kept.
func TestLocksThatOthersHaveHad(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, _, b, c := newWorld(t)
		loser, keeper, heir := c.NewHolder(1), c.NewHolder(2), b.NewHolder(3)
		expect(t, "the first", request(t, loser, Block, OnTable(1, AccessExclusive)), Granted)
		expect(t, "the second", request(t, keeper, Block, OnTable(2, AccessExclusive)), Granted)
		w.with(func() { w.gone["c"], w.applied = true, 5 })
		expect(t, "the heir", request(t, heir, Block, OnTable(1, AccessExclusive)), Granted)
		heir.Release(6)
		time.Sleep(2 * tick)
		w.with(func() { w.gone["c"], w.applied = false, 6 })
		time.Sleep(3 * tick)
		expect(t, "the loser", request(t, loser, Block, OnTable(3, Share)), Lost)
		expect(t, "the keeper", request(t, keeper, Block, OnTable(3, Share)), Granted)
	})
}

// TestRestart: the locks of a node's earlier run are free as soon as it is back, and it knows the gates.
func TestRestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, a, b, _ := newWorld(t)
		request(t, b.NewHolder(2), Block, OnRow(1, 1, ForUpdate))
		request(t, a.NewHolder(1), Block, OnTable(2, AccessExclusive))
		time.Sleep(time.Millisecond)
		again := w.start("b").NewHolder(2)
		expect(t, "a table that is locked", request(t, again, Fail, OnTable(2, AccessShare)), Busy)
		expect(t, "its row of before", request(t, again, Fail, OnRow(1, 1, ForUpdate)), Granted)
	})
}

// TestLostRelease: what a node has released is free soon, although its word to the leader got lost, and
// what it holds is not.
func TestLostRelease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, a, b, _ := newWorld(t)
		ends, stays, other := b.NewHolder(1), b.NewHolder(2), a.NewHolder(3)
		request(t, ends, Block, OnRow(1, 1, ForUpdate))
		request(t, stays, Block, OnRow(1, 2, ForUpdate))
		w.with(func() { w.lose, w.applied = opRelease, 7 })
		ends.Release(7)
		time.Sleep(2 * tick)
		if g := expect(t, "what was released", request(t, other, Fail, OnRow(1, 1, ForUpdate)), Granted); g.AsNewAs() != 7 {
			t.Errorf("it needs entry %d, want 7", g.AsNewAs())
		}
		time.Sleep(2 * aliveLimit)
		expect(t, "what is held", request(t, other, Fail, OnRow(1, 2, ForUpdate)), Busy)
	})
}

// TestCommitted: the locks of a transaction end with its entry, without another message.
func TestCommitted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, a, b, c := newWorld(t)
		h := b.NewHolder(1)
		request(t, h, Block, OnRow(1, 1, ForUpdate))
		waits := request(t, c.NewHolder(2), Block, OnRow(1, 1, ForUpdate))
		a.Committed(h.Name(), 12)
		if g := expect(t, "after the entry", waits, Granted); g.AsNewAs() != 12 {
			t.Errorf("it needs entry %d, want 12", g.AsNewAs())
		}
		before := w.calls
		if h.Release(12); w.calls != before {
			t.Error("the leader is told what it knows")
		}
	})
}

// TestGivingUp: a request that fails keeps nothing, and neither does Cut.
func TestGivingUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, a, b, c := newWorld(t)
		request(t, a.NewHolder(1), Block, OnRow(1, 3, ForUpdate))
		h := b.NewHolder(2)
		request(t, h, Block, OnRow(1, 0, ForUpdate), OnRow(1, 1, ForUpdate))
		limited, done := context.WithTimeout(t.Context(), time.Second)
		defer done()
		if g := h.Acquire(limited, Request{Items: []Item{OnRow(1, 2, ForUpdate), OnRow(1, 3, ForUpdate)}}); g.Outcome != Abandoned {
			t.Errorf("a wait that was given up: %+v", g)
		}
		h.Cut(1)
		other := c.NewHolder(3)
		expect(t, "what it has given up", request(t, other, Fail, OnRow(1, 1, ForUpdate), OnRow(1, 2, ForUpdate)), Granted)
		expect(t, "what it keeps", request(t, other, Fail, OnRow(1, 0, ForUpdate)), Busy)
	})
}

// TestManyRows: they become one lock, unless another transaction holds a row of the table.
func TestManyRows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, a, b, _ := newWorld(t)
		var many []Item
		for row := range int64(RowsMax + 1) {
			many = append(many, OnRow(1, row, ForNoKeyUpdate))
		}
		large, small := b.NewHolder(1), a.NewHolder(2)
		if request(t, large, Block, many...); len(large.Items()) != 1 {
			t.Errorf("alone it holds %d locks", len(large.Items()))
		}
		expect(t, "a row that it has not named", request(t, small, Fail, OnRow(1, -1, ForUpdate)), Busy)
		large.Release(0)
		request(t, small, Block, OnRow(1, -1, ForUpdate))
		if expect(t, "beside another", request(t, large, Block, many...), Granted); len(large.Items()) != len(many) {
			t.Errorf("beside another it holds %d locks", len(large.Items()))
		}
	})
}

// TestNoLeader: a request waits for one as long as its patience lasts.
func TestNoLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, _, b, _ := newWorld(t)
		w.elect("")
		r := Request{Items: []Item{OnRow(1, 1, ForUpdate)}, Patience: 5 * time.Second}
		if g := b.NewHolder(1).Acquire(t.Context(), r); g.Outcome != Unreachable {
			t.Errorf("without a leader: %+v", g)
		}
		time.AfterFunc(4*time.Second, func() { w.elect("c") })
		if g := b.NewHolder(1).Acquire(t.Context(), r); g.Outcome != Granted {
			t.Errorf("with one that comes: %+v", g)
		}
	})
}

// TestClaims: a claim is told of those that others have made in its group, also by the next leader, and is as new
// as the commits of those that have ended.
func TestClaims(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, _, b, c := newWorld(t)
		first, second := b.NewHolder(1), c.NewHolder(2)
		expect(t, "first", request(t, first, Block, OnClaim(1, Claim{7, "mine"}), OnClaim(1, Claim{8, "other"})), Granted)
		w.elect("c")
		g := expect(t, "second", request(t, second, Block, OnClaim(1, Claim{7, "yours"})), Granted)
		if len(g.Rivals) != 1 || *g.Rivals[0].Claim != (Claim{7, "mine"}) {
			t.Fatalf("rivals %v, want the one of the same group", g.Rivals)
		}
		waiting := request(t, second, Block, g.Rivals[0].Await())
		if len(waiting) > 0 {
			t.Fatal("a claim that is held was not waited for")
		}
		first.Release(5)
		if g := expect(t, "the wait", waiting, Granted); g.AsNewAs() != 5 {
			t.Errorf("after the wait as new as %d, want 5", g.AsNewAs())
		}
		if g := expect(t, "third", request(t, second, Block, OnClaim(1, Claim{8, ""})), Granted); g.AsNewAs() != 5 || g.Rivals != nil {
			t.Errorf("a later claim is as new as %d with rivals %v, want 5 and none", g.AsNewAs(), g.Rivals)
		}
	})
}

// TestUndoOvertakesHandIn: a weak lock is free if it is given up while the report of it is on its way to the leader.
func TestUndoOvertakesHandIn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, _, b, c := newWorld(t)
		reader := b.NewHolder(1)
		expect(t, "the weak locks", request(t, reader, Block, OnTable(2, AccessShare), OnTable(1, AccessShare)), Granted)
		w.with(func() { w.slow = time.Millisecond })
		granted := request(t, c.NewHolder(2), Block, OnTable(1, AccessExclusive))
		reader.Cut(1)
		expect(t, "the lock that was given up", granted, Granted)
		expect(t, "the lock that was kept", request(t, c.NewHolder(3), Fail, OnTable(2, AccessExclusive)), Busy)
	})
}
