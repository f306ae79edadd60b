package session_test

import (
	"testing"

	"polyreme/internal/sqltest"
)

// TestCornersOfQueries has rare forms of grouping, DISTINCT, LATERAL and frames.
func TestCornersOfQueries(t *testing.T) {
	conn := sqltest.Start(t, 1).Nodes[0].Connect()
	sqltest.Expect(t, conn, `CREATE SEQUENCE s; CREATE TABLE t AS SELECT generate_series(1, 3) i;
		CREATE COLLATION folded (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
		CREATE TABLE w (a text[] COLLATE folded); INSERT INTO w VALUES ('{a}'), ('{A}'), ('{b}')`, "")
	for _, c := range [][2]string{
		// A volatile key of GROUP BY is computed once for each row.
		{"SELECT nextval('s') + 10 FROM t GROUP BY nextval('s') HAVING nextval('s') > 1 ORDER BY 1", "12 13"},
		{"SELECT (SELECT nextval('s') + i - i) FROM t GROUP BY 1 ORDER BY 1", "4 5 6"},
		{"SELECT (SELECT count(i)) * nextval('s') FROM t GROUP BY nextval('s') ORDER BY 1", "7 8 9"},
		{"SELECT nextval('s') + 0 FROM t GROUP BY ROLLUP (nextval('s')) HAVING count(*) = 1 ORDER BY 1", "10 11 12"},
		// So is a volatile argument under DISTINCT.
		{"SELECT regr_count(DISTINCT nextval('s') % 2, 1) FROM t", "2"},
		{"SELECT currval('s')", "15"},
		{"SELECT count(DISTINCT a) FROM w", "2"},
		{"SELECT count(*) FROM (SELECT DISTINCT a FROM w) d", "2"},
		{"SELECT count(*) FROM (TABLE w UNION TABLE w) d", "2"},
		{"SELECT count(*) FROM (TABLE w EXCEPT SELECT '{A}') d", "1"},
		{"SELECT count(*) FROM (SELECT DISTINCT ROW(a) FROM w) d", "2"},
		// A side of the join is LATERAL over what is outside of it.
		{"SELECT count(*) FROM t, (LATERAL generate_series(0, t.i) a FULL JOIN t b ON a = b.i) GROUP BY t.i HAVING count(a) = t.i + 1", "4 4 4"},
		{"SELECT count(a.i) FROM t, (t a RIGHT JOIN LATERAL (SELECT i FROM t x WHERE x.i > t.i) b ON a.i = b.i + 1)", "1"},
		{"SELECT count(b.i) FROM t LEFT JOIN (t a FULL JOIN LATERAL (SELECT t.i + 1 i) b ON a.i = b.i) ON true", "3"},
		// Any function may have a frame whose offsets are not constant numbers.
		{"SELECT count(*) FILTER (WHERE b) FROM (SELECT bool_and(i > 1) OVER (ORDER BY i ROWS (SELECT 1) PRECEDING) b FROM t) x", "1"},
	} {
		sqltest.Expect(t, conn, c[0], c[1])
	}
}
