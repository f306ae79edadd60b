package statistics_test

import (
	"testing"

	"polyreme/internal/sqltest"
	"polyreme/pgsql/catalog"
	"polyreme/service/statistics"
	"polyreme/sqlfsm/replay"
	"polyreme/sqlfsm/sqlite"
)

// The statistics of more partitions than Known keeps in full are read once, and not for each statement.
func TestManyTables(t *testing.T) {
	const tables = 1100
	n := sqltest.Start(t, 1).Nodes[0]
	n.Query(`DO $$ BEGIN FOR i IN 1..1100 LOOP EXECUTE format('CREATE TABLE t%s AS SELECT 1 n UNION ALL SELECT 1', i); END LOOP; END $$`)
	n.Query("ANALYZE")
	known := &statistics.Known{Store: n.Store.First().Store}
	var cat *catalog.Catalog
	if err := known.Store.Read(t.Context(), func(conn *sqlite.Conn) (err error) {
		cat, err = replay.LoadCatalog(conn, nil)
		return err
	}); err != nil {
		t.Fatal(err)
	}
	var oids []uint32
	for _, r := range cat.Relations() {
		if !r.System {
			oids = append(oids, r.OID)
		}
	}
	first, err := known.Tables(t.Context(), cat, oids, nil)
	if len(first) != tables || err != nil {
		t.Fatalf("%d tables have statistics: %v", len(first), err)
	}
	again, _ := known.Tables(t.Context(), cat, oids, nil)
	for _, oid := range oids {
		if first[oid] != again[oid] || first[oid].Rows != 2 {
			t.Fatalf("table %d has %+v, and then %p for %p", oid, first[oid], again[oid], first[oid])
		}
	}
	if one, _ := known.Tables(t.Context(), cat, oids[:1], nil); len(one[oids[0]].Columns[1].Common) != 1 {
		t.Errorf("a table by itself has %+v", one[oids[0]].Columns[1])
	}
}
