package cluster

import (
	"context"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"polyreme/raftlog"
)

// commits is what this node knows to be committed, and how the nodes tell each other.
type commits struct {
	published published // what readers may see
	news      *news     // for the followers
	hearsay   hearsay   // from the leader
}

func (c *commits) init(n *Node) {
	c.published.moved = make(chan struct{}, 1)
	c.news, c.hearsay.node = newNews(n), n
}

// What readers may see.
//
// An entry is *published* when every read that begins from now on, on any node, gets a
// read index that covers it. No node shows an entry that is not: the reader could go on
// to another node and find it missing. A state machine executes what is committed at
// once, and waits before its COMMIT until one of these holds:
//
//	(1) This node leads. It publishes the entry itself: its read index moves first,
//	    then the entry appears.
//	(2) The leader has said that the entry is published. Each append says how far that
//	    goes, and so do the answers to a follower's writes and reads.
//	(3) The entry is of an earlier term than a leader that was elected. Whoever led in the
//	    entry's term cannot prove its leadership any more, and a later leader serves
//	    reads only when it has applied an entry of its own term (leadership.take), before
//	    which it applies all that was committed earlier (Raft §5.4.3).
//
// So a follower waits only where it is faster than the leader: while the leader is at an
// entry that takes long. The leader waits only for holders of leases. What is published stays so, and any
// node may tell any other: after a change of the leader (3) ends all waiting, and until
// there is one no node has reads to serve.
type published struct {
	index atomic.Uint64 // entries up to here are published
	term  atomic.Uint64 // and so are those of terms up to this one
	moved chan struct{} // capacity 1: one of them has moved
	// awaited says that a follower waits for our word, and nothing else will bring it soon.
	awaited atomic.Bool
	waiting atomic.Bool // the state machine here has executed entries that are not published
}

func (p *published) raise(number *atomic.Uint64, to uint64) {
	if raise(number, to) {
		select {
		case p.moved <- struct{}{}:
		default:
		}
	}
}

// raise tells whether it has moved a number that only grows.
func raise(number *atomic.Uint64, to uint64) bool {
	for old := number.Load(); old < to; old = number.Load() {
		if number.CompareAndSwap(old, to) {
			return true
		}
	}
	return false
}

// upTo notes that entries up to an index are published.
func (p *published) upTo(index uint64) { p.raise(&p.index, index) }

// ledBy notes that a node was elected in a term.
func (p *published) ledBy(term uint64) { p.raise(&p.term, max(term, 1)-1) }

// ledHere notes that this node was elected in a term.
func (p *published) ledHere(term uint64) { p.raise(&p.term, term) }

// covers tells whether the state with this last entry may be shown.
func (p *published) covers(index, term uint64) bool {
	return index <= p.index.Load() || term <= p.term.Load()
}

// together returns how many of the entries, at least one, may become visible at once:
// those that are published do not wait for one that is not.
func (p *published) together(logs []*raft.Log) int {
	n := 0
	for n < len(logs) && p.covers(logs[n].Index, logs[n].Term) {
		n++
	}
	return max(n, 1)
}

// tell returns what to tell a follower that is told what is committed. Where that is
// more, the follower will wait for our word. After entries it has that with the next ones,
// or from news; after a request without any publish sends it.
func (p *published) tell(committed uint64, entries int) uint64 {
	if index := p.index.Load(); index >= committed || entries > 0 {
		return index
	}
	p.awaited.Store(true)
	return p.index.Load() // publish moves it before it looks whether somebody waits
}

// publish returns when the state machine may show what it has executed, up to an entry.
// An error means that it must not take effect: ctx has ended, and with it the raft
// instance whose entry it is.
func (n *Node) publish(ctx context.Context, of raftlog.Footprint, term raftlog.Term) error {
	p, index := &n.commits.published, of.Last
	for ctx.Err() == nil && !p.covers(uint64(index), uint64(term)) {
		p.waiting.Store(true)
		select { // a leader's heartbeat at the latest
		case <-p.moved:
		case <-ctx.Done():
		}
		p.waiting.Store(false)
	}
	if uint64(index) > p.index.Load() {
		n.reads.grantor.announce(ctx, of)
	}
	if ctx.Err() != nil {
		return errClosing
	}
	p.upTo(uint64(index))
	if p.awaited.Load() && p.awaited.Swap(false) {
		n.group.start(func(context.Context) { n.commits.news.push(func(raft.ServerID) bool { return true }) })
	}
	return nil
}

// readIndex returns the index that a read which has arrived needs, if this node leads.
func (p *published) readIndex() raftlog.Index { return raftlog.Index(p.index.Load()) }
