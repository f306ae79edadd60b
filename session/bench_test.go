package session_test

import (
	"fmt"
	"strings"
	"testing"

	"polyreme/internal/sqltest"
)

// BenchmarkStatements is what the usual ones cost on a node without raft: protocol, session,
// transaction and SQLite.
func BenchmarkStatements(b *testing.B) {
	node := sqltest.StartWith(b, 1, sqltest.Options{Unchecked: true}).Nodes[0]
	conn, others := node.Connect(), node.Connect()
	exec := func(b *testing.B, sql string) {
		b.Helper()
		if _, err := conn.Exec(b.Context(), sql).ReadAll(); err != nil {
			b.Fatal(err)
		}
	}
	exec(b, "CREATE TABLE t(id int PRIMARY KEY, n int); CREATE TABLE log(id serial PRIMARY KEY, n int); INSERT INTO t SELECT i, 0 FROM generate_series(1, 1001) i")
	exec(b, "CREATE FUNCTION plus(a int) RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN a + 1; END'")
	exec(b, "CREATE FUNCTION found(a int) RETURNS int LANGUAGE plpgsql AS 'DECLARE r int; BEGIN SELECT n INTO r FROM t WHERE id = a; RETURN r; END'")
	exec(b, "CREATE FUNCTION logged(a int) RETURNS int LANGUAGE plpgsql AS 'BEGIN INSERT INTO log(n) VALUES (a); RETURN a; END'")
	for _, s := range []struct{ name, sql string }{
		{"select one", "SELECT $1::int"},
		{"call", "SELECT plus($1)"},
		{"call that selects", "SELECT found($1)"},
		{"call that inserts", "SELECT logged($1)"},
		{"1000 calls", "SELECT sum(plus(id)) FROM t WHERE $1 > 0"},
		{"select", "SELECT n FROM t WHERE id = $1"},
		{"insert", "INSERT INTO log(n) VALUES ($1)"},
		{"update", "UPDATE t SET n = n + 1 WHERE id = $1"},
	} {
		b.Run(s.name, func(b *testing.B) {
			if _, err := conn.Prepare(b.Context(), s.name, s.sql, nil); err != nil {
				b.Fatal(err)
			}
			for i := 0; b.Loop(); i++ {
				if r := conn.ExecPrepared(b.Context(), s.name, [][]byte{fmt.Append(nil, i%1000+1)}, nil, nil).Read(); r.Err != nil {
					b.Fatal(r.Err)
				}
			}
			exec(b, "DEALLOCATE ALL")
		})
	}
	for _, s := range []struct{ name, sql string }{
		{"select without parameters", "SELECT n FROM t WHERE id = %d"},
		{"insert without parameters", "INSERT INTO log(n) VALUES (%d)"},
		{"planned select", "SELECT DISTINCT n FROM t WHERE id = %d"}, // a text whose constants stay
	} {
		b.Run(s.name, func(b *testing.B) {
			for i := 0; b.Loop(); i++ {
				exec(b, fmt.Sprintf(s.sql, i%1000+1))
			}
		})
	}
	b.Run("block of ten inserts", func(b *testing.B) {
		for i := 0; b.Loop(); i++ {
			exec(b, "BEGIN")
			for range 10 {
				exec(b, fmt.Sprintf("INSERT INTO log(n) VALUES (%d)", i))
			}
			exec(b, "COMMIT")
		}
	})
	for _, s := range []struct{ name, begin string }{
		{"pgbench", "BEGIN"},
		{"pgbench at REPEATABLE READ", "BEGIN ISOLATION LEVEL REPEATABLE READ"},
		{"pgbench at REPEATABLE READ beside others", "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1; others"},
	} {
		b.Run(s.name, func(b *testing.B) {
			for i := 0; b.Loop(); i++ {
				for sql := range strings.SplitSeq(s.begin+"; UPDATE t SET n = n + 1 WHERE id = %d; SELECT n FROM t WHERE id = %d; UPDATE t SET n = n + 2 WHERE id = 7; INSERT INTO log(n) VALUES (%d); COMMIT", "; ") {
					switch {
					case sql == "others":
						if _, err := others.Exec(b.Context(), "UPDATE t SET n = 0 WHERE id = 1001").ReadAll(); err != nil {
							b.Fatal(err)
						}
						continue
					case strings.Contains(sql, "%"):
						sql = fmt.Sprintf(sql, i%1000+1)
					}
					exec(b, sql)
				}
			}
		})
	}
}
