package session_test

import (
	"runtime"
	"strings"
	"testing"

	"polyreme/internal/sqltest"
)

// An upsert at REPEATABLE READ that goes row by row meets a row that another has deleted, again and again. It must not
// replay the whole transaction each time. Allocations stand for its work, so no other test may run beside this one.
func TestUpsertOverGoneRowsIsLinear(t *testing.T) {
	n := sqltest.Start(t, 1).Nodes[0]
	a, b := n.Connect(), n.Connect()
	sqltest.Expect(t, a, `CREATE TABLE t (id int PRIMARY KEY, v int);
		CREATE FUNCTION pass() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RETURN new; END $$;
		CREATE TRIGGER pass AFTER INSERT ON t FOR EACH ROW EXECUTE FUNCTION pass()`, "")
	allocations := func(rows, action string) uint64 {
		sqltest.Expect(t, a, `TRUNCATE t; INSERT INTO t SELECT generate_series(1, `+rows+`), 0`, "")
		sqltest.Expect(t, a, `BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM t`, rows)
		sqltest.Expect(t, b, `DELETE FROM t`, "")
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		sqltest.Expect(t, a, `INSERT INTO t SELECT generate_series(1, `+rows+`), 1 ON CONFLICT (id) `+action, "")
		runtime.ReadMemStats(&after)
		sqltest.Expect(t, a, `SELECT count(*) FROM t WHERE v = 0 UNION ALL SELECT count(*) FROM t WHERE v = 1`, rows+" "+rows)
		sqltest.Expect(t, a, `COMMIT; SELECT count(*) FROM t UNION ALL SELECT sum(v) FROM t`, rows+" "+rows)
		return after.Mallocs - before.Mallocs
	}
	for _, action := range []string{"DO NOTHING", "DO UPDATE SET v = 2"} {
		if few, many := allocations("100", action), allocations("1000", action); many > 20*few {
			t.Errorf("%s: %d allocations for 100 rows, and %d for 1,000", action, few, many)
		}
	}
	// A key whose row another transaction has only updated is still refused, at COMMIT at the latest.
	sqltest.Expect(t, a, `BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM t`, "1000")
	sqltest.Expect(t, b, `DELETE FROM t WHERE id < 200; UPDATE t SET v = 3 WHERE id = 200`, "")
	sqltest.Expect(t, a, `INSERT INTO t SELECT generate_series(1, 200), 4 ON CONFLICT DO NOTHING; COMMIT`, "ERROR 40001")
	sqltest.Expect(t, b, `SELECT v FROM t WHERE id <= 200`, "3")
}

// A write at REPEATABLE READ has very many rows in its way that another has deleted. It must not run again, or replay the
// transaction, for each of them. Allocations stand for its work here, too.
func TestWritesOverGoneRowsAreLinear(t *testing.T) {
	const (
		plain   = `CREATE TABLE t (id int PRIMARY KEY, v int);`
		fill    = `INSERT INTO t SELECT generate_series(1, ROWS), 0;`
		insert  = `INSERT INTO t SELECT generate_series(1, ROWS), 1`
		parents = `CREATE TABLE p (id int PRIMARY KEY, v int); INSERT INTO p SELECT generate_series(1, ROWS), 0;
			CREATE TABLE t (id int PRIMARY KEY REFERENCES p, v int);`
	)
	n := sqltest.Start(t, 1).Nodes[0]
	a, b := n.Connect(), n.Connect()
	sqltest.Expect(t, a, `CREATE FUNCTION pass() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RETURN new; END $$;
		SET polyreme.workspace_mem = '1MB'`, "")
	for _, c := range []struct{ name, tables, write, written string }{
		{"INSERT", plain + fill, insert, "t"},
		{"UPDATE", plain + fill + `INSERT INTO t SELECT -id, 1 FROM t`, `UPDATE t SET id = -id WHERE v = 1`, "t WHERE id > 0"},
		{"trigger", plain + fill + `CREATE TRIGGER pass BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION pass()`, insert, "t"},
		{"loop", plain + fill, `DO $$ BEGIN FOR i IN 1..ROWS LOOP INSERT INTO t VALUES (i, 1); END LOOP; END $$`, "t"},
		{"partitions", `CREATE TABLE t (id int PRIMARY KEY, v int) PARTITION BY RANGE (id); CREATE TABLE low PARTITION OF t FOR VALUES FROM (1) TO (50);
			CREATE TABLE rest PARTITION OF t DEFAULT;` + fill, insert, "t"},
		{"foreign key", parents + fill, `UPDATE p SET id = -id`, "p WHERE id < 0"},
	} {
		allocations := func(rows string) uint64 {
			sized := strings.NewReplacer("ROWS", rows).Replace
			sqltest.Expect(t, a, `DROP TABLE IF EXISTS t, p;`+sized(c.tables), "")
			sqltest.Expect(t, a, `BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM t WHERE v = 0`, rows)
			sqltest.Expect(t, b, `DELETE FROM t WHERE v = 0`, "")
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			sqltest.Expect(t, a, sized(c.write), "")
			runtime.ReadMemStats(&after)
			sqltest.Expect(t, a, `COMMIT; SELECT count(*) FROM `+c.written, rows)
			return after.Mallocs - before.Mallocs
		}
		if few, many := allocations("90"), allocations("900"); many > 20*few {
			t.Errorf("%s: %d allocations for 90 rows, and %d for 900", c.name, few, many)
		}
	}
}
