//go:build apps

package apps

import (
	"cmp"
	"context"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"polyreme/integration/harness"
	"polyreme/internal/golden"
)

const runTimeMax = 20 * time.Minute // with its installation

func TestApps(t *testing.T) {
	here, err := filepath.Abs("testdata")
	if err != nil {
		t.Fatal(err)
	}
	scripts, _ := filepath.Glob(filepath.Join(here, "*.sh"))
	for _, script := range scripts {
		name := strings.TrimSuffix(filepath.Base(script), ".sh")
		for _, role := range harness.Roles {
			t.Run(name+"/"+role, func(t *testing.T) {
				if dsn := golden.Oracle(); dsn != "" {
					run(t, name, script, "", harness.As(t, dsn, role))
					return
				}
				nodes := harness.StartAs(t, 3, role).Nodes
				run(t, name, script, control(t, nodes), nodes[1].DSN(), nodes[2].DSN(), nodes[0].DSN())
				harness.CompareFiles(t, nodes)
			})
		}
	}
}

// control returns the address at which a script kills and starts nodes, which it names by their SQL ports.
func control(t *testing.T, nodes []*harness.Node) string {
	routes := http.NewServeMux()
	for _, n := range nodes {
		address, err := url.Parse(n.DSN())
		if err != nil {
			t.Fatal(err)
		}
		routes.HandleFunc("POST /kill/"+address.Port(), func(http.ResponseWriter, *http.Request) { n.Kill() })
		routes.HandleFunc("POST /start/"+address.Port(), func(http.ResponseWriter, *http.Request) {
			n.Start()
			n.WaitReady()
		})
	}
	server := httptest.NewServer(routes)
	t.Cleanup(server.Close)
	return server.URL
}

// run runs a script for the servers of dsns, of which the first is its default.
func run(t *testing.T, name, script, control string, dsns ...string) {
	var address *url.URL
	var ports []string
	for _, dsn := range dsns {
		server, err := url.Parse(dsn)
		if err != nil {
			t.Fatal(err)
		}
		address, ports = cmp.Or(address, server), append(ports, server.Port())
	}
	address.RawQuery = "sslmode=disable"
	ctx, done := context.WithTimeout(t.Context(), runTimeMax)
	defer done()
	cmd := exec.CommandContext(ctx, "bash", script)
	cmd.Env = append(os.Environ(), "BASH_ENV="+filepath.Join(filepath.Dir(script), "library.bash"), "APP="+name, "WORK="+t.TempDir(),
		"DATABASE_URL="+address.String(), "PGHOST="+address.Hostname(), "PGPORT="+address.Port(),
		"PGUSER="+address.User.Username(), "PGDATABASE="+address.Path[1:], "PORTS="+strings.Join(ports, " "), "CONTROL="+control)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out[max(0, len(out)-8000):])
	}
}
