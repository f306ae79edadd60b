package session_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"polyreme/internal/sqltest"
)

// A block that has locked the newest version of a parent also finds the children that came with that version.
func TestLockedRowsMeetTheirChildren(t *testing.T) {
	c := sqltest.Start(t, 2)
	block, other := c.Nodes[1].Connect(), c.Nodes[0].Connect()
	sqltest.Expect(t, other, `CREATE TABLE ballast (n int); CREATE TABLE parent (id int PRIMARY KEY, code text UNIQUE, n int);
		CREATE TABLE child (id int REFERENCES parent ON UPDATE CASCADE ON DELETE CASCADE, code text REFERENCES parent (code) ON UPDATE SET NULL)`, "")
	for _, first := range []string{"SELECT n FROM parent WHERE id = 1 FOR UPDATE", "UPDATE parent SET n = n WHERE id = 1 RETURNING n"} {
		for _, then := range []struct{ sql, want string }{
			{"UPDATE parent SET id = 2 WHERE id = 1", "(2,a,1) (2,a)"},
			{"UPDATE parent SET code = 'b' WHERE id = 1", "(1,b,1) (1,)"},
			{"DELETE FROM parent WHERE id = 1", ""},
			{"INSERT INTO parent VALUES (1) ON CONFLICT (id) DO UPDATE SET id = 3, n = parent.n + 1", "(3,a,2) (3,a)"},
			{"ROLLBACK TO s; UPDATE parent SET n = n + 1 WHERE id = 1", "(1,a,2) (1,a)"},
		} {
			sqltest.Expect(t, other, "DELETE FROM parent; INSERT INTO parent VALUES (1, 'a', 0)", "")
			sqltest.Expect(t, block, "BEGIN; INSERT INTO ballast SELECT generate_series(1, 100); SAVEPOINT s", "")
			sqltest.Expect(t, other, "INSERT INTO child VALUES (1, 'a'); UPDATE parent SET n = 1", "")
			sqltest.Expect(t, block, first, "1")
			sqltest.Expect(t, block, then.sql, "")
			const both = "SELECT concat_ws(' ', (SELECT p::text FROM parent p), (SELECT c::text FROM child c))"
			sqltest.Expect(t, block, both, then.want)
			sqltest.Expect(t, block, "COMMIT; "+both, then.want)
		}
	}
}

// A block sees its own changes and all that others have committed. The reference is a copy of each table, to which both sides'
// statements are committed at once.
func TestLongBlocksSeeOthers(t *testing.T) {
	for seed := range uint64(8) {
		c := sqltest.Start(t, 1)
		random, node := rand.New(rand.NewPCG(seed, 0)), c.Nodes[0]
		block, other, reference := node.Connect(), node.Connect(), node.Connect()
		key := [...]string{"PRIMARY KEY", "UNIQUE"}[seed%2] // with the second the table numbers its rows
		for _, table := range []string{"t", "copy"} {
			sqltest.Expect(t, other, fmt.Sprintf(`CREATE TABLE %s (id int %s, k int, word text, mine bool); CREATE INDEX ON %[1]s (k); CREATE INDEX ON %[1]s (word DESC, k);
				INSERT INTO %[1]s SELECT i, i %% 20, 'w' || i %% 7, i %% 2 = 0 FROM generate_series(1, 60) i`, table, key), "")
		}
		sqltest.Expect(t, block, "CREATE TABLE ballast (n int); CREATE FUNCTION yes() RETURNS bool STABLE LANGUAGE plpgsql AS 'BEGIN RETURN true; END'", "")
		sqltest.Expect(t, block, "BEGIN; INSERT INTO ballast SELECT generate_series(1, 1000); SET LOCAL enable_seqscan = "+[...]string{"on", "off"}[seed/2%2], "")
		always := [...]string{"true", "yes()"}[seed/4]
		statement := func(step int, mine bool, forms []string) string {
			return strings.NewReplacer("$new", fmt.Sprint(1000+step), "$id", fmt.Sprint(random.IntN(60)+1), "$k", fmt.Sprint(random.IntN(20)),
				"$word", fmt.Sprintf("'w%d'", random.IntN(7)), "$mine", fmt.Sprint(mine), "WHERE", "WHERE "+always+" AND").Replace(forms[random.IntN(len(forms))])
		}
		for step := range 400 {
			conn, sql := block, statement(step, true, longBlockQueries)
			switch random.IntN(8) {
			case 0, 1:
				conn, sql = other, statement(step, false, append(longBlockWrites, "UPDATE @ SET mine = true WHERE id = $id AND NOT mine"))
			case 2, 3:
				sql = statement(step, true, longBlockWrites)
			case 4:
				undone := strings.ReplaceAll(statement(step, true, longBlockWrites), "@", "t")
				if random.IntN(2) == 0 { // The savepoint is older than two cursors.
					undone += "; DECLARE d CURSOR FOR SELECT FROM t FOR UPDATE; DELETE FROM t WHERE mine"
				}
				sqltest.Expect(t, block, "SAVEPOINT s; "+undone+"; ROLLBACK TO s; RELEASE s; SELECT 1", "1")
			case 5: // The cursor must not see the next write.
				sqltest.Expect(t, block, "CLOSE ALL; DECLARE c CURSOR FOR SELECT FROM t FOR UPDATE; SELECT 1", "1")
			}
			if got, want := sqltest.Run(conn, strings.ReplaceAll(sql, "@", "t")), sqltest.Run(reference, strings.ReplaceAll(sql, "@", "copy")); got != want {
				t.Fatalf("seed %d, step %d: %s gives %s, want %s", seed, step, sql, got, want)
			}
		}
		sqltest.Expect(t, block, "COMMIT; SELECT count(*) FROM ((TABLE t EXCEPT ALL TABLE copy) UNION ALL (TABLE copy EXCEPT ALL TABLE t)) differences", "0")
	}
}

// Neither side writes the rows of the other, so nobody waits.
var longBlockWrites = []string{
	"INSERT INTO @ VALUES ($new, $k, $word, $mine)",
	"INSERT INTO @ VALUES ($new, $k, NULL, true)",
	"INSERT INTO @ SELECT $new, max(k), min(word), $mine FROM @ WHERE k < $k AND mine = $mine",
	"UPDATE @ SET k = $k WHERE id = $id AND mine = $mine",
	"UPDATE @ SET id = $new WHERE id = $id AND mine = $mine",
	"UPDATE @ SET id = -id WHERE k = $k AND mine = $mine",
	"UPDATE @ SET word = $word, k = (k + 3) % 20 WHERE k = $k AND mine = $mine",
	"DELETE FROM @ WHERE k = $k AND word = $word AND mine = $mine",
	"DELETE FROM @ WHERE id = (SELECT max(id) FROM @ WHERE mine = $mine)",
}

var longBlockQueries = []string{
	"SELECT string_agg(r::text, ' ' ORDER BY id) FROM @ r",
	"SELECT max(r::text) FROM @ r WHERE id = $id",
	"SELECT string_agg(r::text, ' ' ORDER BY id) FROM @ r WHERE k = $k OR word = $word",
	"SELECT array(SELECT k FROM @ WHERE k > $k ORDER BY k LIMIT 9)",
	"SELECT array(SELECT k FROM @ WHERE k <= $k ORDER BY k DESC LIMIT 9)",
	"SELECT array(SELECT id FROM @ WHERE id < $id OR id > 1000 ORDER BY id DESC LIMIT 30)",
	"SELECT array(SELECT word || k FROM @ WHERE word <= $word ORDER BY word DESC, k LIMIT 12)",
	"SELECT (min(id), max(id), count(*) FILTER (WHERE word IS NULL)) FROM @",
	"SELECT sum(a.id * b.k) FROM @ a JOIN @ b ON b.k = a.id % 20 WHERE a.word = $word",
	"SELECT count(*) FROM (SELECT FROM @ WHERE k = $k AND mine FOR UPDATE) locked",
}
