package cluster

import (
	"io"
	"time"

	"github.com/hashicorp/raft"
)

// Each time a request to a follower fails, raft doubles its pause before the next one, up to ten
// seconds, and nothing ends that pause when the follower is back. If the follower needs a
// snapshot, raft also opens one for each attempt. So raft is not told of a failure while
// the follower is absent: its request waits here until the follower answers again.
// Heartbeats do fail, and they are what tells the leader that it has lost its majority.

// absencePoll is how often the leader asks whether an absent follower is back.
const absencePoll = 100 * time.Millisecond

// AppendEntries sends entries or a heartbeat to a follower.
func (t *transport) AppendEntries(id raft.ServerID, _ raft.ServerAddress, r *raft.AppendEntriesRequest, answer *raft.AppendEntriesResponse) error {
	err := t.sendAppend(id, r, answer)
	if err != nil && !isHeartbeat(r) && t.awaitReturn(id, r.Term) {
		err = t.sendAppend(id, r, answer)
	}
	return err
}

// InstallSnapshot sends a snapshot to a follower; to a witness without the databases.
func (t *transport) InstallSnapshot(id raft.ServerID, target raft.ServerAddress, r *raft.InstallSnapshotRequest, answer *raft.InstallSnapshotResponse, data io.Reader) error {
	if t.node.isWitness(id) {
		r.Size = 0
	} else if t.node.cfg.Witness {
		return errNoDatabase
	}
	err := t.NetworkTransport.InstallSnapshot(id, target, r, answer, io.LimitReader(data, r.Size))
	if err != nil {
		if snapshot, ok := data.(io.Closer); ok {
			snapshot.Close() // it pins the databases, and raft would close it only after the wait
		}
		t.awaitReturn(id, r.Term)
	}
	return err
}

func isHeartbeat(r *raft.AppendEntriesRequest) bool {
	return r.PrevLogEntry == 0 && len(r.Entries) == 0
}

// awaitReturn waits until a follower answers, and tells whether it does. It gives up when the
// leadership of the term or the membership ends, and when raft waits for the request in order
// to make that follower the leader.
func (t *transport) awaitReturn(id raft.ServerID, term uint64) bool {
	n := t.node
	for n.raft() != nil && n.leadsIn(term) {
		successor := n.leadership.successor.Load()
		if _, member := n.suffrage(string(id)); !member || successor != nil && *successor == id {
			return false
		}
		if n.busy(string(id)) {
			return true
		}
		if !sleep(n.group.ctx, absencePoll) {
			return false
		}
	}
	return false
}
