package cluster

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"time"

	"github.com/hashicorp/raft"

	"polyreme/raftlog"
)

// Machine is what the cluster needs to know of the state machine.
type Machine interface {
	// AppliedIndex returns the index up to which the machine has applied the log.
	AppliedIndex() raftlog.Index
	// WaitApplied returns when the machine has applied index.
	WaitApplied(ctx context.Context, index raftlog.Index) error
	// Version returns the version that is in force.
	Version() raftlog.Version
}

// FSM is the state machine as raft drives it: it answers each log entry with a
// []raftlog.Result, one for each packed entry.
type FSM interface {
	raft.BatchingFSM
	// SetGate sets what is called, on the goroutine that applies, when entries have been
	// executed and nobody can see that yet. It returns when they may be seen; after an
	// error they have not been applied, and may be applied again. Raft does not run
	// while SetGate is called.
	SetGate(gate func(of raftlog.Footprint, term raftlog.Term) error)
}

// Log is raft's log and its few durable numbers; *raftlog.Store is one. Entries
// are durable when Sync has returned after StoreLogs, which keeps those before.
type Log interface {
	raft.LogStore
	raft.StableStore
	// Sync makes what is stored durable.
	Sync() error
	// TrySync is Sync, but leaves it to the one who is at it.
	TrySync() error
	// Unsynced returns the index of the first entry that is not durable, 0 for none.
	Unsynced() raftlog.Index
	// Bytes returns how much the entries take on disk.
	Bytes() uint64
	// LastEntries returns how many entries at the end fit into a number of bytes.
	LastEntries(bytes uint64) uint64
}

// Config says who a node is and what it is made of.
type Config struct {
	ID      string          // random, for ever; a wiped node is a new one
	Cluster string          // random, the same for all members; "" until the node has joined one
	Knows   raftlog.Version // the newest that this node knows; 0 is raftlog.Newest
	Logger  *slog.Logger
	About

	Listener  net.Listener // the peer port; Close closes it
	Dial      func(ctx context.Context, addr string) (net.Conn, error)
	Resolve   Resolver // for the addresses to join and the seeds; nil takes them as they are
	Advertise string   // the peer port's address, as other nodes dial it

	FSM       FSM
	Machine   Machine
	Log       Log
	Snapshots raft.SnapshotStore
	Replica   Replica // nil: it is not compared with those of other nodes

	// Seeds are addresses where members may be found again when none of those that
	// the node remembers is right.
	Seeds []string
	// Bootstrap makes a new cluster of this node, if it has no state yet.
	Bootstrap bool
	// Replaces is the id of a member, "" for none, whose data were damaged and in whose
	// place this node joins.
	Replaces string
	// NonVoter keeps the node from being promoted after it joined.
	NonVoter bool
	// ReplaceAfter, if not 0, makes such a node a spare: it takes the place of a voter that has been dead for so long.
	ReplaceAfter time.Duration
	// Witness makes it a node without a database: it needs neither FSM nor Machine, and proposes nothing.
	Witness bool
	Timing  Timing
	// Now is the time of day for the log and for Info; nil is time.Now. Simulations give nodes wrong clocks by it.
	Now func() time.Time
	Hooks
}

// About is what a node says of itself in Status.
type About struct {
	Name     string
	Version  string // of the release
	Revision string // the commit that the program was built from, "" if that is not known
	Zone     string // where it stands, "" if its operator has not said
	SQLAddr  string
	HTTPAddr string
	Note     string    // what its operator should know of the node
	Started  time.Time // is when the node was opened
}

// Hooks are what a node calls. Each may be nil.
type Hooks struct {
	// Applied, if set, is told how long each group of entries took to be applied and published.
	Applied func(took time.Duration)
	// Genesis returns the entry that a new cluster's log begins with, or nil when
	// the machine has it already. The leader asks at the start of its term. The
	// entry must be harmless when applied twice (a schema dependency does that).
	Genesis func() *raftlog.Entry
	// Upgrader brings the databases up to this release, when all members have it.
	Upgrader Upgrader
	// OnFatal is called when the node cannot go on and must stop.
	OnFatal func(error)
	// Warnings returns what the owner adds to Node.Warnings. The same trouble has the same text each time.
	Warnings func() []string
	// DiskIsShort tells whether to keep the log as short as it can be.
	DiskIsShort func() bool
	// Needed returns the first entry of the log that should stay while there is room, 0 for none.
	Needed func() raftlog.Index

	// Placement, if set, says where the leader should be. Without it the leader stays where it was elected.
	Placement func(context.Context) Placement
	// Holders, if set, returns the ids of the nodes whose clients hold advisory locks.
	Holders func() []string
	// Databases, if set, returns those that are in use, the first included.
	Databases func() []uint32
}

// Timing holds the durations of a node; zero fields mean the defaults.
type Timing struct {
	Heartbeat     time.Duration // a follower without its leader, or a leader without a majority, for so long looks for a new one
	Election      time.Duration
	Silence       time.Duration // a leader that says nothing to a majority for so long is replaced at once; 0 leaves that to raft
	Commit        time.Duration // followers learn of a commit when the log was silent for so long
	Lease         time.Duration // of a follower's read lease, and so the longest that a write waits for one
	ProposalLimit time.Duration // after so long without an outcome a write is given up
	FenceLimit    time.Duration // how long a given-up write is tried to be fenced
	KeepAlive     time.Duration // between signs of life of a session
	SessionExpiry time.Duration // a session without a sign of life for so long ends
	HolderSilence time.Duration // a node that does not answer for so long loses its clients' advisory locks
	SnapshotBytes uint64        // a snapshot is taken when the log has so many bytes, and twice TrailingBytes
	TrailingBytes uint64        // so much of the log is kept behind a snapshot
}

// DefaultLease is that of Timing.Lease.
const DefaultLease = 200 * time.Millisecond

// DatacenterSilence is Timing.Silence for nodes that are a millisecond or so apart.
const DatacenterSilence = 400 * time.Millisecond

// Defaults of Timing: facts measured in docs/decisions, failover from a silent leader takes about two
// heartbeats. One whose process has ended is replaced sooner (vacancy.go).
func (t Timing) withDefaults() Timing {
	set := func(d *time.Duration, v time.Duration) {
		if *d == 0 {
			*d = v
		}
	}
	set(&t.Heartbeat, time.Second)
	set(&t.Election, time.Second)
	set(&t.Commit, 10*time.Millisecond)
	set(&t.Lease, DefaultLease)
	set(&t.ProposalLimit, 30*time.Second)
	set(&t.FenceLimit, 5*time.Second)
	set(&t.KeepAlive, 10*time.Minute)
	set(&t.SessionExpiry, 2*time.Hour)
	set(&t.HolderSilence, 10*time.Second)
	if t.SnapshotBytes == 0 {
		t.SnapshotBytes = 256 << 20
	}
	if t.TrailingBytes == 0 {
		t.TrailingBytes = 64 << 20
	}
	return t
}

func (c *Config) check() error {
	switch {
	case c.ID == "":
		return errors.New("open cluster: no node id")
	case c.Listener == nil || c.Dial == nil || c.Advertise == "":
		return errors.New("open cluster: no peer port")
	case c.Timing.Lease < 0 || c.Timing.Lease > promiseTime:
		return fmt.Errorf("open cluster: a read lease lasts between 0 and %v", promiseTime)
	case !c.Witness && (c.FSM == nil || c.Machine == nil) || c.Log == nil || c.Snapshots == nil:
		return errors.New("open cluster: no state machine, log or snapshots")
	}
	return nil
}

const (
	appendEntriesMax = 256              // raft log entries in one request
	raftTimeout      = 10 * time.Second // of one raft request
	// lookFraction is how often within Timing.Heartbeat raft looks whether a follower
	// has all entries, without having been told of one: after a failure.
	lookFraction = 2
)

func (n *Node) raftConfig() *raft.Config {
	c := raft.DefaultConfig()
	c.LocalID = raft.ServerID(n.cfg.ID)
	c.Logger = n.raftLogger("raft")
	t := n.cfg.Timing
	c.HeartbeatTimeout, c.ElectionTimeout = t.Heartbeat, t.Election
	// The others elect nobody sooner, and reads have proofs of their own: a leader that gave
	// up earlier, over a follower whose disk is slow, would only leave the cluster without one.
	c.LeaderLeaseTimeout = t.Heartbeat
	c.CommitTimeout = t.Heartbeat / lookFraction
	c.MaxAppendEntries = appendEntriesMax
	c.BatchApplyCh = true
	c.ShutdownOnRemove = false
	c.NoSnapshotRestoreOnStart = true // the database file is the state, whatever the snapshot
	c.NoLegacyTelemetry = true
	c.SnapshotThreshold = 1 << 62 // snapshots.go decides
	c.NotifyCh = n.leadership.changes
	return c
}
