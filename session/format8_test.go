package session_test

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"polyreme/internal/sqltest"
	"polyreme/locks"
	"polyreme/raftlog"
)

// The entries of transactions without DDL have no SQL.
func TestWritesAreTyped(t *testing.T) {
	t.Parallel()
	c := sqltest.Start(t, 2)
	a := c.Nodes[1].Connect()
	sqltest.Expect(t, a, `CREATE TABLE p (id int PRIMARY KEY) PARTITION BY HASH (id); CREATE TABLE p0 PARTITION OF p FOR VALUES WITH (MODULUS 1, REMAINDER 0);
		CREATE TABLE t (id serial PRIMARY KEY, s text CHECK (s <> ''), tags int[]); CREATE UNIQUE INDEX ON t (lower(s)); CREATE INDEX ON t USING gin (tags);
		CREATE TABLE u (p int REFERENCES p, during int4range, EXCLUDE USING gist (during WITH &&))`, "")
	var writes atomic.Int64
	c.Watch(func(e *raftlog.Entry) {
		for _, op := range e.Operations {
			if op.SQL != "" {
				t.Errorf("an entry has %s", op.SQL)
			} else if op.Kind == raftlog.OpWrite {
				writes.Add(1)
			}
		}
	})
	for _, sql := range []string{
		"INSERT INTO t (s, tags) VALUES ('a', '{1,2}'), ('b', '{2}')",
		"BEGIN; INSERT INTO t (s) VALUES ('c'); UPDATE t SET tags = tags || 3, s = upper(s); NOTIFY x; COMMIT",
		"BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT s FROM t WHERE id = 1; SELECT FROM t WHERE id = 2 FOR SHARE; INSERT INTO p VALUES (1); COMMIT",
		"BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT FROM t WHERE s > 'a'; INSERT INTO u VALUES (1, '[1,2)'); PREPARE TRANSACTION 'x'",
		"COMMIT PREPARED 'x'", "SELECT setval('t_id_seq', 10); DELETE FROM t WHERE id = 1",
	} {
		if _, err := a.Exec(t.Context(), sql).ReadAll(); err != nil {
			t.Errorf("%s: %v", sql, err)
		}
	}
	if checkFiles(t, c); writes.Load() == 0 {
		t.Error("no write was seen")
	}
}

// The same statements leave the same rows and sound indexes in both formats.
func TestFormatsStoreTheSame(t *testing.T) {
	t.Parallel()
	var contents, catalogs []string
	for _, options := range []sqltest.Options{{}, {Cramped: true}, {Format: raftlog.Version7}, {Format: raftlog.Version7, Cramped: true}} {
		c := sqltest.StartWith(t, 2, options)
		a := c.Nodes[1].Connect()
		for _, sql := range []string{
			`CREATE TABLE p (id serial PRIMARY KEY, n numeric UNIQUE, f float8, place int UNIQUE DEFERRABLE);
			CREATE TABLE c (p int REFERENCES p ON DELETE CASCADE ON UPDATE CASCADE, s text); CREATE INDEX ON c (s DESC, p)`,
			"INSERT INTO p (n) VALUES (0.5), (0.25)", "INSERT INTO p (n, f, place) SELECT i, i / 2.0, i FROM generate_series(1, 200) i",
			"INSERT INTO c SELECT id, repeat('x', id * 30) FROM p; DELETE FROM c WHERE p % 7 = 0; UPDATE c SET s = 'y' WHERE p % 5 = 0; NOTIFY x",
			"ALTER TABLE c ADD d int DEFAULT 4", "UPDATE p SET id = -id, n = n * 1.0 WHERE id % 9 = 0", "UPDATE p SET place = place + 1",
			"BEGIN; DO 'BEGIN PERFORM FROM p WHERE id < 9 FOR SHARE; END'; DELETE FROM p WHERE id = 11; PREPARE TRANSACTION 'x'", "COMMIT PREPARED 'x'",
			"ALTER TABLE c ALTER d TYPE text; CREATE INDEX ON p (f)",
			"CREATE TABLE e (id serial); TRUNCATE e RESTART IDENTITY; GRANT SELECT (s) ON c TO PUBLIC; COMMENT ON TABLE c IS 'x'; ALTER TABLE p RENAME f TO g; DROP TABLE e",
			"CREATE STATISTICS ON n, (g + 1) FROM p", "REINDEX TABLE p", "ANALYZE p",
		} {
			sqltest.Expect(t, a, sql, "")
		}
		checkFiles(t, c)
		contents = append(contents, c.Nodes[0].Query("SELECT count(*), md5(string_agg(x, ',')) FROM (SELECT p::text FROM p UNION ALL SELECT c::text FROM c) s(x)"))
		if !options.Cramped { // Builds draw OIDs.
			catalogs = append(catalogs, c.Nodes[0].Query(`SELECT count(*) > 0, md5(string_agg(x, ',' ORDER BY x)) FROM (SELECT r::text FROM pg_attribute r UNION ALL SELECT r::text FROM pg_depend r
				UNION ALL SELECT r::text FROM pg_class r WHERE relname !~ '^c' UNION ALL SELECT r::text FROM pg_stats r WHERE tablename = 'p') s(x)`))
		}
	}
	if catalogs[0] != catalogs[1] || !strings.HasPrefix(catalogs[0], "t") {
		t.Errorf("the system catalogs have %q", catalogs)
	}
	if len(slices.Compact(slices.Clone(contents))) != 1 || !strings.HasPrefix(contents[0], "374") {
		t.Errorf("the tables have %q", contents)
	}
}

// The format rises while an entry of format 7 is on its way, and while a transaction is prepared.
func TestRaiseDuringCommit(t *testing.T) {
	t.Parallel()
	for _, cramped := range []bool{false, true} {
		c := sqltest.StartWith(t, 2, sqltest.Options{Format: raftlog.Version7, Cramped: cramped})
		a := c.Nodes[1].Connect()
		sqltest.Expect(t, a, "CREATE TABLE t (n int UNIQUE); CREATE TABLE u (n int UNIQUE); INSERT INTO t SELECT generate_series(1, 3000)", "")
		sqltest.Expect(t, a, "BEGIN; INSERT INTO u VALUES (1); PREPARE TRANSACTION 'x'", "")
		sqltest.Expect(t, a, "CREATE TABLE d (n int UNIQUE DEFERRABLE)", "")
		sqltest.Expect(t, a, "BEGIN; INSERT INTO d VALUES (1); PREPARE TRANSACTION 'y'", "ERROR 55000")
		waiting := []string{"CREATE INDEX ON t (abs(n))", "ALTER TABLE t ADD CHECK (n <> 0)", "CREATE INDEX ON t USING gin ((ARRAY[n]))"}
		for _, sql := range waiting {
			sqltest.Expect(t, a, sql, "ERROR 55000")
		}
		c.Watch(func(e *raftlog.Entry) {
			if e.Format == raftlog.Version7 {
				c.Raise()
			}
		})
		for _, sql := range append([]string{"UPDATE t SET n = -n WHERE n <= 100", "COMMIT PREPARED 'x'"}, waiting...) {
			sqltest.Expect(t, a, sql, "")
		}
		sqltest.Expect(t, a, "SELECT count(*) FROM t, u WHERE t.n < 0", "100")
	}
}

// A writer that has got past the locks commits between the making of an entry and its place in the log.
func TestConditionsWithoutLocks(t *testing.T) {
	t.Parallel()
	const partitioned = `CREATE TABLE p (id int PRIMARY KEY) PARTITION BY HASH (id); CREATE TABLE p0 PARTITION OF p FOR VALUES WITH (MODULUS 1, REMAINDER 0);
		CREATE TABLE t (p int REFERENCES p); INSERT INTO p VALUES (1), (2)`
	const plain = "CREATE TABLE p (id int PRIMARY KEY); CREATE TABLE t (p int REFERENCES p); INSERT INTO p VALUES (1), (2)"
	const ranges = "CREATE TABLE t (a int, b int, EXCLUDE USING gist (int4range(a, b) WITH &&)); INSERT INTO t VALUES (0, 1), (90, 91)"
	const numbers = "CREATE TABLE t (n int); INSERT INTO t VALUES (1)"
	for _, k := range []struct{ name, schema, other, own, want string }{
		{"hash", numbers, "UPDATE t SET n = 2", "DELETE FROM t", "ERROR 40001"},
		{"locked row", numbers, "UPDATE t SET n = 2", "INSERT INTO t SELECT n FROM t FOR SHARE", "ERROR 40001"},
		{"logged key", numbers + "; CREATE UNIQUE INDEX ON t (abs(n))", "INSERT INTO t VALUES (-2)", "INSERT INTO t VALUES (2)", "ERROR 23505"},
		{"deferrable key", "CREATE TABLE t (n int UNIQUE DEFERRABLE)", "INSERT INTO t VALUES (2)", "INSERT INTO t VALUES (2)", "ERROR 23505"},
		{"earlier range", ranges, "INSERT INTO t VALUES (5, 15)", "INSERT INTO t VALUES (10, 20)", "ERROR 23P01"},
		{"later range", ranges, "INSERT INTO t VALUES (15, 25)", "INSERT INTO t VALUES (10, 20)", "ERROR 23P01"},
		{"neighbour", ranges, "INSERT INTO t VALUES (20, 25)", "INSERT INTO t VALUES (10, 20)", ""},
		{"parent", plain, "DELETE FROM p WHERE id = 1", "INSERT INTO t VALUES (1)", "ERROR 23503"},
		{"child", plain, "INSERT INTO t VALUES (1)", "DELETE FROM p WHERE id = 1", "ERROR 40001"},
		{"partitioned parent", partitioned, "DELETE FROM p WHERE id = 1", "INSERT INTO t VALUES (1)", "ERROR 23503"},
		{"its child", partitioned, "INSERT INTO t VALUES (1)", "DELETE FROM p WHERE id = 1", "ERROR 40001"},
		{"another's child", partitioned, "INSERT INTO t VALUES (2)", "DELETE FROM p WHERE id = 1", ""},
		{"new index", numbers, "INSERT INTO t VALUES (2)", "CREATE UNIQUE INDEX CONCURRENTLY ON t (abs(n))", ""},
		{"its duplicate", numbers, "INSERT INTO t VALUES (-1)", "CREATE UNIQUE INDEX CONCURRENTLY ON t (abs(n))", "ERROR 23505"},
	} {
		t.Run(k.name, func(t *testing.T) {
			c := sqltest.StartWith(t, 2, sqltest.Options{Unchecked: true})
			a := c.Nodes[1].Connect()
			sqltest.Expect(t, a, k.schema, "")
			var other atomic.Pointer[raftlog.Entry]
			c.Watch(func(e *raftlog.Entry) { // The first transaction is held back, and goes ahead of the second.
				if e.Format == 0 {
					return
				} else if other.Load() == nil {
					other.Store(&raftlog.Entry{Writes: e.Writes, Operations: e.Operations})
					e.Operations = nil
					return
				}
				c.Watch(func(*raftlog.Entry) {})
				if result, _, err := c.Nodes[0].Propose(t.Context(), other.Load()); result.Status != raftlog.Applied {
					t.Errorf("the other entry has %+v, %v", result, err)
				}
			})
			sqltest.Expect(t, a, "BEGIN; "+k.other+"; COMMIT", "")
			if !strings.HasPrefix(k.own, "CREATE") {
				k.own = "BEGIN; " + k.own + "; COMMIT"
			}
			sqltest.Expect(t, a, k.own, k.want)
			checkFiles(t, c)
		})
	}
}

// No later row gets the ctid of a deleted one, on whichever way the deletion goes to the log.
func TestCtidIsGivenOnce(t *testing.T) {
	t.Parallel()
	for _, cramped := range []bool{false, true} {
		c := sqltest.StartWith(t, 2, sqltest.Options{Cramped: cramped})
		a := c.Nodes[1].Connect()
		sqltest.Expect(t, a, "CREATE TABLE t (n int); CREATE TABLE gone (place tid); INSERT INTO t SELECT generate_series(1, 3000)", "")
		for _, from := range []string{"3000", "2900", "1"} {
			sqltest.Expect(t, a, "WITH d AS (DELETE FROM t WHERE n >= "+from+" RETURNING ctid) INSERT INTO gone SELECT * FROM d", "")
			sqltest.Expect(t, a, "INSERT INTO t VALUES (3000) RETURNING ctid IN (SELECT * FROM gone)", "f")
			sqltest.Expect(t, a, "INSERT INTO t SELECT generate_series(3001, 3100)", "")
			sqltest.Expect(t, a, "SELECT count(*) FROM t JOIN gone ON place = t.ctid", "0")
		}
		sqltest.Expect(t, a, "TRUNCATE t", "")
		sqltest.Expect(t, a, "INSERT INTO t VALUES (1) RETURNING ctid", "(0,1)")
		checkFiles(t, c)
	}
}

// Where keys are too many or too long to be claimed and compared, a COMMIT waits for a prepared transaction, and then finds the conflict.
func TestUnclaimedKeysBesideAPreparedTransaction(t *testing.T) {
	t.Parallel()
	const one = "VALUES ('[5,6)', '5')"
	many := func(n int) string {
		return fmt.Sprintf("SELECT int4range(i, i + 1), i FROM generate_series(0, %d) i", n)
	}
	for _, k := range []struct{ columns, prepared, later string }{
		{"s WITH =", one, many(locks.RowsMax)},
		{"r WITH &&", many(3 * locks.ClaimsMax), one},
		{"r WITH &&, s WITH <>", "VALUES ('[5,6)', repeat('x', 70000))", one},
	} {
		c := sqltest.StartWith(t, 1, sqltest.Options{Unchecked: true})
		a := c.Nodes[0].Connect()
		sqltest.Expect(t, a, "CREATE EXTENSION btree_gist; CREATE TABLE t (r int4range, s text, EXCLUDE USING gist ("+k.columns+")); SET lock_timeout = 100", "")
		sqltest.Expect(t, a, "BEGIN; INSERT INTO t "+k.prepared+"; PREPARE TRANSACTION 'x'", "")
		sqltest.Expect(t, a, "INSERT INTO t "+k.later, "ERROR 55P03")
		sqltest.Expect(t, a, "COMMIT PREPARED 'x'", "")
		sqltest.Expect(t, a, "INSERT INTO t "+k.later, "ERROR 23P01")
	}
}

// An integer primary key that comes again brings its ctid back. A block that has kept that ctid must not change the new row.
func TestCtidOfAKeyThatComesAgain(t *testing.T) {
	t.Parallel()
	c := sqltest.Start(t, 1)
	a, b := c.Nodes[0].Connect(), c.Nodes[0].Connect()
	sqltest.Expect(t, a, "CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (1)", "")
	sqltest.Expect(t, a, "BEGIN; SELECT ctid FROM t", "(0,1)")
	sqltest.Expect(t, b, "DELETE FROM t; INSERT INTO t VALUES (1)", "")
	sqltest.Expect(t, a, "DELETE FROM t WHERE ctid = '(0,1)'", "ERROR 40001")
}

// A key that has come and gone since a snapshot has moved the rows. An upsert must not take the row that its snapshot has at the rival's place.
func TestSnapshotFromBeforeRowsHaveMoved(t *testing.T) {
	t.Parallel()
	c := sqltest.Start(t, 1)
	a, b := c.Nodes[0].Connect(), c.Nodes[0].Connect()
	sqltest.Expect(t, a, "CREATE TABLE o (); CREATE TABLE t (id int, k int); INSERT INTO t VALUES (1, 2), (2, 1)", "")
	sqltest.Expect(t, a, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM o", "0")
	sqltest.Expect(t, b, "ALTER TABLE t ADD PRIMARY KEY (k); ALTER TABLE t DROP CONSTRAINT t_pkey; CREATE UNIQUE INDEX ON t (id)", "")
	sqltest.Expect(t, a, "INSERT INTO t VALUES (1, 1) ON CONFLICT (id) DO UPDATE SET k = 0 RETURNING id", "ERROR 40001")
}

// No lock keeps two blocks from giving a schema its first comment. The second edit finds its key taken, and is made again.
func TestTakenKeyOfACatalog(t *testing.T) {
	t.Parallel()
	c := sqltest.Start(t, 1)
	a, b := c.Nodes[0].Connect(), c.Nodes[0].Connect()
	sqltest.Expect(t, a, "CREATE SCHEMA z", "")
	sqltest.Expect(t, a, "BEGIN; COMMENT ON SCHEMA z IS 'a'", "")
	sqltest.Expect(t, b, "COMMENT ON SCHEMA z IS 'b'", "")
	sqltest.Expect(t, a, "COMMIT", "")
	sqltest.Expect(t, b, "SELECT obj_description('z'::regnamespace, 'pg_namespace')", "a")
}
