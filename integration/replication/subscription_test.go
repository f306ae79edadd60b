package replication

import (
	"path/filepath"
	"strings"
	"testing"

	"polyreme/integration/harness"
)

// awaitEqual waits until a subscriber has all that has been committed, and compares some tables.
func awaitEqual(t *testing.T, source, subscriber string, tables ...string) {
	t.Helper()
	end := psql(t, source, "SELECT pg_current_wal_flush_lsn()")
	harness.Await(t, "the subscriber has caught up", func() bool {
		return psql(t, subscriber, "SELECT bool_and(latest_end_lsn >= '"+end+"') AND bool_and(srsubstate = 'r') FROM pg_stat_subscription, pg_subscription_rel") == "t"
	})
	if want, got := digests(t, source, tables...), digests(t, subscriber, tables...); got != want {
		t.Errorf("the subscriber has\n%s\nand the publisher\n%s", got, want)
	}
}

// TestSubscriptionWhileNodesDie: under load the leader is killed during the first copy and again and again afterwards, and the publisher crashes.
// pgbench_history has no key, so a change that came twice would stay.
func TestSubscriptionWhileNodesDie(t *testing.T) {
	c := harness.Start(t, 3)
	source, target := harness.StartPostgres(t, "15"), anyNode(c)
	run(t, "pgbench", "-i", "-q", source)
	run(t, "pgbench", "-i", "-q", "-I", "dtp", target)
	psql(t, source, "CREATE PUBLICATION everything FOR ALL TABLES")
	stop := load(t, source)
	psql(t, target, "CREATE SUBSCRIPTION s CONNECTION '"+source+"' PUBLICATION everything")
	harness.Await(t, "the copy has begun", func() bool { return psql(t, target, "SELECT EXISTS (TABLE pgbench_accounts)") == "t" })
	goesOn := func() {
		rows := psql(t, source, "SELECT count(*) + 20 FROM pgbench_history")
		harness.Await(t, "changes arrive", func() bool { return psql(t, target, "SELECT count(*) > "+rows+" FROM pgbench_history") == "t" })
	}
	for range 3 {
		leader := c.Leader()
		leader.Kill()
		goesOn()
		leader.Start()
		leader.WaitReady()
	}
	_, _ = harness.Run(t, nil, "psql", "-d", source, "-c", "COPY (SELECT) TO PROGRAM 'kill -9 $PPID'") // The server restarts after the death of a session.
	harness.Await(t, "the publisher is back", func() bool {
		_, err := harness.Run(t, nil, "psql", "-d", source, "-c", "SELECT")
		return err == nil
	})
	goesOn()
	stop()
	awaitEqual(t, source, target, benchTables...)
	psql(t, target, "DROP SUBSCRIPTION s")
	if left := psql(t, source, "SELECT slot_name FROM pg_replication_slots"); left != "" {
		t.Errorf("the slots %s are left", left)
	}
	harness.CompareFiles(t, c.Nodes)
}

// TestPublishers: each version sends large values that an UPDATE leaves alone, partitions, TRUNCATE and a large transaction, as texts and in binary.
func TestPublishers(t *testing.T) {
	const schema = `CREATE TYPE mood AS ENUM ('sad', 'glad'); CREATE EXTENSION hstore;
		CREATE TABLE docs (id int PRIMARY KEY, n numeric, body text, at timestamptz, span interval, f float8, m mood, tags text[], j jsonb, h hstore, b bytea);
		CREATE TABLE loose (n int, body text); ALTER TABLE loose REPLICA IDENTITY FULL; CREATE TABLE many (id int PRIMARY KEY, v text);
		CREATE TABLE parts (id int PRIMARY KEY, body text) PARTITION BY RANGE (id);
		CREATE TABLE low PARTITION OF parts FOR VALUES FROM (0) TO (10); CREATE TABLE high PARTITION OF parts DEFAULT`
	const long = "(SELECT string_agg(md5(i::text), '') FROM generate_series(1, 1000) i)"
	rows := func(id string) string {
		return "INSERT INTO docs VALUES (" + id + ", 1.50, " + long + `, '2024-02-03 04:05+06', '-1 day 2 hours', 0.1 + 0.2::float8, 'sad', '{"a b",NULL}', '{"a": 1}', 'k=>v', '\x00ff');
			INSERT INTO loose VALUES (1, ` + long + "), (1, NULL); INSERT INTO parts VALUES (" + id + ", " + long + ")"
	}
	n := harness.Start(t, 1).Nodes[0]
	for _, version := range []string{"13", "15", "18"} {
		t.Run(version, func(t *testing.T) {
			source := harness.StartPostgres(t, version)
			psql(t, source, schema, rows("1"), "CREATE PUBLICATION leaves FOR ALL TABLES", "CREATE PUBLICATION roots FOR TABLE parts WITH (publish_via_partition_root)",
				"CREATE USER follower REPLICATION", "GRANT SELECT ON ALL TABLES IN SCHEMA public TO follower",
				"ALTER ROLE follower SET datestyle = 'SQL, DMY'", "ALTER ROLE follower SET intervalstyle = sql_standard", "ALTER ROLE follower SET extra_float_digits = -5")
			var targets []string
			for name, how := range map[string]string{"texts": "leaves", "binaries": "leaves WITH (binary)", "roots": "roots"} {
				psql(t, n.DSN(), "CREATE DATABASE "+name+version)
				target := strings.Replace(n.DSN(), "/postgres?", "/"+name+version+"?", 1)
				psql(t, target, schema, "CREATE SUBSCRIPTION "+name+" CONNECTION '"+source+"?user=follower&password=swordfish' PUBLICATION "+how)
				if awaitEqual(t, source, target, "parts"); name != "roots" {
					targets = append(targets, target)
				} else {
					defer awaitEqual(t, source, target, "parts")
				}
			}
			psql(t, source, rows("2"), "UPDATE docs SET n = n + 1", "UPDATE docs SET id = -id", "UPDATE loose SET n = 2", "UPDATE parts SET id = id + 8",
				"DELETE FROM loose WHERE body IS NULL", "INSERT INTO many VALUES (0)", "TRUNCATE many", "INSERT INTO many SELECT i, md5(i::text) FROM generate_series(1, 20000) i")
			for _, target := range targets {
				awaitEqual(t, source, target, "docs", "loose", "parts", "many")
			}
		})
	}
	if strings.Contains(n.Log(), "swordfish") || !strings.Contains(n.Log(), "CREATE SUBSCRIPTION") {
		t.Errorf("the log has the password, or lacks the statement:\n%s", n.Log())
	}
}

// TestSubscriptionIsDumpedAndRestored: pg_dump has it, and a cluster that is restored from a backup has it disabled.
func TestSubscriptionIsDumpedAndRestored(t *testing.T) {
	n, source := harness.Start(t, 1).Nodes[0], harness.StartPostgres(t, "15")
	psql(t, source, "CREATE TABLE t (id int); CREATE PUBLICATION p FOR TABLE t; INSERT INTO t VALUES (1)")
	psql(t, n.DSN(), "CREATE TABLE t (id int)", "CREATE SUBSCRIPTION s CONNECTION '"+source+"' PUBLICATION p WITH (disable_on_error)")
	awaitEqual(t, source, n.DSN(), "t")
	want := "CREATE SUBSCRIPTION s CONNECTION '" + source + "' PUBLICATION p WITH (connect = false, slot_name = 's', disable_on_error = true);"
	if dump := run(t, "pg_dump", "--schema-only", n.DSN()); !strings.Contains(dump, want) {
		t.Errorf("the dump lacks %s:\n%s", want, dump)
	}

	archive, restored := filepath.Join(t.TempDir(), "archive"), harness.NewNode(t, "restored")
	run(t, harness.Binary(t), "backup", "create", "--to", archive, "--http-addr", n.HTTP)
	run(t, harness.Binary(t), "restore", "--from", archive, "--data", restored.Dir)
	restored.Start()
	restored.WaitReady()
	if got := restored.MustQuery("SELECT state FROM polyreme_subscriptions()"); got != "disabled" {
		t.Errorf("the restored subscription is %s", got)
	}
	n.Kill()
	psql(t, source, "INSERT INTO t VALUES (2)")
	restored.MustQuery("ALTER SUBSCRIPTION s ENABLE")
	awaitEqual(t, source, restored.DSN(), "t")
}
