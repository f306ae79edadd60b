package node

import (
	"context"
	"encoding/json"
	"errors"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"polyreme/console"
	"polyreme/pgsql/catalog"
	"polyreme/pgwire"
)

// withConsole has the console serve its paths. It lets people in by itself.
func (n *Node) withConsole(others http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !console.Serves(r) {
			others.ServeHTTP(w, r)
			return
		}
		if n.console.LoggedIn(r) {
			grantRank(r, guest)
		}
		n.console.ServeHTTP(w, r)
	})
}

// forOwnSite refuses what another site has a browser ask. That may also come under a name of that site which resolves
// to this node. With TLS the certificate prevents it.
func (n *Node) forOwnSite(next http.Handler) http.Handler {
	names := slices.Concat(n.hosts(), n.config.Hosts, []string{hostOf(n.config.HTTPAddr), hostOf(n.config.AdvertisePeer)})
	return http.NewCrossOriginProtection().Handler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		host, _, err := net.SplitHostPort(r.Host)
		if err != nil {
			host = strings.Trim(r.Host, "[]")
		}
		known := r.TLS != nil || net.ParseIP(host) != nil || slices.ContainsFunc(names, func(name string) bool { return strings.EqualFold(name, host) })
		browser := r.Header.Get("Origin") != "" || strings.HasPrefix(r.UserAgent(), "Mozilla/") || console.Serves(r)
		switch site := r.Header.Get("Sec-Fetch-Site"); {
		case browser && !known:
			fail(w, http.StatusForbidden, errors.New("this node does not know that name as its own: use its address, or give it the name with --tls-host"))
		case strings.HasSuffix(site, "-site") && r.URL.Path != "/": // a link may lead to the console
			fail(w, http.StatusForbidden, errors.New("this node takes no requests from the pages of other sites"))
		default:
			next.ServeHTTP(w, r)
		}
	}))
}

// consoleNode is console.Node.
type consoleNode struct{ *Node }

func (n consoleNode) Serve(c *pgwire.Relayed)          { n.sql.ServeRelayed(c) }
func (n consoleNode) Cancel(pid uint32, secret []byte) { n.sql.Cancel(pid, secret) }

// MayMonitor is the rule of /status.
func (n consoleNode) MayMonitor(ctx context.Context, user string) bool {
	if n.keeper == nil || n.config.Witness {
		return n.keeper == nil
	}
	cat, err := n.sessions.First.Catalogs.Newest(ctx)
	if err != nil {
		return false
	}
	role := cat.Role(user)
	return role != nil && cat.ActsAs(role.OID, catalog.MonitorRole)
}

// overview is the first page.
type overview struct {
	Status
	past
	Findings []Finding         `json:"findings"`
	Reports  map[string]report `json:"reports"` // by the ids of the nodes that answer
}

// report is what a node tells the console of another.
type report struct {
	DiskFree    int64    `json:"disk_free"`
	DiskTotal   int64    `json:"disk_total"`
	Connections int      `json:"connections"`
	PIDs        []uint32 `json:"pids"` // of these connections
	Points      []Point  `json:"points"`
}

func (n *Node) report(seconds int64) report {
	disk := n.disk()
	return report{disk.Free, disk.Total, n.sql.Connections(), n.sql.PIDs(), n.history.pointsOf(n.identity.ID, seconds)}
}

func (n *Node) serveReport(_ context.Context, payload []byte) ([]byte, error) {
	seconds, err := strconv.ParseInt(string(payload), 10, 32)
	if err != nil {
		return nil, err
	}
	return json.Marshal(n.report(seconds))
}

const reportLimit = time.Second

func (n consoleNode) Overview(ctx context.Context, seconds int64) ([]byte, error) {
	o := overview{Status: n.statusNow(ctx), past: n.history.last(seconds)}
	o.Findings, o.Reports = bannersOf(o.Status, n.access()), n.reportsOfOthers(ctx, o.Status, func(string) int64 { return 0 })
	o.Reports[n.identity.ID] = n.report(0)
	return json.Marshal(o)
}

// reportsOfOthers asks the other nodes that answer for their reports, each with the points of some seconds. It returns them by their ids.
func (n *Node) reportsOfOthers(ctx context.Context, s Status, seconds func(id string) int64) map[string]report {
	ctx, done := context.WithTimeout(ctx, reportLimit)
	defer done()
	reports := map[string]report{}
	var turn sync.Mutex
	var calls sync.WaitGroup
	for _, other := range s.Nodes {
		if other.Error != "" || other.ID == n.identity.ID {
			continue
		}
		calls.Go(func() {
			var r report
			if reply, err := n.cluster.Call(ctx, other.ID, reportMethod, strconv.AppendInt(nil, seconds(other.ID), 10)); err == nil && json.Unmarshal(reply, &r) == nil {
				turn.Lock()
				defer turn.Unlock()
				reports[other.ID] = r
			}
		})
	}
	calls.Wait()
	return reports
}
