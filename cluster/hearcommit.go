package cluster

import (
	"context"
	"encoding/binary"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"polyreme/raftlog"
)

// hearsay is what a follower knows to be committed before raft does: the leader's answers say
// how far the log is committed, and in which term that entry was made. Its client has
// the answer to a write, and will want to see it, before the next append tells raft.
//
// It is also what raft is not told yet. Each SQLite transaction writes some pages whatever it has, so while entries
// follow each other closely and nobody here has had to wait for one, they are applied together, once in applyPause.
type hearsay struct {
	node   *Node
	newest atomic.Pointer[committed]
	wanted atomic.Int64 // when somebody began to wait for an entry last (by Node.uptime)
}

const (
	applyPause = 5 * time.Millisecond   // less than Timing.Commit, after which the leader tells of the last entry
	wantedTime = 100 * time.Millisecond // without such pauses, after somebody has waited
)

// committed says that the log is committed up to an entry.
type committed struct{ index, term uint64 }

// committedBytes is the size of its encoding: the index and the term, little endian.
const committedBytes = 16

func (c committed) encode() []byte {
	return binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint64(make([]byte, 0, committedBytes), c.index), c.term)
}

func decodeCommitted(f frame) (c committed, ok bool) {
	if f.kind != frameReply || len(f.payload) != committedBytes {
		return c, false
	}
	return committed{binary.LittleEndian.Uint64(f.payload), binary.LittleEndian.Uint64(f.payload[8:])}, true
}

// hear notes what an answer said, and lets raft know. It does not wait. What the leader
// has answered is published.
func (h *hearsay) hear(index, term uint64) {
	h.node.commits.published.upTo(index)
	if term != 0 { // else the leader does not know yet
		h.note(index, term)
		h.pass()
	}
}

// overhear notes what has come with the reply to any call. raft learns of it when somebody waits, or with the next append.
func (h *hearsay) overhear(c committed) {
	h.node.commits.published.upTo(c.index)
	h.note(c.index, c.term)
}

// KnowsCommitted tells whether this node will apply the log up to an index without further news from the leader.
func (n *Node) KnowsCommitted(index raftlog.Index) bool {
	known := n.raft().CommitIndex()
	if c := n.commits.hearsay.newest.Load(); c != nil {
		known = max(known, c.index)
	}
	return uint64(index) <= min(known, n.commits.published.index.Load())
}

func (h *hearsay) note(index, term uint64) {
	for old := h.newest.Load(); old == nil || old.index < index; old = h.newest.Load() {
		if h.newest.CompareAndSwap(old, &committed{index, term}) {
			return
		}
	}
}

// canWait tells whether the state machine has its pause.
func (h *hearsay) canWait() bool {
	now := int64(h.node.uptime())
	within := func(limit time.Duration, of *atomic.Int64) bool { return time.Duration(now-of.Load()) < limit }
	return within(applyPause, &h.node.instance.applied) && !within(wantedTime, &h.wanted)
}

// want tells that somebody waits for an entry to be applied.
func (h *hearsay) want() {
	h.wanted.Store(int64(h.node.uptime()))
	h.pass()
}

// withhold takes the commit index out of an append, if that can wait and is of the entry before. The leader has yet to tell
// of the new entries then, and with them of this one.
func (h *hearsay) withhold(r *raft.AppendEntriesRequest) {
	if len(r.Entries) > 0 && r.LeaderCommitIndex == r.PrevLogEntry && r.PrevLogTerm == r.Term && h.canWait() {
		h.note(r.PrevLogEntry, r.Term)
		r.LeaderCommitIndex = 0
	}
}

// pass lets raft know, if it has the entry and does not know that it is committed. It
// does so by the message that news.push sends. When the entry comes later pass is called
// again.
func (h *hearsay) pass() {
	n, c := h.node, h.newest.Load()
	r := n.raft()
	if c == nil || r.CommitIndex() >= c.index || r.LastIndex() < c.index || h.canWait() {
		return
	}
	leader := n.view.get()
	if leader.id == "" || leader.id == n.cfg.ID {
		return
	}
	rpc := raft.RPC{
		RespChan: make(chan raft.RPCResponse, 1),
		Command:  committedUpTo(c.index, c.term, c.term, leader.id),
	}
	select {
	case n.trans.requests <- rpc:
	default:
		n.group.start(func(ctx context.Context) {
			select {
			case n.trans.requests <- rpc:
			case <-ctx.Done():
			}
		})
	}
}
