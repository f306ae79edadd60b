package cluster_test

import (
	"context"
	"flag"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/integration/harness"
)

var (
	restartRounds = flag.Int("restart.rounds", 2, "how often TestRollingRestart restarts each node")
	restartWait   = flag.Duration("restart.wait", 700*time.Millisecond, "the longest that a write may take meanwhile; an election takes one to three seconds")
)

// pacer writes through one node all the time and remembers its longest wait. Between
// pause and resume the node is down, and nothing counts.
type pacer struct {
	node *harness.Node

	mu      sync.Mutex // guards all below
	away    bool
	longest time.Duration
	writes  int
	refused []error
}

func (p *pacer) run(ctx context.Context) {
	var c *pgconn.PgConn
	for ctx.Err() == nil {
		if c == nil || c.IsClosed() {
			var err error
			if c, err = pgconn.Connect(ctx, p.node.DSN()); err != nil {
				p.note(0, err)
				time.Sleep(5 * time.Millisecond)
				continue
			}
		}
		began := time.Now()
		_, err := c.Exec(context.Background(), "UPDATE paced SET n = n + 1 WHERE id = "+p.node.Name[1:]).ReadAll()
		p.note(time.Since(began), err)
		if err != nil {
			c.Close(context.Background())
		}
	}
	if c != nil {
		c.Close(context.Background())
	}
}

func (p *pacer) note(took time.Duration, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case p.away:
	case err != nil:
		p.refused = append(p.refused, err)
	default:
		p.writes++
		p.longest = max(p.longest, took)
	}
}

func (p *pacer) pause(away bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.away = away
}

// TestRollingRestart: every node is stopped and started again, the leader among them,
// while clients of all nodes write. Those of the other nodes see no error, and none of
// them waits for an election.
func TestRollingRestart(t *testing.T) {
	rounds, waitMax := *restartRounds, *restartWait
	c := harness.Start(t, 3)
	c.Nodes[0].MustQuery("CREATE TABLE paced(id int PRIMARY KEY, n int); INSERT INTO paced VALUES (1, 0), (2, 0), (3, 0)")
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	var running sync.WaitGroup
	pacers := make([]*pacer, len(c.Nodes))
	for i, n := range c.Nodes {
		pacers[i] = &pacer{node: n}
		running.Go(func() { pacers[i].run(ctx) })
	}
	var handovers atomic.Int32
	for round := range rounds {
		for i, n := range c.Nodes {
			if c.Leader() == n {
				handovers.Add(1)
			}
			pacers[i].pause(true)
			began := time.Now()
			n.Stop()
			stopped := time.Since(began)
			n.Start()
			n.WaitReady()
			pacers[i].pause(false)
			for _, p := range pacers {
				p.mu.Lock()
				t.Logf("round %d, restart of %s (stopped in %v): client of %s wrote %d times, waited at most %v", round, n.Name, stopped, p.node.Name, p.writes, p.longest)
				if p.longest > waitMax {
					t.Errorf("the client of %s waited for %v while %s was restarted", p.node.Name, p.longest, n.Name)
				}
				for _, err := range p.refused {
					t.Errorf("the client of %s got an error while %s was restarted: %v", p.node.Name, n.Name, err)
				}
				p.longest, p.writes, p.refused = 0, 0, nil
				p.mu.Unlock()
			}
		}
	}
	stop()
	running.Wait()
	if handovers.Load() == 0 {
		t.Error("no leader was restarted")
	}
}

// TestStopFreesLocks: the locks of the clients of a node that stops are free at once, be it
// the leader or not, and its own clients that wait for others do not hold it up.
func TestStopFreesLocks(t *testing.T) {
	const soon = 3 * time.Second // the locks of a dead node are kept for ten
	c := harness.Start(t, 3)
	c.Nodes[0].MustQuery("CREATE TABLE kept(id int PRIMARY KEY, n int); INSERT INTO kept VALUES (1, 0), (2, 0)")
	leader := c.Leader()
	for _, stopped := range []*harness.Node{c.Nodes[(slices.Index(c.Nodes, leader)+1)%3], leader} {
		other := c.Nodes[(slices.Index(c.Nodes, stopped)+1)%3]
		if other == leader {
			other = c.Nodes[(slices.Index(c.Nodes, stopped)+2)%3]
		}
		ctx := context.Background()
		holder, keeper, waiter := stopped.Connect(), other.Connect(), stopped.Connect()
		for _, s := range []struct {
			conn *pgconn.PgConn
			sql  string
		}{
			{holder, "BEGIN; UPDATE kept SET n = n + 1 WHERE id = 1 RETURNING n; SELECT pg_advisory_lock(1)"},
			{keeper, "BEGIN; UPDATE kept SET n = n + 1 WHERE id = 2 RETURNING n"},
		} {
			if _, err := s.conn.Exec(ctx, s.sql).ReadAll(); err != nil {
				t.Fatal(err)
			}
		}
		waits := make(chan error, 1)
		go func() {
			_, err := waiter.Exec(ctx, "UPDATE kept SET n = n + 1 WHERE id = 2 RETURNING n").ReadAll()
			waits <- err
		}()
		waitFor(t, "the client that waits", func() bool {
			return stopped.MustQuery("SELECT count(*) FROM pg_stat_activity WHERE wait_event_type = 'Lock'") == "1"
		})
		began := time.Now()
		ended := make(chan time.Duration, 1)
		go func() {
			stopped.Stop()
			ended <- time.Since(began)
		}()
		other.MustQuery("UPDATE kept SET n = n + 1 WHERE id = 1; SELECT pg_advisory_lock(1)")
		if took := time.Since(began); took > soon {
			t.Errorf("%s was stopped: its clients' locks were kept for %v", stopped.Name, took)
		}
		if took := <-ended; took > soon {
			t.Errorf("%s took %v to stop", stopped.Name, took)
		}
		// Who has handed over forgets the locks of rows at its next sweep, which may come first.
		if err := <-waits; err == nil && stopped != leader || err != nil && !strings.Contains(err.Error(), "57P01") {
			t.Errorf("the client that waited got %v", err)
		}
		keeper.Exec(ctx, "ROLLBACK").ReadAll()
		stopped.Start()
		stopped.WaitReady()
	}
}

// TestSignals: a client cancels the statement of another, or ends it, on whatever node it is.
func TestSignals(t *testing.T) {
	c := harness.Start(t, 2)
	ctx := context.Background()
	const find = " FROM pg_locks WHERE locktype = 'advisory' AND objid = 77"
	for i, n := range c.Nodes {
		victim := n.Connect()
		if _, err := victim.Exec(ctx, "SELECT pg_advisory_lock(77)").ReadAll(); err != nil {
			t.Fatal(err)
		}
		slept := make(chan error, 1)
		go func() {
			_, err := victim.Exec(ctx, "SELECT pg_sleep(100)").ReadAll()
			slept <- err
		}()
		waitFor(t, "the statement to run", func() bool {
			return n.MustQuery("SELECT count(*) FROM pg_stat_activity WHERE state = 'active' AND query = 'SELECT pg_sleep(100)'") == "1"
		})
		if got := c.Nodes[0].MustQuery("SELECT pg_cancel_backend(pid)" + find); got != "t" {
			t.Errorf("cancel on node %d answered %q", i, got)
		}
		if err := <-slept; err == nil || !strings.Contains(err.Error(), "57014") {
			t.Errorf("the canceled statement on node %d got %v", i, err)
		}
		if got := c.Nodes[0].MustQuery("SELECT pg_terminate_backend(pid, 10000)" + find); got != "t" {
			t.Errorf("terminate on node %d answered %q", i, got)
		}
		if _, err := victim.Exec(ctx, "SELECT 1").ReadAll(); err == nil || !strings.Contains(err.Error(), "57P01") {
			t.Errorf("the ended session on node %d got %v", i, err)
		}
	}
}

// TestLeaderCannotWrite: a leader whose files cannot grow any more, as on a full disk, gives
// way at once, while its clients' statements wait for the log that it cannot apply.
func TestLeaderCannotWrite(t *testing.T) {
	const waitMax = 2 * time.Second // it was twenty
	c := harness.Start(t, 3)
	leader := c.Leader()
	leader.MustQuery("CREATE TABLE paced(id int PRIMARY KEY, n int); INSERT INTO paced VALUES (1, 0), (2, 0), (3, 0)")
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	var running sync.WaitGroup
	var pacers []*pacer
	for _, n := range c.Nodes {
		for range 4 {
			p := &pacer{node: n, away: n == leader}
			pacers = append(pacers, p)
			running.Go(func() { p.run(ctx) })
		}
	}
	time.Sleep(200 * time.Millisecond) // some writes under this leader
	if out, err := harness.Run(t, nil, "prlimit", "--pid", strconv.Itoa(leader.PID()), "--fsize=4096"); err != nil {
		t.Fatalf("prlimit: %v %s", err, out)
	}
	if code := leader.WaitExit(); code != 1 {
		t.Errorf("the leader ended with code %d", code)
	}
	if c.Leader() == leader {
		t.Error("the node that stopped still leads")
	}
	time.Sleep(200 * time.Millisecond) // some writes under the next
	stop()
	running.Wait()
	for _, p := range pacers {
		if p.longest > waitMax || len(p.refused) > 0 {
			t.Errorf("a client of %s waited for %v and got errors %v", p.node.Name, p.longest, p.refused)
		}
	}
	if strings.Contains(leader.Log(), "goroutine ") {
		t.Error("the leader ended with a panic")
	}
}
