package notify

import (
	"slices"

	"polyreme/pgwire/pgerr"
	"polyreme/sqlfsm"
)

// Listener is a session as far as it listens. Its methods are called by the goroutine of
// the session.
//
// A session listens from the commit of its LISTEN on. It joins a channel before that,
// because its own transaction's notifications come back to it, and Take filters by what it
// listens to by then:
//
//	next := l.After(changes)
//	l.Join(next)
//	… commit …
//	l.Commit(next)     or l.Undo(next)
type Listener struct {
	hub      *Hub
	joined   bool                  // a channel, at some time: without it there is nothing to ask the hub
	channels []string              // in the order of LISTEN
	due      []sqlfsm.Notification // that Settle has taken from the queue

	wake  func() // called when the queue is no longer empty
	queue []sqlfsm.Notification
	bytes int          // of the queue
	lost  *pgerr.Error // why it does not know all that was sent; the session ends
}

// Listener returns one that listens to nothing yet. wake may be called by any goroutine and
// must not wait.
func (h *Hub) Listener(wake func()) *Listener { return &Listener{hub: h, wake: wake} }

// Change is LISTEN or UNLISTEN in a transaction.
type Change struct {
	Channel string // "" is UNLISTEN *
	Listen  bool
}

// Next is what a session will listen to when its transaction commits.
type Next struct {
	channels []string // in the order of LISTEN
	joined   []string // those that are new
	left     []string // those that are over then
}

// Joins tells whether there are new channels.
func (n *Next) Joins() bool { return len(n.joined) > 0 }

// After returns what the session listens to after changes.
func (l *Listener) After(changes []Change) Next {
	if len(changes) == 0 {
		return Next{channels: l.channels}
	}
	next := Next{channels: slices.Clone(l.channels)}
	for _, c := range changes {
		at := slices.Index(next.channels, c.Channel)
		switch {
		case c.Listen && at < 0:
			next.channels = append(next.channels, c.Channel)
		case c.Listen:
		case c.Channel == "":
			next.channels = nil
		case at >= 0:
			next.channels = slices.Delete(next.channels, at, at+1)
		}
	}
	next.joined = without(next.channels, l.channels)
	next.left = without(l.channels, next.channels)
	return next
}

// without returns the names that are not among others.
func without(names, others []string) (rest []string) {
	known := make(map[string]bool, len(others))
	for _, name := range others {
		known[name] = true
	}
	for _, name := range names {
		if !known[name] {
			rest = append(rest, name)
		}
	}
	return rest
}

// Join has what is sent to the new channels kept for the session.
func (l *Listener) Join(next Next) {
	l.joined = l.joined || len(next.joined) > 0
	for _, channel := range next.joined {
		l.hub.join(l, channel)
	}
}

// Settle has the session hear what has come so far, whatever it listens to by the next Take. That one tells of an error.
func (l *Listener) Settle() {
	if due, err := l.Take(); err == nil {
		l.due = due
	}
}

// Commit puts a change into force.
func (l *Listener) Commit(next Next) {
	l.channels = next.channels
	if len(next.left) > 0 {
		l.hub.leave(l, next.left)
	}
}

// Undo leaves the channels of a transaction that did not commit.
func (l *Listener) Undo(next Next) {
	if len(next.joined) > 0 {
		l.hub.leave(l, next.joined)
	}
}

// Stop is UNLISTEN *, at once.
func (l *Listener) Stop() { l.Commit(l.After([]Change{{}})) }

// Channels are those to which the session listens, in the order of LISTEN.
func (l *Listener) Channels() []string { return l.channels }

// Hears tells whether notifications may come for the session, now or in its transaction.
func (l *Listener) Hears() bool { return l.joined }

// Err returns why the session has to end, or nil.
func (l *Listener) Err() error {
	if !l.joined {
		return nil
	}
	return l.hub.check(l)
}

// Take returns what has come for the session.
func (l *Listener) Take() ([]sqlfsm.Notification, error) {
	if !l.joined {
		return nil, nil
	}
	queue, err := l.hub.take(l)
	queue = slices.DeleteFunc(queue, func(n sqlfsm.Notification) bool { return !slices.Contains(l.channels, n.Channel) })
	queue, l.due = slices.Insert(queue, 0, l.due...), nil
	return queue, err
}
