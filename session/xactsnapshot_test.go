package session_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/sqltest"
)

// TestCurrentSnapshot: a snapshot shows exactly the transactions that its state has, also by the ids that the stream gives them, and its xmin
// rises to the oldest one that is really open.
func TestCurrentSnapshot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := sqltest.Start(t, 3)
		reader, open, other := c.Nodes[0].Connect(), c.Nodes[1].Connect(), c.Nodes[2].Connect()
		sqltest.Expect(t, other, "CREATE TABLE t (n int); SELECT txid_current_snapshot()", "3:3:")
		sqltest.Expect(t, other, "SELECT slot_name FROM pg_create_logical_replication_slot('s', 'test_decoding')", "s")
		sqltest.Run(other, "INSERT INTO t VALUES (1)")
		late := sqltest.Run(open, "BEGIN; INSERT INTO t VALUES (4); SELECT pg_current_xact_id()")
		aborted := sqltest.Run(other, "BEGIN; SELECT pg_current_xact_id()")
		sqltest.Run(other, "ROLLBACK; INSERT INTO t SELECT 2 WHERE txid_current() > 0")
		prepared := sqltest.Run(other, "BEGIN; INSERT INTO t VALUES (6); SELECT pg_current_xact_id()")
		sqltest.Run(other, "PREPARE TRANSACTION 'p'; INSERT INTO t VALUES (3)")

		snapshot := sqltest.Run(reader, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT pg_current_snapshot()")
		sqltest.Expect(t, other, "SELECT pg_snapshot_xip(pg_current_snapshot())", late+" "+prepared)
		sqltest.Expect(t, other, "SELECT pg_xact_status('"+aborted+"')", "aborted")
		sqltest.Expect(t, open, "COMMIT", "")
		sqltest.Expect(t, other, "INSERT INTO t VALUES (5)", "")
		sqltest.Expect(t, other, "COMMIT PREPARED 'p'", "")
		sqltest.Expect(t, other, "INSERT INTO t SELECT 7 WHERE txid_current() > 0", "")
		sqltest.Expect(t, reader, "SELECT DISTINCT pg_current_snapshot()::text FROM t", snapshot)
		sqltest.Expect(t, reader, "TABLE t", "1 2 3")
		const inserts = " FROM pg_logical_slot_peek_changes('s', NULL, NULL) WHERE data LIKE 'table%'"
		sqltest.Expect(t, other, "SELECT right(data, 1)"+inserts+" AND pg_visible_in_snapshot(xid::text::xid8, '"+snapshot+"')", "1 2 3")
		sqltest.Expect(t, other, "SELECT count(DISTINCT xid::text)"+inserts+" AND pg_xact_status(xid::text::xid8) = 'committed'", "7")

		if parts := strings.Split(sqltest.Run(other, "SELECT pg_current_snapshot()"), ":"); parts[0] != parts[1] || parts[2] != "" {
			t.Errorf("nothing is open, and the snapshot is %v", parts)
		}
	})
}

// A consumer that remembers the last id gets all events of a writer that takes the nodes in turn.
func TestOutboxInOrderOfIDs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := sqltest.Start(t, 3)
		conns := []*pgconn.PgConn{c.Nodes[0].Connect(), c.Nodes[1].Connect(), c.Nodes[2].Connect()}
		must(t, conns[0], "CREATE TABLE outbox (n int, x xid8 DEFAULT pg_current_xact_id())")
		last := "0"
		for n := range 9 {
			must(t, conns[(n+2)%3], "BEGIN; INSERT INTO outbox VALUES (-1); ROLLBACK")
			id := sqltest.Run(conns[n%3], fmt.Sprintf("INSERT INTO outbox VALUES (%d) RETURNING x", n))
			sqltest.Expect(t, conns[1], "SELECT n FROM outbox WHERE x > '"+last+"' AND x < pg_snapshot_xmin(pg_current_snapshot())", fmt.Sprint(n))
			last = id
		}
	})
}
