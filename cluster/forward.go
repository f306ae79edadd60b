package cluster

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"polyreme/raftlog"
)

const (
	forwardsInFlight = 64
	forwardTimeout   = 5 * time.Second // of the leader's signs of life
	// forwardCostly says that a batch has one entry, which is costly. An older leader does
	// not look at it.
	forwardCostly = 1
	// forwardNotices says that the entries of a batch are followed by their notices, one for each, of which some may be empty.
	forwardNotices = 2
)

// forwarder carries this node's entries to the leader, many in one call.
//
// The call's payload is a raftlog batch; its clock may say forwardCostly or forwardNotices. The
// reply is the leader's term, uvarint, and for each entry: a byte (0 outcome, 1 failed but may
// be applied, 2 failed and never will), and for an outcome uvarint index, uvarint length,
// Result.
type forwarder struct {
	node  *Node
	queue *queue
	slots chan struct{} // one for each call under way
}

const (
	forwardOutcome = iota
	forwardMaybe
	forwardNever
)

var errUnclear = errors.New("the leader lost its leadership")

func newForwarder(n *Node) *forwarder {
	return &forwarder{node: n, queue: newQueue(), slots: make(chan struct{}, forwardsInFlight)}
}

func (f *forwarder) run() { f.node.group.start(f.work) }

func (f *forwarder) close() { failAll(f.queue.close(), errClosing) }

// work sends what waits, without waiting for the answers.
func (f *forwarder) work(ctx context.Context) {
	a := newAlarm()
	defer a.close()
	for f.queue.gather(ctx, a) {
		select {
		case f.slots <- struct{}{}:
		case <-ctx.Done():
			return
		}
		batch := f.queue.take(nil)
		if len(batch) == 0 {
			<-f.slots
			continue
		}
		f.send(batch)
	}
}

// send carries one batch to the leader. Its proposals are finished when the
// answer comes, by who reads it.
func (f *forwarder) send(batch []*proposal) {
	n := f.node
	v := n.view.get()
	c := &forwarding{forwarder: f, batch: batch, began: time.Now()}
	if v.id == "" {
		c.fail(errNotLeader)
		return
	}
	if v.id == n.cfg.ID {
		<-f.slots
		if !n.proposals.packer.push(batch...) {
			failAll(batch, errClosing)
		}
		return
	}
	size := raftlog.BatchHeaderBytesMax
	entries := make([][]byte, len(batch))
	for i, p := range batch {
		entries[i] = p.data
		size += len(p.data) + 5
	}
	clock := int64(0)
	if batch[0].costly { // it is alone
		clock = forwardCostly
	} else if slices.ContainsFunc(batch, func(p *proposal) bool { return p.notice != nil }) && 2*len(batch) <= raftlog.BatchEntriesMax {
		clock = forwardNotices
		for _, p := range batch {
			entries, size = append(entries, p.notice), size+len(p.notice)+5
		}
	}
	payload := raftlog.AppendBatch(make([]byte, 0, size), clock, entries...)
	if cc := n.calls.live(v.id); cc != nil {
		c.ask(cc, v, payload)
		return
	}
	if !n.group.start(func(context.Context) {
		cc, err := n.calls.connection(v.ctx, v.id) // not for longer than that one leads
		if err != nil {
			c.fail(err)
			return
		}
		c.ask(cc, v, payload)
	}) {
		c.fail(errClosing)
	}
}

// forwarding is a batch on its way to the leader.
type forwarding struct {
	forwarder *forwarder
	batch     []*proposal
	began     time.Time

	mu    sync.Mutex // guards all below
	over  bool
	timer *time.Timer
	stop  func() bool
}

// ask sends the batch. It is given up when the leader does not answer any more, or is
// another one.
func (c *forwarding) ask(cc *callConn, v leaderView, payload []byte) {
	c.mu.Lock()
	c.timer = time.AfterFunc(forwardTimeout, func() { c.late(cc, v.id) })
	c.stop = context.AfterFunc(v.ctx, func() { c.fail(errUnclear) })
	c.mu.Unlock()
	if _, err := cc.ask(methodPropose, payload, waitingCall{then: c.take}); err != nil {
		c.fail(err)
	}
}

// late asks the leader for a sign of life: it may be at a batch that takes long.
func (c *forwarding) late(cc *callConn, leader string) {
	n, began := c.forwarder.node, time.Now()
	if !n.group.start(func(ctx context.Context) {
		ctx, cancel := context.WithTimeout(ctx, forwardTimeout)
		defer cancel()
		if _, err := n.calls.call(ctx, leader, methodTerm, nil); err != nil {
			cc.silentSince(began)
			c.fail(err)
			return
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		if !c.over {
			c.timer.Reset(forwardTimeout)
		}
	}) {
		c.fail(errClosing)
	}
}

// end tells whether the caller is the one that ends it.
func (c *forwarding) end() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.over {
		return false
	}
	c.over = true
	if c.timer != nil {
		c.timer.Stop()
	}
	if c.stop != nil {
		c.stop()
	}
	<-c.forwarder.slots
	return true
}

func (c *forwarding) fail(err error) {
	if c.end() {
		failAll(c.batch, err)
	}
}

func (c *forwarding) take(f frame) {
	switch {
	case f.kind == frameError:
		c.fail(decodeFault(f.payload))
		return
	case f.kind != frameReply:
		c.fail(errConnection)
		return
	}
	n := c.forwarder.node
	outs, term, err := decodeOutcomes(f.payload, len(c.batch))
	if err != nil {
		n.log.Error("reply of the leader not understood", "err", err)
		c.fail(err)
		return
	}
	if !c.end() {
		return
	}
	n.stats.Forwards.Add(1)
	n.stats.ForwardEntries.Add(uint64(len(c.batch)))
	newest := raftlog.Index(0)
	for _, o := range outs {
		newest = max(newest, o.index)
	}
	c.forwarder.queue.expect(len(c.batch), min(time.Since(c.began), gatherMax)/2)
	n.commits.hearsay.hear(uint64(newest), term)
	for i, p := range c.batch {
		p.finish(outs[i])
	}
}

// servePropose is the leader's end.
func (n *Node) servePropose(payload []byte, reply func([]byte, error)) {
	if !n.IsLeader() {
		reply(nil, errNotLeader)
		return
	}
	var b raftlog.Batch
	if err := b.Decode(payload); err != nil || len(b.Entries) == 0 {
		reply(nil, err)
		return
	}
	notices := make([][]byte, len(b.Entries))
	if half := len(b.Entries) / 2; b.Clock == forwardNotices {
		if len(b.Entries)%2 != 0 {
			reply(nil, fmt.Errorf("%w: notices", raftlog.ErrCorrupt))
			return
		}
		b.Entries, notices = b.Entries[:half], b.Entries[half:]
	}
	ps := make([]*proposal, len(b.Entries))
	w := &waiter{then: func() { reply(encodeOutcomes(ps, n.leadership.ready.Load()), nil) }}
	w.left.Store(int32(len(ps)))
	backing := make([]proposal, len(b.Entries))
	for i, e := range b.Entries {
		backing[i] = proposal{data: e, notice: notices[i], costly: b.Clock == forwardCostly, wait: w}
		ps[i] = &backing[i]
	}
	if !n.proposals.packer.push(ps...) {
		reply(nil, errClosing)
	}
}

func encodeOutcomes(ps []*proposal, term uint64) []byte {
	dst := make([]byte, 0, binary.MaxVarintLen64+64*len(ps))
	dst = binary.AppendUvarint(dst, term)
	var result []byte
	for _, p := range ps {
		switch {
		case p.out.err == nil:
			dst = append(dst, forwardOutcome)
			dst = binary.AppendUvarint(dst, uint64(p.out.index))
			result = raftlog.AppendResult(result[:0], &p.out.result)
			dst = binary.AppendUvarint(dst, uint64(len(result)))
			dst = append(dst, result...)
		case neverApplied(p.out.err):
			dst = append(dst, forwardNever)
		default:
			dst = append(dst, forwardMaybe)
		}
	}
	return dst
}

func decodeOutcomes(b []byte, count int) (outs []outcome, term uint64, err error) {
	outs = make([]outcome, count)
	bad := fmt.Errorf("%w: outcomes", raftlog.ErrCorrupt)
	term, size := binary.Uvarint(b)
	if size <= 0 {
		return nil, 0, bad
	}
	b = b[size:]
	for i := range outs {
		if len(b) == 0 {
			return nil, 0, bad
		}
		kind := b[0]
		b = b[1:]
		switch kind {
		case forwardMaybe:
			outs[i].err = errUnclear
			continue
		case forwardNever:
			outs[i].err = errNotLeader
			continue
		case forwardOutcome:
		default:
			return nil, 0, bad
		}
		index, n1 := binary.Uvarint(b)
		size, n2 := binary.Uvarint(b[max(n1, 0):])
		if n1 <= 0 || n2 <= 0 || size > uint64(len(b)-n1-n2) {
			return nil, 0, bad
		}
		b = b[n1+n2:]
		r, err := raftlog.DecodeResult(b[:size])
		if err != nil {
			return nil, 0, err
		}
		outs[i] = outcome{result: r, index: raftlog.Index(index)}
		b = b[size:]
	}
	if len(b) != 0 {
		return nil, 0, bad
	}
	return outs, term, nil
}
