package sqlite

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"
)

// fillTable makes a table with an index and one without rowid. All three have values that overflow their pages.
func fillTable(t *testing.T, c *Conn, name string, rows int) {
	t.Helper()
	mustExec(t, c, strings.ReplaceAll(fmt.Sprintf(`CREATE TABLE @ (id INTEGER PRIMARY KEY, k TEXT, v BLOB); CREATE INDEX @_k ON @ (k);
		CREATE TABLE @_w (k TEXT PRIMARY KEY) WITHOUT ROWID;
		WITH RECURSIVE n (i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < %d)
		INSERT INTO @ SELECT (i - 9) * 1000003, printf('%%0*d', iif(i %% 97, 60, 1500 + i %% 5000), i * 7919 %% 100003), zeroblob(iif(i %% 501, i %% 200, 30000)) FROM n;
		INSERT INTO @_w SELECT k FROM @`, rows), "@", name))
}

// contents sums up what fillTable has made, through each of its trees.
func contents(t *testing.T, c *Conn, name string) string {
	t.Helper()
	got, err := rows(c, strings.ReplaceAll(`SELECT count(*), sum(id), sum(length(hex(v))) FROM @ NOT INDEXED UNION ALL
		SELECT count(*), sum(id), sum(substr(k, -6)) FROM @ INDEXED BY @_k UNION ALL SELECT count(*), 0, sum(substr(k, -6)) FROM @_w`, "@", name))
	must(t, err)
	return got
}

// inStep runs a function in a transaction, and returns the space after it and how many pages it has written.
func inStep(t *testing.T, c *Conn, step func() error) (space Space, written int) {
	t.Helper()
	before, _, err := c.Checkpoint(CheckpointNoop)
	must(t, err)
	must(t, c.BeginImmediate())
	must(t, step())
	space = c.Space()
	must(t, c.Commit())
	return space, c.WALFrames() - before
}

// finish runs steps until they are done, and between after each.
func finish(t *testing.T, c *Conn, step func(*Conn, int) (bool, error), between func()) (space Space) {
	t.Helper()
	for done := false; !done; between() {
		var written int
		if space, written = inStep(t, c, func() (err error) { done, err = step(c, 100); return err }); written > chainMovesMax+100 {
			t.Fatalf("a step has written %d pages", written)
		}
	}
	return space
}

func freeUnlinked(c *Conn, budget int) (bool, error) {
	err := c.FreeUnlinked(budget)
	return !c.Space().Unlinked, err
}

func TestUnlinkedTreesAreFreedInSteps(t *testing.T) {
	for name, unlink := range map[string]func(*Conn) error{
		"clear":  func(c *Conn) error { return c.Clear([]string{"a", "a_w"}) },
		"tables": func(c *Conn) error { return c.UnlinkTables([]string{"a", "a_w"}) },
		"index":  func(c *Conn) error { return c.DropIndex("a_k") },
	} {
		t.Run(name, func(t *testing.T) {
			path := tempPath(t)
			c := openFile(t, path)
			fillTable(t, c, "a", 6000)
			mustExec(t, c, "UPDATE a SET v = zeroblob(2000000) WHERE id = 0")
			fillTable(t, c, "b", 100)
			whole, other := contents(t, c, "a"), contents(t, c, "b")

			mustExec(t, c, "BEGIN; SAVEPOINT s")
			must(t, unlink(c))
			mustExec(t, c, "ROLLBACK TO s; COMMIT")
			if got := contents(t, c, "a"); got != whole {
				t.Errorf("after a rollback: %s, want %s", got, whole)
			}

			reader := openFile(t, path)
			must(t, reader.BeginRead())
			if space, written := inStep(t, c, func() error { return unlink(c) }); !space.Unlinked || written > 30 {
				t.Errorf("%d pages written, %+v", written, space)
			}
			steps := 0
			finish(t, openFile(t, path), freeUnlinked, func() { steps++ }) // another connection knows only the file
			if got := contents(t, reader, "a"); got != whole || steps < 2 || contents(t, c, "b") != other {
				t.Errorf("after %d steps an old snapshot has %s, want %s", steps, got, whole)
			}
			if name == "clear" {
				mustExec(t, c, "INSERT INTO a (k) VALUES ('1'); INSERT INTO a_w VALUES ('1')")
				wantRows(t, c, "1|1", "SELECT (SELECT count(*) FROM a WHERE k > ''), count(*) FROM a_w")
			}
			wantRows(t, c, "ok", "PRAGMA integrity_check")
		})
	}
}

func TestShrinkAndPack(t *testing.T) {
	path := tempPath(t)
	sums, err := OpenPageSums(path, nil, func(page uint32) { t.Errorf("page %d does not fit its checksum", page) })
	must(t, err)
	config := Config{Path: path, Schema: new(SchemaLog), Sums: sums}
	c := openConfig(t, config)
	c.SetAuthorizer(func(Action, string, string, string, string) bool { return true })
	mustExec(t, c, "BEGIN")
	fillTable(t, c, "a", 10000)
	fillTable(t, c, "b", 10000)
	mustExec(t, c, "UPDATE b SET v = zeroblob(2000000) WHERE id = 0; ANALYZE; DROP TABLE a; DROP TABLE a_w")
	mustExec(t, c, "DELETE FROM b WHERE id % 2; DELETE FROM b_w WHERE substr(k, -1) % 2")
	must(t, c.Commit())
	config.ReadOnly = true
	old, follower := openConfig(t, config), openConfig(t, config)
	whole := contents(t, follower, "b")
	must(t, old.BeginRead())
	before := old.Space()
	used := before.Pages - before.Free

	// One that is given up, as at a crash, leaves its parked pages to the next.
	var given Shrinker
	for range 5 {
		inStep(t, c, func() error { _, err := given.Step(c, 100); return err })
	}
	shrunk := finish(t, c, new(Shrinker).Step, func() {})
	if shrunk.Parked || shrunk.Pages > used+slack(used, before.Free) {
		t.Errorf("shrunk from %+v to %+v", before, shrunk)
	}
	finish(t, c, (&Packer{Tables: map[string]bool{"b": true, "b_w": true}}).Step, func() {})
	packed := finish(t, c, new(Shrinker).Step, func() {})
	wantRows(t, c, "ok", "PRAGMA integrity_check")
	for _, reader := range []*Conn{c, old, follower} {
		if got := contents(t, reader, "b"); got != whole {
			t.Errorf("%s, want %s", got, whole)
		}
	}
	must(t, old.Rollback())
	_, _, err = c.Checkpoint(CheckpointTruncate)
	must(t, err)
	_, err = c.CheckPages(1, int(before.Pages))
	must(t, err)
	if file, err := os.Stat(path); err != nil || file.Size() != int64(packed.Pages)*PageSize {
		t.Errorf("the file does not have %d pages: %v", packed.Pages, err)
	}
	mustExec(t, c, "VACUUM")
	best, err := c.QueryInt64("PRAGMA page_count")
	if must(t, err); int64(packed.Pages-packed.Free) > best*11/10 || shrunk.Pages < packed.Pages*5/4 {
		t.Errorf("packed from %+v to %+v; SQLite's VACUUM leaves %d pages", shrunk, packed, best)
	}
}

// A table whose leaves lie backwards in the file is read page by page: the kernel reads ahead only forwards.
func TestLeavesLieForwards(t *testing.T) {
	const fill = `CREATE TABLE %s AS WITH RECURSIVE n (i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 12000) SELECT zeroblob(900) FROM n;`
	for name, then := range map[string]func(*testing.T, *Conn){
		"moved": func(t *testing.T, c *Conn) {
			mustExec(t, c, fmt.Sprintf(fill, "b")+"DROP TABLE a")
			finish(t, c, new(Shrinker).Step, func() {})
		},
		"in sorted free pages": func(t *testing.T, c *Conn) {
			mustExec(t, c, "CREATE TABLE last (n); DROP TABLE a")
			inStep(t, c, func() error { f := c.editPages(0); f.sortFree(false); return f.err })
			mustExec(t, c, fmt.Sprintf(fill, "b"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := openTemp(t)
			mustExec(t, c, fmt.Sprintf(fill, "a"))
			then(t, c)
			percent, err := c.QueryInt64(`SELECT 100 * sum(step = 1) / count(*)
				FROM (SELECT pageno - lag(pageno) OVER (ORDER BY path) AS step FROM dbstat WHERE name = 'b' AND pagetype = 'leaf')`)
			if must(t, err); percent < 95 {
				t.Errorf("%d %% of the leaves follow the one before", percent)
			}
		})
	}
}

// Whatever others write between the steps, the file stays sound, and has what a file without steps has.
func TestStepsBetweenWrites(t *testing.T) {
	c, twin := openTemp(t), openTemp(t)
	for _, conn := range []*Conn{c, twin} {
		fillTable(t, conn, "a", 4000)
		fillTable(t, conn, "b", 4000)
		fillTable(t, conn, "c", 2000)
		mustExec(t, conn, "DELETE FROM a; DELETE FROM b WHERE id % 3 = 0")
	}
	random := rand.New(rand.NewPCG(1, 2))
	write := func() {
		table, from := []string{"b", "c"}[random.IntN(2)], random.IntN(4000)*1000003
		sql := []string{
			fmt.Sprintf("DELETE FROM %s WHERE id BETWEEN %d AND %[2]d + 40000000", table, from),
			fmt.Sprintf("UPDATE %s SET v = zeroblob(%d) WHERE id BETWEEN %d AND %[3]d + 5000000", table, random.IntN(9000), from),
			fmt.Sprintf("REPLACE INTO %s SELECT id + 1, k, v FROM b WHERE id BETWEEN %d AND %[2]d + 40000000", table, from),
		}[random.IntN(3)]
		mustExec(t, c, sql)
		mustExec(t, twin, sql)
	}
	for round := range 3 {
		finish(t, c, new(Shrinker).Step, write)
		finish(t, c, (&Packer{Tables: map[string]bool{"b": true, "c": true}}).Step, write)
		if round == 1 {
			inStep(t, c, func() error { return c.Clear([]string{"c"}) })
			mustExec(t, twin, "DELETE FROM c")
			finish(t, c, new(Shrinker).Step, write)
			finish(t, c, freeUnlinked, write)
		}
		wantRows(t, c, "ok", "PRAGMA integrity_check")
	}
	must(t, c.BeginRead())
	size, err := c.TableSize("b")
	must(t, err)
	rows, _ := c.QueryInt64("SELECT count(*) FROM b")
	bytes, _ := c.QueryInt64("SELECT sum(pgsize) FROM dbstat WHERE name IN ('b', 'b_k')")
	if size.Indexes != 1 || max(size.Rows, rows) > 2*min(size.Rows, rows) || max(size.Bytes, bytes) > 2*min(size.Bytes, bytes) {
		t.Errorf("%+v for %d rows in %d bytes", size, rows, bytes)
	}
	for _, table := range []string{"b", "c"} {
		if got, want := contents(t, c, table), contents(t, twin, table); got != want {
			t.Errorf("%s has %s, want %s", table, got, want)
		}
	}
}
