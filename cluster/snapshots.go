package cluster

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"polyreme/raftlog"
)

const (
	snapshotPoll    = time.Second
	trailingLogsMin = 2
	snapshotRetry   = 30 * time.Second
	installsPerLoop = 3 // of the same snapshot within installLoopTime
	installLoopTime = time.Minute
	growthMax       = 4 // so many times its usual size a log may have while its entries are needed

	shortTrailingBytes = 4 << 20 // in the place of Timing.TrailingBytes while the disk is nearly full
)

// snapshots are those that this node takes and receives.
type snapshots struct {
	node     *Node
	taking   atomic.Int32 // being taken here, as against received
	arrival  arrival
	installs *installWatch
}

// run takes a snapshot, which cuts the log, when the log on disk has become too large. raft's
// own triggers count entries, and ours hold from a hundred bytes to megabytes.
func (s *snapshots) run(ctx context.Context) {
	n := s.node
	// The log stays large while the state machine is behind. Then another snapshot helps only
	// when that has got on.
	var taken raftlog.Index
	for sleep(ctx, snapshotPoll) {
		applied := n.cfg.Machine.AppliedIndex()
		bytesMax, trailing := s.limits()
		if applied == taken || n.cfg.Log.Bytes() < bytesMax || s.postpones(bytesMax, trailing) {
			continue
		}
		s.setTrailing(trailing)
		if err := n.Snapshot(); err == nil {
			taken = applied
		} else if ctx.Err() == nil {
			n.log.Warn("snapshot not taken: the log grows until one is", "err", err)
			sleep(ctx, snapshotRetry)
		}
	}
}

// Snapshot takes a snapshot now and cuts the log behind it.
func (n *Node) Snapshot() error {
	n.snapshots.taking.Add(1)
	defer n.snapshots.taking.Add(-1)
	err := n.raft().Snapshot().Error()
	if errors.Is(err, raft.ErrNothingNewToSnapshot) {
		return nil
	}
	return err
}

// limits returns at how many bytes the log is cut, and to how many.
func (s *snapshots) limits() (most, trailing uint64) {
	c := &s.node.cfg
	if c.DiskIsShort != nil && c.DiskIsShort() {
		trailing = min(c.Timing.TrailingBytes, shortTrailingBytes)
		return 2 * trailing, trailing
	}
	return max(c.Timing.SnapshotBytes, 2*c.Timing.TrailingBytes), c.Timing.TrailingBytes
}

// postpones tells whether the log is left to grow, up to a bound, because a cut would take entries that are needed.
func (s *snapshots) postpones(bytesMax, trailing uint64) bool {
	c := &s.node.cfg
	if c.Needed == nil || c.Log.Bytes() >= growthMax*bytesMax || c.DiskIsShort != nil && c.DiskIsShort() {
		return false
	}
	needed := c.Needed()
	return needed != 0 && uint64(needed)+c.Log.LastEntries(trailing/2) <= s.node.raft().LastIndex() // the log grows until it is cut
}

// setTrailing keeps about so many bytes of log behind the snapshot.
func (s *snapshots) setTrailing(bytes uint64) {
	n := s.node
	keep := max(n.cfg.Log.LastEntries(bytes), trailingLogsMin)
	c := n.raft().ReloadableConfig()
	if c.TrailingLogs == keep {
		return
	}
	c.TrailingLogs = keep
	if err := n.raft().ReloadConfig(c); err != nil {
		n.log.Warn("log length not set", "err", err)
	}
}
