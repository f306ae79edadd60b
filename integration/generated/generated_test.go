package generated

import (
	"context"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/golden"
	"polyreme/internal/sqltest"
)

var (
	seeds      = flag.Int("seeds", 6, "how many seeds to run")
	from       = flag.Int("from", 1, "the first seed")
	duration   = flag.Duration("time", 0, "go on with further seeds for so long")
	statements = flag.Int("statements", 600, "how many queries, writes and changes of the schema a seed has")
	dumps      = flag.Bool("dumps", true, "dump and restore each schema")
	spelling   = flag.Bool("spelling", false, "the dumps must also spell their expressions alike")
	smith      = flag.Int("smith", 0, "how many statements sqlsmith draws for each schema")
	keep       = flag.String("keep", "", "a directory for the script of each seed that fails, up to its end")
)

// tally counts what has come of statements.
type tally struct {
	same, failed, open, different int
	withRows, smithed             int            // of the same; of sqlsmith
	refusals                      map[string]int // by their messages
}

// TestSeeds compares the servers.
func TestSeeds(t *testing.T) {
	oracle, kinds, counts := golden.NeedsOracle(t), readGrammar(t), &tally{refusals: map[string]int{}}
	stopAutovacuum(t, oracle)
	for seed, end := *from, time.Now().Add(*duration); seed < *from+*seeds && *duration == 0 || time.Now().Before(end); seed++ {
		runSeed(t, seed, func(t *testing.T, options sqltest.Options) {
			r := start(t, oracle, kinds, seed, options)
			r.tally = counts
			r.makeSchema()
			for range *statements {
				r.step()
			}
			r.compareReplica()
			if *dumps {
				r.compareDumps()
			}
			if *smith > 0 {
				r.askSmith(seed, *smith)
			}
		})
	}
	t.Logf("%d statements gave the same result (%d with rows) and %d the same error, %d were open or refused, %d differed; sqlsmith drew %d",
		counts.same, counts.withRows, counts.failed, counts.open, counts.different, counts.smithed)
	for _, message := range slices.Sorted(maps.Keys(counts.refusals)) {
		t.Logf("%d refused: %s", counts.refusals[message], message)
	}
}

// runSeed runs the test of a seed. Every third seed runs again with so little memory that ten rows take the ways for large data.
func runSeed(t *testing.T, seed int, test func(*testing.T, sqltest.Options)) {
	t.Run(fmt.Sprint(seed), func(t *testing.T) { test(t, sqltest.Options{}) })
	if seed%3 == 0 {
		t.Run(fmt.Sprint(seed, "-cramped"), func(t *testing.T) { test(t, sqltest.Options{Cramped: true}) })
	}
}

// stopAutovacuum keeps PostgreSQL's plans from changing with time, and so for which rows it computes an expression.
func stopAutovacuum(t *testing.T, oracle string) {
	conn, err := pgconn.Connect(t.Context(), oracle)
	if err != nil {
		t.Fatal(err)
	}
	set := func(how string) {
		for _, statement := range []string{"ALTER SYSTEM " + how, "SELECT pg_reload_conf()"} {
			if err := conn.Exec(context.Background(), statement).Close(); err != nil {
				t.Error(err)
			}
		}
	}
	set("SET autovacuum = off")
	t.Cleanup(func() {
		set("RESET autovacuum")
		conn.Close(context.Background())
	})
}

// statement is one that was drawn.
type statement struct {
	sql     *fragment
	order   *fragment // query.order, or nil
	eager   bool      // it has to compute its expressions for the same rows on any server
	changes bool
	alone   bool // it runs outside of a block here
}

// run is that of one seed.
type run struct {
	*generator
	*tally
	t            *testing.T
	oracle       *pgconn.Config
	cluster      *sqltest.Cluster
	theirs, ours server
	inBlock      bool
	script       []string // what has changed the database
}

// plans are settings under which the small tables of a seed get the plans of large ones. No answer may depend on them.
var plans = []string{
	"RESET ALL",
	"SET parallel_setup_cost = 0; SET parallel_tuple_cost = 0; SET min_parallel_table_scan_size = 0",
	"SET enable_hashjoin = off; SET enable_nestloop = off",
}

func start(t *testing.T, oracle string, kinds grammar, seed int, options sqltest.Options) *run {
	config, err := pgconn.ParseConfig(oracle)
	if err != nil {
		t.Fatal(err)
	}
	r := &run{t: t, oracle: config, cluster: sqltest.StartWith(t, 2, options)}
	r.generator = &generator{random: rand.New(rand.NewPCG(uint64(seed), 0)), kinds: kinds, functions: map[*kind][]string{}}
	r.theirs, r.ours = r.newDatabase(config, "generated"), r.newDatabase(r.cluster.Nodes[0].Config(), "generated")
	r.theirs.lax = "coalesce"
	r.theirs.must("SET jit = off; SET max_parallel_workers_per_gather = 0; SET synchronous_commit = off")
	r.ours.must(plans[seed%len(plans)])
	t.Cleanup(func() {
		if t.Failed() && *keep != "" {
			if err := os.WriteFile(filepath.Join(*keep, fmt.Sprint(seed, ".sql")), []byte(strings.Join(r.script, "\n")+"\n"), 0o644); err != nil {
				t.Error(err)
			}
		}
	})
	return r
}

// newDatabase makes one anew, and connects to it.
func (r *run) newDatabase(config *pgconn.Config, name string) server {
	admin := r.connect(config, config.Database)
	admin.must("DROP DATABASE IF EXISTS " + name + " WITH (FORCE)")
	admin.must("CREATE DATABASE " + name)
	return r.connect(config, name)
}

func (r *run) connect(config *pgconn.Config, database string) server {
	config = config.Copy()
	config.Database, config.RuntimeParams["timezone"] = database, "Europe/Berlin"
	config.RuntimeParams["statement_timeout"] = "1min" // rowsMax rests on estimates, and PostgreSQL may refuse what takes hours
	conn, err := pgconn.ConnectConfig(r.t.Context(), config)
	if err != nil {
		r.t.Fatal(err)
	}
	r.t.Cleanup(func() { conn.Conn().Close() })
	return server{t: r.t, conn: conn}
}

func (r *run) makeSchema() {
	for _, statement := range prelude {
		r.define(text(statement))
	}
	for _, name := range tables {
		for len(r.theirs.must("SELECT FROM pg_class WHERE relname = '"+name+"'")) == 0 { // a default may be wrong
			r.define(r.createTable(name)...)
		}
	}
	for range 14 {
		r.define(r.definition()...)
	}
	r.both("ANALYZE " + strings.Join(tables, ", "))
}

func (r *run) define(statements ...*fragment) {
	for _, f := range statements {
		r.check(&statement{sql: f, changes: true, alone: r.chance(50)})
	}
	r.theirs.must("DISCARD PLANS") // its functions would keep the types that columns had
	r.learn(r.theirs.must(relationsQuery))
}

// step draws a statement and checks it.
func (r *run) step() {
	r.parameters = false
	n := r.random.IntN(100)
	if n < 3 {
		r.define(r.definition()...)
		return
	}
	r.parameters = r.chance(40)
	switch relation := pick(r.generator, r.relations...); {
	case n < 20:
		r.check(&statement{sql: r.write(), changes: true, alone: r.chance(40)})
	case n < 25 && strings.HasPrefix(relation.name, "keptbykey"):
		r.check(&statement{sql: text("REFRESH MATERIALIZED VIEW CONCURRENTLY " + relation.name), changes: true, alone: true})
	case n < 30 && strings.HasPrefix(relation.name, "kept"):
		r.check(&statement{sql: text("REFRESH MATERIALIZED VIEW " + relation.name), changes: true, alone: true})
	case n < 40 && relation.table && relation.rows == smallRows:
		s := relation.scope("")
		r.check(&statement{sql: sql("SELECT id, ~ FROM "+relation.name, r.expression(s, r.someKind(s), 3)), eager: true})
	case n < 42:
		r.block()
	case n < 44:
		r.check(&statement{sql: r.lockingQuery()})
	default:
		r.checkQuery()
	}
}

func (r *run) checkQuery() {
	q := r.query(&scope{}, r.someKinds(&scope{}), pick(r.generator, 1, 1, 2, 2, 3))
	r.check(&statement{sql: q.sql, order: q.order})
}

// block checks writes, and queries that see them, in one transaction. Each has a savepoint.
func (r *run) block() {
	r.both("BEGIN")
	r.inBlock = true
	for range 6 {
		if r.chance(50) {
			r.check(&statement{sql: r.write(), changes: true})
		} else {
			r.checkQuery()
		}
	}
	r.inBlock = false
	r.both(pick(r.generator, "COMMIT", "COMMIT", "ROLLBACK"))
	if d := r.compareTables(r.theirs, r.ours, func(name string) bool { return name != "large" }); d != nil {
		r.t.Fatalf("after a block: %s", d.detail)
	}
}

func (r *run) both(statement string) {
	r.theirs.must(statement)
	r.ours.must(statement)
	r.script = append(r.script, statement+";")
}

// check runs a statement on both servers. What differs is reported, and taken back.
func (r *run) check(st *statement) {
	d, ours := r.try(st, true)
	switch {
	case d == nil && ours.err != nil:
		r.failed++
		return
	case d == nil:
		r.same, r.withRows = r.same+1, r.withRows+min(len(ours.rows), 1)
		return
	case d == open:
		if r.tally.open++; ours.code() == "0A000" {
			r.refusals[ours.err.Message]++
		}
		return
	}
	r.different++
	if st.alone && ours.err == nil {
		r.t.Fatalf("%s\n%s\n%s", d.sort, st.sql, d.detail) // it has committed here
	}
	st.sql.shrink(func() bool {
		smaller, _ := r.try(st, false)
		if smaller == nil || smaller.sort != d.sort {
			return false
		}
		d = smaller
		return true
	})
	r.t.Errorf("%s\n%s\n%s", d.sort, st.sql, d.detail)
	r.script = append(r.script, "-- differs: "+st.sql.String())
}

// try compares the answers to a statement, and the tables after it. It commits, if it may, only where all is the same.
func (r *run) try(st *statement, commit bool) (d *difference, ours answer) {
	statement, values := st.sql.render()
	if !st.changes && !r.inBlock {
		theirs := r.theirs.ask(statement, values...)
		ours = r.ours.ask(statement, values...)
		if st.eager && theirs.err == nil && dependsOnValues(ours.code()) && dependsOnValues(r.theirs.ask(st.sql.unfolded(), values...).code()) {
			return open, ours
		}
		return r.judge(st, theirs, ours), ours
	}
	begin, ends := "BEGIN", map[bool]string{false: "ROLLBACK", true: "COMMIT"}
	if r.inBlock {
		begin, ends = "SAVEPOINT s", map[bool]string{false: "ROLLBACK TO s", true: "RELEASE s"}
	}
	r.theirs.must(begin)
	theirs, ending := r.theirs.ask(statement, values...), []server{r.theirs}
	if theirs.err == nil && r.foldsColumns(statement) {
		r.theirs.must(ends[false])
		return open, ours
	}
	if !st.alone || !commit || theirs.err != nil {
		r.ours.must(begin)
		ending = append(ending, r.ours)
	}
	ours = r.ours.ask(statement, values...)
	if d = r.judge(st, theirs, ours); d == nil && ours.err == nil && st.changes {
		d = r.compareTables(r.theirs, r.ours, func(name string) bool { return name != "large" || strings.Contains(statement, " large ") })
	}
	st.alone, commit = len(ending) == 1, commit && d == nil && ours.err == nil
	for _, s := range ending {
		s.must(ends[commit])
	}
	if commit && st.changes {
		for i, v := range slices.Backward(values) {
			statement = strings.ReplaceAll(statement, fmt.Sprint("$", i+1), literal(v))
		}
		r.script = append(r.script, statement+";")
	}
	return d, ours
}

// judge is compare, but for the queries that PostgreSQL sorts wrongly.
func (r *run) judge(st *statement, theirs, ours answer) *difference {
	d := compare(st, theirs, ours)
	if d != nil && d.sort == "rows" && !st.changes && (r.losesCollation(st, ours) || r.missortsGroups(st, ours)) {
		return open
	}
	return d
}

// losesCollation tells whether PostgreSQL gives our rows once it cannot fold a CASE. With a branch that it drops it also drops the
// collation that the whole has from there, and sorts by another.
func (r *run) losesCollation(st *statement, ours answer) bool {
	statement, values := st.sql.render()
	if !strings.Contains(statement, "CASE ") || !strings.Contains(statement, "ORDER BY") {
		return false
	}
	unfolded := r.theirs.ask(st.sql.unfolded(), values...)
	unfolded.heading = ours.heading
	return unfolded.err == nil && compare(st, unfolded, ours) == nil
}

// missortsGroups tells whether PostgreSQL gives our rows once it sorts apart from grouping. It does not sort by a column that
// a condition fixes, although a grouping set makes it NULL.
func (r *run) missortsGroups(st *statement, ours answer) bool {
	statement, values := st.sql.render()
	if st.order == nil || !groupingSets.MatchString(statement) {
		return false
	}
	order := *st.order
	*st.order = *sql(") TABLE unsorted~", &order)
	statement, _ = st.sql.render()
	*st.order = order
	apart := r.theirs.ask("WITH unsorted AS MATERIALIZED ("+statement, values...)
	apart.heading = ours.heading
	return apart.err == nil && compare(st, apart, ours) == nil
}

var groupingSets = regexp.MustCompile(`GROUP BY (CUBE|ROLLUP|GROUPING SETS)`)

// foldsColumns tells whether PostgreSQL has just given a materialized view other columns than it does WITH NO DATA, and so than its
// own dump has: with the lengths and collations that are left when it has folded constants.
func (r *run) foldsColumns(statement string) bool {
	rest, ok := strings.CutPrefix(statement, "CREATE MATERIALIZED VIEW ")
	if !ok {
		return false
	}
	name, query, _ := strings.Cut(rest, " ")
	r.theirs.must("SAVEPOINT unfolded; CREATE MATERIALIZED VIEW unfolded " + query + " WITH NO DATA")
	defer r.theirs.must("ROLLBACK TO unfolded")
	return r.theirs.must(`SELECT FROM pg_attribute a JOIN pg_attribute b USING (attnum) WHERE a.attrelid = '`+name+`'::regclass
		AND b.attrelid = 'unfolded'::regclass AND (a.atttypmod, a.attcollation) <> (b.atttypmod, b.attcollation)`) != nil
}

// compareTables compares the rows of those that are wanted.
func (r *run) compareTables(theirs, ours server, wanted func(name string) bool) *difference {
	for _, row := range theirs.must("SELECT relname FROM pg_class WHERE relnamespace = 'public'::regnamespace AND relkind IN ('r', 'p', 'm') AND NOT relispartition ORDER BY 1") {
		if !wanted(row[0]) {
			continue
		}
		if d := compare(&statement{eager: true}, theirs.ask("TABLE "+row[0]), ours.ask("TABLE "+row[0])); d != nil {
			return &difference{"the rows of a table", row[0] + "\n" + d.detail}
		}
	}
	return nil
}

func all(string) bool { return true }

// compareReplica looks at what the log has made of the second node.
func (r *run) compareReplica() {
	if d := r.compareTables(r.theirs, r.connect(r.cluster.Nodes[1].Config(), "generated"), all); d != nil {
		r.t.Fatalf("on the second node: %s", d.detail)
	}
}
