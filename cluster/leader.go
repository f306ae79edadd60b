package cluster

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"polyreme/pgsql/types"
	"polyreme/raftlog"
)

const (
	promoteInterval = 200 * time.Millisecond
	expireFraction  = 12 // of the expiry between two looks for sessions to end
	leadRetry       = 20 * time.Millisecond
)

// leadership is that of this node.
type leadership struct {
	node     *Node
	changes  chan bool     // raft's word that it begins or ends
	ready    atomic.Uint64 // the term that this node leads and may serve reads in, or 0
	added    chan struct{} // capacity 1: there may be a new member
	contacts contacts      // with the members
	resigned atomic.Bool   // this node does not let itself be made the leader

	changing  chan struct{}                 // capacity 1: held while the members are changed
	successor atomic.Pointer[raft.ServerID] // the voter that the leadership is being handed to, or nil

	appointment atomic.Pointer[appointment] // why this node leads or is about to; nil after a plain election
}

func (l *leadership) init(n *Node) {
	l.node, l.changes, l.added = n, make(chan bool, 64), make(chan struct{}, 1)
	l.changing = make(chan struct{}, 1)
	l.contacts.log = n.log
	l.contacts.reset()
}

// follow runs one lead for each time that this node becomes the leader.
func (l *leadership) follow(ctx context.Context) {
	stop := func() {}
	defer func() { stop() }()
	for {
		select {
		case leads := <-l.changes:
			stop()
			stop = func() {}
			if leads {
				stop = l.start(ctx)
			}
			l.node.view.wake()
		case <-ctx.Done():
			return
		}
	}
}

// start starts the leader's work; the function it returns ends it.
func (l *leadership) start(ctx context.Context) (stop func()) {
	if l.contacts.reset(); time.Since(l.appointed().at) > appointmentLasts {
		l.appointment.Store(nil)
	}
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan struct{})
	go func() {
		defer close(done)
		l.lead(ctx)
	}()
	return func() {
		l.ready.Store(0)
		cancel()
		<-done
		l.ready.Store(0)
	}
}

// lead is the leader's work until its leadership or the node ends.
func (l *leadership) lead(ctx context.Context) {
	n := l.node
	if n.cfg.Witness {
		witness{n}.feed(ctx)
		return
	}
	for !l.take(ctx) {
		if !sleep(ctx, leadRetry) {
			return
		}
	}
	n.updateAddresses(ctx)
	var watch sync.WaitGroup
	watch.Go(func() { n.upgrade(ctx) })
	watch.Go(func() { n.recordNames(ctx) })
	watch.Go(func() { (&holders{node: n, heard: map[string]time.Time{}}).watch(ctx) })
	watch.Go(func() { comparison{n}.run(ctx) })
	watch.Go(func() { (&placer{node: n}).run(ctx) })
	defer watch.Wait()
	chases := make(map[raft.ServerID]chase)
	promote := time.NewTicker(promoteInterval)
	defer promote.Stop()
	addresses := time.NewTicker(n.cfg.Timing.Heartbeat)
	defer addresses.Stop()
	expire := time.NewTicker(n.cfg.Timing.SessionExpiry / expireFraction)
	defer expire.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-l.added:
			promote.Reset(promoteInterval)
		case <-promote.C:
			if !n.promoteCaughtUp(ctx, chases) {
				promote.Stop()
			}
		case <-addresses.C:
			n.updateAddresses(ctx)
		case <-expire.C:
			l.expireSessions(ctx)
		}
	}
}

// take makes the leader ready for reads (Raft §6.4): a command of its own
// term is applied, so everything that earlier leaders committed is applied too.
// raft's own no-op would not do: the state machine never sees it.
func (l *leadership) take(ctx context.Context) bool {
	n := l.node
	r := n.raft()
	term := r.CurrentTerm()
	if r.State() != raft.Leader {
		return false
	}
	if _, err := n.applyControl(raftlog.OpNoop); err != nil {
		return false
	}
	if n.cfg.Genesis != nil {
		if e := n.cfg.Genesis(); e != nil {
			p := newProposal(n.encode(e))
			if out := n.proposals.packer.apply([]*proposal{p})[0]; out.err != nil {
				return false
			} else if out.result.Status != raftlog.Applied && out.result.Status != raftlog.SchemaChanged {
				n.fatal(fmt.Errorf("create the catalog: %w", statusError(&out.result)))
				return false
			}
		}
	}
	// The term before and after is the same and terms only grow: the commands
	// above were appended in it.
	if ctx.Err() != nil || r.State() != raft.Leader || r.CurrentTerm() != term {
		return false
	}
	l.ready.Store(term)
	n.view.wake()
	n.log.Debug("leading", "term", term)
	return true
}

func statusError(r *raftlog.Result) error {
	if r.Err != nil {
		return r.Err
	}
	return fmt.Errorf("entry %v", r.Status)
}

// applyControl proposes a control command outside the Ledger, as the leader.
func (n *Node) applyControl(kind raftlog.OpKind, params ...types.Value) (raftlog.Result, error) {
	o := n.control(0, kind, params...)
	return o.result, o.err
}

// controlAll is applyControl for each database that is in use.
func (n *Node) controlAll(kind raftlog.OpKind, params ...types.Value) (err error) {
	databases := []uint32{0}
	if n.cfg.Databases != nil {
		databases = n.cfg.Databases()
	}
	for _, database := range databases {
		err = cmp.Or(err, n.control(database, kind, params...).err)
	}
	return err
}

func (n *Node) control(database uint32, kind raftlog.OpKind, params ...types.Value) outcome {
	e := raftlog.Entry{
		Database:   database,
		Moment:     raftlog.Moment{Time: n.clock()},
		Operations: []raftlog.Operation{{Kind: kind, Params: params}},
	}
	return n.proposals.packer.apply([]*proposal{newProposal(n.encode(&e))})[0]
}

// expireSessions ends the sessions of nodes that have not been heard of for long.
// The decision is the log's: the leader's clock is in the entry.
func (l *leadership) expireSessions(ctx context.Context) {
	n := l.node
	before := n.clock() - n.cfg.Timing.SessionExpiry.Microseconds()
	if err := n.controlAll(raftlog.OpExpireSessions, types.IntValue(before)); err != nil && ctx.Err() == nil {
		n.log.Debug("sessions not expired", "err", err)
	}
}

// sleep waits for d and tells whether ctx goes on.
func sleep(ctx context.Context, d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return true
	case <-ctx.Done():
		return false
	}
}
