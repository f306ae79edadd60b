package session_test

import (
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/sqltest"
	"polyreme/locks"
)

// nextRow is how kine, which k3s keeps its state with, goes about its table. Where its COMMIT
// fails it ends its process.
var nextRow = []string{
	"BEGIN ISOLATION LEVEL SERIALIZABLE", "SELECT max(id) FROM kine", "INSERT INTO kine(name) VALUES ('next')", "COMMIT",
}

func kine(t *testing.T) *sqltest.Cluster {
	c := sqltest.Start(t, 3)
	c.Nodes[0].Query("CREATE TABLE kine(id bigserial PRIMARY KEY, name text); INSERT INTO kine(name) VALUES ('first')")
	return c
}

// TestInsertsWaitForSerializable: blocks that read the newest row do not fail for the rows that
// others insert all the time.
func TestInsertsWaitForSerializable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := kine(t)
		over, inserted := make(chan struct{}), make(chan int)
		for _, n := range c.Nodes {
			conn := n.Connect()
			go func() {
				for count := 0; ; count++ {
					select {
					case <-over:
						inserted <- count
						return
					case <-time.After(3 * time.Millisecond):
						sqltest.Run(conn, "INSERT INTO kine(name) VALUES ('other')")
					}
				}
			}()
		}
		for range 100 {
			for _, n := range c.Nodes[1:] {
				conn := n.Connect()
				for _, sql := range nextRow {
					time.Sleep(time.Millisecond)
					must(t, conn, sql)
				}
				conn.Close(t.Context())
			}
		}
		close(over)
		if n := <-inserted + <-inserted + <-inserted; n < 300 {
			t.Errorf("only %d rows were inserted meanwhile", n)
		}
	})
}

// TestForgottenSerializable: a block whose client sleeps holds others up once, and not for long.
func TestForgottenSerializable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := kine(t)
		forgotten, other := c.Nodes[1].Connect(), c.Nodes[2].Connect()
		for _, sql := range nextRow[:3] {
			must(t, forgotten, sql)
		}
		for _, most := range []time.Duration{locks.ReadsHeldAsleep, 10 * time.Millisecond} {
			began := time.Now()
			must(t, other, "INSERT INTO kine(name) VALUES ('other')")
			if took := time.Since(began); took > most {
				t.Errorf("an insert took %v, more than %v", took, most)
			}
		}
		sqltest.Expect(t, forgotten, "COMMIT", "ERROR 40001")
	})
}

// TestSerializableRivals: of two blocks that read what the other changes one fails, and nobody
// waits for a time to be over.
func TestSerializableRivals(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := kine(t)
		a, b := c.Nodes[1].Connect(), c.Nodes[2].Connect()
		began := time.Now()
		for _, sql := range nextRow[:3] {
			must(t, a, sql)
			must(t, b, sql)
		}
		must(t, a, "COMMIT")
		sqltest.Expect(t, b, "COMMIT", "ERROR 40001")
		if took := time.Since(began); took >= locks.ReadsHeldAsleep {
			t.Errorf("it took %v", took)
		}
	})
}

// In each case the first block writes a note, and learns something about the jobs. The second finds no note, and changes what the first has
// learnt. No serial order has both.
func TestSerializableKeepsAllThatWasLearnt(t *testing.T) {
	const (
		schema = `CREATE SCHEMA s; CREATE TABLE job (id int PRIMARY KEY, n int); INSERT INTO job VALUES (1, 0); CREATE TABLE note (id int); CREATE SEQUENCE ids START 2;
			CREATE TABLE step (job int REFERENCES job); CREATE TABLE team (name text UNIQUE) PARTITION BY LIST (name); CREATE TABLE teams PARTITION OF team DEFAULT;
			INSERT INTO team VALUES ('a'); CREATE TABLE member (team text REFERENCES team (name))`
		last, fails               = "(SELECT max(id) FROM job)", "SELECT 1 / (count(*) - 1) FROM job"
		inserts, updates, deletes = "INSERT INTO job VALUES (2, 7)", "UPDATE job SET n = n + 1 WHERE id = 1", "DELETE FROM job WHERE id = 1"
	)
	undone := func(sql string) string { return "SAVEPOINT s|" + sql + "|ROLLBACK TO s" }
	synctest.Test(t, func(t *testing.T) {
		n := sqltest.Start(t, 1).Nodes[0]
		first, second := n.Connect(), n.Connect()
		must(t, first, "SET search_path = s")
		must(t, second, "SET search_path = s")
		for _, c := range [][2]string{
			{"DELETE FROM job WHERE id = " + last, inserts},
			{"UPDATE job SET n = 1 WHERE id = " + last, inserts},
			{"MERGE INTO job USING " + last + " s ON id = max WHEN MATCHED THEN DELETE", inserts},
			{"UPDATE note SET id = 1 FROM job RETURNING n", updates},
			{"COPY job TO STDOUT", inserts},
			{"SELECT FROM job WHERE n = 7 FOR UPDATE SKIP LOCKED", inserts},
			{"SELECT n FROM job WHERE id = 1 FOR KEY SHARE", updates},
			{"VALUES ((SELECT n FROM job WHERE id = 2 FOR UPDATE))", inserts},
			{"SELECT nextval('ids')|SELECT count(*) FROM job WHERE id = currval('ids')|SELECT nextval('ids')", inserts},
			{"SELECT count(set_config('a.b', n::text, true)) FROM job", updates},
			{"DO $$ DECLARE x int; BEGIN " + fails + " INTO x; EXCEPTION WHEN division_by_zero THEN END $$", inserts},
			{"SET TRANSACTION READ ONLY|TABLE job", inserts},
			{undone("SET TRANSACTION READ ONLY|TABLE job"), inserts},
			{undone(fails), inserts},
			{undone("DECLARE c CURSOR FOR " + fails + "|FETCH c"), inserts},
			{undone(updates + " RETURNING n"), updates},
			{undone("UPDATE job SET n = n + 1 WHERE id < 9 RETURNING n"), updates},
			{undone("DELETE FROM job RETURNING n"), updates},
			{undone(deletes), deletes},
			{undone("INSERT INTO member VALUES ('a')"), "UPDATE team SET name = 'b'"},
			{undone("DELETE FROM team"), "INSERT INTO member VALUES ('a')"},
			{undone(deletes + "|SELECT min(id) FROM job"), inserts},
			{undone(deletes + "|SELECT id FROM job ORDER BY id LIMIT 1"), inserts},
			{undone("LOCK job|" + updates + " RETURNING n"), updates},
			{undone(updates + " RETURNING n|SELECT 1 / 0"), updates},
			{undone("INSERT INTO note VALUES (2)|SELECT count(*) FROM note JOIN job USING (id)"), inserts},
			{undone("INSERT INTO step VALUES (2)"), inserts},
			{undone("INSERT INTO step VALUES (1)"), deletes},
			{undone(deletes), "INSERT INTO step VALUES (1)"},
			{undone("UPDATE job SET id = 5 WHERE id = 1"), "INSERT INTO step VALUES (1)"},
			{undone("ALTER TABLE job ADD CHECK (n < 5)"), inserts},
		} {
			must(t, first, schema)
			must(t, first, "BEGIN ISOLATION LEVEL SERIALIZABLE; INSERT INTO note VALUES (1)")
			for sql := range strings.SplitSeq(c[0], "|") {
				sqltest.Run(first, sql)
			}
			must(t, second, "BEGIN ISOLATION LEVEL SERIALIZABLE; TABLE note; "+c[1]+"; COMMIT")
			if got := sqltest.Run(first, "COMMIT"); got != "ERROR 40001" {
				t.Errorf("%s beside %s: COMMIT gives %q", c[0], c[1], got)
			}
			must(t, first, "DROP SCHEMA s CASCADE")
		}
	})
}

// A function in a query gives the transaction a newer state, since an outdated row is in its way. The query goes on with the old one,
// and its other functions read the new one.
func TestSerializableQueryThatIsOvertaken(t *testing.T) {
	for sql, want := range map[string]string{
		"SELECT n, take() FROM job; COMMIT":                                                   "ERROR 40001",
		"SELECT n, take() FROM job; PREPARE TRANSACTION 'x'":                                  "ERROR 40001",
		"SELECT max(CASE x WHEN 1 THEN take() ELSE total() END) FROM generate_series(1, 2) x": "1",
	} {
		synctest.Test(t, func(t *testing.T) {
			n := sqltest.Start(t, 1).Nodes[0]
			n.Query(`CREATE TABLE job (n int); INSERT INTO job VALUES (0); CREATE TABLE seat (id int PRIMARY KEY); INSERT INTO seat VALUES (1); CREATE TABLE note ();
				CREATE FUNCTION take() RETURNS int LANGUAGE plpgsql AS 'BEGIN INSERT INTO seat VALUES (1); RETURN 0; END';
				CREATE FUNCTION total() RETURNS int STABLE LANGUAGE plpgsql AS 'BEGIN RETURN sum(n) FROM job; END'`)
			conn := n.Connect()
			must(t, conn, "BEGIN ISOLATION LEVEL SERIALIZABLE; INSERT INTO note SELECT; SELECT count(*) FROM job; SELECT FROM seat WHERE id > 5")
			n.Query("UPDATE job SET n = 1; DELETE FROM seat")
			sqltest.Expect(t, conn, sql, want)
		})
	}
}

// The workers of a queue do not fail for the jobs that they have skipped, in whichever order they commit.
func TestSerializableWorkersSkipEachOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := sqltest.Start(t, 1).Nodes[0]
		n.Query("CREATE TABLE job (id int PRIMARY KEY); INSERT INTO job SELECT generate_series(1, 9)")
		workers := []*pgconn.PgConn{n.Connect(), n.Connect(), n.Connect()}
		for i, conn := range workers {
			const take = "DELETE FROM job WHERE id = (SELECT id FROM job ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING id"
			sqltest.Expect(t, conn, "BEGIN ISOLATION LEVEL SERIALIZABLE; "+take, strconv.Itoa(i+1))
		}
		for _, i := range []int{1, 2, 0} {
			must(t, workers[i], "COMMIT")
		}
	})
}

// A write that has waited for a child takes its snapshot afterwards, so it must not reach a table that has left the parent by then.
func TestSerializableWriteMissesAFormerChild(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := sqltest.Start(t, 1).Nodes[0]
		n.Query("CREATE TABLE base (n int); CREATE TABLE heir () INHERITS (base); INSERT INTO heir VALUES (0)")
		leaving, writer, answer := n.Connect(), n.Connect(), make(chan string)
		must(t, leaving, "BEGIN; UPDATE base SET n = 1; ALTER TABLE heir NO INHERIT base")
		must(t, writer, "BEGIN ISOLATION LEVEL SERIALIZABLE")
		go func() { answer <- sqltest.Run(writer, "UPDATE base SET n = n + 1 RETURNING n") }()
		time.Sleep(time.Second)
		must(t, leaving, "COMMIT")
		if got := <-answer; got != "" {
			t.Errorf("the UPDATE gives %q, want no row", got)
		}
	})
}

// Each block reads what the other writes, and one of them writes to a table that has joined its parent since the other's query.
func TestWriteSkewThroughANewChild(t *testing.T) {
	t.Parallel()
	for _, k := range []struct{ parent, join, read string }{
		{"PARTITION BY LIST (id)", "ALTER TABLE t ATTACH PARTITION child DEFAULT", "SELECT FROM t"},
		{"", "ALTER TABLE child INHERIT t", "SELECT FROM t WHERE id = 1"},
		{"", "ALTER TABLE child INHERIT t", "DELETE FROM t"},
	} {
		c := sqltest.Start(t, 2)
		a, b := c.Nodes[1].Connect(), c.Nodes[0].Connect()
		sqltest.Expect(t, a, "CREATE TABLE u (n int); CREATE TABLE t (id int PRIMARY KEY) "+k.parent+"; CREATE TABLE child (LIKE t)", "")
		sqltest.Expect(t, a, "BEGIN ISOLATION LEVEL SERIALIZABLE; "+k.read+"; INSERT INTO u VALUES (1)", "")
		sqltest.Expect(t, b, k.join, "")
		sqltest.Expect(t, b, "BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT FROM u; INSERT INTO child VALUES (1); COMMIT", "")
		sqltest.Expect(t, a, "COMMIT", "ERROR 40001")
	}
}

// A query outside of a block has read what another transaction changes, and its function then writes what that transaction has read.
func TestWriteSkewThroughALoneQuery(t *testing.T) {
	t.Parallel()
	for _, function := range []string{"note", "noted"} {
		synctest.Test(t, func(t *testing.T) {
			node := sqltest.Start(t, 1).Nodes[0]
			a, b := node.Connect(), node.Connect()
			must(t, a, `CREATE TABLE s AS SELECT 0 AS n; CREATE TABLE o (n int); SET default_transaction_isolation = serializable;
				CREATE FUNCTION note(k int) RETURNS int LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(10); INSERT INTO o VALUES (k); RETURN k; END';
				CREATE FUNCTION noted(k int) RETURNS int LANGUAGE plpgsql STABLE AS 'BEGIN RETURN note(k); END'`)
			var running sync.WaitGroup
			running.Go(func() { sqltest.Expect(t, a, "SELECT "+function+"(n) FROM s", "ERROR 40001") })
			time.Sleep(5 * time.Second)
			sqltest.Expect(t, b, "BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT FROM o; UPDATE s SET n = 1; COMMIT", "")
			running.Wait()
			sqltest.Expect(t, b, "SELECT count(*) FROM o", "0")
		})
	}
}

// Such a query holds up no writer unless one of its functions is volatile.
func TestLoneQueryHoldsUpNoWriter(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		node := sqltest.Start(t, 1).Nodes[0]
		a, b := node.Connect(), node.Connect()
		must(t, a, `CREATE TABLE s AS SELECT 0 AS n; SET default_transaction_isolation = serializable;
			CREATE FUNCTION slow(k int) RETURNS int LANGUAGE plpgsql STABLE AS 'BEGIN PERFORM pg_sleep(10); RETURN k + (TABLE s); END'`)
		var running sync.WaitGroup
		running.Go(func() { sqltest.Expect(t, a, "SELECT slow(n) FROM s", "0") })
		time.Sleep(50 * time.Millisecond)
		must(t, b, "SET statement_timeout = 100")
		sqltest.Expect(t, b, "UPDATE s SET n = 1", "")
		running.Wait()
	})
}
