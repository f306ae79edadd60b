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

const (
	// stamped gives the writes of sale a trigger.
	stamped = `CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN coalesce(new, old); END';
		CREATE TRIGGER stamp BEFORE INSERT OR UPDATE OR DELETE ON sale FOR EACH ROW EXECUTE FUNCTION stamp()`
	allSales = "SELECT md5(string_agg(s::text, '' ORDER BY id)) FROM sale s"
)

// randomWrite changes few rows of sale, or many. A row that several match gets the same value from each.
func randomWrite(random *rand.Rand) string {
	pick := picker(random)
	few := pick("s.id < 60;s.id % 50 = 0;state = 'open';state = 'sent' AND buyer = 3;(NULL::int IS NULL OR s.id = 0) AND (7 IS NULL OR buyer = 7)")
	others := pick("buyer b;(SELECT DISTINCT * FROM buyer) b;w b;buyer b JOIN buyer c ON c.id + 0 = b.id * 1;buyer c, buyer b;" +
		"(SELECT buyer id, min(total) credit FROM sale GROUP BY 1) b;buyer c RIGHT JOIN buyer b ON c.id = b.id + 1")
	joined := pick("b.id = buyer;b.id + 1 = buyer * 2;b.id + 1 = buyer * 2 AND b.id < s.id;b.id + 0 = buyer + 0 AND b.id <> s.id AND b.credit > 2") + " AND " + few
	asked := few + " AND " + pick("true;EXISTS (SELECT FROM sale x WHERE x.id = s.id + 1 AND x.state = 'sent');s.id IN (SELECT id FROM sale WHERE buyer = 7);"+
		"s.id IN (SELECT id FROM sale WHERE state = 'sent' ORDER BY at DESC LIMIT 100 "+pick(";FOR UPDATE;FOR UPDATE SKIP LOCKED")+");"+
		"EXISTS (SELECT FROM sale x WHERE x.total + 0 = s.total + 0 AND x.id < s.id);total > (SELECT min(credit) + max(id) / 20 FROM w)")
	set := pick("total = -1;total = total + 1, buyer = 2;total = (SELECT count(*) FROM sale x WHERE x.total = s.total)")
	rows := pick("FROM sale s WHERE " + asked + ";FROM sale s, " + others + " WHERE " + joined)
	return "WITH w AS (TABLE buyer)" + []string{
		" UPDATE sale s SET " + set + " WHERE " + asked + pick(";; RETURNING s.*"),
		" UPDATE sale s SET " + set + " FROM " + others + " WHERE " + joined + pick(";; RETURNING s.id, b.id"),
		" DELETE FROM sale s WHERE " + asked + pick(";; RETURNING s.*"),
		" DELETE FROM sale s USING " + others + " WHERE " + joined + pick(";; RETURNING s.id, b.id"),
		" INSERT INTO sale (id, buyer, total) SELECT -min(s.id), count(*), sum(total) " + rows + " GROUP BY total" + pick(";; ON CONFLICT DO NOTHING; RETURNING *"),
		", d AS (DELETE FROM sale s USING " + others + " WHERE " + joined + " RETURNING s.*) INSERT INTO sale (id, total) SELECT -id, total FROM d",
		", c AS (SELECT s.id FROM sale s WHERE " + asked + " ORDER BY at LIMIT 9 " + pick(";FOR UPDATE") + "), u AS (UPDATE sale s SET " + set + " FROM c WHERE c.id + 0 = s.id + 0 RETURNING s.id)" +
			" SELECT * FROM u" + pick("; JOIN c USING (id); LEFT JOIN w USING (id)"),
		" MERGE INTO sale t USING (SELECT min(s.id) * 2 id, row_number() OVER (ORDER BY total) r " + rows + " GROUP BY total) m ON m.id = t.id" +
			" WHEN MATCHED AND r <= 2 THEN DELETE WHEN MATCHED THEN UPDATE SET total = r WHEN NOT MATCHED THEN INSERT (id, total) VALUES (m.id, r)",
	}[random.IntN(8)]
}

// TestWaysKeepWrites has random writes do what they do by another plan, wherever they run.
func TestWaysKeepWrites(t *testing.T) {
	for name, before := range map[string]string{"plain": "SELECT", "with a trigger": stamped} {
		t.Run(name, func(t *testing.T) {
			random := rand.New(rand.NewPCG(4, uint64(len(name))))
			synctest.Test(t, func(t *testing.T) {
				nodes, differ := sqltest.Start(t, 2).Nodes, 0
				n := nodes[0]
				n.Query(shop + "; CREATE TABLE was AS TABLE sale")
				n.Query("ANALYZE")
				n.Query(before)
				for range 60 {
					sql, begin := randomWrite(random), picker(random)(";BEGIN;BEGIN ISOLATION LEVEL REPEATABLE READ;BEGIN ISOLATION LEVEL SERIALIZABLE")
					plain, conn := n.Connect(), n.Connect()
					sqltest.Run(plain, withoutHashing+"BEGIN")
					sqltest.Run(conn, begin)
					if explain := "EXPLAIN (COSTS off) " + sql; sqltest.Run(conn, explain) != sqltest.Run(plain, explain) {
						differ++
					}
					want, wantAll := sortedResult(t, plain, sql), sqltest.Run(plain, allSales)
					sqltest.Run(plain, "ROLLBACK")
					got := sortedResult(t, conn, sql)
					sqltest.Expect(t, conn, "COMMIT", "")
					if !slices.Equal(got, want) || n.Query(allSales) != wantAll || nodes[1].Query(allSales) != wantAll {
						t.Fatalf("%s; %s\n got %.300s\nwant %.300s", begin, sql, fmt.Sprint(got), fmt.Sprint(want))
					}
					sqltest.Expect(t, conn, "DELETE FROM sale WHERE id IN (SELECT id FROM (TABLE sale EXCEPT TABLE was) x); INSERT INTO sale TABLE was EXCEPT TABLE sale", "")
					plain.Close(t.Context())
					conn.Close(t.Context())
				}
				if differ < 20 {
					t.Errorf("only %d have several plans", differ)
				}
			})
		})
	}
}

// TestWritesChooseIndexes tells by the row that LIMIT 1 comes to first which index was taken: that of buyers, or that of times.
func TestWritesChooseIndexes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startShop(t)
		n.Query("CREATE FUNCTION least_buyer(n int) RETURNS int STABLE LANGUAGE plpgsql AS 'BEGIN RETURN n; END'; CREATE TABLE seen (n serial, id int)")
		conn := n.Connect()
		for _, statement := range []string{
			"%s FOR UPDATE",
			"%s FOR UPDATE SKIP LOCKED",
			"SET TRANSACTION ISOLATION LEVEL SERIALIZABLE; INSERT INTO seen VALUES (0); %s",
			"UPDATE sale SET total = 0 WHERE id = (%s) RETURNING id",
			"UPDATE sale SET total = 0 WHERE id IN (%s FOR UPDATE SKIP LOCKED) RETURNING id",
			stamped + "; DELETE FROM sale WHERE id = (%s) RETURNING id",
			"WITH d AS (DELETE FROM sale WHERE id = (%s) RETURNING id) TABLE d",
			"WITH c AS (%s FOR UPDATE SKIP LOCKED), d AS (DELETE FROM sale USING c WHERE c.id = sale.id RETURNING c.id) TABLE d",
			"WITH c AS (%s), d AS (DELETE FROM sale USING c WHERE c.id = sale.id RETURNING c.id) TABLE d",
			"INSERT INTO seen (id) %s RETURNING id",
			"INSERT INTO seen (id) VALUES ((%s)) RETURNING id",
			"MERGE INTO seen USING (%s) s ON false WHEN NOT MATCHED THEN INSERT (id) VALUES (s.id); SELECT id FROM seen",
			"SELECT id FROM (SELECT random(), * FROM (%s) a) b WHERE least_buyer(1) > 0",
			"CREATE TABLE made AS %s; TABLE made",
			"CREATE MATERIALIZED VIEW made AS %s WITH NO DATA; REFRESH MATERIALIZED VIEW made; TABLE made",
		} {
			for values, want := range map[string]string{"buyer >= 0 AND at >= '2025-11-08'": "1493", "buyer >= 35 AND at >= '2025-01-03'": "42"} {
				sqltest.Run(conn, "BEGIN")
				sqltest.Expect(t, conn, strings.Replace(statement, "%s", "SELECT id FROM sale WHERE "+values+" LIMIT 1", 1), want)
				sqltest.Run(conn, "ROLLBACK")
			}
		}
	})
}

// TestPlanIsForOneExecution: a prepared write does not keep the plan that was made for its last parameters.
func TestPlanIsForOneExecution(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		conn := startShop(t).Connect()
		const sql = "DELETE FROM sale WHERE id < 9 AND ($1::int IS NULL OR id = $1) RETURNING id"
		sqltest.Expect(t, conn, "PREPARE p AS "+sql, "")
		if _, err := conn.Prepare(t.Context(), "q", sql, nil); err != nil {
			t.Fatal(err)
		}
		for _, c := range []struct {
			id   []byte
			rows int
		}{{nil, 8}, {[]byte("3"), 1}, {nil, 8}} {
			sqltest.Run(conn, "BEGIN; SAVEPOINT s")
			got := conn.ExecPrepared(t.Context(), "q", [][]byte{c.id}, nil, nil).Read()
			sqltest.Run(conn, "ROLLBACK TO s")
			if bySQL := sortedResult(t, conn, fmt.Sprintf("EXECUTE p(nullif('%s', '')::int)", c.id)); len(got.Rows) != c.rows || len(bySQL) != c.rows {
				t.Errorf("for %q: %d rows and %d, want %d: %v", c.id, len(got.Rows), len(bySQL), c.rows, got.Err)
			}
			sqltest.Run(conn, "ROLLBACK")
		}
	})
}

// TestPlanOutlivesChanges: a block that is planned again, since others have changed its table, finds the same rows as before.
func TestPlanOutlivesChanges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startShop(t)
		conn := n.Connect()
		for i, statement := range []string{"UPDATE sale SET total = 0 WHERE id = (%s) RETURNING id", "CREATE TABLE made%d AS %s; TABLE made%d"} {
			for values, want := range map[string]string{"buyer >= 0 AND at >= '2025-11-08'": "1493", "buyer >= 35 AND at >= '2025-01-03'": "42"} {
				sqltest.Run(conn, "BEGIN")
				sqltest.Expect(t, conn, strings.NewReplacer("%s", "SELECT id FROM sale WHERE "+values+" LIMIT 1", "%d", want).Replace(statement), want)
				n.Query(fmt.Sprintf("CREATE VIEW v%d_%s AS SELECT id FROM sale", i, want))
				sqltest.Expect(t, conn, "COMMIT", "")
			}
		}
	})
}
