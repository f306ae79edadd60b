package session_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/golden"
	"polyreme/internal/sqltest"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
)

// indexedTable has NULLs, duplicates, and values that are equal only by their type's order.
const indexedTable = `CREATE TABLE t (id int PRIMARY KEY, n int, word text, amount numeric, ratio float8, raw bytea, span interval);
	INSERT INTO t SELECT n, nullif(n % 7, 0), CASE WHEN n % 50 > 0 THEN md5(n::text) END, round(n % 100, n % 3), n % 40 / 2.0, int4send(n),
		CASE n WHEN 5 THEN interval '1 day' WHEN 6 THEN '24 hours' END FROM generate_series(1, 300) n`

func hasKind(e *raftlog.Entry, kinds ...raftlog.OpKind) bool {
	return slices.ContainsFunc(e.Operations, func(op raftlog.Operation) bool { return slices.Contains(kinds, op.Kind) })
}

// builtIndexes counts the indexes from now on that entries adopt, and those that they build themselves.
func builtIndexes(c *sqltest.Cluster) (adopted, whole *atomic.Int64) {
	adopted, whole = new(atomic.Int64), new(atomic.Int64)
	c.Watch(func(e *raftlog.Entry) {
		for _, op := range e.Operations {
			if op.Kind == raftlog.OpAddIndex && op.Stage != 0 {
				adopted.Add(1)
			} else if op.Builds != "" && op.Verb == 0 {
				whole.Add(1)
			}
		}
	})
	return adopted, whole
}

// checkSwept gives the leader time to sweep, and then checks the files. It needs simulated time.
func checkSwept(t *testing.T, c *sqltest.Cluster) {
	t.Helper()
	time.Sleep(3 * time.Second)
	for _, n := range c.Nodes {
		if left, err := n.Store.First().Builds(t.Context()); len(left) > 0 || err != nil {
			t.Errorf("%s has the builds %v: %v", n.Name, left, err)
		}
	}
	checkFiles(t, c)
}

func onIndexedTable(t *testing.T, test func(t *testing.T, c *sqltest.Cluster, conn *pgconn.PgConn)) {
	synctest.Test(t, func(t *testing.T) {
		c := sqltest.Start(t, 2)
		conn := c.Nodes[1].Connect()
		sqltest.Expect(t, conn, indexedTable+";"+littleMemory, "")
		test(t, c, conn)
		checkSwept(t, c)
	})
}

var indexShapes = []string{
	"INDEX %s ON t (word)", "UNIQUE INDEX %s ON t (word DESC)", "INDEX %s ON t (n DESC NULLS LAST, amount, id) INCLUDE (word)",
	"INDEX %s ON t (ratio, span)", "UNIQUE INDEX %s ON t (upper(word), (n + 1)) WHERE n > 2", "UNIQUE INDEX %s ON t (n, raw) NULLS NOT DISTINCT",
	"INDEX %s ON t ((amount * 2) DESC, ('a'::text))", "INDEX %s ON t USING hash (word)", "INDEX %s ON t (id) WHERE false",
}

// buildCases follow the indexes of indexShapes.
var buildCases = []expectation{
	{"INSERT INTO t (id, word) VALUES (0, md5('1'))", "ERROR 23505"},
	{"UPDATE t SET word = word || 'x', ratio = ratio + 1, amount = 3 WHERE id % 3 = 0; DELETE FROM t WHERE id % 11 = 0", ""},
	{"ALTER TABLE t ADD UNIQUE (raw), ADD UNIQUE (id, n)", ""},
	{"CREATE TABLE k AS SELECT id::text, n FROM t; ALTER TABLE k ADD PRIMARY KEY (id); INSERT INTO k VALUES ('1')", "ERROR 23505"},
	{"BEGIN; CREATE UNIQUE INDEX ON k (id, n); INSERT INTO k VALUES ('a', 1); CREATE INDEX ON k (n); DELETE FROM k WHERE n = 2; COMMIT", ""},
	{"BEGIN; ALTER TABLE k ADD late int DEFAULT 3; UPDATE k SET late = 4 WHERE n = 1; CREATE INDEX ON k (late); COMMIT", ""},
	{"BEGIN ISOLATION LEVEL SERIALIZABLE; CREATE INDEX ON k (late, n); SELECT count(*) FROM k WHERE late = 5; COMMIT", ""},
	{"BEGIN; SAVEPOINT s; CREATE INDEX gone ON k (n); ROLLBACK TO s; COMMIT; SELECT count(*) FROM pg_class WHERE relname = 'gone'", "0"},
	{"BEGIN; CREATE UNIQUE INDEX ON k (lower(id)); INSERT INTO k VALUES ('A')", "ERROR 23505"},
	{"CREATE INDEX ON t ((1 / (id - 200)))", "ERROR 22012"},
	{"CREATE INDEX CONCURRENTLY ON t ((1 / (id - 200)))", "ERROR 22012"},
	{"DELETE FROM t WHERE id = 200", ""},
	{"CREATE TABLE p (a int, b text) PARTITION BY HASH (a); CREATE TABLE p0 PARTITION OF p FOR VALUES WITH (MODULUS 2, REMAINDER 0);" +
		"CREATE TABLE p1 PARTITION OF p FOR VALUES WITH (MODULUS 2, REMAINDER 1); INSERT INTO p SELECT id, word FROM t; CREATE INDEX ON p (b)", ""},
}

func TestIndexesAreBuiltInPieces(t *testing.T) {
	onIndexedTable(t, func(t *testing.T, c *sqltest.Cluster, conn *pgconn.PgConn) {
		adopted, whole := builtIndexes(c)
		for _, shape := range indexShapes {
			sqltest.Expect(t, conn, "CREATE "+fmt.Sprintf(shape, ""), "")
		}
		for _, k := range buildCases {
			if got := runEach(conn, k.sql); got != k.want {
				t.Errorf("%s: %q, want %q", k.sql, got, k.want)
			}
		}
		sqltest.Expect(t, conn, "CREATE INDEX ON k (n, id); CREATE INDEX ON k (id, late)", "")
		const emptyParent = 1
		if want := int64(len(indexShapes) + 11); adopted.Load() != want || whole.Load() > emptyParent {
			t.Errorf("%d indexes were built in pieces and %d in one entry, want %d and no more than %d", adopted.Load(), whole.Load(), want, emptyParent)
		}
	})
}

var duplicateBuilds = []string{
	"CREATE UNIQUE INDEX ON t (n)", "CREATE UNIQUE INDEX CONCURRENTLY ON t (ratio, n)", "CREATE UNIQUE INDEX ON t (span)",
	"CREATE UNIQUE INDEX ON t (word) NULLS NOT DISTINCT", "CREATE UNIQUE INDEX ON t ((id / 2)) WHERE id > 100", "ALTER TABLE t ADD UNIQUE (amount)",
}

// failureOf returns the fields of the error of a statement, its detail last.
func failureOf(t *testing.T, conn *pgconn.PgConn, sql string) string {
	_, err := conn.Exec(t.Context(), sql).ReadAll()
	e, ok := errors.AsType[*pgconn.PgError](err)
	if !ok {
		t.Fatalf("%s: %v", sql, err)
	}
	return strings.Join([]string{e.Code, e.Message, e.SchemaName, e.TableName, e.ConstraintName}, "|") + "\n" + e.Detail
}

// The error of a duplicate is the same as for a small table.
func TestDuplicatesInLargeTables(t *testing.T) {
	onIndexedTable(t, func(t *testing.T, c *sqltest.Cluster, conn *pgconn.PgConn) {
		small := c.Nodes[0].Connect()
		for _, sql := range duplicateBuilds {
			if got, want := failureOf(t, conn, sql), failureOf(t, small, sql); got != want {
				t.Errorf("%s:\n%s, want\n%s", sql, got, want)
			}
		}
	})
}

// TestLargeTablesInPostgreSQL has PostgreSQL confirm what the tests of builds and checks expect, as far as they need
// no look into the log. Which of several duplicates an error names is not promised.
func TestLargeTablesInPostgreSQL(t *testing.T) {
	t.Setenv("POLYREME_ORACLE", golden.NeedsOracle(t))
	confirm := func(conn *pgconn.PgConn, cases []expectation) {
		for _, k := range cases {
			if got := runEach(conn, k.sql); got != k.want {
				t.Errorf("%s: %q, want %q", k.sql, got, k.want)
			}
		}
	}
	theirs, ours := golden.Connect(t), sqltest.Start(t, 1).Nodes[0].Connect()
	must(t, theirs, indexedTable)
	must(t, ours, indexedTable+";"+littleMemory)
	for _, sql := range duplicateBuilds {
		got, _, _ := strings.Cut(failureOf(t, ours, sql), "\n")
		if want, _, _ := strings.Cut(failureOf(t, theirs, sql), "\n"); got != want {
			t.Errorf("%s:\n%s, want\n%s", sql, got, want)
		}
		must(t, theirs, "DROP INDEX IF EXISTS t_ratio_n_idx") // CONCURRENTLY leaves it behind
	}
	for _, shape := range indexShapes {
		must(t, theirs, "CREATE "+fmt.Sprintf(shape, ""))
	}
	confirm(theirs, buildCases)
	must(t, theirs, "DROP TABLE t;"+checkedTables)
	confirm(theirs, checkCases)
}

// Another client writes to the table before each entry of the build. It waits only for the last two entries of an index whose keys apply cannot compute.
func TestConcurrentBuildFollowsWriters(t *testing.T) {
	onIndexedTable(t, func(t *testing.T, c *sqltest.Cluster, conn *pgconn.PgConn) {
		other, random, next := c.Nodes[0].Connect(), rand.New(rand.NewPCG(1, 2)), 1000
		sqltest.Expect(t, other, "SET lock_timeout = 100", "")
		waits := 0
		c.Watch(func(e *raftlog.Entry) {
			if !e.ChangesSchema && !hasKind(e, raftlog.OpFillTree, raftlog.OpCatchUpKeys) {
				return
			}
			next++
			answer := runEach(other, fmt.Sprintf([]string{
				"INSERT INTO t (id, n, word, raw) VALUES (%[2]d, %[1]d %% 7, 'w%[2]d', 'r%[2]d')",
				"UPDATE t SET n = %[2]d %% 7, word = 'w%[2]d', amount = %[2]d, ratio = NULL WHERE id = %[1]d",
				"UPDATE t SET id = %[2]d WHERE id = %[1]d",
				"BEGIN; DELETE FROM t WHERE id = %[1]d; INSERT INTO t (id, raw) VALUES (%[1]d, 'r%[2]d'); COMMIT",
				"INSERT INTO t (id, raw) VALUES (%[1]d, 'r%[2]d') ON CONFLICT (id) DO UPDATE SET word = NULL",
				"UPDATE t SET n = nullif(%[2]d %% 7, 0) WHERE id BETWEEN %[1]d AND %[1]d + 9",
			}[random.IntN(6)], 1+random.IntN(300), next))
			if answer == "ERROR 55P03" {
				waits++
			} else if answer != "" {
				t.Errorf("a write gets %s", answer)
			}
		})
		for _, shape := range indexShapes {
			waits = 0
			sqltest.Expect(t, conn, "CREATE "+fmt.Sprintf(shape, "CONCURRENTLY"), "")
			if computed := regexp.MustCompile(`WHERE|DISTINCT|\(\(`).MatchString(shape); waits > 2 || waits > 0 && !computed {
				t.Errorf("%d writes have waited for %s", waits, shape)
			}
		}
		if next < 1100 {
			t.Errorf("only %d writes came between", next-1000)
		}
	})
}

// during runs something once, before the first entry that has an operation of a kind.
func during(c *sqltest.Cluster, kind raftlog.OpKind, run func()) {
	var done atomic.Bool
	c.Watch(func(e *raftlog.Entry) {
		if hasKind(e, kind) && !done.Swap(true) {
			run()
		}
	})
}

func TestDuplicateThatComesDuringABuild(t *testing.T) {
	onIndexedTable(t, func(t *testing.T, c *sqltest.Cluster, conn *pgconn.PgConn) {
		other := c.Nodes[0].Connect()
		for _, phase := range []raftlog.OpKind{raftlog.OpFillTree, raftlog.OpAddIndex} {
			during(c, phase, func() { sqltest.Expect(t, other, "INSERT INTO t (id, word) VALUES (0, md5('9'))", "") })
			sqltest.Expect(t, conn, "CREATE UNIQUE INDEX CONCURRENTLY ON t (word)", "ERROR 23505")
			sqltest.Expect(t, conn, "DELETE FROM t WHERE id = 0", "")
		}
		during(c, raftlog.OpAddIndex, func() { // two rows swap their keys
			sqltest.Expect(t, other, "UPDATE t SET word = md5((3 - id)::text) WHERE id < 3", "")
			sqltest.Expect(t, other, "BEGIN; INSERT INTO t (id, word) VALUES (0, 'late')", "")
		})
		sqltest.Expect(t, conn, "CREATE UNIQUE INDEX CONCURRENTLY ON t (word)", "")
		sqltest.Expect(t, other, "COMMIT; SELECT id FROM t WHERE word = 'late'", "0")
	})
}

func TestBuildIsShownAndCanceled(t *testing.T) {
	onIndexedTable(t, func(t *testing.T, c *sqltest.Cluster, conn *pgconn.PgConn) {
		other := c.Nodes[0].Connect()
		for _, command := range []string{"CREATE INDEX", "CREATE INDEX CONCURRENTLY"} {
			during(c, raftlog.OpFillTree, func() {
				time.Sleep(3 * time.Second) // the leader must leave it alone
				sqltest.Expect(t, other, "SELECT concat_ws('|', relid::regclass, command, phase, tuples_total, tuples_done) FROM pg_stat_progress_create_index",
					"t|"+command+"|building index: loading tuples in tree|300|0")
				if builds, _ := c.Nodes[0].Store.First().Builds(t.Context()); len(builds) != 1 {
					t.Errorf("there are %d builds", len(builds))
				}
				sqltest.Expect(t, other, "SELECT pg_cancel_backend(pid) FROM pg_stat_progress_create_index", "t")
			})
			sqltest.Expect(t, conn, command+" ON t (word)", "ERROR 57014")
			sqltest.Expect(t, other, "SELECT (SELECT count(*) FROM pg_stat_progress_create_index) + count(*) FROM pg_indexes WHERE tablename = 't'", "1")
		}
	})
}

// Only a fault lets others pass the locks of a build. They must not leave an index that lacks rows, or has too many.
func TestBuildIsRefusedAfterAFault(t *testing.T) {
	onIndexedTable(t, func(t *testing.T, c *sqltest.Cluster, conn *pgconn.PgConn) {
		overtake(t, c, "CREATE INDEX", -1)
		sqltest.Expect(t, conn, "BEGIN; CREATE INDEX ON t (word); COMMIT", "ERROR 40001")
		overtake(t, c, "CREATE INDEX", -2)
		sqltest.Expect(t, conn, "CREATE INDEX ON t (word)", "") // it has run again
		table := types.TextValue("t" + sqltest.Run(conn, "SELECT 't'::regclass::oid"))
		during(c, raftlog.OpFillTree, func() {
			truncate := raftlog.Operation{Kind: raftlog.OpClearTables, Params: []types.Value{table}}
			if result, _, _ := c.Nodes[0].Propose(t.Context(), &raftlog.Entry{Operations: []raftlog.Operation{truncate}}); result.Status != raftlog.Applied {
				t.Errorf("the table was not emptied: %+v", result)
			}
		})
		sqltest.Expect(t, conn, "CREATE INDEX CONCURRENTLY ON t (n)", "ERROR 40001")
	})
}

// The index is larger than the memory of the transaction.
func TestIndexInABlockNeedsNoMemory(t *testing.T) {
	c := sqltest.Start(t, 1)
	conn := c.Nodes[0].Connect()
	sqltest.Expect(t, conn, "CREATE TABLE t AS SELECT lpad(n::text, 700) AS word FROM generate_series(1, 3000) n", "")
	sqltest.Expect(t, conn, littleMemory+"; SET maintenance_work_mem = '1MB'", "")
	sqltest.Expect(t, conn, "BEGIN; CREATE UNIQUE INDEX ON t (word); INSERT INTO t VALUES ('a'); COMMIT", "")
	checkFiles(t, c)
}

// Others change the schema, also that of the table, so that the statement is planned again. It keeps its keys.
func TestBuildOutlivesItsPlan(t *testing.T) {
	onIndexedTable(t, func(t *testing.T, c *sqltest.Cluster, conn *pgconn.PgConn) {
		other := c.Nodes[0].Connect()
		for _, sql := range []string{"CREATE INDEX ON t (word)", "BEGIN; CREATE INDEX ON t (word); CREATE INDEX ON t (raw); COMMIT"} {
			var pieces, whole atomic.Int64
			c.Watch(func(e *raftlog.Entry) {
				if hasKind(e, raftlog.OpFillTree) && pieces.Add(1)%20 == 1 {
					sqltest.Expect(t, other, "CREATE INDEX ON t (n)", "")
				}
				if slices.ContainsFunc(e.Operations, func(op raftlog.Operation) bool { return op.Builds != "" && !strings.Contains(op.SQL, "(c2)") }) {
					whole.Add(1)
				}
			})
			if got := runEach(conn, sql); got != "" || whole.Load() > 0 {
				t.Errorf("%s: %q, and %d entries have built an index as a whole", sql, got, whole.Load())
			}
		}
	})
}

func TestEventTriggerInsertsAfterAConcurrentBuild(t *testing.T) {
	onIndexedTable(t, func(t *testing.T, _ *sqltest.Cluster, conn *pgconn.PgConn) {
		must(t, conn, `CREATE TABLE audit AS SELECT 'old' || g AS tag FROM generate_series(1, 1000) g;
			CREATE FUNCTION note() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO audit VALUES (tg_tag); END';
			CREATE EVENT TRIGGER note ON ddl_command_end EXECUTE FUNCTION note()`)
		sqltest.Expect(t, conn, "CREATE INDEX CONCURRENTLY ON audit (tag)", "")
		sqltest.Expect(t, conn, "SELECT count(*) FROM audit WHERE tag = 'CREATE INDEX'", "1")
	})
}
