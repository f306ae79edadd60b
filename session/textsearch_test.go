package session_test

import (
	"testing"

	"polyreme/internal/sqltest"
)

// SQLite would take the index for damaged.
func TestIndexedTextSearchStays(t *testing.T) {
	t.Parallel()
	c := sqltest.Start(t, 2)
	a, b := c.Nodes[0].Connect(), c.Nodes[1].Connect()
	sqltest.Expect(t, a, `CREATE TEXT SEARCH DICTIONARY d (TEMPLATE = simple); CREATE TEXT SEARCH CONFIGURATION c (COPY = simple);
		ALTER TEXT SEARCH CONFIGURATION c ALTER MAPPING FOR asciiword WITH d;
		CREATE TABLE t (s text); INSERT INTO t VALUES ('the'); CREATE INDEX i ON t (length(to_tsvector('c', s)))`, "")
	sqltest.Expect(t, b, "ALTER TEXT SEARCH CONFIGURATION c DROP MAPPING FOR asciiword", "ERROR 0A000")
	sqltest.Expect(t, b, "ALTER TEXT SEARCH DICTIONARY d (stopwords = english)", "ERROR 0A000")
	sqltest.Expect(t, a, "SELECT length(to_tsvector('c', s)) FROM t", "1")
	sqltest.Expect(t, b, "DROP INDEX i; ALTER TEXT SEARCH DICTIONARY d (stopwords = english)", "")
	sqltest.Expect(t, a, "SELECT length(to_tsvector('c', s)) FROM t", "0")
	sqltest.Expect(t, a, "CREATE TEXT SEARCH DICTIONARY e (TEMPLATE = synonym, synonyms = mine)", "ERROR 0A000")
}
