package workloads

import (
	"context"
	"flag"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/integration/harness"
	"polyreme/internal/golden"
)

var (
	lasts = flag.Duration("time", 400*time.Millisecond, "how long each workload runs at least")
	kills = flag.Int("kills", 2, "how many leaders are killed")
	only  = flag.String("only", "", "the workloads that run while leaders are killed, as a regular expression")
)

// turnsMin is how many turns of a workload must be acknowledged, however slow the machine is.
const turnsMin = 20

// setUp returns three servers that have the role of the clients. Of PostgreSQL they are the same one, and the cluster is nil.
func setUp(t *testing.T) (c *harness.Cluster, servers []*server) {
	if dsn := golden.Oracle(); dsn != "" {
		servers = slices.Repeat([]*server{{dsn: dsn}}, 3)
	} else {
		c = harness.Start(t, 3)
		for _, n := range c.Nodes {
			servers = append(servers, &server{dsn: n.DSN()})
		}
	}
	admin, err := pgconn.Connect(t.Context(), servers[0].dsn)
	if err != nil {
		t.Fatal(err)
	}
	must := func(sql string) {
		if _, err := admin.Exec(context.Background(), sql).ReadAll(); err != nil {
			t.Fatal(err)
		}
	}
	must("CREATE ROLE app LOGIN; GRANT CREATE ON DATABASE postgres TO app")
	t.Cleanup(func() {
		if c == nil {
			must("DROP OWNED BY app; DROP ROLE app")
		}
		admin.Close(context.Background())
	})
	return c, servers
}

// await waits until each of some runs has had so many more turns acknowledged. With beside, the clients beside
// them must have come to their end once more, too.
func await(runs []*run, more int, beside bool) {
	turns, besides := make([]int, len(runs)), make([]int, len(runs))
	for i, r := range runs {
		turns[i], besides[i] = r.done(acknowledged)
	}
	began := time.Now()
	for i, r := range runs {
		for ; !r.failed(); time.Sleep(20 * time.Millisecond) {
			if t, b := r.done(acknowledged); t >= turns[i]+more && (!beside || r.beside == "" || b > besides[i]) {
				break
			}
			if time.Since(began) > hangsAfter {
				r.t.Errorf("%s does not get on", r.name)
				break
			}
		}
	}
}

func TestWorkloads(t *testing.T) {
	c, servers := setUp(t)
	for _, w := range workloads {
		t.Run(w.name, func(t *testing.T) {
			r := start(t, &w, servers, 2, 0)
			over := time.After(*lasts)
			await([]*run{r}, turnsMin, true)
			<-over
			r.finish(servers[1])
		})
	}
	if c != nil {
		harness.CompareFiles(t, c.Nodes)
	}
}

// All workloads run at once, each with a client on every node.
func TestWorkloadsWhileLeadersDie(t *testing.T) {
	if golden.Oracle() != "" {
		t.Fatal("PostgreSQL has no leader: leave this test out with -skip")
	}
	c, servers := setUp(t)
	var runs []*run
	for _, w := range workloads {
		if regexp.MustCompile(*only).MatchString(w.name) {
			runs = append(runs, start(t, &w, servers, 1, 100*time.Millisecond))
		}
	}
	for range *kills {
		await(runs, 2, true)
		leader := c.Leader()
		s := servers[slices.Index(c.Nodes, leader)]
		s.life.Add(1)
		leader.Kill()
		killed := time.Now()
		await(slices.DeleteFunc(slices.Clone(runs), func(r *run) bool { return r.advisory }), 3, false) // more than were under way
		t.Logf("the workloads went on within %v of the death of %s", time.Since(killed).Round(time.Millisecond), leader.Name)
		leader.Start()
		leader.WaitReady()
		s.life.Add(1)
	}
	await(runs, 2, true)
	for _, r := range runs {
		r.stop.Store(true)
	}
	for _, r := range runs {
		r.finish(servers[0])
	}
	harness.CompareFiles(t, c.Nodes)
}
