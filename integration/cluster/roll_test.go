package cluster_test

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/integration/harness"
)

// BenchmarkClusterRestart runs polyreme cluster restart under three writers, each of which prefers another node and takes the next when
// that is away. It reports the longest time between two acknowledged writes of one writer.
func BenchmarkClusterRestart(b *testing.B) {
	c := harness.Start(b, 3)
	c.Nodes[0].MustQuery("CREATE TABLE paced(id int PRIMARY KEY, n int); INSERT INTO paced VALUES (1, 0), (2, 0), (3, 0)")
	ctx, stop := context.WithCancel(b.Context())
	var writing sync.WaitGroup
	defer writing.Wait()
	defer stop()
	held := make([]time.Duration, len(c.Nodes))
	for i, n := range c.Nodes {
		dsn := "postgres://postgres@" + n.SQL + "," + c.Nodes[(i+1)%len(c.Nodes)].SQL + "/postgres?sslmode=disable"
		writing.Go(func() { held[i] = longestPause(ctx, dsn, "UPDATE paced SET n = n + 1 WHERE id = "+n.Name[1:]) })
	}
	for b.Loop() {
		roll(b, c)
	}
	stop()
	writing.Wait()
	b.ReportMetric(float64(slices.Max(held).Milliseconds()), "ms-held-at-most")
}

// longestPause writes until ctx ends, and connects anew after each error.
func longestPause(ctx context.Context, dsn, sql string) (longest time.Duration) {
	last := time.Now()
	for ; ctx.Err() == nil; time.Sleep(5 * time.Millisecond) {
		conn, err := pgconn.Connect(ctx, dsn)
		for err == nil {
			if _, err = conn.Exec(ctx, sql).ReadAll(); err == nil {
				longest, last = max(longest, time.Since(last)), time.Now()
			} else {
				conn.Close(ctx)
			}
		}
	}
	return max(longest, time.Since(last))
}

// roll runs the command. For each node that leaves a file with its name, and waits until the node is restarted and the file is gone.
func roll(t testing.TB, c *harness.Cluster) {
	dir, ended := t.TempDir(), make(chan string, 1)
	go func() {
		out, _ := harness.Run(t, []string{"ASKED=" + dir}, harness.Binary(t), "cluster", "restart", "--http-addr", c.Nodes[0].HTTP, "--timeout", "1m",
			"--command", `touch "$ASKED/$NODE_NAME"; while [ -e "$ASKED/$NODE_NAME" ]; do sleep 0.01; done`)
		ended <- out
	}()
	for ; len(ended) == 0; time.Sleep(10 * time.Millisecond) {
		for _, n := range c.Nodes {
			if _, err := os.Stat(filepath.Join(dir, n.Name)); err == nil {
				n.Stop()
				n.Start()
				os.Remove(filepath.Join(dir, n.Name))
			}
		}
	}
	if out := <-ended; !strings.Contains(out, "3 nodes are restarted") {
		t.Fatal(out)
	}
}
