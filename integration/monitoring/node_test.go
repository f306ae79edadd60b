package monitoring

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"polyreme/integration/harness"
	"polyreme/internal/golden"
)

// TestCountsOfAllNodes: the sums neither fall while a node is away, nor when it comes back.
func TestCountsOfAllNodes(t *testing.T) {
	c := busyCluster(t)
	const changes = "SELECT n_tup_ins, n_tup_del FROM pg_stat_user_tables"
	matches(t, c.Nodes[2].MustQuery(changes), `^20000\|1$`)
	matches(t, c.Nodes[2].MustQuery("SELECT string_agg(application_name || ' ' || sync_state, ', ' ORDER BY application_name) FROM pg_stat_replication"), "^n1 quorum, n2 quorum$")
	c.Nodes[1].Query("SELECT 1 / 0")
	metrics, _, _ := c.Nodes[1].Get("/metrics")
	matches(t, metrics, `^polyreme_errors_total\{class="22",code="22012"\} 1$`, `^polyreme_statement_seconds_count\{kind="write"\} 1$`)
	// The alert for internal errors sees the first one only if its series was there before.
	for _, code := range regexp.MustCompile(`"((?:XX|58)\w{3})"`).FindAllStringSubmatch(readFile(t, "../../pgwire/pgerr/codes.go"), -1) {
		matches(t, metrics, `^polyreme_errors_total\{class="..",code="`+code[1]+`"\} 0$`)
	}

	c.Nodes[1].Stop()
	matches(t, c.Nodes[2].MustQuery(changes), `^20000\|1$`)
	out, err := harness.Run(t, nil, harness.Binary(t), "doctor", "--http-addr", c.Nodes[2].HTTP)
	matches(t, fmt.Sprint(out, err), `^ok +sync time`, `^warning +peers +n2 at .* does not answer\n +Start it`, `^warning +backup +there is no`, `<nil>$`)
	out, err = harness.Run(t, nil, harness.Binary(t), "doctor", "--http-addr", c.Nodes[1].HTTP, "--data", c.Nodes[1].Dir)
	matches(t, fmt.Sprint(out, err), `^ok +sync time`, `^failure +node +no node answers`, `exit status 1$`)
	c.Nodes[1].Start()
	c.Nodes[1].WaitReady()
	matches(t, c.Nodes[1].MustQuery(changes), `^20000\|1$`)

	c.Nodes[1].Stop()
	c.Nodes[2].MustQuery("SELECT pg_stat_reset()")
	c.Nodes[1].Start()
	c.Nodes[1].WaitReady()
	matches(t, c.Nodes[1].MustQuery(changes), `^0\|0$`)
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// TestConfiguredNode has its flags in a file and in the environment.
func TestConfiguredNode(t *testing.T) {
	n, dir := harness.NewNode(t, "n1"), t.TempDir()
	file := filepath.Join(dir, "polyreme.conf")
	text := fmt.Sprintf("data = %s\nhttp-addr = %s\nsecure = true # TLS\nsocket-dir = '%s'\nlog-format = text\narchive = %s\n", n.Dir, n.HTTP, dir, t.TempDir())
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	_, port, _ := net.SplitHostPort(n.SQL)
	n.Env = []string{"POLYREME_CONFIG=" + file, "POLYREME_LOG_FORMAT=json", "POLYREME_NAME=other"}
	for range 2 { // the second time the socket is left over
		n.Start()
		harness.Await(t, "a client of the socket is let in", func() bool {
			out, _ := harness.Run(t, []string{"PGPASSWORD=" + harness.Password}, "psql", "-XAt", "-h", dir, "-p", port, "-U", "postgres", "-c",
				"SELECT client_addr, client_port, (SELECT name FROM polyreme_nodes) FROM pg_stat_activity WHERE pid = pg_backend_pid()")
			return out == "|-1|n1\n"
		})
		out, _ := harness.Run(t, nil, "psql", "-Xw", "-h", dir, "-p", port, "-U", "postgres", "-c", "")
		matches(t, out, "no password supplied")
		harness.Await(t, "the archive has a state", func() bool {
			out, _ = harness.Run(t, nil, harness.Binary(t), "doctor", "--config", file)
			return strings.Contains(out, "the archive can restore")
		})
		matches(t, out, `^ok +certificates +cluster-ca is valid until`)
		n.Kill()
	}
	matches(t, n.Log(), `^\{"time":"[^"]+","level":"INFO","msg":"node started"`)
}

// TestReference writes, with -rewrite, the part of the page that comes from the program.
func TestReference(t *testing.T) {
	const page, mark = "../../docs/configuration.md", "## Commands\n\n"
	n := harness.StartSecure(t, 1).Nodes[0]
	text, _ := os.ReadFile(page)
	head, _, _ := strings.Cut(string(text), mark)
	commands, err := harness.Run(t, nil, harness.Binary(t), "describe", "markdown")
	n.MustQuery("CREATE SUBSCRIPTION s CONNECTION 'host=127.0.0.1 port=1' PUBLICATION p WITH (connect = false)")
	n.MustQuery("SELECT pg_create_logical_replication_slot('s', 'pgoutput')") // Both have metrics of their own.
	metrics, _, failure := n.Get("/metrics")
	if err != nil || failure != nil {
		t.Fatal(err, failure)
	}
	reference := head + mark + strings.ReplaceAll(commands, "(default: "+os.TempDir()+")", "(default: /tmp)") +
		"## Settings\n\n| setting | default | set by | meaning |\n|---|---|---|---|\n" +
		n.MustQuery(`SELECT format('| `+"`%s`"+` | %s | %s | %s |', name, concat_ws(' ', nullif(boot_val, ''), unit),
			CASE context WHEN 'user' THEN 'SET' WHEN 'superuser' THEN 'SET, by a superuser' WHEN 'sighup' THEN 'ALTER SYSTEM' ELSE context END,
			concat_ws(' ', short_desc, extra_desc, 'One of: ' || array_to_string(enumvals, ', ') || '.'))
			FROM pg_settings WHERE name LIKE 'polyreme.%' ORDER BY name`) +
		"\n\n## Metrics\n\nBeside these, `/metrics` has the usual ones of Go and of the process.\n\n| metric | type | meaning |\n|---|---|---|\n"
	for _, m := range regexp.MustCompile(`# HELP (polyreme_\w+) (.*)\n# TYPE \w+ (\w+)`).FindAllStringSubmatch(metrics, -1) {
		reference += "| `" + m[1] + "` | " + m[3] + " | " + m[2] + " |\n"
	}
	golden.File(t, page, reference)
}
