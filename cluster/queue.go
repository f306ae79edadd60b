package cluster

import (
	"context"
	"sync"
	"time"

	"polyreme/raftlog"
)

// queue holds proposals until a worker takes a batch of them. A costly one goes alone, and
// between two of these goes what else waits: nobody waits for more than one of them, however
// many there are.
type queue struct {
	mu     sync.Mutex // guards what follows
	items  []*proposal
	costly []*proposal
	turn   bool // of a costly one: others went before
	closed bool

	expected  int       // proposals that may still come in answer to the last batches
	until     time.Time // if they do so soon
	gathering *alarm    // of the worker, while it waits for them

	kick chan struct{} // capacity 1: items may be not empty
}

func newQueue() *queue { return &queue{kick: make(chan struct{}, 1)} }

// push adds proposals; it returns false when the queue is closed.
func (q *queue) push(ps ...*proposal) bool {
	q.mu.Lock()
	if q.closed {
		q.mu.Unlock()
		return false
	}
	first := len(q.items)+len(q.costly) == 0
	for _, p := range ps {
		if p.costly {
			q.costly = append(q.costly, p)
		} else {
			q.items = append(q.items, p)
		}
	}
	if q.expected = max(q.expected-len(ps), 0); q.gathering != nil && q.completeLocked() {
		q.gathering.ring()
		q.gathering = nil
	}
	q.mu.Unlock()
	if first { // otherwise the worker knows
		select {
		case q.kick <- struct{}{}:
		default:
		}
	}
	return true
}

// waiting returns how many proposals wait.
func (q *queue) waiting() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.items) + len(q.costly)
}

// expect tells that so many clients are about to get their answers. Busy ones send their next entries at nearly the
// same time: the first of them would go alone, and the others wait for a whole batch.
func (q *queue) expect(clients int, within time.Duration) {
	q.mu.Lock()
	defer q.mu.Unlock()
	now := time.Now()
	if now.After(q.until) {
		q.expected = 0
	}
	q.expected, q.until = q.expected+clients, now.Add(within)
}

func (q *queue) completeLocked() bool {
	return q.expected == 0 || len(q.items) >= raftlog.BatchEntriesMax
}

// gather waits until there is a proposal, and then for those that are expected. It returns false when ctx ends.
func (q *queue) gather(ctx context.Context, a *alarm) bool {
	for q.waiting() == 0 {
		select {
		case <-q.kick:
		case <-ctx.Done():
			return false
		}
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	if left := time.Until(q.until); left > 0 && !q.completeLocked() {
		q.gathering = a
		q.mu.Unlock()
		a.wait(left)
		q.mu.Lock()
	}
	q.gathering, q.expected = nil, 0
	return true
}

// take moves the next batch into dst: as many as one raft log entry may carry.
func (q *queue) take(dst []*proposal) []*proposal {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.costly) > 0 && (q.turn || len(q.items) == 0) {
		dst = append(dst, q.costly[0])
		q.costly[0] = nil
		q.costly, q.turn = q.costly[1:], false
		return dst
	}
	q.turn = true
	n, bytes := 0, 0
	for n < len(q.items) && n < raftlog.BatchEntriesMax {
		bytes += len(q.items[n].data)
		if n > 0 && bytes > raftlog.BatchBytesMax {
			break
		}
		n++
	}
	dst = append(dst, q.items[:n]...)
	left := copy(q.items, q.items[n:])
	clear(q.items[left:])
	q.items = q.items[:left]
	return dst
}

func (q *queue) close() []*proposal {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.closed = true
	items := append(q.items, q.costly...)
	q.items, q.costly = nil, nil
	return items
}
