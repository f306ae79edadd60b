package session_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"polyreme/internal/sqltest"
)

const shop = `CREATE TYPE state AS ENUM ('sent', 'open');
CREATE TABLE buyer (id int PRIMARY KEY, land char(3), credit numeric);
CREATE TABLE sale (id int PRIMARY KEY, buyer int, state state, at timestamp, total numeric);
CREATE INDEX of_buyer ON sale (buyer); CREATE INDEX of_state ON sale (state); CREATE INDEX of_time ON sale (at);
INSERT INTO buyer SELECT i, nullif(i % 4, 0), round(nullif(i % 9, 0), i % 3) FROM generate_series(5, 40) i;
INSERT INTO sale SELECT i, nullif(i * 7 % 37, 0), CASE i % 200 WHEN 0 THEN 'open' ELSE 'sent' END::state,
	timestamp '2025-01-01' + i * interval '5 hours', round(nullif(i % 11, 3), i % 2) FROM generate_series(1, 1500) i`

func startShop(t *testing.T) *sqltest.Node {
	n := sqltest.Start(t, 1).Nodes[0]
	n.Query(shop)
	n.Query("ANALYZE")
	return n
}

// TestAdviceKeepsRows compares random queries with what SQLite makes of them alone.
func TestAdviceKeepsRows(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 3))
	pick := func(list string) string {
		all := strings.Split(list, ";")
		return all[random.IntN(len(all))]
	}
	synctest.Test(t, func(t *testing.T) {
		n, hashed := startShop(t), 0
		for range 150 {
			sides := []string{pick("sale;sale;(SELECT * FROM sale WHERE id > 9);w") + " s", pick("buyer;buyer;(SELECT DISTINCT * FROM buyer)") + " b"}
			first := random.IntN(2)
			rows := fmt.Sprintf(" FROM %s %s JOIN %s ON %s %s WHERE %s", sides[first], pick(";;LEFT;RIGHT;FULL"), sides[1-first],
				pick("b.id = buyer;total = credit;b.id + 1 = buyer * 2;total + 1 = credit AND b.id % 2 = s.id % 2"), pick(";;AND land > '1';AND total < 5"),
				pick("true;true;state = 'sent';at > date '2025-02-01';b.id IS NULL;credit > 2 OR total = 1;s.id < 0;total < (SELECT avg(credit) FROM buyer)"))
			key := pick("land;total > 4, state;trim_scale(credit);date_trunc('month', at)")
			sql := "WITH w AS (TABLE sale) SELECT " + pick("s.*, b"+rows+";count(*)"+rows+" GROUP BY total;1"+rows+" GROUP BY land"+strings.Repeat(";"+key+", "+
				pick("count(b.id), sum(total);min(land), max(total)::int, min(state);avg(s.id) FILTER (WHERE credit > 3);greatest(rank() OVER (ORDER BY count(*)), 2);"+
					"count(DISTINCT buyer);(SELECT max(id) FROM buyer);bool_or(total > 9), stddev(buyer), regr_count(buyer, credit)")+
				rows+" GROUP BY "+key+pick(";; HAVING count(*) > 100"), 4))
			if got, want := sortedRows(t, n, sql), sortedRows(t, n, "SET enable_seqscan = off; SET enable_hashagg = off; SET enable_hashjoin = off; "+sql); !slices.Equal(got, want) {
				t.Errorf("%s\n got %.300s\nwant %.300s", sql, fmt.Sprint(got), fmt.Sprint(want))
			}
			if strings.Contains(n.Query("EXPLAIN ANALYZE "+sql), "Hash") {
				hashed++
			}
		}
		if hashed < 50 {
			t.Errorf("only %d have hash tables", hashed)
		}
	})
}

func TestAdvice(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startShop(t)
		for _, c := range [][2]string{
			{"SELECT * FROM sale WHERE state = 'sent' ORDER BY at DESC LIMIT 3", "of_time"},
			{"SELECT * FROM sale WHERE state = 'open' ORDER BY at DESC LIMIT 3", "of_state"},
			{"SELECT * FROM sale WHERE state = 'open' AND buyer = 3", "of_state"},
			{"SELECT * FROM sale WHERE state = 'sent' AND buyer = 3", "of_buyer"},
			{"SELECT total, count(*) FROM sale GROUP BY 1", "HashAggregate"},
			{"SELECT * FROM (SELECT buyer, total, count(*) FROM sale GROUP BY 1, 2) v WHERE buyer = 3", "Index Cond"},
			{"SELECT max(at) FROM sale WHERE total > 1", "of_time"},
			{"SELECT * FROM generate_series(1, 9) a FULL JOIN generate_series(1, 9) b ON a = b", "Hash Full Join"},
			{"SELECT * FROM sale WHERE id > 100 AND id <= 400", "rows=300 "},
			{"(ANALYZE, TIMING off) SELECT count(*) FROM buyer b WHERE 41 = (SELECT count(*) FROM sale WHERE buyer = b.id) AND id < 8", "rows=1 loops=3)"},
			{"ANALYZE SELECT count(*) FROM buyer WHERE land = '1'", "Rows Removed by Filter: 27"},
		} {
			wantPlan(t, n, c[0], c[1])
		}
		// The way shows in the order of the rows: by time, or by buyer.
		conn := n.Connect()
		sqltest.Expect(t, conn, "PREPARE p AS SELECT id FROM sale WHERE buyer >= $1 AND at >= $2 LIMIT 1; EXECUTE p(0, '2025-11-08')", "1493")
		sqltest.Expect(t, conn, "EXECUTE p(35, '2025-01-03')", "42")
	})
}

func sortedRows(t *testing.T, n *sqltest.Node, sql string) (rows []string) {
	conn := n.Connect()
	defer conn.Close(t.Context())
	results, err := conn.Exec(t.Context(), sql).ReadAll()
	if err != nil {
		t.Errorf("%s: %v", sql, err)
		return nil
	}
	for _, row := range results[len(results)-1].Rows {
		rows = append(rows, fmt.Sprintf("%q", row))
	}
	slices.Sort(rows)
	return rows
}

func TestHashJoinsInCorners(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		conn := startShop(t).Connect()
		sqltest.Expect(t, conn, "SELECT (SELECT count(*) FROM buyer a FULL JOIN buyer b ON a.id = b.id + 0) ORDER BY 1", "36")
		sqltest.Expect(t, conn, "SELECT concat(v, '.') FROM buyer a FULL JOIN (SELECT 1, id, max(land) v FROM buyer GROUP BY id) b USING (id) ORDER BY id LIMIT 1", "1  .")
	})
}

// TestTimesOfOtherTypes: an index serves them, and misses no row where clocks are set.
func TestTimesOfOtherTypes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := sqltest.Start(t, 1).Nodes[0]
		n.Query(`CREATE TABLE t AS SELECT z::date d, z::timestamp s, z FROM (SELECT DISTINCT day + i * interval '150 min' z
			FROM unnest('{1999-03-28, 1999-10-31, 2011-12-30, infinity, -infinity}'::timestamptz[]) day, generate_series(-9, 14) i) a;
			CREATE INDEX ON t (d); CREATE INDEX of_s ON t (s); CREATE INDEX ON t (z)`)
		wantPlan(t, n, "DELETE FROM t WHERE s < now() - interval '1 day'", "of_s")
		for _, zone := range []string{"Europe/Rome", "America/Havana", "Pacific/Apia"} {
			for _, pair := range strings.Fields("ds dz sz") {
				for _, op := range []string{"<", "=", ">="} {
					sql := fmt.Sprintf("SET TIME ZONE '%s'; SELECT count(*) FROM t a, t b WHERE a.%c %s b.%c", zone, pair[0], op, pair[1])
					if got, want := sortedRows(t, n, sql), sortedRows(t, n, sql+" IS TRUE"); !slices.Equal(got, want) {
						t.Errorf("%s: %s, want %s", sql, got, want)
					}
				}
			}
		}
	})
}
