package advisory

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"

	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
)

// View is the committed state of the advisory locks, for those who ask
// and for those who wait.
type View struct {
	mu      sync.Mutex // guards what follows
	rows    map[rowID]Row
	queued  int                     // how many of them are not granted
	waiting map[rowID]chan struct{} // closed when the row changes
	ended   func(raftlog.AdvisoryHolder)
}

// rowID names a row: nobody has the same lock in the same mode twice.
type rowID struct {
	holder raftlog.AdvisoryHolder
	lock   raftlog.AdvisoryLock
}

// Publish takes over what a committed group changed.
func (v *View) Publish(from *Writer) {
	c := &from.changes
	if len(c.rows) == 0 {
		return
	}
	v.mu.Lock()
	for i := range c.rows {
		row := &c.rows[i].row
		id := rowID{row.Holder, row.Lock}
		if was, there := v.rows[id]; there && !was.Granted {
			v.queued--
		}
		if c.rows[i].gone {
			delete(v.rows, id)
		} else {
			v.put(*row)
		}
		v.wake(id)
	}
	tell := v.ended
	v.mu.Unlock()
	if tell != nil {
		for _, h := range c.ended {
			tell(h)
		}
	}
	from.Begin()
}

func (v *View) put(row Row) {
	if v.rows[rowID{row.Holder, row.Lock}] = row; !row.Granted {
		v.queued++
	}
}

func (v *View) wake(id rowID) {
	if c := v.waiting[id]; c != nil {
		close(c)
		delete(v.waiting, id)
	}
}

// Replace takes over the rows of a file that was opened. Who had a lock before
// and has it no more is told: the log entries that say why were not applied
// here one by one.
func (v *View) Replace(rows []Row) {
	v.mu.Lock()
	if v.waiting == nil {
		v.waiting = map[rowID]chan struct{}{}
	}
	old := v.rows
	v.rows, v.queued = make(map[rowID]Row, len(rows)), 0
	for _, row := range rows {
		v.put(row)
	}
	var lost []raftlog.AdvisoryHolder
	for id := range old { // in any order: who waits is woken
		if _, still := v.rows[id]; !still {
			lost = append(lost, id.holder)
		}
		v.wake(id)
	}
	tell := v.ended
	v.mu.Unlock()
	if tell != nil {
		for _, h := range lost {
			tell(h)
		}
	}
}

// Watch has f called for each holder whose locks were released without
// its doing. It is called where entries are applied and must not wait.
func (v *View) Watch(f func(raftlog.AdvisoryHolder)) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.ended = f
}

// ErrLost ends the session of a holder that does not have the locks, or the
// place in a queue, that its client believes it has.
var ErrLost = &pgerr.Error{
	Severity: "FATAL", Code: pgerr.AdminShutdown, Message: "terminating connection because its advisory locks were released",
	Detail: "The other nodes of the cluster could not reach this node for too long.",
	Hint:   "Connect again and take the locks anew.",
}

// ErrStopped tells a waiter that it was told to stop.
var ErrStopped = errors.New("stopped waiting for an advisory lock")

// Wait returns when the lock that an applied entry has queued for is
// granted, ErrLost when the row is gone, ErrStopped when stop,
// which may be nil, is closed first.
func (v *View) Wait(ctx context.Context, stop <-chan struct{}, h raftlog.AdvisoryHolder, l raftlog.AdvisoryLock) error {
	id := rowID{h, l}
	for {
		v.mu.Lock()
		row, ok := v.rows[id]
		changed := v.waiting[id]
		if ok && !row.Granted && changed == nil {
			changed = make(chan struct{})
			v.waiting[id] = changed
		}
		v.mu.Unlock()
		switch {
		case !ok:
			return ErrLost
		case row.Granted:
			return nil
		}
		select {
		case <-changed:
		case <-stop:
			return ErrStopped
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// Locks returns the locks that are held or waited for, in the order of
// asking.
func (v *View) Locks() []Row {
	v.mu.Lock()
	rows := make([]Row, 0, len(v.rows))
	for _, row := range v.rows { // in any order: sorted below
		rows = append(rows, row)
	}
	v.mu.Unlock()
	slices.SortFunc(rows, func(a, b Row) int { return cmp.Compare(a.ID, b.ID) })
	return rows
}

// Queues returns the rows of each key that somebody waits for: those who have it, and then its queue in order.
func (v *View) Queues() (queues [][]Row) {
	v.mu.Lock()
	queued := v.queued
	v.mu.Unlock()
	if queued == 0 {
		return nil
	}
	rows := v.Locks()
	waiters := slices.DeleteFunc(slices.Clone(rows), func(row Row) bool { return row.Granted })
	slices.SortStableFunc(waiters, func(a, b Row) int { return cmp.Compare(a.place, b.place) })
	keyOf := func(row Row) lockKey { return lockKey{row.Lock.Key, keySpace(row.Lock).Int64()} }
	number := map[lockKey]int{}
	for _, w := range waiters {
		if _, known := number[keyOf(w)]; !known {
			number[keyOf(w)], queues = len(queues), append(queues, nil)
		}
	}
	for _, row := range append(slices.DeleteFunc(rows, func(row Row) bool { return !row.Granted }), waiters...) {
		if n, wanted := number[keyOf(row)]; wanted {
			queues[n] = append(queues[n], row)
		}
	}
	return queues
}

// Holders returns the holders of a node, in no order.
func (v *View) Holders(node string) []raftlog.AdvisoryHolder {
	v.mu.Lock()
	defer v.mu.Unlock()
	seen := map[raftlog.AdvisoryHolder]bool{}
	var holders []raftlog.AdvisoryHolder
	for id := range v.rows { // in any order: the sessions of a node are asked
		if id.holder.Node == node && !seen[id.holder] {
			seen[id.holder] = true
			holders = append(holders, id.holder)
		}
	}
	return holders
}

// Nodes returns the nodes whose clients have advisory locks or wait for
// them.
func (v *View) Nodes() []string {
	v.mu.Lock()
	defer v.mu.Unlock()
	var nodes []string
	for id := range v.rows { // in any order: sorted below
		if id.holder.Node != "" && !slices.Contains(nodes, id.holder.Node) { // a prepared transaction has no node
			nodes = append(nodes, id.holder.Node)
		}
	}
	slices.Sort(nodes)
	return nodes
}
