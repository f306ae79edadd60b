package cluster

import (
	"bytes"
	"context"
	"log/slog"
	"net"
	"strings"
	"testing"

	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
)

// TestGreetingRefusesRelease: whichever side calls, both refuse a node that does not know the format in
// force, and each says so once.
func TestGreetingRefusesRelease(t *testing.T) {
	for _, c := range []struct {
		name       string
		inForce    raftlog.Version
		olderCalls bool
	}{{"during the upgrade", 7, true}, {"the older calls", 8, true}, {"the newer calls", 8, false}} {
		t.Run(c.name, func(t *testing.T) {
			node := func(id string, r release, log *bytes.Buffer) *peers {
				p := newPeers(id, "", id+":1", nil)
				p.release, p.refusals.log = func() release { return r }, slog.New(slog.NewTextHandler(log, nil))
				return p
			}
			var olderLog, newerLog bytes.Buffer
			caller, called := node("old", release{"0.3.0", "abc", 7, 7}, &olderLog), node("new", release{"0.4.0", "def", 8, c.inForce}, &newerLog)
			if !c.olderCalls {
				caller, called = called, caller
			}
			answered := make(chan error, 1)
			caller.connect = func(context.Context, string) (net.Conn, error) {
				here, there := net.Pipe()
				t.Cleanup(func() { here.Close() })
				go func() {
					_, err := called.answer(there)
					answered <- err
				}()
				return here, nil
			}
			refused := c.inForce > 7
			for range 2 {
				_, _, err := caller.dialAt(t.Context(), "there:1", called.id, kindCalls)
				for _, err := range []error{err, <-answered} {
					if (err != nil) != refused || refused && pgerr.Code(err) != pgerr.FeatureNotSupported {
						t.Errorf("the greeting ends with %v", err)
					}
				}
			}
			const why = "node old runs release 0.3.0 (commit abc, format 7), but the cluster has format 8: start it with release 0.4.0 (commit def, format 8)"
			for message, log := range map[string]string{messageRefused: olderLog.String(), messageRefusing: newerLog.String()} {
				if refused && (strings.Count(log, message) != 1 || !strings.Contains(log, why)) || !refused && log != "" {
					t.Errorf("the log is %q", log)
				}
			}
		})
	}
}
