package cluster_test

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/integration/harness"
)

var (
	failoverTime   = flag.Duration("failover.time", time.Second, "for how long TestFailover has full load before the first death")
	failoverDeaths = flag.Int("failover.deaths", 1, "how many leaders die then, in each way")
	failoverJudge  = flag.Bool("failover.judge", false, "fail for an election under load, and for a median above 0.6 s")
)

const (
	failoverClients = 24
	failoverRows    = 10000
	failoverMedian  = 600 * time.Millisecond
)

// failoverLoad are the statements that the clients of TestFailover draw from, for a row. Queries make nodes hold read leases.
var failoverLoad = []string{
	"UPDATE loaded SET n = n + 1 WHERE id = %d", "BEGIN; UPDATE loaded SET pad = repeat('x', n %% 2000) WHERE id = %d; COMMIT",
	"SELECT n FROM loaded WHERE id = %d", "SELECT sum(n) FROM loaded WHERE id < %d",
}

// TestFailover measures the profile datacenter (make failover). Clients that never pause work on all three nodes. For a time
// there is to be no election. Then leaders die: some fall silent, as when their machine fails, and the processes of others end.
func TestFailover(t *testing.T) {
	c := harness.Prepare(t, 3)
	for i, n := range c.Nodes {
		if n.Args = []string{"--profile", "datacenter"}; i > 0 {
			n.Join = c.Nodes[0].Peer
		}
		n.Start()
		n.WaitReady()
	}
	c.WaitVoters(3)
	c.Nodes[0].MustQuery(fmt.Sprintf("CREATE TABLE loaded(id int PRIMARY KEY, n int, pad text); INSERT INTO loaded SELECT generate_series(-3, %d), 0", failoverRows))
	term := func() uint64 {
		s, err := c.Leader().Status()
		if err != nil {
			t.Fatal(err)
		}
		return s.Term
	}
	before := term()

	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()
	var done atomic.Int64
	for i := range failoverClients {
		running.Go(func() { load(ctx, c.Nodes[i%3].DSN(), &done) })
	}
	time.Sleep(*failoverTime)
	elections := term() - before
	t.Logf("%v of full load: %d statements, %d elections", *failoverTime, done.Load(), elections)
	if *failoverJudge && elections > 0 {
		t.Error("there was an election under load")
	}

	for _, death := range []syscall.Signal{syscall.SIGSTOP, syscall.SIGKILL} {
		var gaps []time.Duration
		for range *failoverDeaths {
			gaps = append(gaps, killLeader(t, c, death).Round(time.Millisecond))
		}
		slices.Sort(gaps)
		if len(gaps) == 0 {
			continue
		}
		t.Logf("leader %v: median %v without a write, of %v", death, gaps[len(gaps)/2], gaps)
		if *failoverJudge && gaps[len(gaps)/2] > failoverMedian {
			t.Errorf("the median is above %v", failoverMedian)
		}
	}
}

// load runs statements until ctx ends, and connects again when its node has died.
func load(ctx context.Context, dsn string, done *atomic.Int64) {
	for ; ctx.Err() == nil; time.Sleep(20 * time.Millisecond) {
		conn, err := pgconn.Connect(ctx, dsn)
		if err != nil {
			continue
		}
		for err == nil {
			if _, err = conn.Exec(ctx, fmt.Sprintf(failoverLoad[rand.IntN(len(failoverLoad))], rand.IntN(failoverRows))).ReadAll(); err == nil {
				done.Add(1)
			}
		}
		conn.Close(context.Background())
	}
}

// killLeader returns after how long both other nodes have committed a block that began with the leader's death, and that needs
// the lock of a row. It starts the node again.
func killLeader(t *testing.T, c *harness.Cluster, death syscall.Signal) time.Duration {
	t.Helper()
	leader := c.Leader()
	var clients []*pgconn.PgConn
	for _, n := range c.Nodes {
		if n != leader {
			clients = append(clients, n.Connect())
		}
	}
	began := time.Now()
	if err := syscall.Kill(leader.PID(), death); err != nil {
		t.Fatal(err)
	}
	var writing sync.WaitGroup
	for i, conn := range clients {
		writing.Go(func() {
			defer conn.Close(context.Background())
			if _, err := conn.Exec(t.Context(), fmt.Sprintf("BEGIN; UPDATE loaded SET n = n + 1 WHERE id = %d; COMMIT", -1-i)).ReadAll(); err != nil {
				t.Errorf("after the leader's death: %v", err)
			}
		})
	}
	writing.Wait()
	gap := time.Since(began)
	leader.Kill()
	leader.Start()
	leader.WaitReady()
	time.Sleep(time.Second) // a node that has started gives no vote at first
	return gap
}
