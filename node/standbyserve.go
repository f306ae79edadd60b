package node

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"polyreme/cluster"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/service/database"
	"polyreme/session"
)

// serve starts the SQL and HTTP servers of a standby.
func (s *standby) serve() {
	clusterID := func() string { return s.identity.Cluster }
	s.gate.Secret = clusterID
	s.sessions = session.NewManager(session.Config{
		Databases: database.Open(database.Config{
			Cluster: alone{s, map[uint8]cluster.Handler{}}, Machine: s.store, Logger: s.log, Name: s.name(), Disk: s.disk, ClusterID: clusterID,
			ReadOnly: func() bool { return true },
		}),
		Gate: s.gate, Release: Version, Replayed: func() time.Time { return s.status.Load().Reached.Time },
		Dial: func(context.Context, string) (net.Conn, error) { return nil, errStandby },
	})
	config := pgwire.Config{Sessions: s.sessions, Admit: s.sessions.Admit, Fault: s.store.Fault, Logger: s.log, ConnectionsMax: s.clients, StrangersMax: strangersMax, Memory: s.config.Memory}
	if s.keeper != nil {
		config.TLS = s.clientTLS
	}
	s.sql, s.http = pgwire.NewServer(config), newHTTPServer(s.forOwnSite(s.guarded(s.handler())), s.log)
	s.serves.Store(true)
	for _, l := range []net.Listener{s.ports.sql, s.ports.socket} {
		if l != nil {
			s.running.Go(func() { s.sql.Serve(l) }) // It returns only when the listener is closed.
		}
	}
	s.running.Go(func() { s.http.Serve(s.ports.http) })
	ctx, stop := context.WithCancel(context.Background())
	s.stopWork = stop
	s.running.Go(func() { s.reloadOnRequest(ctx) })
	s.log.Info("standby started", "archive", s.config.StandbyOf, "sql", s.ports.sql.Addr().String(), "http", s.ports.http.Addr().String(), "release", Version)
}

// handler serves the paths of the HTTP port that a standby has.
func (s *standby) handler() http.Handler {
	registry := prometheus.NewRegistry()
	registry.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	for _, g := range []struct {
		name, help string
		of         func(*StandbyStatus) float64
	}{
		{"lag_seconds", "For how long the standby may have been behind its archive.", func(s *StandbyStatus) float64 { return s.Lag().Seconds() }},
		{"replayed_timestamp_seconds", "The time of the last entry that it has applied.", func(s *StandbyStatus) float64 { return timestamp(s.Reached.Time) }},
		{"failing", "1 while it cannot follow its archive.", func(s *StandbyStatus) float64 { return number(s.Error != "") }},
	} {
		registry.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "polyreme_standby_" + g.name, Help: g.help}, func() float64 { return g.of(s.status.Load()) }))
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, "ok") })
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, "ready") })
	mux.HandleFunc("GET /status", func(w http.ResponseWriter, _ *http.Request) {
		writeJSON(w, http.StatusOK, Status{Status: cluster.Status{Node: s.identity.ID}, Standby: s.status.Load()})
	})
	mux.Handle("GET /metrics", promhttp.HandlerFor(registry, promhttp.HandlerOpts{}))
	mux.HandleFunc("/", func(w http.ResponseWriter, _ *http.Request) {
		fail(w, http.StatusConflict, errors.New("this node is a standby, and has only /status, /metrics, /readyz and /healthz"))
	})
	return mux
}

// alone is database.Cluster for a standby. The node serves its own locks, and takes no entry.
type alone struct {
	standby  *standby
	handlers map[uint8]cluster.Handler // are all registered before the first call
}

var errStandby = pgerr.New(pgerr.ReadOnlySQLTransaction, "this node is a standby, and takes no writes").WithHint("Connect to the cluster that it follows.")

func (alone) Propose(context.Context, *raftlog.Entry) (raftlog.Result, raftlog.Index, error) {
	return refuseEntry(errStandby)
}

func (alone) ProposeWithin(context.Context, *raftlog.Entry, time.Duration) (raftlog.Result, raftlog.Index, error) {
	return refuseEntry(errStandby)
}

func (a alone) ReadIndex(context.Context) (raftlog.Index, error) {
	return a.standby.store.AppliedIndex(), nil
}

func (a alone) ReadIndexByLease(ctx context.Context, _ raftlog.Interest) (raftlog.Index, error) {
	return a.ReadIndex(ctx)
}

func (a alone) ReadIndexWithin(ctx context.Context, stale time.Duration) (raftlog.Index, error) {
	if lag := a.standby.status.Load().Lag(); lag > stale {
		return 0, pgerr.New(pgerr.CannotConnectNow, "this standby is %v behind its archive", lag.Round(time.Second)).WithHint("Raise polyreme.max_staleness, or read elsewhere.")
	}
	return a.ReadIndex(ctx)
}

func (alone) KnowsCommitted(raftlog.Index) bool { return true }

func (a alone) WaitApplied(ctx context.Context, index raftlog.Index) error {
	return a.standby.store.WaitApplied(ctx, index)
}

func (a alone) ID() string                { return a.standby.identity.ID }
func (a alone) Leader() (id, addr string) { return a.ID(), "" }
func (alone) IsLeader() bool              { return true }
func (a alone) Members() []string         { return []string{a.ID()} }
func (alone) PushCommit()                 {}
func (alone) PushCommitIfIdle()           {}

func (a alone) Leadership() (id string, term raftlog.Term, lasts context.Context) {
	return a.ID(), 1, context.Background()
}

func (a alone) Handle(method uint8, h cluster.Handler) { a.handlers[method] = h }
func (alone) HandleNow(uint8, cluster.NowHandler)      {}

func (a alone) Call(ctx context.Context, id string, method uint8, payload []byte) ([]byte, error) {
	if id != a.ID() {
		return nil, fmt.Errorf("node %s is out of a standby's reach", id)
	}
	return a.handlers[method](ctx, payload)
}
