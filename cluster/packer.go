package cluster

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"polyreme/raftlog"
)

// gatherMax bounds how long after its answers the next batch waits for the same clients. It never waits longer than the
// last one took, and a follower half as long: its batch is to reach the leader in time.
const gatherMax = time.Millisecond

// outcome is the answer to one attempt to propose an entry. err means that the
// attempt failed; unless neverApplied(err), the entry may still be applied.
type outcome struct {
	result raftlog.Result
	index  raftlog.Index
	err    error
}

// proposal is an encoded entry on its way to the log, and back.
type proposal struct {
	data   []byte
	costly bool    // raftlog.Entry.Costly
	notice []byte  // raftlog.Entry.Notice
	out    outcome // valid once wait.done has a value
	wait   *waiter
}

// waiter is told when the last of its proposals has its outcome: by a value in
// done, or by a call of then, which must not block.
type waiter struct {
	left atomic.Int32
	done chan struct{} // capacity 1
	then func()
}

func newProposal(data []byte) *proposal {
	w := &waiter{done: make(chan struct{}, 1)}
	w.left.Store(1)
	return &proposal{data: data, wait: w}
}

func (p *proposal) finish(o outcome) {
	p.out = o
	if p.wait.left.Add(-1) > 0 {
		return
	}
	if p.wait.then != nil {
		p.wait.then()
	} else {
		p.wait.done <- struct{}{}
	}
}

func failAll(ps []*proposal, err error) {
	for _, p := range ps {
		p.finish(outcome{err: err})
	}
}

// neverApplied tells that an attempt with this error left nothing behind that
// could be applied later.
func neverApplied(err error) bool {
	return errors.Is(err, errNotLeader) || errors.Is(err, errMethod) ||
		errors.Is(err, raft.ErrNotLeader) || errors.Is(err, raft.ErrEnqueueTimeout) ||
		errors.Is(err, raft.ErrLeadershipTransferInProgress)
}

// packer is the leader's way into the log: it packs the entries that wait into
// raft log entries.
type packer struct {
	node  *Node
	queue *queue
}

func newPacker(n *Node) *packer { return &packer{node: n, queue: newQueue()} }

func (k *packer) run() { k.node.appliers.start(k.work) }

func (k *packer) close() { failAll(k.queue.close(), errClosing) }

// push queues proposals, and then serves their notices: whatever these cause comes later in the log. It returns false when the node closes.
func (k *packer) push(ps ...*proposal) bool {
	var notices [][]byte // A proposal may be finished, and used again, as soon as it is in the queue.
	for _, p := range ps {
		if len(p.notice) > 0 {
			notices = append(notices, p.notice)
		}
	}
	if !k.queue.push(ps...) {
		return false
	}
	for _, notice := range notices {
		if serve := k.node.calls.now[notice[0]].Load(); serve != nil {
			_, _ = (*serve)(notice[1:]) // Nobody waits for an answer.
		}
	}
	return true
}

// work puts one batch after the other into the log. One is under way at a time:
// raft replicates them one by one, and what waits meanwhile shares the next.
func (k *packer) work(ctx context.Context) {
	var batch []*proposal
	a := newAlarm()
	defer a.close()
	for k.queue.gather(ctx, a) {
		if batch = k.queue.take(batch[:0]); len(batch) == 0 {
			continue
		}
		began := time.Now()
		outs := k.apply(batch)
		k.queue.expect(len(batch), min(time.Since(began), gatherMax))
		for i, o := range outs {
			batch[i].finish(o)
		}
		clear(batch)
	}
}

// apply puts a batch into the log as one raft log entry and waits for the
// results. It does not finish the proposals.
func (k *packer) apply(batch []*proposal) []outcome {
	n := k.node
	outs := make([]outcome, len(batch))
	fail := func(err error) []outcome {
		for i := range outs {
			outs[i].err = err
		}
		return outs
	}
	size := raftlog.BatchHeaderBytesMax
	entries := make([][]byte, len(batch))
	for i, p := range batch {
		entries[i] = p.data
		size += len(p.data) + 5
	}
	data := raftlog.AppendBatch(make([]byte, 0, size), n.clock(), entries...)
	f := n.raft().Apply(data, 0)
	if err := f.Error(); err != nil {
		return fail(err)
	}
	n.stats.Batches.Add(1)
	n.stats.BatchEntries.Add(uint64(len(batch)))
	n.stats.BatchBytes.Add(uint64(len(data)))
	results, ok := f.Response().([]raftlog.Result)
	if !ok || len(results) != len(batch) {
		// Without results the entry may have been applied: the Ledger will say.
		return fail(fmt.Errorf("the state machine answered %d entries with %T", len(batch), f.Response()))
	}
	for i := range outs {
		outs[i] = outcome{result: results[i], index: raftlog.Index(f.Index())}
	}
	return outs
}
