package session_test

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/sqltest"
)

func tryLogin(t *testing.T, n *sqltest.Node, user, database string) (*pgconn.PgConn, error) {
	config := n.Config()
	config.User, config.Database = user, database
	c, err := pgconn.ConnectConfig(t.Context(), config)
	if err == nil {
		t.Cleanup(func() { c.Close(context.Background()) })
	}
	return c, err
}

func mustLogin(t *testing.T, n *sqltest.Node, user, database string) *pgconn.PgConn {
	t.Helper()
	c, err := tryLogin(t, n, user, database)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func refusedLogin(t *testing.T, n *sqltest.Node, user, database, code string) {
	t.Helper()
	if _, err := tryLogin(t, n, user, database); err == nil || !strings.Contains(err.Error(), code) {
		t.Errorf("%s in %s: got %v, want %s", user, database, err, code)
	}
}

func TestLifeOfADatabase(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nodes := sqltest.Start(t, 2).Nodes
		first := nodes[0].Connect()
		sqltest.Expect(t, first, "CREATE USER ann; SELECT pg_try_advisory_lock(1)", "t")
		sqltest.Expect(t, first, "SELECT 1; CREATE DATABASE d", "ERROR 25001")
		sqltest.Expect(t, first, "CREATE DATABASE d OWNER ann CONNECTION LIMIT 1", "")
		sqltest.Expect(t, first, "CREATE DATABASE d", "ERROR 42P04")
		sqltest.Expect(t, first, "ALTER DATABASE d SET timezone = 'Asia/Tokyo'; SELECT pg_database_size('d') > 0", "t")
		ann := mustLogin(t, nodes[1], "ann", "d")
		refusedLogin(t, nodes[0], "ann", "d", "53300")
		sqltest.Expect(t, ann, "CREATE TABLE t (id serial); INSERT INTO t DEFAULT VALUES; SHOW timezone", "Asia/Tokyo")
		sqltest.Expect(t, ann, "SELECT pg_try_advisory_lock(1)", "t")
		sqltest.Expect(t, ann, "SELECT query FROM pg_stat_activity WHERE datname = 'postgres'", "<insufficient privilege>")
		sqltest.Expect(t, ann, "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = 'postgres'", "ERROR 42501")
		sqltest.Expect(t, first, "TABLE t", "ERROR 42P01")
		sqltest.Expect(t, first, "DROP DATABASE d", "ERROR 55006")
		ann.Close(t.Context())
		time.Sleep(time.Minute)
		if open := nodes[1].Store.Databases(); len(open) != 1 {
			t.Errorf("open without a client: %v", open)
		}
		sqltest.Expect(t, first, "CREATE DATABASE copy TEMPLATE d", "")
		sqltest.Expect(t, first, "DROP DATABASE d", "")
		sqltest.Expect(t, first, "DROP ROLE ann", "ERROR 2BP01")
		sqltest.Expect(t, first, "ALTER DATABASE copy RENAME TO e", "")
		ann = mustLogin(t, nodes[1], "ann", "e")
		sqltest.Expect(t, ann, "INSERT INTO t DEFAULT VALUES; SELECT current_database() || count(DISTINCT id) FROM t", "e2")
		sqltest.Expect(t, ann, "BEGIN; DELETE FROM t", "")
		sqltest.Expect(t, first, "DROP DATABASE e WITH (FORCE)", "")
		synctest.Wait()
		if got := sqltest.Run(ann, "COMMIT"); got == "" {
			t.Error("a transaction commits in a database that is gone")
		}
		refusedLogin(t, nodes[1], "ann", "e", "3D000")
		sqltest.Expect(t, first, "DROP ROLE ann", "")
		refusedLogin(t, nodes[1], "ann", "postgres", "28000")
	})
}

// TestRevokedElsewhere: what one node takes away is gone for the next statement of another, whose plan is cached.
func TestRevokedElsewhere(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		nodes := sqltest.Start(t, 2).Nodes
		nodes[0].Query("CREATE USER ann; CREATE ROLE staff")
		nodes[0].Query("CREATE DATABASE d")
		owner, ann := mustLogin(t, nodes[0], "postgres", "d"), mustLogin(t, nodes[1], "ann", "d")
		sqltest.Expect(t, owner, "CREATE TABLE t (a int PRIMARY KEY); GRANT ALL ON t TO staff", "")
		for _, begin := range []string{"", "BEGIN", "BEGIN ISOLATION LEVEL REPEATABLE READ", "BEGIN ISOLATION LEVEL SERIALIZABLE"} {
			for _, sql := range []string{"SELECT a FROM t WHERE a = 1", "DELETE FROM t WHERE a = 1", "DO 'BEGIN PERFORM FROM t; END'"} {
				for _, way := range []struct {
					by         *pgconn.PgConn
					give, take string
				}{
					{owner, "GRANT ALL ON t TO ann", "REVOKE ALL ON t FROM ann"},
					{nodes[0].Connect(), "GRANT staff TO ann", "REVOKE staff FROM ann"},
					{nodes[0].Connect(), "ALTER ROLE ann SUPERUSER", "ALTER ROLE ann NOSUPERUSER"},
				} {
					sqltest.Expect(t, way.by, way.give, "")
					sqltest.Run(ann, begin)
					sqltest.Expect(t, ann, sql, "")
					sqltest.Expect(t, way.by, way.take, "")
					if strings.Contains(begin, "LEVEL") {
						nodes[1].Query("TABLE pg_am") // such a block asks nobody: its node has to know
					}
					// What a block has written cannot be carried over to the new state.
					if got := sqltest.Run(ann, sql); got != "ERROR 42501" && (got != "ERROR 40001" || !strings.HasPrefix(begin+sql, "BEGINDELETE")) {
						t.Errorf("%s; %s: after %s: %q", begin, sql, way.take, got)
					}
					sqltest.Run(ann, "ROLLBACK")
				}
			}
		}
	})
}

// TestGrantsDisturbNobody: a transaction that is still allowed commits.
func TestGrantsDisturbNobody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := sqltest.Start(t, 1).Nodes[0]
		n.Query("CREATE USER ann; CREATE TABLE t (a serial); CREATE TABLE other (); ALTER TABLE t OWNER TO ann")
		ann := mustLogin(t, n, "ann", "postgres")
		for _, level := range []string{"READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"} {
			for _, change := range []string{"CREATE DATABASE d", "DROP DATABASE d", "CREATE ROLE bob", "GRANT ALL ON other TO bob", "GRANT pg_monitor TO bob", "DROP OWNED BY bob", "DROP ROLE bob"} {
				sqltest.Expect(t, ann, "BEGIN ISOLATION LEVEL "+level+"; INSERT INTO t DEFAULT VALUES", "")
				n.Query(change)
				if got := sqltest.Run(ann, "COMMIT"); got != "" {
					t.Errorf("%s, after %s: %s", level, change, got)
				}
			}
		}
	})
}

// The newest state of a database also counts as that of the later entries of other databases. A snapshot keeps that number when it is no longer the newest.
func TestSnapshotAfterEntriesOfAnotherDatabase(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		node := sqltest.Start(t, 1).Nodes[0]
		first := node.Connect()
		sqltest.Expect(t, first, "CREATE DATABASE d", "")
		block, other := mustLogin(t, node, "postgres", "d"), mustLogin(t, node, "postgres", "d")
		sqltest.Expect(t, first, "CREATE TABLE elsewhere (n int)", "")
		sqltest.Expect(t, other, "CREATE TABLE t (id int PRIMARY KEY, word text); INSERT INTO t VALUES (1, 'old')", "")
		sqltest.Expect(t, first, "INSERT INTO elsewhere VALUES (1)", "")
		sqltest.Expect(t, block, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT word FROM t", "old")
		sqltest.Expect(t, other, "DELETE FROM t", "")
		sqltest.Expect(t, block, "INSERT INTO t VALUES (1, 'new') ON CONFLICT DO NOTHING RETURNING word", "new")
		sqltest.Expect(t, block, "COMMIT; SELECT word FROM t", "new")
	})
}
