package session

import (
	"slices"
	"sync/atomic"
	"time"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/settings"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/service/database"
	"polyreme/service/notify"
	"polyreme/session/walsender"
	"polyreme/txn"
)

// Session is the state of one client. It belongs to the goroutine that serves
// the client's connection.
type Session struct {
	manager  *Manager
	db       *database.Database
	datid    uint32      // its OID
	unwatch  func() bool // ends the watch for its end
	start    pgwire.Startup
	began    time.Time
	client   *txn.Client
	input    txn.Input // of the message at hand
	listener *notify.Listener

	// defaults are the settings the session began with, reported what the client was told.
	defaults, reported *settings.State
	levelAsked         uint64   // the version of the schema at which followLevel has looked last
	reserved           []string // prefixes of parameters that LOAD has taken

	statements map[string]*prepared
	portals    map[string]*portal
	cursors    cursors

	text       string    // what the client has sent last; a long one only while it runs
	batchBegan time.Time // timeBatch; zero between statements
	pipelined  bool      // a statement has run since the last Sync, in the transaction of the next one

	calls    calls
	activity activity
	copying  atomic.Pointer[copyProgress] // nil outside of COPY
	tending  atomic.Pointer[tending]      // nil outside of ANALYZE and VACUUM FULL
	counting counting
	dropped  bool            // an answer that was held has been given up
	warnings []*pgerr.Error  // of functions, for the client before the next row
	columns  []pgwire.Column // reused

	replicates     bool     // it is a replication connection
	temporarySlots []string // that it has made
	endExport      func()   // ends the snapshot that its last command has exported; else nil
	sending        atomic.Pointer[walsender.Sender]

	auditNumbers auditNumbers
}

// TxStatus implements pgwire.Session.
func (s *Session) TxStatus() byte {
	switch tx := s.client.Tx(); {
	case tx == nil || !tx.Explicit():
		return 'I'
	case tx.Failed():
		return 'E'
	}
	return 'T'
}

// Fail implements pgwire.Session.
func (s *Session) Fail() { s.client.Fail() }

// Close implements pgwire.Session.
func (s *Session) Close() {
	s.dropPortals()
	s.cursors.closeAll()
	if s.dropTemporarySlots(); s.endExport != nil {
		s.endExport()
	}
	s.client.Close()
	s.countEnd()
	s.manager.forget(s)
	s.unwatch()
	s.db.Release()
	if s.defaults.Is("log_disconnections", "on") {
		s.logger().Info("disconnection", "session time", time.Since(s.began))
	}
}

// host is the session as its transactions see it.
type host Session

var _ txn.Host = (*host)(nil)

// Functions implements txn.Host.
func (h *host) Functions() builtin.Session { return (*functions)(h) }

// Waits implements txn.Host.
func (h *host) Waits(event string) (done func()) { return h.activity.waitsFor(event) }

// Warn implements txn.Host.
func (h *host) Warn(e *pgerr.Error) {
	h.warnings = append(h.warnings, warning(e.Code, "%s", e.Message))
}

// Ended implements txn.Host: portals end with their transaction, and so do cursors, but for
// those WITH HOLD of one that has committed.
func (h *host) Ended(committed bool) {
	s := (*Session)(h)
	s.countTransaction(committed)
	s.calls.objects = nil
	s.dropPortals()
	for name, c := range s.cursors {
		if (!c.hold || !committed && c.open) && !slices.Contains(s.calls.pinned, c) {
			s.cursors.close(name)
		}
		c.open = false
	}
}

// Terminate implements txn.Host.
func (h *host) Terminate(why *pgerr.Error) {
	if h.start.Terminate != nil {
		h.start.Terminate(why)
	}
}

// dropPortals ends the portals of a transaction that is over.
func (s *Session) dropPortals() {
	for name, p := range s.portals {
		p.Close()
		delete(s.portals, name)
	}
}

// report tells the client about the changed settings that it follows, as
// PostgreSQL does before it says that it is ready.
func (s *Session) report(r *pgwire.Reply) {
	if now := s.client.Settings(); s.reported != now {
		r.Encoding = now.Encoding
		now.Reported(s.reported, r.ParameterStatus)
		s.reported = now
	}
}

// notice sends a notice that client_min_messages lets through.
func (s *Session) notice(e *pgerr.Error, r *pgwire.Reply) {
	severity := e.Severity
	if severity == "" {
		severity = "NOTICE"
	}
	if rank, ok := noticeRanks[severity]; ok && rank < s.client.Settings().MessageLevel {
		return
	}
	r.Notice(e)
}

// noticesBefore sends those that planning gave before it failed.
func (s *Session) noticesBefore(err error, r *pgwire.Reply) {
	for _, n := range pgerr.From(err).Notices {
		s.notice(n, r)
	}
}

// noticeRanks orders severities as the values of client_min_messages are.
var noticeRanks = map[string]int{"DEBUG": 4, "LOG": 5, "NOTICE": 6, "WARNING": 7}

// warn tells the client what functions of the last row had to say.
func (s *Session) warn(r *pgwire.Reply) {
	for _, e := range s.warnings {
		s.notice(e, r)
	}
	s.warnings = s.warnings[:0]
}
