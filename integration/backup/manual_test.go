package backup

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"polyreme/integration/harness"
	"polyreme/internal/golden"
	"polyreme/service/archiver"
)

var (
	fenced = regexp.MustCompile("(?s)```(sh|text)\n(.*?)```")
	// varying is what two runs have different: times, sizes, ids, places in the log, and who writes.
	varying = regexp.MustCompile(`(verified: +|written by: +).*|\d{4}-\S+ \S+\+00|[\d.]+ [kM]B|\b[0-9a-f]{16}\b|position \d+|\b\d+\.\d+ +`)
	// forRoot is what only root is told.
	forRoot = regexp.MustCompile(`\nThe files belong to root.*\n`)
)

func readPage(name string) string { return string(must(os.ReadFile("../../" + name))) }

// operatorOf returns what runs commands of the manual in a directory, with some more variables, and returns their output.
func operatorOf(t *testing.T, n *harness.Node, dir, location string, more ...string) (run func(commands string) string) {
	host, port, _ := net.SplitHostPort(n.SQL)
	env := append(os.Environ(), "NODE="+n.HTTP, "ARCHIVE="+location, "PGHOST="+host, "PGPORT="+port, "PGUSER=postgres", "PSQLRC="+os.DevNull,
		"PATH="+filepath.Dir(harness.Binary(t))+":"+os.Getenv("PATH"))
	env = append(env, more...)
	return func(commands string) string {
		cmd := exec.CommandContext(t.Context(), "bash", "-e", "-o", "pipefail", "-c", commands)
		cmd.Dir, cmd.Env = dir, env
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s%v\n%s", commands, err, out)
		}
		return forRoot.ReplaceAllString(strings.NewReplacer(location, "/mnt/backup/shop", dir, "/root").Replace(string(out)), "")
	}
}

// TestManual runs the commands of docs/backup.md, after the mistake with which that begins. A block of text is what the commands
// before it print.
func TestManual(t *testing.T) {
	t.Parallel()
	p, c, dir := program{t: t}, harness.Start(t, 2), t.TempDir()
	n, location := c.Nodes[0], filepath.Join(dir, "archive")
	n.MustQuery("CREATE USER alice")
	n.MustQuery("CREATE DATABASE shop OWNER alice")
	in(t, n, "shop", "SET ROLE alice; CREATE TABLE orders(id int PRIMARY KEY); INSERT INTO orders SELECT generate_series(1, 1000)")
	run := operatorOf(t, n, dir, location)
	n.MustQuery("ALTER SYSTEM SET polyreme.archive = '" + location + "'")
	p.await(n)
	n.MustQuery("SELECT pg_create_restore_point('before migration')")
	run(`psql -U alice shop -c "ALTER TABLE orders ADD COLUMN note text DEFAULT 'none'" -c "DELETE FROM orders WHERE id > 10"`)
	p.await(n)

	printed := ""
	for _, block := range fenced.FindAllStringSubmatch(readPage("docs/backup.md"), -1) {
		switch {
		case block[1] == "text":
			golden.Compare(t, "the manual", varying.ReplaceAllString(block[2], "$1…"), varying.ReplaceAllString(printed, "$1…"))
		case !strings.Contains(block[2], "systemctl"):
			printed = run(block[2])
		case !strings.Contains(readPage("docs/operations.md"), block[0]): // integration/manual runs that page on the package
			t.Errorf("these commands are not those of operations.md:\n%s", block[2])
		}
	}
	expect(t, n, "shop", "SELECT count(*) FROM orders", "1000")
	back := harness.NewNode(t, "back")
	back.Dir = filepath.Join(dir, "n1")
	back.Start()
	back.WaitReady()
	expect(t, back, "shop", "SELECT max(o::text) FROM orders o", "(999)")
}

// TestManualHasTheAlerts: the nodes, the rules and the manual have the same alerts, and the same bound of the lag.
func TestManualHasTheAlerts(t *testing.T) {
	manual, rules, lag := readPage("docs/backup.md"), readPage("deploy/prometheus/alerts.yaml"), archiver.LagMax.Seconds()
	if !strings.Contains(rules, fmt.Sprintf("polyreme_archive_lag_seconds > %v\n", lag)) || !strings.Contains(manual, fmt.Sprintf("above %v |", lag)) {
		t.Errorf("the rules or the manual do not bound the lag by %v seconds", lag)
	}
	for _, alert := range regexp.MustCompile(`Polyreme\w*Archive\w*`).FindAllString(rules, -1) {
		if !strings.Contains(manual, "`"+alert+"`") {
			t.Errorf("the manual lacks %s", alert)
		}
	}
}
