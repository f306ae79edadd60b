package sqlite

import (
	"testing"

	"polyreme/pgwire/pgerr"
	"polyreme/sqlfsm/spill"
)

// fillSQL makes 12 MB of rows, some of them longer than a page, and an index whose keys come in no order.
const fillSQL = `CREATE TABLE big(id INTEGER PRIMARY KEY, k INTEGER, v TEXT); CREATE INDEX big_k ON big(k);
	WITH RECURSIVE c(i) AS (SELECT 1 UNION ALL SELECT i+1 FROM c WHERE i < 20000)
	INSERT INTO big SELECT i - 100, i * 7919 % 20011, printf('%.*c', iif(i % 50, 400, 9000), 'a') FROM c;`

// wantSums compares the table with that of another connection.
func wantSums(t *testing.T, c, other *Conn) {
	t.Helper()
	const sums = "SELECT count(*), sum(k), sum(length(v)), count(*) FILTER (WHERE v GLOB '*b') FROM big"
	want, err := rows(other, sums)
	must(t, err)
	wantRows(t, c, want, sums)
}

// A workspace that changes far more than its memory does the same as a writer, with savepoints and failed statements.
func TestOverflow(t *testing.T) {
	path := tempPath(t)
	mustExec(t, openFile(t, path), fillSQL)
	before := fileState(t, path)
	writer := openFile(t, tempPath(t))
	mustExec(t, writer, fillSQL+"BEGIN")
	o, c := openWorkspace(t, path)
	space := &spill.Space{Dir: t.TempDir(), LimitBytes: -1}
	o.OverflowTo(space, 256<<10)
	for _, step := range []struct {
		sql   string
		fails bool
	}{
		{sql: "UPDATE big SET v = v || 'b' WHERE id % 2"},
		{sql: "SAVEPOINT a; INSERT INTO big SELECT id + 30000, k, v FROM big; DELETE FROM big WHERE id % 3 = 0"},
		{sql: "UPDATE big SET k = -k, id = iif(id = 49900, 1, id)", fails: true},
		{sql: "SAVEPOINT b; DELETE FROM big; ROLLBACK TO b"},
		{sql: "ROLLBACK TO a"},
		{sql: "INSERT INTO big SELECT id + 60000, k + 1, v FROM big; RELEASE a"},
	} {
		for _, conn := range []*Conn{writer, c} {
			if err := conn.Exec(step.sql); (err != nil) != step.fails {
				t.Fatalf("%s: %v", step.sql, err)
			}
		}
		wantSums(t, c, writer)
	}
	wantRows(t, c, "ok", "PRAGMA integrity_check")
	if used := c.MemoryUsed(); used > 4<<20 || space.Used() < 20<<20 {
		t.Errorf("%d bytes are in memory and %d in files", used, space.Used())
	}
	if must(t, c.Close()); space.Used() != 0 || fileState(t, path) != before {
		t.Errorf("%d bytes are left in temporary files, or the database has changed", space.Used())
	}
}

func TestOverflowWithoutRoom(t *testing.T) {
	for _, sql := range []string{fillSQL, "CREATE TABLE big2 AS SELECT zeroblob(3e6) v; SAVEPOINT a; UPDATE big2 SET v = zeroblob(9e6)"} {
		path := tempPath(t)
		mustExec(t, openFile(t, path), accountsSQL)
		o, c := openWorkspace(t, path)
		o.OverflowTo(&spill.Space{Dir: t.TempDir(), LimitBytes: 4 << 20}, 256<<10)
		err := c.Exec(sql + "; UPDATE acc SET bal = 1")
		if pgerr.Code(err) != pgerr.ConfigurationLimitExceeded || Classify(err) == LocalFault {
			t.Errorf("%.20s: %v", sql, err)
		}
	}
}
