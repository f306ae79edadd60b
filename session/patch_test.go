package session_test

import (
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/sqltest"
	"polyreme/pgsql/builtin"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/sqlfsm/sqlite"
)

// With littleMemory 150 rows of w are many, and yet a small part of it. The same goes for heap, which has no key.
const wideTables = `CREATE TYPE mood AS ENUM ('sad', 'glad');
	CREATE TABLE w (id int PRIMARY KEY, n int CHECK (n < 1000), t int REFERENCES t, word text UNIQUE, m mood, filler text);
	INSERT INTO w SELECT n, 0, 1, n, 'sad', repeat('x', 3000) FROM generate_series(1, 900) n;
	CREATE INDEX ON w (m, n); CREATE INDEX ON w USING gin ((ARRAY[n])); CREATE TABLE heap AS SELECT id, n, filler FROM w; CREATE INDEX ON heap (n)`

func onWideTables(t *testing.T, test func(t *testing.T, c *sqltest.Cluster, conn *pgconn.PgConn)) {
	onIndexedTable(t, func(t *testing.T, c *sqltest.Cluster, _ *pgconn.PgConn) {
		conn := c.Nodes[0].Connect()
		sqltest.Expect(t, conn, wideTables, "")
		sqltest.Expect(t, conn, littleMemory, "")
		test(t, c, conn)
	})
}

func grafts(n *sqltest.Node) uint64 {
	synctest.Wait()
	return n.Store.First().Stats().Grafts
}

// beforeKind runs f once, before the next entry with an operation of a kind is applied.
func beforeKind(c *sqltest.Cluster, kind raftlog.OpKind, f func()) {
	var done atomic.Bool
	c.Watch(func(e *raftlog.Entry) {
		if hasKind(e, kind) && !done.Swap(true) {
			f()
		}
	})
}

func TestPatchesHaveShortEntries(t *testing.T) {
	onWideTables(t, func(t *testing.T, c *sqltest.Cluster, conn *pgconn.PgConn) {
		var long atomic.Int64
		c.Watch(func(e *raftlog.Entry) {
			for _, op := range e.Operations {
				if overflows(e) || op.ChangesRows() && op.Sets > 10 && op.Table != "" {
					long.Add(1)
				}
			}
		})
		for i, k := range []struct{ sql, query, want string }{
			{"UPDATE w SET n = 1, m = 'glad' WHERE id % 6 = 0", "SELECT count(*) FROM w WHERE ARRAY[n] @> '{1}' AND m > 'sad'", "150"},
			{"INSERT INTO w (id, n, t) SELECT -id, 2, id FROM t WHERE id <= 150", "SELECT count(*) FROM w WHERE n = 2", "150"},
			{"UPDATE w SET id = id - 1000, word = id WHERE id < 0", "SELECT (min(id), count(word)) FROM w", "(-1150,1050)"},
			{"DELETE FROM w WHERE id < 0", "SELECT count(*) FROM w", "900"},
			{"BEGIN; INSERT INTO heap SELECT id, 3 FROM t; DELETE FROM heap WHERE n = 3 AND id > 200; UPDATE heap SET n = 4 WHERE n = 3; COMMIT", "SELECT sum(n) FROM heap", "800"},
			{"BEGIN;" + strings.Repeat("UPDATE w SET n = n + 1 WHERE id = 1;", 60) + "COMMIT", "SELECT n FROM w WHERE id = 1", "60"},
			{
				"BEGIN; CREATE TEMP TABLE ids ON COMMIT DROP AS SELECT id FROM w WHERE id < 4; SAVEPOINT s; DELETE FROM w WHERE id < 100; ROLLBACK TO s;" +
					"SET LOCAL timezone = 'Asia/Tokyo'; UPDATE w SET n = 6 WHERE id <= 150 AND id NOT IN (TABLE ids); COMMIT",
				"SELECT count(*) FROM w WHERE n = 6", "147",
			},
			{"BEGIN; CREATE SCHEMA s; UPDATE heap SET n = 9 WHERE id BETWEEN 301 AND 450; COMMIT", "SELECT count(*) FROM heap WHERE n = 9", "150"},
			{"BEGIN; UPDATE t SET n = 7; UPDATE w SET n = 7 WHERE id <= 150; UPDATE heap SET n = 7 WHERE id <= 150; COMMIT", "SELECT count(*) FROM w JOIN t USING (id, n)", "150"},
			{"BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT FROM w WHERE false; UPDATE w SET n = 8 WHERE n = 7; COMMIT", "SELECT count(*) FROM w WHERE n = 8", "150"},
			{"BEGIN; UPDATE w SET n = 10 WHERE id <= 150; ALTER TABLE w ALTER n SET NOT NULL; COMMIT", "SELECT count(*) FROM w WHERE n = 10", "150"},
			{"BEGIN; UPDATE heap SET n = 11 WHERE id <= 150; ALTER TABLE heap DROP id; COMMIT", "SELECT count(*) FROM heap WHERE n = 11", "300"},
			{
				"BEGIN; ALTER TABLE w ADD at timestamptz DEFAULT now(); UPDATE w SET at = NULL WHERE id <= 70; INSERT INTO w (id, n) VALUES (0, 0);" +
					"ALTER TABLE w ADD b int NOT NULL DEFAULT 2; UPDATE w SET b = 3 WHERE id BETWEEN 51 AND 120; COMMIT",
				"SELECT (count(at), count(DISTINCT at), sum(b)) FROM w", "(831,1,1872)",
			},
			{
				"BEGIN; CREATE TYPE size AS ENUM ('S', 'L'); CREATE TABLE r (id int PRIMARY KEY); INSERT INTO r VALUES (1); DROP INDEX w_array_idx;" +
					"ALTER TABLE w DROP word, ADD s size, ADD r int REFERENCES r; UPDATE w SET s = 'L', r = 1, m = 'glad' WHERE id BETWEEN 1 AND 150; COMMIT",
				"SELECT sum(r) FROM w WHERE s > 'S' AND m > 'sad'", "150",
			},
		} {
			if got := runEach(conn, k.sql); got != "" || long.Swap(0) > 0 {
				t.Errorf("%s: %q, or its entry was long", k.sql, got)
			}
			for _, n := range c.Nodes {
				if sqltest.Expect(t, n.Connect(), k.query, k.want); grafts(n) != uint64(i+1) {
					t.Fatalf("%s: %s has had %d grafts", k.sql, n.Name, grafts(n))
				}
			}
		}
		for _, between := range []string{"ALTER TABLE w DROP b", "CREATE INDEX ON w (t)"} { // these have the table replaced
			sql := "BEGIN; UPDATE w SET n = 12 WHERE id <= 70; " + between + "; UPDATE w SET n = n + 1 WHERE id <= 70; COMMIT; SELECT count(*) FROM w WHERE n = 13"
			if got := runEach(conn, sql); got != "71" || long.Load() > 0 {
				t.Errorf("with %s: %q, or its entry was long", between, got)
			}
		}
		sqltest.Expect(t, conn, "UPDATE w SET n = id * 7 WHERE id <= 150", "ERROR 23514")
	})
}

// Others read the table as it was, and write elsewhere. Who waits for a row follows it.
func TestOthersBesideAPatch(t *testing.T) {
	onWideTables(t, func(t *testing.T, c *sqltest.Cluster, conn *pgconn.PgConn) {
		open, waiter, reader := c.Nodes[0].Connect(), c.Nodes[0].Connect(), c.Nodes[0].Connect()
		sqltest.Expect(t, open, "BEGIN; UPDATE w SET n = -1 WHERE id = 900", "")
		sqltest.Expect(t, conn, "BEGIN; UPDATE w SET id = -id, filler = '' WHERE id <= 150", "")
		sqltest.Expect(t, reader, "DELETE FROM w WHERE id = 899", "") // its last statement has not seen that
		waiting := []<-chan string{sqltest.Later(t, waiter, "UPDATE w SET n = -2 WHERE word = '5'")}
		beforeKind(c, raftlog.OpApplyPatch, func() {
			sqltest.Expect(t, reader, "INSERT INTO t (id) SELECT 1000 + min(id) FROM w RETURNING id", "1001")
			waiting = append(waiting, sqltest.Later(t, open, "COMMIT"))
		})
		sqltest.Expect(t, conn, "COMMIT", "")
		for _, answer := range waiting {
			if got := <-answer; got != "" {
				t.Errorf("a writer got %q", got)
			}
		}
		sqltest.Expect(t, reader, "SELECT (count(*), min(id), sum(n)) FROM w", "(899,-150,-3)")
		if grafts(c.Nodes[0]) != 1 {
			t.Error("there was no graft")
		}
	})
}

// A node that has lost its graft comes to the same rows.
func TestPatchWithoutAGraft(t *testing.T) {
	onWideTables(t, func(t *testing.T, c *sqltest.Cluster, conn *pgconn.PgConn) {
		store := c.Nodes[0].Store.First()
		beforeKind(c, raftlog.OpApplyPatch, func() {
			builds, _ := store.Builds(t.Context())
			err := store.Graft(t.Context(), sqlfsm.Patch{Build: builds[0], Tables: []string{"pg_class"}}, func(*sqlite.Conn, *builtin.Env) error { return nil })
			if err == nil || !strings.Contains(err.Error(), "other tables") {
				t.Errorf("a graft for the wrong table: %v", err)
			}
		})
		sqltest.Expect(t, conn, "UPDATE heap SET n = id WHERE id % 3 = 0", "")
		for i, n := range c.Nodes {
			if sqltest.Expect(t, n.Connect(), "SELECT count(*) FROM heap WHERE n > 0", "300"); grafts(n) != uint64(i) {
				t.Errorf("%s has had %d grafts", n.Name, grafts(n))
			}
		}
	})
}

func TestCanceledPatchIsSwept(t *testing.T) {
	onWideTables(t, func(t *testing.T, c *sqltest.Cluster, conn *pgconn.PgConn) {
		other, pid := c.Nodes[0].Connect(), sqltest.Run(conn, "SELECT pg_backend_pid()")
		beforeKind(c, raftlog.OpFillTree, func() {
			sqltest.Expect(t, other, "SELECT pg_cancel_backend("+pid+")", "t")
			synctest.Wait()
		})
		sqltest.Expect(t, conn, "UPDATE w SET n = 1 WHERE id <= 150", "ERROR 57014")
		sqltest.Expect(t, other, "UPDATE w SET n = n WHERE id = 1; SELECT sum(n) FROM w", "0")
	})
}

// A row may be longer than any entry.
func TestLongRowsGoAheadInParts(t *testing.T) {
	onWideTables(t, func(t *testing.T, c *sqltest.Cluster, conn *pgconn.PgConn) {
		var longest atomic.Int64
		c.Watch(func(e *raftlog.Entry) { longest.Store(max(longest.Load(), int64(e.SizeMax()))) })
		sqltest.Expect(t, conn, "UPDATE heap SET filler = repeat(md5(id::text), 2000) WHERE id IN (1, 2, 900)", "")
		sqltest.Expect(t, conn, "CREATE TABLE twin AS SELECT * FROM heap WHERE id < 9 OR id = 900", "")
		for _, n := range c.Nodes {
			if sqltest.Expect(t, n.Connect(), "SELECT count(*) FROM heap NATURAL JOIN twin WHERE filler = repeat(md5(id::text), 2000)", "3"); grafts(n) != 1 {
				t.Errorf("%s has had %d grafts", n.Name, grafts(n))
			}
		}
		if longest.Load() > 32_000 {
			t.Errorf("an entry has %d bytes", longest.Load())
		}
	})
}

// A concurrent build follows a large transaction, however much of the table that changes.
func TestPatchBesideAConcurrentBuild(t *testing.T) {
	onIndexedTable(t, func(t *testing.T, c *sqltest.Cluster, conn *pgconn.PgConn) {
		writer := c.Nodes[0].Connect()
		sqltest.Expect(t, writer, littleMemory, "")
		beforeKind(c, raftlog.OpFillTree, func() { sqltest.Expect(t, writer, "UPDATE t SET word = 'w' || id", "") })
		sqltest.Expect(t, conn, "CREATE UNIQUE INDEX CONCURRENTLY ON t (word)", "")
		for _, n := range c.Nodes {
			if sqltest.Expect(t, n.Connect(), "SELECT id FROM t WHERE word = 'w77'", "77"); grafts(n) != 1 {
				t.Errorf("%s has had %d grafts", n.Name, grafts(n))
			}
		}
	})
}

// A prepared transaction makes no entry long. Its COMMIT waits for the table, and nothing is lost.
func TestPreparedBesideALargeTransaction(t *testing.T) {
	onWideTables(t, func(t *testing.T, c *sqltest.Cluster, conn *pgconn.PgConn) {
		other, third := c.Nodes[0].Connect(), c.Nodes[0].Connect()
		for kind, table := range map[raftlog.OpKind]string{raftlog.OpAdoptTrees: "t", raftlog.OpApplyPatch: "w"} {
			sqltest.Expect(t, other, "BEGIN; UPDATE "+table+" SET n = 500 WHERE id = 1; PREPARE TRANSACTION 'p'", "")
			var waiting <-chan string
			beforeKind(c, kind, func() {
				sqltest.Expect(t, third, "CREATE TABLE beside_"+table+" ()", "") // has the prepared one tried
				waiting = sqltest.Later(t, other, "COMMIT PREPARED 'p'")
			})
			if sqltest.Expect(t, conn, "UPDATE "+table+" SET n = 500 WHERE id BETWEEN 2 AND 300", ""); waiting == nil {
				t.Fatalf("the entry for %s was long", table)
			} else if got := <-waiting; got != "" {
				t.Errorf("COMMIT PREPARED beside %s: %q", table, got)
			}
			sqltest.Expect(t, conn, "SELECT count(*) FROM "+table+" WHERE n = 500", "300")
		}
		if grafts(c.Nodes[0]) != 1 {
			t.Error("there was no graft")
		}
		sqltest.Expect(t, conn, "BEGIN; UPDATE heap SET filler = filler || 'y'; PREPARE TRANSACTION 'p'", "ERROR 54000")
	})
}

// A patch changes the inverted indexes that its table has when its rows change, whatever later DDL does with them.
func TestPatchBeforeDDLOfInvertedIndexes(t *testing.T) {
	onWideTables(t, func(t *testing.T, _ *sqltest.Cluster, conn *pgconn.PgConn) {
		sqltest.Expect(t, conn, `CREATE TABLE parts (id int, n int, filler text) PARTITION BY LIST (n); CREATE TABLE part PARTITION OF parts DEFAULT;
			INSERT INTO parts SELECT id, n, filler FROM w`, "")
		for _, k := range []struct{ sql, query string }{
			{"UPDATE parts SET n = 1 WHERE id <= 150; CREATE INDEX ON parts USING gin ((ARRAY[n]))", "SELECT count(*) FROM parts WHERE ARRAY[n] @> '{1}'"},
			{"UPDATE heap SET n = 1 WHERE id <= 150; CREATE INDEX ON heap USING gin ((ARRAY[n]))", "SELECT count(*) FROM heap WHERE ARRAY[n] @> '{1}'"},
			{"UPDATE w SET n = 1 WHERE id <= 150; DROP INDEX w_array_idx", "SELECT count(*) FROM w WHERE ARRAY[n] @> '{1}'"},
		} {
			if got := runEach(conn, "BEGIN;"+k.sql+"; COMMIT;"+k.query); got != "150" {
				t.Errorf("%s: %q", k.sql, got)
			}
		}
	})
}
