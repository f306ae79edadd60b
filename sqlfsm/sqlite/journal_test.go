package sqlite

import (
	"strconv"
	"testing"

	lib "modernc.org/sqlite/lib"
)

// The journal of many statements has few chunks, and still undoes them all.
func TestLongJournal(t *testing.T) {
	c := openTemp(t)
	mustExec(t, c, `CREATE TABLE t(id INTEGER PRIMARY KEY, v TEXT); BEGIN;
		WITH RECURSIVE c(i) AS (SELECT 1 UNION ALL SELECT i+1 FROM c WHERE i<1500) INSERT INTO t SELECT i, printf('%.3000c', 'a') FROM c; SAVEPOINT a`)
	for id := range 1500 {
		mustExec(t, c, "UPDATE t SET v = replace(v, 'a', 'b') WHERE id = "+strconv.Itoa(id+1))
	}
	if j := at[lib.TMemJournal](mainPager(c).Fsjfd); j.Fendpoint.FiOffset < 1500*PageSize || j.Fendpoint.FiOffset/int64(j.FnChunkSize) > journalChunksMax {
		t.Errorf("%d bytes are in chunks of %d", j.Fendpoint.FiOffset, j.FnChunkSize)
	}
	mustExec(t, c, "ROLLBACK TO a")
	wantRows(t, c, "1500", "SELECT count(*) FROM t WHERE v = printf('%.3000c', 'a')")
	wantRows(t, c, "ok", "PRAGMA integrity_check")
}
