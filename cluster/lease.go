package cluster

import (
	"context"
	"encoding/binary"
	"sync/atomic"
	"time"

	"polyreme/raftlog"
)

// Linearizable reads that ask nobody (Moraru et al. 2014, "Paxos Quorum Leases"; docs/decisions/0046).
//
//	(1) A voter that is asked promises its leader not to vote for promiseTime, from when it answers. A node
//	    that starts does not know what it has promised, and waits as long (doorman.go).
//	(2) With the promises of a majority the leader has a lease, from when it asked: nobody is elected before its end.
//	(3) A follower that asks gets a lease which ends no later, and is told the last index that was announced.
//	    It counts from when it asked, the leader from when it answers (grantor.go).
//	(4) The leader announces an entry before it publishes it, and waits until each holder has heard that or
//	    has lost its lease.
//	(5) A read looks at the lease, and then at the last index that its node has heard of for what it reads.
//	(6) All leases end before voters change, and before a promise is released.
//
// So what was published before a read arrived was published by the leader of its lease or an earlier one, and
// announced either before the grant or to the holder.
//
// A write by key needs only the newest schema, since its locks tell it the rest. So a follower whose clients mostly write asks for a
// *schema lease*. The same rules hold for that, but its holder hears only of the entries that may have changed the schema.

// drift is the part of a time by which two clocks may measure it differently.
const drift = 50

// lease is this node's, as a leader or as a follower.
type lease struct{ until atomic.Pointer[time.Time] }

func (l *lease) extend(asked time.Time, length time.Duration) {
	l.until.Store(new(asked.Add(length - length/drift)))
}

// left goes by the time of day as well: the monotonic clock of a machine stands still while it is suspended.
func (l *lease) left(now time.Time) time.Duration {
	until := l.until.Load()
	if until == nil {
		return 0
	}
	return min(until.Sub(now), until.Round(0).Sub(now))
}

// grant is the answer to a follower, whose question is its id: these fields, little endian.
type grant struct {
	Length    time.Duration
	Announced uint64
}

// tenant asks for leases while they pay, and reads by them.
type tenant struct {
	node *Node
	lease
	heard raftlog.Footprints // what was announced. It is committed, whoever leads later

	schema  lease
	altered atomic.Uint64 // the last announced entry that may have changed the schema

	reads, schemaReads atomic.Uint64 // since the last look
	looked             atomic.Pointer[look]
}

type look struct {
	at      time.Time
	applied raftlog.Index
}

// readsPerEntry is from where on a lease pays: each entry costs its holder an announcement and a question.
const readsPerEntry = 4

// ReadIndexByLease is ReadIndex for who trusts the rates of clocks, as far as it matters to a query. It asks nobody where it need not.
func (n *Node) ReadIndexByLease(ctx context.Context, in raftlog.Interest) (raftlog.Index, error) {
	t, now, published := &n.reads.tenant, time.Now(), &n.commits.published
	t.count(now, in)
	if n.reads.grantor.left(now) > 0 {
		n.stats.LeasedReads.Add(1)
		index := published.readIndex()
		if needed, last := t.heard.Needed(in); last >= index {
			index = min(index, needed)
		}
		return index, nil
	}
	if needed, covered := t.needed(now, in); covered && n.KnowsCommitted(needed) { // else a question brings it sooner
		n.stats.LeasedReads.Add(1)
		return needed, nil
	}
	return n.ReadIndex(ctx)
}

// needed returns the index that a read at a follower needs, if a lease covers the read.
func (t *tenant) needed(now time.Time, in raftlog.Interest) (index raftlog.Index, covered bool) {
	full := t.left(now) > 0
	if in == raftlog.OnlySchema && (full || t.schema.left(now) > 0) {
		return raftlog.Index(t.altered.Load()), true
	}
	index, _ = t.heard.Needed(in)
	return index, full
}

// count notes a read, and looks twice in the time of a lease whether to ask for one.
func (t *tenant) count(now time.Time, in raftlog.Interest) {
	n, last := t.node, t.looked.Load()
	if in == raftlog.OnlySchema {
		t.schemaReads.Add(1)
	} else {
		t.reads.Add(1)
	}
	if now.Sub(last.at) < n.cfg.Timing.Lease/2 {
		return
	}
	next := &look{now, n.cfg.Machine.AppliedIndex()}
	if !t.looked.CompareAndSwap(last, next) {
		return
	}
	switch reads, schemaReads := t.reads.Swap(0), t.schemaReads.Swap(0); {
	case reads+schemaReads < readsPerEntry:
	case n.IsLeader():
		n.group.start(n.reads.grantor.renew)
	case reads >= readsPerEntry*uint64(next.applied-last.applied):
		n.group.start(t.renew)
	case schemaReads >= readsPerEntry:
		n.group.start(t.renewSchema)
	}
}

func (t *tenant) renew(ctx context.Context) { t.ask(ctx, methodLease, &t.lease) }

func (t *tenant) renewSchema(ctx context.Context) { t.ask(ctx, methodSchemaLease, &t.schema) }

func (t *tenant) ask(ctx context.Context, method uint8, l *lease) {
	n, asked := t.node, time.Now()
	ctx, done := context.WithTimeout(ctx, 2*roundTimeout)
	defer done()
	reply, _ := n.Call(ctx, n.view.get().id, method, []byte(n.cfg.ID)) // without one reads ask
	var g grant
	if _, err := binary.Decode(reply, binary.LittleEndian, &g); err == nil && g.Length > 0 {
		t.note(raftlog.Footprint{Last: raftlog.Index(g.Announced), Tables: raftlog.AllTables})
		l.extend(asked, g.Length)
	}
}

// hear takes an announcement: a raftlog.Footprint, little endian.
func (t *tenant) hear(payload []byte) ([]byte, error) {
	var f raftlog.Footprint
	if _, err := binary.Decode(payload, binary.LittleEndian, &f); err != nil {
		return nil, raftlog.ErrCorrupt
	}
	t.note(f)
	return nil, nil
}

func (t *tenant) note(f raftlog.Footprint) {
	if t.heard.Note(f); f.Tables == raftlog.AllTables {
		raise(&t.altered, uint64(f.Last))
	}
}
