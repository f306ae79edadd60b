package session_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"polyreme/internal/sqltest"
)

// TestReadsWaitForTheirTables: on a node that is behind, by whichever way a table is changed or read; and for no others.
func TestReadsWaitForTheirTables(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nodes := sqltest.Start(t, 2).Nodes
		nodes[0].Query(`CREATE TABLE a (k int PRIMARY KEY); CREATE TABLE b (k int REFERENCES a ON DELETE CASCADE); CREATE VIEW v AS TABLE a;
			CREATE TABLE p (k int) PARTITION BY LIST (k); CREATE TABLE p1 PARTITION OF p DEFAULT; CREATE MATERIALIZED VIEW m AS TABLE a;
			CREATE FUNCTION f() RETURNS bigint STABLE LANGUAGE sql AS 'SELECT count(*) FROM b'; CREATE TABLE idle (); CREATE SEQUENCE s;
			CREATE TABLE c (k int PRIMARY KEY REFERENCES a ON DELETE CASCADE)`)
		writer, reader := nodes[0].Connect(), nodes[1].Connect()
		for _, c := range [][3]string{
			{"INSERT INTO a VALUES (1), (2)", "count(*) FROM v", "2"},
			{"INSERT INTO b TABLE a", "count(*) + f() FROM idle", "2"},
			{"DELETE FROM a WHERE k = 1", "count(*) FROM b", "1"},
			{"INSERT INTO a VALUES (3)", "count(*) FROM a WHERE k = 3", "1"},
			{"UPDATE a SET k = 4 WHERE k = 3", "count(*) FROM a WHERE k = 3", "0"},
			{"UPDATE a SET k = 5 WHERE k > 3", "count(*) FROM a WHERE k = 5", "1"},
			{"INSERT INTO a VALUES (5) ON CONFLICT (k) DO UPDATE SET k = 6", "count(*) FROM a WHERE k = 5", "0"},
			{"INSERT INTO c VALUES (6)", "count(*) FROM c WHERE k = 6", "1"},
			{"DELETE FROM a WHERE k = 6", "count(*) FROM c WHERE k = 6", "0"},
			{"INSERT INTO c VALUES (2); SELECT pg_sleep(1); DELETE FROM c", "count(*) FROM c WHERE k = 2", "0"},
			{"INSERT INTO a VALUES (7)", "(SELECT max(k) FROM a) FROM a WHERE k = 2", "7"},
			{"DELETE FROM a WHERE k = 7", "count(*) FROM a WHERE k = 7", "0"},
			{"INSERT INTO p1 VALUES (1)", "count(*) FROM p", "1"},
			{"UPDATE p SET k = 5", "k FROM p1", "5"},
			{"REFRESH MATERIALIZED VIEW m", "count(*) FROM m", "1"},
			{"TRUNCATE b", "count(*) FROM b", "0"},
			{"SELECT setval('s', 7)", "last_value FROM s, a", "7"},
			{"BEGIN; INSERT INTO b VALUES (2); PREPARE TRANSACTION 'x'; COMMIT PREPARED 'x'", "count(*) FROM b", "1"},
			{"CREATE OR REPLACE VIEW v AS TABLE p1; SELECT pg_sleep(0.0005); DELETE FROM p1", "count(*) FROM v", "0"},
		} {
			nodes[1].Query("SELECT " + c[1])
			for sql := range strings.SplitSeq(c[0], ";") {
				if _, err := writer.Exec(t.Context(), sql).ReadAll(); err != nil {
					t.Fatal(sql, err)
				}
			}
			sqltest.Expect(t, reader, "SELECT "+c[1], c[2])
		}
		if got := sqltest.Copy(writer, "COPY b FROM STDIN", strings.Repeat("2\n", 20_000)); got != "COPY 20000" {
			t.Fatal(got)
		}
		sqltest.Expect(t, writer, "INSERT INTO a VALUES (9) RETURNING k", "9")
		began := time.Now()
		sqltest.Expect(t, reader, "SELECT k FROM a WHERE k = 2", "2")
		if sqltest.Expect(t, reader, "SELECT count(*) FROM idle", "0"); time.Since(began) > 0 {
			t.Error("a read has waited for another table or row")
		}
		sqltest.Expect(t, reader, "SELECT count(*) FROM b", "20001")
	})
}
