package replication

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"polyreme/integration/harness"
)

// TestManual runs the commands of docs/replication.md.
func TestManual(t *testing.T) {
	page, err := os.ReadFile("../../docs/replication.md")
	if err != nil {
		t.Fatal(err)
	}
	cluster, subscriber := anyNode(harness.Start(t, 1)), harness.StartPostgres(t, "15")
	env, printed := []string{"POLYREME=" + cluster, "POSTGRES=" + subscriber}, ""
	for _, block := range regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllSubmatch(page, -1) {
		out, err := harness.Run(t, env, "bash", "-euo", "pipefail", "-c", string(block[1]))
		if printed += out; err != nil || strings.Contains(out, "ERROR") {
			t.Fatalf("%s: %v\n%s", block[1], err, out)
		}
	}
	if !strings.Contains(printed, `{"name":"total","type":"numeric","value":9.50}`) {
		t.Errorf("the change is not shown:\n%s", printed)
	}
	harness.Await(t, "the subscriber has the row", func() bool { return psql(t, subscriber, "TABLE orders") == "1|9.50" })
	harness.Await(t, "the cluster has the row", func() bool { return psql(t, cluster, "TABLE prices") == "tea|3" })
}
