package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/pprof"
	"path/filepath"
	"strconv"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus/promhttp"

	"polyreme/cluster"
	"polyreme/cluster/trust"
	"polyreme/pgwire/pgerr"
	"polyreme/service/archiver"
)

const (
	adminLimit       = 60 * time.Second
	adminBytesMax    = 1 << 16
	contentTypeJSON  = "application/json"
	contentTypePlain = "text/plain; charset=utf-8"
)

// handler serves the administration port, but for the console.
//
//	GET  /healthz                      the process runs
//	GET  /ca.crt                       the certificates by which clients know the cluster
//	GET  /readyz[?sync]                a leader is known (and the node has caught up)
//	GET  /status                       the cluster, as JSON
//	GET  /doctor                       findings about the node and its cluster, as JSON
//	GET  /metrics                      Prometheus
//	GET  /debug/pprof/                 profiles
//	POST /cluster/join                 {"to": [PEER_ADDR]}: an empty node joins a cluster
//	POST /cluster/leave                {"node": ID|NAME}
//	POST /cluster/transfer-leader      {"node": ID|NAME}
//	POST /cluster/unpin-leader         the leader may follow the writers again
//	POST /cluster/demote[?undo]        stops all writes for a standby (demote.go)
//	POST /backup/pages                 all databases (backup.go)
//	POST /backup/archived              answers when the archive has all that was acknowledged
//	POST /backup/restore-database      a DatabaseRequest (archive.go)
func (n *Node) handler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /healthz", n.healthz)
	if n.keeper != nil {
		mux.HandleFunc("GET /ca.crt", func(w http.ResponseWriter, r *http.Request) {
			http.ServeFile(w, r, filepath.Join(n.config.DataDir, trust.PublicFile))
		})
	}
	mux.HandleFunc("GET /readyz", n.readyz)
	mux.HandleFunc("GET /status", n.status)
	mux.HandleFunc("GET /doctor", func(w http.ResponseWriter, r *http.Request) { writeJSON(w, http.StatusOK, n.examine(r.Context())) })
	mux.Handle("GET /metrics", promhttp.HandlerFor(n.metrics.registry, promhttp.HandlerOpts{}))
	mux.HandleFunc("POST /cluster/join", n.postJoin)
	mux.HandleFunc("POST /cluster/rotate-ca", n.postRotate)
	mux.HandleFunc("POST /cluster/leave", n.postLeave)
	mux.HandleFunc("POST /cluster/transfer-leader", n.postTransfer)
	mux.HandleFunc("POST /cluster/unpin-leader", n.postUnpin)
	if n.config.Witness {
		mux.HandleFunc("POST /backup/", func(w http.ResponseWriter, _ *http.Request) { fail(w, http.StatusConflict, errWitness) })
	} else {
		mux.HandleFunc("POST /cluster/demote", n.postDemote)
		mux.HandleFunc("POST /backup/pages", n.long(n.sendPages))
		mux.HandleFunc("POST /backup/archived", n.postArchived)
		mux.HandleFunc("POST /backup/restore-database", n.long(n.restoreDatabase))
	}
	mux.HandleFunc("GET /debug/pprof/", pprof.Index)
	mux.HandleFunc("GET /debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("GET /debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("GET /debug/pprof/trace", pprof.Trace)
	return mux
}

func (n *Node) healthz(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", contentTypePlain)
	if err := n.fault(); err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	w.Write([]byte("ok\n"))
}

// readyz answers 200 when the node is ready. With ?sync it waits longer for that, and for an upgrade that is under way.
// With ?leader only the leader is ready.
func (n *Node) readyz(w http.ResponseWriter, r *http.Request) {
	if r.URL.Query().Has("leader") && !n.cluster.IsLeader() {
		http.Error(w, "not ready: this node does not lead", http.StatusServiceUnavailable)
		return
	}
	limit := readyLimit
	sync := r.URL.Query().Has("sync")
	if sync {
		limit = syncLimit
	}
	ctx, done := context.WithTimeout(r.Context(), limit)
	defer done()
	if err := n.awaitReady(ctx, sync); err != nil {
		http.Error(w, "not ready: "+err.Error(), http.StatusServiceUnavailable)
		return
	}
	w.Header().Set("Content-Type", contentTypePlain)
	w.Write([]byte("ready\n"))
}

// Status is the answer to GET /status.
type Status struct {
	cluster.Status
	Archive archiver.Status `json:"archive,omitzero"`
	Standby *StandbyStatus  `json:"standby,omitempty"` // is all that a standby says
}

func (n *Node) status(w http.ResponseWriter, r *http.Request) {
	writeJSON(w, http.StatusOK, n.statusNow(r.Context()))
}

func (n *Node) statusNow(ctx context.Context) Status {
	s := Status{Status: n.cluster.Status(ctx)}
	if n.archiver != nil {
		s.Archive = n.archiver.Status()
	}
	return s
}

// memberRequest is the body of the requests about members.
type memberRequest struct {
	To   []string `json:"to"`
	Node string   `json:"node"`
}

func readRequest(w http.ResponseWriter, r *http.Request) (memberRequest, bool) {
	var m memberRequest
	err := json.NewDecoder(http.MaxBytesReader(w, r.Body, adminBytesMax)).Decode(&m)
	if err != nil {
		fail(w, http.StatusBadRequest, errors.New("request body is not the expected JSON: "+err.Error()))
		return m, false
	}
	return m, true
}

func (n *Node) postJoin(w http.ResponseWriter, r *http.Request) {
	m, ok := readRequest(w, r)
	if !ok {
		return
	}
	if err := n.mayJoin(r.Context(), m.To); err != nil {
		fail(w, http.StatusConflict, err)
		return
	}
	writeJSON(w, http.StatusAccepted, map[string]string{"result": "the node drops its empty database and joins"})
	http.NewResponseController(w).Flush() // the server is closed next
	select {
	case n.end.rejoin <- m.To:
	default:
	}
}

// mayJoin tells why this node cannot drop its state and join another cluster.
func (n *Node) mayJoin(ctx context.Context, to []string) error {
	if len(to) == 0 {
		return errors.New("no address to join: give one with --to PEER_ADDR")
	}
	for _, addr := range to {
		if err := CheckAddress("--to", addr); err != nil {
			return err
		}
	}
	if n.config.Witness {
		return fmt.Errorf("%w: start a new one with --join instead", errWitness)
	}
	if n.keeper != nil {
		return errors.New("this node has a CA of its own: start a new one with --join and --token instead")
	}
	if len(n.cluster.Servers()) > 1 {
		return errors.New("this node is already a member of a cluster of several nodes: let it leave first")
	}
	reader, err := n.store.First().Reader(ctx)
	if err != nil {
		return err
	}
	defer reader.Release()
	if reader.Schema > 0 {
		objects, err := reader.Conn.QueryInt64("SELECT count(*) FROM (SELECT oid FROM pg_class UNION SELECT oid FROM pg_database UNION SELECT oid FROM pg_authid) WHERE oid >= 16384")
		if err != nil {
			return err
		}
		if objects > 0 {
			return errors.New("this node is not empty: its data would be lost. Start a new node with an empty directory and --join instead")
		}
	}
	_, err = n.probe(to)
	return err
}

func (n *Node) postLeave(w http.ResponseWriter, r *http.Request) {
	m, ok := readRequest(w, r)
	if !ok {
		return
	}
	ctx, done := context.WithTimeout(r.Context(), adminLimit)
	defer done()
	if err := n.cluster.Leave(ctx, m.Node); err != nil {
		fail(w, http.StatusConflict, err)
		return
	}
	writeJSON(w, http.StatusOK, map[string]string{"result": "left"})
}

func (n *Node) postTransfer(w http.ResponseWriter, r *http.Request) {
	m, ok := readRequest(w, r)
	if !ok {
		return
	}
	ctx, done := context.WithTimeout(r.Context(), adminLimit)
	defer done()
	if err := n.cluster.TransferLeadership(ctx, m.Node); err != nil {
		fail(w, http.StatusConflict, err)
		return
	}
	writeJSON(w, http.StatusOK, map[string]string{"result": "transferred"})
}

func (n *Node) postUnpin(w http.ResponseWriter, r *http.Request) {
	if err := n.cluster.UnpinLeader(r.Context()); err != nil {
		fail(w, http.StatusConflict, err)
		return
	}
	writeJSON(w, http.StatusOK, map[string]string{"result": "unpinned"})
}

func fail(w http.ResponseWriter, code int, err error) {
	var e *pgerr.Error
	message := map[string]string{"error": err.Error()}
	if errors.As(err, &e) {
		message["error"], message["hint"] = e.Message, e.Hint
	}
	writeJSON(w, code, message)
}

func writeJSON(w http.ResponseWriter, code int, v any) {
	body, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	// With its length the answer is whole although the server may close next.
	w.Header().Set("Content-Type", contentTypeJSON)
	w.Header().Set("Content-Length", strconv.Itoa(len(body)+1))
	w.WriteHeader(code)
	w.Write(append(body, '\n'))
}

// serveNotReady answers on the HTTP port that the process is sound, and why it is not ready, until stop is called.
func serveNotReady(listener net.Listener, why string) (stop func()) {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, "ok") })
	mux.HandleFunc("/", func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "not ready: "+why, http.StatusServiceUnavailable)
	})
	server := newHTTPServer(mux, slog.New(slog.DiscardHandler))
	var serving sync.WaitGroup
	serving.Go(func() { server.Serve(listener) })
	return func() {
		server.Close()
		serving.Wait()
	}
}
