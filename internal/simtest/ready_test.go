package simtest

import (
	"context"
	"io"
	"net"
	"net/http"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"polyreme/raftlog"
)

// status returns the status code with which a member answers a request over HTTP.
func (c *cluster) status(m *member, path string) int {
	c.t.Helper()
	response := c.get(m, path)
	response.Body.Close()
	return response.StatusCode
}

// get asks a member over HTTP. The caller closes the body.
func (c *cluster) get(m *member, path string) *http.Response {
	c.t.Helper()
	host := c.net.Host(clientHost)
	client := http.Client{Transport: &http.Transport{
		DisableKeepAlives: true,
		DialContext:       func(ctx context.Context, _, addr string) (net.Conn, error) { return host.Dial(ctx, addr) },
	}}
	response, err := client.Get("http://" + net.JoinHostPort(m.name, strconv.Itoa(httpPort)) + path)
	if err != nil {
		c.t.Fatal(err)
	}
	return response
}

// TestReadyOnlyWhenCaughtUp: a node that hears the leader, but has yet to apply what was acknowledged, is not ready.
// One that returns after a long time is ready at once.
func TestReadyOnlyWhenCaughtUp(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) { makeTemplate(t, dir) })
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, dir, nodes)
		defer c.close()
		c.repair()
		behind := c.members[2]
		expect := func(when, path string, want int) {
			t.Helper()
			if got := c.status(behind, path); got != want {
				t.Errorf("%s, %s answers %d, want %d", when, path, got, want)
			}
		}
		leaveAndReturn := func(slow time.Duration) {
			c.crash(behind)
			for range 20 {
				if err := c.exec(c.members[0], "UPDATE counted SET n = n + 1"); err != nil {
					t.Fatal(err)
				}
				time.Sleep(time.Second)
			}
			behind.slow.Store(int64(slow))
			c.start(behind)
		}

		leaveAndReturn(0)
		expect("after its return", "/readyz", http.StatusOK)
		if got, want := behind.run.Store().AppliedIndex(), c.members[0].run.Store().AppliedIndex(); got < want {
			t.Errorf("the node is ready with entry %d of %d", got, want)
		}

		leaveAndReturn(20 * time.Second)
		time.Sleep(5 * time.Second)
		expect("while it applies", "/readyz", http.StatusServiceUnavailable)
		expect("while it applies", "/healthz", http.StatusOK)
		behind.slow.Store(0)
		expect("while it applies", "/readyz?sync", http.StatusOK)
		expect("when it has caught up", "/readyz", http.StatusOK)
	})
}

// TestReadyAfterUpgrade: when the last node of a rolling upgrade is ready, the new format is in force.
func TestReadyAfterUpgrade(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, dir, nodes)
		defer c.close()
		last := c.members[nodes-1]
		for _, m := range c.members {
			m.knows = raftlog.LastReleased
		}
		c.startVoters()
		for _, m := range c.members {
			c.crash(m)
			m.knows = raftlog.LastReleased + 1
			c.start(m)
			if got := c.status(m, "/readyz?sync"); got != http.StatusOK {
				t.Errorf("%s answers %d", m.name, got)
			}
		}
		if got := last.run.Store().Version(); got != last.knows {
			t.Errorf("the last node is ready with format %d", got)
		}
	})
}

// TestHistoryOutlivesNodes: after a crash a node still has the figures of another that is gone, and knows when that went.
func TestHistoryOutlivesNodes(t *testing.T) {
	withArchive(t, nodes, 0, "", func(a *archived) {
		time.Sleep(time.Minute)
		a.crash(a.members[2])
		time.Sleep(2 * time.Minute)
		a.crash(a.members[0])
		a.start(a.members[0])
		time.Sleep(time.Second)
		page := a.text(a.members[0], http.MethodPost, "/console/cluster")
		a.expectIn("the first page", page, "n2 has stopped answering")
		answer := a.ask(a.members[0], http.MethodPost, "/console/cluster", map[string]int{"seconds": 600})
		defer answer.Close()
		a.expectIn("the first page", string(must(io.ReadAll(answer))), `"name":"n2","points":[{`)
	})
}
