package cluster

import (
	"context"
	"errors"
	"sync"
	"time"

	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
)

// Propose puts an entry into the log and returns its outcome and index. It fills
// e.Request.
//
// When ctx ends, or after Timing.ProposalLimit, the entry is given up: if it was
// never sent, or a fence is decided before it, the result's status is Fenced,
// the entry will never apply and Result.Err says why. Only when not even that
// can be known is there an error, with SQLSTATE 08007. Other errors (54000, the
// node closing, an expired session with an attempt in doubt) say what they mean
// in the same way: anything but 08007 means that the entry has not been applied
// and never will be.
func (n *Node) Propose(ctx context.Context, e *raftlog.Entry) (raftlog.Result, raftlog.Index, error) {
	return n.ProposeWithin(ctx, e, n.cfg.Timing.ProposalLimit)
}

// ProposeWithin is Propose with another limit, 0 for none. It does not count while this
// node's state machine is at an entry that takes long.
func (n *Node) ProposeWithin(ctx context.Context, e *raftlog.Entry, limit time.Duration) (raftlog.Result, raftlog.Index, error) {
	return n.proposals.run(ctx, e, limit)
}

// proposals are the entries of this node's clients on their way into the log.
type proposals struct {
	node      *Node
	sessions  *sessions
	tickets   sync.Pool  // of *ticket
	packer    *packer    // takes them where this node leads, and those of other nodes
	forwarder *forwarder // takes them to the leader
}

func (p *proposals) init(n *Node) {
	p.node, p.sessions, p.packer, p.forwarder = n, newSessions(n), newPacker(n), newForwarder(n)
}

func (p *proposals) run(ctx context.Context, e *raftlog.Entry, limit time.Duration) (raftlog.Result, raftlog.Index, error) {
	n := p.node
	if n.stats.Proposals.Add(1); len(e.Writes) > 0 {
		n.stats.Writes.Add(1)
	}
	if limit == 0 {
		limit = ever
	}
	if n.removed() {
		return p.notSent(errNotMember)
	}
	w := patience{ctx, time.Now().Add(limit)}
	if err := n.awaitWritable(w); err != nil {
		return p.notSent(err)
	}
	l, err := p.sessions.acquire(w)
	if err != nil {
		return p.notSent(err)
	}
	for {
		session, err := p.sessions.get(w, e.Database)
		if err != nil {
			p.sessions.release(l)
			return p.notSent(err)
		}
		if l.session != session {
			l.session = session             // its sequence goes on: it may come back to the session of another database
			w.until = time.Now().Add(limit) // the session may have been long to come
		}
		e.Request = raftlog.RequestID{Session: session, Lane: l.number, Sequence: l.sequence + 1}
		t := attempts{node: n, data: n.encode(e), costly: e.Costly || e.Shares}
		if !t.costly { // else later entries may overtake it
			t.notice = e.Notice
		}
		if len(t.data) > raftlog.EntryBytesMax {
			p.sessions.release(l)
			return raftlog.Result{}, 0, errTooLarge(len(t.data))
		}
		o, err := p.runSized(w, &t)
		if err != nil {
			return p.giveUp(l, e, t.sent, err)
		}
		l.sequence++
		if o.result.Status == raftlog.SessionExpired {
			p.sessions.expired(e.Database, session)
			if !t.doubt {
				continue
			}
			p.sessions.release(l)
			n.stats.Unknown.Add(1)
			return raftlog.Result{}, 0, errUnknown()
		}
		p.sessions.release(l)
		return o.result, o.index, nil
	}
}

// runSized runs the attempts, a large entry only when it has a place.
func (p *proposals) runSized(w patience, t *attempts) (outcome, error) {
	if len(t.data) <= largeEntryBytes {
		return t.run(w)
	}
	if err := p.sessions.queueFor(w, p.sessions.large); err != nil {
		return outcome{}, err
	}
	defer func() { <-p.sessions.large }()
	return t.run(w)
}

func errTooLarge(size int) error {
	return pgerr.New(pgerr.ProgramLimitExceeded, "transaction of %d bytes is too large for one log entry", size).
		WithDetail("The limit is %d bytes.", raftlog.EntryBytesMax)
}

func errUnknown() error {
	return pgerr.New(pgerr.TransactionResolutionUnknown,
		"the outcome of the transaction is not known").
		WithDetail("No majority of the cluster's nodes could be reached in time.").
		WithHint("The transaction may still take effect when the nodes are reachable again.")
}

// reason is the error for a proposal or read that was given up for err, and
// did nothing.
func (n *Node) reason(err error) *pgerr.Error {
	var told *pgerr.Error
	switch {
	case n.closed.Load():
		return pgerr.New(pgerr.AdminShutdown, "terminating connection due to administrator command")
	case errors.Is(err, errNotMember):
		return pgerr.New(pgerr.CannotConnectNow, "this node is not a member of the cluster").
			WithHint("Connect to another node.")
	case errors.Is(err, errLimit):
		return pgerr.New(pgerr.CannotConnectNow, "the cluster has no leader that can be reached").
			WithDetail("Nothing was changed.")
	case errors.As(err, &told): // why the client's statement ends
		return told
	}
	return pgerr.New(pgerr.QueryCanceled, "canceling statement due to user request")
}

func (p *proposals) notSent(err error) (raftlog.Result, raftlog.Index, error) {
	if errors.Is(err, errClosing) || errors.Is(err, errLimit) || errors.Is(err, errNotMember) ||
		errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded) {
		return raftlog.Result{Status: raftlog.Fenced, Err: p.node.reason(err)}, 0, nil
	}
	return raftlog.Result{}, 0, pgerr.From(err)
}

// giveUp ends a proposal without an outcome: whichever of the entry and its
// fence is applied first decides.
func (p *proposals) giveUp(l *lane, e *raftlog.Entry, sent bool, why error) (raftlog.Result, raftlog.Index, error) {
	n := p.node
	if !sent {
		p.sessions.release(l)
		return p.notSent(why)
	}
	l.sequence++
	n.stats.Fences.Add(1)
	fence := &attempts{node: n, data: p.fence(e)}
	o, err := fence.run(patience{n.group.ctx, time.Now().Add(n.cfg.Timing.FenceLimit)})
	if err == nil && o.result.Status != raftlog.SessionExpired {
		p.sessions.release(l)
		if o.result.Status == raftlog.Fenced {
			o.result.Err = n.reason(why)
		}
		return o.result, o.index, nil
	}
	n.stats.Unknown.Add(1)
	if err == nil {
		p.sessions.release(l)
		return raftlog.Result{}, 0, errUnknown()
	}
	// The lane is used again only when its last proposal is decided.
	n.group.start(func(ctx context.Context) {
		if _, err := fence.run(patience{ctx, time.Now().Add(ever)}); err == nil {
			p.sessions.release(l)
		}
	})
	return raftlog.Result{}, 0, errUnknown()
}

// ever bounds what has no limit.
const ever = 365 * 24 * time.Hour

func (p *proposals) fence(e *raftlog.Entry) []byte {
	return p.node.encode(&raftlog.Entry{
		Request: e.Request, Database: e.Database,
		Moment:     raftlog.Moment{Time: p.node.clock()},
		Operations: []raftlog.Operation{{Kind: raftlog.OpFence}},
	})
}
