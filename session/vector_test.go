package session_test

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/embeddings"
	"polyreme/internal/sqltest"
)

// loadVectors makes the table items, whose tenants have 2 % of the rows each. indexes are created while it is empty.
func loadVectors(t *testing.T, c *pgconn.PgConn, source *embeddings.Source, dims, rows int, indexes string) {
	t.Helper()
	sqltest.Expect(t, c, fmt.Sprintf("CREATE EXTENSION vector; CREATE TABLE items (id int PRIMARY KEY, tenant int, v vector(%d)); %s", dims, indexes), "")
	var text strings.Builder
	for id := range rows {
		fmt.Fprintf(&text, "%d\t%d\t%s\n", id, id%50, embeddings.Text(source.Next()))
	}
	if got := sqltest.Copy(c, "COPY items FROM STDIN", text.String()); got != fmt.Sprint("COPY ", rows) {
		t.Fatal(got)
	}
	sqltest.Expect(t, c, "ANALYZE items", "")
}

// byIndex runs a query that has to be an ordered scan of an index.
func byIndex(t *testing.T, c *pgconn.PgConn, query string) string {
	t.Helper()
	if plan := sqltest.Run(c, "EXPLAIN "+query); !strings.Contains(plan, "Order By:") {
		t.Fatalf("%.100s is planned as %.500s", query, plan)
	}
	return sqltest.Run(c, query)
}

// exactly runs a query without indexes.
func exactly(c *pgconn.PgConn, query string) string {
	defer sqltest.Run(c, "RESET enable_indexscan")
	return sqltest.Run(c, "SET enable_indexscan = off; "+query)
}

// TestVectorRecall: the planner chooses the index by its cost, that finds 95 % of the ten nearest rows, and it reads a small part
// of the table for them.
func TestVectorRecall(t *testing.T) {
	const dims, rows, queries = 96, 4000, 20
	orders := map[string]string{
		"v vector_l2_ops": "v <-> %s", "v vector_cosine_ops": "v <=> %s", "v vector_ip_ops": "v <#> %s", "v vector_l1_ops": "v <+> %s",
		"(v::halfvec(96)) halfvec_cosine_ops": "v::halfvec(96) <=> %s",
	}
	measured := regexp.MustCompile(`Rows Removed by Filter: (\d+)`)
	for name, clusters := range map[string]int{"clustered": 20, "unclustered": 0} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				c, source, indexes := sqltest.Start(t, 1).Nodes[0].Connect(), embeddings.New(1, dims, clusters), ""
				for key := range orders {
					indexes += "CREATE INDEX ON items USING hnsw (" + key + ");"
				}
				loadVectors(t, c, source, dims, rows, indexes)
				var values []string
				for range queries {
					values = append(values, "'"+embeddings.Text(source.Next())+"'")
				}
				for key, order := range orders {
					found, removed := 0, 0
					for _, value := range values {
						// The filter tells how many rows were read: it removes half of them.
						query := "SELECT id FROM items WHERE tenant < 25 ORDER BY " + fmt.Sprintf(order, value) + " LIMIT 10"
						want := strings.Fields(exactly(c, query))
						found += len(slices.DeleteFunc(strings.Fields(byIndex(t, c, query)), func(id string) bool { return !slices.Contains(want, id) }))
						if count := measured.FindStringSubmatch(sqltest.Run(c, "EXPLAIN ANALYZE "+query)); count != nil {
							n, _ := strconv.Atoi(count[1])
							removed += n
						}
					}
					recall, share := float64(found)/(10*queries), float64(2*removed)/(rows*queries)
					if t.Logf("%s: recall %.3f, share of the rows %.3f", key, recall, share); recall < 0.95 || share > 0.1 || share == 0 {
						t.Errorf("%s has a recall of %.3f, and reads %.3f of the rows", key, recall, share)
					}
				}
			})
		})
	}
}

// TestVectorFiltersLoseNoRows: the scan goes on beyond its first candidates, to the rows without a distance.
func TestVectorFiltersLoseNoRows(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := sqltest.Start(t, 1).Nodes[0].Connect()
		loadVectors(t, c, embeddings.New(2, 4, 0), 4, 9000, "CREATE INDEX ON items USING ivfflat (v vector_cosine_ops)")
		sqltest.Expect(t, c, `INSERT INTO items VALUES (-1, 77, NULL), (-2, 77, '[0,0,0,0]'), (-3, 77, '[-1,-1,-1,-1]'), (-4, 77, '[1,1,1,0]');
			CREATE TABLE wanted (id int PRIMARY KEY); INSERT INTO wanted SELECT id FROM items WHERE id % 1000 = 3;
			SET work_mem = '64kB'; SET enable_seqscan = off; SET enable_sort = off; SET ivfflat.probes = 100`, "")
		const order = " ORDER BY v <=> '[1,1,1,1]' LIMIT "
		if got := byIndex(t, c, "SELECT id FROM items WHERE tenant = 77"+order+"10"); got != "-4 -3 -2 -1" {
			t.Errorf("the rows of a small tenant are %s", got)
		}
		for _, query := range []string{
			"SELECT id FROM items WHERE tenant = 7" + order + "10",
			"SELECT count(DISTINCT id) FROM (SELECT id FROM items" + order + "20000) every",
			"SELECT items.id FROM items JOIN wanted ON wanted.id = items.id + 0" + order + "10",
		} {
			if got, want := byIndex(t, c, query), exactly(c, "RESET enable_seqscan; RESET enable_sort; "+query); got != want {
				t.Errorf("%s: %s, want %s", query, got, want)
			}
			sqltest.Run(c, "SET enable_seqscan = off; SET enable_sort = off")
		}
	})
}

// TestVectorOrderIsStrict: however many rows are taken, none comes after one that is further away. Under a join that needs strict_order.
func TestVectorOrderIsStrict(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, source := sqltest.Start(t, 1).Nodes[0].Connect(), embeddings.New(5, 200, 0)
		loadVectors(t, c, source, 200, 1500, "CREATE INDEX ON items USING hnsw (v vector_l2_ops)")
		sqltest.Expect(t, c, `CREATE TABLE wanted (id int PRIMARY KEY); INSERT INTO wanted SELECT id FROM items WHERE id % 2 = 0;
			SET enable_seqscan = off; SET enable_sort = off; SET hnsw.iterative_scan = strict_order`, "")
		for range 5 {
			distances := "SELECT v <-> '" + embeddings.Text(source.Next()) + "' FROM items "
			for _, rest := range []string{"ORDER BY 1 LIMIT 300", "ORDER BY 1 LIMIT NULL", "JOIN wanted ON wanted.id = items.id + 0 ORDER BY 1 LIMIT 300"} {
				byIndex(t, c, distances+rest)
				sqltest.Expect(t, c, "SELECT count(*) FROM (SELECT d < lag(d) OVER () AS late FROM ("+distances+rest+") n(d)) l WHERE late", "0")
			}
		}
	})
}

// TestVectorPlans: a selective filter takes its own index, and a query that cannot do with an approximate order gets an exact one.
func TestVectorPlans(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := sqltest.Start(t, 1).Nodes[0].Connect()
		loadVectors(t, c, embeddings.New(3, 2, 0), 2, 3000, "CREATE INDEX ON items USING hnsw (v vector_l2_ops); CREATE INDEX ON items (tenant)")
		for query, ordered := range map[string]bool{
			"SELECT id FROM items ORDER BY v <-> '[1,1]' LIMIT 5":                                         true,
			"SELECT id, rank() OVER (ORDER BY v <-> '[1,1]') FROM items ORDER BY v <-> '[1,1]' LIMIT 5":   true,
			"SELECT id FROM items ORDER BY v <-> (SELECT v FROM items WHERE id = 1) LIMIT 5":              true,
			"SELECT * FROM (SELECT id, v <-> '[1,1]' AS d FROM items) i WHERE id <> 1 ORDER BY d LIMIT 5": true,
			"SELECT id FROM items WHERE tenant = 1 ORDER BY v <-> '[1,1]' LIMIT 5":                        false,
			"SELECT id FROM items ORDER BY v <-> '[1,1]'":                                                 false,
			"SELECT id FROM items ORDER BY v <-> '[1,1]' DESC LIMIT 5":                                    false,
			"SELECT id FROM items ORDER BY v <-> '[1,1]' NULLS FIRST LIMIT 5":                             false,
			"SELECT id FROM items ORDER BY v <=> '[1,1]' LIMIT 5":                                         false,
			"SELECT id FROM items ORDER BY v <-> v LIMIT 5":                                               false,
			"SELECT id FROM items ORDER BY l2_distance(v, '[1,1]') LIMIT 5":                               false,
			"SELECT id FROM items ORDER BY v <-> ARRAY[random(), 1]::vector LIMIT 5":                      false,
		} {
			if plan := sqltest.Run(c, "EXPLAIN "+query); strings.Contains(plan, "Order By:") != ordered || strings.HasPrefix(plan, "ERROR") {
				t.Errorf("%s is planned as %s", query, plan)
			}
		}
	})
}

// TestVectorWritersDoNotMeet: transactions change the same block of an index at once, and none waits or fails. On simulated time
// a wait would end the test as a deadlock.
func TestVectorWritersDoNotMeet(t *testing.T) {
	for _, level := range []string{"READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"} {
		synctest.Test(t, func(t *testing.T) {
			nodes := sqltest.Start(t, 3).Nodes
			a, b := nodes[0].Connect(), nodes[1].Connect()
			sqltest.Expect(t, a, `CREATE EXTENSION vector; CREATE TABLE items (id int PRIMARY KEY, v vector(1));
				CREATE INDEX ON items USING hnsw (v vector_l2_ops); INSERT INTO items VALUES (1, '[1]'), (2, '[2]')`, "")
			sqltest.Expect(t, a, "BEGIN ISOLATION LEVEL "+level+"; INSERT INTO items VALUES (3, '[3]'); DELETE FROM items WHERE id = 1", "")
			sqltest.Expect(t, b, "BEGIN ISOLATION LEVEL "+level+"; INSERT INTO items VALUES (4, '[4]'); UPDATE items SET v = '[9]' WHERE id = 2", "")
			sqltest.Expect(t, nodes[2].Connect(), "INSERT INTO items VALUES (5, '[5]')", "")
			sqltest.Expect(t, b, "COMMIT", "")
			sqltest.Expect(t, a, "INSERT INTO items VALUES (6, '[6]'); COMMIT", "")
			for _, n := range nodes {
				c := n.Connect()
				sqltest.Run(c, "SET enable_seqscan = off")
				if got := byIndex(t, c, "SELECT id FROM items ORDER BY v <-> '[0]' LIMIT 10"); got != "3 4 5 6 2" {
					t.Errorf("at %s, node %s has %s", level, n.Name, got)
				}
			}
		})
	}
}

// TestVectorIndexFollowsItsTable: an index has every row once on each node, while it is being filled and after the changes that
// a large transaction sends ahead.
func TestVectorIndexFollowsItsTable(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		nodes := sqltest.Start(t, 2).Nodes
		writer, reader := nodes[0].Connect(), nodes[1].Connect()
		loadVectors(t, writer, embeddings.New(4, 700, 3), 700, 900, "")
		sqltest.Run(writer, littleMemory)
		query := "SELECT id FROM items ORDER BY v <-> array_fill(1, '{700}')::vector, id LIMIT 5000"
		check := func(c *pgconn.PgConn, after string) {
			t.Helper()
			want := exactly(c, query)
			sqltest.Run(c, "SET enable_seqscan = off")
			if got := byIndex(t, c, query); got != want {
				t.Fatalf("after %s: %.200s, want %.200s", after, got, want)
			}
			sqltest.Run(c, "RESET enable_seqscan")
		}
		for _, sql := range []string{
			"BEGIN; CREATE INDEX ON items USING hnsw (v vector_l2_ops)",
			"DELETE FROM items WHERE id IN (3, 800); UPDATE items SET id = 1000 - id WHERE id = 5; UPDATE items SET id = -id WHERE id = 700",
		} {
			sqltest.Expect(t, writer, sql, "")
			check(writer, sql)
		}
		for _, sql := range []string{
			"COMMIT",
			"REINDEX TABLE items",
			"UPDATE items SET v = v + v WHERE id % 6 = 0",
			"INSERT INTO items SELECT id + 2000, tenant, v * v FROM items WHERE id % 5 = 0",
			"UPDATE items SET v = l2_normalize(v) * v, id = id + 10000",
			"DELETE FROM items WHERE id % 3 = 0",
			"ALTER TABLE items DROP CONSTRAINT items_pkey",
			"VACUUM FULL items",
		} {
			sqltest.Expect(t, writer, sql, "")
			check(reader, sql)
		}
	})
}
