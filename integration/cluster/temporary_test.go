package cluster_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/integration/harness"
)

const countTemporary = "SELECT count(*) FROM pg_class WHERE relpersistence = 't'"

// startWithComposite starts three nodes that have the composite type pair. A temporary table with a column of that type is replicated.
func startWithComposite(t *testing.T) *harness.Cluster {
	c := harness.Start(t, 3)
	c.Nodes[0].MustQuery("CREATE TYPE pair AS (a int, b int)")
	return c
}

// swept waits until no temporary relation is left, and says how long it took.
func (l *locker) swept() time.Duration {
	l.t.Helper()
	return l.until("0", countTemporary)
}

// until waits until a query gives an answer, and says how long it took.
func (l *locker) until(want, sql string) time.Duration {
	l.t.Helper()
	began := time.Now()
	for got := l.must(sql); got != want; got = l.must(sql) {
		if time.Since(began) > lockLimit {
			l.t.Fatalf("%s: %s, want %s", sql, got, want)
		}
		time.Sleep(5 * time.Millisecond)
	}
	return time.Since(began)
}

// TestTemporaryTablesAreOfOneSession: sessions on several nodes have tables of the
// same name, and neither see nor touch each other's.
func TestTemporaryTablesAreOfOneSession(t *testing.T) {
	c := startWithComposite(t)
	a, b, d := newLocker(t, c.Nodes[0]), newLocker(t, c.Nodes[1]), newLocker(t, c.Nodes[2])
	a.must("CREATE TABLE shared(n int); INSERT INTO shared VALUES (1)")
	for i, l := range []*locker{a, b, d} {
		l.must(fmt.Sprintf("CREATE TEMP TABLE mine(id serial, n int, p pair); INSERT INTO mine(n) VALUES (%d)", i))
	}
	a.must("CREATE TEMP TABLE shared(n int, p pair)")
	for i, l := range []*locker{a, b, d} {
		l.want(fmt.Sprint(i), "SELECT n FROM mine")
	}
	a.want("0", "SELECT count(*) FROM shared")
	b.want("1", "SELECT count(*) FROM shared")
	b.want("t", "SELECT pg_is_other_temp_schema(relnamespace) FROM pg_class WHERE relname = 'shared' AND relpersistence = 't'")
	b.want("0", "SELECT count(*) FROM information_schema.tables WHERE table_schema LIKE 'pg\\_temp%' AND table_name = 'shared'")
	b.want("0", "SELECT count(*) FROM pg_locks WHERE relation IS DISTINCT FROM 'pg_locks'::regclass")

	others := "pg_temp_" + a.must("SELECT substr(nspname, 9) FROM pg_namespace WHERE oid = pg_my_temp_schema()") + ".mine"
	for _, sql := range []string{
		"SELECT * FROM %s", "INSERT INTO %s(n) VALUES (9)", "UPDATE %s SET n = 9", "DELETE FROM %s", "TRUNCATE %s",
		"ALTER TABLE %s ADD COLUMN x int", "CREATE INDEX ON %s(n)", "CREATE VIEW v AS SELECT * FROM %s",
		"CREATE TABLE copied AS SELECT * FROM %s", "COPY %s TO STDOUT", "EXPLAIN SELECT * FROM %s",
	} {
		b.refused("0A000", fmt.Sprintf(sql, others))
	}
	b.refused("0A000", "SELECT nextval('"+others+"_id_seq')")
	b.refused("42P16", "CREATE TABLE "+others+"2(n int)")
	b.refused("42P01", "SELECT * FROM pg_temp.shared")
	b.must("SET search_path = " + others[:len(others)-len(".mine")] + ", public")
	b.want("1", "SELECT n FROM mine")
	b.must("RESET search_path")

	// Sessions of one node share plans, not tables.
	neighbour := newLocker(t, c.Nodes[0])
	neighbour.must("CREATE TEMP TABLE mine(n int, p pair); INSERT INTO mine(n) VALUES (7)")
	for range 3 {
		a.want("0", "SELECT n FROM mine")
		neighbour.want("7", "SELECT n FROM mine")
		a.want("0", "SELECT n FROM mine WHERE n < 100")
		neighbour.want("7", "SELECT n FROM mine WHERE n < 200")
	}
	neighbour.must("DISCARD ALL")
	b.must("DROP TABLE " + others)
	a.refused("42P01", "SELECT n FROM mine")

	// What releases the client's locks leaves it its schema, be it empty.
	const schema = "SELECT relnamespace::regnamespace FROM pg_class WHERE oid = 'mine'::regclass"
	a.must("DISCARD ALL")
	a.must("CREATE TEMP TABLE mine(n int, p pair)")
	own := a.must(schema)
	a.must("DISCARD TEMP; SELECT pg_advisory_lock(1)")
	a.must("SELECT pg_advisory_unlock_all()")
	neighbour.Close(context.Background())
	neighbour = newLocker(t, c.Nodes[0])
	neighbour.must("CREATE TEMP TABLE mine(n int, p pair)")
	if got := neighbour.must(schema); got == own {
		t.Errorf("two sessions own %s", got)
	}
	neighbour.Close(context.Background())
	a.must("CREATE TEMP TABLE mine(n int, p pair)")
	a.want(own, schema)

	// Each ends in its way, and its schema goes with it.
	a.must("DISCARD ALL")
	a.refused("42P01", "SELECT n FROM mine")
	a.must("CREATE TEMP TABLE mine(n int, p pair)")
	b.Close(context.Background())
	a.Close(context.Background())
	d.want("2", "SELECT n FROM mine")
	d.must("DISCARD TEMP")
	t.Logf("gone %v after the sessions", d.swept())
	e := newLocker(t, c.Nodes[0])
	e.must("CREATE TEMP TABLE mine(n int, p pair)")
	e.want("0", "SELECT count(*) FROM mine")
	e.until("2", "SELECT count(*) FROM pg_namespace WHERE nspname LIKE 'pg\\_temp%'")
}

// TestTemporaryTablesOutliveTheLeader: those of a session on another node.
func TestTemporaryTablesOutliveTheLeader(t *testing.T) {
	c := startWithComposite(t)
	leader := c.Leader()
	at := c.Nodes[0]
	if at == leader {
		at = c.Nodes[1]
	}
	l := newLocker(t, at)
	l.must("CREATE TEMP TABLE mine(n int, p pair) ON COMMIT DELETE ROWS; CREATE TEMP TABLE plain(n int)")
	l.must("BEGIN; INSERT INTO mine VALUES (1); INSERT INTO plain VALUES (3)")
	leader.Kill()
	l.want("1", "SELECT count(*) FROM mine")
	l.must("COMMIT")
	l.want("0", "SELECT count(*) FROM mine")
	l.must("CREATE TEMP TABLE another(n int, p pair); INSERT INTO another VALUES (2)")
	l.want("5", "SELECT another.n + plain.n FROM another, plain")
}

// TestNeedsOfLocalTables: a type stays pinned when the leader dies, and is free when the node of the table's session does.
func TestNeedsOfLocalTables(t *testing.T) {
	c := harness.Start(t, 3)
	leader := c.Leader()
	others := slices.DeleteFunc(slices.Clone(c.Nodes), func(n *harness.Node) bool { return n == leader })
	owner, stranger := newLocker(t, others[0]), newLocker(t, others[1])
	stranger.must("CREATE TYPE mood AS ENUM ('sad')")
	owner.must("CREATE TEMP TABLE mine(m mood)")
	stranger.refused("2BP01", "DROP TYPE mood")
	leader.Kill()
	stranger.must("CREATE TABLE later()")
	stranger.refused("2BP01", "DROP TYPE mood")
	leader.Start()
	leader.WaitReady()
	others[0].Kill()
	for began := time.Now(); ; time.Sleep(50 * time.Millisecond) {
		if _, err := stranger.run("DROP TYPE mood"); err == nil {
			return
		} else if time.Since(began) > lockLimit {
			t.Fatalf("the type is still not free: %v", err)
		}
	}
}

// TestTemporaryTablesOfDeadNode: what the sessions of a node that was killed had is
// dropped, as soon as it is back or after a while.
func TestTemporaryTablesOfDeadNode(t *testing.T) {
	c := startWithComposite(t)
	leader := c.Leader() // killed too: the next leader has to find out
	var others []*locker
	for _, n := range c.Nodes {
		if n != leader {
			others = append(others, newLocker(t, n))
		}
	}
	dead, living := newLocker(t, leader), others[0]
	dead.must("CREATE TEMP TABLE mine(id serial PRIMARY KEY, n int, p pair); CREATE TEMP VIEW over AS SELECT * FROM mine")
	dead.must("BEGIN; CREATE TEMP TABLE uncommitted(n int, p pair)")
	living.must("CREATE TEMP TABLE mine(n int, p pair)")
	living.must("CREATE TABLE kept(n int)")
	leader.Kill()
	living.must("INSERT INTO mine VALUES (1)")
	for began := time.Now(); living.must(countTemporary) != "1"; time.Sleep(10 * time.Millisecond) {
		if time.Since(began) > lockLimit {
			t.Fatalf("left: %s", living.must("SELECT string_agg(relname, ',') FROM pg_class WHERE relpersistence = 't'"))
		}
	}
	living.want("1", "SELECT n FROM mine")
	others[1].want("1", countTemporary)
	leader.Start()
	leader.WaitReady()

	again := newLocker(t, leader)
	again.want("1", countTemporary)
	again.must("CREATE TEMP TABLE mine(n int, p pair)")
	living.must("DISCARD TEMP")
	leader.Kill()
	leader.Start()
	leader.WaitReady()
	t.Logf("dropped %v after the restart", living.swept())
	living.want("0", "SELECT count(*) FROM kept")

	// One that is stopped drops them before it ends.
	again = newLocker(t, leader)
	again.must("CREATE TEMP TABLE mine(n int, p pair)")
	leader.Stop()
	living.want("0", countTemporary)
}

// TestTemporaryTablesOfFrozenNode: a session whose temporary tables were dropped
// because its node did not answer cannot go on.
func TestTemporaryTablesOfFrozenNode(t *testing.T) {
	c := startWithComposite(t)
	frozen := c.Nodes[0]
	if c.Leader() == frozen {
		frozen = c.Nodes[1]
	}
	owner, stranger := newLocker(t, frozen), newLocker(t, c.Leader())
	stranger.must("CREATE TABLE written(n int)")
	owner.must("CREATE TEMP TABLE mine(n int, p pair)")
	frozen.Freeze()
	t.Logf("dropped %v after the freeze", stranger.swept())
	stranger.must("CREATE TEMP TABLE mine(n int, p pair)")
	late := owner.start("INSERT INTO written VALUES (1)")
	frozen.Thaw()
	frozen.WaitReady()
	var e *pgconn.PgError
	if err := <-late; !errors.As(err, &e) || e.Code != "57P01" || e.Severity != "FATAL" {
		t.Errorf("a write of a session without its schema: %v", err)
	}
	stranger.want("0", "SELECT count(*) FROM written")
	stranger.want("0", "SELECT count(*) FROM mine")
	stranger.want("1", countTemporary)
}

// TestTemporaryTablesConcurrently: clients on all nodes load rows through temporary
// tables, as applications do. They do not meet for the schema, and none is lost.
func TestTemporaryTablesConcurrently(t *testing.T) {
	const clients, rounds = 6, 5
	c := startWithComposite(t)
	c.Nodes[0].MustQuery("CREATE TABLE totals(id int PRIMARY KEY, n int NOT NULL)")
	var running sync.WaitGroup
	for i := range clients {
		l := newLocker(t, c.Nodes[i%3])
		running.Go(func() {
			for round := range rounds {
				loadThroughTemporary(l, 1000*i+10*round, [...]string{"LIKE totals INCLUDING DEFAULTS", "id int, n int, p pair"}[round%2])
			}
			l.Close(context.Background())
		})
	}
	running.Wait()
	last := newLocker(t, c.Nodes[1])
	last.until("0", "SELECT count(*) FROM pg_namespace WHERE nspname LIKE 'pg\\_temp%'")
	same := ""
	for _, n := range c.Nodes {
		l := newLocker(t, n)
		l.want(fmt.Sprint(10*clients*rounds), "SELECT sum(n) FROM totals")
		state := l.must(`SELECT (SELECT string_agg(oid || relname, ',' ORDER BY oid) FROM pg_class),
			(SELECT sum(attrelid::int8 * attnum) FROM pg_attribute), (SELECT sum(objid::int8) || ' ' || sum(refobjid::int8) FROM pg_depend),
			(SELECT string_agg(oid || nspname, ',' ORDER BY oid) FROM pg_namespace)`)
		if same == "" {
			same = state
		}
		if state != same {
			t.Errorf("the catalog of %s is %s, not %s", n.Name, state, same)
		}
	}
}

// loadThroughTemporary loads ten rows in one block, through a table with some columns.
func loadThroughTemporary(l *locker, first int, columns string) {
	for _, sql := range []string{
		"BEGIN", "CREATE TEMP TABLE staged(" + columns + ") ON COMMIT DROP",
		fmt.Sprintf("INSERT INTO staged SELECT %d + g, 1 FROM generate_series(1, 10) g", first),
		"INSERT INTO totals SELECT id, n FROM staged ON CONFLICT (id) DO UPDATE SET n = totals.n + excluded.n",
		"COMMIT",
	} {
		if _, err := l.run(sql); err != nil {
			l.t.Errorf("%s: %v", sql, err)
			l.run("ROLLBACK")
			return
		}
	}
}
