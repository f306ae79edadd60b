package session

import (
	"context"
	"crypto/tls"
	"encoding/binary"
	"encoding/json"
	"math"
	"net"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/session/walsender"
	"polyreme/txn"
)

// Methods of the peer port.
const (
	signalMethod   = 201 // a Signal and a PID (uint32, big endian); the answer is a 1 where the session is there
	backendsMethod = 202 // the answer is []backend, as JSON
)

// backend is a session as those of all nodes see it.
type backend struct {
	PID, Role, Database uint32
	Remote              string
	Texts               map[string]string // columns of pg_stat_get_activity()
	Numbers             map[string]int64
	Reads, Hits, Reset  int64               `json:",omitempty"` // of pg_stat_get_backend_io()
	Held, Made          int64               `json:",omitempty"` // of its memory.Account
	Building            *txn.BuildProgress  `json:",omitempty"`
	Copying             *copyProgress       `json:",omitempty"`
	Tending             *tending            `json:",omitempty"`
	Sending             *walsender.Progress `json:",omitempty"`
}

func (m *Manager) backendsHere() (all []backend) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for s := range m.sessions {
		all = append(all, s.backend())
	}
	return all
}

// backends returns the sessions of all nodes that answer.
func (m *Manager) backends(ctx context.Context) []backend {
	all := m.backendsHere()
	m.AskOthers(ctx, backendsMethod, nil, func(reply []byte) bool {
		var more []backend
		if json.Unmarshal(reply, &more) == nil {
			all = append(all, more...)
		}
		return false
	})
	return all
}

// backend describes the session. Any goroutine may call it.
func (s *Session) backend() backend {
	a := &s.activity
	a.mu.Lock()
	defer a.mu.Unlock()
	application, _ := a.settings.Get("application_name")
	b := backend{
		PID: s.start.PID, Role: s.start.Role, Database: s.datid, Remote: s.start.RemoteAddr, Building: s.client.Building(), Copying: s.copying.Load(),
		Tending: s.tending.Load(),
		Texts:   map[string]string{"application_name": application, "state": a.state, "query": withoutConnection(a.query), "backend_type": "client backend"},
		Numbers: map[string]int64{"backend_start": raftlog.Microseconds(s.began), "xact_start": a.xactStart, "query_start": a.queryStart, "state_change": a.stateChange},
	}
	b.Reads, b.Hits, b.Reset = s.counting.pages.reads.Load(), s.counting.pages.hits.Load(), s.counting.pagesReset.Load()
	b.Held, b.Made = s.start.Memory.Use()
	b.Numbers["backend_xid"] = int64(uint32(s.client.Xact()))
	if s.replicates {
		b.Texts["backend_type"] = "walsender"
	} else if a.settings.Applies {
		b.Texts["backend_type"] = "logical replication worker"
	}
	if sender := s.sending.Load(); sender != nil {
		b.Sending = new(sender.Progress())
	}
	switch w := a.lock.Load(); {
	case w != nil:
		b.Texts["wait_event_type"], b.Texts["wait_event"] = "Lock", w.event
	case a.state != "active":
		b.Texts["wait_event_type"], b.Texts["wait_event"] = "Client", "ClientRead"
	case s.client.Proposing():
		b.Texts["wait_event_type"], b.Texts["wait_event"] = "IPC", "SyncRep"
	case a.sleeps.Load():
		b.Texts["wait_event_type"], b.Texts["wait_event"] = "Timeout", "PgSleep"
	}
	if t := s.start.TLS; t != nil {
		b.Texts["sslversion"], b.Texts["sslcipher"] = strings.Replace(tls.VersionName(t.Version), " ", "v", 1), tls.CipherSuiteName(t.CipherSuite)
		if b.Numbers["sslbits"] = 256; strings.Contains(b.Texts["sslcipher"], "_128_") {
			b.Numbers["sslbits"] = 128
		}
		if len(t.PeerCertificates) > 0 {
			c := t.PeerCertificates[0]
			b.Texts["ssl_client_dn"], b.Texts["ssl_issuer_dn"] = "/"+c.Subject.String(), "/"+c.Issuer.String()
			b.Texts["ssl_client_serial"] = c.SerialNumber.String() // which is the stored form of a numeric
		}
	}
	return b
}

// listActivity makes the rows of pg_stat_get_activity(). What others do is not for everybody.
func (f *functions) listActivity(args []types.Value) (rows []builtin.Row) {
	cat, me := (*Session)(f).authority()
	for _, b := range f.manager.backends(f.client.Running()) {
		if !args[0].IsNull() && args[0].Int64() != int64(b.PID) {
			continue
		}
		row := builtin.Row{
			"datid": types.IntValue(int64(b.Database)), "pid": types.IntValue(int64(b.PID)), "usesysid": types.IntValue(int64(b.Role)),
			"application_name": types.TextValue(b.Texts["application_name"]), "query": types.TextValue("<insufficient privilege>"),
		}
		if rows = append(rows, row); cat.ActsAs(me, b.Role) || cat.ActsAs(me, catalog.ReadAllStatsRole) {
			b.show(row)
		}
	}
	return rows
}

func (b *backend) show(row builtin.Row) {
	row["ssl"], row["gss_auth"], row["gss_enc"] = types.BoolValue(b.Texts["sslversion"] != ""), types.BoolValue(false), types.BoolValue(false)
	b.showClient(row)
	for column, text := range b.Texts {
		row[column] = types.TextValue(text)
	}
	for column, n := range b.Numbers {
		if n != 0 || column == "backend_start" {
			row[column] = types.IntValue(n)
		}
	}
}

func (b *backend) showClient(row builtin.Row) {
	if host, port, err := net.SplitHostPort(b.Remote); err == nil {
		n, _ := strconv.Atoi(port)
		row["client_addr"], row["client_port"] = addressValue(host), types.IntValue(int64(n))
	} else if b.Remote == pgwire.Local {
		row["client_port"] = types.IntValue(-1)
	}
}

// signal gives a signal to a session of any node, and tells whether there is one.
func (m *Manager) signal(ctx context.Context, pid int64, signal Signal) bool {
	found := m.Signal(pid, signal)
	if !found && pid > 0 && pid <= math.MaxInt32 {
		m.AskOthers(ctx, signalMethod, binary.BigEndian.AppendUint32([]byte{byte(signal)}, uint32(pid)), func(reply []byte) bool {
			found = found || string(reply) == "\x01"
			return found
		})
	}
	return found
}

func (m *Manager) answerSignal(_ context.Context, payload []byte) ([]byte, error) {
	if len(payload) == 5 && m.Signal(int64(binary.BigEndian.Uint32(payload[1:])), Signal(payload[0])) {
		return []byte{1}, nil
	}
	return []byte{0}, nil
}

// sendSignal is signal, if the session's role may.
func (s *Session) sendSignal(ctx context.Context, pid int64, signal Signal) (found bool, err error) {
	if cat, me := s.authority(); !cat.Attributes(me).Superuser {
		all, words := s.manager.backends(ctx), map[Signal][3]string{SignalCancel: {"cancel", "query", "canceled"}, SignalTerminate: {"terminate", "process", "terminated"}}[signal]
		switch at := slices.IndexFunc(all, func(b backend) bool { return int64(b.PID) == pid }); {
		case at < 0:
			return false, nil
		case cat.Attributes(all[at].Role).Superuser:
			return true, pgerr.New(pgerr.InsufficientPrivilege, "must be a superuser to %s superuser %s", words[0], words[1])
		case !cat.ActsAs(me, all[at].Role) && !cat.ActsAs(me, catalog.SignalBackendRole):
			return true, pgerr.New(pgerr.InsufficientPrivilege, "must be a member of the role whose %s is being %s or member of pg_signal_backend", words[1], words[2])
		}
	}
	return s.manager.signal(ctx, pid, signal), nil
}
