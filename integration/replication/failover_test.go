package replication

import (
	"context"
	"fmt"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"polyreme/integration/harness"
)

var benchTables = []string{"pgbench_accounts", "pgbench_branches", "pgbench_tellers", "pgbench_history"}

// load runs pgbench again and again, as its clients end with their node, until stop is called.
func load(t testing.TB, dsn string) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		for ; ctx.Err() == nil; time.Sleep(50 * time.Millisecond) {
			_ = exec.CommandContext(ctx, "pgbench", "-n", "-c", "2", "-R", "200", "-T", "600", dsn).Run()
		}
	})
	stop = func() {
		cancel()
		running.Wait()
	}
	t.Cleanup(stop)
	return stop
}

// TestConsumersFollowWhileNodesDie: subscribers copy the tables under load, and they and pg_recvlogical miss nothing while each node is killed in
// turn and tables are altered.
func TestConsumersFollowWhileNodesDie(t *testing.T) {
	c := harness.Start(t, 3)
	source := anyNode(c)
	run(t, "pgbench", "-i", "-q", source)
	psql(t, source, "ALTER TABLE pgbench_history ADD id serial PRIMARY KEY", "CREATE PUBLICATION everything FOR ALL TABLES")
	run(t, "pg_recvlogical", "-d", source, "-S", "lines", "--create-slot")
	lines := harness.Background(t, nil, "pg_recvlogical", "-d", source, "-S", "lines", "--start", "-f", "-", "-s", "1")
	stop := load(t, source)

	var subscribers []string
	for version, options := range map[string]string{"15": "binary = false", "18": "binary = true"} {
		dsn := harness.StartPostgres(t, version)
		subscribers = append(subscribers, dsn)
		run(t, "pgbench", "-i", "-q", "-I", "dtp", dsn)
		psql(t, dsn, "ALTER SYSTEM SET wal_retrieve_retry_interval = '200ms'", "SELECT pg_reload_conf()", "ALTER TABLE pgbench_history ADD id int PRIMARY KEY",
			fmt.Sprintf("CREATE SUBSCRIPTION version_%s CONNECTION '%s' PUBLICATION everything WITH (%s)", version, source, options))
	}
	for _, dsn := range subscribers {
		harness.Await(t, "the tables are copied", func() bool {
			return psql(t, dsn, "SELECT count(*) FROM pg_subscription_rel WHERE srsubstate = 'r'") == "4"
		})
	}
	for i, n := range c.Nodes {
		n.Kill()
		for _, dsn := range subscribers {
			psql(t, dsn, fmt.Sprintf("ALTER TABLE pgbench_history ADD added_%d int DEFAULT %d", i, i))
		}
		psql(t, source, fmt.Sprintf("ALTER TABLE pgbench_history ADD added_%d int DEFAULT %d", i, i))
		last := psql(t, source, "SELECT max(id) + 20 FROM pgbench_history")
		for _, dsn := range subscribers {
			harness.Await(t, "changes arrive without "+n.Name, func() bool { return psql(t, dsn, "SELECT max(id) > "+last+" FROM pgbench_history") == "t" })
		}
		n.Start()
		n.WaitReady()
	}
	stop()
	psql(t, source, "UPDATE pgbench_branches SET filler = 'the end'")

	want := digests(t, source, benchTables...)
	for _, dsn := range subscribers {
		harness.Await(t, "the last change arrives", func() bool { return psql(t, dsn, "SELECT filler = 'the end' FROM pgbench_branches") == "t" })
		if got := digests(t, dsn, benchTables...); got != want {
			t.Errorf("a subscriber has\n%s\nand the cluster\n%s", got, want)
		}
	}
	harness.Await(t, "pg_recvlogical has the last change", func() bool { return strings.Contains(lines(), "the end") })
	seen := map[string]bool{}
	for _, m := range regexp.MustCompile(`pgbench_history: INSERT: .* id\[integer\]:(\d+)`).FindAllStringSubmatch(lines(), -1) {
		seen[m[1]] = true
	}
	if rows := psql(t, source, "SELECT count(*) FROM pgbench_history"); strconv.Itoa(len(seen)) != rows {
		t.Errorf("pg_recvlogical has seen %d of %s rows", len(seen), rows)
	}

	if got := psql(t, source, "SELECT count(*) FROM pg_stat_replication r JOIN pg_replication_slots s ON s.active_pid = r.pid WHERE state = 'streaming'"); got != "3" {
		t.Errorf("%s consumers stream", got)
	}
	for _, dsn := range subscribers {
		psql(t, dsn, "DROP SUBSCRIPTION "+psql(t, dsn, "SELECT subname FROM pg_subscription"))
	}
	if got := psql(t, source, "SELECT slot_name FROM pg_replication_slots"); got != "lines" {
		t.Errorf("the slots that are left: %s", got)
	}
	harness.CompareFiles(t, c.Nodes)
}
