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
