package session_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/jackc/pgx/v5/pgproto3"

	"polyreme/internal/sqltest"
)

// TestLargeCursor: a cursor goes over more rows than may be in memory. Without SCROLL it forgets those far behind.
func TestLargeCursor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := sqltest.Start(t, 1).Nodes[0].Connect()
		for _, s := range []struct{ sql, want string }{
			{"CREATE TABLE long AS SELECT n, n % 7 AS m FROM generate_series(1, 100000) n", ""},
			{"SET polyreme.workspace_mem = '1MB'; SET work_mem = '64kB'", ""},
			{"BEGIN", ""},
			{"DECLARE c CURSOR WITH HOLD FOR SELECT n FROM long ORDER BY n", ""},
			{"DECLARE d CURSOR FOR SELECT n FROM long ORDER BY n", ""},
			{"DECLARE s SCROLL CURSOR FOR SELECT n FROM long ORDER BY n", ""},
			{"FETCH ABSOLUTE 3 FROM d", "3"},
			{"FETCH PRIOR FROM d", "2"},
			{"DELETE FROM long WHERE n = 50000", ""},
			{"FETCH ABSOLUTE 50000 FROM d", "50000"},
			{"FETCH ABSOLUTE 50000 FROM s", "50000"},
			{"FETCH BACKWARD 2 FROM s", "49999 49998"},
			{"FETCH FIRST FROM s", "1"},
			{"FETCH LAST FROM s", "100000"},
			{"SAVEPOINT p; FETCH ABSOLUTE 10 FROM d", "ERROR 55000"},
			{"ROLLBACK TO p; COMMIT", ""},
			{"FETCH ABSOLUTE 50000 FROM c", "50000"},
			{"FETCH ABSOLUTE 10 FROM c", "10"},
			{"FETCH ALL FROM c; FETCH PRIOR FROM c", "100000"},
			{"FETCH c", ""},
			{"CLOSE c", ""},
			{"FETCH d", "ERROR 34000"},
			{"BEGIN ISOLATION LEVEL REPEATABLE READ", ""},
			{"DECLARE e CURSOR FOR SELECT n FROM long ORDER BY n", ""},
			{"DELETE FROM long WHERE n = 70000", ""},
			{"FETCH ABSOLUTE 69999 FROM e", "70000"},
			{"DECLARE f CURSOR FOR SELECT n FROM long ORDER BY n", ""}, // with the write buffer
			{"DELETE FROM long WHERE n = 70001", ""},
			{"FETCH ABSOLUTE 69999 FROM f", "70001"},
			{"ROLLBACK", ""},
			{"FETCH e", "ERROR 34000"},
			{"SET temp_file_limit = '200kB'; BEGIN; DECLARE g CURSOR FOR TABLE long; MOVE 99998 IN g; FETCH g", "100000"},
			{"DECLARE h SCROLL CURSOR FOR TABLE long; MOVE ALL IN h", "ERROR 53400"},
		} {
			sqltest.Expect(t, c, s.sql, s.want)
		}
	})
}

// TestCursorsComputeFewRows: the work does not depend on the rows that are not fetched, whatever state the query reads.
func TestCursorsComputeFewRows(t *testing.T) {
	synctest.Test(t, cursorsComputeFewRows) // where no timer starts other work that would be counted
}

func cursorsComputeFewRows(t *testing.T) {
	n := sqltest.Start(t, 1).Nodes[0]
	n.Query("CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t SELECT generate_series(1, 50000)")
	c, store := n.Connect(), n.Store.First()
	for _, begin := range []string{"BEGIN", "BEGIN ISOLATION LEVEL REPEATABLE READ", "BEGIN ISOLATION LEVEL SERIALIZABLE", "BEGIN; DELETE FROM t WHERE id = 9"} {
		sqltest.Expect(t, c, begin, "")
		before := store.Stats().Work
		sqltest.Expect(t, c, "DECLARE c CURSOR WITH HOLD FOR SELECT id + 1 + 0 * length(repeat('x', 1000 + id % 2)) FROM t ORDER BY id; FETCH 2 FROM c", "2 3")
		sqltest.Expect(t, c, "MOVE 1500 IN c; FETCH c", map[bool]string{false: "1504", true: "1505"}[strings.Contains(begin, "DELETE")])
		if sqltest.Expect(t, c, "ROLLBACK", ""); store.Stats().Work-before > 15 {
			t.Errorf("after %s: %d thousand steps", begin, store.Stats().Work-before)
		}
	}
	before := store.Stats().Leases
	sqltest.Expect(t, c, "BEGIN; DECLARE small CURSOR FOR SELECT id FROM t WHERE id < 99", "")
	if kept := store.Stats().Leases - before; kept > 0 {
		t.Errorf("a small cursor keeps %d readers", kept)
	}
	for i := range 40 {
		sqltest.Expect(t, c, fmt.Sprintf("DECLARE c%d CURSOR FOR SELECT id FROM t WHERE id < 3000; FETCH c%[1]d", i), "1")
	}
	if kept := store.Stats().Leases - before; kept != 32 {
		t.Errorf("forty cursors keep %d readers", kept)
	}
}

// TestPortalsDrawOnDemand: a portal with a row limit draws only for the rows that it gives, and outlives ROLLBACK TO a later savepoint.
func TestPortalsDrawOnDemand(t *testing.T) {
	n := sqltest.Start(t, 1).Nodes[0]
	n.Query("CREATE SEQUENCE s; CREATE TABLE t AS SELECT generate_series(1, 100) AS id")
	c := n.Connect()
	exchange := func(want string, messages ...pgproto3.FrontendMessage) {
		t.Helper()
		for _, m := range append(messages, &pgproto3.Sync{}) {
			c.Frontend().Send(m)
		}
		if err := c.Frontend().Flush(); err != nil {
			t.Fatal(err)
		}
		var got []string
		for ready := false; !ready; {
			m, err := c.ReceiveMessage(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			switch m := m.(type) {
			case *pgproto3.DataRow:
				got = append(got, string(m.Values[0]))
			case *pgproto3.ErrorResponse:
				got = append(got, m.Message)
			case *pgproto3.ReadyForQuery:
				ready = true
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("the portal gives %q, want %q", got, want)
		}
	}
	parse, bind, execute := &pgproto3.Parse{Query: "SELECT nextval('s') FROM t"}, &pgproto3.Bind{DestinationPortal: "p"}, &pgproto3.Execute{Portal: "p", MaxRows: 2}
	exchange("1 2", parse, bind, execute)
	sqltest.Expect(t, c, "BEGIN; DELETE FROM t WHERE id > 50; SELECT nextval('s')", "3")
	exchange("4 5", parse, bind, execute)
	sqltest.Expect(t, c, "SAVEPOINT later; SELECT nextval('s')", "6")
	sqltest.Expect(t, c, "ROLLBACK TO later", "")
	exchange("7 8", execute)
	sqltest.Expect(t, c, "COMMIT; SELECT nextval('s')", "9")
}
