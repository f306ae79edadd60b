package sqlite

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"polyreme/pgsql/types"
)

// Queries and the hook read the same for a row that lacks a column, and no row is written for it.
func TestFill(t *testing.T) {
	for i, c := range []struct {
		kind   string
		value  types.Value
		writes bool
	}{
		{"INTEGER", types.IntValue(math.MinInt64), false},
		{"INTEGER", types.Value{}, false},
		{"TEXT", types.TextValue("it's, (odd" + missingClause), false},
		{"TEXT", types.TextValue("007"), false},
		{"TEXT", types.TextValue(""), false},
		{"BLOB", types.BlobValue([]byte{0, 1}), false},
		{"BLOB", types.BlobValue([]byte{}), false},
		{"REAL", types.FloatValue(2), false},
		{"ANY", types.FloatValue(2), false},
		{"ANY", types.FloatValue(-0.1), false},
		{"ANY", types.FloatValue(math.Copysign(0, -1)), false},
		{"ANY", types.FloatValue(math.Inf(-1)), false},
		{"ANY", types.TextValue("12"), false},
		{"TEXT", types.TextValue("a\x00b"), true},
		{"TEXT", types.TextValue(strings.Repeat("x", missingBytesMax+1)), true},
	} {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			conn := openTemp(t)
			mustExec(t, conn, "CREATE TABLE t (c1 INTEGER PRIMARY KEY) STRICT; INSERT INTO t VALUES (1), (2); BEGIN")
			must(t, conn.Define("t", "CREATE TABLE t (c1 INTEGER PRIMARY KEY, c2 "+c.kind+") STRICT"))
			written := false
			conn.SetChangeHook(func(h *Change) { written = written || string(h.Table) == "t" })
			must(t, conn.Fill("t", "c2", c.value))
			if written != c.writes {
				t.Errorf("rows written: %v", written)
			}
			must(t, conn.Define("t", "CREATE TABLE t (c1 INTEGER PRIMARY KEY, c2 "+c.kind+", c3 INTEGER, c4 INTEGER) STRICT"))
			if is, err := conn.firstIs("SELECT c2 FROM t", c.value); !is {
				t.Errorf("a query reads another value, %v", err)
			}
			conn.SetChangeHook(func(h *Change) {
				if !h.Old(3).IsNull() || !h.Old(1).Identical(c.value) || h.Op == Update && !h.New(1).Identical(c.value) {
					t.Errorf("the hook reads %.40s and %.40s", render(h.Old(1)), render(h.New(1)))
				}
			})
			mustExec(t, conn, "UPDATE t SET c3 = 1 WHERE c1 = 1; DELETE FROM t WHERE c1 = 2")
			wantRows(t, conn, "ok", "PRAGMA integrity_check")
		})
	}
}

func TestDroppedColumnsKeepTheirPlaces(t *testing.T) {
	c := openTemp(t)
	mustExec(t, c, `CREATE TABLE t (c1 TEXT NOT NULL, c2 INTEGER PRIMARY KEY, c3 TEXT, c99 INTEGER) STRICT; CREATE INDEX i ON t (c3);
		INSERT INTO t VALUES ('one', 2, 'three', 99); BEGIN`)
	for _, refused := range []error{
		c.Define("t", "", "c3"), // the index needs it
		c.Define("t", "", "c2"), // nothing takes the rowid's place
		c.Define("t", "CREATE TABLE t (c1 TEXT NOT NULL, c2 INTEGER PRIMARY KEY, c3 TEXT) STRICT"),
	} {
		if Classify(refused) != Deterministic {
			t.Errorf("a definition that does not fit: %v", refused)
		}
	}
	must(t, c.Define("t", "", "c1"))
	must(t, c.Define("t", "CREATE TABLE t (rid INTEGER PRIMARY KEY, c3 TEXT, c4 INTEGER, c99 INTEGER, CONSTRAINT k CHECK (c3 NOT IN (',', ')'))) STRICT", "c2"))
	mustExec(t, c, "INSERT INTO t (c3, c4, c99) VALUES ('new', 4, 9); COMMIT")
	wantRows(t, c, "dropped_c1 rid c3 c99 c4", "SELECT name FROM pragma_table_info('t')")
	wantRows(t, c, "2|three|99|1 3|new|9|0", "SELECT rid, c3, c99, c4 IS NULL FROM t ORDER BY rid")
	wantRows(t, c, "ok", "PRAGMA integrity_check")
}
