package session_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/sqltest"
)

// TestCallsAreForAllNodes: what functions write on one node the others have.
func TestCallsAreForAllNodes(t *testing.T) {
	c := sqltest.Start(t, 3)
	c.Nodes[0].Query(`CREATE TABLE item(id serial PRIMARY KEY, name text, at float DEFAULT random());
		CREATE FUNCTION add_item(n text) RETURNS int LANGUAGE plpgsql AS $$
			DECLARE i int;
			BEGIN
				INSERT INTO item(name) VALUES (n || random()::text) RETURNING id INTO i;
				RETURN i;
			END $$;
		CREATE PROCEDURE fill(n int) LANGUAGE plpgsql AS $$
			BEGIN FOR i IN 1..n LOOP PERFORM add_item('p'); COMMIT; END LOOP; END $$`)
	for i, sql := range []string{
		"SELECT add_item('one')",
		"SELECT add_item(g::text) FROM generate_series(1, 5) g",
		"INSERT INTO item(name) SELECT add_item(name)::text FROM item",
		"CALL fill(4)",
		"BEGIN; SELECT add_item('block'); UPDATE item SET name = 'x' WHERE id = 1; SELECT count(add_item(name)) FROM item WHERE id < 3; COMMIT",
	} {
		c.Nodes[i%3].Query(sql)
	}
	want := c.Nodes[0].Query("SELECT count(*), md5(string_agg(item::text, ',' ORDER BY id)) FROM item")
	for i, n := range c.Nodes {
		if got := n.Query("SELECT count(*), md5(string_agg(item::text, ',' ORDER BY id)) FROM item"); got != want {
			t.Errorf("node %d has %s, want %s", i+1, got, want)
		}
	}
}

// TestCallsAreCanceled: a function ends soon after its statement is canceled, wherever it is called.
func TestCallsAreCanceled(t *testing.T) {
	conn := sqltest.Start(t, 1).Nodes[0].Connect()
	sqltest.Run(conn, `CREATE TABLE t(a int); INSERT INTO t VALUES (1), (2);
		CREATE FUNCTION busy(a int) RETURNS int LANGUAGE plpgsql AS $$
			BEGIN
				INSERT INTO t VALUES (a);
				BEGIN LOOP a := a + 1; a := a - 1; END LOOP; EXCEPTION WHEN OTHERS THEN NULL; END;
				RETURN a;
			END $$`)
	const limit = "SET LOCAL statement_timeout = 50; " // not for the other statements, which a busy machine may slow down
	for _, sql := range []string{limit + "SELECT busy(1)", limit + "SELECT busy(a) FROM t", "BEGIN; INSERT INTO t VALUES (3); " + limit + "SELECT busy(a) FROM t"} {
		ctx, done := context.WithTimeout(t.Context(), 10*time.Second)
		_, err := conn.Exec(ctx, sql).ReadAll()
		done()
		var e *pgconn.PgError
		if !errors.As(err, &e) || e.Code != "57014" {
			t.Errorf("%s: %v", sql, err)
		}
		sqltest.Expect(t, conn, "ROLLBACK; SELECT count(*) FROM t", "2")
	}
}
