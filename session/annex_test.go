package session_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"polyreme/internal/sqltest"
)

// The records that a large transaction sends ahead are those that apply makes of the same statements.
func TestRecordsSentAhead(t *testing.T) {
	const fill = "INSERT INTO t SELECT i, 0, repeat('x', i % 3 * 1500) FROM generate_series(1, 300) i"
	transactions := []string{
		fill + "; INSERT INTO heap SELECT generate_series(1, 300)",
		"UPDATE t SET n = 1; UPDATE t SET body = 'y' WHERE id % 7 = 0; UPDATE heap SET n = -n WHERE n = 5; DELETE FROM t WHERE id % 5 = 0",
		"UPDATE t SET id = id + 1000 WHERE id < 200; UPDATE t SET n = 2 WHERE id > 1100",
		"UPDATE heap SET n = n + 1; SAVEPOINT s; UPDATE heap SET n = 0; ROLLBACK TO s; SELECT pg_logical_emit_message(true, 'p', 'between'); DELETE FROM heap WHERE n > 200",
		"UPDATE t SET n = 3; ALTER TABLE t ADD more int DEFAULT 9; UPDATE t SET n = 4; ALTER TABLE t ALTER n TYPE numeric(4, 1); UPDATE t SET more = 8; ALTER TABLE t DROP more",
		"UPDATE t SET n = 5; TRUNCATE t; " + fill,
		"CREATE UNLOGGED TABLE quiet AS TABLE t",
		"CREATE TABLE brief AS TABLE t; UPDATE t SET n = 6; ALTER TABLE brief RENAME TO gone; DELETE FROM gone; DROP TABLE gone",
	}
	streamOf := func(cramped bool) (lines []string) {
		synctest.Test(t, func(t *testing.T) {
			c := sqltest.StartWith(t, 2, sqltest.Options{Cramped: cramped})
			writer, consumer := c.Nodes[1].Connect(), c.Nodes[0].Connect()
			builds := func() int {
				time.Sleep(5 * time.Second)
				all, err := c.Nodes[0].Store.First().Builds(t.Context())
				if err != nil {
					t.Fatal(err)
				}
				return len(all)
			}
			must(t, writer, "CREATE TABLE t (id int PRIMARY KEY, n int, body text); CREATE TABLE heap (n int); ALTER TABLE heap REPLICA IDENTITY FULL")
			must(t, writer, "SELECT pg_create_logical_replication_slot('s', 'test_decoding')")
			for _, sql := range transactions {
				must(t, writer, "BEGIN; "+sql+"; COMMIT; INSERT INTO heap VALUES (0)")
			}
			if kept, want := builds(), map[bool]int{true: len(transactions) - 1}[cramped]; kept != want {
				t.Errorf("%d annexes, want %d", kept, want)
			}
			for range 2 * len(transactions) {
				lines = append(lines, strings.Split(sqltest.Run(consumer, "SELECT data || E'\\n' FROM pg_logical_slot_get_changes('s', NULL, 1)"), "\n")...)
			}
			if left := builds(); left > 0 {
				t.Errorf("%d annexes are left", left)
			}
		})
		return lines
	}
	want, got := streamOf(false), streamOf(true)
	for i := range min(len(want), len(got)) {
		if got[i] != want[i] {
			t.Fatalf("record %d is %.200s, want %.200s", i, got[i], want[i])
		}
	}
	if len(got) != len(want) || len(want) < 3000 {
		t.Errorf("%d records, and %d from apply", len(got), len(want))
	}
}
