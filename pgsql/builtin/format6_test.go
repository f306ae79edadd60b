package builtin

import "testing"

// TestTextsOfFormat6 runs texts such as the entries of released formats have. Nothing else calls their functions.
func TestTextsOfFormat6(t *testing.T) {
	conn, _ := openTest(t)
	const rows = "WITH t(k, x) AS (VALUES (2, 10), (1, 20), (2, 30), (NULL, 40)) "
	for _, c := range []struct{ sql, want string }{
		{"SELECT pg_single(x) FROM t WHERE k = 1", "20"},
		{"SELECT x FROM t LIMIT pg_limit(1) OFFSET pg_offset(NULL)", "10"},
		{"SELECT count(*) FROM array_values(NULL)", "0"},
		{"SELECT count(*) FROM t WHERE pg_row_free(16384, x) AND (SELECT pg_claim(k, 16384, 4, 0, x))", "4"},
		{"SELECT group_concat(m2) FROM hashed_rows((SELECT hash_groups('first:$ sum_int4:$', k, x, k) FROM t))", "40,20,40"},
		{"SELECT group_concat(r.m1) FROM t JOIN hashed_rows((SELECT hash_rows(hash_key(k), x) FROM t)) AS r ON r.a2 = hash_key(t.k) WHERE x IN (10, 40)", "10,30"},
		{"SELECT pg_distinct('sum_int4', row_value(x''), x) FROM t", "10"},
		{"SELECT string_agg_text_text(DISTINCT string_pair(CAST(k AS TEXT), '-')) FROM t", "2-1"},
		{"SELECT pg_keep(1, (SELECT row_list(x) FROM t WHERE k = 2)) IS NULL", "1"},
		{"SELECT pg_keep_row(1, 5) IS NULL", "1"},
		{"SELECT group_concat(m1) FROM row_set(pg_kept(1))", "10,30,5"},
		{ // ROWS BETWEEN 1 PRECEDING AND CURRENT ROW
			"SELECT group_concat(s) FROM (SELECT pg_frame('sum_int4 1 1 2 0 23 false false', 1, NULL, x, 1, x) " +
				"OVER (ORDER BY x ROWS BETWEEN CURRENT ROW AND UNBOUNDED FOLLOWING) AS s FROM t)",
			"10,30,50,70",
		},
	} {
		if got, err := conn.QueryText(rows + c.sql); got != c.want || err != nil {
			t.Errorf("%s = %q, %v; want %q", c.sql, got, err, c.want)
		}
	}
}
