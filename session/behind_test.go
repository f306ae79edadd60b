package session_test

import (
	"testing"
	"testing/synctest"

	"polyreme/internal/sqltest"
)

// A follower has not yet applied an ALTER TABLE when the leader acknowledges it. Its clients must see the messages that
// they would see on the leader: drivers prepare a statement again only if the error comes in the place of BindComplete.
func TestFollowerNoticesNewColumnsBeforeBind(t *testing.T) {
	t.Parallel()
	for name, messages := range map[string]string{
		"prepared before":  "B:,s\nE\nS",
		"write":            "B:,w\nE\nS",
		"described again":  "d:s\nS",
		"prepared after":   "P SELECT * FROM t\nB\nD\nE\nS",
		"columns the same": "B:,same\nE\nS",
	} {
		synctest.Test(t, func(t *testing.T) {
			nodes := sqltest.Start(t, 2).Nodes
			var answers [2]string
			for i, n := range nodes {
				ddl, client := nodes[0].Connect(), sqltest.Connect(t, n.Config())
				sqltest.Expect(t, ddl, "DROP TABLE IF EXISTS t; CREATE TABLE t (a int)", "")
				client.Query("SELECT FROM t")
				client.Play("P:s SELECT * FROM t\nP:w INSERT INTO t VALUES (1) RETURNING *\nP:same SELECT a FROM t\nS")
				sqltest.Expect(t, ddl, "ALTER TABLE t ADD b int", "")
				answers[i] = client.Play(messages)
			}
			if answers[1] != answers[0] {
				t.Errorf("%s: the follower answers %q, and the leader %q", name, answers[1], answers[0])
			}
		})
	}
}

// DDL that skips missing objects, or goes over all of a kind, knows what another node has just acknowledged.
func TestFollowerSurveysTheNewestSchema(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		nodes := sqltest.Start(t, 2).Nodes
		other, client := nodes[0].Connect(), nodes[1].Connect()
		for _, before := range []string{"SELECT", "BEGIN; INSERT INTO old VALUES (1)", "BEGIN; CREATE TABLE own ()"} {
			for _, k := range []struct{ others, own, check string }{
				{"CREATE TABLE t ()", "DROP TABLE IF EXISTS t", "to_regclass('t') IS NULL"},
				{"CREATE TABLE t ()", "DO 'BEGIN DROP TABLE IF EXISTS t, spare; END'", "to_regclass('t') IS NULL"},
				{"DROP TABLE spare", "CREATE TABLE IF NOT EXISTS spare ()", "to_regclass('spare') IS NOT NULL"},
				{"CREATE TABLE t ()", "GRANT SELECT ON ALL TABLES IN SCHEMA public TO public", "has_table_privilege('public', 't', 'SELECT')"},
				{"CREATE INDEX ON spare (n)", "CREATE TABLE t (LIKE spare INCLUDING ALL)", "to_regclass('t_n_idx') IS NOT NULL"},
			} {
				must(t, client, "DROP TABLE IF EXISTS t, own, old, spare; CREATE TABLE old (n int); CREATE TABLE spare (n int)")
				must(t, client, before)
				must(t, other, k.others)
				must(t, client, k.own)
				must(t, client, "COMMIT")
				if got := sqltest.Run(other, "SELECT "+k.check); got != "t" {
					t.Errorf("%s; %s: %s is %s", before, k.own, k.check, got)
				}
			}
		}
	})
}

// A write by key relies on its locks to learn how new its state must be. They do not tell of a key that was drawn, nor that a row has left its key.
func TestFollowerWritesByTheNewestKeys(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		nodes := sqltest.Start(t, 2).Nodes
		other, client := nodes[0].Connect(), nodes[1].Connect()
		must(t, client, "CREATE TABLE t (id serial PRIMARY KEY, n int); SET lock_timeout = '1s'")
		must(t, client, "BEGIN; INSERT INTO t VALUES (2, 2); COMMIT")
		must(t, other, "INSERT INTO t (n) VALUES (1)")
		sqltest.Expect(t, client, "BEGIN; INSERT INTO t VALUES (1, 0)", "ERROR 23505")
		must(t, client, "ROLLBACK; TABLE t")
		must(t, other, "UPDATE t SET id = 9 WHERE id = 1; UPDATE t SET id = 1 WHERE id = 2")
		must(t, other, "BEGIN; DELETE FROM t WHERE id = 9")
		sqltest.Expect(t, client, "BEGIN; UPDATE t SET n = n + 1 WHERE id = 1 RETURNING n", "3")
	})
}
