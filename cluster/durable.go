package cluster

import (
	"context"
	"fmt"

	"github.com/hashicorp/raft"

	"polyreme/raftlog"
)

// The log's appends return before they are durable (raftlog.Store.Sync), so that
// the leader's disk works while the followers' do (thesis §10.2.1). raft does not
// know: it counts an entry as stored on this node when the append returns. These
// gates keep what it concludes from that to itself until it is true:
//
//	transport.sendAppend     followers are told of no commit beyond what is
//	                         durable here: it may rest on our copy
//	gatedFSM                 an entry is applied, and so answered or read, when it
//	                         is durable
//	transport.serveAppend    a leader is told that we have entries when they are
//	                         durable
//
// Votes need no gate: entries that are not durable only make this node harder to
// get a vote from, and as a candidate it may have them counted as its log, for
// they pass the same gates once it leads.

// gatedFSM is the state machine as one raft instance drives it. It executes committed
// entries when they are durable here, and shows them when they are published.
type gatedFSM struct {
	FSM
	node *Node
	ctx  context.Context // ends with the raft instance, or when an entry was not applied
	end  context.CancelFunc
}

func newGatedFSM(ctx context.Context, end context.CancelFunc, n *Node) gatedFSM {
	n.cfg.FSM.SetGate(func(of raftlog.Footprint, term raftlog.Term) error { return n.publish(ctx, of, term) })
	return gatedFSM{n.cfg.FSM, n, ctx, end}
}

func (f gatedFSM) Apply(l *raft.Log) any { return f.ApplyBatch([]*raft.Log{l})[0] }

func (f gatedFSM) ApplyBatch(logs []*raft.Log) []any {
	err := f.sync(logs[len(logs)-1].Index)
	if err != nil {
		f.end() // raft takes the entries to be applied, whatever it is answered
	}
	now := &f.node.instance
	began := f.node.uptime()
	now.applying.Store(int64(began))
	defer func() {
		ended := f.node.uptime()
		now.applied.Store(int64(ended))
		now.applying.Store(0)
		if f.node.cfg.Applied != nil {
			f.node.cfg.Applied(ended - began)
		}
	}()
	results := make([]any, 0, len(logs))
	for len(logs) > 0 {
		if err == nil && f.ctx.Err() != nil {
			err = errClosing // an entry before may have been refused
		}
		if err != nil {
			results = append(results, fmt.Errorf("entry not applied: %w", err))
			logs = logs[1:]
			continue
		}
		count := f.node.commits.published.together(logs)
		results = append(results, f.FSM.ApplyBatch(logs[:count])...)
		logs = logs[count:]
	}
	return results
}

// Snapshot is refused when entries may have been: raft takes them to be in it, and drops
// them from the log.
func (f gatedFSM) Snapshot() (raft.FSMSnapshot, error) {
	if f.ctx.Err() != nil {
		return nil, errClosing
	}
	return f.FSM.Snapshot()
}

// sync returns when the log is durable up to an index: a later append may be
// under way.
func (f gatedFSM) sync(last uint64) error {
	log := f.node.cfg.Log
	if first := uint64(log.Unsynced()); first == 0 || first > last {
		return nil
	}
	return log.Sync()
}
