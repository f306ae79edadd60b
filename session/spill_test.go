package session_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"polyreme/internal/sqltest"
)

// openSpills counts the temporary files that the process has in a directory.
func openSpills(dir string) (n int) {
	files, _ := filepath.Glob("/proc/self/fd/*")
	for _, file := range files {
		if name, _ := os.Readlink(file); strings.HasPrefix(name, filepath.Join(dir, "spill-")) {
			n++
		}
	}
	return n
}

// TestSpills: what does not fit work_mem goes to a file, which temp_file_limit tells. The rows stay the same.
func TestSpills(t *testing.T) {
	n := sqltest.Start(t, 1).Nodes[0]
	n.Query("CREATE TABLE t AS SELECT i, i * 7919 % 4000 k, repeat(md5((i % 11000)::text), 8) s FROM generate_series(1, 12000) i; CREATE TABLE u (s text)")
	n.Query("ANALYZE")
	conn := n.Connect()
	for _, query := range []string{
		"SELECT i, s FROM t ORDER BY k",
		"SELECT i, s FROM t ORDER BY k OFFSET 1",
		"SELECT k, array_agg(i), max(s) FROM t GROUP BY k",
		"SELECT DISTINCT s FROM t",
		"SELECT s FROM t EXCEPT SELECT upper(s) FROM t",
		"SELECT i, count(s) OVER (ORDER BY k ROWS BETWEEN UNBOUNDED PRECEDING AND UNBOUNDED FOLLOWING) FROM t",
		"SELECT i FROM t WHERE s || '' IN (SELECT s FROM t)",
		"SELECT a.i, b.i FROM t a JOIN t b USING (s)",
		"SELECT a.i, b.i, b.s FROM t a FULL JOIN t b ON a.k + 0 = b.k + 3000",
		"SELECT k, count(*), sum(i), avg(i::numeric), min(s), count(*) FILTER (WHERE i > 5000) FROM t GROUP BY k",
	} {
		for _, begin := range []string{"BEGIN; ", "BEGIN ISOLATION LEVEL SERIALIZABLE; "} {
			run := func(settings string) string {
				defer sqltest.Run(conn, "ROLLBACK")
				return sqltest.Run(conn, fmt.Sprintf("%s%s; SELECT md5(sum(hashtext(x::text))::text) FROM (%s) x", begin, settings, query))
			}
			want := run("SET work_mem = '1GB'; SET temp_file_limit = 0")
			if refused, got := run("SET work_mem = '64kB'; SET temp_file_limit = 0"), run("SET work_mem = '64kB'; SET temp_file_limit = '40MB'"); len(want) != 32 || refused != "ERROR 53400" || got != want {
				t.Errorf("%s%s: %s in memory, %s without files, %s with files", begin, query, want, refused, got)
			}
		}
	}

	// The transaction keeps its snapshot and its changes.
	const distinct = "SELECT count(*) FROM (SELECT DISTINCT s FROM t) x"
	sqltest.Expect(t, conn, "SET work_mem = '64kB'; SET temp_file_limit = '100kB'", "")
	sqltest.Expect(t, conn, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT FROM u; SAVEPOINT p; "+distinct, "ERROR 53400")
	n.Query("INSERT INTO u VALUES ('other')")
	sqltest.Expect(t, conn, "ROLLBACK TO p; SELECT count(*) FROM u", "0")
	sqltest.Expect(t, conn, "INSERT INTO u VALUES ('own'); SAVEPOINT q; INSERT INTO u SELECT s FROM t ORDER BY k", "ERROR 53400")
	sqltest.Expect(t, conn, "ROLLBACK TO q; TABLE u", "own")
	sqltest.Expect(t, conn, "UPDATE t SET k = 0 WHERE i < 3000; SAVEPOINT r; UPDATE t SET k = 1 WHERE i < 3000; ROLLBACK", "") // savepoints need no file

	// A statement that fails leaves no file.
	sqltest.Expect(t, conn, "RESET temp_file_limit", "")
	sqltest.Expect(t, conn, "SELECT count(1 / (a.i - 11999)) FROM t a JOIN t b ON a.k + 0 = b.k + 0", "ERROR 22012")
	sqltest.Expect(t, conn, "SELECT k, sum(1 / (i - 11999)) FROM t GROUP BY k", "ERROR 22012")
	if left := openSpills(filepath.Dir(n.Store.First().Path())); left > 0 {
		t.Errorf("%d files are left", left)
	}
}
