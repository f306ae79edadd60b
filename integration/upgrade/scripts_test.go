package upgrade

import (
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"polyreme/integration/harness"
)

// scripts runs the scripts testdata/NAMEn.sql of the formats up to the release's, and returns what they print.
func (r release) scripts(t *testing.T, n *harness.Node, name string) (out string) {
	t.Helper()
	for i, earlier := range releases {
		if earlier.format <= r.format && (i == 0 || releases[i-1].format != earlier.format) {
			out += script(t, n.DSN(), fmt.Sprintf("testdata/%s%d.sql", name, earlier.format))
		}
	}
	return out
}

var failedLine = regexp.MustCompile(`(?m)^psql:[^:]+:(\d+): ERROR: .*`)

// script runs a file with psql. The statements whose lines end with "-- fails" must fail, and no others.
func script(t *testing.T, dsn, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	check(t, err)
	out := run(t, "psql", "-X", "-A", "--echo-queries", "-d", dsn, "-f", path)
	failures := map[string]string{}
	for _, match := range failedLine.FindAllStringSubmatch(out, -1) {
		failures[match[1]] = match[0]
	}
	for i, line := range strings.Split(string(text), "\n") {
		failure, failed := failures[strconv.Itoa(i+1)]
		if mustFail := strings.HasSuffix(line, "-- fails"); failed && !mustFail {
			t.Error(failure)
		} else if mustFail && !failed {
			t.Errorf("%s:%d does not fail", path, i+1)
		}
	}
	return out
}

// dumpNoise is what differs between any two dumps.
var dumpNoise = regexp.MustCompile(`(?m)^\\(un)?restrict .*\n`)

// contents returns all that a node has: the dump of roles and databases, and what the catalogs of each say.
func contents(t *testing.T, n *harness.Node) string {
	t.Helper()
	out := dumpNoise.ReplaceAllString(run(t, "pg_dumpall", "-d", n.DSN()), "")
	for _, database := range strings.Fields(n.MustQuery("SELECT datname FROM pg_database WHERE datallowconn ORDER BY 1")) {
		out += script(t, dsn(n, database), "testdata/catalog.sql")
	}
	return out
}

func dsn(n *harness.Node, database string) string {
	return strings.Replace(n.DSN(), "/postgres?", "/"+database+"?", 1)
}

// compare fails unless an upgraded node has printed what a new one has.
func compare(t *testing.T, what, fresh, upgraded string) {
	t.Helper()
	if diff := cmp.Diff(strings.Split(fresh, "\n"), strings.Split(upgraded, "\n")); diff != "" {
		t.Errorf("%s (-new cluster +upgraded):\n%s", what, diff)
	}
}
