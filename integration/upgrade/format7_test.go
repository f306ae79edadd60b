package upgrade

import (
	"strings"
	"testing"

	"polyreme/integration/harness"
	"polyreme/internal/sqltest"
	"polyreme/raftlog"
)

// The leader names the indexes whose regular expressions may match otherwise now, and REINDEX mends them.
func TestOldIndexesOverRegexps(t *testing.T) {
	t.Parallel()
	n := harness.StartProgram(t, releaseOf(raftlog.Version7).binary(t), 1).Nodes[0]
	const scheme = "substring(url FROM '(http|https).*')"
	sqltest.Expect(t, n.Connect(), `CREATE TABLE t (url text); INSERT INTO t VALUES ('https://x');
		CREATE INDEX sound ON t (lower(url)) WHERE url ~ 'a|b'; CREATE INDEX schemes ON t (`+scheme+`);
		CREATE INDEX words ON t USING gin (regexp_split_to_array(url, '/+?')); CREATE INDEX alike ON t (substring(url SIMILAR '%#"x#"' ESCAPE '#'))`, "")
	restart(n, current(t))
	waitUpgraded(t, n)
	for _, index := range []string{"schemes", "words", "alike"} {
		waitLogged(t, n, "REINDEX is needed.*public."+index)
	}
	if strings.Contains(n.Log(), "public.sound") {
		t.Error("an index is named that only tests for a match")
	}
	sqltest.Expect(t, n.Connect(), "REINDEX TABLE t; SET enable_seqscan = off; SELECT url FROM t WHERE "+scheme+" = 'https'", "https://x")
}

// A transaction that was prepared under the old matches of a regular expression holds nobody up, and commits.
func TestPreparedUnderOldRegexps(t *testing.T) {
	t.Parallel()
	n := harness.StartProgram(t, releaseOf(raftlog.Version7).binary(t), 1).Nodes[0]
	n.MustQuery("CREATE TABLE other (n int); CREATE TABLE t (s text CHECK (substring(s FROM '(a|ab)b?c') = 'a'))")
	n.MustQuery("BEGIN; INSERT INTO t VALUES ('abc'); PREPARE TRANSACTION 'p'")
	restart(n, current(t))
	waitUpgraded(t, n)
	c := n.Connect()
	sqltest.Expect(t, c, "SET statement_timeout = '20s'", "")
	sqltest.Expect(t, c, "INSERT INTO other VALUES (1)", "")
	sqltest.Expect(t, c, "COMMIT PREPARED 'p'", "")
	sqltest.Expect(t, c, "SELECT substring(s FROM '(a|ab)b?c') FROM t", "ab")
}

// Release 0.3 has no -0 in arrays and vectors, and no blanks in a column of bpchar. Its entries give the same rows here, and its indexes stay right.
func TestKeyForms(t *testing.T) {
	t.Parallel()
	c := harness.StartProgram(t, releaseOf(raftlog.Version7).binary(t), 2)
	c.Nodes[0].MustQuery(`CREATE EXTENSION vector; CREATE TYPE pair AS (a float8[], b int);
		CREATE TABLE t (id serial PRIMARY KEY, x float8 DEFAULT 0, s text DEFAULT '-0', a float8[], v vector, h halfvec, p pair, b bpchar);
		CREATE TABLE keyed (a float8[] UNIQUE, b bpchar UNIQUE)`)
	restart(c.Nodes[1], current(t))
	for _, n := range c.Nodes {
		conn := n.Connect()
		for _, set := range []string{
			"a = ARRAY[-x]", "a = '{1}'::float8[] || -x", "a[1] = -x", "a = array_fill(-x, '{2}')", "a = ARRAY[s]::float8[]", "a = ('{' || s || '}')::float8[]",
			"v = ('[' || s || ']')::vector", "v = ARRAY[x]::vector * '[-1]'", "h = ARRAY[x - 1e-9]::halfvec", "h = l2_normalize(ARRAY[x - 1e-7, 6e4]::halfvec)",
			"p = ('({' || s || '},1)')::pair", "p = json_populate_record(p, ('{\"a\": [' || s || ']}')::json)", "b = id || ' '",
		} {
			id := n.MustQuery("INSERT INTO t DEFAULT VALUES RETURNING id")
			sqltest.Expect(t, conn, "UPDATE t SET "+set+" WHERE id = "+id, "")
		}
	}
	for _, n := range c.Nodes {
		sqltest.Expect(t, n.Connect(), "SELECT id FROM t WHERE concat(a, v, h, p, b) ~ '-0| '", "")
	}
	restart(c.Nodes[0], current(t))
	waitUpgraded(t, c.Nodes...)
	conn := c.Nodes[0].Connect()
	const write, read = "DELETE FROM keyed; INSERT INTO keyed VALUES ('{-0}', 'b ')", "SELECT concat(a, b, '.') FROM keyed WHERE a = '{-0}' AND b = 'b'"
	sqltest.Expect(t, conn, write, "")
	sqltest.Expect(t, conn, read, "{0}b.")
	sqltest.Expect(t, conn, "REINDEX TABLE keyed; "+write, "")
	sqltest.Expect(t, conn, read, "{-0}b .")
	c.Nodes[0].Stop()
	checkStoredKeys(t, c.Nodes[0])
}
