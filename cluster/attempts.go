package cluster

import (
	"context"
	"errors"
	"time"
)

// patience is how long a proposal is tried: until its client gives it up, or
// until its time is over. It costs nothing, unlike a context with a deadline.
type patience struct {
	ctx   context.Context
	until time.Time
}

var errLimit = errors.New("no outcome within the limit")

// err returns why the patience has ended, or nil.
func (w patience) err() error {
	if err := w.ctx.Err(); err != nil {
		return err
	}
	if !time.Now().Before(w.until) {
		return errLimit
	}
	return nil
}

// longWork is how long the state machine has been at one batch when a limit does not
// count any more.
const longWork = time.Second

// spent is w.err, but does not end the patience while the state machine here is at long
// work, like an index of a large table: the proposal may be that, or behind it. The
// limit is for a majority that cannot be reached. Other nodes, which do the same work,
// may take twice as long. Nor does it end while the leader is at work that is done here.
func (n *Node) spent(w *patience) error {
	err, began := w.err(), n.instance.applying.Load()
	if began == 0 || !errors.Is(err, errLimit) || n.commits.published.waiting.Load() && n.view.get().id == "" {
		return err
	}
	worked := n.uptime() - time.Duration(began)
	if worked < longWork {
		return err
	}
	w.until = time.Now().Add(worked)
	return nil
}

// attempts proposes the same bytes until their outcome is known.
type attempts struct {
	node   *Node
	data   []byte
	notice []byte
	costly bool
	sent   bool // an attempt may have left the entry in a log
	doubt  bool // sent, as it was before the last attempt
}

// spent is Node.spent, but the limit of a costly entry does not count either while the state
// machine gets on: it may have many of its kind before it.
func (t *attempts) spent(w *patience) error {
	err := t.node.spent(w)
	if t.costly && errors.Is(err, errLimit) && t.node.uptime()-time.Duration(t.node.instance.applied.Load()) < 2*longWork {
		w.until = time.Now().Add(longWork)
		return nil
	}
	return err
}

const (
	retryMin = 2 * time.Millisecond
	retryMax = 100 * time.Millisecond
)

// run returns an error only when the patience or the node ends first.
func (t *attempts) run(w patience) (outcome, error) {
	n := t.node
	for wait := retryMin; ; wait = min(2*wait, retryMax) {
		v := n.view.get()
		if v.id != "" {
			o, err := t.once(&w)
			if err != nil || o.err == nil {
				return o, err
			}
		}
		n.stats.Retries.Add(1)
		timer := time.NewTimer(min(wait, time.Until(w.until)))
		select {
		case <-v.changed:
		case <-timer.C:
		case <-w.ctx.Done():
		case <-n.group.ctx.Done():
		}
		timer.Stop()
		if n.closed.Load() {
			return outcome{}, errClosing
		}
		if err := t.spent(&w); err != nil {
			return outcome{}, err
		}
	}
}

// ticket is a proposal with what its client waits on. It is used again, unless
// its client left before it was finished.
type ticket struct {
	proposal
	waiter waiter
	timer  *time.Timer
}

func newTicket() *ticket {
	k := &ticket{timer: time.NewTimer(time.Hour)}
	k.timer.Stop()
	k.waiter.done = make(chan struct{}, 1)
	k.wait = &k.waiter
	return k
}

// once makes one attempt, here or at the leader.
func (t *attempts) once(w *patience) (outcome, error) {
	n := t.node
	t.doubt = t.sent
	k, ok := n.proposals.tickets.Get().(*ticket)
	if !ok {
		k = newTicket()
	}
	k.data, k.notice, k.costly = t.data, t.notice, t.costly
	k.waiter.left.Store(1)
	if leads := n.IsLeader(); leads && !n.proposals.packer.push(&k.proposal) || !leads && !n.proposals.forwarder.queue.push(&k.proposal) {
		return outcome{}, errClosing
	}
	for {
		k.timer.Reset(time.Until(w.until))
		select {
		case <-k.waiter.done:
			k.timer.Stop()
			o := k.out
			k.out, k.data, k.notice = outcome{}, nil, nil
			n.proposals.tickets.Put(k)
			if o.err == nil || !neverApplied(o.err) {
				t.sent = true
			}
			return o, nil
		case <-w.ctx.Done():
		case <-k.timer.C:
		}
		if err := t.spent(w); err != nil {
			k.timer.Stop()
			t.sent = true
			return outcome{}, err
		}
	}
}
