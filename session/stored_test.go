package session_test

import (
	"strconv"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/sqltest"
	"polyreme/locks"
)

// Rows for a permanent table that follow rows for a temporary one are committed, also once the block's changes have gone to a file.
func TestRowsBehindTemporaryRowsAreStored(t *testing.T) {
	const many = "INSERT INTO line SELECT n, repeat('x', 1000) FROM generate_series(1, 100) n;"
	for name, temporary := range map[string]string{
		"CREATE TABLE AS": "CREATE TEMP TABLE s AS SELECT 1",
		"SELECT INTO":     "SELECT 1 INTO TEMP s",
		"INSERT":          "CREATE TEMP TABLE s (n int); INSERT INTO s VALUES (1)",
		"WITH":            "CREATE TEMP TABLE s (n int); WITH w AS (INSERT INTO s VALUES (1) RETURNING n) INSERT INTO line SELECT n FROM w WHERE n > 1",
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := sqltest.Start(t, 2)
				conn := c.Nodes[1].Connect()
				sqltest.Expect(t, conn, "CREATE TABLE head (n int); CREATE TABLE line (n int, filler text); SET polyreme.workspace_mem = '1MB'", "")
				sqltest.Expect(t, conn, "BEGIN; "+temporary+"; INSERT INTO head VALUES (1);"+strings.Repeat(many, 5)+"COMMIT", "")
				sqltest.Expect(t, conn, "TABLE s", "1")
				sqltest.Expect(t, c.Nodes[0].Connect(), "SELECT n FROM head UNION ALL SELECT count(*) FROM line", "1 500")
			})
		})
	}
}

// A statement locks the parents that were committed after it began, however many they are.
func TestManyNewParentsAreLocked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := sqltest.Start(t, 1)
		writer, other := c.Nodes[0].Connect(), c.Nodes[0].Connect()
		last := strconv.Itoa(locks.RowsMax + 100)
		sqltest.Expect(t, other, "CREATE TABLE parent (name text PRIMARY KEY); CREATE TABLE child (name text REFERENCES parent)", "")
		sqltest.Expect(t, other, "SELECT pg_advisory_lock(1)", "")
		sqltest.Expect(t, writer, "BEGIN", "")
		inserted := sqltest.Later(t, writer, "INSERT INTO child SELECT 'p' || n FROM generate_series(1, "+last+") n WHERE n > 1 OR pg_advisory_xact_lock(n) IS NOT NULL")
		sqltest.Expect(t, other, "INSERT INTO parent SELECT 'p' || n FROM generate_series(1, "+last+") n", "")
		sqltest.Expect(t, other, "SELECT pg_advisory_unlock(1)", "t")
		if got := <-inserted; got != "" {
			t.Fatalf("the children: %s", got)
		}
		deleted := sqltest.Later(t, other, "DELETE FROM parent WHERE name = 'p"+last+"'")
		sqltest.Expect(t, writer, "COMMIT", "")
		if got := <-deleted; got != "ERROR 23503" {
			t.Errorf("the deletion of the last parent: %q", got)
		}
		sqltest.Expect(t, other, "SELECT count(*) FROM child WHERE name NOT IN (TABLE parent)", "0")
	})
}

// A node goes on when each of its clients keeps a snapshot, and refuses queries that are nested too deeply for that many clients.
func TestAllClientsKeepSnapshots(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const clients = 3
		c := sqltest.StartWith(t, 2, sqltest.Options{Clients: clients})
		c.Nodes[0].Query(`CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 0), (2, 0);
			CREATE FUNCTION nest(depth int) RETURNS int LANGUAGE plpgsql AS
				'BEGIN RETURN (SELECT max(CASE WHEN depth > 0 THEN nest(depth - id) + 1 ELSE 0 END) FROM t WHERE id = 1); END'`)
		var conns []*pgconn.PgConn
		for range clients {
			conn := c.Nodes[1].Connect()
			sqltest.Expect(t, conn, "SET statement_timeout = '1min'; BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM t", "2")
			conns = append(conns, conn)
		}
		c.Nodes[0].Query("CREATE TABLE later (n int); UPDATE t SET n = 1 WHERE id = 1")
		sqltest.Expect(t, conns[0], "SELECT count(*) FROM later", "0")
		sqltest.Expect(t, conns[1], "UPDATE t SET n = 2 WHERE id = 1", "ERROR 40001")
		sqltest.Expect(t, conns[2], "UPDATE t SET n = 2 WHERE id = 2", "")
		for _, conn := range conns {
			sqltest.Expect(t, conn, "COMMIT", "")
		}
		sqltest.Expect(t, conns[0], "SELECT nest(3)", "3")
		sqltest.Expect(t, conns[0], "SELECT nest(20)", "ERROR 53300")
		sqltest.Expect(t, conns[0], "SELECT sum(n) FROM t", "3")
	})
}

// The entry of a large transaction checks no foreign key. One that has kept its snapshot must not commit over what others have done to the other table.
func TestLargeCommitsKeepForeignKeys(t *testing.T) {
	for name, c := range map[string]struct{ own, others, want string }{
		"a parent has gone": {"INSERT INTO child SELECT 1 FROM generate_series(1, 2000)", "DELETE FROM parent WHERE id = 1", "ERROR 40001"},
		"a child has come":  {"DELETE FROM parent", "INSERT INTO child VALUES (1)", "ERROR 23503"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				nodes := sqltest.Start(t, 2).Nodes
				conn := nodes[1].Connect()
				sqltest.Expect(t, conn, `CREATE TABLE parent (id int PRIMARY KEY); INSERT INTO parent SELECT generate_series(1, 2000);
					CREATE TABLE child (id int REFERENCES parent DEFERRABLE INITIALLY DEFERRED); SET polyreme.workspace_mem = '1MB'`, "")
				sqltest.Expect(t, conn, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM child", "0")
				nodes[0].Query(c.others)
				sqltest.Expect(t, conn, c.own, "")
				sqltest.Expect(t, conn, "COMMIT", c.want)
				sqltest.Expect(t, conn, "SELECT count(*) FROM child WHERE id NOT IN (TABLE parent)", "0")
			})
		})
	}
}

// A DELETE waits for a large transaction that deletes the same rows. Its block's own row then has the rowid of one of them, and must stay.
func TestOwnRowInThePlaceOfAnAwaitedOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nodes := sqltest.Start(t, 2).Nodes
		large, waiter := nodes[0].Connect(), nodes[1].Connect()
		sqltest.Expect(t, large, "CREATE TABLE plain AS SELECT generate_series(1, 2000) AS n; SET polyreme.workspace_mem = '1MB'", "")
		sqltest.Expect(t, large, "BEGIN; DELETE FROM plain", "")
		sqltest.Expect(t, waiter, "BEGIN; INSERT INTO plain VALUES (0)", "")
		deleted := sqltest.Later(t, waiter, "DELETE FROM plain WHERE n > 0 RETURNING n")
		sqltest.Expect(t, large, "COMMIT", "")
		if got := <-deleted; got != "" {
			t.Errorf("the DELETE has found %q", got)
		}
		sqltest.Expect(t, waiter, "COMMIT; TABLE plain", "0")
	})
}
