package cluster

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
)

// Linearizable reads, Raft §6.4. A read may use an index once
//
//	(1) this node, the leader of term T, has applied a command of T: everything
//	    committed before T is applied (leadership.take),
//	(2) the index is that of what is published (published.go), taken after the read
//	    arrived: entries are published before anybody sees them or is told of them, and
//	(3) after (2), a majority of the voters says that its term is not above T.
//
// A leader of a later term needs the votes of a majority, each of which has
// stored that term before it voted; terms only grow. So if such a leader existed
// when the read arrived, one of the answers of (3) tells. raft.VerifyLeader is
// not enough: it takes any answer that arrives after the question, also one that
// was sent before.
//
// Reads that arrive while a proof is under way share the next one. A follower's
// question states its own term, which counts for (3): of three voters it and the
// leader are the majority, and a read costs one round trip on any node.

const (
	readLimit     = 10 * time.Second
	readRetryWait = 5 * time.Millisecond
)

// reads finds out what the state that a linearizable read sees must have.
type reads struct {
	node  *Node
	leads rounds // leadership proofs of this node as the leader
	asks  atomic.Pointer[asker]
	proof atomic.Pointer[readProof] // the newest
	voter atomic.Pointer[string]    // the id of the one that answered a proof last

	doorman doorman
	grantor grantor
	tenant  tenant
}

func (q *reads) init(n *Node) {
	q.node, q.leads.begin, q.tenant.node = n, q.prove, n
	q.tenant.looked.Store(&look{})
	q.doorman = doorman{StableStore: n.cfg.Log, node: n, until: time.Now().Add(promiseTime)}
	q.grantor = grantor{node: n, turn: make(chan struct{}, 1), holders: leases{}, schemaHolders: leases{}, barred: map[string]time.Time{}}
}

// readProof says that at began the cluster's state was not newer than index.
type readProof struct {
	began time.Time
	index raftlog.Index
}

// ReadIndex returns an index such that a database that has applied it holds
// every write that was acknowledged on any node before the call, and all that any
// read has shown. The caller waits for the index with WaitApplied.
func (n *Node) ReadIndex(ctx context.Context) (raftlog.Index, error) { return n.reads.index(ctx) }

// ReadIndexWithin is ReadIndex for a read that may miss the writes of the last
// stale: it uses a proof of that age if there is one.
func (n *Node) ReadIndexWithin(ctx context.Context, stale time.Duration) (raftlog.Index, error) {
	if p := n.reads.proof.Load(); p != nil && time.Since(p.began) <= stale {
		return p.index, nil
	}
	return n.ReadIndex(ctx)
}

func (q *reads) index(ctx context.Context) (raftlog.Index, error) {
	n := q.node
	n.stats.Reads.Add(1)
	if index, ok := q.alone(); ok {
		return index, nil
	}
	until := time.Now().Add(readLimit)
	for {
		v := n.view.get()
		if r := q.join(v); r != nil {
			select { // a round ends by itself in a bounded time
			case <-r.done:
				if r.err == nil {
					q.remember(r)
					return r.index, nil
				}
				if errors.Is(r.err, errNotMember) {
					return 0, n.readError(r.err)
				}
			case <-v.ctx.Done(): // another leader
			case <-ctx.Done():
				return 0, n.readError(context.Cause(ctx))
			}
		} else if n.removed() {
			return 0, n.readError(errNotMember)
		}
		timer := time.NewTimer(readRetryWait)
		select {
		case <-v.changed:
		case <-timer.C:
		case <-ctx.Done():
		case <-n.group.ctx.Done():
		}
		timer.Stop()
		if ctx.Err() != nil {
			return 0, n.readError(context.Cause(ctx))
		}
		if !time.Now().Before(until) || n.closed.Load() {
			return 0, n.readError(errLimit)
		}
	}
}

// WaitApplied returns when this node has applied the log up to an index that it was told
// of. It gives up when the log does not come any more: the node was cut off, or removed.
// For a while the node applies each entry at once (hearsay).
func (n *Node) WaitApplied(ctx context.Context, index raftlog.Index) error {
	m := n.cfg.Machine
	n.commits.hearsay.want()
	for m.AppliedIndex() < index {
		limited, done := context.WithTimeoutCause(ctx, readLimit, errLimit)
		err := m.WaitApplied(limited, index)
		done()
		switch {
		case !errors.Is(err, errLimit):
			return err
		case n.removed():
			return n.readError(errNotMember)
		case n.view.get().id == "":
			return n.readError(err)
		}
	}
	return nil
}

// join joins a proof here or at the leader; nil when no leader is known.
func (q *reads) join(v leaderView) *round {
	switch n := q.node; {
	case n.IsLeader():
		return q.leads.join()
	case v.id == "" || v.id == n.cfg.ID:
		return nil
	}
	return q.asker(v).join()
}

func (q *reads) remember(r *round) {
	for {
		old := q.proof.Load()
		if old != nil && !old.began.Before(r.began) {
			return
		}
		if q.proof.CompareAndSwap(old, &readProof{r.began, r.index}) {
			return
		}
	}
}

func (n *Node) readError(err error) error {
	e := n.reason(err)
	if e.Code != pgerr.CannotConnectNow || e.Hint != "" {
		return e
	}
	return pgerr.New(e.Code, "%s", e.Message).
		WithHint("SET polyreme.read_consistency = local reads what this node has.")
}

// alone serves the only voter of a cluster: nobody else can be elected.
func (q *reads) alone() (raftlog.Index, bool) {
	n := q.node
	r := n.raft()
	term := n.leadership.ready.Load()
	if term == 0 || r.State() != raft.Leader {
		return 0, false
	}
	index := n.commits.published.readIndex()
	if others, self := n.otherVoters(); len(others) > 0 || !self {
		return 0, false
	}
	return index, r.State() == raft.Leader && r.CurrentTerm() == term
}

// otherVoters returns the voters but this node, and whether it is one.
func (n *Node) otherVoters() (others []raft.Server, self bool) {
	for _, s := range n.Servers() {
		switch {
		case s.Suffrage != raft.Voter:
		case s.ID == raft.ServerID(n.cfg.ID):
			self = true
		default:
			others = append(others, s)
		}
	}
	return others, self
}
