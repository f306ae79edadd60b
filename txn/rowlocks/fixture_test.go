package rowlocks_test

import (
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/sqltest"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec/storage"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/plans"
)

// fixture is a database with a client, and its catalog.
type fixture struct {
	*testing.T
	conn  *pgconn.PgConn
	store *sqlfsm.Store
	cat   *catalog.Catalog
}

func newFixture(t *testing.T, schema string) *fixture {
	node := sqltest.Start(t, 1).Nodes[0]
	f := &fixture{T: t, conn: node.Connect(), store: node.Store.First().Store}
	f.commit(schema)
	var err error
	f.cat, err = plans.NewCatalogs(f.store).Newest(t.Context())
	f.must(err)
	return f
}

func (f *fixture) must(err error) {
	if f.Helper(); err != nil {
		f.Fatal(err)
	}
}

// commit runs statements as another transaction.
func (f *fixture) commit(sql string) { sqltest.Expect(f.T, f.conn, sql, "") }

func (f *fixture) oid(name string) uint32 { return f.cat.Relation(catalog.PublicOID, name).OID }

// state returns the newest one, and its trees.
func (f *fixture) state() (raftlog.Index, storage.Snapshot) {
	r, err := f.store.Reader(f.Context())
	f.must(err)
	f.Cleanup(r.Release)
	trees, err := r.Conn.BeginReading()
	f.must(err)
	f.Cleanup(func() { trees.End(nil) })
	return r.Index, trees
}

const family = "CREATE TABLE parent (id int PRIMARY KEY, code text UNIQUE, n int); INSERT INTO parent VALUES (1, 'a', 0), (2, 'b', 0)"
