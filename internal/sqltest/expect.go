package sqltest

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"
)

// Run runs statements on a connection and returns the first column of the
// rows of the last one, or "ERROR " and the SQLSTATE.
func Run(c *pgconn.PgConn, sql string) string {
	results, err := c.Exec(context.Background(), sql).ReadAll()
	if err != nil {
		var e *pgconn.PgError
		if errors.As(err, &e) {
			return "ERROR " + e.Code
		}
		return "ERROR " + err.Error()
	}
	var out []string
	if len(results) > 0 {
		for _, row := range results[len(results)-1].Rows {
			out = append(out, string(row[0]))
		}
	}
	return strings.Join(out, " ")
}

// Expect runs statements whose first column must be so.
func Expect(t *testing.T, c *pgconn.PgConn, sql, want string) {
	t.Helper()
	if got := Run(c, sql); got != want {
		t.Errorf("%s: %q, want %q", sql, got, want)
	}
}

// Later runs statements in the background, and requires that they wait.
func Later(t *testing.T, c *pgconn.PgConn, sql string) <-chan string {
	t.Helper()
	done := make(chan string, 1)
	go func() { done <- Run(c, sql) }()
	select {
	case got := <-done:
		t.Errorf("%s did not wait: %q", sql, got)
		done <- got
	case <-time.After(200 * time.Millisecond):
	}
	return done
}

// Copy runs a COPY FROM STDIN of rows that the server reads to their end, and returns its tag or "ERROR ", the SQLSTATE and the detail.
// It is for simulated time, which stands still while pgconn's CopyFrom waits: that does so on a mutex.
func Copy(c *pgconn.PgConn, sql, rows string) (answer string) {
	send := c.Frontend()
	send.Send(&pgproto3.Query{String: sql})
	for err := send.Flush(); ; {
		var m pgproto3.BackendMessage
		if err == nil {
			m, err = c.ReceiveMessage(context.Background())
		}
		switch m := m.(type) {
		case nil:
			return "ERROR " + err.Error()
		case *pgproto3.CopyInResponse:
			send.Send(&pgproto3.CopyData{Data: []byte(rows)})
			send.Send(&pgproto3.CopyDone{})
			err = send.Flush()
		case *pgproto3.CommandComplete:
			answer = string(m.CommandTag)
		case *pgproto3.ErrorResponse:
			answer = "ERROR " + m.Code + " " + m.Detail
		case *pgproto3.ReadyForQuery:
			return answer
		}
	}
}
