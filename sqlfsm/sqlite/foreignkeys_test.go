package sqlite

import "testing"

// TestLeaveForeignKeys: meanwhile a foreign key does not act, though others have used its
// action before, and a row without its parent is counted; afterwards all is as it was.
func TestLeaveForeignKeys(t *testing.T) {
	c := openTemp(t)
	mustExec(t, c, "CREATE TABLE p(a INTEGER PRIMARY KEY, u INT UNIQUE) STRICT")
	mustExec(t, c, "CREATE TABLE c(a INTEGER PRIMARY KEY, p INT REFERENCES p(a) ON DELETE CASCADE ON UPDATE CASCADE) STRICT")
	mustExec(t, c, "INSERT INTO p VALUES (1, 1), (2, 2), (3, 3)")
	mustExec(t, c, "INSERT INTO c VALUES (10, 1), (20, 2), (30, 3)")
	for range 2 {
		mustExec(t, c, "BEGIN")
		mustExec(t, c, "DELETE FROM p WHERE a = 1")
		wantRows(t, c, "20|2 30|3", "SELECT * FROM c")
		done, err := c.LeaveForeignKeys("p")
		must(t, err)
		mustExec(t, c, "DELETE FROM p AS changed WHERE a = 2")
		mustExec(t, c, "UPDATE p AS changed SET a = 4 WHERE a = 3")
		wantRows(t, c, "20|2 30|3", "SELECT * FROM c")
		if !c.DeferredForeignKeys() {
			t.Error("rows without their parents are not counted")
		}
		mustExec(t, c, "DELETE FROM c AS changed WHERE a = 20")
		mustExec(t, c, "UPDATE c AS changed SET p = 4 WHERE a = 30")
		done()
		if c.DeferredForeignKeys() {
			t.Error("rows are counted that have their parents")
		}
		mustExec(t, c, "DELETE FROM p WHERE a = 4")
		wantRows(t, c, "", "SELECT * FROM c")
		if err := c.Exec("INSERT INTO c VALUES (40, 9)"); err == nil {
			t.Error("a row without its parent is taken")
		}
		mustExec(t, c, "ROLLBACK")
	}
	if _, err := c.LeaveForeignKeys("nothing"); Classify(err) != Deterministic {
		t.Errorf("no such table: %v", err)
	}
}

// A rollback has SQLite forget the schema, but leaves the statements in the cache.
func TestLeaveForeignKeysAfterRollbacks(t *testing.T) {
	c := openTemp(t)
	mustExec(t, c, "CREATE TABLE p(a INTEGER PRIMARY KEY) STRICT")
	mustExec(t, c, "BEGIN")
	must(t, c.Savepoint("s"))
	for range 3 {
		mustExec(t, c, "CREATE TABLE other(a INT) STRICT")
		must(t, c.RollbackTo("s"))
		done, err := c.LeaveForeignKeys("p")
		must(t, err)
		done()
	}
}
