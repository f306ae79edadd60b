package pgwire

import (
	"time"

	"polyreme/pgwire/pgerr"
)

// CopyBoth is a stream of replication, in which both sides send CopyData at any time. The session sends by Reply.CopyData. What the
// client sends is read by a goroutine of the stream's own.
type CopyBoth struct {
	conn *conn
	done chan struct{} // closed when that goroutine has ended
	err  error         // then: why; nil if the client has ended the stream
}

// feedbackBytesMax bounds a message of the client.
const feedbackBytesMax = 1 << 10

// CopyBoth begins such a stream, which the session must End. On the stream's goroutine take gets each message of the client, which is valid for
// the call, and ended is called when no more will come.
func (r *Reply) CopyBoth(take func(data []byte) error, ended func()) *CopyBoth {
	t := r.target()
	*t = appendCopyResponse(*t, 'W', FormatText, 0)
	r.flush()
	c := r.conn
	both := &CopyBoth{conn: c, done: make(chan struct{})}
	c.frames.beforeBlock = func() error { return nil }
	c.frames.interrupted = func() bool { // a wake-up that has come late must not end it, but End does
		c.net.SetReadDeadline(time.Time{})
		return !c.endsStream.Load() && c.server.ctx.Err() == nil
	}
	go func() {
		both.err = both.read(take)
		close(both.done)
		ended()
	}()
	return both
}

func (b *CopyBoth) read(take func([]byte) error) error {
	for {
		kind, body, err := b.conn.frames.next(feedbackBytesMax)
		switch {
		case err != nil, kind == 'X':
			return ErrClientGone
		case kind == 'c':
			return nil
		case kind != 'd':
			return pgerr.New(pgerr.ProtocolViolation, "invalid standby message type \"%c\"", kind)
		}
		if err := take(body); err != nil {
			return err
		}
	}
}

// Ended tells whether the stream is over, and why if that is an error: the client has ended it or has gone, or the server stops.
func (b *CopyBoth) Ended() (bool, error) {
	select {
	case <-b.done:
		return true, b.err
	default:
	}
	if b.conn.draining.Load() {
		return true, errAdminShutdown
	}
	return b.conn.reply.err != nil, b.conn.reply.err
}

// End ends the stream. Without an error the client must have ended it, and the connection goes on. An error ends the connection too, and
// End returns it so: the client may be in the middle of a message.
func (b *CopyBoth) End(failure error) error {
	c := b.conn
	if failure != nil {
		c.endsStream.Store(true)
		c.net.SetReadDeadline(time.Now())
	}
	<-b.done
	c.frames.beforeBlock, c.frames.interrupted = c.beforeBlock, c.interrupted
	if failure == nil {
		c.reply.CopyDone()
		return nil
	}
	fatal := *c.cause(failure)
	fatal.Severity = "FATAL"
	return &fatal
}
