package walsender

import (
	"context"
	"encoding/binary"
	"sync"
	"time"

	"polyreme/logical/changes"
	"polyreme/logical/plugins"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/stream"
)

// Source is the slot that a Sender reads, in its database.
type Source interface {
	// Await returns when this node has applied more than it had before the last Read of the stream, or ctx ends.
	Await(ctx context.Context)
	// Confirm tells the slot that its consumer has all up to an LSN.
	Confirm(ctx context.Context, flushed changes.LSN) error
	// CheckCurrent fails if this node is cut off from the others, so that the consumer should go to one of them.
	CheckCurrent(ctx context.Context) error
}

// Progress is how far a consumer is.
type Progress struct {
	Slot                            string
	Sent, Written, Flushed, Applied changes.LSN
	Replied                         time.Time
	CaughtUp                        bool
}

// Sender streams the changes of a slot to its consumer.
type Sender struct {
	Source  Source
	Reader  *sqlfsm.ChangeReader
	Plugin  plugins.Plugin
	Timeout time.Duration // wal_sender_timeout

	reply     *pgwire.Reply
	message   []byte
	announced changes.LSN // the consumer knows that it has been sent all up to here
	confirmed changes.LSN
	decoded   changes.LSN // the last record that was read; a slot that is confirmed beyond it keeps nothing

	keptAlive, confirmedAt, checkedAt time.Time
	pinged                            bool // it has asked for a reply since the last one

	mu       sync.Mutex // guards what follows, which the stream's goroutine changes
	progress Progress
	asked    bool   // the consumer waits for a keepalive
	wake     func() // ends the wait for changes
}

const (
	// keepalivePause is the least time between two keepalives that nobody has asked for, and the longest that a Sender waits for changes.
	keepalivePause = 100 * time.Millisecond
	confirmPause   = time.Second
	checkPause     = 5 * time.Second
)

// Progress returns that of the consumer. Any goroutine may call it.
func (s *Sender) Progress() Progress {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.progress
}

// Run streams until the consumer ends the stream or goes away.
func (s *Sender) Run(ctx context.Context, slot *stream.Slot, r *pgwire.Reply) error {
	s.mu.Lock()
	s.progress, s.wake = Progress{Slot: slot.Name, Replied: time.Now()}, func() {}
	s.mu.Unlock()
	s.reply, s.confirmed, s.checkedAt = r, slot.Confirmed, time.Now()
	both := r.CopyBoth(s.take, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.wake()
	})
	err := s.stream(ctx, both)
	last, done := context.WithTimeout(context.WithoutCancel(ctx), confirmPause)
	defer done()
	if failure := s.confirm(last); err == nil {
		err = failure
	}
	return both.End(err)
}

func (s *Sender) stream(ctx context.Context, both *pgwire.CopyBoth) error {
	for {
		waiting, wake := context.WithTimeout(ctx, keepalivePause)
		s.mu.Lock()
		s.wake = wake
		s.mu.Unlock()
		ended, err := both.Ended()
		if !ended {
			err = s.step(ctx)
		}
		if s.reply.Deliver(); !ended && err == nil && s.Reader.CaughtUp {
			s.Source.Await(waiting)
		}
		if wake(); ended || err != nil {
			return err
		}
	}
}

// step sends the next part of the stream.
func (s *Sender) step(ctx context.Context) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	records, err := s.Reader.Read(ctx)
	emit := func(lsn changes.LSN, data []byte) {
		s.message = append(s.header('w', lsn, lsn), data...)
		s.reply.CopyData(s.message)
		s.announced = max(s.announced, lsn)
	}
	for i := 0; err == nil && i < len(records); i++ {
		s.decoded, err = records[i].LSN, s.Plugin.Decode(&records[i], emit)
	}
	if err != nil {
		return err
	}
	return s.tend(ctx)
}

// header begins a message with some LSNs and the time.
func (s *Sender) header(kind byte, lsns ...changes.LSN) []byte {
	b := append(s.message[:0], kind)
	for _, lsn := range lsns {
		b = binary.BigEndian.AppendUint64(b, uint64(lsn))
	}
	return binary.BigEndian.AppendUint64(b, uint64(raftlog.Microseconds(time.Now())))
}

// tend sends keepalives and confirms what the consumer has flushed, each when it is due. The consumer of an idle database is not confirmed
// again and again: each entry for that would move the LSN.
func (s *Sender) tend(ctx context.Context) error {
	now, reached := time.Now(), s.Reader.Reached
	s.mu.Lock()
	s.progress.Sent, s.progress.CaughtUp = reached, s.progress.CaughtUp || s.Reader.CaughtUp
	silent, asked := now.Sub(s.progress.Replied), s.asked
	s.asked = false
	s.mu.Unlock()
	if s.Timeout > 0 && silent > s.Timeout {
		return pgerr.New(pgerr.ConnectionFailure, "terminating walsender process due to replication timeout")
	}
	overdue := s.Timeout > 0 && silent > s.Timeout/2
	if ping := overdue && !s.pinged; asked || ping || reached > s.announced && now.Sub(s.keptAlive) >= keepalivePause {
		s.keepAlive(reached, ping)
	}
	if s.pinged = overdue; s.confirmed <= s.decoded && now.Sub(s.confirmedAt) >= confirmPause {
		return s.confirm(ctx)
	}
	if now.Sub(s.checkedAt) < checkPause {
		return nil
	}
	s.checkedAt = now
	return s.Source.CheckCurrent(ctx)
}

func (s *Sender) keepAlive(reached changes.LSN, wantsReply bool) {
	if s.message = append(s.header('k', reached), 0); wantsReply {
		s.message[len(s.message)-1] = 1
	}
	s.reply.CopyData(s.message)
	s.announced, s.keptAlive = max(s.announced, reached), time.Now()
}

// confirm moves the slot to what the consumer has flushed, but not beyond what it was sent.
func (s *Sender) confirm(ctx context.Context) error {
	flushed := min(s.Progress().Flushed, s.Reader.Reached)
	if flushed <= s.confirmed {
		return nil
	}
	s.confirmed, s.confirmedAt, s.checkedAt = flushed, time.Now(), time.Now()
	return s.Source.Confirm(ctx, flushed)
}

// statusBytes is the size of a standby status update: its kind, three LSNs, the time, and whether it wants a reply.
const statusBytes = 1 + 4*8 + 1

// take reads a message of the consumer.
func (s *Sender) take(data []byte) error {
	switch {
	case len(data) > 0 && data[0] == 'h': // the feedback of a hot standby is about physical replication
		return nil
	case len(data) < statusBytes || data[0] != 'r':
		return pgerr.New(pgerr.ProtocolViolation, "unexpected message in the replication stream")
	}
	lsn := func(n int) changes.LSN { return changes.LSN(binary.BigEndian.Uint64(data[1+8*n:])) }
	s.mu.Lock()
	defer s.mu.Unlock()
	p := &s.progress
	if p.Written, p.Flushed, p.Applied, p.Replied = lsn(0), max(p.Flushed, lsn(1)), lsn(2), time.Now(); data[statusBytes-1] != 0 {
		s.asked = true
		s.wake()
	}
	return nil
}
