package session_test

import (
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"polyreme/internal/sqltest"
	"polyreme/raftlog"
)

// stepCost is what a statement of a short block costs: the entries and the other messages of a follower, and the allocations at the leader.
type stepCost struct {
	sql                         string
	entries, calls, allocations int64
}

// TestCostOfBlocks pins these costs, for which it needs no clock. Lower the numbers when a change allows that.
func TestCostOfBlocks(t *testing.T) {
	block := []stepCost{
		{"BEGIN", 0, 0, 18},
		{"UPDATE account SET balance = balance + 1 WHERE id = 7", 0, 1, 200},
		{"SELECT balance FROM account WHERE id = 7", 0, 0, 70},
		{"INSERT INTO history VALUES (7, 1)", 0, 0, 108},
		{"COMMIT", 1, 0, 100},
	}
	synctest.Test(t, func(t *testing.T) {
		c := sqltest.StartWith(t, 2, sqltest.Options{Unchecked: true})
		leader, follower := c.Nodes[0].Connect(), c.Nodes[1].Connect()
		must(t, leader, `CREATE TABLE account (id int PRIMARY KEY, balance int, note text); CREATE TABLE history (account int, delta int);
			INSERT INTO account SELECT generate_series(1, 1000), 0, 'x'; ANALYZE account`)
		time.Sleep(time.Minute) // The gates of the locks open.
		var entries atomic.Int64
		c.Watch(func(*raftlog.Entry) { entries.Add(1) })

		const rounds = 51 // The median leaves out planning, and the work of timers.
		costs := make([]struct{ entries, calls, allocations [rounds]int64 }, len(block))
		for round := range rounds {
			for i, step := range block {
				synctest.Wait()
				costs[i].allocations[round] = int64(allocationsOf(t, leader, step.sql))
			}
			for i, step := range block {
				synctest.Wait()
				logged, called := entries.Load(), c.Calls()
				must(t, follower, step.sql)
				costs[i].entries[round], costs[i].calls[round] = entries.Load()-logged, c.Calls()-called
			}
		}
		median := func(all [rounds]int64) int64 { return slices.Sorted(slices.Values(all[:]))[rounds/2] }
		for i, want := range block {
			got := stepCost{want.sql, median(costs[i].entries), median(costs[i].calls), median(costs[i].allocations)}
			if got.entries != want.entries || got.calls != want.calls || got.allocations > want.allocations {
				t.Errorf("got %+v, want %+v", got, want)
			}
		}
	})
}
