package simtest

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/sqltest"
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
	writes := rand.New(rand.NewPCG(random.Uint64(), 0))
	c.interrupt(random, sql, fault, keys, "SELECT count(*) FROM pg_class WHERE relname = 'built'", func(writer *pgconn.PgConn) {
		if writes.IntN(16) == 0 { // a large write
			sqltest.Run(writer, littleMemory+"; UPDATE register SET word = md5(word)")
		}
		sqltest.Run(writer, fmt.Sprintf("UPDATE register SET word = md5(word), n = %d WHERE id = %d", writes.IntN(7), 1+writes.IntN(indexedRows)))
	})
	c.want(c.leader(), "DROP INDEX IF EXISTS built; ALTER TABLE register ALTER word DROP NOT NULL", "")
}

// TestSimulationOfLargeTransactions does the same to transactions whose tables are replaced. Others insert meanwhile.
func TestSimulationOfLargeTransactions(t *testing.T) {
	const table = `DROP TABLE IF EXISTS register, twin; CREATE TABLE register (id int PRIMARY KEY, word text UNIQUE, n int);
		INSERT INTO register SELECT n, md5(n::text), 0 FROM generate_series(1, 300) n`
	// done is 1 if all of a statement has happened and 0 if nothing has. records are those that it sends.
	statements := []struct {
		sql, done string
		records   int
	}{
		{"UPDATE register SET n = 1, word = word || 'x' WHERE id > 0", "SELECT sum(n) / 300 + sum(n) % 300 * 2 FROM register", 600},
		{"INSERT INTO register SELECT n, n, 1 FROM generate_series(301, 600) n", "SELECT sum(n) / 300 + sum(n) % 300 * 2 FROM register", 1200},
		{"ALTER TABLE register ALTER n TYPE text USING 1 - n", "SELECT min(n) FROM register WHERE id > 0", 600},
		{
			"BEGIN; CREATE TABLE twin AS SELECT * FROM register WHERE id > 0; ALTER TABLE twin ADD PRIMARY KEY (word); UPDATE register SET n = 1 WHERE id = 1; COMMIT",
			"SELECT (count(*) + (SELECT n FROM register WHERE id = 1) * 3) / 4 + count(*) * (SELECT 1 - n FROM register WHERE id = 1) * 2 FROM pg_class WHERE relname = 'twin'", 600,
		},
	}
	forSeeds(t, func(t *testing.T, seed int64, dir string) {
		synctest.Test(t, func(t *testing.T) {
			c, random := newCluster(t, dir, nodes), rand.New(rand.NewPCG(uint64(seed), 12))
			defer c.close()
			c.repair()
			c.slowDown(random)
			for round := range 12 {
				c.want(c.leader(), table, "")
				s, tried, inserted := statements[(round+round/4+int(seed))%len(statements)], 0, []string{"1"}
				c.interrupt(random, s.sql, round%4, []int{0, s.records / 2, s.records - 150}[round/4], s.done, func(writer *pgconn.PgConn) {
					if tried++; sqltest.Run(writer, fmt.Sprintf("INSERT INTO register (id) VALUES (%d)", -tried)) == "" {
						inserted = append(inserted, strconv.Itoa(-tried))
					}
				})
				if there := c.number("SELECT count(*) FROM register WHERE id IN (" + strings.Join(inserted, ", ") + ")"); there != len(inserted) {
					t.Errorf("beside %s: %d of %d acknowledged rows are there", s.sql, there, len(inserted))
				}
			}
			c.checkNoLocks()
		})
	})
}

// The same for changes to a small part of a table. The last faults come while the nodes get ready for them.
func TestSimulationOfPatches(t *testing.T) {
	const (
		table = `DROP TABLE IF EXISTS register; CREATE TABLE register (id int PRIMARY KEY, word text UNIQUE, n int, filler text);
			INSERT INTO register SELECT n, n, 0, repeat('x', 5000) FROM generate_series(1, 200) n`
		records = 100 // each changed row fills one
	)
	forSeeds(t, func(t *testing.T, seed int64, dir string) {
		synctest.Test(t, func(t *testing.T) {
			c, random := newCluster(t, dir, nodes), rand.New(rand.NewPCG(uint64(seed), 13))
			defer c.close()
			c.repair()
			c.want(c.leader(), table, "")
			c.slowDown(random)
			for round := 1; round <= 8; round++ {
				tried, inserted := 0, []string{"1"}
				sql := fmt.Sprintf("UPDATE register SET n = %d, word = repeat(md5(id || '-%[1]d'), 20), filler = repeat('%[1]d', 5000) WHERE id > 0 AND id %% 2 = 0", round)
				if (round+round/4+int(seed))%2 == 0 {
					sql = fmt.Sprintf("BEGIN; ALTER TABLE register ADD c%d int DEFAULT 1; %s; COMMIT", round, sql)
				}
				done := fmt.Sprintf("SELECT count(*) / 100 + count(*) %% 100 * 2 FROM register WHERE n = %d", round)
				c.interrupt(random, sql, round%4, []int{records / 3, records}[(round-1)/4], done, func(writer *pgconn.PgConn) {
					if tried++; sqltest.Run(writer, fmt.Sprintf("INSERT INTO register (id) VALUES (%d)", -tried-round*1e6)) == "" {
						inserted = append(inserted, strconv.Itoa(-tried-round*1e6))
					}
				})
				if there := c.number("SELECT count(*) FROM register WHERE id IN (" + strings.Join(inserted, ", ") + ")"); there != len(inserted) {
					t.Errorf("beside %s: %d of %d acknowledged rows are there", sql, there, len(inserted))
				}
			}
			c.checkNoLocks()
		})
	})
}

// A majority does not need the slowest node, but large work goes at its pace.
func TestLargeWorkWaitsForASlowFollower(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, dir, nodes)
		defer c.close()
		c.repair()
		leader := c.leader()
		slow, client := c.members[(index(c.members, leader)+1)%nodes], c.session(leader)
		defer client.Close(context.Background())
		applied := func(m *member) int { return number(m.ask("SELECT idx FROM polyreme_applied")) }
		client.must(littleMemory)
		slow.slow.Store(int64(slowMax))
		began, behind, ended := applied(leader), 0, make(chan struct{})
		go func() {
			defer close(ended)
			client.must("CREATE TABLE wide AS SELECT repeat('x', 2000) FROM generate_series(1, 600)")
		}()
		for over := false; !over; time.Sleep(10 * time.Millisecond) {
			over, behind = isClosed(ended), max(behind, applied(leader)-applied(slow))
		}
		if entries := applied(leader) - began; entries < 150 || behind > 40 {
			t.Errorf("it was behind by %d of %d entries", behind, entries)
		}
	})
}

// interrupt runs a statement that sends keys or rows ahead, with a fault when the leader has so many of them. done is a query
// that gives 1 if the statement has happened, else 0. Another client calls write again and again.
func (c *cluster) interrupt(random *rand.Rand, sql string, fault, keys int, done string, write func(*pgconn.PgConn)) {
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
	running.Go(func() {
		for !isClosed(ended) && !writer.IsClosed() {
			write(writer.PgConn)
			time.Sleep(20 * time.Millisecond)
		}
	})
	for !isClosed(ended) && leader.builtKeys() < keys { // A follower may apply the last pieces together with the entry.
		time.Sleep(min(c.latency+time.Microsecond, time.Millisecond))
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

	outcome := c.number(done)
	there := outcome == 1
	c.t.Logf("fault %d at %d keys of %s: %q, done %v", fault, keys, sql, answer, there)
	unknown, mustSucceed := answer == "ERROR conn closed" || answer == "ERROR 08007", fault == 2 && home != leader
	if right := answer == "" && there || answer == "ERROR 40001" && !there || unknown; !right || outcome > 1 || mustSucceed && answer != "" {
		c.t.Errorf("fault %d at %d keys: %s has answered %q, and is done: %d", fault, keys, sql, answer, outcome)
	}
	c.compare()
	for _, m := range c.members {
		left := m.ask("SELECT count(*) FROM sqlite_schema WHERE name LIKE 'polyreme_build%'")
		if says := m.checkFile(); says != "ok" || left != "0" {
			c.t.Errorf("fault %d at %d keys of %s: %s has %s things left of the build, and says %.200s", fault, keys, sql, m.name, left, says)
		}
	}
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// builtKeys returns how many keys or rows a node has of what is being built, -1 before the build.
func (m *member) builtKeys() (keys int) {
	tables := m.ask("SELECT group_concat(name) FROM sqlite_schema WHERE type = 'table' AND name LIKE 'polyreme_build%'")
	if tables == "" {
		return -1
	}
	for table := range strings.SplitSeq(tables, ",") {
		if !strings.HasSuffix(table, "_changed") {
			keys += number(m.ask("SELECT count(*) FROM " + table))
		}
	}
	return keys
}
