package session_test

import (
	"testing"
	"testing/synctest"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/sqltest"
)

func TestLoginTrigger(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := sqltest.Start(t, 2)
		a := c.Nodes[0].Connect()
		sqltest.Expect(t, a, sqltest.RaiseLevel, "")
		sqltest.Expect(t, a, `CREATE USER ann; CREATE USER bob; CREATE TABLE logins (who text CHECK (who = 'ann'));
			CREATE FUNCTION note() RETURNS event_trigger LANGUAGE plpgsql SECURITY DEFINER AS 'BEGIN INSERT INTO logins VALUES (session_user); END';
			CREATE EVENT TRIGGER note ON login EXECUTE FUNCTION note()`, "")
		mustLogin(t, c.Nodes[1], "ann", "postgres")
		refusedLogin(t, c.Nodes[1], "bob", "postgres", "23514")
		sqltest.Expect(t, a, "SELECT string_agg(who, ' ') FROM logins", "ann")
		for user, gets := range map[string]bool{"postgres": true, "bob": false} {
			config := c.Nodes[1].Config()
			config.User, config.RuntimeParams["options"] = user, "-c event_triggers=off"
			conn, err := pgconn.ConnectConfig(t.Context(), config)
			if err == nil {
				conn.Conn().Close()
			}
			if gets != (err == nil) {
				t.Errorf("%s without event triggers: %v", user, err)
			}
		}
	})
}

func TestPipelineIsABlock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := sqltest.Start(t, 1).Nodes[0].Connect()
		pipeline := func(statements ...string) error {
			var b pgconn.Batch
			for _, sql := range statements {
				b.ExecParams(sql, nil, nil, nil, nil)
			}
			_, err := a.ExecBatch(t.Context(), &b).ReadAll()
			return err
		}
		sqltest.Expect(t, a, "CREATE TABLE t (n int)", "")
		if pipeline("SELECT 1", "LOCK t") == nil {
			t.Error("LOCK works in a pipeline at level 15")
		}
		sqltest.Expect(t, a, sqltest.RaiseLevel, "")
		if err := pipeline("SELECT 1", "LOCK t"); err != nil {
			t.Error(err)
		}
		if pipeline("LOCK t") == nil {
			t.Error("LOCK works as the first statement")
		}
	})
}

// TestStatisticsReachOtherNodes: what one node gathers or restores, the planner of another uses.
func TestStatisticsReachOtherNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := sqltest.Start(t, 2)
		a, b := c.Nodes[0].Connect(), c.Nodes[1].Connect()
		sqltest.Expect(t, a, `CREATE TABLE t (a int, b int); INSERT INTO t SELECT g % 10, g % 10 FROM generate_series(1, 1000) g; CREATE TABLE u (n int);
			CREATE FUNCTION expected(q text) RETURNS text LANGUAGE plpgsql AS $$DECLARE line text; BEGIN EXECUTE 'EXPLAIN ' || q INTO line; RETURN substring(line FROM 'rows=(\d+)'); END$$`, "")
		const both = "SELECT expected('SELECT * FROM t WHERE a = 1 AND b = 1')"
		for _, step := range []struct{ sql, query, want string }{
			{"ANALYZE t", both, "10"},
			{"CREATE STATISTICS s ON a, b, (a + b) FROM t", both, "10"},
			{"ANALYZE t", both, "100"},
			{"", "SELECT expected('SELECT * FROM t WHERE a + b = 2')", "100"},
			{"", "SELECT expected('SELECT a, b FROM t GROUP BY a, b')", "10"},
			{"DROP STATISTICS s", both, "10"},
			{"", "SELECT count(*) FROM pg_statistic_ext_data", "0"},
			{
				`DO $$BEGIN PERFORM pg_restore_relation_stats('schemaname', 'public', 'relname', 'u', 'reltuples', 5000::real, 'relpages', 50),
				pg_restore_attribute_stats('schemaname', 'public', 'relname', 'u', 'attname', 'n', 'inherited', false, 'null_frac', 0.5::real); END$$`,
				"SELECT expected('SELECT * FROM u WHERE n IS NULL')", "2500",
			},
		} {
			if step.sql != "" {
				sqltest.Expect(t, a, step.sql, "")
			}
			sqltest.Expect(t, b, step.query, step.want)
		}
	})
}
