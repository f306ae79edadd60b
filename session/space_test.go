package session_test

import (
	"fmt"
	"maps"
	"testing"

	"polyreme/internal/sqltest"
	"polyreme/raftlog"
	"polyreme/sqlfsm/replay"
)

// largeTables take about 4 MB. The rows of one refer to the other, and it has indexes of all sorts.
const largeTables = `CREATE TABLE parent (id int PRIMARY KEY); INSERT INTO parent VALUES (1);
	CREATE TABLE big (id int PRIMARY KEY, parent int REFERENCES parent, code varchar(400) NOT NULL, at timestamp(3), note text, tags text[]);
	INSERT INTO big SELECT n, 1, lpad(n::text, 300), '2020-01-01', repeat('x', 400), '{a}' FROM generate_series(1, 3000) n;
	CREATE UNIQUE INDEX big_code ON big (code); CREATE INDEX big_tags ON big USING gin (tags);
	CREATE TABLE plain AS SELECT id, note FROM big; ALTER TABLE plain ADD PRIMARY KEY (id)`

// checkFiles waits until all nodes have given back what they were asked to, and compares them.
func checkFiles(t *testing.T, c *sqltest.Cluster) {
	t.Helper()
	for _, n := range c.Nodes {
		n.Query("SELECT count(*) FROM pg_class")
		if _, err := n.Store.First().AwaitReclaimed(t.Context()); err != nil {
			t.Fatal(err)
		}
		r, err := n.Store.First().Reader(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if err := replay.Check(r.Conn, r.Env, n.Store.First().NewSpace()); err != nil {
			t.Errorf("%s: %v", n.Name, err)
		}
		r.Release()
		if !sameTables(t, c.Nodes[0], n) {
			t.Errorf("%s differs", n.Name)
		}
	}
}

// sameTables compares the tables of users. Statistics and sessions also change in the background.
func sameTables(t *testing.T, a, b *sqltest.Node) bool {
	t.Helper()
	digests := func(n *sqltest.Node) map[string][raftlog.DigestBytes]byte {
		all, err := n.Store.First().Digest(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		maps.DeleteFunc(all, func(table string, _ [raftlog.DigestBytes]byte) bool { return table[0] != 't' })
		return all
	}
	return maps.Equal(digests(a), digests(b))
}

// What takes no time in PostgreSQL writes a few pages, in a block and at the log.
func TestChangesThatLeaveRowsAlone(t *testing.T) {
	t.Parallel()
	c := sqltest.Start(t, 2)
	a, store := c.Nodes[0].Connect(), c.Nodes[0].Store.First()
	sqltest.Expect(t, a, largeTables, "")
	sqltest.Expect(t, a, "CREATE FUNCTION three() RETURNS int STABLE LANGUAGE plpgsql AS 'BEGIN RETURN 3; END'", "")
	sqltest.Expect(t, a, "SET polyreme.workspace_mem = '1MB'; SET timezone = 'UTC'", "")
	for i, step := range []struct{ change, query, want string }{
		{"ALTER TABLE big ADD n int NOT NULL DEFAULT 7", "SELECT sum(n) FROM big", "21000"},
		{"ALTER TABLE big ADD made timestamptz NOT NULL DEFAULT now(), ADD other int REFERENCES parent", "SELECT count(DISTINCT made) FROM big", "1"},
		{"ALTER TABLE big ADD who text NOT NULL DEFAULT current_user, ADD own int DEFAULT three()", "SELECT min(who) || sum(own) FROM big", "postgres9000"},
		{"ALTER TABLE big ALTER code TYPE varchar(500) USING code::varchar(500)", "SELECT count(*) FROM big WHERE code > ''", "3000"},
		{"ALTER TABLE big ALTER code TYPE text, ALTER at TYPE timestamptz(6)", "SELECT max(at) FROM big", "2020-01-01 00:00:00+00"},
		{"ALTER TABLE big DROP note", "SELECT count(*) FROM big WHERE tags @> '{a}'", "3000"},
		{"ALTER TABLE plain DROP id", "SELECT count(note) FROM plain", "3000"},
		{"DROP INDEX big_code", "SELECT count(code) FROM big", "3000"},
		{"TRUNCATE parent CASCADE", "SELECT count(*) FROM big WHERE tags @> '{a}'", "0"},
		{"DROP TABLE plain", "SELECT to_regclass('plain') IS NULL", "t"},
	} {
		sqltest.Expect(t, a, "BEGIN; SAVEPOINT s; "+step.change+"; "+step.query, step.want)
		sqltest.Expect(t, a, "ROLLBACK TO s; SELECT (SELECT count(*) FROM big) + (SELECT count(*) FROM plain) >= 3000", "t")
		sqltest.Expect(t, a, "ROLLBACK", "")
		if err := store.Compact(); err != nil {
			t.Fatal(err)
		}
		before := store.Stats().LogBytes
		sqltest.Expect(t, a, []string{step.change, "BEGIN; " + step.change + "; COMMIT"}[i%2], "")
		if pages := (store.Stats().LogBytes - before) / 4096; pages > 60 {
			t.Errorf("%s has written %d pages", step.change, pages)
		}
		sqltest.Expect(t, c.Nodes[1].Connect(), "SET timezone = 'UTC'; "+step.query, step.want)
	}
	checkFiles(t, c)
}

// TRUNCATE among other statements of a block, and while a foreign key is violated.
func TestTruncateInBlocks(t *testing.T) {
	t.Parallel()
	c := sqltest.Start(t, 2)
	a, b := c.Nodes[1].Connect(), c.Nodes[0].Connect()
	sqltest.Expect(t, a, `CREATE TABLE parent (id int PRIMARY KEY); INSERT INTO parent VALUES (1);
		CREATE TABLE t (n int UNIQUE, parent int REFERENCES parent DEFERRABLE INITIALLY DEFERRED, tags text[], pad text);
		CREATE INDEX ON t USING gin (tags); INSERT INTO t SELECT n, 1, '{a}', repeat('x', 500) FROM generate_series(1, 1000) n`, "")
	sqltest.Expect(t, b, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM parent", "1")
	sqltest.Expect(t, a, `BEGIN; INSERT INTO t VALUES (0, 1, '{a}'); TRUNCATE t; INSERT INTO t VALUES (1, 1, '{a}'), (2, 1, '{b}'); SAVEPOINT s;
		TRUNCATE t; INSERT INTO t VALUES (3, 1, '{a}'); ROLLBACK TO s; UPDATE t SET tags = '{a}' WHERE n = 2; COMMIT`, "")
	sqltest.Expect(t, b, "COMMIT; SELECT n FROM t WHERE tags @> '{a}' ORDER BY n", "1 2")
	sqltest.Expect(t, a, "BEGIN; INSERT INTO t VALUES (4, 99); TRUNCATE t; INSERT INTO t VALUES (5, 1); COMMIT", "")
	sqltest.Expect(t, b, "SELECT n FROM t", "5")
	checkFiles(t, c)
}

func TestVacuumFullGivesSpaceBack(t *testing.T) {
	t.Parallel()
	c := sqltest.Start(t, 2)
	a, b := c.Nodes[0].Connect(), c.Nodes[1].Connect()
	sizes := func() (all []int64) {
		checkFiles(t, c)
		for _, n := range c.Nodes {
			all = append(all, n.Store.Size(0))
		}
		return all
	}
	sqltest.Expect(t, a, "VACUUM FULL", "")
	empty := sizes()
	sqltest.Expect(t, a, "CREATE TABLE t (id int PRIMARY KEY, a text, b text); CREATE INDEX ON t (a)", "")
	sqltest.Expect(t, a, "INSERT INTO t SELECT n, lpad(n::text, 200), repeat('b', 400) FROM generate_series(1, 10000) n", "")
	full := sizes()
	// A transaction that is open meanwhile goes on with its rows.
	sqltest.Expect(t, a, "CREATE TABLE other (id int PRIMARY KEY, n int); INSERT INTO other VALUES (1, 1)", "")
	for i, step := range []struct {
		change string
		share  float64
	}{{"DELETE FROM t WHERE id % 2 = 0", 0.6}, {"ALTER TABLE t DROP b", 0.32}, {"TRUNCATE t", 0.05}} {
		sqltest.Expect(t, a, step.change, "")
		sqltest.Expect(t, b, "BEGIN; UPDATE other SET n = n + 1", "")
		sqltest.Expect(t, a, "VACUUM FULL t", "")
		sqltest.Expect(t, b, "UPDATE other SET n = n + 1; COMMIT; SELECT n FROM other", fmt.Sprint(2*i+3))
		for n, size := range sizes() {
			if most := empty[n] + int64(step.share*float64(full[n]-empty[n])); size > most {
				t.Errorf("after %s node %d has %d bytes of %d, want %d at most", step.change, n, size, full[n], most)
			}
		}
	}
}

// Tables whose root pages move keep their keys and indexes: for plans that are cached, and for transactions that are
// open or prepared meanwhile.
func TestTablesMoveUnderTransactions(t *testing.T) {
	t.Parallel()
	c := sqltest.Start(t, 2)
	a, b, old := c.Nodes[0].Connect(), c.Nodes[1].Connect(), c.Nodes[1].Connect()
	sqltest.Expect(t, a, "CREATE TABLE filler AS SELECT repeat('x', 4000) FROM generate_series(1, 1800); CREATE TABLE small (n int)", "")
	sqltest.Expect(t, a, largeTables, "")
	sqltest.Expect(t, a, "ANALYZE; DROP TABLE filler", "")
	highest := func() int64 {
		r, err := c.Nodes[1].Store.First().Reader(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		defer r.Release()
		page, _ := r.Conn.QueryInt64("SELECT max(rootpage) FROM sqlite_schema")
		return page
	}
	sqltest.Expect(t, a, "BEGIN; UPDATE big SET tags = '{prepared}' WHERE id = 1; PREPARE TRANSACTION 'p'", "")
	sqltest.Expect(t, b, "BEGIN; UPDATE big SET tags = '{open}' WHERE id = 2", "")
	sqltest.Expect(t, old, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM big WHERE tags @> '{a}'", "3000")
	before := highest()
	sqltest.Expect(t, a, "VACUUM FULL small", "")
	if checkFiles(t, c); highest() >= before {
		t.Errorf("a root is still at page %d", highest())
	}
	sqltest.Expect(t, a, "COMMIT PREPARED 'p'", "")
	sqltest.Expect(t, b, "INSERT INTO big VALUES (0, 1, 'new'); COMMIT", "")
	sqltest.Expect(t, old, "UPDATE big SET tags = '{old}' WHERE id = 3; SELECT count(*) FROM big WHERE tags @> '{a}'", "2999")
	sqltest.Expect(t, old, "COMMIT; SELECT id FROM big WHERE tags && '{prepared,open,old}' ORDER BY id", "1 2 3")
	sqltest.Expect(t, b, "INSERT INTO big VALUES (-1, 2, 'other')", "ERROR 23503")
	sqltest.Expect(t, b, "INSERT INTO big VALUES (-1, 1, 'new')", "ERROR 23505")
	sqltest.Expect(t, b, "DELETE FROM parent", "ERROR 23503")
	checkFiles(t, c)
}
