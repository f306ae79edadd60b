package session_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"testing"

	"polyreme/internal/sqltest"
	"polyreme/raftlog"
)

// Temporary tables cost no entry, and no other session learns of them.
func TestLocalTablesStayOutOfTheLog(t *testing.T) {
	c := sqltest.Start(t, 2)
	own, other := c.Nodes[1].Connect(), c.Nodes[0].Connect()
	sqltest.Expect(t, other, "CREATE TABLE kept AS SELECT generate_series(1, 100) AS id", "")
	sqltest.Expect(t, other, `CREATE EXTENSION citext; CREATE TYPE mood AS ENUM ('sad', 'glad'); CREATE DOMAIN small AS int CHECK (VALUE < 10);
		CREATE COLLATION plain FROM "C"; CREATE FUNCTION twice(int) RETURNS int IMMUTABLE RETURN 2 * $1; CREATE ROLE reader;
		CREATE FUNCTION pass() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
		CREATE TABLE rich (id serial PRIMARY KEY, m mood DEFAULT 'sad', s small CHECK (twice(s) > 0), c citext UNIQUE, w text COLLATE plain);
		CREATE INDEX ON rich (twice(s)); COMMENT ON COLUMN rich.m IS 'a mood'; ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO reader`, "")
	sqltest.Expect(t, other, "CREATE TABLESPACE fast LOCATION '/fast'", "")
	sqltest.Expect(t, own, "CREATE TEMP TABLE first (n int)", "") // The node reserves some OIDs.
	var entries atomic.Int64
	c.Watch(func(*raftlog.Entry) { entries.Add(1) })
	for _, sql := range []string{
		"CREATE TEMP TABLE t (id serial PRIMARY KEY, n int, word text DEFAULT 'w')",
		"INSERT INTO t (n) SELECT id FROM kept", "INSERT INTO t (n) VALUES (0)", "UPDATE t SET n = 1 WHERE id = 1", "DELETE FROM t WHERE id = 2",
		"CREATE INDEX ON t (n)", "ALTER TABLE t ALTER n TYPE bigint", "ANALYZE t", "VACUUM t", "REINDEX TABLE t", "SELECT setval('t_id_seq', 500)",
		"DROP TABLE IF EXISTS missing", "DROP TABLE IF EXISTS first", "CREATE TEMP TABLE IF NOT EXISTS t ()",
		"BEGIN; CREATE TEMP TABLE staged ON COMMIT DROP AS TABLE kept; SELECT FROM pg_class; COMMIT",
		"BEGIN; CREATE TEMP TABLE one ON COMMIT DROP AS TABLE kept; CREATE TEMP TABLE two ON COMMIT DROP AS SELECT * FROM one JOIN kept USING (id); COMMIT",
		"CREATE TEMP TABLE emptied (n int) ON COMMIT DELETE ROWS", "INSERT INTO emptied VALUES (1)", "TRUNCATE t RESTART IDENTITY",
		"CREATE TEMP TABLE copy (LIKE rich INCLUDING ALL)", "INSERT INTO copy (id, s, c) VALUES (1, 1, 'a')", "COMMENT ON TABLE copy IS 'a copy'",
		"CREATE TRIGGER pass BEFORE INSERT ON copy FOR EACH ROW EXECUTE FUNCTION pass()", "GRANT INSERT ON copy TO reader",
		"CREATE TEMP TABLE child (id int REFERENCES copy ON DELETE CASCADE DEFERRABLE INITIALLY DEFERRED, r int4range, EXCLUDE USING gist (r WITH &&))",
		"INSERT INTO child VALUES (1, '[1,2)')", "DELETE FROM copy", "CREATE TEMP VIEW joined AS SELECT * FROM copy JOIN child USING (id)", "TABLE joined",
		"CREATE POLICY few ON copy USING (s < 5)", "CREATE RULE never AS ON UPDATE TO child DO INSTEAD NOTHING", "ALTER TABLE copy RENAME TO renamed",
		"CREATE TEMP TABLE parted (m mood) PARTITION BY LIST (m)", "CREATE TEMP TABLE part PARTITION OF parted DEFAULT", "INSERT INTO parted VALUES ('sad')",
		"CREATE TEMP TABLE placed (n int) TABLESPACE fast", "CREATE INDEX ON t (word) TABLESPACE fast", "ALTER TABLE t SET TABLESPACE fast",
		"INSERT INTO placed VALUES (0)", "ALTER TABLE placed ADD CHECK (n > 0) NOT VALID, ADD FOREIGN KEY (n) REFERENCES t NOT VALID",
		"CREATE TEMP VIEW mixed AS SELECT id, m, to_json(kept) FROM kept JOIN rich USING (id) JOIN t USING (id)", "TABLE mixed", "DROP VIEW mixed",
		"DISCARD TEMP", "CREATE TEMP TABLE t (LIKE kept)",
	} {
		if got := sqltest.Run(own, sql); strings.HasPrefix(got, "ERROR") || entries.Swap(0) > 0 {
			t.Errorf("%s gives %q, or has made an entry", sql, got)
		}
	}
	sqltest.Expect(t, other, "SELECT count(*) FROM pg_class WHERE relpersistence = 't'", "0")
	if sqltest.Expect(t, own, "DISCARD ALL", ""); entries.Load() > 0 {
		t.Error("DISCARD ALL has made an entry")
	}
}

// A local table has the rows of a permanent one that gets the same statements, whatever of it is in memory, and while another writer gives
// the transactions newer states. In the end it is replicated.
func TestLocalTablesKeepTheirRows(t *testing.T) {
	writes := []string{
		"INSERT INTO $t (k, word) SELECT i % 50, repeat(md5(i::text), 1 + i % 40) FROM generate_series($n, $n + 700) i",
		"INSERT INTO $t (k, word) VALUES ($n, repeat('long', 9000))",
		"UPDATE $t SET word = reverse(word), k = k + 1 WHERE k % 7 = $n % 7",
		"UPDATE $t SET k = k + (SELECT count(*) FROM shared) WHERE k = $n % 50",
		"DELETE FROM $t WHERE k % 9 = $n % 9",
		"DROP INDEX IF EXISTS $t_k; CREATE INDEX $t_k ON $t (k)",
		"ALTER TABLE $t ALTER k TYPE bigint USING k + 1",
		"TRUNCATE $t",
	}
	const content = "SELECT (count(*), md5(string_agg(k || word, ',' ORDER BY k, word)), (SELECT count(*) FROM $t WHERE k = 3)) FROM $t"
	for seed := range uint64(3) {
		c := sqltest.Start(t, 1)
		random, own, other := rand.New(rand.NewPCG(seed, 0)), c.Nodes[0].Connect(), c.Nodes[0].Connect()
		sqltest.Expect(t, other, "CREATE TABLE shared (id int PRIMARY KEY, n int); INSERT INTO shared VALUES (1, 0)", "")
		sqltest.Expect(t, own, `SET temp_buffers = 100; SET polyreme.workspace_mem = '8MB';
			CREATE TEMP TABLE mine (k int, word text); CREATE TABLE model (k int, word text)`, "")
		on := func(table, sql string) string { return sqltest.Run(own, strings.ReplaceAll(sql, "$t", table)) }
		compare := func(after string) {
			if got, want := on("mine", content), on("model", content); got != want || strings.HasPrefix(want, "ERROR") {
				t.Fatalf("seed %d, after %s: %s, want %s", seed, after, got, want)
			}
		}
		for range 12 {
			sqltest.Expect(t, own, "BEGIN; SAVEPOINT s", "")
			for range 6 {
				sql := strings.ReplaceAll(writes[max(random.IntN(len(writes)+2)-2, 0)], "$n", fmt.Sprint(random.IntN(1000)))
				if got := on("mine", sql) + on("model", sql); got != "" {
					t.Fatalf("seed %d, %s: %s", seed, sql, got)
				}
				switch random.IntN(7) {
				case 0:
					sqltest.Expect(t, own, "SAVEPOINT s", "")
				case 1:
					sqltest.Expect(t, own, "ROLLBACK TO s", "")
				case 3: // The next write goes on in a fork.
					sqltest.Expect(t, own, "CLOSE ALL; DECLARE c CURSOR FOR SELECT FROM mine, model FOR UPDATE; SELECT 1", "1")
				case 2:
					id := fmt.Sprint(2 + random.Int32N(1<<30))
					sqltest.Expect(t, other, "INSERT INTO shared VALUES ("+id+", 0)", "")
					sqltest.Expect(t, own, "UPDATE shared SET n = 1 WHERE id = "+id+" RETURNING n", "1")
				}
				compare(sql)
			}
			end := [...]string{"COMMIT", "COMMIT", "COMMIT", "ROLLBACK"}[random.IntN(4)]
			sqltest.Expect(t, own, end, "")
			compare(end)
		}
		sqltest.Expect(t, own, "INSERT INTO mine TABLE model; INSERT INTO model TABLE model; CREATE TEMP VIEW over AS SELECT shared FROM mine, shared", "")
		compare("CREATE VIEW")
		sqltest.Expect(t, other, "SELECT count(*) FROM pg_class WHERE relname = 'mine'", "1")
	}
}

// A COMMIT that the log refuses leaves the local tables as they were.
func TestLocalTablesShareTheOutcome(t *testing.T) {
	c := sqltest.Start(t, 1)
	own, other := c.Nodes[0].Connect(), c.Nodes[0].Connect()
	sqltest.Expect(t, own, "CREATE TABLE shared (n int); CREATE TEMP TABLE mine AS SELECT 1 AS n", "")
	sqltest.Expect(t, own, "BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT count(*) FROM shared; UPDATE mine SET n = 2; CREATE TEMP TABLE more ()", "")
	sqltest.Expect(t, other, "BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT count(*) FROM shared; INSERT INTO shared VALUES (1); COMMIT", "")
	sqltest.Expect(t, own, "INSERT INTO shared VALUES (2); COMMIT", "ERROR 40001")
	sqltest.Expect(t, own, "ROLLBACK; SELECT (n, to_regclass('more')) FROM mine", "(1,)")
}

// What a local table needs is pinned for as long as the table lasts, and pg_locks does not show that.
func TestPinsOfLocalTables(t *testing.T) {
	c := sqltest.Start(t, 3)
	own, other := c.Nodes[1].Connect(), c.Nodes[2].Connect()
	sqltest.Expect(t, other, "CREATE TYPE mood AS ENUM ('sad')", "")
	sqltest.Expect(t, own, "CREATE TEMP TABLE mine (m mood)", "")
	sqltest.Expect(t, other, "DROP TYPE mood", "ERROR 2BP01")
	sqltest.Expect(t, other, "SELECT count(*) FROM pg_locks WHERE relation = 'pg_type'::regclass", "0")
	sqltest.Expect(t, own, "BEGIN; DROP TABLE mine; ROLLBACK", "")
	sqltest.Expect(t, other, "DROP TYPE mood", "ERROR 2BP01")
	sqltest.Expect(t, own, "DISCARD ALL", "")
	sqltest.Expect(t, other, "DROP TYPE mood", "")
}

// Rows that violate a check are replicated like all others, also if they go ahead of their entry. The checks hold for later rows.
func TestLocalTablesTakeInvalidRowsAlong(t *testing.T) {
	for _, rows := range []string{"1", "20000"} {
		c := sqltest.Start(t, 2)
		own, other := c.Nodes[1].Connect(), c.Nodes[0].Connect()
		sqltest.Expect(t, own, "CREATE DOMAIN small AS int; CREATE TYPE pair AS (a int); SET polyreme.workspace_mem = '8MB'", "")
		sqltest.Expect(t, own, "CREATE TEMP TABLE mine AS SELECT 0 AS n, 10::small AS s, repeat('w', 1000) AS w FROM generate_series(1, "+rows+")", "")
		sqltest.Expect(t, other, "ALTER DOMAIN small ADD CHECK (VALUE < 10) NOT VALID", "")
		sqltest.Expect(t, own, "ALTER TABLE mine ADD CHECK (n > 0) NOT VALID", "")
		sqltest.Expect(t, own, "ALTER TABLE mine ADD p pair", "")
		sqltest.Expect(t, other, "SELECT count(*) FROM pg_class WHERE relname = 'mine'", "1")
		sqltest.Expect(t, own, "INSERT INTO mine VALUES (0, 1)", "ERROR 23514")
		sqltest.Expect(t, own, "INSERT INTO mine VALUES (1, 10)", "ERROR 23514")
		sqltest.Expect(t, own, "SELECT count(*) FROM mine", rows)
	}
}

// A query that has to be planned for the catalog of an old snapshot does not read the table that had the name then.
func TestLocalViewsInOldSnapshots(t *testing.T) {
	c := sqltest.Start(t, 1)
	own, other := c.Nodes[0].Connect(), c.Nodes[0].Connect()
	sqltest.Expect(t, other, "CREATE TABLE one AS SELECT 1 AS x; CREATE TABLE two AS SELECT 2 AS x", "")
	sqltest.Expect(t, own, "CREATE TEMP VIEW plain AS TABLE one", "")
	sqltest.Expect(t, own, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) > 0 FROM pg_class", "t")
	sqltest.Expect(t, other, "ALTER TABLE two RENAME TO three; ALTER TABLE one RENAME TO two", "")
	sqltest.Expect(t, own, "SELECT x FROM plain, pg_class LIMIT 1", "ERROR 40001")
	sqltest.Expect(t, own, "ROLLBACK; TABLE plain", "1")
}

// Local relations follow what others have done just before a COMMIT that drops one of them.
func TestLocalRelationsFollowAfterOnCommit(t *testing.T) {
	c := sqltest.Start(t, 1)
	own, other := c.Nodes[0].Connect(), c.Nodes[0].Connect()
	sqltest.Expect(t, other, "CREATE DOMAIN tiny AS int CHECK (VALUE < 10); CREATE TABLE one AS SELECT 1 AS x", "")
	sqltest.Expect(t, own, "CREATE TEMP TABLE mine (t tiny); CREATE TEMP VIEW plain AS TABLE one", "")
	sqltest.Expect(t, own, "BEGIN; CREATE TEMP TABLE short () ON COMMIT DROP", "")
	sqltest.Expect(t, other, "ALTER DOMAIN tiny DROP CONSTRAINT tiny_check; ALTER TABLE one RENAME TO two; CREATE TABLE one AS SELECT 2 AS x", "")
	sqltest.Expect(t, own, "COMMIT", "")
	sqltest.Expect(t, own, "INSERT INTO mine VALUES (10)", "")
	sqltest.Expect(t, own, "TABLE plain", "1")
}
