package wire_test

import (
	"fmt"
	"strings"
	"testing"

	"polyreme/integration/harness"
)

// numbers returns a list of count numbers of seven digits, each in a format.
func numbers(count int, format string) string {
	var list []byte
	for i := range count {
		list = fmt.Appendf(list, format+",", 1_000_000+i)
	}
	return string(list[:len(list)-1])
}

// TestLongStatements: a long statement takes a small multiple of its size in memory. Where it is a list of
// short constants, it takes less than in PostgreSQL 15, which needs 40 to 70 times the size.
func TestLongStatements(t *testing.T) {
	const size, count = 50_000_000, 500_000
	long := strings.Repeat("x", size)
	for _, test := range []struct {
		name, sql string
		parameter string
		extended  bool
		want      string
		times     int64
	}{
		{name: "literal", sql: "SELECT length('" + long + "')", want: "50000000", times: 5},
		{name: "escapes", sql: `SELECT length(E'\n\'''` + long + "')", want: "50000003", times: 6},
		{name: "dollar quotes", sql: "SELECT length($$" + long + "$$)", want: "50000000", times: 5},
		{name: "script", sql: strings.Repeat("SELECT 1234567890123456;", size/24) + "nonsense", want: "42601", times: 7},
		{name: "literal in Parse", sql: "SELECT length('" + long + "')", extended: true, want: "50000000", times: 5},
		{name: "bytea in Parse", sql: `SELECT length('\x` + strings.Repeat("ab", size/2) + "'::bytea)", extended: true, want: "25000000", times: 5},
		{name: "parameter", sql: "SELECT length($1)", parameter: long, extended: true, want: "50000000", times: 3},
		{name: "stored parameter", sql: "INSERT INTO t VALUES (1, $1) RETURNING length(a)", parameter: long, extended: true, want: "50000000", times: 17},
		{name: "IN", sql: "SELECT 1234567 IN (" + numbers(count, "%d") + ")", want: "t", times: 45},
		{name: "ARRAY", sql: "SELECT cardinality(ARRAY[" + numbers(count, "%d") + "])", want: "500000", times: 40},
		{name: "VALUES", sql: "SELECT count(*) FROM (VALUES " + numbers(count/2, "(%d,'abcdefg')") + ") v", want: "250000", times: 50},
	} {
		t.Run(test.name, func(t *testing.T) {
			n := harness.Start(t, 1).Nodes[0]
			n.MustQuery("CREATE TABLE t (n int, a text)")
			before := rss(t, n)
			var got string
			var err error
			if test.extended {
				got, err = queryExtended(t, n, test.sql, test.parameter)
			} else {
				got, err = n.Query(test.sql)
			}
			if got != test.want && (err == nil || !strings.Contains(err.Error(), test.want)) {
				t.Errorf("got %.200s, %v, want %s", got, err, test.want)
			}
			sent := int64(len(test.sql) + len(test.parameter))
			if more := n.Memory("VmHWM") - before; more > test.times*sent {
				t.Errorf("the node took %d MB more for %d MB, want at most %d times as much", more/1_000_000, sent/1_000_000, test.times)
			}
		})
	}
}

// queryExtended returns the one value that a statement gives. It has a parameter unless that is empty.
func queryExtended(t *testing.T, n *harness.Node, sql, parameter string) (string, error) {
	var params [][]byte
	if parameter != "" {
		params = append(params, []byte(parameter))
	}
	r := n.Connect().ExecParams(t.Context(), sql, params, nil, nil, nil).Read()
	if len(r.Rows) != 1 {
		return "", r.Err
	}
	return string(r.Rows[0][0]), r.Err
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
