package random

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"polyreme/internal/sqltest"
)

// TestSortedUpsertsDoNotDeadlock: statements that take their keys in one order may have to be repeated above READ COMMITTED, but
// never wait in a circle.
func TestSortedUpsertsDoNotDeadlock(t *testing.T) {
	for _, level := range []string{"REPEATABLE READ", "SERIALIZABLE"} {
		synctest.Test(t, func(t *testing.T) {
			nodes := sqltest.Start(t, sessionsMax).Nodes
			must(t, connect(t, nodes[0].Config()), "CREATE SCHEMA random; CREATE TABLE t(id int PRIMARY KEY, n int); CREATE TABLE u(id text PRIMARY KEY, n int)")
			var running sync.WaitGroup
			for who := range crowdSize {
				conn, random := connect(t, nodes[who%len(nodes)].Config()), rand.New(rand.NewPCG(*from, uint64(who)))
				running.Go(func() {
					for round := range 4 * int(*seeds) {
						var rows []string
						for key := 100 + round/4*6; len(rows) < 4; key += 1 + random.IntN(3) {
							rows = append(rows, fmt.Sprintf("(%d, 1)", key))
						}
						upsert := fmt.Sprintf("INSERT INTO %c AS x VALUES %s ON CONFLICT (id) DO UPDATE SET n = x.n + 1", "tu"[round/20%2], strings.Join(rows, ", "))
						for _, sql := range []string{"BEGIN ISOLATION LEVEL " + level + "; SELECT 1", upsert, "COMMIT"} {
							time.Sleep(time.Duration(random.Int64N(int64(crowdPause))))
							if got := sqltest.Run(conn, sql); strings.Contains(got, "40P01") || strings.Contains(got, "XX000") {
								t.Errorf("%s: %s: %s", level, sql, got)
							}
						}
					}
				})
			}
			running.Wait()
		})
	}
}
