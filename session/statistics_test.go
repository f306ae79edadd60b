package session_test

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"polyreme/internal/sqltest"
)

// counted runs statements on a node of their own, and returns what columns of a view have grown by on another.
func counted(t *testing.T, c *sqltest.Cluster, sql, columns, from string) string {
	t.Helper()
	read := func() []string {
		return strings.Fields(c.Nodes[2].Query("SELECT concat_ws(' ', " + columns + ") FROM " + from))
	}
	before, conn := read(), c.Nodes[1].Connect()
	for statement := range strings.SplitSeq(sql, ";;") {
		sqltest.Run(conn, statement)
	}
	after := read()
	for i := range after {
		now, err := strconv.ParseFloat(after[i], 64)
		if err != nil || len(before) != len(after) {
			t.Fatalf("%s: %v, and before %v", from, after, before)
		}
		was, _ := strconv.ParseFloat(before[i], 64)
		after[i] = fmt.Sprint(now - was)
	}
	return strings.Join(after, " ")
}

func TestUseOfTables(t *testing.T) {
	c := sqltest.Start(t, 3)
	c.Nodes[0].Query(`CREATE TABLE t(id int PRIMARY KEY, k int, v text); CREATE INDEX t_k ON t(k);
		CREATE TABLE child(name text PRIMARY KEY, t int REFERENCES t); CREATE TABLE small(n int);
		INSERT INTO t SELECT g, g % 10, 'v' FROM generate_series(1, 100) g; INSERT INTO small VALUES (1), (2), (3)`)
	const table = "seq_scan, seq_tup_read, coalesce(idx_scan, 0), n_tup_ins, n_tup_upd, n_tup_del, n_live_tup"
	for _, test := range []struct{ sql, of, want string }{
		{"SELECT count(*) FROM t", "t", "1 100 0 0 0 0 0"},
		{"SELECT v FROM t WHERE v = 'w';;SELECT v FROM t WHERE v = 'w'", "t", "2 200 0 0 0 0 0"},
		{"SELECT (SELECT sum(n) FROM small), max(v) FROM t", "small", "1 3 0 0 0 0 0"},
		{"SELECT v FROM t WHERE id = 7;;SELECT v FROM t WHERE k = 7", "t", "0 0 2 0 0 0 0"},
		{"INSERT INTO t VALUES (101, 1, 'v')", "t", "0 0 0 1 0 0 1"},
		{"BEGIN;;INSERT INTO t VALUES (102, 1, 'v');;COMMIT", "child", "0 0 0 0 0 0 0"},
		{"UPDATE t SET v = 'w' WHERE id = 1", "t", "0 0 1 0 1 0 0"},
		{"UPDATE t SET v = 'w' WHERE k = 2", "t", "0 0 1 0 10 0 0"},
		{"DELETE FROM t WHERE v = 'w'", "t", "1 102 0 0 0 11 -11"},
		{"BEGIN;;INSERT INTO small VALUES (4);;ROLLBACK", "small", "0 0 0 1 0 0 0"},
		{"SET track_counts = off;;INSERT INTO small VALUES (4); RESET track_counts", "small", "0 0 0 0 0 0 1"},
		{"INSERT INTO small VALUES (4); SET track_counts = off", "small", "0 0 0 1 0 0 1"},
		{"INSERT INTO child VALUES ('a', 3);;DELETE FROM child WHERE name = 'a'", "child", "0 0 1 1 0 1 0"},
	} {
		if got := counted(t, c, test.sql, table, "pg_stat_user_tables WHERE relname = '"+test.of+"'"); got != test.want {
			t.Errorf("%s: %s of %s have grown by %s, want %s", test.sql, table, test.of, got, test.want)
		}
	}
	for index, want := range map[string]string{"t_pkey": "1 1", "t_k": "2 20"} {
		const sql = "SELECT v FROM t WHERE id = 7;;SELECT v FROM t WHERE k = 7;;SELECT v FROM t WHERE k = 8"
		if got := counted(t, c, sql, "idx_scan, idx_tup_read", "pg_stat_user_indexes WHERE indexrelname = '"+index+"'"); got != want {
			t.Errorf("%s: scans and rows have grown by %s, want %s", index, got, want)
		}
	}
	conn := c.Nodes[0].Connect()
	sqltest.Expect(t, conn, "SELECT heap_blks_hit > 0 AND idx_blks_hit > 0 FROM pg_statio_user_tables WHERE relname = 't'", "t")
	sqltest.Expect(t, conn, "BEGIN; INSERT INTO small VALUES (5), (6); SELECT n_tup_ins FROM pg_stat_xact_user_tables WHERE relname = 'small'", "2")
	sqltest.Run(conn, "COMMIT; ANALYZE t")
	sqltest.Run(c.Nodes[1].Connect(), "DELETE FROM t WHERE k = 3")
	sqltest.Expect(t, conn, "SELECT (n_mod_since_analyze, analyze_count, last_analyze IS NULL, last_vacuum IS NULL) FROM pg_stat_user_tables WHERE relname = 't'", "(10,1,f,t)")

	const sums = "SELECT string_agg((n_tup_ins > 0)::text, ' ' ORDER BY relname) FROM pg_stat_user_tables"
	c.Nodes[2].Query("SELECT pg_stat_reset_single_table_counters('small'::regclass)")
	sqltest.Expect(t, conn, sums, "true false true")
	c.Nodes[2].Query("SELECT pg_stat_reset()")
	sqltest.Expect(t, conn, sums, "false false false")
	sqltest.Expect(t, conn, "SELECT stats_reset <= now() FROM pg_stat_database WHERE datname = current_database()", "t")
}

func TestUseOfDatabases(t *testing.T) {
	c := sqltest.Start(t, 3)
	c.Nodes[0].Query(`CREATE TABLE t(n int); CREATE FUNCTION inner_() RETURNS int LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(0.01); RETURN 1; END';
		CREATE FUNCTION outer_() RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN inner_() + inner_(); END'`)
	const database = "pg_stat_database WHERE datname = current_database()"
	for sql, want := range map[string]string{
		"SELECT 1 / 0;;BEGIN;;ROLLBACK;;BEGIN;;SELECT 1 / 0;;COMMIT":                                        "3 0 0",
		"INSERT INTO t VALUES (1), (2)":                                                                     "0 2 0",
		"SET work_mem = 64;;SELECT g FROM generate_series(1, 200000) g ORDER BY md5(g::text) OFFSET 199999": "0 0 1",
	} {
		if got := counted(t, c, sql, "xact_rollback, tup_inserted, sign(temp_bytes)", database); got != want {
			t.Errorf("%s: grown by %s, want %s", sql, got, want)
		}
	}
	few, more := counted(t, c, "SELECT 1", "xact_commit", database), counted(t, c, "SELECT 1;;BEGIN;;SELECT 1;;COMMIT;;DELETE FROM t", "xact_commit", database)
	if few != "2" || more != "4" { // one is that of the first look
		t.Errorf("commits: %s and %s", few, more)
	}
	conn := c.Nodes[0].Connect()
	sqltest.Expect(t, conn, "SELECT outer_(); SELECT count(*) FROM pg_stat_user_functions", "0")
	sqltest.Run(conn, "SET track_functions = pl; SELECT outer_()")
	sqltest.Expect(t, c.Nodes[1].Connect(), `SELECT string_agg(concat_ws(' ', funcname, calls, total_time >= 20, self_time = total_time), ', ' ORDER BY funcname)
		FROM pg_stat_user_functions`, "inner_ 2 t t, outer_ 1 t f")
	sqltest.Expect(t, conn, "SELECT (SELECT count(*) FROM pg_stat_archiver) + (SELECT count(*) FROM pg_stat_wal) + (SELECT count(*) FROM pg_stat_bgwriter)", "3")
}

// TestSizes: those of all relations make up what the file has grown by, and follow changes at once.
func TestSizes(t *testing.T) {
	c := sqltest.Start(t, 2)
	writer, reader := c.Nodes[0].Connect(), c.Nodes[1].Connect()
	sqltest.Run(writer, "CREATE TABLE t(id int PRIMARY KEY, k text, v text, words tsvector); CREATE INDEX ON t(k); CREATE INDEX ON t USING gin (words)")
	used := func() (bytes int64) {
		r, err := c.Nodes[0].Store.First().Reader(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		defer r.Release()
		bytes, _ = r.Conn.QueryInt64("SELECT 4096 * (page_count - freelist_count) FROM pragma_page_count, pragma_freelist_count")
		return bytes
	}
	empty := used()
	for _, sql := range []string{
		"INSERT INTO t SELECT g, md5(g::text), repeat('v', CASE g % 1000 WHEN 0 THEN 200000 ELSE g % 300 END), to_tsvector('simple', g::text) FROM generate_series(1, 9000) g",
		"INSERT INTO t VALUES (0, '', repeat('v', 3000000))",
	} {
		sqltest.Expect(t, writer, sql, "")
		size, _ := strconv.ParseFloat(sqltest.Run(reader, "SELECT pg_total_relation_size('t')"), 64)
		if want := float64(used() - empty); size < 0.95*want || size > 1.05*want {
			t.Errorf("after %s: %.0f bytes, and the file has %.0f more", sql, size, want)
		}
	}
	sqltest.Expect(t, reader, `SELECT pg_total_relation_size('t') = pg_table_size('t') + pg_indexes_size('t')
		AND pg_indexes_size('t') = pg_relation_size('t_k_idx') + pg_total_relation_size('t_words_idx') AND pg_relation_size('pg_class') > 0`, "t")
	sqltest.Expect(t, writer, "BEGIN; CREATE TABLE u AS SELECT * FROM t; SELECT pg_relation_size('u') > 5e6", "t")
	sqltest.Expect(t, writer, "ROLLBACK; TRUNCATE t; CREATE TABLE sizes(n int8)", "")
	sqltest.Expect(t, reader, "INSERT INTO sizes VALUES (pg_relation_size('t')) RETURNING n", "4096")
	sqltest.Expect(t, reader, "SELECT (pg_relation_size('pg_tables'), pg_relation_size(1))", "(0,)")
}

func TestAutovacuumSetting(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := sqltest.Start(t, 1).Nodes[0].Connect()
		must(t, c, "ALTER SYSTEM SET autovacuum = false")
		must(t, c, "CREATE TABLE t AS SELECT generate_series(1, 5000) AS n")
		const analyzed = "SELECT count(*) FROM pg_stats WHERE tablename = 't'"
		time.Sleep(time.Minute)
		sqltest.Expect(t, c, analyzed, "0")
		must(t, c, "ALTER SYSTEM RESET autovacuum")
		time.Sleep(time.Minute)
		sqltest.Expect(t, c, analyzed, "1")
	})
}

// TestFewChangesAreNotAnalyzed: a table is sampled again once a tenth of its rows has changed, or all of them at once.
func TestFewChangesAreNotAnalyzed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := sqltest.Start(t, 1).Nodes[0].Connect()
		for _, step := range []struct{ sql, distinct string }{
			{"CREATE TABLE t AS SELECT generate_series(1, 5000) AS id, 0 AS n; CREATE INDEX ON t (n)", "1"},
			{"UPDATE t SET n = id % 10 WHERE id <= 300", "1"},
			{"UPDATE t SET n = id % 10 WHERE id <= 3000", "10"},
			{"CREATE TABLE large AS TABLE t; TRUNCATE t; INSERT INTO t SELECT g, g % 2 FROM generate_series(1, 100) g", "2"},
		} {
			must(t, c, step.sql)
			time.Sleep(time.Minute)
			sqltest.Expect(t, c, "SELECT n_distinct FROM pg_stats WHERE tablename = 't' AND attname = 'n'", step.distinct)
		}
	})
}
