package session_test

import (
	"encoding/json"
	"iter"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/golden"
	"polyreme/internal/sqltest"
)

// ruleTables makes the tables of testdata/rules/tables.sql in a schema, with some number of rows.
func ruleTables(t *testing.T, conn *pgconn.PgConn, schema string, rows int) {
	tables, err := os.ReadFile("testdata/rules/tables.sql")
	if err != nil {
		t.Fatal(err)
	}
	for _, sql := range []string{
		"CREATE SCHEMA " + schema + "; GRANT USAGE ON SCHEMA " + schema + " TO PUBLIC; SET search_path = " + schema + ", public",
		strings.ReplaceAll(string(tables), ":rows", strconv.Itoa(rows)), "ANALYZE",
	} {
		if _, err := conn.Exec(t.Context(), sql).ReadAll(); err != nil {
			t.Fatal(err)
		}
	}
}

// answerOf runs statements that are then undone, and returns the rows of the last in one line.
func answerOf(t *testing.T, conn *pgconn.PgConn, sql string) string {
	defer sqltest.Run(conn, "ROLLBACK")
	return resultOf(t, conn, "BEGIN; "+sql)
}

// resultOf returns the error of statements, or the tag and the rows of the last.
func resultOf(t *testing.T, conn *pgconn.PgConn, sql string) string {
	results, err := conn.Exec(t.Context(), sql).ReadAll()
	if err != nil {
		return err.Error()
	}
	last := results[len(results)-1]
	rows := []string{last.CommandTag.String()}
	for _, row := range last.Rows {
		var fields []string
		for _, field := range row {
			fields = append(fields, string(field))
		}
		rows = append(rows, strings.Join(fields, "|"))
	}
	return strings.Join(rows, " ")
}

// TestRules has a file of cases for each way in which the planner improves a query, with PostgreSQL's answers. The words before a case:
//
//	few       the work does not grow with the tables
//	linear    four times the rows are at most five times the work
//	applies   the way is open to it; only the answer is compared
//	leaves    the way would give a wrong answer or a worse plan; one of the first two may follow
func TestRules(t *testing.T) {
	const smallRows = 1000
	var node *sqltest.Node
	var conn *pgconn.PgConn
	if golden.Oracle() != "" {
		conn = golden.Connect(t)
	} else {
		node = sqltest.Start(t, 1).Nodes[0]
		conn = node.Connect()
	}
	sqltest.Expect(t, conn, "CREATE EXTENSION citext", "")
	ruleTables(t, conn, "small", smallRows)
	ruleTables(t, conn, "large", 4*smallRows)
	files, _ := filepath.Glob("testdata/rules/*.txt")
	if len(files) == 0 {
		t.Fatal("there are no cases")
	}
	for _, file := range files {
		golden.Cases(t, file, func(t *testing.T, cases iter.Seq[*golden.Case]) {
			for c := range cases {
				word, sql, _ := strings.Cut(c.Question, ": ")
				if node == nil {
					c.Answer(answerOf(t, conn, "SET LOCAL search_path = small, public; "+sql))
					continue
				}
				answer := answerOf(t, conn, "SET TRANSACTION ISOLATION LEVEL SERIALIZABLE; SET LOCAL search_path = small, public; "+sql)
				c.Answer(answer)
				checkExecutor(t, conn, strings.TrimSpace(strings.TrimPrefix(word, "leaves")), sql, answer)
			}
		})
	}
}

// checkExecutor makes sure of the answer of a case, and of its bound.
func checkExecutor(t *testing.T, conn *pgconn.PgConn, bound, sql, want string) {
	in := func(schema, sql string) string {
		return answerOf(t, conn, "SET LOCAL search_path = "+schema+", public; "+sql)
	}
	if got := in("small", sql); got != want {
		t.Errorf("%s: the executor answers %s", sql, got)
	}
	if factor, bounded := map[string]float64{"few": 1.2, "linear": 5}[bound]; bounded {
		measured := explained("(ANALYZE, TIMING off, FORMAT JSON)", sql)
		if small, large := rowsHandled(t, in("small", measured)), rowsHandled(t, in("large", measured)); large > factor*small+100 {
			t.Errorf("%s: %s: the executor handles %.0f rows, and %.0f in four times the data: %s", bound, sql, small, large, in("large", explained("", sql)))
		}
	}
}

// measuredNode is what EXPLAIN ANALYZE says of an operator.
type measuredNode struct {
	Rows          float64 `json:"Actual Rows"`
	Loops         float64 `json:"Actual Loops"`
	Removed       float64 `json:"Rows Removed by Filter"`
	RemovedByJoin float64 `json:"Rows Removed by Join Filter"`
	Plans         []measuredNode
}

func (n measuredNode) handled() float64 {
	rows := n.Loops * (1 + n.Rows + n.Removed + n.RemovedByJoin)
	for _, below := range n.Plans {
		rows += below.handled()
	}
	return rows
}

// rowsHandled adds up the rows that all operators of an explained plan have given or removed.
func rowsHandled(t *testing.T, answer string) float64 {
	var plans []struct{ Plan measuredNode }
	if err := json.Unmarshal([]byte(strings.TrimPrefix(answer, "EXPLAIN ")), &plans); err != nil {
		t.Fatalf("%v: %s", err, answer)
	}
	return plans[0].Plan.handled()
}

// explained returns EXPLAIN of the first statement that is no SET, after those.
func explained(options, sql string) string {
	first, rest, _ := strings.Cut(sql, "; ")
	if strings.HasPrefix(first, "SET ") {
		return first + "; " + explained(options, rest)
	}
	return "EXPLAIN " + options + " " + first
}

// TestRulesSeeConstants: alone in its message a statement has parameters for its constants, and is planned as well as with these.
func TestRulesSeeConstants(t *testing.T) {
	n := sqltest.Start(t, 1).Nodes[0]
	n.Query("CREATE TABLE t AS SELECT generate_series(1, 1000) i")
	before := n.Store.First().Stats().Work
	got := n.Query("SELECT count(*) FROM t a JOIN t b ON a.i + 1 = b.i + 2 AND a.i > 990 OR a.i + 1 = b.i + 2 AND b.i < 3")
	if work := n.Store.First().Stats().Work - before; got != "12" || work > 20 {
		t.Errorf("%s, after %d units of work", got, work)
	}
}

// TestHashJoinsOfFloatsAndWideRows: keys whose equal values are stored differently, and rows of many columns, are hashed too.
func TestHashJoinsOfFloatsAndWideRows(t *testing.T) {
	n := sqltest.Start(t, 1).Nodes[0]
	n.Query("CREATE TABLE t AS SELECT i, i::float8 f FROM generate_series(1, 20) i")
	wantPlan(t, n, "SELECT FROM t a FULL JOIN t b USING (f)", "Hash Cond")
	wantPlan(t, n, "SELECT FROM t a FULL JOIN t b USING (i)", "Hash")
	wide := "SELECT i"
	for column := range 150 {
		wide += ", i + " + strconv.Itoa(column) + " c" + strconv.Itoa(column)
	}
	n.Query("CREATE TABLE wide AS " + wide + " FROM t")
	const join = "SELECT sum(c149), count(wide) FROM t FULL JOIN wide USING (i)"
	if plan := n.Query("EXPLAIN " + join); !strings.Contains(plan, "Hash") || n.Query(join) != "3190|20" {
		t.Errorf("%s, by %s", n.Query(join), plan)
	}
}

// TestJoinsKeepRows compares random joins of all sorts of entries with what other plans make of them.
func TestJoinsKeepRows(t *testing.T) {
	const joinCases = 80
	pick := picker(rand.New(rand.NewPCG(7, 3)))
	conn := sqltest.Start(t, 1).Nodes[0].Connect()
	sqltest.Expect(t, conn, "CREATE EXTENSION citext", "")
	ruleTables(t, conn, "small", 1000)
	sqltest.Expect(t, conn, "CREATE TABLE few AS SELECT id * 41 id, k FROM a WHERE id < 9; ANALYZE few; GRANT SELECT ON few, parent, indexed TO PUBLIC; SET ROLE pg_monitor", "")
	entry := func(alias string) string {
		return pick("parted;parted;parent;secret;fenced;indexed;few;(SELECT * FROM parted WHERE u > 4);(SELECT b.id, a.k FROM b LEFT JOIN a ON a.id = b.k);(SELECT id, k FROM secret UNION ALL TABLE three);w") + " " + alias
	}
	on := func(a, b string) string {
		return strings.NewReplacer("$a", a, "$b", b).Replace(pick("$b.id = $a.k;$a.id = $b.id;$b.k = $a.k;$a.k + 0 = $b.k + 0;$a.id::float8 = $b.k::float8") +
			pick(";;; AND $b.id > 100; AND $a.id < 200; AND $b.k <> $a.id; AND $b.id IN (4, 41, 600)"))
	}
	join := func() string { return pick(" JOIN ; JOIN ; LEFT JOIN ; LEFT JOIN ; RIGHT JOIN ; FULL JOIN ") }
	applied := map[string]int{"Index Cond": 0, "Append": 0, "Hash Cond": 0}
	for range joinCases {
		few := pick("few;three") + " x"
		from := pick(strings.Join([]string{
			few + join() + entry("y") + " ON " + on("x", "y") + join() + "few z ON " + on("y", "z"),
			entry("y") + join() + few + " ON " + on("x", "y") + " JOIN few z ON z.id < 99",
			few + " JOIN " + entry("y") + " ON " + on("x", "y") + join() + entry("z") + " ON " + on("y", "z"),
			few + join() + "(" + entry("y") + join() + "few z ON " + on("z", "y") + ") ON " + on("x", pick("y;z")),
			few + ", few z, LATERAL (SELECT * FROM " + entry("y") + " WHERE " + on("x", "y") + " AND z.id < 99) y",
			few + ", few z, LATERAL (SELECT y.* FROM " + entry("y") + join() + "few v ON " + on("v", "y") + " WHERE " + on("x", "y") + ") y",
		}, ";"))
		rest := " FROM " + from + " WHERE " + pick("true;true;y.id < 400;y.id IS NULL;z.k = 2;x.k IS NOT NULL;y.k + 0 > 3")
		sql := "WITH w AS (TABLE parent) SELECT " + pick("count(*), count(y), count(z), sum(x.id), sum(y.k), sum(z.id)"+rest+";x.id, y, z.id"+rest+" ORDER BY y.id, 1, 3, y.k LIMIT 9")
		const serializable = "SET TRANSACTION ISOLATION LEVEL SERIALIZABLE; "
		want := answerOf(t, conn, withoutHashing+sql)
		for _, before := range []string{"", serializable, withoutIndexes} {
			if got := answerOf(t, conn, before+sql); got != want || strings.HasPrefix(got, "ERROR") {
				t.Errorf("%s%s\n got %s\nwant %s", before, sql, got, want)
			}
		}
		chosen := answerOf(t, conn, "EXPLAIN "+sql)
		for part := range applied {
			if strings.Contains(chosen, part) {
				applied[part]++
			}
		}
	}
	for part, cases := range applied {
		if cases < joinCases/20 {
			t.Errorf("only %d plans have %s", cases, part)
		}
	}
}

// TestPolicyUnderLimit counts the calls of a policy's function.
func TestPolicyUnderLimit(t *testing.T) {
	n := sqltest.Start(t, 1).Nodes[0]
	n.Query(`CREATE TABLE t (id int PRIMARY KEY, s text); INSERT INTO t SELECT i, i FROM generate_series(1, 200) i; GRANT SELECT ON t TO PUBLIC;
		CREATE FUNCTION odd(i int) RETURNS bool LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE 'called'; RETURN i % 2 = 1; END $$;
		ALTER TABLE t ENABLE ROW LEVEL SECURITY; CREATE POLICY p ON t USING (odd(id))`)
	config, calls := n.Config(), 0
	config.OnNotice = func(*pgconn.PgConn, *pgconn.Notice) { calls++ }
	conn, err := pgconn.ConnectConfig(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	for _, where := range []string{"true", "s LIKE '%'"} {
		calls = 0
		sqltest.Expect(t, conn, "SET ROLE pg_monitor; SELECT id FROM t WHERE "+where+" ORDER BY id DESC LIMIT 5", "199 197 195 193 191")
		if calls != 10 {
			t.Errorf("WHERE %s: %d calls, want 10", where, calls)
		}
	}
}
