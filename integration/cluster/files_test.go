package cluster_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/integration/harness"
)

// TestFewOpenFiles: nodes that may open 128 files have many more databases than fit into that. They
// close idle ones or answer 53000, go on applying the log, and can be copied.
func TestFewOpenFiles(t *testing.T) {
	const databases = 24
	ctx := context.Background()
	start := func(name, join string) *harness.Node {
		n := harness.NewNode(t, name)
		n.Join, n.Files = join, 128
		n.Start()
		n.WaitReady()
		return n
	}
	connect := func(n *harness.Node, i int) (*pgconn.PgConn, error) {
		return pgconn.Connect(ctx, fmt.Sprintf("postgres://postgres@%s/d%d?sslmode=disable", n.SQL, i))
	}
	run := func(n *harness.Node, i int, sql string) (answer string) {
		conn, err := connect(n, i)
		if err == nil {
			defer conn.Close(ctx)
			var results []*pgconn.Result
			if results, err = conn.Exec(ctx, sql).ReadAll(); err == nil {
				return fmt.Sprintf("%s", results[len(results)-1].Rows)
			}
		}
		t.Errorf("%s, database %d: %s: %v", n.Name, i, sql, err)
		return ""
	}
	first := start("n1", "")
	for i := range databases {
		first.MustQuery(fmt.Sprint("CREATE DATABASE d", i))
		run(first, i, "CREATE TABLE t (n int PRIMARY KEY); INSERT INTO t VALUES (0)")
		run(first, i, "BEGIN; UPDATE t SET n = 1 WHERE n = 0; COMMIT")
	}

	admin := first.Connect()
	var held []*pgconn.PgConn
	for i := range databases {
		conn, err := connect(first, i)
		if refusal, ok := errors.AsType[*pgconn.PgError](err); ok && refusal.Code == "53000" {
			continue
		}
		if err == nil {
			_, err = conn.Exec(ctx, "BEGIN; INSERT INTO t VALUES (-1); TABLE t").ReadAll()
		}
		if err != nil {
			t.Fatalf("database %d: %v", i, err)
		}
		held = append(held, conn)
	}
	if len(held) < 3 || len(held) == databases {
		t.Errorf("%d databases are in use at once", len(held))
	}
	if _, err := admin.Exec(ctx, "CREATE DATABASE one_more").ReadAll(); err != nil {
		t.Fatal(err)
	}
	for _, conn := range append(held, admin) {
		conn.Close(ctx)
	}

	var writing sync.WaitGroup
	writing.Go(func() {
		for n := range 3 * databases {
			run(first, databases-1-n%databases, "INSERT INTO t SELECT max(n) + 1 FROM t")
		}
	})
	second := start("n2", first.Peer)
	writing.Wait()
	for i := range databases {
		if got := run(second, i, "SELECT sum(n) FROM t"); got != "[[10]]" {
			t.Errorf("database %d of the copy has %s", i, got)
		}
	}
	if log := first.Log() + second.Log(); strings.Contains(log, "too many open files") {
		t.Errorf("the nodes have run out of files:\n%s", log)
	}
}
