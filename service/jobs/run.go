package jobs

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"polyreme/pgsql/extension/cron"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
)

// run is one run of a job on this node.
type run struct {
	id       int64
	book     uint32         // is the database whose tables have it
	conn     *pgconn.PgConn // is nil if the job's role was not let in
	began    time.Time
	canceled atomic.Bool
	outcome  atomic.Pointer[outcome] // is nil while the command runs
}

// outcome is how a run has ended.
type outcome struct {
	failed  bool
	message string
	at      time.Time
}

func (o outcome) status() string {
	if o.failed {
		return "failed"
	}
	return "succeeded"
}

// failure is the outcome of an error. One of the server is told as psql prints it.
func failure(err error) *outcome {
	message := err.Error()
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		message = e.Severity + ":  " + e.Message + "\n"
		for _, line := range [][2]string{{"DETAIL", e.Detail}, {"HINT", e.Hint}, {"CONTEXT", e.Where}} {
			if line[1] != "" {
				message += line[0] + ":  " + line[1] + "\n"
			}
		}
	}
	return &outcome{true, strings.ToValidUTF8(message, "?"), time.Now()}
}

// openSession connects to the node from within.
func openSession(ctx context.Context, server *pgwire.Server, database, user string, settings map[string]string) (*pgconn.PgConn, error) {
	config, err := pgconn.ParseConfig("host=127.0.0.1 sslmode=disable target_session_attrs=any")
	if err != nil {
		return nil, err
	}
	config.User, config.Database, config.RuntimeParams = user, database, maps.Clone(settings)
	config.RuntimeParams["client_encoding"] = "UTF8"
	config.DialFunc = func(context.Context, string, string) (net.Conn, error) { return server.Connect(), nil }
	return pgconn.ConnectConfig(ctx, config)
}

func closeSession(conn *pgconn.PgConn) {
	conn.Conn().Close() // The server may be unable to read a last message, and a pipe has no buffer.
	conn.Close(context.Background())
	<-conn.CleanupDone()
}

// connect opens the session of a run, or tells why the job cannot run.
func (r *run) connect(ctx context.Context, server *pgwire.Server, p policy, j job) (err error) {
	if !slices.Contains([]string{"", "localhost", "127.0.0.1", "::1"}, j.host) && !strings.HasPrefix(j.host, "/") {
		return fmt.Errorf("a job cannot run on another server (%s): set its nodename to localhost", j.host)
	}
	if role := p.Role(j.user); role != nil && role.Superuser && !p.on(cron.SuperuserJobs) {
		return fmt.Errorf("the role of the job is a superuser, and %s is off", cron.SuperuserJobs)
	}
	r.conn, err = openSession(ctx, server, j.database, j.user, map[string]string{"application_name": "pg_cron"})
	return err
}

// transient tells whether a session could not be opened because of the node's state. The run is left to a later look then.
func transient(err error) bool {
	e, ok := errors.AsType[*pgconn.PgError](err)
	return ok && (e.Code == pgerr.CannotConnectNow || e.Code == pgerr.AdminShutdown)
}

func (r *run) pid() uint32 {
	if r.conn == nil {
		return 0
	}
	return r.conn.PID()
}

// execute sends the command as a client's query, and keeps none of its rows.
func (r *run) execute(ctx context.Context, command string) *outcome {
	send := r.conn.Frontend()
	send.Send(&pgproto3.Query{String: command})
	result, rows := &outcome{}, -1
	for err := send.Flush(); ; {
		var m pgproto3.BackendMessage
		if err == nil {
			m, err = r.conn.ReceiveMessage(ctx)
		}
		switch m := m.(type) {
		case nil:
			return failure(err)
		case *pgproto3.RowDescription:
			rows = 0
		case *pgproto3.DataRow:
			rows++
		case *pgproto3.CommandComplete:
			result.message, rows = summary(string(m.CommandTag), rows), -1
		case *pgproto3.CopyInResponse:
			send.Send(&pgproto3.CopyFail{Message: "a job has no input"})
			err = send.Flush()
		case *pgproto3.ErrorResponse:
			if result = failure(pgconn.ErrorResponseToPgError(m)); r.canceled.Load() && m.Code == pgerr.QueryCanceled {
				result.message = "job canceled"
			}
		case *pgproto3.ReadyForQuery:
			if m.TxStatus == 'T' {
				return failure(errors.New("the command has left a transaction open, which is rolled back"))
			}
			result.at = time.Now()
			return result
		}
	}
}

// summary is what pg_cron records of a statement: how many rows it has returned, or else its tag.
func summary(tag string, rows int) string {
	switch {
	case rows < 0:
		return tag
	case rows == 1:
		return "1 row"
	}
	return fmt.Sprint(rows, " rows")
}

// cancel ends the running statement, if there is one.
func (r *run) cancel(server *pgwire.Server) {
	if r.canceled.Store(true); r.conn != nil {
		server.Cancel(r.conn.PID(), r.conn.SecretKey())
	}
}

func (r *run) close() {
	if r.conn != nil {
		closeSession(r.conn)
	}
}
