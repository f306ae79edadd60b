package catalog

import (
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"polyreme/pgsql/types"
	"polyreme/sqlfsm/sqlite"
)

// openVersion2 opens a database that a release of version 2 has made.
func openVersion2(t *testing.T) *testDatabase {
	t.Helper()
	packed, err := os.Open("testdata/version2.sqlite.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer packed.Close()
	unpacked, err := gzip.NewReader(packed)
	if err != nil {
		t.Fatal(err)
	}
	data, err := io.ReadAll(unpacked)
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "db.sqlite")
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
	conn, err := sqlite.Open(sqlite.Config{Path: path})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	db := &testDatabase{t, conn}
	db.registerCollations()
	return db
}

// systemTables returns the rows of all catalogs, without their hidden rowids.
func (db *testDatabase) systemTables() map[string][]string {
	db.t.Helper()
	all := map[string][]string{}
	for _, r := range loadSystem().relations {
		if r.Kind != KindTable {
			continue
		}
		rows := []string{}
		err := db.query(`SELECT * FROM "`+r.Physical+`"`, nil, func(v []types.Value) error {
			rows = append(rows, rowKey(v[len(v)-len(r.Columns):]))
			return nil
		})
		if err != nil {
			db.t.Fatal(err)
		}
		slices.Sort(rows)
		all[r.Physical] = rows
	}
	return all
}

// TestUpgrade: a database of an older release gets the rows that a new one has, and keeps what
// users have changed.
func TestUpgrade(t *testing.T) {
	old, fresh := openVersion2(t), newTestDatabase(t)
	for _, db := range []*testDatabase{old, fresh} {
		c, err := Load(db.query)
		if err != nil {
			t.Fatal(err)
		}
		e := c.Edit()
		e.SetComment(PgNamespaceOID, PublicOID, 0, "ours")
		e.SetSchemaOwner(PublicOID, 6171)
		addTable(e, e.Schema("public"), "t")
		db.run(e.Operations())
	}
	u, err := Upgrade(old.query, noAnalysis)
	if err != nil || u == nil || u.ReliesOn[0] != (ObjectVersion{SystemRelation, 0}) {
		t.Fatalf("Upgrade = %v, %v", u != nil, err)
	}
	old.run(u.Ops)
	want, got := fresh.systemTables(), old.systemTables()
	for name, rows := range want {
		if !slices.Equal(rows, got[name]) {
			t.Errorf("%s has %d rows, in a new database %d, and not the same", name, len(got[name]), len(rows))
		}
	}
	if c, err := Load(old.query); err != nil || c.Relation(PublicOID, "t") == nil || c.Schema("public").Owner != 6171 {
		t.Errorf("what users had is gone: %v", err)
	}
	if u, err := Upgrade(old.query, noAnalysis); u != nil || err != nil {
		t.Errorf("upgraded again: %v, %v", u != nil, err)
	}
}

// TestUpgradeOfTheRest: rows that are wrong are put right, tables and indexes that are not there
// are made.
func TestUpgradeOfTheRest(t *testing.T) {
	db := newTestDatabase(t)
	want := db.systemTables()
	for _, sql := range []string{
		`UPDATE polyreme_catalog SET system_version = 2`,
		`UPDATE pg_proc SET proname = 'nonsense' WHERE oid IN (31, 33)`,
		`UPDATE pg_class SET oid = 16000 WHERE oid = 1259`,
		`DELETE FROM pg_description WHERE objoid < 100`,
		`INSERT INTO pg_ts_config_map (mapcfg, maptokentype, mapseqno, mapdict) VALUES (1, 2, 3, 4), (1, 2, 4, 4)`,
		`DROP TABLE pg_cast`, `DROP INDEX pg_class_relname_nsp_index`,
	} {
		if err := db.conn.Exec(sql); err != nil {
			t.Fatal(err)
		}
	}
	u, err := Upgrade(db.query, noAnalysis)
	if err != nil {
		t.Fatal(err)
	}
	db.run(u.Ops)
	for name, rows := range db.systemTables() {
		if !slices.Equal(rows, want[name]) {
			t.Errorf("%s has %d rows, before %d, and not the same", name, len(rows), len(want[name]))
		}
	}
	if n, err := db.conn.QueryInt64(`SELECT count(*) FROM sqlite_schema WHERE name = 'pg_class_relname_nsp_index'`); n != 1 {
		t.Errorf("the index is not there: %v", err)
	}
}

var noAnalysis = ViewAnalysis{
	Collations:   func(*Catalog, *Relation) []uint32 { return nil },
	Dependencies: func(*Catalog, *Relation) []ViewDependency { return nil },
}
