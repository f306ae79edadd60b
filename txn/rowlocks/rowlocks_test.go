package rowlocks_test

import (
	"slices"
	"testing"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/txn/rowlocks"
)

const family = `CREATE TABLE parent (id int PRIMARY KEY, code text UNIQUE, n int);
	CREATE TABLE child (id int REFERENCES parent, code text REFERENCES parent (code) DEFERRABLE INITIALLY DEFERRED);
	INSERT INTO parent VALUES (1, 'a', 0), (2, 'b', 0), (3, 'c', 0); INSERT INTO child VALUES (3, NULL)`

// find returns the locks of a statement, which SQLite runs as another text, and the keys that it leaves for the end of its transaction.
func (f *fixture) find(statement, stored string) (finder *rowlocks.Finder, later []string) {
	finder = &rowlocks.Finder{Scope: f.scope(statement), Defers: func(k *catalog.Constraint) bool { return k.Deferred }}
	finder.Later = func(_ *catalog.Constraint, key []types.Value) error {
		later = append(later, string(key[0].Bytes))
		return nil
	}
	f.must(finder.Find(f.write(finder.Workspace, stored)))
	return finder, later
}

// The modes and the order are PostgreSQL's: the table, each row before its new keys, and last the parents.
func TestLocksOfChanges(t *testing.T) {
	f := newFixture(t, family)
	for _, k := range []struct{ statement, stored, want, changed string }{
		{
			"UPDATE parent SET n = 1", "UPDATE @parent SET c3 = 1 WHERE c1 = 1",
			"parent row exclusive; parent 1 no key update", "parent 1 changed",
		}, {
			"UPDATE parent SET code = 'a'", "UPDATE @parent SET c2 = 'a' WHERE c1 = 1", // The key stays what it is.
			"parent row exclusive; parent 1 no key update", "parent 1 changed",
		}, {
			"UPDATE parent SET id = 7", "UPDATE @parent SET c1 = 7 WHERE c1 = 1",
			"parent row exclusive; parent 1 update; parent 1 changed; parent_pkey 7 update; child row share", "",
		}, {
			"DELETE FROM parent", "DELETE FROM @parent WHERE c1 = 2",
			"parent row exclusive; parent 2 update; child row share", "parent 2 changed",
		}, {
			"INSERT INTO parent VALUES (4, 'd'), (5, NULL)", "INSERT INTO @parent (c1, c2) VALUES (4, 'd'), (5, NULL)",
			"parent row exclusive; parent_pkey 4 update; parent_code_key update; parent_pkey 5 update", "",
		}, {
			"INSERT INTO child VALUES (2), (1), (2), (NULL)", "INSERT INTO @child (c1) VALUES (2), (1), (2), (NULL)",
			"child row exclusive; parent row share; parent 2 key share; parent 1 key share", "",
		},
	} {
		finder, _ := f.find(k.statement, k.stored)
		if got, changed := f.show(finder.Items), f.show(finder.Changed); got != k.want || changed != k.changed {
			t.Errorf("%s locks\n%s, then %s; want\n%s, then %s", k.statement, got, changed, k.want, k.changed)
		}
	}
}

func TestDeferredParentsAreLockedLater(t *testing.T) {
	f := newFixture(t, family)
	finder, later := f.find("INSERT INTO child VALUES (NULL, 'b')", "INSERT INTO @child (c2) VALUES ('b')")
	if got := f.show(finder.Items); got != "child row exclusive; parent row share" || !slices.Equal(later, []string{"b"}) {
		t.Errorf("the statement locks %s, and leaves %q", got, later)
	}
	key := f.cat.RelationByOID(f.oid("child")).Constraint("child_code_fkey")
	items, err := finder.Parents(f.cat, key, [][]types.Value{{types.TextValue("b")}, {types.TextValue("none")}})
	if got := f.show(items); err != nil || got != "parent 2 key share" {
		t.Errorf("the check locks %s: %v", got, err)
	}
}

func TestEqualKeysHaveOneLock(t *testing.T) {
	f := newFixture(t, "CREATE TABLE amount (n numeric UNIQUE, x float8 UNIQUE)")
	lock := func(column, value string) locks.Item {
		finder, _ := f.find("INSERT INTO amount VALUES (1, 1)", "INSERT INTO @amount ("+column+") VALUES ("+value+")")
		return finder.Items[1]
	}
	for _, k := range []struct {
		column, a, b string
		same         bool
	}{{"c1", "'1.50'", "'1.5'", true}, {"c1", "'10.0'", "'10'", true}, {"c1", "'10'", "'1'", false}, {"c2", "0.0", "-0.0", true}, {"c2", "1.0", "-1.0", false}} {
		if same := lock(k.column, k.a) == lock(k.column, k.b); same != k.same {
			t.Errorf("%s and %s have the same lock: %v", k.a, k.b, same)
		}
	}
}

// A statement that has failed waits for the rows because of which it has: others may be about to delete them.
func TestRowsInTheWay(t *testing.T) {
	f := newFixture(t, family)
	for _, k := range []struct{ statement, stored, want string }{
		{"INSERT INTO parent VALUES (9, 'b')", "INSERT INTO @parent (c1, c2) VALUES (9, 'b')", "parent 2 await"},
		{"INSERT INTO parent VALUES (1)", "INSERT INTO @parent (c1) VALUES (1)", "parent 1 await"},
		{"DELETE FROM parent", "DELETE FROM @parent WHERE c1 = 3", "child 1 key share"},
		{"INSERT INTO child VALUES (9)", "INSERT INTO @child (c1) VALUES (9)", ""}, // A missing parent is no row.
	} {
		s := f.scope(k.statement)
		_, violation := f.write(s.Workspace, k.stored)
		if items, err := s.InTheWay(violation); violation == nil || err != nil || f.show(items) != k.want {
			t.Errorf("%s fails with %v, and waits for %q: %v", k.statement, violation, f.show(items), err)
		}
	}
}
