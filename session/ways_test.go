package session_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/jackc/pgx/v5/pgconn"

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

// picker chooses among texts that semicolons divide.
func picker(random *rand.Rand) func(list string) string {
	return func(list string) string {
		all := strings.Split(list, ";")
		return all[random.IntN(len(all))]
	}
}

// Settings under which most statements get other plans than those that the planner would choose.
const (
	withoutHashing = "SET enable_seqscan = off; SET enable_hashagg = off; SET enable_hashjoin = off; SET enable_mergejoin = off; "
	withoutIndexes = "SET enable_indexscan = off; SET enable_bitmapscan = off; SET enable_nestloop = off; "
	byMerging      = "SET enable_hashjoin = off; SET enable_nestloop = off; "
	inParallel     = "SET parallel_setup_cost = 0; SET parallel_tuple_cost = 0; SET min_parallel_table_scan_size = 0; "
)

// wantSameRows compares the rows of the chosen plan with those of others.
func wantSameRows(t *testing.T, n *sqltest.Node, sql string) {
	t.Helper()
	want := sortedRows(t, n, sql)
	for _, before := range []string{withoutHashing, withoutIndexes, byMerging, inParallel + withoutIndexes} {
		if got := sortedRows(t, n, before+sql); !slices.Equal(got, want) {
			t.Errorf("%s%s\n got %.300s\nwant %.300s", before, sql, fmt.Sprint(got), fmt.Sprint(want))
		}
	}
}

// hasOtherPlan tells whether wantSameRows has more than one plan to compare.
func hasOtherPlan(n *sqltest.Node, sql string) bool {
	sql = "EXPLAIN (COSTS off) " + sql
	chosen := n.Query(sql)
	return n.Query(withoutIndexes+sql) != chosen || n.Query(withoutHashing+sql) != chosen
}

// TestShapesKeepRows has random queries of each shape for which there is a faster way than the plain one, and of those near it.
func TestShapesKeepRows(t *testing.T) {
	pick := picker(rand.New(rand.NewPCG(2, 3)))
	where := func() string { return pick("true;true;k > 20;k IS NOT NULL;n <> 3;id % 600 > 0;s < '9'") }
	limit := func() string {
		return pick("LIMIT 3;LIMIT 1;LIMIT 0;LIMIT 2 OFFSET 3;LIMIT 2 OFFSET NULL;LIMIT 900;LIMIT ALL")
	}
	direction := func() string { return pick(";DESC;NULLS FIRST;DESC NULLS LAST") }
	shapes := map[string]func() string{
		"EXISTS": func() string {
			return fmt.Sprintf("SELECT id FROM item i WHERE %s EXISTS (SELECT FROM %s WHERE %s AND %s) AND %s ORDER BY id %s", pick(";;;NOT"),
				pick("sale s;sale s JOIN buyer b ON b.id = buyer;sale s JOIN buyer b ON b.id = buyer AND b.id < i.k;sale s LEFT JOIN buyer b ON b.id = buyer"),
				pick("s.id = i.id;s.id = k;buyer = k;total = n AND s.id = i.id;s.id > k"), pick("state = 'open';at < '2025-01-04';s.id < 0;buyer < i.k"), where(), pick(";;LIMIT 400"))
		},
		"IN": func() string {
			return fmt.Sprintf("SELECT id FROM item i WHERE %s (SELECT %s FROM %s WHERE %s) AND %s", pick("k IN;id IN;id = ANY;k NOT IN;id > ANY"), pick("s.id;buyer;buyer;s.id + 1"),
				pick("sale s;sale s;sale s JOIN buyer b ON b.id = buyer;sale s LEFT JOIN buyer b ON b.id = buyer"), pick("true;total > 4;buyer IS NULL;s.id > i.k"),
				pick("k = 7;k IS NULL;id = 8;id < 4;true ORDER BY id LIMIT 3"))
		},
		"a join within an outer join": func() string {
			return fmt.Sprintf("WITH w AS (SELECT * FROM item WHERE k > 3) SELECT %s FROM %s i LEFT JOIN (%s ON %s) ON %s WHERE %s", pick("i.id, s, b;i.id, s.id, b.id IS NULL"), pick("item;w"),
				pick("sale s JOIN buyer b;buyer b JOIN sale s;sale s LEFT JOIN buyer b;sale s RIGHT JOIN buyer b"),
				pick("b.id = buyer;b.id = buyer AND credit > total;b.id = buyer;b.id = coalesce(buyer, 7)"),
				pick("s.id = k;s.id = i.id AND total > 2;b.id = k;s.id = k AND credit > 2"), pick("i.id < 90;k = 14;i.id < 90 AND b.id IS NULL"))
		},
		"NOT EXISTS": func() string {
			return fmt.Sprintf("SELECT id FROM item i WHERE NOT EXISTS (SELECT FROM sale s JOIN buyer b ON b.id = buyer WHERE %s AND %s) AND %s",
				pick("s.id = k;buyer = k;total = n AND s.id = i.id"), pick("state = 'open';at < '2025-01-04';s.id < 0;buyer < i.k"), where())
		},
		"NOT IN": func() string {
			return fmt.Sprintf(pick("SELECT id FROM item WHERE (%s) NOT IN (SELECT %s FROM sale WHERE %s) AND id < 600;SELECT id FROM item WHERE (%s) <> ALL (SELECT %s FROM sale WHERE %s) AND id < 600"),
				pick("k, n;k % 37, id % 11;id, n"), pick("buyer, total;id, total;buyer, id % 11;NULL::int, NULL::numeric"), pick("id < 99;id < 0;total > 3 AND buyer > 3;id < 99 GROUP BY id"))
		},
		"ANY and ALL": func() string {
			return fmt.Sprintf("SELECT id FROM item WHERE %s (%s %s %s (SELECT %s)) AND id %% 7 = 0", pick(";;;NOT"), "n", pick("<;<=;>;>=;<>;="), pick("ANY;ALL"),
				pick("credit FROM buyer;credit FROM buyer WHERE credit > 2;credit FROM buyer WHERE id < 0;NULL::numeric;total * 10 FROM sale ORDER BY id DESC LIMIT 3;credit FROM buyer WHERE id > k"))
		},
		"a correlated sub-query": func() string {
			sub := fmt.Sprintf("FROM sale s WHERE %s AND %s", pick("total = n;total + 1 = n;buyer + 0 = k AND total = i.id % 11;s.id % 500 = k"),
				pick("s.id <> i.id;s.id > i.id;s.id BETWEEN i.id AND i.id + 99;buyer + 0 > 7;total < (SELECT max(credit) FROM buyer WHERE id > k)"))
			return fmt.Sprintf(pick("SELECT id, EXISTS (SELECT %s) FROM item i WHERE id < 60;SELECT id FROM item i WHERE NOT EXISTS (SELECT %s) AND id < 60;"+
				"SELECT id, (SELECT (count(*), min(s.id))::text %s) FROM item i WHERE id < 60;SELECT id, (SELECT s %s ORDER BY at LIMIT 1) FROM item i WHERE id < 60;"+
				"SELECT i.id, x.* FROM item i LEFT JOIN LATERAL (SELECT s.* %s ORDER BY at LIMIT 2) x ON true WHERE i.id < 60;SELECT i.id, x.* FROM item i, LATERAL (SELECT at %s) x WHERE i.id < 60;"+
				"SELECT id FROM item i WHERE k %% 37 IN (SELECT buyer %s) AND id < 60"), sub)
		},
		"the first rows of a join": func() string {
			return fmt.Sprintf("SELECT i.id, s.id FROM sale s %s JOIN item i ON %s WHERE %s ORDER BY %s %s, 1, 2 %s", pick(";;;LEFT"), pick("i.id = s.id;k = s.id;k = buyer"),
				pick("true;total > 4;i.id % 2 = 0"), pick("at;s.id;i.id"), direction(), limit())
		},
		"a join with groups": func() string {
			return fmt.Sprintf("SELECT i.id, i.s, count(*), sum(c) FROM item i %s JOIN (SELECT buyer, count(*) c FROM sale GROUP BY 1) x ON x.buyer = %s WHERE %s GROUP BY i.s, i.id, x.c",
				pick("LEFT;LEFT;FULL"), pick("i.id;i.id;k"), pick("i.id = 7;i.id = 99;k = 7;i.id = 7 OR k = 14"))
		},
		"min and max": func() string {
			return fmt.Sprintf("SELECT max(%s), %s FROM item WHERE %s", pick("id;k;s"), pick("min(k);min(n)::int, min(s);max(id) - min(id);count(*);min(k) FILTER (WHERE id > 900);1"), where())
		},
		"the first groups": func() string {
			key := pick("k;n;s")
			return fmt.Sprintf(pick("SELECT count(*), sum(id) FROM item WHERE %[2]s GROUP BY %[1]s ORDER BY %[1]s %[3]s %[4]s;"+
				"SELECT sum(id) FROM item WHERE %[2]s GROUP BY id %% 2, %[1]s ORDER BY %[1]s %[3]s, id %% 2 %[4]s;"+
				"SELECT sum(id) FROM item WHERE %[2]s GROUP BY %[1]s HAVING min(id) > 50 ORDER BY %[1]s %[3]s %[4]s;"+
				"SELECT sum(id) FROM item WHERE %[2]s GROUP BY ROLLUP (%[1]s) ORDER BY %[1]s %[3]s, 1 %[4]s;"+
				"SELECT DISTINCT ON (%[1]s) id FROM item WHERE %[2]s ORDER BY %[1]s %[3]s, id DESC %[4]s"), key, where(), direction(), limit())
		},
		"the first row numbers": func() string {
			return fmt.Sprintf("SELECT x.* FROM (SELECT id, row_number() OVER (%s ORDER BY k %s, id) r, %s FROM item WHERE %s) x %s WHERE %s", pick(";;;PARTITION BY id % 2"), direction(),
				pick("1;1;count(*) OVER ();rank() OVER (ORDER BY s)"), where(), pick(";FULL JOIN buyer b ON b.id = x.id"), pick("r <= 5;r < 4;7 >= r;r = 3;r BETWEEN 3 AND 6;r < -1;r < 2.5;r > 1990"))
		},
	}
	synctest.Test(t, func(t *testing.T) {
		n := startShop(t)
		n.Query(`CREATE TABLE item AS SELECT i id, nullif(i * 7 % 500, 1) k, round(nullif(i % 400, 9), i % 3) n, nullif(i % 450, 2)::text s FROM generate_series(1, 2000) i;
			ALTER TABLE item ADD PRIMARY KEY (id); CREATE INDEX ON item (k); CREATE INDEX ON item (n); CREATE INDEX ON item (s)`)
		n.Query("ANALYZE")
		for _, name := range slices.Sorted(maps.Keys(shapes)) {
			differ := 0
			for range 40 {
				sql := shapes[name]()
				if wantSameRows(t, n, sql); hasOtherPlan(n, sql) {
					differ++
				}
			}
			if differ < 4 {
				t.Errorf("%s: only %d have several plans", name, differ)
			}
		}
	})
}

// TestNegations: a condition that is turned for an index holds for the same rows.
func TestNegations(t *testing.T) {
	random := rand.New(rand.NewPCG(5, 3))
	pick := picker(random)
	var condition func(depth int) string
	condition = func(depth int) string {
		if depth == 0 {
			return pick("buyer;id;total;buyer::int8") + pick(" = 7; <> 7; < 7; <= 7; > 7; >= 7; IS NULL; IS NOT NULL; = NULL; IN (3, 7)")
		}
		return fmt.Sprintf(pick("NOT (%[1]s);NOT (%s OR %s);NOT (%s AND %s);(%[1]s) = false;(%[1]s) = true;(%s) = (%s);(%s OR %s)"), condition(depth-1), condition(random.IntN(depth)))
	}
	synctest.Test(t, func(t *testing.T) {
		n := startShop(t)
		wantSameRows(t, n, "SELECT count(*) FROM sale WHERE NOT ((buyer, total) IS NULL OR id > 900)")
		for range 200 {
			wantSameRows(t, n, "SELECT count(*), sum(id) FROM sale WHERE "+condition(1+random.IntN(3)))
		}
	})
}

// TestJobQueueUsesItsKey: the rows that a locking sub-query has chosen are found by their keys, and not by a scan of the table.
func TestJobQueueUsesItsKey(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const claim = "UPDATE sale SET total = 0 WHERE id IN (SELECT id FROM sale WHERE buyer = 3 LIMIT 2 FOR UPDATE SKIP LOCKED)"
		wantPlan(t, startShop(t), claim, "Index Cond: (id = ")
	})
}

// TestOptions: conditions that a parameter switches off have their index, and no plan serves other options than its own.
func TestOptions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startShop(t)
		wantPlan(t, n, "SELECT * FROM sale WHERE (NULL::int IS NULL OR id = NULL) AND (3 IS NULL OR buyer = 3 AND total > 1)", "of_buyer")
		wantPlan(t, n, "SELECT * FROM sale WHERE buyer = coalesce(3, buyer)", "of_buyer")
		conn := n.Connect()
		// This condition is no option, although it comes to stand in a WHERE.
		sqltest.Expect(t, conn, "PREPARE j(int) AS SELECT count(s.id) FROM sale a LEFT JOIN (sale s JOIN buyer b ON b.id = s.buyer AND $1 IS NULL) ON s.id = a.id WHERE a.id < 3; EXECUTE j(NULL)", "2")
		sqltest.Expect(t, conn, "EXECUTE j(1)", "0")
		pick := picker(rand.New(rand.NewPCG(3, 3)))
		for i := range 25 {
			part := func() string {
				return pick("($1 IS NULL OR buyer = $1);(id < $1 OR $1 = 0 OR $2 IS NOT NULL);($2 <> '' AND total > 3 OR NOT $3);buyer = coalesce($1, buyer);NOT ($3 OR id > 70);" +
					"CASE WHEN $3 THEN buyer = 7 WHEN $2 = 'a' THEN false ELSE true END;CASE WHEN id < 9 THEN $3 WHEN $3 THEN id > 99 ELSE $1 = 7 END;$3;1 = 0")
			}
			sql := "SELECT count(*) FROM sale WHERE " + part() + pick(" AND ; AND ; OR ") + part()
			sqltest.Expect(t, conn, fmt.Sprintf("PREPARE p%d(int, text, bool) AS %s; SELECT 1", i, sql), "1")
			for range 12 {
				a, b, c := pick("NULL;0;7"), pick("NULL;'';'a'"), pick("NULL;true;false")
				want := n.Query("SET enable_seqscan = off; " + strings.NewReplacer("$1", a+"::int", "$2", b+"::text", "$3", c+"::bool").Replace(sql))
				sqltest.Expect(t, conn, fmt.Sprintf("EXECUTE p%d(%s, %s, %s)", i, a, b, c), want)
			}
		}
	})
}

// TestHashingKeepsRows has random joins and groups, with hash tables and without.
func TestHashingKeepsRows(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 3))
	pick := picker(random)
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
			wantSameRows(t, n, sql)
			if strings.Contains(n.Query("EXPLAIN ANALYZE "+sql), "Hash") {
				hashed++
			}
		}
		if hashed < 50 {
			t.Errorf("only %d have hash tables", hashed)
		}
	})
}

func TestChosenPlans(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startShop(t)
		for _, c := range [][2]string{
			{"SELECT * FROM sale WHERE state = 'sent' ORDER BY at DESC LIMIT 3", "of_time"},
			{"SELECT * FROM sale WHERE state = 'open' ORDER BY at DESC LIMIT 3", "of_state"},
			{"SELECT * FROM sale WHERE state = 'open' AND buyer = 3", "of_state"},
			{"SELECT * FROM sale WHERE state = 'sent' AND buyer = 3", "of_buyer"},
			{"SELECT total, count(*) FROM sale GROUP BY 1", "HashAggregate"},
			{"SELECT * FROM sale WHERE NOT (buyer <> 3 OR total < 0)", "of_buyer"},
			{"SELECT * FROM sale WHERE (buyer IS NOT NULL) = false", "of_buyer"},
			{"SELECT count(*) FROM sale a JOIN sale b ON a.total + 1 = b.total * 2 AND a.id <> b.id AND a.at < b.at", "Hash"},
			{"SELECT count(*) FROM buyer b LEFT JOIN sale s ON b.credit = s.total + 1 WHERE b.id + 0 = b.id * 1", "Hash"},
			{"SELECT * FROM buyer b, LATERAL (SELECT sum(id) FROM sale WHERE total = credit) s", "Hash"},
			{"SELECT count(*) FROM buyer b JOIN sale s ON b.credit * 2 = s.total", "Hash Join"},
			{"SELECT * FROM buyer b JOIN (SELECT buyer, total, count(*) FROM sale GROUP BY 1, 2) v ON v.buyer = b.id WHERE land = '1'", "HashAggregate"},
			{"SELECT * FROM (SELECT buyer, total, count(*) FROM sale GROUP BY 1, 2) v WHERE buyer = 3", "Index Cond"},
			{"SELECT max(at) FROM sale WHERE total > 1", "of_time"},
			{"SELECT id FROM buyer b WHERE EXISTS (SELECT FROM sale WHERE total = credit AND id + 0 > b.id)", "Hash Right Semi Join"},
			{"SELECT id FROM buyer b WHERE NOT EXISTS (SELECT FROM sale WHERE total = credit)", "Hash Right Anti Join"},
			{"SELECT count(*) FROM (SELECT max(total) FROM sale) s", "Result"},
			{"SELECT max(at) FROM sale WHERE state = 'sent'", "of_time"},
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

func sortedRows(t *testing.T, n *sqltest.Node, sql string) []string {
	conn := n.Connect()
	defer conn.Close(t.Context())
	return sortedResult(t, conn, sql)
}

func sortedResult(t *testing.T, conn *pgconn.PgConn, sql string) (rows []string) {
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

// TestManyJoinsInParentheses joins more than 64 tables.
func TestManyJoinsInParentheses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sql := "SELECT count(*) FROM sale a"
		for i := range 33 {
			sql += fmt.Sprintf(" LEFT JOIN (buyer b%d JOIN buyer c%[1]d ON c%[1]d.id = b%[1]d.id) ON b%[1]d.id = a.buyer", i)
		}
		sqltest.Expect(t, startShop(t).Connect(), sql+" WHERE a.id < 3", "2")
	})
}

// TestTimesOfOtherTypes: an index serves them, and misses no row where clocks are set.
func TestTimesOfOtherTypes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := sqltest.Start(t, 1).Nodes[0]
		n.Query(`CREATE TABLE t AS SELECT z::date d, z::timestamp s, z FROM (SELECT DISTINCT day + i * interval '150 min' z
			FROM unnest('{1999-03-28, 1999-10-31, 2011-12-30, infinity, -infinity}'::timestamptz[]) day, generate_series(-9, 14) i) a;
			CREATE INDEX ON t (d); CREATE INDEX of_s ON t (s); CREATE INDEX ON t (z)`)
		wantPlan(t, n, "DELETE FROM t WHERE s > now() - interval '2 days' AND s < now() - interval '1 day'", "of_s")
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

// TestHashedKeysCompareAsNumbers: a numeric that comes out of a hash table is not compared as its text.
func TestHashedKeysCompareAsNumbers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		conn := startShop(t).Connect()
		sqltest.Expect(t, conn, "SELECT total::int n FROM sale WHERE total <> 11 GROUP BY total ORDER BY total", "0 1 2 4 5 6 7 8 9 10")
		sqltest.Expect(t, conn, "SELECT count(*) FROM (SELECT FROM sale GROUP BY total HAVING total IN (2, 5.00) OR count(*) = 0) g", "2")
		sqltest.Expect(t, conn, "SELECT rank() OVER (ORDER BY total) FROM sale WHERE total <> 11 GROUP BY total ORDER BY total::int", "1 2 3 4 5 6 7 8 9 10")
	})
}

// TestSubqueriesWithoutHashTables: where one would be slower than a walk along an index, or would compute what fails.
func TestSubqueriesWithoutHashTables(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startShop(t)
		for _, sub := range []string{
			"(SELECT id FROM sale b WHERE b.total = a.total AND b.at < a.at ORDER BY at DESC LIMIT 1)",
			"(SELECT id FROM sale b WHERE b.total = a.total ORDER BY at DESC LIMIT 1)",
			"(SELECT max(at) FROM sale b WHERE b.total = a.total)",
			"EXISTS (SELECT FROM sale b WHERE b.total = a.total AND b.id > a.id)",
		} {
			if plan := n.Query("EXPLAIN SELECT " + sub + " FROM sale a"); strings.Contains(plan, "Hash") {
				t.Errorf("%s: %s", sub, plan)
			}
		}
		n.Query("CREATE TABLE note AS SELECT * FROM (VALUES (7, '1'), (99, 'none')) v(buyer, about)")
		sqltest.Expect(t, n.Connect(), "SELECT sum((SELECT count(*) FROM note n WHERE n.buyer = s.buyer AND about::int = s.id)) FROM sale s", "1")
	})
}
