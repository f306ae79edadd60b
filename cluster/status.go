package cluster

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"sort"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"polyreme/raftlog"
)

const infoTimeout = time.Second

// Info is what a node says of itself.
type Info struct {
	ID       string          `json:"id"`
	Name     string          `json:"name"`
	PeerAddr string          `json:"peer_addr"`
	SQLAddr  string          `json:"sql_addr"`
	HTTPAddr string          `json:"http_addr"`
	Version  string          `json:"version"`
	Revision string          `json:"commit"` // that the program was built from, "" if that is not known
	Knows    raftlog.Version `json:"knows"`  // the newest version of the log
	Format   raftlog.Version `json:"format"` // the version that is in force; 0 from release 0.1.0 and from a witness, which do not say
	Role     string          `json:"role"`   // leader, follower, candidate, witness
	NonVoter bool            `json:"non_voter"`
	Witness  bool            `json:"witness,omitempty"`
	Term     uint64          `json:"term"`
	Commit   raftlog.Index   `json:"commit_index"`
	Applied  raftlog.Index   `json:"applied_index"`
	Last     raftlog.Index   `json:"last_index"` // of the log
	LeaderID string          `json:"leader_id"`
	State    string          `json:"state"`          // what keeps it from taking part, "" for nothing
	Resigned bool            `json:"resigned"`       // about to stop: does not take the leadership
	Note     string          `json:"note,omitempty"` // what its operator should know
	Zone     string          `json:"zone,omitempty"`
	Pinned   bool            `json:"pinned,omitempty"` // it leads because an operator has said so (placement.go)
	Writes   uint64          `json:"writes"`           // Stats.Writes

	// ReplaceAfter, of a spare, is how long a voter must have been dead for this node to take its place.
	ReplaceAfter time.Duration `json:"replace_after_ns,omitempty"`

	Clock   time.Time `json:"clock,omitzero"`   // its time of day
	Started time.Time `json:"started,omitzero"` // when it was opened; release 0.2.0 does not say

	Warnings []string `json:"warnings,omitempty"` // what will fail unless its operator acts
}

// NodeStatus is a member of the cluster as Status found it.
type NodeStatus struct {
	Info
	Voter bool   `json:"voter"`
	Lag   uint64 `json:"lag"`   // log entries that it has yet to apply
	Error string `json:"error"` // why it did not answer; its Info is then the last one known
	// Skew is by how much its clock is at least ahead of that of the node that was asked; negative if it is behind.
	Skew time.Duration `json:"clock_skew_ns,omitempty"`
}

// Status is the cluster as one node sees it.
type Status struct {
	Node   string       `json:"node"` // who was asked
	Leader string       `json:"leader"`
	Term   uint64       `json:"term"`
	Nodes  []NodeStatus `json:"nodes"` // by name, then id
}

// directory remembers what nodes said of themselves.
type directory struct {
	mu    sync.Mutex // guards known
	known map[string]Info
}

func (d *directory) put(i Info) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.known == nil {
		d.known = make(map[string]Info)
	}
	d.known[i.ID] = i
}

func (d *directory) get(id string) (Info, bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	i, ok := d.known[id]
	return i, ok
}

// Info returns what this node says of itself.
func (n *Node) Info() Info {
	r := n.raft()
	leader, _ := n.Leader()
	i := Info{
		ID: n.cfg.ID, Name: n.cfg.Name, PeerAddr: n.cfg.Advertise,
		SQLAddr: n.cfg.SQLAddr, HTTPAddr: n.cfg.HTTPAddr, Version: n.cfg.Version, Knows: n.cfg.Knows,
		Revision: n.cfg.Revision, Format: n.cfg.Machine.Version(),
		Role: "follower", NonVoter: n.cfg.NonVoter, ReplaceAfter: n.cfg.ReplaceAfter, Witness: n.cfg.Witness,
		Term: r.CurrentTerm(), Commit: raftlog.Index(r.CommitIndex()),
		Applied: n.cfg.Machine.AppliedIndex(), LeaderID: leader, State: n.state(), Note: n.cfg.Note,
		Last: raftlog.Index(r.LastIndex()), Resigned: n.leadership.resigned.Load(),
		Zone: n.cfg.Zone, Pinned: n.IsLeader() && n.leadership.appointed().by == byOperator, Writes: n.stats.Writes.Load(),
	}
	i.Warnings, i.Clock, i.Started = n.Warnings(), n.cfg.Now(), n.cfg.Started
	switch state := r.State(); {
	case i.Witness:
		i.Role = "witness"
	case state == raft.Leader:
		i.Role = "leader"
	case state == raft.Candidate:
		i.Role = "candidate"
	}
	return i
}

func (n *Node) serveInfo(context.Context, []byte) ([]byte, error) {
	return json.Marshal(n.Info())
}

// infoOf asks a member for its Info.
func (n *Node) infoOf(ctx context.Context, s raft.Server) (Info, error) {
	if s.ID == raft.ServerID(n.cfg.ID) {
		return n.Info(), nil
	}
	ctx, cancel := context.WithTimeout(ctx, infoTimeout)
	defer cancel()
	reply, err := n.callOther(ctx, string(s.ID), methodInfo, nil)
	if err != nil {
		return Info{}, err
	}
	var i Info
	if err := json.Unmarshal(reply, &i); err != nil {
		return Info{}, fmt.Errorf("info of node %s: %w", s.ID, err)
	}
	n.directory.put(i)
	return i, nil
}

// Status asks every member how it is.
func (n *Node) Status(ctx context.Context) Status {
	servers := n.Servers()
	if _, there := n.server(n.cfg.ID); !there && (len(servers) == 0 || n.search.dismissed.Load()) {
		self := raft.Server{ID: raft.ServerID(n.cfg.ID), Address: member{id: n.cfg.ID, addr: n.cfg.Advertise}.encode(), Suffrage: raft.Nonvoter}
		servers = append(slices.Clone(servers), self)
	}
	st := Status{Node: n.cfg.ID, Nodes: make([]NodeStatus, len(servers))}
	var wg sync.WaitGroup
	for i, s := range servers {
		wg.Add(1)
		go func() {
			defer wg.Done()
			st.Nodes[i] = n.nodeStatus(ctx, s)
		}()
	}
	wg.Wait()
	var commit raftlog.Index
	for _, s := range st.Nodes {
		commit = max(commit, s.Commit)
		if s.Error == "" && s.Role == "leader" && s.Term >= st.Term {
			st.Leader, st.Term = s.ID, s.Term
		}
	}
	for i := range st.Nodes {
		if s := &st.Nodes[i]; s.Error == "" {
			s.Lag = uint64(commit - min(s.Applied, commit))
		}
	}
	sort.Slice(st.Nodes, func(i, j int) bool {
		a, b := &st.Nodes[i], &st.Nodes[j]
		if a.Name != b.Name {
			return a.Name < b.Name
		}
		return a.ID < b.ID
	})
	return st
}

func (n *Node) nodeStatus(ctx context.Context, s raft.Server) NodeStatus {
	asked := n.cfg.Now()
	i, err := n.infoOf(ctx, s)
	st := NodeStatus{Info: i, Voter: s.Suffrage == raft.Voter}
	if !i.Clock.IsZero() {
		st.Skew = max(i.Clock.Sub(n.cfg.Now()), 0) + min(i.Clock.Sub(asked), 0)
	}
	if err != nil {
		st.Info, _ = n.directory.get(string(s.ID))
		st.Name, st.Role = n.nameOf(string(s.ID)), "unreachable"
		st.Error = err.Error()
	}
	st.ID, st.PeerAddr, st.Witness = string(s.ID), addressOf(s), st.Witness || memberOf(s).witness
	return st
}

// Lag returns how many entries this node knows to be committed, and has yet to apply.
func (n *Node) Lag() uint64 {
	commit := n.raft().CommitIndex()
	return commit - min(uint64(n.AppliedIndex()), commit)
}
