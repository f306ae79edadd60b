package descriptor_test

import (
	"strings"
	"testing"

	"polyreme/internal/sqltest"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/plan"
	"polyreme/txn/plans"
)

// swapped is a state in which one tree stands in the place of all indexes.
type swapped struct {
	storage.Snapshot
	index *storage.Tree
}

func (s swapped) Open(tree *storage.Tree, use storage.Use) (storage.Cursor, error) {
	if tree.Keys != nil {
		tree = s.index
	}
	return s.Snapshot.Open(tree, use)
}

// The damage is that table t gets the index of another table.
func TestCheckFindsDamage(t *testing.T) {
	node := sqltest.Start(t, 1).Nodes[0]
	conn, store := node.Connect(), node.Store.First().Store
	must := func(err error) {
		if t.Helper(); err != nil {
			t.Fatal(err)
		}
	}
	sqltest.Expect(t, conn, `CREATE TABLE t (id int PRIMARY KEY, s text); CREATE UNIQUE INDEX ON t (lower(s)) WHERE id < 9;
		INSERT INTO t VALUES (1, 'B'), (2, 'a'), (3, NULL), (4, NULL), (9, 'A')`, "")
	for damage, want := range map[string]string{
		"":                                      "",
		"DELETE FROM other WHERE id = 3":        "row 3 has no entry",
		"UPDATE other SET s = 'c' WHERE id = 1": "row 1 has no entry",
		"UPDATE other SET id = 5 WHERE id = 2":  "row 2 has no entry",
		"INSERT INTO other VALUES (9, 'z')":     "5 entries for 4 rows",
		"INSERT INTO other VALUES (9, 'a')":     "the rows 2 and 9 have the same key",
		"DROP INDEX entries; CREATE INDEX entries ON other (s DESC)": "out of order",
	} {
		sqltest.Expect(t, conn, `DROP TABLE IF EXISTS other; CREATE TABLE other (id int PRIMARY KEY, s text); CREATE INDEX entries ON other (s);
			INSERT INTO other SELECT id, lower(s) FROM t WHERE id < 9;`+damage, "")
		cat, err := plans.NewCatalogs(store).Newest(t.Context())
		must(err)
		table, err := plan.Describe(cat, cat.Relation(catalog.PublicOID, "t"))
		must(err)
		other, err := plan.Describe(cat, cat.Relation(catalog.PublicOID, "other"))
		must(err)
		reader, err := store.Reader(t.Context())
		must(err)
		trees, err := reader.Conn.BeginReading()
		must(err)
		err = table.Check(swapped{trees, other.Indexes[1].Tree}, builtin.NewEnv())
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("after %q the check gives %v, want %q", damage, err, want)
		}
		trees.End(nil)
		reader.Release()
	}
}
