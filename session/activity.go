package session

import (
	"context"
	"math"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"unicode/utf8"

	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// activity is what a session lets others see of itself, in PostgreSQL's words.
type activity struct {
	mu          sync.Mutex // guards what follows
	state       string
	query       string
	settings    *settings.State // as the client knows them
	xactStart   int64           // 0: none
	queryStart  int64           // 0: none yet
	stateChange int64

	lock   atomic.Pointer[lockWait] // that it waits for, nil if for none
	sleeps atomic.Bool
}

// lockWait is a wait for another client.
type lockWait struct {
	event string // of wait_event, with the type Lock
	began time.Time
}

// queryBytesMax is how much of a statement others see: PostgreSQL's default of
// track_activity_query_size.
const queryBytesMax = 1023

// begins notes that the session runs a statement.
func (s *Session) begins(sql string) {
	s.text = sql
	if len(sql) > queryBytesMax {
		cut := queryBytesMax
		for cut > 0 && !utf8.RuneStart(sql[cut]) {
			cut--
		}
		sql = strings.Clone(sql[:cut]) // the whole may be large, and is not kept for this
	}
	now := s.client.Clock()
	s.client.Busy(now)
	a := &s.activity
	a.mu.Lock()
	defer a.mu.Unlock()
	s.countTime(now)
	a.state, a.query, a.queryStart, a.stateChange = "active", sql, now, now
	if a.xactStart = now; s.client.Tx() != nil {
		a.xactStart = s.client.Tx().Began()
	}
}

// rests notes that the session waits for its client.
func (s *Session) rests() {
	state := "idle"
	switch s.TxStatus() {
	case 'T':
		state = "idle in transaction"
	case 'E':
		state = "idle in transaction (aborted)"
	}
	a := &s.activity
	a.mu.Lock()
	defer a.mu.Unlock()
	a.settings = s.client.Settings()
	if a.state == state {
		return
	}
	now := s.client.Clock()
	s.countTime(now)
	a.state, a.stateChange, a.xactStart = state, now, 0
	if s.client.Tx() != nil {
		a.xactStart = s.client.Tx().Began()
	} else {
		s.handInCounts()
	}
}

// waitsFor notes that the session waits for a lock that another may have, until done is
// called.
func (a *activity) waitsFor(event string) (done func()) {
	a.lock.Store(&lockWait{event, time.Now()})
	return func() { a.lock.Store(nil) }
}

// byPID returns the session with a PID, nil if it is not on this node.
func (m *Manager) byPID(pid int64) *Session {
	m.mu.Lock()
	defer m.mu.Unlock()
	for s := range m.sessions {
		if int64(s.start.PID) == pid {
			return s
		}
	}
	return nil
}

var errTerminated = &pgerr.Error{
	Severity: "FATAL", Code: pgerr.AdminShutdown, Message: "terminating connection due to administrator command",
}

// Signal is what a client sends to another.
type Signal byte

// The signals, as PostgreSQL's processes know them.
const (
	SignalNone      Signal = iota // asks whether there is somebody
	SignalCancel                  // SIGINT: ends the statement
	SignalTerminate               // SIGTERM: ends the session
	SignalReset                   // has no counterpart: sets the counts of the session to zero
)

// Signal gives a signal to the session with a PID. It tells whether that is on this node.
func (m *Manager) Signal(pid int64, signal Signal) bool {
	s := m.byPID(pid)
	switch {
	case s == nil:
		return false
	case signal == SignalTerminate:
		(*host)(s).Terminate(errTerminated)
	case signal == SignalReset:
		s.resetPages()
	case signal == SignalCancel && s.start.Cancel != nil:
		s.start.Cancel()
	}
	return true
}

// callSignal is pg_cancel_backend and pg_terminate_backend.
func (s *functions) callSignal(function string, args []types.Value) (types.Value, error) {
	ctx, pid, signal, timeout := s.client.Running(), args[0].Int64(), SignalCancel, int64(0)
	if function == "pg_terminate_backend" {
		signal, timeout = SignalTerminate, args[1].Int64()
	}
	if timeout < 0 {
		return types.Value{}, pgerr.New(pgerr.NumericValueOutOfRange, `"timeout" must not be negative`)
	}
	if found, err := (*Session)(s).sendSignal(ctx, pid, signal); err != nil {
		return types.Value{}, err
	} else if !found {
		s.warnings = append(s.warnings, warning(pgerr.Warning, "PID %d is not a PostgreSQL backend process", pid))
		return types.BoolValue(false), nil
	}
	if pid == int64(s.start.PID) {
		return types.BoolValue(true), context.Cause(ctx)
	} else if timeout == 0 {
		return types.BoolValue(true), nil
	}
	gone, err := await(ctx, time.Duration(min(timeout, math.MaxInt32))*time.Millisecond, func() bool { return !s.manager.signal(ctx, pid, SignalNone) })
	if err == nil && !gone {
		s.warnings = append(s.warnings,
			warning(pgerr.Warning, "backend with PID %d did not terminate within %d milliseconds", pid, timeout))
	}
	return types.BoolValue(gone), err
}

const (
	// drainLook is how often, while the node stops, sessions are looked for that wait
	// for others.
	drainLook = 50 * time.Millisecond
	// drainWait is how long they may.
	drainWait = 100 * time.Millisecond
)

// EndWaiting ends, until ctx does, the sessions that wait for locks of other clients. It
// is for a node that stops: it could not tell how long they wait.
func (m *Manager) EndWaiting(ctx context.Context) {
	look := time.NewTicker(drainLook)
	defer look.Stop()
	for {
		select {
		case <-look.C:
		case <-ctx.Done():
			return
		}
		m.mu.Lock()
		for s := range m.sessions {
			if w := s.activity.lock.Load(); w != nil && time.Since(w.began) > drainWait {
				(*host)(s).Terminate(errTerminated)
			}
		}
		m.mu.Unlock()
	}
}

// addressValue is an address as a value of inet; NULL where it is none, as for a client
// within the process.
func addressValue(host string) types.Value {
	host, _, _ = strings.Cut(host, "%") // without the zone
	v, err := types.ParseText(types.InetOID, -1, []byte(host), nil)
	if err != nil {
		return types.Value{}
	}
	return v
}

// forgetText lets go of a long statement that has ended.
func (s *Session) forgetText() {
	if len(s.text) > longText {
		s.text = strings.Clone(s.text[:longText])
	}
}
