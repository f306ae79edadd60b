package sqlite

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"polyreme/sqlfsm/spill"
)

// cutGraft runs statements on the tables of fillTable in a workspace.
func cutGraft(t *testing.T, path, sql string) *Graft {
	t.Helper()
	base := openFile(t, path)
	must(t, base.BeginRead())
	defer base.Rollback()
	o, c := openWorkspace(t, path)
	defer o.End()
	o.OverflowTo(&spill.Space{Dir: t.TempDir(), LimitBytes: -1}, 256<<10)
	cutter := NewCutter(o)
	mustExec(t, c, sql)
	g, err := cutter.Cut(base, []string{"a", "a_w"})
	must(t, err)
	t.Cleanup(g.Close)
	return g
}

// everything is contents with the values.
func everything(t *testing.T, c *Conn) string {
	t.Helper()
	got, err := rows(c, "SELECT sum(id % 1009 * instr(v, x'31')), sum(id % 1013 * substr(k, -6)) FROM a NOT INDEXED")
	must(t, err)
	return contents(t, c, "a") + "\n" + got
}

func switchTo(t *testing.T, c *Conn, g *Graft, want bool) func() error {
	return func() error {
		fits, err := g.Switch(c)
		if fits != want {
			t.Fatalf("the graft fits: %v", fits)
		}
		return err
	}
}

// Each graft gives what the same statements give in place, while another table takes and frees pages.
func TestGrafts(t *testing.T) {
	path, random := tempPath(t), rand.New(rand.NewPCG(1, 2))
	c, twin, old := openFile(t, path), openFile(t, tempPath(t)), openFile(t, path)
	fillTable(t, c, "a", 3000)
	fillTable(t, twin, "a", 3000)
	mustExec(t, c, "CREATE TABLE other (v)")
	changes := []string{
		"UPDATE a SET v = CAST(printf('%.*c1', length(v) - 1, '0') AS BLOB) WHERE length(v) > 9000", // in place: no leaf changes
		"UPDATE a SET k = k || '7' WHERE id IN (?)",
		"DELETE FROM a_w WHERE k IN (SELECT k FROM a WHERE id IN (?)); DELETE FROM a WHERE id IN (?)",
		"UPDATE a SET v = zeroblob(id % 9001) WHERE id IN (?)",
		"INSERT OR IGNORE INTO a SELECT id + 1, k || id, v FROM a WHERE id IN (?); INSERT OR IGNORE INTO a_w SELECT k || '3' FROM a WHERE id IN (?)",
		"UPDATE OR IGNORE a SET id = -id WHERE id IN (?)",
	}
	rounds := []string{"SELECT 1", "INSERT INTO a SELECT id + 7, k, zeroblob(1500) FROM a"} // nothing, and more than a trunk lists
	for round := range 2 * len(changes) {
		some := fmt.Sprintf("SELECT id FROM a WHERE id > %d ORDER BY id LIMIT %d", random.Int64N(3e9), 1+random.IntN(500))
		if round%4 == 3 {
			some = fmt.Sprintf("SELECT id FROM a WHERE id %% %d = 1", 3+random.IntN(40))
		}
		rounds = append(rounds, strings.ReplaceAll(changes[round%len(changes)], "?", some))
	}
	rounds = append(rounds, "DELETE FROM a WHERE id <> 0; DELETE FROM a_w WHERE k > ''", "INSERT INTO a VALUES (5, '1', zeroblob(90000))")
	for _, sql := range rounds {
		before, g := everything(t, twin), cutGraft(t, path, sql)
		finish(t, c, g.Place, func() {
			mustExec(t, c, "INSERT INTO other VALUES (zeroblob(9000)); DELETE FROM other WHERE rowid % 3 = 1")
		})
		mustExec(t, c, "BEGIN; SAVEPOINT s")
		must(t, switchTo(t, c, g, true)())
		mustExec(t, c, "INSERT INTO other VALUES (zeroblob(900000)); ROLLBACK TO s; COMMIT")
		must(t, old.BeginRead())
		if _, written := inStep(t, c, switchTo(t, c, g, true)); written > 4 {
			t.Errorf("the switch has written %d pages", written)
		}
		inStep(t, c, c.Unpark)
		mustExec(t, c, "INSERT INTO other VALUES (zeroblob(90000))")
		mustExec(t, twin, sql)
		if got, want := everything(t, c), everything(t, twin); got != want || everything(t, old) != before {
			t.Fatalf("%s: got %s, want %s; or an old snapshot has changed", sql, got, want)
		}
		must(t, old.Rollback())
		wantRows(t, c, "ok", "PRAGMA integrity_check")
	}
}

// It writes about what has changed, and one that is given up leaves nothing.
func TestGraftIsGivenUp(t *testing.T) {
	path := tempPath(t)
	c := openFile(t, path)
	fillTable(t, c, "a", 3000)
	before, g := everything(t, c), cutGraft(t, path, "UPDATE a SET k = '1' WHERE id BETWEEN 0 AND 5000015")
	if _, written := inStep(t, c, func() error { _, err := g.Place(c, 1<<20); return err }); written > 30 {
		t.Errorf("%d pages for six rows", written)
	}
	restarted := openFile(t, path)
	inStep(t, restarted, restarted.Unpark)
	inStep(t, c, switchTo(t, c, g, false))
	if got := everything(t, c); got != before {
		t.Errorf("got %s, want %s", got, before)
	}
	wantRows(t, c, "ok", "PRAGMA integrity_check")
}
