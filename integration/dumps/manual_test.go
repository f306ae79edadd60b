package dumps

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"polyreme/integration/harness"
	"polyreme/internal/golden"
)

var fenced = regexp.MustCompile("(?s)```(sh|text)\n(.*?)```")

// TestManual runs the commands of docs/moving.md. A block of text is what the commands before it print.
func TestManual(t *testing.T) {
	page, err := os.ReadFile("../../docs/moving.md")
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("POLYREME_ORACLE", "")
	w, postgres := newWorkbench(t), reach(t, golden.NeedsOracle(t), "15")
	postgres.load(t, "testdata/cluster.sql")
	postgres.run(t, "createdb", "orders")
	postgres.run(t, "psql", "-d", "orders", "-c", "CREATE TABLE orders (id serial PRIMARY KEY, total numeric); INSERT INTO orders (total) VALUES (5)")
	var printed []byte
	for _, block := range fenced.FindAllStringSubmatch(string(page), -1) {
		if block[1] == "text" {
			golden.Compare(t, "the manual", block[2], string(printed))
			continue
		}
		cmd := w.command(t, "bash", "-e", "-o", "pipefail", "-c", block[2])
		cmd.Env = append(cmd.Env, "POSTGRES=postgres://postgres@"+postgres.address,
			"PATH="+strings.Join([]string{filepath.Dir(harness.Binary(t)), w.bin, os.Getenv("PATH")}, ":"))
		if printed, err = cmd.CombinedOutput(); err != nil {
			t.Fatalf("%s%v\n%s", block[2], err, printed)
		}
	}
	compare(t, "orders", "1|5\n2|12\n", postgres.run(t, "psql", "-XAt", "-d", "orders", "-c", "TABLE orders"))
	compare(t, "shop_again", postgres.run(t, "pg_dump", "--schema-only", "shop"), postgres.run(t, "pg_dump", "--schema-only", "shop_again"))
}
