package session_test

import (
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/sqltest"
)

func TestLocalesThatAreNotObeyed(t *testing.T) {
	t.Parallel()
	a := sqltest.Start(t, 1).Nodes[0].Connect()
	for _, locale := range []string{"km", "und-u-co-emoji", "en-u-kv-space-ka-shifted"} {
		sqltest.Expect(t, a, "CREATE COLLATION c (provider = icu, locale = '"+locale+"')", "ERROR 0A000")
	}
}

func TestLocaleOfADatabase(t *testing.T) {
	t.Parallel()
	c := sqltest.Start(t, 2)
	a := c.Nodes[0].Connect()
	sqltest.Expect(t, a, "CREATE DATABASE d LOCALE 'sv_SE.UTF-8'", "ERROR 22023")
	sqltest.Expect(t, a, "CREATE DATABASE d LOCALE 'sv_SE.UTF-8' TEMPLATE template0", "")
	c.Nodes[1].Query("SELECT") // A query waits until the node has the new database, and a login only for a second.
	config := c.Nodes[1].Config()
	config.Database = "d"
	d, err := pgconn.ConnectConfig(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close(t.Context())
	sqltest.Expect(t, d, "SHOW lc_collate", "sv_SE.UTF-8")
	sqltest.Expect(t, d, `CREATE TABLE t (s text PRIMARY KEY, c text COLLATE "C"); INSERT INTO t SELECT s, s FROM unnest('{ö,Z,a,B}'::text[]) s`, "")
	sqltest.Expect(t, d, "SELECT s FROM t ORDER BY s", "a B Z ö")
	sqltest.Expect(t, d, "SELECT c FROM t ORDER BY c", "B Z a ö")
	sqltest.Expect(t, d, "SELECT s FROM t WHERE s::name < 'a' ORDER BY s", "B Z")
	sqltest.Expect(t, d, "DELETE FROM t WHERE s < 'c' RETURNING 1", "1 1")
}

// The keys of a large index are sorted ahead, and by their abbreviations first.
func TestLargeIndexesInTheOrderOfALanguage(t *testing.T) {
	t.Parallel()
	a := sqltest.Start(t, 1).Nodes[0].Connect()
	sqltest.Expect(t, a, `SET polyreme.workspace_mem = 1024; CREATE TABLE t (s text COLLATE "sv-x-icu");
		INSERT INTO t SELECT translate(left(md5(i::text), i % 5), '0123456', 'åÄöAZ-é') FROM generate_series(1, 3001) i; INSERT INTO t VALUES (NULL), (NULL)`, "")
	for _, order := range []string{"", "DESC", "NULLS FIRST"} {
		sqltest.Expect(t, a, "CREATE INDEX i ON t (s "+order+")", "")
		sqltest.Expect(t, a, "SELECT ARRAY(SELECT s FROM t ORDER BY s "+order+") = ARRAY(SELECT s || '' FROM t ORDER BY 1 "+order+")", "t")
		sqltest.Expect(t, a, "DROP INDEX i", "")
	}
}
