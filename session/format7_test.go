package session_test

import (
	"context"
	"testing"

	"polyreme/internal/sqltest"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
)

// raiseFormat puts the newest format in force, as the leader does when all nodes know it.
func raiseFormat(t *testing.T, n *sqltest.Node) {
	t.Helper()
	raise := raftlog.Operation{Kind: raftlog.OpRaiseVersion, Params: []types.Value{types.IntValue(int64(raftlog.Newest))}}
	if _, _, err := n.Propose(context.Background(), &raftlog.Entry{Operations: []raftlog.Operation{raise}}); err != nil {
		t.Fatal(err)
	}
}

// A unique index that was made under format 6 compares arrays by their bytes until REINDEX, whatever else happens to its table.
func TestReindexMakesOldKeysExact(t *testing.T) {
	t.Parallel()
	n := sqltest.StartAt(t, 2, raftlog.Version6).Nodes[0]
	a := n.Connect()
	sqltest.Expect(t, a, `CREATE COLLATION ci (provider = icu, locale = 'und-u-ks-level2', deterministic = false)`, "")
	sqltest.Expect(t, a, `CREATE TABLE words (s text[] COLLATE ci UNIQUE)`, "ERROR 0A000")
	sqltest.Expect(t, a, `CREATE TABLE t (n numeric[] PRIMARY KEY, other int); CREATE TABLE child (n numeric[] REFERENCES t)`, "")
	sqltest.Expect(t, a, `CREATE TABLE parts (k int, n numeric[], UNIQUE (k, n)) PARTITION BY LIST (k); CREATE TABLE part PARTITION OF parts DEFAULT`, "")
	sqltest.Expect(t, a, `INSERT INTO t VALUES ('{1}'), ('{1.0}'); REINDEX TABLE t`, "")
	raiseFormat(t, n)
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
	n := sqltest.StartAt(t, 2, raftlog.Version6).Nodes[0]
	a := n.Connect()
	const decomposed = `INSERT INTO users VALUES (U&'o\0302\0301')`
	sqltest.Expect(t, a, `CREATE COLLATION ci (provider = icu, locale = 'pl', deterministic = false)`, "")
	sqltest.Expect(t, a, `CREATE TABLE users (email text COLLATE ci PRIMARY KEY); INSERT INTO users VALUES (U&'\1ED1')`, "")
	raiseFormat(t, n)
	sqltest.Expect(t, a, decomposed, "")
	sqltest.Expect(t, a, `CREATE COLLATION ci2 FROM ci`, "")
	sqltest.Expect(t, a, `ALTER TABLE users ALTER email TYPE text COLLATE ci2`, "ERROR 23505")
	sqltest.Expect(t, a, `DELETE FROM users WHERE length(email) > 1`, "")
	sqltest.Expect(t, a, `ALTER TABLE users ALTER email TYPE text COLLATE ci2`, "")
	sqltest.Expect(t, a, decomposed, "ERROR 23505")
}

// A node of format 6 fails for such a word when it applies the statement, so all nodes must.
func TestLongSearchWordsWaitForFormat7(t *testing.T) {
	t.Parallel()
	n := sqltest.StartAt(t, 2, raftlog.Version6).Nodes[0]
	a := n.Connect()
	const insert = `INSERT INTO t VALUES (websearch_to_tsquery('simple', repeat('a', 3000)))`
	sqltest.Expect(t, a, `CREATE TABLE t (q tsquery)`, "")
	sqltest.Expect(t, a, insert, "ERROR 54000")
	raiseFormat(t, n)
	sqltest.Expect(t, a, insert, "")
}

// Nodes of format 6 could not read these objects, or lack the functions that they call.
func TestNewObjectsWaitForFormat7(t *testing.T) {
	t.Parallel()
	n := sqltest.StartAt(t, 2, raftlog.Version6).Nodes[0]
	a := n.Connect()
	statements := []string{
		`CREATE EXTENSION moddatetime`,
		`CREATE EXTENSION tsm_system_rows`,
		`CREATE OPERATOR FAMILY f USING hash`,
		`CREATE OPERATOR CLASS c FOR TYPE int USING hash AS OPERATOR 1 =`,
		`CREATE ACCESS METHOD m TYPE TABLE HANDLER heap_tableam_handler`,
		`CREATE CONVERSION c FOR 'LATIN1' TO 'UTF8' FROM iso8859_1_to_utf8`,
		`CREATE TEXT SEARCH TEMPLATE t (LEXIZE = dsimple_lexize)`,
		`CREATE TEXT SEARCH DICTIONARY d (TEMPLATE = synonym, SYNONYMS = synonym_sample)`,
		`CREATE TABLE parts (n numeric) PARTITION BY HASH (n)`,
		`CREATE TABLE checked (n numeric CHECK (hash_numeric(n) <> 0))`,
		`CREATE OPERATOR # (RIGHTARG = numeric, FUNCTION = hash_numeric)`,
		`CREATE TABLE events (id uuid DEFAULT uuidv7(), j jsonb)`,
		`CREATE TABLE documents (t text CHECK (t IS JSON))`,
		`CREATE TABLE extracts (j jsonb, n int GENERATED ALWAYS AS (JSON_VALUE(j, '$.n' RETURNING int)) STORED)`,
		`CREATE VIEW unnamed AS SELECT * FROM (SELECT 1)`,
	}
	for _, sql := range statements {
		sqltest.Expect(t, a, sql, "ERROR 0A000")
	}
	raiseFormat(t, n)
	for _, sql := range statements {
		sqltest.Expect(t, a, sql, "")
	}
}

// Nodes of format 6 must come to the same results while they apply a write.
func TestPatternsWaitForFormat7(t *testing.T) {
	t.Parallel()
	n := sqltest.StartAt(t, 2, raftlog.Version6).Nodes[0]
	a := n.Connect()
	const brace, nested = `INSERT INTO t VALUES ('{') RETURNING v ~ '^{'`, `INSERT INTO t VALUES ('.') RETURNING v SIMILAR TO '[[:alpha:]_]'`
	sqltest.Expect(t, a, "CREATE TABLE t (v text)", "")
	sqltest.Expect(t, a, brace, "ERROR 2201B")
	sqltest.Expect(t, a, nested, "t")
	raiseFormat(t, n)
	sqltest.Expect(t, a, brace, "t")
	sqltest.Expect(t, a, nested, "f")
}
