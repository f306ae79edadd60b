package sqltest

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
)

// log is one log for all nodes of a cluster. The first node, which leads, has applied an
// entry before its proposer has the result; the others do so soon after.
type log struct {
	format raftlog.Version
	turn   chan struct{} // holds one token, for who appends
	nodes  []*Node
	index  uint64
	heard  raftlog.Footprints
	watch  atomic.Pointer[func(*raftlog.Entry)]
}

func newLog() log { return log{turn: make(chan struct{}, 1)} }

const (
	followsAfter = time.Millisecond // how much later other nodes apply an entry
	behindMax    = 8                // entries that wait for one of them: then the leader does
)

// logged is an entry of the log with the leader's result, and when others apply it.
type logged struct {
	entry  *raft.Log
	result []byte
	at     time.Time
}

// proposer is a node's run in the ledger. With one proposal at a time it needs one lane.
type proposer struct {
	sessions map[uint32]uint64 // by database
	sequence uint64
}

// begin puts a version in force.
func (l *log) begin(nodes []*Node, format raftlog.Version) error {
	l.nodes = nodes
	nodes[0].Store.SetGate(func(of raftlog.Footprint, _ raftlog.Term) error {
		l.heard.Note(of)
		return nil
	})
	l.index = uint64(nodes[0].Store.AppliedIndex())
	return l.raise(format)
}

func (l *log) raise(format raftlog.Version) error {
	l.format = format
	raise := raftlog.Operation{Kind: raftlog.OpRaiseVersion, Params: []types.Value{types.IntValue(int64(format))}}
	_, err := l.append(&raftlog.Entry{Operations: []raftlog.Operation{raise}})
	return err
}

// Raise puts the newest format in force.
func (c *Cluster) Raise() {
	c.log.turn <- struct{}{}
	defer func() { <-c.log.turn }()
	if err := c.log.raise(raftlog.Newest); err != nil {
		c.t.Error(err)
	}
}

// append applies an entry on the first node and hands it to the others.
func (l *log) append(e *raftlog.Entry) (raftlog.Result, error) {
	l.index++
	clock := time.Since(epoch).Microseconds()
	entry := &raft.Log{Index: l.index, Term: 1, Type: raft.LogCommand, Data: raftlog.AppendBatch(nil, clock, raftlog.EncodeEntryAs(l.format, e))}
	result, err := l.nodes[0].apply(entry)
	if err != nil {
		return result, err
	}
	for _, n := range l.nodes[1:] {
		n.entries <- logged{entry, raftlog.EncodeResult(&result), time.Now().Add(followsAfter)}
	}
	return result, nil
}

func (n *Node) apply(entry *raft.Log) (raftlog.Result, error) {
	switch r := n.Store.Apply(entry).(type) {
	case []raftlog.Result:
		return r[0], nil
	case error:
		return raftlog.Result{}, r
	}
	return raftlog.Result{}, fmt.Errorf("entry %d was applied before", entry.Index)
}

// follow applies what the leader has applied, until there is no more. The results must be
// equal.
func (n *Node) follow() {
	for l := range n.entries {
		time.Sleep(time.Until(l.at))
		result, err := n.apply(l.entry)
		if err != nil {
			n.cluster.t.Errorf("node %s: %v", n.Name, err)
		} else if !bytes.Equal(raftlog.EncodeResult(&result), l.result) {
			n.cluster.t.Errorf("node %s has another result of entry %d: %+v", n.Name, l.entry.Index, result)
		}
	}
}

var epoch = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)

// Watch has see called with each entry before it is proposed. Other clients may work meanwhile.
func (c *Cluster) Watch(see func(*raftlog.Entry)) { c.log.watch.Store(&see) }

// Propose implements txn.Log.
func (n *Node) Propose(ctx context.Context, e *raftlog.Entry) (raftlog.Result, raftlog.Index, error) {
	l := &n.cluster.log
	n.cluster.checkTyped(e, cmp.Or(e.Format, n.Store.Version()))
	if see := l.watch.Load(); see != nil {
		(*see)(e)
	}
	select {
	case l.turn <- struct{}{}:
		defer func() { <-l.turn }()
	case <-ctx.Done():
	}
	if ctx.Err() != nil {
		return raftlog.Result{Status: raftlog.Fenced, Err: pgerr.New(pgerr.QueryCanceled, "canceling statement due to user request")}, 0, nil
	}
	if n.proposer.sessions[e.Database] == 0 {
		opened, _ := l.append(&raftlog.Entry{Database: e.Database, Operations: []raftlog.Operation{{Kind: raftlog.OpOpenSession}}})
		n.proposer.sessions[e.Database] = opened.Number
	}
	n.cluster.ServeNotice(e)
	n.proposer.sequence++
	e.Request = raftlog.RequestID{Session: n.proposer.sessions[e.Database], Sequence: n.proposer.sequence}
	applied := aroundEntry(ctx)
	result, err := l.append(e)
	if err != nil {
		n.cluster.t.Error(err)
	}
	applied(result)
	return result, raftlog.Index(l.index), err
}

// checkTyped fails the test for a statement in a node's own entry of format 8. Only the sweep of temporary tables still has SQLite copy rows.
func (c *Cluster) checkTyped(e *raftlog.Entry, format raftlog.Version) {
	for _, op := range e.Operations {
		if e.Vouched && format.Has(raftlog.TreeWrites) && (op.Kind == raftlog.OpExec && op.Builds == "" || op.Kind == raftlog.OpChangeRow) {
			c.t.Errorf("an entry of format %d has the statement %s", format, op.SQL)
		}
	}
}

// ProposeWithin implements txn.Log: nobody is ever out of reach.
func (n *Node) ProposeWithin(ctx context.Context, e *raftlog.Entry, _ time.Duration) (raftlog.Result, raftlog.Index, error) {
	return n.Propose(ctx, e)
}

// ReadIndex implements txn.Log: what the leader has applied was acknowledged, or may be.
func (n *Node) ReadIndex(context.Context) (raftlog.Index, error) {
	return n.cluster.Nodes[0].Store.AppliedIndex(), nil
}

// ReadIndexByLease implements txn.Log.
func (n *Node) ReadIndexByLease(_ context.Context, in raftlog.Interest) (raftlog.Index, error) {
	needed, _ := n.cluster.log.heard.Needed(in)
	return min(needed, n.cluster.Nodes[0].Store.AppliedIndex()), nil
}

// ReadIndexWithin implements txn.Log: no node is ever older than a moment.
func (n *Node) ReadIndexWithin(context.Context, time.Duration) (raftlog.Index, error) {
	return n.Store.AppliedIndex(), nil
}

// KnowsCommitted implements txn.Log: each node gets all entries unasked.
func (*Node) KnowsCommitted(raftlog.Index) bool { return true }

// WaitApplied implements txn.Log.
func (n *Node) WaitApplied(ctx context.Context, index raftlog.Index) error {
	return n.Store.WaitApplied(ctx, index)
}
