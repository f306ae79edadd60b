package session_test

import (
	"bytes"
	"crypto/md5"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/sqltest"
	"polyreme/raftlog"
)

// manyRows is a table whose rows do not fit littleMemory, and a function that only a session can run.
const manyRows = `CREATE TABLE many AS SELECT n, repeat(md5(n::text), 40) AS word FROM generate_series(1, 1000) n;
	CREATE FUNCTION shout(word text) RETURNS text IMMUTABLE SECURITY DEFINER LANGUAGE plpgsql AS 'BEGIN RETURN upper(word); END'`

// What a statement keeps for each row goes to a file, and no entry has it.
func TestStatementsKeepNoRowsInMemory(t *testing.T) {
	onIndexedTable(t, func(t *testing.T, c *sqltest.Cluster, conn *pgconn.PgConn) {
		sqltest.Expect(t, conn, manyRows, "")
		longest := 0
		c.Watch(func(e *raftlog.Entry) {
			if longest = max(longest, len(raftlog.EncodeEntry(e))); overflows(e) {
				longest = raftlog.EntryBytesMax
			}
		})
		for _, k := range []expectation{
			{"CREATE TABLE late (n int, word text, UNIQUE (n, word) DEFERRABLE INITIALLY DEFERRED); INSERT INTO late TABLE many", ""},
			{"INSERT INTO late SELECT n + 999, word FROM many UNION ALL SELECT * FROM many WHERE n = 1000", "ERROR 23505"},
			{"BEGIN; INSERT INTO late TABLE many; DELETE FROM late WHERE ctid IN (SELECT min(ctid) FROM late GROUP BY n); COMMIT; SELECT count(*) FROM late", "1000"},
			{"CREATE TABLE spans (r int4range, word text, EXCLUDE USING gist (r WITH &&)); INSERT INTO spans SELECT int4range(n, n + 1), word FROM many", ""},
			{"INSERT INTO spans SELECT int4range(2000 - n, 2001 - n), word FROM many", "ERROR 23P01"},
			{"CREATE TABLE p (n int PRIMARY KEY) PARTITION BY RANGE (n); CREATE TABLE p1 PARTITION OF p DEFAULT; INSERT INTO p SELECT n FROM many", ""},
			{"CREATE TABLE child (n int REFERENCES p, word text); INSERT INTO child TABLE many", ""},
			{"INSERT INTO child SELECT n + 1, word FROM many", "ERROR 23503"},
			{"CREATE TABLE loud AS SELECT n, shout(word) AS word FROM many; SELECT count(*) FROM loud WHERE word = upper(word)", "1000"},
			{"CREATE MATERIALIZED VIEW shouts AS SELECT shout(word) FROM many; REFRESH MATERIALIZED VIEW shouts; SELECT count(DISTINCT shout) FROM shouts", "1000"},
			{"CREATE UNIQUE INDEX ON many (shout(word)); SELECT n FROM many WHERE shout(word) = upper(repeat(md5('7'), 40))", "7"},
			{"BEGIN; ALTER TABLE loud ALTER word TYPE text USING shout(word || 'x'); UPDATE loud SET n = 0 WHERE n = 1; COMMIT; SELECT count(*) FROM loud WHERE word LIKE '%X'", "1000"},
		} {
			if got := runEach(conn, k.sql); got != k.want || longest > 128<<10 {
				t.Errorf("%s: got %q, want %q; an entry had %d bytes", k.sql, got, k.want, longest)
			}
			longest = 0
		}
	})
}

// Few rows are much work where each has many keys in an inverted index.
func TestPostingsGoAhead(t *testing.T) {
	onIndexedTable(t, func(t *testing.T, c *sqltest.Cluster, conn *pgconn.PgConn) {
		sqltest.Expect(t, conn, `CREATE TABLE tagged (id int PRIMARY KEY, tags int[]); CREATE INDEX ON tagged USING gin (tags);
			INSERT INTO tagged SELECT n, ARRAY(SELECT generate_series(n, n + 50)) FROM generate_series(1, 100) n`, "")
		ahead := false
		c.Watch(func(e *raftlog.Entry) { ahead = ahead || hasKind(e, raftlog.OpVacateTables) })
		sqltest.Expect(t, conn, "DELETE FROM tagged WHERE id % 2 = 0; SELECT count(*) FROM tagged WHERE tags @> '{60}'", "25")
		if !ahead {
			t.Error("one entry has done it all")
		}
	})
}

func TestLongResults(t *testing.T) {
	onIndexedTable(t, func(t *testing.T, c *sqltest.Cluster, conn *pgconn.PgConn) {
		sqltest.Expect(t, conn, manyRows+`; CREATE SEQUENCE s; CREATE TABLE fired (LIKE many);
			CREATE TRIGGER same BEFORE UPDATE ON fired FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger()`, "")
		for _, sql := range []string{
			"INSERT INTO fired TABLE many RETURNING *", "UPDATE fired SET word = word || 'x' RETURNING *", "SELECT nextval('s'), word FROM many",
			"BEGIN; SELECT * FROM many FOR UPDATE; COMMIT", "BEGIN ISOLATION LEVEL SERIALIZABLE; TABLE many; DELETE FROM fired; COMMIT",
		} {
			results, err := conn.Exec(t.Context(), sql).ReadAll()
			n := 0
			for _, r := range results {
				for _, row := range r.Rows {
					if n++; string(row[0]) != fmt.Sprint(n) || len(row[1]) < 1280 {
						t.Fatalf("%s: row %d is %.40s", sql, n, row)
					}
				}
			}
			if err != nil || n != 1000 {
				t.Errorf("%s: %d rows, %v", sql, n, err)
			}
		}
		sqltest.Expect(t, conn, "BEGIN; DO 'BEGIN PERFORM FROM many FOR UPDATE; END'", "")
		sqltest.Expect(t, c.Nodes[0].Connect(), "SELECT FROM many WHERE n = 999 FOR SHARE NOWAIT", "ERROR 55P03")
		sqltest.Expect(t, conn, "COMMIT", "")
	})
}

// The rows of a large COPY have no savepoint around them. The error is that of its row all the same.
func TestLargeCopyFailsAtItsRow(t *testing.T) {
	onIndexedTable(t, func(t *testing.T, _ *sqltest.Cluster, conn *pgconn.PgConn) {
		sqltest.Expect(t, conn, "CREATE TABLE c (id serial, n int NOT NULL UNIQUE CHECK (n > 0), t int REFERENCES t, filler text)", "")
		sqltest.Expect(t, conn, "BEGIN; SAVEPOINT s", "")
		var good strings.Builder
		for n := 1; n <= 5000; n++ {
			fmt.Fprintf(&good, "%d\t1\t%0300d\n", n, n)
		}
		for row, detail := range map[string]string{
			"7\t1": "Key (n)=(7) already exists.", "0\t1": "Failing row contains (5001, 0, 1, x).", "\\N\t1": "Failing row contains (5001, null, 1, x).",
			"5001\t0": `Key (t)=(0) is not present in table "t".`,
		} {
			sqltest.Expect(t, conn, "ROLLBACK TO s; ALTER SEQUENCE c_id_seq RESTART; SELECT count(*) FROM c", "0")
			if got := sqltest.Copy(conn, "COPY c (n, t, filler) FROM STDIN", good.String()+row+"\tx\n6000\t1\ty\n"); !strings.HasSuffix(got, detail) {
				t.Errorf("%q: %s", row, got)
			}
		}
		_, err := conn.Exec(t.Context(), "ROLLBACK; INSERT INTO c (n, t) SELECT n, 1 - n / 9000 FROM generate_series(1, 20000) n").ReadAll()
		if e, ok := errors.AsType[*pgconn.PgError](err); !ok || e.ConstraintName != "c_t_fkey" {
			t.Errorf("a key that is missed after many rows: %v", err)
		}
	})
}

// A large object is rows like any others, and so may be larger than the memory and than an entry.
func TestLargeObjectsAreLoggedAsRows(t *testing.T) {
	onIndexedTable(t, func(t *testing.T, c *sqltest.Cluster, conn *pgconn.PgConn) {
		other := c.Nodes[0].Connect()
		sqltest.Expect(t, conn, "BEGIN; SELECT lo_from_bytea(7, repeat('ab', 600000)::bytea)", "7")
		sqltest.Expect(t, other, "SELECT lo_from_bytea(8, 'short')", "8")
		sqltest.Expect(t, conn, "SELECT lo_put(7, 1199999, lo_get(8)); COMMIT", "")
		want := append(bytes.Repeat([]byte("ab"), 600000)[:1199999], "short"...)
		sqltest.Expect(t, other, "SELECT md5(lo_get(7))", fmt.Sprintf("%x", md5.Sum(want)))

		sqltest.Expect(t, conn, "BEGIN; SELECT lo_put(8, 0, 'S')", "")
		second := sqltest.Later(t, other, "SELECT lo_put(8, 1, 'H')")
		sqltest.Expect(t, conn, "COMMIT", "")
		if got := <-second; got != "" {
			t.Errorf("the second writer got %q", got)
		}
		sqltest.Expect(t, conn, "SELECT (lo_unlink(7), encode(lo_get(8), 'escape'))", "(1,SHort)")
	})
}

func TestLargeSetsOfFunctions(t *testing.T) {
	onIndexedTable(t, func(t *testing.T, _ *sqltest.Cluster, conn *pgconn.PgConn) {
		sqltest.Expect(t, conn, manyRows+`; CREATE TABLE copied (LIKE many);
			CREATE FUNCTION queried() RETURNS SETOF many LANGUAGE plpgsql AS $$
				DECLARE n int; BEGIN RETURN QUERY TABLE many; GET DIAGNOSTICS n = ROW_COUNT; ASSERT n = 1000; END $$;
			CREATE FUNCTION looped() RETURNS SETOF record LANGUAGE plpgsql AS 'DECLARE r record; BEGIN FOR r IN TABLE many LOOP RETURN NEXT r; END LOOP; END';
			CREATE FUNCTION plain() RETURNS SETOF many LANGUAGE sql AS 'SELECT 1; TABLE many'`, "")
		for _, from := range []string{"queried()", "looped() AS r (n int, word text)", "plain()"} {
			sqltest.Expect(t, conn, "SELECT sum(n + length(word)) FROM "+from, "1780500")
			sqltest.Expect(t, conn, "INSERT INTO copied SELECT * FROM "+from, "")
			sqltest.Expect(t, conn, "CREATE TABLE made AS SELECT * FROM "+from, "")
			sqltest.Expect(t, conn, "SELECT count(*) FROM made NATURAL JOIN copied", "1000")
			sqltest.Expect(t, conn, "DELETE FROM copied WHERE n IN (SELECT n FROM "+from+"); DROP TABLE made; SELECT count(*) FROM copied", "0")
		}
		sqltest.Expect(t, conn, "SELECT count(*) FROM looped() AS r (n text, word text)", "ERROR 42804")
	})
}

func TestLargeWithChangesATableThatTheStatementReads(t *testing.T) {
	onIndexedTable(t, func(t *testing.T, _ *sqltest.Cluster, conn *pgconn.PgConn) {
		sqltest.Expect(t, conn, manyRows, "")
		sqltest.Expect(t, conn, "WITH u AS (UPDATE many SET word = word || 'x' RETURNING n) SELECT count(*) FROM u JOIN many USING (n) WHERE word NOT LIKE '%x'", "1000")
		sqltest.Expect(t, conn, "WITH d AS (DELETE FROM many RETURNING *) INSERT INTO many SELECT -d.n, m.word FROM d JOIN many m USING (n)", "")
		sqltest.Expect(t, conn, "SELECT sum(n) FROM many WHERE word LIKE '%x'", "-500500")
	})
}

// The keys of a large write wait until it ends, and are then stored in their order. Nobody may miss them meanwhile, or after a failure.
func TestPostponedKeysAreNotMissed(t *testing.T) {
	onIndexedTable(t, func(t *testing.T, _ *sqltest.Cluster, conn *pgconn.PgConn) {
		sqltest.Expect(t, conn, `CREATE TABLE k (id int PRIMARY KEY, n int); CREATE INDEX ON k (n); SET enable_seqscan = off;
			CREATE FUNCTION counted(id int) RETURNS int LANGUAGE plpgsql AS $$
				BEGIN IF id % 700 = 0 THEN ASSERT (SELECT count(*) FROM k WHERE n >= 0) = id - 1; END IF; RETURN id % 10; END $$`, "")
		const sevens = "SELECT count(*) FROM k WHERE n = 7"
		sqltest.Expect(t, conn, "BEGIN; INSERT INTO k SELECT id, counted(id) FROM generate_series(1, 3000) id;"+sevens, "300")
		sqltest.Expect(t, conn, "SAVEPOINT s; UPDATE k SET n = 7 + 0 / (id - 2500)", "ERROR 22012")
		sqltest.Expect(t, conn, "ROLLBACK TO s; UPDATE k SET n = 7, id = least(id, 2500)", "ERROR 23505")
		sqltest.Expect(t, conn, "ROLLBACK TO s;"+sevens, "300")
		sqltest.Expect(t, conn, `WITH gone AS (DELETE FROM k WHERE id <= 2000 RETURNING id)
			INSERT INTO k SELECT id - 1, 7 FROM gone ON CONFLICT (id) DO NOTHING;`+sevens, "2100")
		sqltest.Expect(t, conn, "COMMIT;"+sevens, "2100")
	})
}
