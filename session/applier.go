package session

import (
	"bytes"
	"context"
	"math/rand/v2"
	"strconv"

	"github.com/jackc/pgx/v5/pgproto3"

	"polyreme/logical/publisher"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/plpgsql"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/service/subscription"
	"polyreme/txn"
)

// applier is the session of a subscription's worker. It implements subscription.Session by the messages that a client would send.
type applier struct {
	session  *Session
	reply    *pgwire.Reply
	prepared map[string]string // the names of statements, by their texts
	bind     pgproto3.Bind     // reused
}

// applierSettings keep the settings of the database and of the role from changing what a worker does. As in PostgreSQL, only triggers that are
// enabled for replicas fire, foreign keys are not checked, and no schema of a user is searched.
var applierSettings = map[string]string{
	"session_replication_role": "replica", "search_path": "", "role": "none", "client_encoding": "UTF8", "standard_conforming_strings": "on",
	"default_transaction_isolation": "read committed", "default_transaction_read_only": "off", "polyreme.read_consistency": "linearizable",
	"statement_timeout": "0", "lock_timeout": "0", "transaction_timeout": "0", "intervalstyle": "postgres", "xmloption": "content", "array_nulls": "on",
	"log_statement": "none", "row_security": "off",
}

// applierStatementsMax bounds the prepared statements of a worker.
const applierStatementsMax = 4096

// openApplier is subscription.Config.Open.
func (m *Manager) openApplier(ctx context.Context, database string, role *catalog.Role, end func(error)) (subscription.Session, error) {
	a := &applier{reply: pgwire.Unattended(), prepared: map[string]string{}}
	s, err := m.openSession(ctx, pgwire.Startup{
		User: role.Name, Role: role.OID, Database: database, Parameters: applierSettings, PID: 1 + rand.Uint32N(1<<31-1),
		Wake: func() {}, Terminate: func(why *pgerr.Error) { end(why) },
	}, a.reply)
	if err != nil {
		return nil, err
	}
	a.session = s
	a.session.defaults = a.session.defaults.Applying()
	a.session.client.Use(a.session.defaults, a.session.defaults)
	a.session.client.LockAsOneStatement() // One statement of the publisher comes as a statement for each row.
	a.session.rests()
	return &tableOwnerApplier{applier: a}, nil
}

func (a *applier) PID() uint32 { return a.session.start.PID }

func (a *applier) Close() { a.session.Close() }

func (a *applier) Rollback() { a.session.client.Rollback() }

func (a *applier) begin() {
	if a.reply.Forget(); a.session.client.Tx() == nil {
		a.session.client.Begin(txn.Explicit)
	}
}

func (a *applier) Change(ctx context.Context, sql string, params []publisher.Datum) (err error) {
	a.begin()
	b := &a.bind
	if b.PreparedStatement, err = a.prepare(ctx, sql); err != nil {
		return err
	}
	b.Parameters, b.ParameterFormatCodes = b.Parameters[:0], b.ParameterFormatCodes[:0]
	size := 0
	for _, d := range params {
		format := int16(pgwire.FormatText)
		if d.Form == publisher.Binary {
			format = pgwire.FormatBinary
		}
		b.Parameters, b.ParameterFormatCodes, size = append(b.Parameters, d.Bytes), append(b.ParameterFormatCodes, format), size+len(d.Bytes)
	}
	for i := 0; pgwire.Lasts(size) && i < len(params); i++ { // The session does not copy long parameters.
		b.Parameters[i] = bytes.Clone(b.Parameters[i])
	}
	if err := a.session.Bind(ctx, b, a.reply); err != nil {
		return err
	}
	return a.session.Execute(ctx, "", 0, false, a.reply)
}

// prepare returns the name of a prepared statement with a text.
func (a *applier) prepare(ctx context.Context, sql string) (string, error) {
	if name, known := a.prepared[sql]; known {
		return name, nil
	}
	if len(a.prepared) >= applierStatementsMax {
		a.Forget()
	}
	name := "change " + strconv.Itoa(len(a.prepared))
	err := a.session.Parse(ctx, name, sql, nil, a.reply)
	if err == nil {
		a.prepared[sql] = name
	}
	return name, err
}

func (a *applier) Forget() {
	clear(a.prepared)
	clear(a.session.statements)
}

func (a *applier) Copy(ctx context.Context, sql string, data []byte) error {
	a.begin()
	a.reply.Supply(data)
	defer a.reply.Supply(nil)
	return a.session.Query(ctx, sql, a.reply)
}

func (a *applier) Commit(ctx context.Context, move raftlog.Origin) error {
	s := a.session
	defer s.rests()
	defer s.client.Idle()
	if tx := s.client.Tx(); tx == nil || !tx.HasWritten() {
		s.client.Rollback()
		return s.db.AlterOrigin(ctx, move)
	}
	s.client.SetOrigin(&move)
	defer s.client.SetOrigin(nil)
	return s.client.CommitImplicit(ctx)
}

func (a *applier) Alter(ctx context.Context, sql string) error {
	defer a.session.rests()
	return a.session.Query(ctx, sql, a.reply)
}

// skipsTrigger tells whether a trigger is left out because it is for the statement by which a worker applies one row. PostgreSQL's worker runs
// no such statements. TRUNCATE and the first copy do fire theirs.
func (s *Session) skipsTrigger(t *plpgsql.Trigger) bool {
	return s.client.Settings().Applies && s.calls.triggers == 0 && t.Level == "STATEMENT" && t.Operation != "TRUNCATE" && s.copying.Load() == nil
}
