package session_test

import (
	"os"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/sqltest"
)

// All databases on all nodes have the same tablespaces, and no node looks at a location.
func TestTablespacesAreShared(t *testing.T) {
	t.Parallel()
	c, location := sqltest.Start(t, 2), t.TempDir()+"/missing"
	a := c.Nodes[0].Connect()
	sqltest.Expect(t, a, "CREATE DATABASE d", "")
	sqltest.Expect(t, a, "CREATE TABLESPACE s LOCATION '"+location+"'", "")
	c.Nodes[1].Query("SELECT") // A query waits until the node has the new database, and a login only for a second.
	config := c.Nodes[1].Config()
	config.Database = "d"
	d, err := pgconn.ConnectConfig(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close(t.Context())
	sqltest.Expect(t, d, "SELECT pg_tablespace_location(oid) FROM pg_tablespace WHERE spcname = 's'", location)
	sqltest.Expect(t, d, "CREATE TABLE t (a int) TABLESPACE s; INSERT INTO t VALUES (1)", "")
	sqltest.Expect(t, a, "SELECT datname FROM pg_database, pg_tablespace s WHERE spcname = 's' AND pg_database.oid IN (SELECT pg_tablespace_databases(s.oid))", "d")
	sqltest.Expect(t, a, "DROP TABLESPACE s", "ERROR 55000")
	sqltest.Expect(t, d, "DROP TABLE t", "")
	sqltest.Expect(t, a, "DROP TABLESPACE s", "")
	sqltest.Expect(t, d, "CREATE TABLE t (a int) TABLESPACE s", "ERROR 42704")
	if _, err := os.Stat(location); !os.IsNotExist(err) {
		t.Errorf("the location: %v, want that it does not exist", err)
	}
}
