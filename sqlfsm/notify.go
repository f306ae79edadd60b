package sqlfsm

import (
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
)

// Notification is what a committed entry tells the sessions that listen on a
// channel.
type Notification struct {
	Channel string
	Payload string
	PID     uint32 // of the session that sent it
}

// notificationBytes is what a Notification takes without its texts.
const notificationBytes = 64

// Bytes is what the notification counts for where memory is limited.
func (n *Notification) Bytes() int { return notificationBytes + len(n.Channel) + len(n.Payload) }

// notificationsBytesMax bounds what one entry may send, which every node holds
// in memory.
const notificationsBytesMax = 8 << 20

// CheckNotified refuses the notifications of a transaction if they have more bytes than that.
func CheckNotified(bytes int) error {
	if bytes <= notificationsBytesMax {
		return nil
	}
	return pgerr.New(pgerr.ProgramLimitExceeded, "too many notifications in the NOTIFY queue").
		WithDetail("A transaction may send %d MB of notifications.", notificationsBytesMax>>20)
}

// notifications collects what the entries of a group send. An entry sends each
// notification once, where it was first sent.
type notifications struct {
	sent  []Notification            // of the group, the running entry included
	first int                       // in sent: the first one of the running entry
	bytes int                       // of the running entry
	seen  map[Notification]struct{} // of the running entry; nil before its first
	pid   uint32                    // of the running entry's session
}

var _ builtin.Notifier = (*notifications)(nil)

// begin starts an entry.
func (q *notifications) begin() { q.first, q.bytes, q.seen, q.pid = len(q.sent), 0, nil, 0 }

// Notify is pg_notify.
func (q *notifications) Notify(channel, payload string) error {
	n := Notification{Channel: channel, Payload: payload, PID: q.pid}
	if _, twice := q.seen[n]; twice {
		return nil
	}
	q.bytes += n.Bytes()
	if err := CheckNotified(q.bytes); err != nil {
		return err
	}
	if q.seen == nil {
		q.seen = make(map[Notification]struct{})
	}
	q.seen[n] = struct{}{}
	q.sent = append(q.sent, n)
	return nil
}

// send is OpNotify.
func (q *notifications) send(pairs []types.Value) (err error) {
	for ; err == nil && len(pairs) >= 2; pairs = pairs[2:] {
		err = q.Notify(string(pairs[0].Bytes), string(pairs[1].Bytes))
	}
	return err
}

// drop forgets what the running entry sent: it failed.
func (q *notifications) drop() { q.sent = q.sent[:q.first] }

// take returns what the group sent, and begins the next group.
func (q *notifications) take() []Notification {
	sent := q.sent
	q.sent = nil
	q.begin()
	return sent
}

// Notify is the operation that sends notifications, given their channels and payloads in turn.
func Notify(pairs []types.Value) raftlog.Operation {
	return raftlog.Operation{Kind: raftlog.OpNotify, Params: pairs, Sets: len(pairs) / 2}
}

// Released says that the transaction which held locks in the name of Owner was committed
// at Index (raftlog.Entry.Owner).
type Released struct {
	Owner string
	Index raftlog.Index
	// Heir is set where the transaction was prepared instead, and has the locks from now on. Owner may be "" then.
	Heir *Prepared
	// Finished is the id of a prepared transaction that has ended, in the place of Owner. Index is 0 if it was rolled back.
	Finished int64
}

// remember takes what the entry says of the session that it comes from.
func (a *applier) remember(e *raftlog.Entry) {
	a.owner, a.notifications.pid = e.Owner, e.Sender
	a.sequences.remember(e)
}
