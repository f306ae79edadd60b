package session_test

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"polyreme/internal/sqltest"
	"polyreme/raftlog"
)

// overflows tells whether an entry runs row changes that it had no room for.
func overflows(e *raftlog.Entry) bool {
	return hasKind(e, raftlog.OpApplyPatch) && !hasKind(e, raftlog.OpVacateTables)
}

// No table has enough changes to go ahead as a whole or as a patch, and all together are too much for an entry.
func TestRowChangesOverflow(t *testing.T) {
	const tables = 200
	each := func(format string) string {
		var sql strings.Builder
		for i := range tables {
			fmt.Fprintf(&sql, format, i)
		}
		return sql.String()
	}
	synctest.Test(t, func(t *testing.T) {
		c := sqltest.Start(t, 2)
		conn, other := c.Nodes[1].Connect(), c.Nodes[0].Connect()
		sqltest.Expect(t, conn, "CREATE TABLE parent (id int PRIMARY KEY); INSERT INTO parent VALUES (1); SET polyreme.workspace_mem = '4MB'", "")
		var overflowed atomic.Int64
		c.Watch(func(e *raftlog.Entry) {
			if overflows(e) {
				overflowed.Add(1)
			}
		})
		for _, k := range []expectation{
			{each("CREATE TABLE t%d (id int PRIMARY KEY REFERENCES parent, at text); INSERT INTO t%[1]d VALUES (1, 'a');"), "(1,a)"},
			{each("UPDATE t%d SET at = repeat('x', 600);"), "(1," + strings.Repeat("x", 600) + ")"},
			{each("SET LOCAL timezone = '0.%03d'; UPDATE t%[1]d SET at = repeat('z', 600);"), "(1," + strings.Repeat("z", 600) + ")"},
		} {
			if got := runEach(conn, "BEGIN;"+k.sql+"COMMIT"); got != "" || overflowed.Swap(0) != 1 {
				t.Errorf("%.70s: %q, or its entry had all rows", k.sql, got)
			}
			sqltest.Expect(t, other, fmt.Sprintf("SELECT t FROM t0 t NATURAL JOIN t%d", tables-1), k.want)
		}

		// Only a fault lets another writer pass the locks. The entry is then refused as a whole.
		last := "t" + sqltest.Run(conn, fmt.Sprintf("SELECT 't%d'::regclass::oid", tables-1))
		during(c, raftlog.OpApplyPatch, func() {
			e := &raftlog.Entry{Operations: []raftlog.Operation{{Kind: raftlog.OpExec, SQL: "UPDATE " + last + " SET c2 = 'other'"}}}
			if result, _, err := c.Nodes[0].Propose(t.Context(), e); err != nil || result.Status != raftlog.Applied {
				t.Errorf("the other writer: %+v, %v", result, err)
			}
		})
		if got := runEach(conn, "BEGIN;"+each("UPDATE t%d SET at = repeat('y', 600);")+"COMMIT"); got != "ERROR 40001" {
			t.Errorf("after a fault: %q", got)
		}
		sqltest.Expect(t, other, "SELECT count(*) FROM t0 WHERE at LIKE 'y%'", "0")
		checkSwept(t, c)
	})
}
