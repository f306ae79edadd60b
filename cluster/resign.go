package cluster

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"polyreme/raftlog"
)

const (
	// successorLimit bounds how long a leader that hands over waits for the answers of
	// those who could lead.
	successorLimit = 300 * time.Millisecond
	// successionWait is how long a voter that was told to stand has to win.
	successionWait = 200 * time.Millisecond
	// never is an election timeout that does not run out.
	never = 365 * 24 * time.Hour
)

var (
	errResigned    = errors.New("this node is about to stop and does not take the leadership")
	errNoSuccessor = errors.New("no other voter can take the leadership")
)

// succession finds a node another leader in its place.
type succession struct {
	node *Node
	by   reason
}

// Resign hands the leadership over, if this node has it, and refuses to be handed it
// from now on. Where there is no leader the node still stands for election: all others
// may be about to stop, too.
func (n *Node) Resign(ctx context.Context) error {
	n.leadership.resigned.Store(true)
	if len(withData(n.votersBut(n.cfg.ID))) == 0 || !n.IsLeader() {
		return nil
	}
	return succession{node: n}.handOver(ctx)
}

// Abdicate is Resign for a node that cannot do a leader's work any more: it never leads
// again. Where its log is broken as well raft cannot hand over, since it wants to bring
// the successor up to date first. Then a voter is just told to stand, the one with the
// longest log first, and the others if it does not win.
func (n *Node) Abdicate(ctx context.Context) {
	n.leadership.resigned.Store(true)
	others, _ := n.otherVoters()
	if len(others) == 0 {
		return
	}
	if n.cfg.Log.TrySync() == nil {
		if err := n.Resign(ctx); err != nil {
			n.log.Warn("leadership not handed over", "err", err)
		}
	}
	defer n.reads.grantor.suspend()()
	next := succession{node: n}
	r := n.raft()
	timeouts := r.ReloadableConfig()
	timeouts.HeartbeatTimeout, timeouts.ElectionTimeout = never, never // a leader is silent then
	if err := r.ReloadConfig(timeouts); err != nil {
		n.log.Warn("this node may still stand for election", "err", err)
	}
	if !n.IsLeader() && next.decided(ctx) {
		return
	}
	for _, s := range next.candidates(ctx, lastOf, 0) {
		request := raft.TimeoutNowRequest{RPCHeader: n.header()}
		var response raft.TimeoutNowResponse
		if err := n.trans.TimeoutNow(s.ID, s.Address, &request, &response); err != nil {
			n.log.Debug("voter does not stand", "node", string(s.ID), "err", err)
		} else if next.decided(ctx) {
			return
		}
	}
}

// decided waits a moment for another leader.
func (s succession) decided(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, successionWait)
	defer cancel()
	for {
		v := s.node.view.get()
		if v.id != "" && v.id != s.node.cfg.ID {
			return true
		}
		select {
		case <-v.changed:
		case <-ctx.Done():
			return false
		}
	}
}

// handOver finds a successor. It asks the voters a second time if none has taken over: one that has just
// restarted may not have been heard of yet, or its first answer was lost with an old connection.
func (s succession) handOver(ctx context.Context) error {
	if err := s.offer(ctx); err == nil || !sleep(ctx, leadRetry) {
		return err
	}
	if !s.node.IsLeader() {
		return nil
	}
	return s.offer(ctx)
}

// offer has raft hand over to one voter after the other until one leads. raft itself
// would take the one with the longest log, be it reachable or not, and accept no entry
// until that has failed.
func (s succession) offer(ctx context.Context) error {
	n, err := s.node, errNoSuccessor
	for _, next := range s.candidates(ctx, appliedOf, 0) {
		for {
			err = s.handTo(ctx, next)
			// raft answers before it has forgotten an attempt that failed.
			if !errors.Is(err, raft.ErrLeadershipTransferInProgress) || !sleep(ctx, leadRetry) {
				break
			}
		}
		if err == nil || !n.IsLeader() {
			return nil
		}
		n.log.Debug("leadership not taken", "node", string(next.ID), "err", err)
	}
	return err
}

// handTo has raft hand over to one voter.
func (s succession) handTo(ctx context.Context, next raft.Server) error {
	n := s.node
	if s.by != byElection {
		_ = n.appoint(ctx, string(next.ID), s.by) // an older release does not know of appointments, and does not hand over by itself
	}
	n.leadership.successor.Store(&next.ID)
	defer n.leadership.successor.CompareAndSwap(&next.ID, nil)
	return n.unleased(func(r *raft.Raft) raft.Future { return r.LeadershipTransferToServer(next.ID, next.Address) })
}

func lastOf(i Info) raftlog.Index    { return i.Last }
func appliedOf(i Info) raftlog.Index { return i.Applied }

// candidates returns the other voters with data that answer, are not about to stop and have at least so much, those with
// the most first.
func (s succession) candidates(ctx context.Context, most func(Info) raftlog.Index, least raftlog.Index) []raft.Server {
	n := s.node
	ctx, cancel := context.WithTimeout(ctx, successorLimit)
	defer cancel()
	others := withData(n.votersBut(n.cfg.ID))
	var mu sync.Mutex // guards has
	has := map[raft.ServerID]raftlog.Index{}
	var asked sync.WaitGroup
	for _, s := range others {
		asked.Go(func() {
			if i, err := n.infoOf(ctx, s); err == nil && i.ID == string(s.ID) && !i.Resigned && most(i) >= least {
				mu.Lock()
				has[s.ID] = most(i)
				mu.Unlock()
			}
		})
	}
	asked.Wait()
	others = slices.DeleteFunc(others, func(s raft.Server) bool { _, answers := has[s.ID]; return !answers })
	slices.SortStableFunc(others, func(a, b raft.Server) int { return cmp.Compare(has[b.ID], has[a.ID]) })
	return others
}

// header begins the requests that this node makes up for raft.
func (n *Node) header() raft.RPCHeader {
	id, addr := raft.ServerID(n.cfg.ID), raft.ServerAddress(n.cfg.Advertise)
	return raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(id), Addr: n.trans.EncodePeer(id, addr)}
}
