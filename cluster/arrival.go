package cluster

import (
	"errors"
	"fmt"
	"io"
	"runtime"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"polyreme/raftlog"
)

// A node that has nothing gets a copy of the database, however short the log is:
// a log holds statements, whose work may be any multiple of their bytes, and a copy
// costs what the database weighs. raft sends a snapshot when the leader's log lacks
// what the follower needs next. So the leader takes a snapshot before it adds a
// node (which records a checkpoint and copies nothing), and its log denies to have
// its first entry once there is one. Nobody else asks for that entry: raft reads
// what comes after its last snapshot.

// tailLog is a log as raft sees it.
type tailLog struct {
	Log
	snapshots raft.SnapshotStore
}

// GetLog reads an entry. Over one that cannot be read raft panics, at its start and where it
// is to be applied. But a node with a damaged log has clients and others to tell before it
// ends (raftlog.Store has called OnFatal): of raft only the goroutine that asks ends here,
// with all that it has deferred.
func (l tailLog) GetLog(index uint64, log *raft.Log) error {
	if index == 1 {
		if taken, err := l.snapshots.List(); err == nil && len(taken) > 0 {
			return raft.ErrLogNotFound
		}
	}
	err := l.Log.GetLog(index, log)
	if errors.Is(err, raftlog.ErrDamaged) {
		runtime.Goexit()
	}
	return err
}

// IsMonotonic tells raft whether the log refuses gaps.
func (l tailLog) IsMonotonic() bool {
	m, ok := l.Log.(raft.MonotonicLogStore)
	return ok && m.IsMonotonic()
}

// ensure takes a snapshot if there is none. Without one a new node gets the
// log.
func (s *snapshots) ensure() {
	n := s.node
	if taken, err := n.cfg.Snapshots.List(); err == nil && len(taken) > 0 {
		return
	}
	if err := n.Snapshot(); err != nil {
		n.log.Debug("no snapshot for the new node", "err", err)
	}
}

// arrival counts the bytes of a database that another node sends.
type arrival struct {
	size     atomic.Int64 // 0 while none arrives
	received atomic.Int64
}

// meter returns r, whose size bytes are the database.
func (a *arrival) meter(size int64, r io.Reader) io.Reader {
	a.received.Store(0)
	a.size.Store(size)
	return arriving{r, a}
}

type arriving struct {
	io.Reader
	arrival *arrival
}

func (r arriving) Read(b []byte) (int, error) {
	n, err := r.Reader.Read(b)
	if r.arrival.received.Add(int64(n)) >= r.arrival.size.Load() || err != nil {
		r.arrival.size.Store(0)
	}
	return n, err
}

// progress changes while a node catches up.
type progress struct {
	received int64 // bytes of the database that arrives, or that arrived last
	applied  raftlog.Index
}

func (n *Node) progress() progress {
	return progress{received: n.snapshots.arrival.received.Load(), applied: n.cfg.Machine.AppliedIndex()}
}

// lagEntries is how far a node that takes part may be behind.
const lagEntries = 64

// state says in words what keeps this node from taking part, "" for nothing.
func (n *Node) state() string {
	const percent = 100
	applied, commit := uint64(n.cfg.Machine.AppliedIndex()), n.raft().CommitIndex()
	size := n.snapshots.arrival.size.Load()
	switch {
	case n.search.dismissed.Load():
		return "removed"
	case n.cfg.Witness && n.elected():
		return "leading until a node with data has its log"
	case size > 0:
		return fmt.Sprintf("copying the database: %d %%", percent*n.snapshots.arrival.received.Load()/size)
	case applied+lagEntries < commit:
		return fmt.Sprintf("applying the log: %d %%", percent*applied/commit)
	case n.search.joining.Load():
		return "joining"
	}
	return ""
}
