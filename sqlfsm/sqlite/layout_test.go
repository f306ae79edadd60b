package sqlite

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestLayout(t *testing.T) {
	c := openTemp(t)
	for _, table := range []struct {
		definition string
		want       Layout
	}{
		{"CREATE TABLE t(rid INTEGER PRIMARY KEY, c1 TEXT, c2 REAL) STRICT", Layout{[]string{"rid", "c1", "c2"}, 0, []bool{false, false, false}, []int{0, 1, 2}, make([]bool, 3)}},
		{"CREATE TABLE t(c1 TEXT, c2 INTEGER PRIMARY KEY, c3 INT); CREATE UNIQUE INDEX i ON t(c3)", Layout{[]string{"c1", "c2", "c3"}, 1, []bool{false, false, true}, []int{0, 1, 2}, make([]bool, 3)}},
		{"CREATE TABLE t(c1 TEXT, c2 INT, c3 INT, UNIQUE(c1, c2)); CREATE INDEX i ON t(c3)", Layout{[]string{"c1", "c2", "c3"}, -1, []bool{true, true, false}, []int{0, 1, 2}, make([]bool, 3)}},
		{"CREATE TABLE t(c1 TEXT, c2 INT); CREATE UNIQUE INDEX i ON t(lower(c1))", Layout{[]string{"c1", "c2"}, -1, []bool{true, true}, []int{0, 1}, make([]bool, 2)}},
		{"CREATE TABLE t(c1 TEXT, c2 INT); CREATE UNIQUE INDEX i ON t(c1) WHERE c2 > 0", Layout{[]string{"c1", "c2"}, -1, []bool{true, true}, []int{0, 1}, make([]bool, 2)}},
		{
			"CREATE TABLE t(dropped_c1 ANY, c2 INTEGER PRIMARY KEY, c3 INT); CREATE UNIQUE INDEX i ON t(c3)",
			Layout{[]string{"c2", "c3"}, 0, []bool{false, true}, []int{1, 2}, make([]bool, 2)},
		},
		{
			"CREATE TABLE t(c1 INT REFERENCES t(c2), c2 INTEGER PRIMARY KEY, c3 INT, c4 INT REFERENCES t(c2))",
			Layout{[]string{"c1", "c2", "c3", "c4"}, 1, make([]bool, 4), []int{0, 1, 2, 3}, []bool{true, false, false, true}},
		},
	} {
		mustExec(t, c, table.definition)
		var got Layout
		c.SetChangeHook(func(h *Change) { got = h.Layout() })
		mustExec(t, c, "INSERT INTO t DEFAULT VALUES")
		c.SetChangeHook(nil)
		if diff := cmp.Diff(table.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", table.definition, diff)
		}
		mustExec(t, c, "DROP TABLE t")
	}
}
