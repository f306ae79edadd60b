package simtest

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"polyreme/internal/sqltest"
	"polyreme/sqlfsm/databases"
)

// in runs statements in a database, once, and returns what sqltest.Run does.
func (c *cluster) in(m *member, database, sql string) string {
	ctx, done := context.WithTimeout(context.Background(), 10*time.Second)
	defer done()
	conn, err := c.connectTo(ctx, m, database)
	if err != nil {
		return err.Error()
	}
	defer conn.Close(ctx)
	return sqltest.Run(conn, sql)
}

var tenants = []string{"postgres", "one", "two"}

func startTenants(t *testing.T, dir string, logBytes uint64) *cluster {
	c := newCluster(t, dir, nodes)
	c.logBytes = logBytes
	for _, m := range c.members {
		c.start(m)
	}
	t.Cleanup(c.close)
	c.compare()
	for _, name := range tenants {
		c.in(c.members[0], "postgres", "CREATE DATABASE "+name)
		if got := c.in(c.members[1], name, "CREATE TABLE t (id serial, mark text, pad text)"); got != "" {
			t.Fatal(got)
		}
	}
	return c
}

// TestSimulationOfDatabases writes to several databases while others are copied and dropped, roles change, and nodes
// die or fall behind the log. What was acknowledged is there once, and all files are equal.
func TestSimulationOfDatabases(t *testing.T) {
	forSeeds(t, func(t *testing.T, seed int64, dir string) {
		synctest.Test(t, func(t *testing.T) {
			c := startTenants(t, dir, 16<<10)
			ctx, stop := context.WithCancel(t.Context())
			var clients sync.WaitGroup
			acknowledged := make([][]string, 2*len(tenants))
			for i := range acknowledged {
				clients.Go(func() {
					for n := 0; ctx.Err() == nil; n++ {
						mark := fmt.Sprint(i, "-", n)
						sql := fmt.Sprintf("INSERT INTO t (mark, pad) VALUES ('%s', '%2000s') RETURNING mark", mark, "")
						if n%4 == 3 {
							sql = "BEGIN; " + sql + `; CREATE ROLE "` + mark + `"; GRANT ALL ON t TO "` + mark + `"; COMMIT; SELECT '` + mark + "'"
						}
						if strings.HasSuffix(c.in(c.members[(i+n)%nodes], tenants[i/2], sql), mark) {
							acknowledged[i] = append(acknowledged[i], mark)
						}
						time.Sleep(time.Second)
					}
				})
			}
			clients.Go(func() {
				for n := 0; ctx.Err() == nil; n++ {
					c.in(c.members[n%nodes], "two", fmt.Sprintf("CREATE DATABASE copy%d TEMPLATE one", n))
					c.in(c.members[(n+1)%nodes], fmt.Sprint("copy", n), "DELETE FROM t WHERE id % 2 = 0")
					c.in(c.members[n%nodes], "one", fmt.Sprintf("DROP DATABASE copy%d WITH (FORCE)", n-2))
					time.Sleep(4 * time.Second)
				}
			})
			c.disturb(rand.New(rand.NewPCG(uint64(seed), 0)))
			stop()
			clients.Wait()
			c.compare()
			for i, marks := range acknowledged {
				once := strings.Fields(c.in(c.members[i%nodes], tenants[i/2], "SELECT string_agg(mark, ' ') FROM (SELECT mark FROM t GROUP BY 1 HAVING count(*) = 1) s"))
				if len(marks) == 0 || slices.ContainsFunc(marks, func(mark string) bool { return !slices.Contains(once, mark) }) {
					t.Errorf("%s has %v once, acknowledged were %v", tenants[i/2], once, marks)
				}
			}
		})
	})
}

// disturb takes one node after another away for a while, in the middle of what it does.
func (c *cluster) disturb(r *rand.Rand) {
	for _, from := range c.members {
		for _, to := range c.members {
			c.net.SetDelay(from.name, to.name, time.Duration(r.IntN(30))*time.Millisecond)
		}
	}
	for range 4 {
		time.Sleep(time.Duration(1000+r.IntN(3000)) * time.Millisecond)
		m, away := c.members[r.IntN(nodes)], time.Duration(r.IntN(20_000))*time.Millisecond
		if r.IntN(2) == 0 {
			c.crash(m)
			time.Sleep(away)
			c.start(m)
		} else {
			c.net.Isolate(m.name, "n0", "n1", "n2")
			time.Sleep(away)
			c.net.Heal()
		}
	}
}

// TestFilesAtTheirOwnPace: a loss of power has taken the last entries from one file, and not from the others.
func TestFilesAtTheirOwnPace(t *testing.T) {
	dir, saved := t.TempDir(), t.TempDir()
	synctest.Test(t, func(t *testing.T) { makeTemplate(t, dir) })
	synctest.Test(t, func(t *testing.T) {
		c := startTenants(t, dir, 0)
		m := c.members[2]
		file := filepath.Join(databases.OthersDir(m.dir), c.in(m, "one", "SELECT oid FROM pg_database WHERE datname = 'one'"))
		restart := func(from, to string) {
			c.compare()
			c.crash(m)
			if err := errors.Join(os.RemoveAll(to), copyDir(from, to)); err != nil {
				t.Fatal(err)
			}
			c.start(m)
			c.compare()
		}
		restart(file, saved)
		for _, name := range slices.Repeat(tenants, 5) {
			c.in(m, name, "INSERT INTO t DEFAULT VALUES")
		}
		restart(saved, file)
		for _, name := range tenants {
			if got := c.in(m, name, "SELECT count(*) FROM t"); got != "5" {
				t.Errorf("%s has %s rows", name, got)
			}
		}
	})
}
