package pgwire

import (
	"cmp"
	"context"
	"errors"
	"net"
	"os"
	"runtime/debug"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5/pgproto3"

	"polyreme/pgwire/pgerr"
)

// conn is one client connection after startup. Its goroutine reads messages,
// runs the session and writes answers; other goroutines may only cancel the
// running statement, wake the connection or ask it to end.
//
// A connection that is idle waits in a read of the socket. Who wants it to look
// around sets a flag and then moves the read's deadline into the past; the
// connection tells that it is idle first and then looks at the flags
// (beforeBlock). So one of the two sees what the other did. A deadline that
// comes late interrupts some other read, which goes on (interrupted).
type conn struct {
	server  *Server
	net     net.Conn
	frames  *frameReader
	reply   Reply
	session Session
	pid     uint32
	secret  []byte

	skipToSync bool
	inMessage  bool // a message is being handled
	ready      bool // the last answer was ReadyForQuery
	idle       idleLimit
	draining   atomic.Bool
	endsStream atomic.Bool                 // CopyBoth.End waits for the reader of the stream
	woken      atomic.Bool                 // the session has something to deliver
	terminated atomic.Pointer[pgerr.Error] // why the connection is to end
	// busySince is when the current message began to run (by Server.uptime), or 0.
	busySince atomic.Int64

	mu     sync.Mutex // guards ctx and cancel
	ctx    context.Context
	cancel context.CancelCauseFunc

	decoded messages
}

// idleLimit ends a client's silence. It is zero while there is none.
type idleLimit struct {
	err   *pgerr.Error
	until time.Time
}

// messages are decoded in place, one of each kind.
type messages struct {
	parse   pgproto3.Parse
	bind    pgproto3.Bind
	execute pgproto3.Execute
}

func newConn(s *Server, c net.Conn, first *startup) *conn {
	n := &conn{server: s, net: c, secret: newSecret(first.minor)}
	n.frames = newFrameReader(c, n.beforeBlock, n.interrupted)
	n.reply = Reply{conn: n, filling: -1}
	n.ctx, n.cancel = context.WithCancelCause(s.ctx)
	return n
}

// errFatal ends a connection after its error has been sent.
var errFatal = errors.New("connection ended by a fatal error")

// serve runs the connection to its end.
func (c *conn) serve(start Startup) {
	defer func() { c.cancel(nil) }()
	if err := c.open(start); err != nil {
		if !errors.As(err, new(*pgerr.Error)) {
			c.server.config.Logger.Error("session not begun", "database", start.Database, "err", err)
			err = pgerr.New(pgerr.CannotConnectNow, "could not begin a session: %v", err)
		}
		c.server.refuse(c.net, err)
		return
	}
	defer c.reply.Memory.Close()
	defer c.session.Close()
	for {
		kind, body, err := c.frames.next(c.server.config.MessageBytesMax)
		if err == nil {
			err = c.handle(kind, body)
		} else {
			err = c.readFailed(err)
		}
		if err != nil {
			c.reply.flush()
			return
		}
	}
}

// open makes the session and completes startup.
func (c *conn) open(s Startup) error {
	s.PID, s.Wake, s.Terminate, s.Cancel = c.pid, c.wake, c.terminate, func() { c.cancelStatement(ErrCanceledByUser) }
	s.Memory = c.server.config.Memory.Open(c.cancelStatement)
	c.reply.Memory, c.frames.memory = s.Memory, s.Memory
	c.reply.out = append(c.reply.out, 'R', 0, 0, 0, 8, 0, 0, 0, 0) // AuthenticationOk
	ctx, done := context.WithTimeout(c.ctx, c.server.config.StartupTimeout)
	defer done()
	session, err := c.server.config.Sessions.NewSession(ctx, s, &c.reply)
	if err != nil {
		s.Memory.Close()
		return err
	}
	c.session = session
	c.reply.out = appendBackendKeyData(c.reply.out, c.pid, c.secret)
	c.reply.readyForQuery(session.TxStatus())
	c.ready = true
	return nil
}

// beforeBlock runs before each read of the socket: what the client waits for
// is sent, and what the session has for it. A connection that drains ends here
// when it is idle.
func (c *conn) beforeBlock() error {
	c.reply.flush()
	if c.reply.err != nil {
		return c.reply.err
	}
	if c.inMessage { // COPY reads its data while it runs
		if e := c.terminated.Load(); e != nil {
			return e
		}
		return nil
	}
	if c.idle.err == nil { // neither half a message nor a delivery begins the limit again
		if limit, e := c.session.IdleLimit(c.ready); limit > 0 {
			c.idle.err, c.idle.until = e, time.Now().Add(limit)
			c.net.SetReadDeadline(c.idle.until) // before busySince: drain and wake may shorten it
		}
	}
	c.busySince.Store(0)
	if e := c.terminated.Load(); e != nil {
		return e
	}
	if c.draining.Load() && !c.mayFinish() {
		return errAdminShutdown
	}
	if c.ready && c.woken.Swap(false) {
		if err := c.session.Deliver(&c.reply); err != nil {
			return err
		}
		c.reply.flush()
		return c.reply.err
	}
	return nil
}

// mayFinish tells whether a connection that drains goes on: its client has drainPause
// for the next statement of its transaction.
func (c *conn) mayFinish() bool {
	if c.session.TxStatus() == 'I' {
		return false
	}
	if until := time.Now().Add(drainPause); c.idle.err != errAdminShutdown {
		c.idle.err, c.idle.until = errAdminShutdown, until
		c.net.SetReadDeadline(until)
	}
	return true
}

// interrupted tells whether a read goes on after its deadline has passed, and
// restores the deadline. It looks at the end of the server after that, which
// moves the deadline last.
func (c *conn) interrupted() bool {
	if c.idle.err != nil && !time.Now().Before(c.idle.until) || c.draining.Load() && !c.inMessage && !c.mayFinish() {
		return false
	}
	c.net.SetReadDeadline(c.idle.until)
	return c.server.ctx.Err() == nil
}

// wake makes an idle connection deliver what its session has.
func (c *conn) wake() {
	c.woken.Store(true)
	if c.busySince.Load() == 0 {
		c.net.SetReadDeadline(time.Now())
	}
}

// drain makes the connection end as soon as it is idle.
func (c *conn) drain() {
	c.draining.Store(true)
	if c.busySince.Load() == 0 {
		c.net.SetReadDeadline(time.Now())
	}
}

// terminate cancels the running statement and ends the connection. No further message is run,
// and a client that neither sends nor reads cannot keep the session and its locks.
func (c *conn) terminate(why *pgerr.Error) {
	if !c.terminated.CompareAndSwap(nil, why) {
		return
	}
	c.cancelStatement(why)
	c.net.SetReadDeadline(time.Now())
	c.net.SetWriteDeadline(time.Now().Add(lastWriteTimeout))
}

// lastWriteTimeout is how long a client has to read why its connection ends.
const lastWriteTimeout = time.Second

// write sends answers to the client.
func (c *conn) write(answers []byte) error {
	c.net.SetWriteDeadline(time.Now().Add(writeTimeout))
	if c.terminated.Load() != nil { // The line above may have replaced the deadline that terminate has set.
		c.net.SetWriteDeadline(time.Now().Add(lastWriteTimeout))
	}
	_, err := c.net.Write(answers)
	return err
}

// readFailed answers a message that could not be read. It returns nil when
// the stream goes on.
func (c *conn) readFailed(err error) error {
	var large *errTooLarge
	var e *pgerr.Error
	switch {
	case errors.As(err, &large):
		return c.tooLarge(large)
	case errors.As(err, &e):
		return c.fatal(e)
	case errors.Is(err, errBadLength):
		return c.fatal(protocolError("invalid message length").(*pgerr.Error))
	case c.terminated.Load() != nil:
		return c.fatal(c.terminated.Load())
	case c.draining.Load():
		return c.fatal(errAdminShutdown)
	case c.idle.err != nil && errors.Is(err, os.ErrDeadlineExceeded):
		return c.fatal(c.idle.err)
	}
	c.session.Count(ErrClientGone)
	return err
}

func (c *conn) tooLarge(large *errTooLarge) error {
	e := large.why
	switch large.kind {
	case 'Q', 'F':
		c.session.Fail()
		c.fail(e)
		return c.afterQuery()
	case 'P', 'B', 'E', 'D', 'C':
		c.failUntilSync(e)
		return nil
	}
	return c.fatal(e)
}

// handle runs one message. An error ends the connection.
func (c *conn) handle(kind byte, body []byte) (err error) {
	c.busySince.Store(c.server.uptime()) // From here on, terminate cancels the statement.
	if e := c.terminated.Load(); e != nil {
		return c.fatal(e)
	}
	c.inMessage, c.ready = true, false
	if c.idle.err != nil {
		c.idle.err, c.idle.until = nil, time.Time{}
		c.net.SetReadDeadline(time.Time{})
	}
	defer func() {
		c.inMessage = false
		if p := recover(); p != nil {
			c.server.config.Logger.Error("panic in a client session", "panic", p, "stack", string(debug.Stack()))
			err = c.fatal(&pgerr.Error{
				Severity: "FATAL", Code: pgerr.InternalError,
				Message: "internal error: this connection was ended to protect the others",
			})
		}
	}()
	if c.skipToSync && kind != 'S' && kind != 'X' {
		return nil
	}
	switch kind {
	case 'Q':
		return c.query(body)
	case 'P', 'B', 'D', 'E', 'C', 'H':
		return c.extended(kind, body)
	case 'S':
		return c.sync(body)
	case 'X':
		return errFatal
	case 'F':
		return c.functionCall(body)
	case 'd', 'c', 'f':
		return nil // left over from a COPY that failed: ignored, as PostgreSQL does
	case 'p':
		return c.fatal(protocolError("unexpected authentication message").(*pgerr.Error))
	}
	return c.fatal(&pgerr.Error{Severity: "FATAL", Code: pgerr.ProtocolViolation, Message: "invalid frontend message type " + string(appendDecimal(nil, int64(kind)))})
}

func (c *conn) query(body []byte) error {
	sql, body := takeLongText(body, 0)
	var m pgproto3.Query
	if err := m.Decode(body); err != nil {
		return c.fatal(badMessage(err))
	}
	if err := c.session.Query(c.statementContext(), cmp.Or(sql, m.String), &c.reply); err != nil {
		if err := c.fail(c.cause(err)); err != nil {
			return err
		}
	}
	return c.afterQuery()
}

func (c *conn) functionCall(body []byte) error {
	var m pgproto3.FunctionCall
	if err := m.Decode(body); err != nil {
		return c.fatal(badMessage(err))
	}
	if err := c.session.FunctionCall(c.statementContext(), &m, &c.reply); err != nil {
		if err := c.fail(c.cause(err)); err != nil {
			return err
		}
	}
	return c.afterQuery()
}

func (c *conn) afterQuery() error {
	if err := c.ended(); err != nil {
		return err
	}
	if err := c.session.Deliver(&c.reply); err != nil {
		return c.fatal(pgerr.From(err))
	}
	c.reply.readyForQuery(c.session.TxStatus())
	c.ready = true
	return nil
}

func (c *conn) sync([]byte) error {
	c.skipToSync = false
	if err := c.session.Sync(c.statementContext(), &c.reply); err != nil {
		if err := c.fail(c.cause(err)); err != nil {
			return err
		}
	}
	return c.afterQuery()
}

// ended returns an error when the client has gone away.
func (c *conn) ended() error {
	if c.reply.err != nil {
		return c.reply.err
	}
	if context.Cause(c.ctx) == ErrClientGone {
		return errFatal
	}
	return nil
}

// fail sends an error. It returns an error when the connection must end.
func (c *conn) fail(e *pgerr.Error) error {
	c.reply.Error(e)
	if e.Severity == "FATAL" {
		return errFatal
	}
	return nil
}

func (c *conn) failUntilSync(e *pgerr.Error) {
	if err := c.session.Flush(c.statementContext(), &c.reply); err != nil {
		e = c.cause(err) // of an earlier message of the batch
	}
	c.session.Fail()
	c.reply.Error(e)
	c.skipToSync = true
}

func (c *conn) fatal(e *pgerr.Error) error {
	c.reply.EndFill() // a session that panicked may have been filling a place
	c.reply.Settle()
	c.reply.Error(e)
	c.reply.flush()
	return errFatal
}

func badMessage(err error) *pgerr.Error {
	return &pgerr.Error{Severity: "FATAL", Code: pgerr.ProtocolViolation, Message: "invalid message format", Detail: err.Error()}
}

// statementContext returns the context of the statement that begins now. A
// cancel request that came while the connection was idle has no effect.
func (c *conn) statementContext() context.Context {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ctx.Err() != nil && (context.Cause(c.ctx) == ErrCanceledByUser || pgerr.Code(context.Cause(c.ctx)) == pgerr.OutOfMemory) {
		c.ctx, c.cancel = context.WithCancelCause(c.server.ctx)
		if e := c.terminated.Load(); e != nil {
			c.cancel(e)
		}
	}
	return c.ctx
}

// cancelStatement ends the running statement, if one runs.
func (c *conn) cancelStatement(cause *pgerr.Error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.busySince.Load() != 0 {
		c.cancel(cause)
	}
}

// longRunning tells whether the current message has run for longer than the
// interval at which clients are watched.
func (c *conn) longRunning() bool {
	since := c.busySince.Load()
	return since != 0 && c.server.uptime()-since > int64(gonePollInterval)
}

// cause gives the client-visible error of err. A statement that was canceled
// reports why its context ended.
func (c *conn) cause(err error) *pgerr.Error {
	var e *pgerr.Error
	if errors.As(err, &e) {
		return c.blameNode(e)
	}
	if errors.Is(err, context.Canceled) {
		if errors.As(context.Cause(c.ctx), &e) {
			return e
		}
	}
	return c.blameNode(pgerr.From(err))
}

// blameNode replaces an internal error by 57P01 if the node as a whole has failed, as on a full disk. That code tells
// pools and applications to go to another node, where the statement will work.
func (c *conn) blameNode(e *pgerr.Error) *pgerr.Error {
	if !IsFault(e) || c.server.config.Fault == nil || c.server.config.Fault() == nil {
		return e
	}
	c.terminate(errNodeFailed)
	return errNodeFailed
}

// IsFault reports whether an error is the server's fault and not the client's: its class is XX or 58.
func IsFault(e *pgerr.Error) bool {
	return strings.HasPrefix(e.Code, "XX") || strings.HasPrefix(e.Code, "58")
}

var errNodeFailed = &pgerr.Error{
	Severity: "FATAL", Code: pgerr.AdminShutdown, Message: "terminating connection because this node cannot write its data",
	Hint: "Connect to another node. The log of this one has the reason.",
}
