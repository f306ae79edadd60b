package cluster

import (
	"context"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// A follower that does not have the entry yet is told again, after pushWaitMin at
// first and pushWaitMax at last. Later it has news of its own: it stored the entry.
const pushWaitMin, pushWaitMax = time.Millisecond, 4 * time.Millisecond

// push tells followers at once what is committed. raft itself tells it with the
// next entries, or after a long while where none follow. The message is an AppendEntries
// without entries, whose previous entry is the last one committed: a follower that does
// not have that entry refuses it, and one that has it has all before it (Raft §5.3).
func (w *news) push(to func(raft.ServerID) bool) {
	n := w.node
	r, term := n.raft(), n.leadership.ready.Load()
	commit := r.CommitIndex()
	var last raft.Log
	if term == 0 || n.cfg.Log.GetLog(commit, &last) != nil || r.State() != raft.Leader || r.CurrentTerm() != term {
		return
	}
	for _, s := range n.Servers() {
		if s.ID == raft.ServerID(n.cfg.ID) || !to(s.ID) {
			continue
		}
		request := committedUpTo(commit, last.Term, term, n.cfg.ID)
		n.group.start(func(ctx context.Context) { w.pushTo(ctx, s, request) })
	}
}

// committedUpTo is the message of the leader of a term that the log is committed up to an
// entry, which was made in entryTerm.
func committedUpTo(index, entryTerm, term uint64, leader string) *raft.AppendEntriesRequest {
	return &raft.AppendEntriesRequest{
		RPCHeader: raft.RPCHeader{
			ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(leader),
			Addr: []byte(leader),
		},
		Term: term, PrevLogEntry: index, PrevLogTerm: entryTerm, LeaderCommitIndex: index,
	}
}

// pushTo tells one follower. It may store the last entry only now: others were the
// majority.
func (w *news) pushTo(ctx context.Context, to raft.Server, request *raft.AppendEntriesRequest) {
	n := w.node
	for wait := pushWaitMin; ; wait *= 2 {
		var response raft.AppendEntriesResponse
		if err := n.trans.sendAppend(to.ID, request, &response); err != nil {
			n.log.Debug("commit not pushed", "node", string(to.ID), "err", err)
			return
		}
		if response.Success || response.Term != request.Term || wait > pushWaitMax {
			return
		}
		select {
		case <-time.After(wait):
		case <-ctx.Done():
			return
		}
	}
}

// PushCommit has all other nodes apply at once what this node, if it is the leader,
// has applied, unless entries that follow are about to tell them. A follower takes it
// that more of this kind will come. It does not wait.
func (n *Node) PushCommit() {
	n.commits.hearsay.want()
	if n.proposals.packer.queue.waiting() == 0 {
		n.commits.news.push(func(raft.ServerID) bool { return true })
	}
}

// PushCommitIfIdle is PushCommit of a leader that has no entry on its way, which would bring the news soon anyway.
func (n *Node) PushCommitIfIdle() {
	if r := n.raft(); r.LastIndex() == r.CommitIndex() {
		n.PushCommit()
	}
}

// news tells the followers what is committed when the log has been silent for
// Timing.Commit: entries that follow sooner tell them. raft would say it again and
// again at that pace, also when there is nothing new.
type news struct {
	node  *Node
	after time.Duration

	mu     sync.Mutex               // guards all below
	told   map[raft.ServerID]uint64 // what each follower knows to be committed and published
	stored time.Time                // when a follower has stored entries last
	timer  *time.Timer              // nil: nothing has been stored since it ran out
}

func newNews(n *Node) *news {
	return &news{node: n, after: n.cfg.Timing.Commit, told: make(map[raft.ServerID]uint64)}
}

// answered notes that a follower has accepted a request, and with it what is committed
// and published of the log up to the request's last entry.
func (w *news) answered(by raft.ServerID, r *raft.AppendEntriesRequest, known uint64) {
	if isHeartbeat(r) {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.told[by] = max(w.told[by], min(known, r.PrevLogEntry+uint64(len(r.Entries))))
	if len(r.Entries) == 0 {
		return
	}
	w.stored = time.Now()
	if w.timer == nil {
		w.timer = time.AfterFunc(w.after, w.due)
	}
}

// due tells those who do not know all, unless entries came meanwhile.
func (w *news) due() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if left := w.after - time.Since(w.stored); left > 0 {
		w.timer.Reset(left)
		return
	}
	w.timer = nil
	w.node.group.start(func(context.Context) {
		commit := w.node.raft().CommitIndex()
		w.push(func(id raft.ServerID) bool { return w.knows(id) < commit })
	})
}

func (w *news) knows(id raft.ServerID) uint64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.told[id]
}

// latest returns how far the log is committed and published, or zero unless this node leads. A leader that is ready has committed an
// entry of its term, so all later ones are of that term too.
func (w *news) latest() committed {
	n := w.node
	term := n.leadership.ready.Load()
	if term == 0 {
		return committed{}
	}
	index := min(n.commits.published.index.Load(), n.raft().CommitIndex())
	if !n.leadsIn(term) {
		return committed{}
	}
	return committed{index, term}
}
