package replication

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/integration/harness"
	"polyreme/internal/sqltest"
)

const randomTables = `DROP SCHEMA IF EXISTS public CASCADE; CREATE SCHEMA public;
CREATE TABLE a (id int PRIMARY KEY, v int, u int UNIQUE DEFERRABLE);
CREATE TABLE b (id int, v int, u int); ALTER TABLE b REPLICA IDENTITY FULL;
CREATE TABLE c (id numeric PRIMARY KEY, v int, u int REFERENCES a ON DELETE CASCADE ON UPDATE SET NULL);
CREATE TABLE d (id int PRIMARY KEY, v int, u int) PARTITION BY RANGE (id);
CREATE TABLE d1 PARTITION OF d FOR VALUES FROM (0) TO (5); CREATE TABLE d2 PARTITION OF d DEFAULT;
CREATE TABLE e (id int PRIMARY KEY, v int, u int); CREATE TABLE log (id int, what text);
CREATE FUNCTION logged() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO log VALUES (coalesce(NEW.id, OLD.id), TG_OP); RETURN NULL; END';
CREATE TRIGGER logged AFTER INSERT OR UPDATE OR DELETE ON e FOR EACH ROW EXECUTE FUNCTION logged()`

// randomStatements have T for a table and # for a small number. Which rows each changes does not depend on the order in which it finds them.
var randomStatements = []string{
	"INSERT INTO T VALUES (#, #, #)", "INSERT INTO T VALUES (#, #, NULL)", "INSERT INTO T VALUES (#, #, NULL), (#, #, NULL)",
	"INSERT INTO T SELECT i, #, NULL FROM generate_series(#, #) i ON CONFLICT ON CONSTRAINT T_pkey DO NOTHING",
	"INSERT INTO T VALUES (#, #, NULL) ON CONFLICT (id) DO UPDATE SET v = T.v + 1",
	"UPDATE T SET v = v + 1 WHERE id = #", "UPDATE T SET v = v WHERE id > #", "UPDATE T SET u = # WHERE id = #", "UPDATE T SET u = 9 - u",
	"UPDATE T SET id = # WHERE id = #", "UPDATE T SET v = (SELECT count(*) FROM T) WHERE v < # RETURNING id",
	"DELETE FROM T WHERE id = #", "DELETE FROM T WHERE v > # AND id > #",
	"WITH gone AS (DELETE FROM T WHERE id = # RETURNING *) INSERT INTO b SELECT id, v, u FROM gone",
	"MERGE INTO T USING (VALUES (#)) s (n) ON id = n WHEN MATCHED AND v > # THEN DELETE WHEN MATCHED THEN UPDATE SET v = # WHEN NOT MATCHED THEN INSERT VALUES (n, #)",
	"DO 'BEGIN UPDATE T SET v = # WHERE id = #; INSERT INTO T VALUES (#, #); EXCEPTION WHEN unique_violation THEN INSERT INTO b VALUES (#); END'",
}

// rareStatements come less often.
var rareStatements = []string{
	"TRUNCATE b", "TRUNCATE d", "DELETE FROM T", "ALTER TABLE T ADD x# int DEFAULT #", "ALTER TABLE T DROP x#", "ALTER TABLE T ALTER v TYPE bigint",
	"ALTER TABLE T REPLICA IDENTITY FULL", "CREATE INDEX ON T (v)",
}

func randomStatement(r *rand.Rand) string {
	list := randomStatements
	if r.IntN(15) == 0 {
		list = rareStatements
	}
	table := string(rune('a' + r.IntN(5)))
	return regexp.MustCompile(`\bT\b|\bT_|#`).ReplaceAllStringFunc(list[r.IntN(len(list))], func(mark string) string {
		if mark == "#" {
			return fmt.Sprint(r.IntN(10))
		}
		return table + mark[1:]
	})
}

// randomTransaction is one statement, or a block with savepoints.
func randomTransaction(r *rand.Rand) []string {
	if r.IntN(2) == 0 {
		return []string{randomStatement(r)}
	}
	all := []string{[]string{"BEGIN", "BEGIN ISOLATION LEVEL REPEATABLE READ"}[r.IntN(2)]}
	for range 1 + r.IntN(6) {
		if r.IntN(3) == 0 {
			all = append(all, "SAVEPOINT s", randomStatement(r), []string{"ROLLBACK TO s", "RELEASE s"}[r.IntN(2)])
		} else {
			all = append(all, randomStatement(r))
		}
	}
	return append(all, "COMMIT")
}

// decodedChanges returns those of the last transaction. They are sorted by their tables and rows, because the order in which a statement finds
// its rows is free. The changes of one row keep their order.
func decodedChanges(t *testing.T, conn *pgconn.PgConn) string {
	results, err := conn.Exec(t.Context(), "SELECT data FROM pg_logical_slot_get_changes('random', NULL, NULL) WHERE data LIKE 'table%'").ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	var lines []string
	for _, row := range results[0].Rows {
		lines = append(lines, string(row[0]))
	}
	slices.SortStableFunc(lines, func(a, b string) int { return strings.Compare(rowOf(a), rowOf(b)) })
	return strings.Join(lines, "\n")
}

var changedRow = regexp.MustCompile(`^table public\.([acde]\d?):.*? (id\S+)`)

// rowOf names the row that a line changes, where it has a key.
func rowOf(line string) string {
	if m := changedRow.FindStringSubmatch(line); m != nil {
		return "table public." + m[1] + m[2]
	}
	return line
}

// TestRandomChanges: the same statements give the same decoded changes here and on PostgreSQL.
func TestRandomChanges(t *testing.T) {
	theirs, ours := connect(t, harness.StartPostgres(t, "15")), connect(t, harness.Start(t, 1).Nodes[0].DSN())
	both := func(sql string) {
		t.Helper()
		if want, got := sqltest.Run(theirs, sql), sqltest.Run(ours, sql); strings.HasPrefix(got, "ERROR") != strings.HasPrefix(want, "ERROR") {
			t.Fatalf("%s answers %q, and on PostgreSQL %q", sql, got, want)
		}
	}
	both("SET synchronous_commit = on; SELECT slot_name FROM pg_create_logical_replication_slot('random', 'test_decoding')")
	compared := 0
	for seed := range uint64(8) {
		both(randomTables)
		r := rand.New(rand.NewPCG(seed, 0))
		for range 150 {
			statements := randomTransaction(r)
			for _, sql := range statements {
				both(sql)
			}
			want, got := decodedChanges(t, theirs), decodedChanges(t, ours)
			if compared += strings.Count(want, "table "); got != want {
				t.Fatalf("seed %d:\n%s\ngives\n%s\nand on PostgreSQL\n%s", seed, strings.Join(statements, ";\n"), got, want)
			}
		}
	}
	if compared < 1000 {
		t.Errorf("only %d changes were compared", compared)
	}
}
