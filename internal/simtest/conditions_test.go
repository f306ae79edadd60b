package simtest

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"polyreme/internal/sqltest"
)

// A block loses its locks while its node is cut off, and another client commits what these locks had ruled out. That client has no locks
// any more when the node is back, so only the conditions of the block's entry can refuse it.
func TestLostLocksMeetEachCondition(t *testing.T) {
	const tables = `CREATE TABLE p (id int PRIMARY KEY, n int UNIQUE, word text, place int UNIQUE DEFERRABLE, span int4range, EXCLUDE USING gist (span WITH &&));
		CREATE UNIQUE INDEX ON p (lower(word)); CREATE TABLE q (id numeric PRIMARY KEY); CREATE TABLE c (p int REFERENCES p, q int REFERENCES q);
		CREATE DOMAIN amount int; CREATE TABLE r (n amount) PARTITION BY LIST (n); CREATE TABLE rest PARTITION OF r DEFAULT;
		CREATE TABLE done (); INSERT INTO p VALUES (1), (2); INSERT INTO q VALUES (1)`
	cases := []struct{ condition, block, rival string }{
		{"hash", "UPDATE p SET n = 1 WHERE id = 1", "UPDATE p SET n = 2 WHERE id = 1"},
		{"row", "UPDATE p SET n = 1 WHERE id = 1", "DELETE FROM p WHERE id = 1"},
		{"locked_row", "SELECT FROM p WHERE id = 1 FOR SHARE", "UPDATE p SET n = 2 WHERE id = 1"},
		{"rowid", "INSERT INTO p VALUES (3)", "INSERT INTO p VALUES (3)"},
		{"unique_key", "INSERT INTO p VALUES (3, 7)", "INSERT INTO p VALUES (4, 7)"},
		{"computed_key", "UPDATE p SET word = 'a' WHERE id = 1", "UPDATE p SET word = 'A' WHERE id = 2"},
		{"deferrable_key", "UPDATE p SET place = 1 WHERE id = 1", "UPDATE p SET place = 1 WHERE id = 2"},
		{"exclusion", "UPDATE p SET span = '[1,5)' WHERE id = 1", "UPDATE p SET span = '[4,9)' WHERE id = 2"},
		{"parent", "INSERT INTO c VALUES (1)", "DELETE FROM p WHERE id = 1"},
		{"child", "DELETE FROM p WHERE id = 1", "INSERT INTO c VALUES (1)"},
		{"range_of_parent", "INSERT INTO c VALUES (NULL, 1)", "DELETE FROM q"},
		{"range_of_child", "DELETE FROM q", "INSERT INTO c VALUES (NULL, 1)"},
		{"version", "INSERT INTO p VALUES (3, -1)", "ALTER TABLE p ADD CHECK (n > 0)"},
		{"new_not_null", "INSERT INTO r VALUES (NULL)", "ALTER TABLE r ALTER n SET NOT NULL"},
		{"new_domain_check", "INSERT INTO r VALUES (0)", "ALTER DOMAIN amount ADD CHECK (VALUE > 0)"},
		{"new_domain_not_null", "INSERT INTO r VALUES (NULL)", "ALTER DOMAIN amount SET NOT NULL"},
		{"new_partition", "INSERT INTO r VALUES (0)", "CREATE TABLE zero PARTITION OF r FOR VALUES IN (0)"},
		{"new_index", "INSERT INTO r VALUES (1), (-1)", "CREATE UNIQUE INDEX ON rest (abs(n))"},
		{"new_exclusion", "INSERT INTO r VALUES (1), (1)", "ALTER TABLE rest ADD EXCLUDE (n WITH =)"},
		{"new_parent", "INSERT INTO r VALUES (9)", "ALTER TABLE rest ADD FOREIGN KEY (n) REFERENCES q"},
		{"new_child", "DELETE FROM q", "INSERT INTO r VALUES (1); ALTER TABLE rest ADD FOREIGN KEY (n) REFERENCES q"},
		{"validation", "ALTER TABLE p ADD CONSTRAINT k CHECK (n > 0) NOT VALID; ALTER TABLE p VALIDATE CONSTRAINT k", "INSERT INTO p VALUES (3, -1)"},
		{"unchanged_table", "ALTER TABLE p ADD CHECK (n > 0)", "INSERT INTO p VALUES (3, -1)"},
	}
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) { makeTemplate(t, dir) })
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, dir, nodes)
		defer c.close()
		for _, early := range []bool{false, true} { // An early COMMIT makes its entry without knowing of the rival.
			c.repair()
			var blocks, rivals []*session
			for _, k := range cases {
				block, rival, schema := c.session(c.members[0]), c.session(c.members[1]), fmt.Sprint(k.condition, "_", early)
				rival.must("CREATE SCHEMA " + schema + "; SET search_path = " + schema + "; " + tables)
				block.must("SET polyreme.commit_timeout = '5min'; SET search_path = " + schema)
				blocks, rivals = append(blocks, block), append(rivals, rival)
			}
			for i, k := range cases {
				blocks[i].must("BEGIN; INSERT INTO done DEFAULT VALUES; " + k.block)
			}
			var commits sync.WaitGroup
			commitAll := func() {
				for i, k := range cases {
					commits.Go(func() {
						if _, err := blocks[i].Exec(t.Context(), "COMMIT").ReadAll(); err == nil || errorCode(err) != "40001" && !strings.HasPrefix(errorCode(err), "23") {
							t.Errorf("%s, early %t: COMMIT gives %v", k.condition, early, err)
						}
					})
				}
			}
			if c.isolate(c.members[0]); early {
				commitAll()
			}
			time.Sleep(lockLossTime)
			for i, k := range cases {
				rivals[i].must(k.rival)
			}
			c.net.Heal()
			if time.Sleep(lockLossTime); !early {
				commitAll()
			}
			commits.Wait()
			for _, rival := range rivals {
				sqltest.Expect(t, rival.PgConn, "SELECT count(*) FROM done", "0")
			}
		}
	})
}
