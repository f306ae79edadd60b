package upgrade

import (
	"testing"

	"polyreme/integration/harness"
	"polyreme/internal/sqltest"
	"polyreme/raftlog"
)

// A unique index that was made under format 6 compares arrays by their bytes until REINDEX, whatever else happens to its table.
func TestReindexMakesOldKeysExact(t *testing.T) {
	t.Parallel()
	n := harness.StartProgram(t, releaseOf(raftlog.Version6).binary(t), 1).Nodes[0]
	a := n.Connect()
	sqltest.Expect(t, a, `CREATE TABLE t (n numeric[] PRIMARY KEY, other int); CREATE TABLE child (n numeric[] REFERENCES t)`, "")
	sqltest.Expect(t, a, `CREATE TABLE parts (k int, n numeric[], UNIQUE (k, n)) PARTITION BY LIST (k); CREATE TABLE part PARTITION OF parts DEFAULT`, "")
	sqltest.Expect(t, a, `INSERT INTO t VALUES ('{1}'), ('{1.0}'); REINDEX TABLE t`, "")
	restart(n, current(t))
	waitUpgraded(t, n)
	a = n.Connect()
	sqltest.Expect(t, a, `ALTER TABLE t ALTER other TYPE text; ANALYZE t`, "")
	sqltest.Expect(t, a, `INSERT INTO t VALUES ('{1.00}') ON CONFLICT (n) DO NOTHING RETURNING n`, "{1.00}")
	sqltest.Expect(t, a, `REINDEX TABLE t`, "ERROR 23505")
	sqltest.Expect(t, a, `DELETE FROM t WHERE n::text <> '{1}'`, "")
	sqltest.Expect(t, a, `INSERT INTO child VALUES ('{1.0}')`, "ERROR 23503")
	sqltest.Expect(t, a, `REINDEX DATABASE postgres`, "")
	sqltest.Expect(t, a, `ANALYZE t`, "")
	sqltest.Expect(t, a, `INSERT INTO t VALUES ('{1.0}')`, "ERROR 23505")
	sqltest.Expect(t, a, `INSERT INTO t VALUES ('{1.0}') ON CONFLICT (n) DO NOTHING RETURNING n`, "")
	sqltest.Expect(t, a, `INSERT INTO parts VALUES (1, '{1}'), (1, '{1.0}') ON CONFLICT (k, n) DO NOTHING RETURNING n`, "{1}")
	sqltest.Expect(t, a, `INSERT INTO child VALUES ('{1.0}')`, "")
	sqltest.Expect(t, a, `DELETE FROM t`, "ERROR 23503")
	sqltest.Expect(t, a, `INSERT INTO child VALUES ('{2}')`, "ERROR 23503")
}

// A collation that was made under format 6 keeps its order. docs/collations.md says how to replace it.
func TestCopyOfOldCollationNormalizes(t *testing.T) {
	t.Parallel()
	n := harness.StartProgram(t, releaseOf(raftlog.Version6).binary(t), 1).Nodes[0]
	a := n.Connect()
	const decomposed = `INSERT INTO users VALUES (U&'o\0302\0301')`
	sqltest.Expect(t, a, `CREATE COLLATION ci (provider = icu, locale = 'pl', deterministic = false)`, "")
	sqltest.Expect(t, a, `CREATE TABLE users (email text COLLATE ci PRIMARY KEY); INSERT INTO users VALUES (U&'\1ED1')`, "")
	restart(n, current(t))
	waitUpgraded(t, n)
	a = n.Connect()
	sqltest.Expect(t, a, decomposed, "")
	sqltest.Expect(t, a, `CREATE COLLATION ci2 FROM ci`, "")
	sqltest.Expect(t, a, `ALTER TABLE users ALTER email TYPE text COLLATE ci2`, "ERROR 23505")
	sqltest.Expect(t, a, `DELETE FROM users WHERE length(email) > 1`, "")
	sqltest.Expect(t, a, `ALTER TABLE users ALTER email TYPE text COLLATE ci2`, "")
	sqltest.Expect(t, a, decomposed, "ERROR 23505")
}

// The writes in a log of format 6 have the results that its release gave them, where later ones have others.
func TestLogOfFormat6KeepsItsResults(t *testing.T) {
	t.Parallel()
	n := harness.StartProgram(t, releaseOf(raftlog.Version6).binary(t), 1).Nodes[0]
	forget := rememberFiles(t, n)
	n.MustQuery("CREATE TABLE t (id int PRIMARY KEY, given text, result text); INSERT INTO t VALUES (1, repeat('a', 3000), '-'), (2, '{', '-'), (3, '.', '-')")
	writes := []struct{ sql, then string }{
		{"UPDATE t SET result = numnode(websearch_to_tsquery('simple', given)) WHERE id = 1", "ERROR 54000"},
		{"UPDATE t SET result = given ~ '^{' WHERE id = 2", "ERROR 2201B"},
		{"UPDATE t SET result = given SIMILAR TO '[[:alpha:]_]' WHERE id = 3", ""},
	}
	for _, w := range writes {
		sqltest.Expect(t, n.Connect(), w.sql, w.then)
	}
	forget()
	restart(n, current(t))
	const results = "SELECT string_agg(result, ' ' ORDER BY id) FROM t"
	compare(t, "the results of the old log", "- - true", n.MustQuery(results))
	for _, w := range writes {
		n.MustQuery(w.sql)
	}
	compare(t, "those of new writes", "0 true false", n.MustQuery(results))
}
