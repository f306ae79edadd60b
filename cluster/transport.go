package cluster

import (
	"context"
	"errors"

	"github.com/hashicorp/raft"

	"polyreme/raftlog"
)

// transport carries raft's messages. Appends and heartbeats, which are nearly all
// of them, are in our own encoding (append.go), and each has a connection to itself
// while it is under way (appendconn.go), so that a slow disk behind the former does
// not hold up the latter. Votes and snapshots take raft's own transport, each request on a
// connection of its own: one that was kept may have ended with the other node's last run,
// and raft does not try again. They are rare.
//
// raft's fast path for heartbeats is not used: it changes raft's term and state
// with no regard for the main loop (hashicorp/raft#695: nodes diverge). Nor is
// pipelining: a follower that rejects one request while the leader sends the next
// leaves the leader's replication to it waiting for ever, and Shutdown with it
// (hashicorp/raft#612; our partition test met it once in twenty).
type transport struct {
	*raft.NetworkTransport
	node     *Node
	conns    appendConns // to followers
	appends  *calls      // from the leader
	requests chan raft.RPC
}

// appendBytesMax bounds the entries of one request that has more than one.
const appendBytesMax = raftlog.BatchBytesMax

var errRefused = errors.New("raft refused the request")

func newTransport(n *Node, network *raft.NetworkTransport) *transport {
	t := &transport{NetworkTransport: network, node: n, requests: make(chan raft.RPC)}
	t.conns = appendConns{group: n.group, peers: n.peers, busy: n.busy, idle: make(map[string][]*appendConn)}
	t.appends = newCalls(n.group, kindAppends, n.peers)
	t.appends.handleNow(methodAppend, t.serveAppend)
	n.group.start(t.pump)
	return t
}

// busy tells whether a follower gives a sign of life, if this node leads.
func (n *Node) busy(id string) bool {
	if !n.elected() {
		return false
	}
	ctx, cancel := context.WithTimeout(n.group.ctx, infoTimeout)
	defer cancel()
	_, err := n.calls.call(ctx, id, methodTerm, nil)
	return err == nil
}

// pump joins the requests that raft's own transport receives with ours. A node that has
// resigned is not made the leader.
func (t *transport) pump(ctx context.Context) {
	for {
		select {
		case r := <-t.NetworkTransport.Consumer():
			if install, ok := r.Command.(*raft.InstallSnapshotRequest); ok {
				// What the leader has in its file; raft waits for the state machine with it.
				t.node.commits.published.ledBy(install.Term)
				t.node.commits.published.upTo(install.LastLogIndex)
				r.Reader = t.node.snapshots.arrival.meter(install.Size, r.Reader)
			}
			if _, stand := r.Command.(*raft.TimeoutNowRequest); stand && t.node.leadership.resigned.Load() {
				r.Respond(nil, errResigned)
				continue
			}
			select {
			case t.requests <- r:
			case <-ctx.Done():
				return
			}
		case <-ctx.Done():
			return
		}
	}
}

func (t *transport) Consumer() <-chan raft.RPC { return t.requests }

func (*transport) SetHeartbeatHandler(func(raft.RPC)) {}

// Close does nothing: the node closes what is below, and a raft instance may be
// replaced by another on the same transport.
func (*transport) Close() error { return nil }

func (*transport) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

// RequestVote asks for a vote, unless this node was removed: it leaves the others alone.
func (t *transport) RequestVote(id raft.ServerID, target raft.ServerAddress, r *raft.RequestVoteRequest, answer *raft.RequestVoteResponse) error {
	if t.node.search.dismissed.Load() {
		return errRefused
	}
	return t.NetworkTransport.RequestVote(id, target, r, answer)
}

// RequestPreVote is RequestVote before the term is raised.
func (t *transport) RequestPreVote(id raft.ServerID, target raft.ServerAddress, r *raft.RequestPreVoteRequest, answer *raft.RequestPreVoteResponse) error {
	if t.node.search.dismissed.Load() {
		return errRefused
	}
	if t.node.cfg.Witness {
		r = witness{t.node}.understate(id, r)
	}
	return t.NetworkTransport.RequestPreVote(id, target, r, answer)
}

// sendAppend sends entries and, while the follower stores them, makes this
// node's own copy durable. Of many entries it sends the first, and tells raft by
// shortening the request: raft goes on from the last one in it.
func (t *transport) sendAppend(id raft.ServerID, r *raft.AppendEntriesRequest, answer *raft.AppendEntriesResponse) error {
	log := t.node.cfg.Log
	bytes := 0
	for i, e := range r.Entries {
		if bytes += len(e.Data); bytes > appendBytesMax && i > 0 {
			r.Entries = r.Entries[:i]
			break
		}
	}
	commit := r.LeaderCommitIndex
	if first := uint64(log.Unsynced()); first != 0 {
		commit = min(commit, first-1)
	}
	meanwhile := func() error { return nil }
	if len(r.Entries) > 0 {
		meanwhile = log.TrySync
	}
	published := t.node.commits.published.tell(commit, len(r.Entries))
	reply, err := t.conns.call(string(id), encodeAppend(r, commit, published), meanwhile)
	t.node.leadership.contacts.note(id, err)
	if err != nil {
		return err
	}
	if err := decodeAppended(reply, answer); err != nil {
		return err
	}
	if answer.Success {
		t.node.commits.news.answered(id, r, min(commit, published))
	}
	return nil
}

// serveAppend hands a request to raft, and returns raft's answer when what was
// stored is durable. It does so on the connection's reader: the next request comes
// when this one is answered.
func (t *transport) serveAppend(payload []byte) ([]byte, error) {
	ctx := t.node.group.ctx
	request, published, err := decodeAppend(payload)
	if err != nil {
		return nil, err
	}
	// Before raft has it, which may be waiting for the state machine.
	t.node.commits.published.ledBy(request.Term)
	t.node.commits.published.upTo(published)
	t.node.commits.hearsay.withhold(request)
	done := make(chan raft.RPCResponse, 1)
	select {
	case t.requests <- raft.RPC{Command: request, RespChan: done}:
	case <-ctx.Done():
		return nil, errClosing
	}
	var answer raft.RPCResponse
	select {
	case answer = <-done:
	case <-ctx.Done():
		return nil, errClosing
	}
	response, ok := answer.Response.(*raft.AppendEntriesResponse)
	if answer.Error != nil || !ok {
		return nil, errors.Join(errRefused, answer.Error)
	}
	if len(request.Entries) > 0 {
		if err := t.node.cfg.Log.Sync(); err != nil {
			return nil, err
		}
		t.node.commits.hearsay.pass()
	}
	return encodeAppended(response), nil
}
