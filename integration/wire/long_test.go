package wire_test

import (
	"fmt"
	"strings"
	"testing"

	"polyreme/integration/harness"
)

// TestLongStatements: a statement of 50 MB takes a small multiple of that.
func TestLongStatements(t *testing.T) {
	const size = 50_000_000
	long := strings.Repeat("x", size)
	for _, test := range []struct{ name, sql, want string }{
		{"literal", "SELECT length('" + long + "')", "Row(50000000) SELECT 1 Ready(I)"},
		{"escapes", `SELECT length(E'\n\'''` + long + "')", "Row(50000003) SELECT 1 Ready(I)"},
		{"dollar quotes", "SELECT length($$" + long + "$$)", "Row(50000000) SELECT 1 Ready(I)"},
		{"insert", "INSERT INTO t VALUES ('" + long + "')", "ERROR 54000 Ready(I)"},
		{"script", strings.Repeat("SELECT 1234567890123456;", size/24) + "nonsense", "ERROR 42601 Ready(I)"},
	} {
		t.Run(test.name, func(t *testing.T) {
			n := harness.Start(t, 1).Nodes[0]
			n.MustQuery("CREATE TABLE t (a text)")
			before := rss(t, n)
			if got := connect(t, n).Query(test.sql); got != test.want {
				t.Errorf("got %.200s, want %s", got, test.want)
			}
			if more := memory(t, n, "VmHWM:") - before; more > 7*size {
				t.Errorf("the node took %d MB more", more/1_000_000)
			}
		})
	}
}

// TestLongTexts: texts that are too long to be copied or kept as trees mean what short ones do.
func TestLongTexts(t *testing.T) {
	n := harness.Start(t, 1).Nodes[0]
	pad := strings.Repeat("x", 700_000)
	script := "CREATE TABLE t (n serial, a text);"
	for i := range 5 {
		script += fmt.Sprintf("INSERT INTO t (a) VALUES ('%d%s');", i, pad)
	}
	n.MustQuery(script)
	n.MustQuery("INSERT INTO t (a) VALUES ('5" + pad + "')")
	if got := n.MustQuery("SELECT string_agg(left(a, 1), '' ORDER BY n) FROM t WHERE length(a) = 700001"); got != "012345" {
		t.Errorf("the rows are %s", got)
	}
	conn := n.Connect()
	if _, err := conn.Prepare(t.Context(), "long", "SELECT length('"+pad+pad+"') + $1", []uint32{23}); err != nil {
		t.Fatal(err)
	}
	if r := conn.ExecPrepared(t.Context(), "long", [][]byte{[]byte("1")}, nil, nil).Read(); fmt.Sprintf("%s", r.Rows) != "[[1400001]]" {
		t.Errorf("got %s, %v", r.Rows, r.Err)
	}
}
