package session_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/sqltest"
)

const readings = `CREATE TYPE level AS ENUM ('low', 'high');
CREATE TABLE reading (id bigint PRIMARY KEY, sensor int, level level, amount numeric, at timestamptz, note text);
INSERT INTO reading SELECT i * i::bigint - 5000, nullif(i % 53, 0), (enum_range(NULL::level))[1 + i % 2], round(i / 7.0, i % 4),
	timestamptz '2025-01-01Z' + i * interval '7 min', repeat(md5(i::text), 1 + i % 1000 / 999 * 300) FROM generate_series(1, 20000) i;
CREATE TABLE sensor AS SELECT i id, 'sensor ' || i AS name FROM generate_series(1, 50) i; ALTER TABLE sensor ADD PRIMARY KEY (id);
CREATE TABLE part (LIKE reading) PARTITION BY RANGE (sensor); CREATE TABLE part_none PARTITION OF part FOR VALUES FROM (-9) TO (0);
CREATE TABLE part_low PARTITION OF part FOR VALUES FROM (0) TO (20); CREATE TABLE part_rest PARTITION OF part DEFAULT; INSERT INTO part TABLE reading`

func startReadings(t *testing.T) (*sqltest.Node, *pgconn.PgConn) {
	n := sqltest.StartWith(t, 1, sqltest.Options{Unchecked: testing.Short()}).Nodes[0] // In make race the comparison of 150 commits takes many minutes.
	n.Query(readings)
	n.Query("ANALYZE")
	conn := n.Connect()
	sqltest.Expect(t, conn, inParallel+"SET TIME ZONE 'Asia/Kolkata'; SET work_mem = '64kB'", "")
	return n, conn
}

// rowsInOrder returns the rows of a query as they come, and then its error.
func rowsInOrder(t *testing.T, conn *pgconn.PgConn, sql string) (rows []string) {
	result := conn.ExecParams(t.Context(), sql, nil, nil, nil, nil)
	for result.NextRow() {
		rows = append(rows, fmt.Sprintf("%q", result.Values()))
	}
	_, err := result.Close()
	return append(rows, fmt.Sprint(err))
}

// Workers give the rows that one goroutine gives, in the same order.
func TestParallelQueries(t *testing.T) {
	_, conn := startReadings(t)
	for _, c := range [][2]string{
		{"SELECT id, level::text, at::text, md5(note) FROM reading", "Parallel Seq Scan"},
		{"SELECT count(*), count(sensor), sum(sensor), avg(sensor), sum(id), avg(id), sum(amount), avg(amount * 2), min(note), max(level), bool_and(id > 0) FROM reading", "Partial Aggregate"},
		{"SELECT count(*), sum(sensor), avg(id), avg(amount), max(note), bool_or(id > 0) FROM reading WHERE note || id LIKE '%x%'", "Finalize Aggregate"},
		{"SELECT sum(CASE sensor WHEN 1 THEN 'Infinity' ELSE amount END), sum(id * 20000000000), count(*) FILTER (WHERE sensor > 9) FROM reading", "Partial Aggregate"},
		{"SELECT level, sensor, sum(amount), min(at) FROM reading GROUP BY 1, 2", "Partial HashAggregate"},
		{"SELECT DISTINCT sensor FROM reading", "Gather"},
		{"SELECT sum(amount::float8 / 3), md5(string_agg(note, ',')) FROM reading WHERE note LIKE '%a%'", "Gather"},
		{"SELECT r.id, name FROM reading r LEFT JOIN sensor s ON s.id = sensor AND name LIKE '%1%'", "Parallel Seq Scan on reading"},
		{"SELECT a.id, b.id FROM reading a JOIN reading b ON b.note = a.note AND b.sensor < 30", "Hash Join"},
		{"SELECT id FROM reading r WHERE NOT EXISTS (SELECT FROM reading WHERE id = r.id + 3) AND amount > (SELECT avg(amount) FROM reading)", "Anti Join"},
		{"SELECT id, (SELECT name FROM sensor WHERE id = sensor), x FROM reading, generate_series(1, sensor % 3) x", "Parallel Seq Scan on reading"},
		{"WITH s AS MATERIALIZED (SELECT sensor, count(*) n FROM reading GROUP BY 1) SELECT id FROM reading r WHERE sensor IN (SELECT sensor FROM s WHERE n > r.id % 400)", "Gather"},
		{"SELECT level, count(*) FROM part WHERE note > '8' GROUP BY 1", "Parallel Seq Scan on part_low"},
		{"SELECT id FROM reading WHERE note LIKE '%ab%' ORDER BY sensor LIMIT 40", "Gather"},
		{"SELECT id, 1000 / (id - 224995000) FROM reading", "Gather"}, // the error comes after 14,999 rows
	} {
		sqltest.Expect(t, conn, "SET max_parallel_workers_per_gather = 0", "")
		want := rowsInOrder(t, conn, c[0])
		if plan := sqltest.Run(conn, "EXPLAIN "+c[0]); strings.Contains(plan, "Gather") {
			t.Errorf("%s has a parallel plan without workers:\n%s", c[0], plan)
		}
		sqltest.Expect(t, conn, "RESET max_parallel_workers_per_gather", "")
		if plan := sqltest.Run(conn, "EXPLAIN "+c[0]); !strings.Contains(plan, c[1]) || !strings.Contains(plan, "Gather") {
			t.Errorf("%s has no %s:\n%s", c[0], c[1], plan)
		}
		if got := rowsInOrder(t, conn, c[0]); len(want) < 2 || !slices.Equal(got, want) {
			t.Errorf("%s: %d rows end with %.200q, want %d that end with %.200q", c[0], len(got), got[max(len(got)-2, 0):], len(want), want[max(len(want)-2, 0):])
		}
	}
}

// What a worker could not compute as its session does has no parallel plan.
func TestQueriesWithoutWorkers(t *testing.T) {
	_, conn := startReadings(t)
	sqltest.Expect(t, conn, "CREATE FUNCTION twice(int) RETURNS int STABLE LANGUAGE plpgsql AS 'BEGIN RETURN 2 * $1; END'", "")
	for _, sql := range []string{
		"SELECT id FROM reading WHERE random() < 0.5", "SELECT twice(sensor) FROM reading", "SELECT id FROM reading WHERE sensor = pg_backend_pid()",
		"SELECT id FROM reading WHERE note = current_setting('work_mem')", "SELECT id FROM reading FOR UPDATE", "DELETE FROM reading WHERE note > 'a'",
		"SELECT id FROM reading WHERE note = inet_client_addr()::text", "SELECT id, txid_current() FROM reading",
	} {
		if plan := sqltest.Run(conn, "EXPLAIN "+sql); !strings.Contains(plan, "Seq Scan") || strings.Contains(plan, "Gather") {
			t.Errorf("%s:\n%s", sql, plan)
		}
	}
}

// A query gives its workers back however it ends. In a transaction that has written it gets none, and sees its own rows.
func TestWorkersAreGivenBack(t *testing.T) {
	_, conn := startReadings(t)
	launched := func() bool {
		plan := sqltest.Run(conn, "EXPLAIN ANALYZE SELECT count(*) FROM reading WHERE note > '8'")
		return strings.Contains(plan, "Workers Launched") && !strings.Contains(plan, "Workers Launched: 0")
	}
	for sql, want := range map[string]string{
		"SELECT count(*) FROM (SELECT FROM reading WHERE note LIKE '%abc%' LIMIT 90) s":                                                 "90",
		"SELECT sum(1 / (sensor - 7)) FROM reading":                                                                                     "22012",
		"SET LOCAL statement_timeout = 50; SELECT count(*) FROM reading a, reading b, reading c WHERE a.note || b.note = c.note || 'x'": "57014",
	} {
		if got := sqltest.Run(conn, sql); !strings.Contains(got, want) || !launched() {
			t.Errorf("%s gives %s, want %s, and workers for the next query", sql, got, want)
		}
	}
	sqltest.Expect(t, conn, "BEGIN; DELETE FROM reading WHERE id < 0; SELECT count(*) FROM reading", "19930")
	if launched() {
		t.Error("a transaction that has written gets workers")
	}
}

// All workers read one state, while others change the rows.
func TestWorkersShareASnapshot(t *testing.T) {
	n, conn := startReadings(t)
	const sum = "SELECT sum(amount) FROM reading"
	want, writer := sqltest.Run(conn, sum), n.Connect()
	var writing sync.WaitGroup
	done := make(chan struct{})
	writing.Go(func() {
		defer close(done)
		for range 150 {
			sqltest.Expect(t, writer, "UPDATE reading SET amount = amount + sign(id) WHERE id IN (-4999, 399995000)", "")
		}
	})
	defer writing.Wait()
	for running := true; running; {
		select {
		case <-done:
			running = false
		default:
		}
		sqltest.Expect(t, conn, sum, want)
	}
}
