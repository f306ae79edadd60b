package pgwire

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jackc/pgx/v5/pgproto3"
)

const terminatedAnswer = "Error(FATAL 57P01 terminating connection due to administrator command) closed"

// waitingConn returns the server's side of the connection once that waits, or nil if it has ended.
func (h *harness) waitingConn() *conn {
	synctest.Wait()
	h.server.mu.Lock()
	defer h.server.mu.Unlock()
	for _, c := range h.server.conns {
		return c
	}
	return nil
}

func TestTerminate(t *testing.T) {
	for _, c := range []struct{ name, sql, read string }{
		{"idle", "q", "ReadyForQuery"},
		{"a running statement", "wait", ""},
		{"a COPY whose client sends nothing", "copy", "CopyInResponse"},
	} {
		synctest.Test(t, func(t *testing.T) {
			h := newHarness(t, Config{})
			h.connect()
			h.send(&pgproto3.Query{String: c.sql})
			if c.read != "" {
				h.until(c.read)
			}
			h.waitingConn().terminate(errAdminShutdown)
			h.client.SetReadDeadline(time.Now().Add(time.Second))
			if got := h.until("ReadyForQuery"); got != terminatedAnswer {
				t.Errorf("%s: got %s", c.name, got)
			}
		})
	}
}

// A read returns the message that has arrived, even if its deadline was moved at the same moment.
func TestTerminateAsAMessageArrives(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, Config{})
		h.connect()
		h.waitingConn().terminated.Store(errAdminShutdown) // terminate has not moved the deadline yet
		h.send(&pgproto3.Query{String: "commit"})
		if got := h.until("ReadyForQuery"); got != terminatedAnswer {
			t.Errorf("got %s", got)
		}
	})
}

// The next statement forgets a cancel request, but not a termination that has followed the request.
func TestTerminateAfterCancel(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, Config{})
		h.connect()
		h.send(&pgproto3.Query{String: "wait"})
		c := h.waitingConn()
		c.cancelStatement(ErrCanceledByUser)
		synctest.Wait()
		c.terminate(errAdminShutdown)
		if err := context.Cause(c.statementContext()); err != errAdminShutdown {
			t.Errorf("the context of the next statement has ended with %v", err)
		}
	})
}

func TestTerminateClientThatDoesNotRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t, Config{})
		h.connect()
		h.send(&pgproto3.Query{String: "q"})
		h.waitingConn().terminate(errAdminShutdown)
		time.Sleep(time.Second)
		if h.waitingConn() != nil {
			t.Error("the session still waits for its client")
		}
	})
}
