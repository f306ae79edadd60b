package simtest

import (
	"context"
	"math/rand/v2"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"polyreme/internal/sqltest"
)

// TestSimulationOfMigrations runs migrations under traffic three times on each cluster: without faults, when no
// client may get any error; with blocks that lose their locks, when no client of another node may; and with disasters.
func TestSimulationOfMigrations(t *testing.T) {
	forSeeds(t, func(t *testing.T, seed int64, dir string) {
		synctest.Test(t, func(t *testing.T) {
			c, m := newCluster(t, dir, nodes), &migrations{}
			defer c.close()
			for _, member := range c.members {
				c.start(member)
			}
			if err := c.exec(c.members[0], m.tables()); err != nil {
				t.Fatal(err)
			}
			random := rand.New(rand.NewPCG(uint64(seed), 9))
			c.slowDown(random)
			c.work(m, random, 20*time.Second)
			m.loses = true
			for m.counts["loss of locks"][failed] < 3 && !t.Failed() {
				c.work(m, random, 30*time.Second)
			}
			for _, err := range m.refusals {
				t.Error(err)
			}
			m.loses = false
			c.runLoads(seed, random, []load{m})
			c.judgeLoads(random, []load{m})
			c.compare()
			c.checkNoLocks()
		})
	})
}

// work has the clients of a load work for some time.
func (c *cluster) work(l load, random *rand.Rand, lasts time.Duration) {
	ctx, done := context.WithTimeout(context.Background(), lasts)
	defer done()
	var running sync.WaitGroup
	for k := range l.clients() {
		w := c.worker(k, rand.New(rand.NewPCG(random.Uint64(), 0)))
		running.Go(func() { w.run(ctx, l) })
	}
	running.Wait()
}

func TestMigrationChecker(t *testing.T) {
	rows, counted := []outcome{committed, failed, unknown}, [...]int{committed: 5, failed: 2, unknown: 1}
	for _, c := range []struct {
		name  string
		ids   []int
		total int
		want  string
	}{
		{"good", []int{0}, 5, ""},
		{"in doubt", []int{0, 2}, 6, ""},
		{"lost", nil, 5, "row 0 (committed) is there 0 times"},
		{"refused", []int{0, 1}, 5, "row 1 (failed) is there 1 times"},
		{"twice", []int{0, 2, 2}, 5, "row 2 (unknown) is there 2 times"},
		{"too low", []int{0}, 4, "the total is 4"},
		{"too high", []int{0}, 7, "the total is 7"},
	} {
		expect(t, c.name, checkMigrated(rows, c.ids, counted, c.total), c.want)
	}
}

// A migration that has lost its locks must not destroy a table that has taken the name of the one which it has copied.
func TestLostLockOfReplacedTable(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) { makeTemplate(t, dir) })
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, dir, nodes)
		defer c.close()
		c.repair()
		for _, away := range []string{"DROP TABLE t", "ALTER TABLE t RENAME TO old"} {
			loser, winner := c.session(c.members[0]), c.session(c.members[1])
			loser.must("DROP TABLE IF EXISTS t, copy; CREATE TABLE t (n int); CREATE TABLE copy (n int)")
			loser.must("BEGIN; LOCK TABLE t; INSERT INTO copy TABLE t")
			c.isolate(c.members[0])
			winner.must(away + "; CREATE TABLE t (n int)")
			winner.must("INSERT INTO t VALUES (1)")
			c.repair()
			sqltest.Expect(t, loser.PgConn, "TRUNCATE t; COMMIT", "ERROR 40001")
			sqltest.Expect(t, winner.PgConn, "TABLE t", "1")
			loser.Close(t.Context())
			winner.Close(t.Context())
		}
	})
}
