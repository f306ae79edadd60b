package simtest

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"polyreme/internal/sqltest"
	"polyreme/raftlog"
)

// With so little memory the table is a large one, and a piece has about ten keys.
const (
	indexedRows  = 200
	littleMemory = "SET polyreme.workspace_mem = '1MB'"
)

var indexedTable = fmt.Sprintf(`CREATE TABLE register (id int PRIMARY KEY, word text, n int);
	INSERT INTO register SELECT n, md5(n::text), nullif(n %% 7, 0) FROM generate_series(1, %d) n`, indexedRows)

var buildStatements = []string{
	"CREATE INDEX built ON register (n DESC, upper(word))",
	"CREATE UNIQUE INDEX CONCURRENTLY built ON register (word) WHERE id > 0",
	"BEGIN; ALTER TABLE register ALTER word SET NOT NULL; CREATE UNIQUE INDEX built ON register (word); SELECT pg_sleep(0.1); COMMIT",
	"CREATE INDEX CONCURRENTLY built ON register (n, word)",
}

// TestSimulationOfIndexBuilds ends the client of a build, its node, the leader or the network between them: when the build has just begun, has
// half of its keys, or nearly all. Others write to the table meanwhile.
func TestSimulationOfIndexBuilds(t *testing.T) {
	forSeeds(t, func(t *testing.T, seed int64, dir string) {
		synctest.Test(t, func(t *testing.T) {
			c, random := newCluster(t, dir, nodes), rand.New(rand.NewPCG(uint64(seed), 11))
			defer c.close()
			c.repair()
			c.slowDown(random)
			c.want(c.members[0], "DROP TABLE IF EXISTS register;"+indexedTable, "")
			for round := range 12 {
				sql := buildStatements[(round+round/4+int(seed))%len(buildStatements)]
				c.interruptBuild(random, sql, round%4, []int{0, indexedRows / 2, indexedRows - 30}[round/4])
			}
			c.checkNoLocks()
		})
	})
}

// interruptBuild runs a statement that builds an index, with a fault when that has so many keys.
func (c *cluster) interruptBuild(random *rand.Rand, sql string, fault, keys int) {
	leader, home := c.leader(), c.members[random.IntN(nodes)]
	client, writer := c.session(home), c.session(c.members[(index(c.members, home)+1)%nodes])
	client.must(littleMemory)
	var answer string
	var running sync.WaitGroup
	ended := make(chan struct{})
	running.Go(func() {
		defer close(ended)
		answer = sqltest.Run(client.PgConn, sql)
	})
	writes := rand.New(rand.NewPCG(random.Uint64(), 0))
	running.Go(func() {
		for !isClosed(ended) && !writer.IsClosed() {
			sqltest.Run(writer.PgConn, fmt.Sprintf("UPDATE register SET word = md5(word), n = %d WHERE id = %d", writes.IntN(7), 1+writes.IntN(indexedRows)))
			time.Sleep(20 * time.Millisecond)
		}
	})
	for !isClosed(ended) && home.builtKeys() < keys {
		time.Sleep(time.Millisecond)
	}
	if isClosed(ended) {
		c.t.Errorf("%s has ended before it had %d keys: %q", sql, keys, answer)
	}
	time.Sleep(time.Duration(keys * random.IntN(100) * int(time.Microsecond)))
	switch fault {
	case 0:
		client.Conn().Close()
	case 1:
		c.crash(home)
	case 2:
		c.crash(leader)
	case 3:
		c.isolate(home)
	}
	time.Sleep(8 * time.Second)
	c.repair()
	running.Wait()
	client.Close(context.Background())
	writer.Close(context.Background())
	time.Sleep(3 * time.Second)

	there := c.number("SELECT count(*) FROM pg_class WHERE relname = 'built'") == 1
	c.t.Logf("fault %d at %d keys of %s: %q, index %v", fault, keys, sql, answer, there)
	unknown, mustSucceed := answer == "ERROR conn closed" || answer == "ERROR 08007", fault == 2 && home != leader
	if right := answer == "" && there || answer == "ERROR 40001" && !there || unknown; !right || mustSucceed && answer != "" {
		c.t.Errorf("fault %d at %d keys: %s has answered %q, and the index is there: %v", fault, keys, sql, answer, there)
	}
	c.compare()
	for _, m := range c.members {
		left := m.ask("SELECT count(*) FROM sqlite_schema WHERE name LIKE 'polyreme_build%'")
		if says := m.ask("PRAGMA integrity_check"); says != "ok" || left != "0" {
			c.t.Errorf("fault %d at %d keys of %s: %s has %s things left of the build, and says %.200s", fault, keys, sql, m.name, left, says)
		}
	}
	c.want(home, "DROP INDEX IF EXISTS built; ALTER TABLE register ALTER word DROP NOT NULL", "")
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// builtKeys returns how many keys a node has of the index that is being built, -1 before the build.
func (m *member) builtKeys() int {
	switch table := m.ask("SELECT min(name) FROM sqlite_schema WHERE type = 'table' AND name LIKE 'polyreme_build%'"); {
	case table == "":
		return -1
	case strings.HasSuffix(table, "_changed"):
		return 0
	default:
		return number(m.ask("SELECT count(*) FROM " + table))
	}
}

// A node of format 5 would stop at the entries of a build.
func TestIndexBuildBesideFormat5(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, dir, nodes)
		defer c.close()
		for _, m := range c.members {
			m.knows = raftlog.Version5
			c.start(m)
		}
		time.Sleep(30 * time.Second) // all become voters
		for _, m := range c.members[1:] {
			c.crash(m)
			m.knows = raftlog.Newest
			c.repair()
		}
		client := c.session(c.members[1])
		defer client.Close(context.Background())
		client.must(indexedTable + ";" + littleMemory)
		for _, sql := range buildStatements {
			before := c.members[1].run.Store().AppliedIndex()
			client.must(sql)
			if entries := c.members[1].run.Store().AppliedIndex() - before; entries > 10 {
				t.Errorf("%s has taken %d entries", sql, entries)
			}
			client.must("DROP INDEX built")
		}
		c.compare()
	})
}
