package locks

import "slices"

// To give up 200,000 locks takes half a second, and a commit does so where the log is applied. So those of rows and claims that nobody
// waits for linger. Whoever comes to one sweeps it first, each new lock sweeps another, and the leader's chores the rest.

const (
	sweptAtOnce = 4096
	sweptInTick = 8 * sweptAtOnce
)

// find returns the lock of a key without the holders that have ended, nil if nobody has or wants it.
func (t *Table) find(key Key) *lock {
	l := t.locks[key]
	if l != nil && len(t.lingering) > 0 {
		t.sweep(l)
		l = t.locks[key]
	}
	return l
}

// sweep takes a lock from those of its holders that have ended.
func (t *Table) sweep(l *lock) {
	for {
		at := slices.IndexFunc(l.holders, func(h holding) bool { return h.owner.ended })
		if at < 0 {
			return
		}
		o := l.holders[at].owner
		t.history.note(l.key, t.letGo(l, o, ^modeSet(0)), o.committed)
	}
}

// sweepSome sweeps up to so many locks that linger.
func (t *Table) sweepSome(most int) {
	left := max(len(t.lingering)-most, 0)
	for _, l := range t.lingering[left:] {
		t.sweep(l)
	}
	if t.lingering = slices.Delete(t.lingering, left, len(t.lingering)); left == 0 {
		t.lingering = nil
	}
}

// tidy is the chore. Requests are served in between.
func (t *Table) tidy() {
	for range sweptInTick / sweptAtOnce {
		t.mu.Lock()
		t.sweepSome(sweptAtOnce)
		t.mu.Unlock()
	}
}
