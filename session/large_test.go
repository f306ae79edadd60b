package session_test

import (
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/sqltest"
	"polyreme/raftlog"
)

// duringPieces runs f once, before the next piece of a replaced table is applied. It returns how many tables' entries have come.
func duringPieces(c *sqltest.Cluster, f func()) (replaced *atomic.Int64) {
	var done atomic.Bool
	replaced = new(atomic.Int64)
	c.Watch(func(e *raftlog.Entry) {
		if hasKind(e, raftlog.OpAdoptTrees) {
			replaced.Add(1)
		} else if hasKind(e, raftlog.OpFillTree) && !done.Swap(true) {
			f()
		}
	})
	return replaced
}

// No entry of a large transaction has its rows, or goes over them.
func TestLargeTransactionsHaveShortEntries(t *testing.T) {
	onIndexedTable(t, func(t *testing.T, c *sqltest.Cluster, conn *pgconn.PgConn) {
		var replaced, long atomic.Int64
		c.Watch(func(e *raftlog.Entry) {
			for _, op := range e.Operations {
				if op.Kind == raftlog.OpAdoptTrees {
					replaced.Add(1)
				} else if op.Builds != "" || overflows(e) || op.ChangesRows() && op.Sets > 10 {
					long.Add(1)
				}
			}
		})
		for _, sql := range []string{
			"UPDATE t SET word = word || 'x'", "INSERT INTO t SELECT id + 1000, n, word FROM t", "DELETE FROM t WHERE id % 2 = 0",
			"CREATE TABLE k AS SELECT * FROM t", "ALTER TABLE k ADD PRIMARY KEY (id)", "ALTER TABLE k ALTER n TYPE text",
			"ALTER TABLE k ADD r float8 DEFAULT random()",
			"BEGIN; CREATE TABLE m (LIKE t); INSERT INTO m TABLE t; CREATE INDEX ON m USING gin ((ARRAY[n])); ALTER TABLE m ADD FOREIGN KEY (id) REFERENCES t; COMMIT",
		} {
			if got := runEach(conn, sql); got != "" || replaced.Swap(0) != 1 || long.Swap(0) > 0 {
				t.Errorf("%s: %q, or its entry was long", sql, got)
			}
		}
		rows := strings.Repeat("1\tone\n", 3000)
		if got := sqltest.Copy(conn, "COPY m (id, word) FROM STDIN", rows); got != "COPY 3000" || replaced.Load() != 1 || long.Load() > 0 {
			t.Errorf("COPY: %s, or its entry was long", got)
		}
		sqltest.Expect(t, c.Nodes[0].Connect(), "SELECT count(*) FROM m", "3300")
	})
}

// The new keys of a replaced table get their places among the stored ones.
func TestIndexesAfterLargeWrites(t *testing.T) {
	onIndexedTable(t, func(t *testing.T, c *sqltest.Cluster, conn *pgconn.PgConn) {
		replaced := duringPieces(c, func() {})
		for _, key := range []string{"PRIMARY KEY", "UNIQUE"} {
			must(t, conn, `DROP TABLE IF EXISTS d; CREATE TABLE d (id int `+key+`, n int); CREATE INDEX ON d (n DESC); CREATE INDEX ON d (abs(n)) WHERE id > -9;
				INSERT INTO d SELECT 2 * g, nullif(g % 50, 3) FROM generate_series(-999, 999) g`)
			replaced.Store(0)
			must(t, conn, `BEGIN; INSERT INTO d SELECT 6 * g + 1, nullif(g % 70, 4) FROM generate_series(-400, 400) g; UPDATE d SET n = -n WHERE id % 5 = 0;
				SAVEPOINT s; UPDATE d SET n = 0 WHERE id < 0; ROLLBACK TO s; COMMIT; SET enable_seqscan = off`)
			for _, where := range []string{"n > -99", "n IN (-69, -5, 0, 69)", "n IS NULL", "abs(n) = 10 AND id > -9", "id > 1990"} {
				const sums = "SELECT (count(*), sum(id), sum(id * n)) FROM "
				sqltest.Expect(t, conn, sums+"d WHERE "+where, sqltest.Run(conn, sums+"(TABLE d OFFSET 0) d WHERE "+where))
			}
			if replaced.Load() != 1 {
				t.Errorf("with %s the table was not replaced", key)
			}
		}
	})
}

// The indexes of a replaced table lose the entries of just the rows that are gone.
func TestIndexesAfterALargeDelete(t *testing.T) {
	onIndexedTable(t, func(t *testing.T, c *sqltest.Cluster, conn *pgconn.PgConn) {
		replaced := duringPieces(c, func() {})
		for _, more := range []string{
			"SELECT", "SAVEPOINT s; DELETE FROM d WHERE id < 0; ROLLBACK TO s", "UPDATE d SET m = 0 WHERE id > 0", "UPDATE d SET n = 1 WHERE id = 1",
		} {
			must(t, conn, `DROP TABLE IF EXISTS d; CREATE TABLE d (id int PRIMARY KEY, n int, m int); CREATE INDEX ON d (n); CREATE INDEX ON d (abs(n)) WHERE id > -9;
				INSERT INTO d SELECT g, g % 50, g FROM generate_series(-999, 999) g`)
			replaced.Store(0)
			must(t, conn, "BEGIN; DELETE FROM d WHERE id % 3 = 0; "+more+"; COMMIT; SET enable_seqscan = off")
			for _, where := range []string{"n > -99", "abs(n) >= 0 AND id > -9"} {
				const sums = "SELECT (count(*), sum(id * n)) FROM "
				sqltest.Expect(t, conn, sums+"d WHERE "+where, sqltest.Run(conn, sums+"(TABLE d OFFSET 0) d WHERE "+where))
			}
			if replaced.Load() != 1 {
				t.Errorf("with %s the table was not replaced", more)
			}
		}
	})
}

// While a table is on its way others read it as it was, and write. Only their COMMIT waits, and nothing is lost.
func TestOthersBesideAReplacedTable(t *testing.T) {
	onIndexedTable(t, func(t *testing.T, c *sqltest.Cluster, conn *pgconn.PgConn) {
		open, lone, reader := c.Nodes[0].Connect(), c.Nodes[1].Connect(), c.Nodes[0].Connect()
		sqltest.Expect(t, open, "CREATE TABLE other (n int)", "")
		sqltest.Expect(t, open, "BEGIN; UPDATE t SET n = -1 WHERE id = 1; INSERT INTO t (id) VALUES (-1)", "")
		sqltest.Expect(t, conn, "BEGIN; UPDATE t SET n = 100 WHERE id > 2", "")
		sqltest.Expect(t, reader, "DELETE FROM t WHERE id = 2", "") // its last statement has not seen that
		var waiting []<-chan string
		replaced := duringPieces(c, func() {
			sqltest.Expect(t, reader, "INSERT INTO other SELECT count(*) FROM t WHERE n = 100 RETURNING n", "0")
			waiting = append(waiting, sqltest.Later(t, open, "COMMIT"), sqltest.Later(t, lone, "INSERT INTO t (id) VALUES (-2)"))
		})
		sqltest.Expect(t, conn, "COMMIT", "")
		for _, answer := range waiting {
			if got := <-answer; got != "" {
				t.Errorf("a writer got %q", got)
			}
		}
		sqltest.Expect(t, reader, "SELECT (count(*), count(*) FILTER (WHERE n = 100), min(n), min(id)) FROM t", "(301,298,-1,-2)")
		if replaced.Load() != 1 {
			t.Errorf("the table was replaced %d times", replaced.Load())
		}
	})
}

// Others' DDL has the entry made again, and not the table sent again.
func TestSchemaChangesBesideAReplacedTable(t *testing.T) {
	onIndexedTable(t, func(t *testing.T, c *sqltest.Cluster, conn *pgconn.PgConn) {
		other := c.Nodes[0].Connect()
		replaced := duringPieces(c, func() { sqltest.Expect(t, other, "CREATE TABLE other (n int)", "") })
		if got := runEach(conn, "BEGIN; CREATE TABLE k AS TABLE t; ALTER TABLE k ADD PRIMARY KEY (raw); CREATE TABLE s AS SELECT raw FROM k LIMIT 1; "+
			"ALTER TABLE s ADD FOREIGN KEY (raw) REFERENCES k; COMMIT; SELECT count(*) FROM k NATURAL JOIN s"); got != "1" || replaced.Load() == 0 {
			t.Errorf("got %q after %d replacements", got, replaced.Load())
		}
	})
}

func TestCanceledReplacementIsSwept(t *testing.T) {
	onIndexedTable(t, func(t *testing.T, c *sqltest.Cluster, conn *pgconn.PgConn) {
		other, pid := c.Nodes[0].Connect(), sqltest.Run(conn, "SELECT pg_backend_pid()")
		duringPieces(c, func() {
			sqltest.Expect(t, other, "SELECT pg_cancel_backend("+pid+")", "t")
			synctest.Wait()
		})
		sqltest.Expect(t, conn, "UPDATE t SET n = 100", "ERROR 57014")
		sqltest.Expect(t, other, "UPDATE t SET n = n WHERE id = 1; SELECT count(*) FROM t WHERE n = 100", "0")
	})
}

// More rows than a write buffer holds in memory, while others commit what it has to see.
func TestSpilledBufferBesideWriters(t *testing.T) {
	onIndexedTable(t, func(t *testing.T, c *sqltest.Cluster, conn *pgconn.PgConn) {
		sqltest.Expect(t, conn, "BEGIN; CREATE TABLE wide AS SELECT id, repeat(word, 700) AS v FROM t; SAVEPOINT s; UPDATE wide SET v = upper(v)", "")
		sqltest.Expect(t, c.Nodes[0].Connect(), "DELETE FROM t WHERE id > 100", "")
		sqltest.Expect(t, conn, "SELECT count(*) FROM wide JOIN t USING (id) WHERE v = upper(repeat(word, 700))", "98")
		sqltest.Expect(t, conn, "ROLLBACK TO s; SET LOCAL polyreme.workspace_mem = '256MB'; COMMIT", "")
		sqltest.Expect(t, c.Nodes[0].Connect(), "SELECT count(*) FROM wide WHERE v = repeat(md5(id::text), 700)", "294")
	})
}

// The checks of locked rows do not pile up, whether or not there are writes between them.
func TestManyLockingStatements(t *testing.T) {
	onIndexedTable(t, func(t *testing.T, c *sqltest.Cluster, conn *pgconn.PgConn) {
		other := c.Nodes[0].Connect()
		sqltest.Expect(t, conn, "CREATE TABLE done (n int)", "")
		sqltest.Expect(t, conn, "BEGIN; INSERT INTO done VALUES (0)", "")
		loop := "DO 'BEGIN FOR i IN 1..1500 LOOP PERFORM FROM t WHERE id = i %% 100 + %d FOR UPDATE; %s END LOOP; END'"
		sqltest.Expect(t, conn, fmt.Sprintf(loop, 1, "INSERT INTO done VALUES (i);")+"; SAVEPOINT s", "")
		sqltest.Expect(t, conn, fmt.Sprintf(loop, 101, "")+"; DELETE FROM done; ROLLBACK TO s", "")
		sqltest.Expect(t, other, "SELECT id FROM t WHERE id = 50 FOR UPDATE NOWAIT", "ERROR 55P03")
		sqltest.Expect(t, other, "UPDATE t SET n = 1 WHERE id = 150 RETURNING id", "150")
		sqltest.Expect(t, conn, "COMMIT", "")

		sqltest.Expect(t, conn, "BEGIN; INSERT INTO done VALUES (0); "+fmt.Sprintf(loop, 1, ""), "")
		var conditions atomic.Int64
		c.Watch(func(e *raftlog.Entry) { conditions.Store(max(conditions.Load(), int64(len(e.Unchanged)))) })
		sqltest.Expect(t, conn, "COMMIT", "")
		sqltest.Expect(t, other, "SELECT count(*) FROM done", "1502")
		if conditions.Load() != 2 {
			t.Errorf("the entry has %d conditions, not those of its locks now and since its beginning", conditions.Load())
		}
	})
}

// An upsert that takes its search back must find its place in a script whose steps have been joined.
func TestUpsertMeetsDeletedRowInLongBlock(t *testing.T) {
	onIndexedTable(t, func(t *testing.T, c *sqltest.Cluster, conn *pgconn.PgConn) {
		sqltest.Expect(t, conn, `CREATE TABLE done (n int); CREATE TABLE k (id int PRIMARY KEY, n int); INSERT INTO k VALUES (1, 0);
			CREATE FUNCTION pass() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
			CREATE TRIGGER pass BEFORE INSERT ON k FOR EACH ROW EXECUTE FUNCTION pass()`, "")
		sqltest.Expect(t, conn, "BEGIN ISOLATION LEVEL REPEATABLE READ; INSERT INTO done SELECT generate_series(1, 2000); INSERT INTO done VALUES (0)", "")
		sqltest.Expect(t, conn, "DO 'BEGIN FOR i IN 1..500 LOOP INSERT INTO done VALUES (i); END LOOP; END'; SET LOCAL polyreme.workspace_mem = '256MB'", "")
		sqltest.Expect(t, conn, "DO 'BEGIN FOR i IN 1..999 LOOP INSERT INTO done VALUES (i); END LOOP; END'", "")
		sqltest.Expect(t, c.Nodes[0].Connect(), "DELETE FROM k", "")
		sqltest.Expect(t, conn, "INSERT INTO k VALUES (1, 1) ON CONFLICT (id) DO UPDATE SET n = 2 RETURNING n", "1")
		sqltest.Expect(t, conn, "COMMIT; SELECT count(*) FROM done", "3500")
	})
}

// Rows for partitions are written together, and an error still has the line and the key of its own.
func TestCopyIntoPartitionsNamesItsLine(t *testing.T) {
	onIndexedTable(t, func(t *testing.T, _ *sqltest.Cluster, conn *pgconn.PgConn) {
		sqltest.Expect(t, conn, `CREATE TABLE p (id int PRIMARY KEY) PARTITION BY HASH (id);
			CREATE TABLE p0 PARTITION OF p FOR VALUES WITH (MODULUS 2, REMAINDER 0); CREATE TABLE p1 PARTITION OF p FOR VALUES WITH (MODULUS 2, REMAINDER 1)`, "")
		for _, bad := range []int{9, 500, 999} {
			var rows strings.Builder
			for line := 1; line <= 1000; line++ {
				if line == bad {
					rows.WriteString("7\n")
				} else {
					fmt.Fprintln(&rows, line)
				}
			}
			_, err := conn.CopyFrom(t.Context(), strings.NewReader(rows.String()), "COPY p FROM STDIN")
			if e, ok := errors.AsType[*pgconn.PgError](err); !ok || e.Where != fmt.Sprint("COPY p, line ", bad) || e.Detail != "Key (id)=(7) already exists." {
				t.Errorf("line %d: %#v", bad, err)
			}
		}
	})
}

// The queries of constraints do not pile up either, and still find what others have committed meanwhile.
func TestManyCheckedStatements(t *testing.T) {
	onIndexedTable(t, func(t *testing.T, c *sqltest.Cluster, conn *pgconn.PgConn) {
		other := c.Nodes[0].Connect()
		sqltest.Expect(t, conn, `CREATE TABLE whole (id int PRIMARY KEY) PARTITION BY HASH (id); CREATE TABLE part PARTITION OF whole FOR VALUES WITH (MODULUS 1, REMAINDER 0);
			INSERT INTO whole VALUES (1); CREATE TABLE k (id int UNIQUE DEFERRABLE, whole int REFERENCES whole, during int4range, EXCLUDE USING gist (during WITH &&))`, "")
		// Each row takes the range of one that has gone, so a query is right only in its place.
		loop := `DO 'BEGIN FOR i IN %d..%d LOOP INSERT INTO k VALUES (i, 1, int4range(i / 2, i / 2 + 1));
			IF i %% 2 = 0 THEN DELETE FROM k WHERE id = i; END IF; END LOOP; END'`
		sqltest.Expect(t, conn, "BEGIN;"+fmt.Sprintf(loop, 0, 599)+"; SAVEPOINT s;"+fmt.Sprintf(loop, 600, 799)+"; ROLLBACK TO s", "")
		sqltest.Expect(t, other, "INSERT INTO k VALUES (-1, 1, '[-5,-4)')", "")
		sqltest.Expect(t, conn, "SELECT count(*) FROM k", "301")
		sqltest.Expect(t, conn, "INSERT INTO k VALUES (-2, 1, '[7,8)')", "ERROR 23P01")
		sqltest.Expect(t, conn, "ROLLBACK TO s; COMMIT", "")
		sqltest.Expect(t, other, "SELECT count(*) FROM k", "301")
	})
}

// Deferred events of many statements wait in a file, in the order in which they came.
func TestManyDeferredEvents(t *testing.T) {
	onIndexedTable(t, func(t *testing.T, _ *sqltest.Cluster, conn *pgconn.PgConn) {
		sqltest.Expect(t, conn, `CREATE TABLE k (id int, filler text); CREATE TABLE fired (at serial, name text, id int);
			CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO fired (name, id) VALUES (TG_NAME, NEW.id); RETURN NULL; END';
			CREATE CONSTRAINT TRIGGER a AFTER INSERT ON k INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION note();
			CREATE CONSTRAINT TRIGGER b AFTER INSERT ON k INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION note();
			CREATE CONSTRAINT TRIGGER c AFTER INSERT ON k INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION note(); SET work_mem = '64kB'`, "")
		loop := "DO $$ BEGIN FOR i IN %d..%d LOOP INSERT INTO k VALUES (i, repeat('x', 1000)); END LOOP; END $$"
		sqltest.Expect(t, conn, "BEGIN; SET LOCAL temp_file_limit = 0;"+fmt.Sprintf(loop, 1, 50), "ERROR 53400")
		sqltest.Expect(t, conn, "ROLLBACK; BEGIN;"+fmt.Sprintf(loop, 1, 50)+"; SAVEPOINT s;"+fmt.Sprintf(loop, 901, 950)+"; ROLLBACK TO s", "")
		sqltest.Expect(t, conn, "INSERT INTO k SELECT generate_series(51, 150), repeat('x', 1000); SET CONSTRAINTS b IMMEDIATE; SELECT count(*) FROM fired WHERE name = 'b'", "150")
		sqltest.Expect(t, conn, "COMMIT", "")
		sqltest.Expect(t, conn, "SELECT (count(*), bool_and(at = place)) FROM (SELECT at - min(at) OVER () + 1 AS at, "+
			"row_number() OVER (ORDER BY name <> 'b', id, name) AS place FROM fired) f", "(450,t)")
	})
}

// The locks of lone writes may yield to others. A table that is replaced must not undo what those have done.
func TestReplacementOfYieldingWritesLosesNothing(t *testing.T) {
	onIndexedTable(t, func(t *testing.T, c *sqltest.Cluster, conn *pgconn.PgConn) {
		block, other := c.Nodes[0].Connect(), c.Nodes[0].Connect()
		must(t, other, "CREATE TABLE gate (id int PRIMARY KEY); INSERT INTO gate VALUES (1); UPDATE t SET n = 0")
		must(t, block, "BEGIN; SELECT FROM gate FOR UPDATE")
		time.Sleep(time.Minute) // Writes to t are optimistic again.
		var writes strings.Builder
		for id := 1; id <= 300; id++ {
			fmt.Fprintf(&writes, "UPDATE t SET n = n + 1 WHERE id = %d;", id)
		}
		replaced := duringPieces(c, func() {})
		answer := sqltest.Later(t, conn, writes.String()+"DELETE FROM gate WHERE id = 1")
		must(t, other, "UPDATE t SET n = n + 10 WHERE id = 1")
		must(t, block, "COMMIT")
		if got := <-answer; got != "" || replaced.Load() != 1 {
			t.Errorf("the writes give %q after %d replacements", got, replaced.Load())
		}
		sqltest.Expect(t, other, "SELECT n FROM t WHERE id = 1", "11")
	})
}

// TestWaiterFollowsManyKeys: a statement that waits while many rows get other keys finds its row, or else fails.
func TestWaiterFollowsManyKeys(t *testing.T) {
	for rows, want := range map[string]string{"40000": "-39000", "100001": "ERROR 40001"} {
		t.Run(rows, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				node := sqltest.StartWith(t, 1, sqltest.Options{Unchecked: true}).Nodes[0]
				large, waiter := node.Connect(), node.Connect()
				must(t, large, "CREATE TABLE t (id int PRIMARY KEY, code int, n int); INSERT INTO t SELECT i, i FROM generate_series(1, "+rows+") i")
				must(t, large, "CREATE TABLE child (id int PRIMARY KEY REFERENCES t)")
				must(t, large, "BEGIN; UPDATE t SET id = -id")
				orphan := sqltest.Later(t, node.Connect(), "INSERT INTO child VALUES (5)")
				answer := sqltest.Later(t, waiter, "UPDATE t SET n = 1 WHERE code = 39000 RETURNING id")
				must(t, large, "COMMIT")
				if got := <-answer; got != want {
					t.Errorf("the UPDATE gives %q, want %q", got, want)
				}
				if got := <-orphan; got != "ERROR 23503" {
					t.Errorf("the INSERT of a child gives %q", got)
				}
			})
		})
	}
}
