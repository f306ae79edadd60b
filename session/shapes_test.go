package session_test

import (
	"encoding/json"
	"os"
	"regexp"
	"strings"
	"testing"

	"polyreme/internal/sqltest"
)

// shapePlans has for each line of the benchmark's shapes what its plan must have.
var shapePlans = []string{
	`^Limit[^>]*->  Index Only Scan using purchase_status_at`,
	`^Limit[^>]*->  Index Only Scan Backward using purchase_status_at`,
	`^Limit[^>]*->  Index Only Scan Backward using purchase_status_at`,
	`^Limit[^>]*->  Index Only Scan using purchase_status_at`,
	`purchase_meta_idx`,
	`purchase_tags_idx`,
	`purchase_pkey`,
	`purchase_expr_idx`,
	`purchase_expr_idx`,
	`article_org_idx`,
	`Seq Scan on article`,
	`Seq Scan on article`,
	`article`,
	`Anti Join`,
	`Anti Join`,
	`Memoize`,
	`Hash Join`,
	`Index Cond: \(\(org = ANY .*item = ANY`,
	`purchase_status_at_idx[^>]*Index Cond: \(at =`,
	`Semi Join`,
	`purchase_meta_idx`,
	`purchase_meta_idx`,
	`purchase_address_idx`,
	`Order By: \(place`,
	`Order By: \(buyer`,
}

func benchmarkText(t *testing.T, name string) string {
	text, err := os.ReadFile("../integration/bench/testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(string(text))
}

// Each shape gets its plan, and the rows that it has without indexes.
func TestShapes(t *testing.T) {
	n := sqltest.Start(t, 1).Nodes[0]
	conn, plain := n.Connect(), n.Connect()
	must(t, conn, strings.ReplaceAll(benchmarkText(t, "shop.sql"), ":rows", "12000"))
	must(t, conn, "ANALYZE")
	must(t, plain, "SET enable_indexscan = off; SET enable_bitmapscan = off; SET enable_memoize = off")
	for i, sql := range strings.Split(benchmarkText(t, "shapes.sql"), "\n")[1:] {
		if plan := sqltest.Run(conn, "EXPLAIN (ANALYZE, TIMING OFF) "+sql); !regexp.MustCompile(shapePlans[i]).MatchString(plan) {
			t.Errorf("%s has no %s:\n%s", sql, shapePlans[i], plan)
		}
		sqltest.Expect(t, conn, sql, sqltest.Run(plain, sql))
	}

	const articles = 120 // Each has five pages.
	for _, sql := range []string{"SELECT count(*) FROM article WHERE body IS NOT NULL", "SELECT * FROM article ORDER BY org + id LIMIT 2"} {
		var plan []struct {
			Plan struct {
				Hit  int `json:"Shared Hit Blocks"`
				Read int `json:"Shared Read Blocks"`
			}
		}
		if err := json.Unmarshal([]byte(sqltest.Run(conn, "EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) "+sql)), &plan); err != nil {
			t.Fatal(err)
		} else if pages := plan[0].Plan.Hit + plan[0].Plan.Read; pages == 0 || pages > articles+20 {
			t.Errorf("%s reads %d pages", sql, pages)
		}
	}
}
