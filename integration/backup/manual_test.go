package backup

import (
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"polyreme/integration/harness"
	"polyreme/internal/golden"
)

var (
	fenced = regexp.MustCompile("(?s)```(sh|text)\n(.*?)```")
	// varying is what two runs have different: times, sizes, ids, and places in the log.
	varying = regexp.MustCompile(`(verified: +).*|\d{4}-\S+ \S+\+00|[\d.]+ [kM]B|\b[0-9a-f]{16}\b|entry \d+|\b\d+\.\d+ +|\b0/[0-9A-F]+`)
)

// TestManual runs the commands of docs/backup.md. A block of text is what the commands before it print.
func TestManual(t *testing.T) {
	t.Parallel()
	c, dir := harness.Start(t, 2), t.TempDir()
	n, location := c.Nodes[0], filepath.Join(dir, "archive")
	n.MustQuery("CREATE USER alice")
	n.MustQuery("CREATE DATABASE shop OWNER alice")
	in(t, n, "shop", "SET ROLE alice; CREATE TABLE orders(id int PRIMARY KEY); INSERT INTO orders SELECT generate_series(1, 1000)")
	host, port, _ := net.SplitHostPort(n.SQL)
	env := append(os.Environ(), "NODE="+n.HTTP, "ARCHIVE="+location, "PGHOST="+host, "PGPORT="+port, "PGUSER=postgres", "PSQLRC="+os.DevNull,
		"PATH="+filepath.Dir(harness.Binary(t))+":"+os.Getenv("PATH"))
	printed := ""
	for _, block := range fenced.FindAllStringSubmatch(string(must(os.ReadFile("../../docs/backup.md"))), -1) {
		if block[1] == "text" {
			golden.Compare(t, "the manual", varying.ReplaceAllString(block[2], "$1…"), varying.ReplaceAllString(printed, "$1…"))
			continue
		}
		cmd := exec.CommandContext(t.Context(), "bash", "-e", "-o", "pipefail", "-c", block[2])
		cmd.Dir, cmd.Env = dir, env
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s%v\n%s", block[2], err, out)
		}
		printed = strings.ReplaceAll(string(out), location, "/mnt/backup/shop")
	}
	expect(t, n, "shop", "SELECT count(*) FROM orders", "1000")
	back := harness.NewNode(t, "back")
	back.Dir = filepath.Join(dir, "n1")
	back.Start()
	back.WaitReady()
	expect(t, back, "shop", "SELECT max(o::text) FROM orders o", "(999)")
}
