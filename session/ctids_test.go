package session_test

import (
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/sqltest"
)

// The ctid that a lone INSERT returns names its row afterwards, although another client has inserted a row meanwhile. That row is not lost either.
func TestLoneInsertReturnsLastingCtids(t *testing.T) {
	onIndexedTable(t, func(t *testing.T, c *sqltest.Cluster, conn *pgconn.PgConn) {
		other := c.Nodes[0].Connect()
		for _, rows := range []int{1, 3000} { // The second table goes ahead of its entry.
			must(t, other, "DROP TABLE IF EXISTS heap; CREATE TABLE heap (n int); SELECT pg_advisory_lock(1)")
			answer := sqltest.Later(t, conn, fmt.Sprintf(`WITH new AS (INSERT INTO heap SELECT generate_series(1, %d) RETURNING ctid)
				SELECT min(ctid) FROM new HAVING pg_advisory_xact_lock(min(1)) IS NOT NULL`, rows))
			must(t, other, "INSERT INTO heap VALUES (0)")
			must(t, other, "SELECT pg_advisory_unlock(1)")
			sqltest.Expect(t, other, "SELECT n FROM heap WHERE ctid = '"+<-answer+"'", "1")
			sqltest.Expect(t, other, "SELECT count(*) FROM heap", fmt.Sprint(rows+1))
		}
	})
}

// A new integer primary key gives the rows other ctids, so an earlier one would name another row.
func TestCtidFromBeforeAPrimaryKey(t *testing.T) {
	conn := sqltest.Start(t, 1).Nodes[0].Connect()
	must(t, conn, "CREATE TABLE heap (id int); INSERT INTO heap VALUES (3), (2), (1)")
	for _, level := range []string{"READ COMMITTED", "REPEATABLE READ"} {
		deletion := "DELETE FROM heap WHERE ctid = '" + sqltest.Run(conn, "BEGIN ISOLATION LEVEL "+level+"; SELECT ctid FROM heap WHERE id = 3") + "' RETURNING id"
		sqltest.Expect(t, conn, "SAVEPOINT s; ALTER TABLE heap ADD PRIMARY KEY (id); "+deletion, "ERROR 0A000")
		sqltest.Expect(t, conn, "ROLLBACK TO s; "+deletion, "3")
		must(t, conn, "ROLLBACK")
	}
	must(t, conn, "BEGIN; ALTER TABLE heap ADD PRIMARY KEY (id)")
	sqltest.Expect(t, conn, "SELECT id FROM heap WHERE ctid = '"+sqltest.Run(conn, "SELECT ctid FROM heap WHERE id = 3")+"'", "3")
}

// A copy by ranges of blocks gets all rows or an error.
func TestCopyByRangesOfBlocks(t *testing.T) {
	t.Parallel()
	c := sqltest.Start(t, 1).Nodes[0].Connect()
	for first, want := range map[int]string{1: "2000", 70_000: "2000", 100_000_001: "ERROR 0A000", -5: "ERROR 0A000"} {
		must(t, c, "DROP TABLE IF EXISTS t; CREATE TABLE t (id int PRIMARY KEY, pad text)")
		must(t, c, fmt.Sprintf("INSERT INTO t SELECT %d + g, repeat('x', 100) FROM generate_series(0, 1999) g", first))
		end := "'(" + sqltest.Run(c, "SELECT pg_relation_size('t') / current_setting('block_size')::int - 1") + ",65535)'"
		query := "SELECT count(*) FROM t WHERE ctid BETWEEN '(0,0)' AND "
		sqltest.Expect(t, c, query+end, want)
		blocks := sqltest.Run(c, "SELECT pg_relation_size('t') / current_setting('block_size')::int")
		for _, before := range []string{"< '(%s,0)'", "<= '(%s,0)'", "< '(%s,1)'"} {
			sqltest.Expect(t, c, "SELECT count(*) FROM t WHERE ctid >= '(0,0)' AND ctid "+fmt.Sprintf(before, blocks), want)
		}
		sqltest.Expect(t, c, "SELECT (SELECT count(*) FROM t WHERE ctid < '(1,0)') + (SELECT count(*) FROM t WHERE ctid >= '(1,0)')", "2000")
		sqltest.Expect(t, c, "DEALLOCATE ALL; PREPARE part AS "+query+"$1; EXECUTE part("+end+")", want)
		sqltest.Expect(t, c, "BEGIN ISOLATION LEVEL REPEATABLE READ; DECLARE c CURSOR FOR "+query+end+"; FETCH c", want)
		must(t, c, "ROLLBACK")
		sqltest.Expect(t, c, "PREPARE by_text (text) AS "+query+"$1::tid; EXECUTE by_text("+end+")", want)
		sqltest.Expect(t, c, "CREATE TEMP TABLE n ON COMMIT DROP AS "+query+end+"; TABLE n", want)
		must(t, c, "ALTER TABLE t RENAME TO part; CREATE TABLE t (LIKE part) PARTITION BY LIST (id); ALTER TABLE t ATTACH PARTITION part DEFAULT")
		sqltest.Expect(t, c, query+end, want)
	}
}
