package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"

	"github.com/hashicorp/raft"

	"polyreme/raftlog"
)

// Witnesses
//
// A witness is a voter with the log and without a database. The configuration says who is one (member.go). It votes,
// stores entries and keeps its promises for read leases like any voter. It has no clients, so it has no locks and is not
// among Members, and it is not compared with others.
//
// It cannot simply never lead. If the leader has committed with it while the other data node was behind, and dies, the
// witness must refuse that node its vote for ever. So:
//
//	(1) It stands for election only where its log is longer than a data node's (understate, vacancy.isNext).
//	(2) As the leader it takes no entry and serves no read: for clients the cluster has no leader. raft brings the others
//	    up to date, and the first data node that has the whole log is handed the leadership (feed).
//	(3) It can send no database, so it keeps its log back to the data voter that is furthest behind, up to a bound
//	    (needed). Beyond that it warns.
//	(4) Of a snapshot it takes and receives only the place in the log and the members (transport.InstallSnapshot).

var errNoDatabase = errors.New("this witness has no database to send, and its log does not go back far enough: start the node that led before")

// witness is the work of a node that is one.
type witness struct{ node *Node }

// isWitness tells whether the node with an id is a member and a witness.
func (n *Node) isWitness(id raft.ServerID) bool {
	s, _ := n.server(string(id))
	return memberOf(s).witness
}

// withData returns those of some members that are no witnesses.
func withData(servers []raft.Server) []raft.Server {
	return slices.DeleteFunc(slices.Clone(servers), func(s raft.Server) bool { return memberOf(s).witness })
}

// understate returns the question for a pre-vote that a data node refuses if it has as much as this witness. It will stand
// itself then.
func (w witness) understate(to raft.ServerID, r *raft.RequestPreVoteRequest) *raft.RequestPreVoteRequest {
	if w.node.isWitness(to) {
		return r
	}
	less := *r
	less.LastLogIndex--
	return &less
}

// feed is what a witness does while it leads.
func (w witness) feed(ctx context.Context) {
	n := w.node
	next := succession{node: n}
	n.log.Info("this witness leads until a node with data has its log")
	for pause := retryMin; sleep(ctx, pause); pause = min(2*pause, retryMax) {
		for _, s := range next.candidates(ctx, lastOf, raftlog.Index(n.raft().LastIndex())) {
			if err := next.handTo(ctx, s); err == nil || !n.elected() {
				break
			}
		}
	}
}

// first returns the first entry that this witness can send.
func (w witness) first() raftlog.Index {
	n := w.node
	if first, err := n.cfg.Log.FirstIndex(); err == nil && first > 0 {
		return raftlog.Index(first)
	}
	return raftlog.Index(n.raft().LastIndex() + 1)
}

// needed is Hooks.Needed: the first entry that a data voter lacks which can still be fed. One that has never said how far
// it is may lack all.
func (w witness) needed() raftlog.Index {
	first, needed := w.first(), raftlog.Index(w.node.raft().LastIndex())
	for _, i := range w.dataVoters() {
		if i.Last == 0 || i.Last+1 >= first {
			needed = min(needed, max(i.Applied, first))
		}
	}
	return needed
}

// warnings has one for each data voter that this witness may be unable to feed.
func (w witness) warnings() (all []string) {
	first := w.first()
	for _, i := range w.dataVoters() {
		if i.Last+1 < first {
			all = append(all, fmt.Sprintf("node %s may lack entries that this witness does not have either: until it has caught up, it cannot take over", w.node.called(i.ID)))
		}
	}
	return all
}

// dataVoters returns what each says of itself now, or else has said last, if anything.
func (w witness) dataVoters() []Info {
	n := w.node
	voters := withData(n.votersBut(""))
	infos := make([]Info, len(voters))
	var asked sync.WaitGroup
	for i, s := range voters {
		asked.Go(func() { infos[i] = n.nodeStatus(n.group.ctx, s).Info })
	}
	asked.Wait()
	return infos
}

// noDatabase is the state machine of a witness, and its snapshot. It only counts.
type noDatabase struct {
	snapshots raft.SnapshotStore

	mu      sync.Mutex // guards all below
	applied raftlog.Index
	moved   chan struct{} // closed and replaced when applied moves
}

func newNoDatabase(snapshots raft.SnapshotStore) (*noDatabase, error) {
	m := &noDatabase{snapshots: snapshots, moved: make(chan struct{})}
	return m, m.Restore(nil)
}

func (m *noDatabase) advance(index uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	close(m.moved)
	m.applied, m.moved = raftlog.Index(index), make(chan struct{})
}

func (m *noDatabase) state() (raftlog.Index, <-chan struct{}) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.applied, m.moved
}

func (m *noDatabase) AppliedIndex() raftlog.Index {
	applied, _ := m.state()
	return applied
}

func (m *noDatabase) WaitApplied(ctx context.Context, index raftlog.Index) error {
	for applied, moved := m.state(); applied < index; applied, moved = m.state() {
		select {
		case <-moved:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	return nil
}

// Version is not known: it is in the database.
func (*noDatabase) Version() raftlog.Version { return 0 }

// SetGate does nothing: nobody sees what a witness has.
func (*noDatabase) SetGate(func(raftlog.Footprint, raftlog.Term) error) {}

func (m *noDatabase) Apply(l *raft.Log) any { return m.ApplyBatch([]*raft.Log{l})[0] }

func (m *noDatabase) ApplyBatch(logs []*raft.Log) []any {
	m.advance(logs[len(logs)-1].Index)
	return make([]any, len(logs))
}

func (m *noDatabase) Restore(io.ReadCloser) error {
	snapshot, err := lastSnapshot(m.snapshots)
	m.advance(snapshot.Index)
	return err
}

func (m *noDatabase) Snapshot() (raft.FSMSnapshot, error) { return m, nil }

func (*noDatabase) Persist(raft.SnapshotSink) error { return nil }

func (*noDatabase) Release() {}
