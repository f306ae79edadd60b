package session_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/sqltest"
)

// TestConflicts: blocks on two nodes that meet at COMMIT. The second learns of
// it in PostgreSQL's words, and its connection goes on.
func TestConflicts(t *testing.T) {
	c := sqltest.Start(t, 3)
	c.Nodes[0].Query("CREATE TABLE t (a int PRIMARY KEY, b int); INSERT INTO t VALUES (1, 100), (2, 200)")
	first, second := c.Nodes[1].Connect(), c.Nodes[2].Connect()
	for i, conn := range []*pgconn.PgConn{first, second} {
		sqltest.Expect(t, conn, fmt.Sprintf("BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT b FROM t; UPDATE t SET b = b + 1 WHERE a = %d", i+1), "")
	}
	sqltest.Expect(t, first, "COMMIT", "")
	_, err := second.Exec(t.Context(), "COMMIT").ReadAll()
	var e *pgconn.PgError
	if !errors.As(err, &e) || e.Code != "40001" || e.Message != "could not serialize access due to concurrent update" ||
		e.Detail != "The result of a statement has changed since: SELECT b FROM t" {
		t.Errorf("the second got %+v", err)
	}
	if second.TxStatus() != 'I' {
		t.Errorf("the second is in state %c", second.TxStatus())
	}
	sqltest.Expect(t, second, "SELECT 1", "1")
	for i, n := range c.Nodes {
		if got := n.Query("SELECT a, b FROM t ORDER BY a"); got != "1|101\n2|200" {
			t.Errorf("node %d has %q", i+1, got)
		}
	}
}

// TestInsertOfOneKey: the second of two blocks on two nodes that insert the same key waits
// for the first, and learns at the statement that the key is taken.
func TestInsertOfOneKey(t *testing.T) {
	c := sqltest.Start(t, 3)
	c.Nodes[0].Query("CREATE TABLE t (a int PRIMARY KEY, b int)")
	first, second := c.Nodes[1].Connect(), c.Nodes[2].Connect()
	if _, err := first.Exec(t.Context(), "BEGIN; INSERT INTO t VALUES (2, 1)").ReadAll(); err != nil {
		t.Fatal(err)
	}
	inserted := make(chan error, 1)
	go func() {
		_, err := second.Exec(t.Context(), "BEGIN; INSERT INTO t VALUES (2, 2)").ReadAll()
		inserted <- err
	}()
	if _, err := first.Exec(t.Context(), "COMMIT").ReadAll(); err != nil {
		t.Fatal(err)
	}
	var e *pgconn.PgError
	if err := <-inserted; !errors.As(err, &e) || e.Code != "23505" || e.Detail != "Key (a)=(2) already exists." ||
		e.Message != `duplicate key value violates unique constraint "t_pkey"` {
		t.Errorf("the second got %+v", err)
	}
	if second.TxStatus() != 'E' {
		t.Errorf("the second is in state %c", second.TxStatus())
	}
	if _, err := second.Exec(t.Context(), "ROLLBACK; SELECT 1").ReadAll(); err != nil {
		t.Errorf("after it: %v", err)
	}
	for i, n := range c.Nodes {
		if got := n.Query("SELECT a, b FROM t"); got != "2|1" {
			t.Errorf("node %d has %q", i+1, got)
		}
	}
}

// TestWriteSkew: two transactions read the same rows and each changes another
// one. At SERIALIZABLE the second to commit must not succeed.
func TestWriteSkew(t *testing.T) {
	c := sqltest.Start(t, 3)
	c.Nodes[0].Query("CREATE TABLE doctor(id int PRIMARY KEY, on_call boolean NOT NULL); INSERT INTO doctor VALUES (1, true), (2, true)")
	for level, want := range map[string]string{"SERIALIZABLE": "40001", "REPEATABLE READ": "", "READ COMMITTED": ""} {
		c.Nodes[0].Query("UPDATE doctor SET on_call = true")
		a, b := c.Nodes[1].Connect(), c.Nodes[2].Connect()
		for _, conn := range []*pgconn.PgConn{a, b} {
			must(t, conn, "BEGIN ISOLATION LEVEL "+level)
			must(t, conn, "SELECT count(*) FROM doctor WHERE on_call")
		}
		must(t, a, "UPDATE doctor SET on_call = false WHERE id = 1")
		must(t, b, "UPDATE doctor SET on_call = false WHERE id = 2")
		must(t, a, "COMMIT")
		_, err := b.Exec(context.Background(), "COMMIT").ReadAll()
		got := ""
		var e *pgconn.PgError
		if errors.As(err, &e) {
			got = e.Code
		}
		if got != want {
			t.Errorf("%s: the second COMMIT got %q (%v), want %q", level, got, err, want)
		}
	}
}

func must(t *testing.T, c *pgconn.PgConn, sql string) {
	t.Helper()
	if _, err := c.Exec(context.Background(), sql).ReadAll(); err != nil {
		t.Fatalf("%s: %v", sql, err)
	}
}
