package session_test

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/sqltest"
)

// A statement has to cost the same however long its block is. So the steps of a block in its write buffers are bounded by a few for
// each row and statement.

// commitWithin commits a block that has written about so many rows in large statements, and has run so many small statements.
func commitWithin(t *testing.T, c *sqltest.Cluster, block *pgconn.PgConn, rows, statements int64) (answer string) {
	t.Helper()
	c.BufferSteps.Store(0)
	answer = sqltest.Run(block, "COMMIT")
	if steps := c.BufferSteps.Load(); steps == 0 || steps > 3*rows+20*statements {
		t.Errorf("%d steps for %d rows and %d statements", steps, rows, statements)
	}
	return answer
}

// A long block beside another writer does not go over its changes again for each statement.
func TestGrowthBesideInserts(t *testing.T) {
	c := sqltest.Start(t, 2)
	block, other := c.Nodes[1].Connect(), c.Nodes[0].Connect()
	sqltest.Expect(t, other, `CREATE TABLE item (code text UNIQUE, batch int, n int); CREATE INDEX ON item (batch);
		CREATE TABLE line (id int PRIMARY KEY, code text REFERENCES item (code));
		INSERT INTO item SELECT 'old' || i, -i, 0 FROM generate_series(1, 1000) i; ANALYZE item`, "")
	sqltest.Expect(t, block, "BEGIN", "")
	const rounds = 200
	for i := range rounds {
		sqltest.Expect(t, other, fmt.Sprintf("INSERT INTO item VALUES ('other%d', %[1]d + 5000, 0); INSERT INTO line VALUES (%[1]d + 5000, 'other%[1]d')", i), "")
		for _, step := range []struct{ sql, want string }{
			{"SELECT count(*) FROM item WHERE batch = %d + 5000", "1"},
			{"SELECT count(*) FROM item WHERE code = 'own%d'", "0"},
			{"UPDATE item SET n = 1 WHERE code = 'own%d' RETURNING n", ""},
			{"INSERT INTO item VALUES ('own%d', %[1]d, 0)", ""},
			{"UPDATE item SET n = n + 1 WHERE batch = %d RETURNING n", "1"},
			{"UPDATE item SET n = n + 2 WHERE batch = -1 - %d RETURNING n", "2"},
			{"INSERT INTO line SELECT batch, code FROM item WHERE batch = %d RETURNING id - %[1]d", "0"},
			{"SELECT n FROM item WHERE batch = %d FOR UPDATE", "1"},
		} {
			sqltest.Expect(t, block, fmt.Sprintf(step.sql, i), step.want)
		}
	}
	commitWithin(t, c, block, 0, 8*rounds)
	sqltest.Expect(t, block, "SELECT (count(*), sum(n), (SELECT count(*) FROM line)) FROM item", "(1400,600,400)")
}

// A block that changes or locks rows which others have just updated reads these rows anew, and nothing else.
func TestGrowthBesideUpdates(t *testing.T) {
	c := sqltest.Start(t, 2)
	block, other := c.Nodes[1].Connect(), c.Nodes[0].Connect()
	sqltest.Expect(t, other, `CREATE TABLE account (id int PRIMARY KEY, name text UNIQUE, batch int, n int); CREATE INDEX ON account (batch);
		INSERT INTO account SELECT i, 'name' || i, i, 0 FROM generate_series(0, 999) i; ANALYZE account`, "")
	sqltest.Expect(t, block, "BEGIN", "")
	const rounds = 200
	for i := range rounds {
		for n, sql := range []string{
			"UPDATE account SET n = n + 1 WHERE id = %d RETURNING n",
			"UPDATE account SET n = n + 1 WHERE name = 'name%d' AND n = 10 RETURNING n",
			"UPDATE account SET n = n + 1 WHERE batch = %d RETURNING n",
			"SELECT n + 1 FROM account WHERE id = %d FOR UPDATE",
			"SELECT n + 1 FROM account WHERE batch = %d FOR SHARE",
		} {
			sqltest.Expect(t, other, fmt.Sprintf("UPDATE account SET n = 10 WHERE id = %d", 5*i+n), "")
			sqltest.Expect(t, block, fmt.Sprintf(sql, 5*i+n), "11")
		}
	}
	commitWithin(t, c, block, 0, 5*rounds)
	sqltest.Expect(t, block, "SELECT sum(n) FROM account", "10600")
}

// No kind of statement makes a long block go over its changes again.
func TestGrowthOfEachKindOfStatement(t *testing.T) {
	const rounds = 150
	for name, k := range map[string]struct{ sql, want string }{
		"a function":                            {"SELECT twice(n) FROM child WHERE id = @", "2"},
		"a stable function":                     {"SELECT newest() - id FROM child WHERE id = @", "1000"},
		"an inverted index":                     {"SELECT count(*) FROM heap WHERE tags && '{@}'", "2"},
		"a new parent":                          {"INSERT INTO child SELECT -@, max(id), 0 FROM parent RETURNING parent - @", "1000"},
		"a cascade":                             {"DELETE FROM parent WHERE id = @; SELECT count(*) FROM child WHERE parent = @", "0"},
		"a new row":                             {"UPDATE heap SET n = n + 1 WHERE n = -@ RETURNING n + @", "1"},
		"a changed key":                         {"UPDATE child SET n = n + 1 WHERE id = @ RETURNING code", "new@"},
		"DDL":                                   {"CREATE TABLE t@ (); SELECT n FROM child WHERE id = @", "1"},
		"a sequence":                            {"SELECT last_value - @ FROM counter, twice(0)", "0"},
		"a cursor that locks":                   {"DECLARE c CURSOR FOR SELECT n FROM child WHERE id >= @ FOR UPDATE; FETCH c; UPDATE child SET n = 5 WHERE CURRENT OF c; CLOSE c; SELECT n FROM child WHERE id = @", "5"},
		"a function that reads what is written": {"WITH new AS (INSERT INTO parent VALUES (5000 + @) RETURNING id) SELECT newest() < id FROM new", "t"},
		"a join":                                {"UPDATE child SET n = child.n + p.id FROM parent p WHERE p.id = @ AND child.id = p.id RETURNING n - @", "1"},
		"a rollback in each round":              {"SAVEPOINT s; SELECT FROM child WHERE twice(id) = 0 AND id = @; ROLLBACK TO s; RELEASE s; SELECT n FROM child WHERE id = @", "1"},
		"a rollback":                            {"SAVEPOINT s; SELECT FROM child WHERE twice(id) = 0 AND id = @; ROLLBACK TO s; SELECT twice(n) FROM child WHERE id = @", "2"},
	} {
		t.Log(name)
		c := sqltest.Start(t, 1)
		block, other := c.Nodes[0].Connect(), c.Nodes[0].Connect()
		sqltest.Expect(t, other, `CREATE TABLE parent (id int PRIMARY KEY); INSERT INTO parent SELECT generate_series(1, 200);
			CREATE TABLE child (id int PRIMARY KEY, parent int REFERENCES parent ON DELETE CASCADE, n int, code text UNIQUE); CREATE INDEX ON child (parent);
			INSERT INTO child SELECT id, id, 0, id FROM parent; CREATE TABLE gone (id int PRIMARY KEY); INSERT INTO gone TABLE parent; CREATE SEQUENCE counter;
			CREATE TABLE heap (n int, tags int[]); CREATE INDEX ON heap (n); CREATE INDEX ON heap USING gin (tags);
			CREATE FUNCTION twice(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN 2 * n; END';
			CREATE FUNCTION newest() RETURNS int STABLE LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT max(id) FROM parent); END'`, "")
		sqltest.Expect(t, block, "BEGIN; SET LOCAL enable_seqscan = off; INSERT INTO heap SELECT 0 FROM generate_series(1, 100)", "")
		for i := 1; i <= rounds; i++ {
			numbered := strings.NewReplacer("@", fmt.Sprint(i)).Replace
			for _, sql := range []string{
				"INSERT INTO parent VALUES (1000 + @)", "UPDATE child SET n = 1, code = 'new@' WHERE id = @", "INSERT INTO heap VALUES (-@, '{@}')",
				"DELETE FROM gone WHERE id = @", "SELECT 1 WHERE nextval('counter') = 0",
			} {
				sqltest.Expect(t, other, numbered(sql), "")
			}
			sqltest.Expect(t, block, numbered("INSERT INTO heap VALUES (@, '{@}');"+k.sql), numbered(k.want))
		}
		commitWithin(t, c, block, 100, 2*rounds)
		sqltest.Expect(t, block, "SELECT count(*) FROM heap", fmt.Sprint(100+2*rounds))
	}
}

// Neither a large statement at the beginning of a block, nor DDL of others on other tables, makes each later statement go over the block.
func TestGrowthAfterLargeStatements(t *testing.T) {
	const (
		rows, rounds = 20000, 12
		large        = "SELECT g, repeat('x', 600) FROM generate_series(1, 20000) g"
		undone       = "SAVEPOINT s; DECLARE c CURSOR FOR SELECT FROM item WHERE id >= @ FOR UPDATE; FETCH c; DELETE FROM item WHERE CURRENT OF c; ROLLBACK TO s; RELEASE s;"
	)
	for name, k := range map[string]struct{ first, others, each string }{
		"COPY":                {"", "", ""},
		"CREATE TABLE AS":     {"CREATE TABLE made AS " + large, "", ""},
		"a DELETE":            {"INSERT INTO bulk " + large, "", "DELETE FROM item WHERE id = -@;"},
		"a cursor undone":     {"INSERT INTO bulk " + large, "", undone},
		"DDL on other tables": {"INSERT INTO bulk " + large, "CREATE TABLE t@ (n int); ANALYZE t@;", ""},
	} {
		t.Log(name)
		c := sqltest.Start(t, 1)
		block, other := c.Nodes[0].Connect(), c.Nodes[0].Connect()
		must(t, other, `CREATE TABLE bulk (id int PRIMARY KEY, filler text); CREATE TABLE item (id int PRIMARY KEY, n int);
			INSERT INTO item SELECT g, 0 FROM generate_series(-20, 20) g`)
		must(t, block, "SET polyreme.workspace_mem = '8MB'")
		must(t, block, "BEGIN;"+k.first)
		if k.first == "" {
			var lines strings.Builder
			for id := range rows {
				fmt.Fprintf(&lines, "%d\t%0100d\n", id, id)
			}
			if _, err := block.CopyFrom(t.Context(), strings.NewReader(lines.String()), "COPY bulk FROM STDIN"); err != nil {
				t.Fatal(err)
			}
		}
		for i := 1; i <= rounds; i++ {
			numbered := strings.NewReplacer("@", fmt.Sprint(i)).Replace
			must(t, other, numbered(k.others+"UPDATE item SET n = 1 WHERE id IN (@, -@); INSERT INTO item VALUES (100 + @, 10)"))
			sqltest.Expect(t, block, numbered(k.each+"UPDATE item SET n = n + 1 WHERE id = @; SELECT sum(n) FROM item WHERE id > 0"), fmt.Sprint(12*i))
		}
		commitWithin(t, c, block, rows, 10*rounds)
		sqltest.Expect(t, other, "SELECT sum(n) FROM item WHERE id > 0", fmt.Sprint(12*rounds))
	}
}

// What others do to a table as a whole does not make a long block go over its changes again, until the block needs that table.
func TestGrowthBesideDDL(t *testing.T) {
	c := sqltest.Start(t, 1)
	block, other := c.Nodes[0].Connect(), c.Nodes[0].Connect()
	must(t, other, `CREATE TYPE mood AS ENUM ('sad'); CREATE TABLE ballast (n int); CREATE TABLE item (id int PRIMARY KEY, m mood CHECK (m::text <> ''));
		CREATE TABLE side (id int PRIMARY KEY, n int); CREATE TABLE late (id int REFERENCES side INITIALLY DEFERRED); CREATE SEQUENCE counter;
		CREATE FUNCTION first_n() RETURNS int STABLE LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT n FROM side WHERE id = 1); END'`)
	round := 0
	for _, others := range []string{
		"UPDATE side SET n = @; INSERT INTO side VALUES (1000 + @)",
		"TRUNCATE side, late; INSERT INTO side VALUES (1, @), (1000 + @, 0)",
		"ALTER TABLE side ADD c@ int; UPDATE side SET n = @ WHERE id = 1; INSERT INTO side VALUES (1000 + @)",
	} {
		for _, then := range []string{
			"SELECT n FROM side WHERE id = 1",
			"SELECT first_n()",
			"SELECT n FROM side WHERE id = 1 FOR UPDATE",
			"UPDATE side SET n = n WHERE id = 1 RETURNING n",
			"DELETE FROM side WHERE id < 2 RETURNING n",
			"INSERT INTO side VALUES (1) ON CONFLICT (id) DO UPDATE SET n = side.n RETURNING n",
			"SAVEPOINT s; UPDATE item SET m = m WHERE id = @; ROLLBACK TO s; UPDATE side SET n = n WHERE id = 1 RETURNING n",
			"INSERT INTO late VALUES (1000 + @); SET CONSTRAINTS ALL IMMEDIATE; SELECT @",
			"INSERT INTO made@ DEFAULT VALUES RETURNING n * @",
			"INSERT INTO ballast SELECT @ FROM pg_class WHERE relname = 'made@' RETURNING n",
			"INSERT INTO ballast SELECT last_value FROM counter RETURNING n",
		} {
			round++
			numbered := strings.NewReplacer("@", fmt.Sprint(round)).Replace
			must(t, other, "TRUNCATE side, late; INSERT INTO side SELECT generate_series(1, 300), 0")
			must(t, block, "BEGIN; INSERT INTO ballast SELECT generate_series(1, 200)")
			for _, sql := range []string{
				others, "ANALYZE", "CREATE TABLE made@ (n serial); ALTER SEQUENCE counter RESTART @", "ALTER TYPE mood ADD VALUE 'm@'", "INSERT INTO item VALUES (@, 'm@')",
			} {
				must(t, other, numbered(sql))
			}
			sqltest.Expect(t, block, numbered("UPDATE item SET m = m WHERE id = @ RETURNING m"), numbered("m@"))
			sqltest.Expect(t, block, numbered(then), fmt.Sprint(round))
			if got := commitWithin(t, c, block, 100, 3); got != "" { // One more pass over the ballast would exceed that.
				t.Errorf("COMMIT: %s", got)
			}
		}
	}
}

// A long block that keeps one snapshot compares only its new changes with what others have committed, and still finds each conflict at its statement.
func TestGrowthOnOneSnapshot(t *testing.T) {
	const ballast, rounds = 2000, 120
	for level, each := range map[string]string{"REPEATABLE READ": "INSERT INTO child VALUES (@, @, @);", "SERIALIZABLE": ""} {
		c := sqltest.Start(t, 1)
		block, other := c.Nodes[0].Connect(), c.Nodes[0].Connect()
		must(t, other, `CREATE TABLE ballast (n int); CREATE TABLE parent (id int PRIMARY KEY, n int); INSERT INTO parent SELECT generate_series(1, 300), 0;
			CREATE TABLE child (id int PRIMARY KEY, parent int REFERENCES parent, code text UNIQUE); INSERT INTO child SELECT id, 1, id FROM parent;
			CREATE TABLE heap (parent int REFERENCES parent, code text UNIQUE)`)
		must(t, block, fmt.Sprintf("BEGIN ISOLATION LEVEL %s; INSERT INTO ballast SELECT generate_series(1, %d)", level, ballast))
		round := func(i int) {
			numbered := strings.NewReplacer("@", fmt.Sprint(i)).Replace
			must(t, other, numbered("BEGIN; UPDATE parent SET n = 1 WHERE id = @; DELETE FROM child WHERE id = @; INSERT INTO heap VALUES (1, 'other@'); COMMIT"))
			must(t, block, numbered(each+`SAVEPOINT s; INSERT INTO heap VALUES (@, 'own@'); ROLLBACK TO s; INSERT INTO heap VALUES (@, 'own@'); RELEASE s;
				UPDATE heap SET code = 'mine@' WHERE code = 'own@'`))
		}
		for i := 1; i <= rounds; i++ {
			round(i)
		}
		for i, k := range []struct{ others, own, want string }{
			{"INSERT INTO child VALUES (-1, 1)", "INSERT INTO child VALUES (-1, 1)", "23505"},
			{"INSERT INTO heap VALUES (1, 'taken')", "UPDATE heap SET code = 'taken' WHERE code = 'mine1'", "23505"},
			{"DELETE FROM parent WHERE id = 300", "INSERT INTO heap VALUES (300)", "40001"},
			{"UPDATE child SET code = NULL WHERE id = 300", "DELETE FROM child WHERE id = 300", "40001"},
			{"INSERT INTO heap VALUES (299)", "DELETE FROM parent WHERE id = 299", "23503"},
		} {
			round(rounds + 1 + i)
			must(t, other, k.others)
			sqltest.Expect(t, block, "SAVEPOINT s; "+k.own, "ERROR "+k.want)
			must(t, block, "ROLLBACK TO s")
		}
		commitWithin(t, c, block, ballast, 4*rounds)
		if each != "" { // At SERIALIZABLE it has read the rows that others have changed.
			sqltest.Expect(t, block, "SELECT count(*) FROM heap WHERE code LIKE 'mine%'", fmt.Sprint(rounds+5))
		}
	}
}

// A block that fills a local table beside another writer does not go over its changes again for each statement.
func TestGrowthOfLocalTables(t *testing.T) {
	c := sqltest.Start(t, 1)
	block, other := c.Nodes[0].Connect(), c.Nodes[0].Connect()
	sqltest.Expect(t, other, "CREATE TABLE item (id int PRIMARY KEY)", "")
	sqltest.Expect(t, block, "BEGIN; CREATE TEMP TABLE seen (id int UNIQUE, n int); INSERT INTO seen SELECT -i, 0 FROM generate_series(1, 1000) i", "")
	const rounds = 100
	for i := range rounds {
		sqltest.Expect(t, other, fmt.Sprintf("INSERT INTO item VALUES (%d)", i), "")
		sqltest.Expect(t, block, fmt.Sprintf("INSERT INTO seen SELECT id, 0 FROM item WHERE id = %d RETURNING n", i), "0")
		sqltest.Expect(t, block, fmt.Sprintf("UPDATE seen SET n = n + 1 FROM item WHERE item.id = seen.id AND item.id = %d RETURNING n", i), "1")
	}
	commitWithin(t, c, block, 1000, 2*rounds)
	sqltest.Expect(t, block, "SELECT sum(n) FROM seen", fmt.Sprint(rounds))
}

// Between its statements a transaction at READ COMMITTED holds nothing but its changes and its locks.
func TestGrowthWithOpenTransactions(t *testing.T) {
	const clients, bytesMax = 80, 200 << 10
	node := sqltest.Start(t, 1).Nodes[0]
	must(t, node.Connect(), "CREATE TABLE item (id int PRIMARY KEY, code text UNIQUE, n int); INSERT INTO item SELECT g, g, 0 FROM generate_series(0, 999) g")
	var conns []*pgconn.PgConn
	for range clients {
		conns = append(conns, node.Connect())
	}
	used := func() int64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return int64(m.HeapAlloc)
	}
	before := used()
	for i, conn := range conns {
		must(t, conn, fmt.Sprintf("BEGIN; UPDATE item SET n = 1 WHERE id = %d; INSERT INTO item VALUES (-1 - %[1]d, 'new%[1]d', 1)", i))
		sqltest.Expect(t, conn, "SELECT sum(n) FROM item", "2")
	}
	each, leases := (used()-before)/clients, node.Store.First().Stats().Leases
	if t.Logf("each takes %d bytes", each); each > bytesMax || leases > clients/10 { // The work of the node in the background has leases, too.
		t.Errorf("each transaction takes %d bytes, and all have %d connections", each, leases)
	}
}

// A loop that takes the first row of a table or an index does not pass over all that it has taken before.
func TestGrowthOfQueues(t *testing.T) {
	const rounds = 1000
	c := sqltest.Start(t, 1)
	block := c.Nodes[0].Connect()
	for _, sql := range []string{
		"DELETE FROM job WHERE id = (SELECT min(id) FROM job)",
		"UPDATE job SET state = 1 WHERE id = (SELECT id FROM job WHERE state = 0 LIMIT 1)",
		"WITH old AS (DELETE FROM step RETURNING n) INSERT INTO step SELECT n + 1 FROM old",
		"UPDATE step SET n = 1 + (SELECT min(n) FROM step)",
	} {
		t.Log(sql)
		must(t, block, fmt.Sprintf(`DROP TABLE IF EXISTS job, step; CREATE TABLE job (id int PRIMARY KEY, state int); CREATE INDEX ON job (state);
			INSERT INTO job SELECT generate_series(1, %d), 0; CREATE TABLE step AS SELECT 0 AS n; CREATE INDEX ON step (n)`, rounds))
		must(t, block, fmt.Sprintf("BEGIN; SET LOCAL enable_seqscan = off; DO 'BEGIN FOR i IN 1..%d LOOP %s; END LOOP; END'", rounds, sql))
		commitWithin(t, c, block, 0, 2*rounds)
		sqltest.Expect(t, block, "SELECT n - (SELECT count(*) FROM job WHERE state = 0) FROM step", "0")
	}
}

// Two migrations run side by side. To follow the first, the second goes over the objects of each once, and not over all pairs.
func TestGrowthBesideAMigration(t *testing.T) {
	n := sqltest.Start(t, 1).Nodes[0]
	block, other := n.Connect(), n.Connect()
	const migration = `DO $$ BEGIN FOR i IN 1..60 LOOP EXECUTE 'CREATE TABLE %s' || i || ' (id serial PRIMARY KEY)'; END LOOP; END $$`
	making := allocationsOf(t, block, "BEGIN; "+fmt.Sprintf(migration, "own"))
	must(t, other, fmt.Sprintf(migration, "other"))
	must(t, other, "TABLE other1")
	if following := allocationsOf(t, block, "SELECT"); following > 2*making {
		t.Errorf("%d allocations to follow the other migration, and %d for the own one", following, making)
	}
	must(t, block, "COMMIT")
}

// allocationsOf counts those of the process during a statement.
func allocationsOf(t *testing.T, conn *pgconn.PgConn, sql string) uint64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	must(t, conn, sql)
	runtime.ReadMemStats(&after)
	return after.Mallocs - before.Mallocs
}

// To follow unrelated DDL costs a migration the same, however much it has done.
func TestGrowthOfAMigration(t *testing.T) {
	n := sqltest.Start(t, 1).Nodes[0]
	block, other := n.Connect(), n.Connect()
	must(t, block, "BEGIN")
	following := func(tables int) (sum uint64) {
		const probe = "SELECT oid FROM pg_class WHERE relname = 'other'"
		must(t, block, fmt.Sprintf(`DO $$ BEGIN FOR i IN 1..%d LOOP EXECUTE 'CREATE TABLE own%[1]d_' || i || ' (id serial PRIMARY KEY)'; END LOOP; END $$`, tables))
		must(t, block, probe)
		for _, ddl := range []string{
			"CREATE SCHEMA s; CREATE TYPE s.mood AS ENUM ('ok'); CREATE TABLE other (id serial PRIMARY KEY, m s.mood)",
			"CREATE FUNCTION s.f() RETURNS int RETURN 1; ALTER TABLE other ADD n int DEFAULT s.f(); CREATE INDEX ON other (n)",
			"GRANT SELECT ON other TO PUBLIC; COMMENT ON TABLE other IS 'theirs'",
			"DROP TABLE other; DROP SCHEMA s CASCADE",
		} {
			must(t, other, ddl)
			must(t, other, probe)
			sum += allocationsOf(t, block, probe)
		}
		return sum
	}
	if short, long := following(2), following(100); long > 2*short {
		t.Errorf("%d allocations after 2 tables, and %d after 100 more", short, long)
	}
	must(t, block, "COMMIT")
	sqltest.Expect(t, other, "SELECT count(*) FROM pg_tables WHERE tablename LIKE 'own%'", "102")
}
