package cluster

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"polyreme/raftlog"
)

// Node is one member of the cluster, or one that may become a member.
type Node struct {
	cfg   Config
	log   *slog.Logger
	group *group
	// appliers are the goroutines that wait for raft to answer.
	appliers *group
	peers    *peers
	calls    *calls
	mux      *mux
	trans    *transport

	instance   instance
	view       view // who leads
	leadership leadership
	proposals  proposals
	reads      reads
	commits    commits
	snapshots  snapshots
	directory  directory
	search     search
	warnings   warnings
	stats      Stats

	origin time.Time   // of uptime
	closed atomic.Bool // Close has begun
	end    func() error
}

// Stats counts what a node did. Read the fields with their Load methods.
type Stats struct {
	Proposals      atomic.Uint64 // entries proposed by this node's clients
	Writes         atomic.Uint64 // those of them that are transactions which change tables
	Retries        atomic.Uint64 // attempts beyond the first
	Fences         atomic.Uint64 // proposals given up with a fence
	Unknown        atomic.Uint64 // proposals whose outcome stayed unknown (08007)
	Batches        atomic.Uint64 // raft log entries that this node proposed as the leader
	BatchEntries   atomic.Uint64 // entries within them
	BatchBytes     atomic.Uint64
	Forwards       atomic.Uint64 // batches forwarded to the leader
	ForwardEntries atomic.Uint64
	ReadRounds     atomic.Uint64 // leadership proofs, and questions to the leader for its read index
	Reads          atomic.Uint64 // reads that used one
	LeasedReads    atomic.Uint64 // and those that needed none
	LeaderChanges  atomic.Uint64
	Replacements   atomic.Uint64 // dead voters that this node, as the leader, has removed for a spare
	Installs       atomic.Uint64 // snapshots received
	Comparisons    atomic.Uint64 // parts of the data that this node, as the leader, had all nodes compare
}

// Open starts a node. It returns before the node knows a leader.
func Open(cfg Config) (*Node, error) {
	if err := cfg.check(); err != nil {
		return nil, err
	}
	cfg.Timing = cfg.Timing.withDefaults()
	cfg.Knows = cmp.Or(cfg.Knows, raftlog.Newest)
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	if cfg.Witness {
		counter, err := newNoDatabase(cfg.Snapshots)
		if err != nil {
			return nil, err
		}
		cfg.FSM, cfg.Machine = counter, counter
	}
	n := &Node{cfg: cfg, log: cfg.Logger, group: newGroup(), appliers: newGroup(), origin: time.Now().Add(-time.Hour)}
	if cfg.Witness {
		n.cfg.Needed = witness{n}.needed
	}
	n.view.init(n.group.ctx)
	n.reads.init(n)
	n.search.node, n.search.removal = n, make(chan struct{})
	n.end = sync.OnceValue(n.shutDown)
	n.instance.node, n.warnings.node, n.warnings.renew = n, n, make(chan struct{}, 1)
	n.leadership.init(n)
	n.proposals.init(n)
	n.snapshots.node, n.snapshots.installs = n, newInstallWatch(n)
	n.commits.init(n)
	n.peers = newPeers(cfg.ID, cfg.Cluster, cfg.Advertise, cfg.Dial)
	n.peers.configured, n.peers.release, n.peers.refusals.log = n.configuredAddress, n.release, n.log
	n.calls = newCalls(n.group, kindCalls, n.peers)
	n.mux = newMux(cfg.Listener, n.peers, n.group, n.log)
	n.trans = newTransport(n, raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
		Stream: n.mux, ServerAddressProvider: n.mux, MaxPool: 0, Timeout: raftTimeout, Logger: n.raftLogger("raft-net"),
	}))
	n.mux.services[kindCalls], n.mux.services[kindAppends] = n.calls, n.trans.appends
	n.registerCalls()
	if err := n.instance.bootstrap(); err != nil {
		return nil, n.abort(err)
	}
	if err := n.instance.start(); err != nil {
		return nil, n.abort(err)
	}
	n.group.start(n.mux.serve)
	n.appliers.start(n.leadership.follow)
	n.group.start(n.snapshots.run)
	n.group.start(n.proposals.sessions.keepAliveLoop)
	n.group.start(n.search.run)
	n.group.start(vacancy{n}.watch)
	n.group.start(n.warnings.run)
	n.proposals.packer.run()
	n.proposals.forwarder.run()
	return n, nil
}

func (n *Node) abort(err error) error {
	n.mux.Close()
	n.trans.NetworkTransport.Close()
	n.appliers.close()
	n.group.close()
	return err
}

// Close ends the node: proposals and reads under way fail. To hand over the
// leadership first, call Resign. It may be called again.
func (n *Node) Close() error { return n.end() }

func (n *Node) shutDown() error {
	n.closed.Store(true)
	// raft never answers what reaches it after its end: those who wait for
	// its answers end first.
	n.proposals.packer.close()
	n.proposals.forwarder.close()
	n.appliers.cancel()
	n.appliers.closeWithin(closeWait)
	n.group.cancel()
	err := n.raft().Shutdown().Error()
	if err != nil {
		err = fmt.Errorf("stop raft: %w", err)
	}
	n.mux.Close()
	n.trans.NetworkTransport.Close()
	n.group.close()
	return err
}

func (n *Node) raft() *raft.Raft { return n.instance.now.Load() }

func (n *Node) fatal(err error) {
	n.log.Error("node cannot go on", "err", err)
	if n.cfg.OnFatal != nil {
		n.cfg.OnFatal(err)
	}
}

// closeWait bounds how long Close waits for raft to answer what is under way:
// longer than a leader without a majority needs to step down.
const closeWait = 3 * time.Second

// ID returns the node's id.
func (n *Node) ID() string { return n.cfg.ID }

// ClusterID returns the id of the cluster that the node belongs to.
func (n *Node) ClusterID() string { return n.peers.clusterID() }

// AppliedIndex returns how far the state machine is; a witness counts what is committed.
func (n *Node) AppliedIndex() raftlog.Index { return n.cfg.Machine.AppliedIndex() }

// Stats returns the node's counters.
func (n *Node) Stats() *Stats { return &n.stats }

// IsLeader tells whether this node leads. It may have been deposed without
// knowing it yet: only a proof (ReadIndex) or a commit tells for sure.
func (n *Node) IsLeader() bool { return n.elected() && !n.cfg.Witness }

// elected is IsLeader as raft sees it, for which a witness may lead as well.
func (n *Node) elected() bool { return n.raft().State() == raft.Leader }

// Leader returns the id and peer address of the leader, "" when none is known.
func (n *Node) Leader() (id, addr string) {
	id = n.view.get().id
	return id, n.peers.addressOf(id)
}

// Leadership returns the leader's id, "" when none is known, and this node's term. The context ends when the
// leader is another one.
func (n *Node) Leadership() (id string, term raftlog.Term, lasts context.Context) {
	v := n.view.get()
	return v.id, raftlog.Term(n.raft().CurrentTerm()), v.ctx
}

// WaitLeader returns when a leader is known and, if that is this node, it is
// ready to serve reads.
func (n *Node) WaitLeader(ctx context.Context) error {
	for {
		v := n.view.get()
		if v.id == n.cfg.ID && n.leadership.ready.Load() != 0 || v.id != "" && v.id != n.cfg.ID {
			return nil
		}
		select {
		case <-v.changed:
		case <-ctx.Done():
			return ctx.Err()
		case <-n.group.ctx.Done():
			return errClosing
		}
	}
}

// Servers returns the members of the latest configuration known here.
func (n *Node) Servers() []raft.Server {
	f := n.raft().GetConfiguration()
	if f.Error() != nil {
		return nil
	}
	return f.Configuration().Servers
}

// Members returns the ids of those that have the databases, and so may have clients.
func (n *Node) Members() (ids []string) {
	for _, s := range withData(n.Servers()) {
		ids = append(ids, string(s.ID))
	}
	return ids
}

// clock returns this node's time as the log tells it.
func (n *Node) clock() int64 { return raftlog.Microseconds(n.cfg.Now()) }

// uptime measures time where a time.Time does not fit, as in an atomic number. Setting the
// clock does not move it. It begins at an hour, so that 0 stands for long ago.
func (n *Node) uptime() time.Duration { return time.Since(n.origin) }

// view is what a node knows of who leads.
type view struct {
	mu      sync.Mutex // guards now
	now     leaderView
	cancel  context.CancelFunc
	rootCtx context.Context
}

type leaderView struct {
	id      string
	changed <-chan struct{} // closed when the view is replaced
	ctx     context.Context // ends when the leader is another one
	closeCh chan struct{}
}

func (v *view) init(root context.Context) {
	v.rootCtx = root
	v.now.closeCh = make(chan struct{})
	v.now.changed = v.now.closeCh
	v.now.ctx, v.cancel = context.WithCancel(root)
}

func (v *view) get() leaderView {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.now
}

// set records the leader and wakes those who wait; it tells whether it changed.
func (v *view) set(id string) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	other := v.now.id != id
	if other {
		v.cancel()
		v.now.ctx, v.cancel = context.WithCancel(v.rootCtx)
	}
	v.now.id = id
	v.wakeLocked()
	return other
}

// wake wakes those who wait for a change.
func (v *view) wake() {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.wakeLocked()
}

func (v *view) wakeLocked() {
	close(v.now.closeCh)
	v.now.closeCh = make(chan struct{})
	v.now.changed = v.now.closeCh
}
