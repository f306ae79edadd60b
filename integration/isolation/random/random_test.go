package random

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/golden"
	"polyreme/internal/sqltest"
)

var (
	seeds = flag.Uint64("seeds", 30, "how many schedules of each theme to run")
	from  = flag.Uint64("from", 1, "the first seed")

	repeatable = flag.Int("repeatable", 1, "how many of four blocks are at REPEATABLE READ")
	themes     = flag.String("themes", "testdata", "the directory of the themes")
)

const (
	sessionsMax = 3
	// waitsAfter is when, on simulated time, a statement without an answer waits.
	waitsAfter = 300 * time.Millisecond
	// gatesOpenAfter is when the fast path of locks is open again after a schedule.
	gatesOpenAfter = 4 * time.Second
	// deadlockTimeout is that of all sessions. Each wait has had its check before the next statement is sent, so the
	// victim of a deadlock is the one that closes the circle.
	deadlockTimeout = 2 * time.Millisecond
	endsAfter       = 20 * time.Second
)

func TestRandomSchedules(t *testing.T) {
	config, err := pgconn.ParseConfig(golden.NeedsOracle(t))
	if err != nil {
		t.Fatal(err)
	}
	config.RuntimeParams["enable_seqscan"], config.RuntimeParams["enable_bitmapscan"] = "off", "off" // so rows are locked in the order of their keys
	config.RuntimeParams["jit"] = "off"                                                              // A scan that is switched off costs so much that PostgreSQL would compile it.
	var conns []*pgconn.PgConn
	for range sessionsMax + 1 {
		conns = append(conns, connect(t, config))
	}
	onPostgres := func(t *testing.T, s *schedule) string {
		return (&player{t: t, watcher: conns[0], conns: conns[1:], settle: settlePostgres}).play(s)
	}
	eachTheme(t, func(t *testing.T, th *theme) {
		waits := 0
		var short, long []*player
		var playing sync.WaitGroup
		playing.Go(func() {
			t.Run("long", func(t *testing.T) { long = onCluster(t, th, generate, "READ COMMITTED", true) })
		})
		t.Run("short", func(t *testing.T) { short = onCluster(t, th, generate, "READ COMMITTED", false) })
		if playing.Wait(); len(short) != len(long) {
			t.Fatal("not all schedules were played")
		}
		for i, p := range short {
			seed := *from + uint64(i)
			s := generate(th, seed)
			got, want := p.out.String(), onPostgres(t, s)
			if got != want { // on a busy machine a check for deadlocks may come late
				want = onPostgres(t, s)
			}
			if got != want {
				t.Errorf("seed %d:\n%s", seed, difference(got, want))
			} else if got = long[i].out.String(); got != want {
				t.Errorf("seed %d, with long blocks:\n%s", seed, difference(got, want))
			}
			waits += strings.Count(want, "(waits)")
		}
		t.Logf("%d statements have waited", waits)
	}, "unordered")
}

// eachTheme runs a subtest for each theme, and for those in some sub-directories.
func eachTheme(t *testing.T, test func(*testing.T, *theme), more ...string) {
	files, _ := filepath.Glob(*themes + "/*.txt")
	if len(files) == 0 {
		t.Fatalf("no themes in %s", *themes)
	}
	for _, dir := range more {
		found, _ := filepath.Glob(filepath.Join(*themes, dir, "*.txt"))
		files = append(files, found...)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txt"), func(t *testing.T) {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			test(t, parseTheme(t, string(text)))
		})
	}
}

// onCluster plays a schedule for each seed, with a default level of isolation, and returns the players.
func onCluster(t *testing.T, th *theme, draw func(*theme, uint64) *schedule, level string, long bool) (played []*player) {
	synctest.Test(t, func(t *testing.T) {
		var conns []*pgconn.PgConn
		nodes := sqltest.Start(t, sessionsMax).Nodes
		for _, n := range append(nodes, nodes[0]) {
			conns = append(conns, connect(t, n.Config()))
		}
		for _, conn := range conns[:sessionsMax] {
			must(t, conn, "SET default_transaction_isolation = '"+level+"'")
		}
		must(t, conns[0], ballast)
		for seed := *from; seed < *from+*seeds; seed++ {
			first := int(seed % sessionsMax) // which session is on the leader changes
			p := &player{t: t, long: long, watcher: conns[sessionsMax], conns: slices.Concat(conns[first:sessionsMax], conns[:first])}
			p.settle = settleCluster
			p.play(draw(th, seed))
			played = append(played, p)
			time.Sleep(gatesOpenAfter)
		}
	})
	return played
}

// settleCluster returns as soon as all answers are there, so that the next statement may find its node behind.
func settleCluster(p *player) {
	for began := time.Now(); len(p.waiting()) > 0 && time.Since(began) < waitsAfter; {
		time.Sleep(max(time.Since(began)/8, 20*time.Microsecond))
	}
}

// settlePostgres takes a session to wait when it was blocked twice, a check for deadlocks apart, and is in no circle.
func settlePostgres(p *player) {
	var before []string
	for began := time.Now(); time.Since(began) < endsAfter; {
		waiting := p.waiting()
		if len(waiting) == 0 {
			return
		}
		var now []string
		for _, who := range waiting {
			now = append(now, must(p.t, p.watcher, fmt.Sprintf(
				"SELECT %d WHERE pg_blocking_pids(%[1]d) <> '{}' AND NOT EXISTS (SELECT FROM unnest(pg_blocking_pids(%[1]d)) b WHERE %[1]d = ANY (pg_blocking_pids(b)))",
				p.conns[who].PID())))
		}
		switch {
		case slices.Contains(now, "SELECT 0"):
			before = nil
			time.Sleep(deadlockTimeout / 4)
		case slices.Equal(now, before):
			return
		default:
			before = now
			time.Sleep(3 * deadlockTimeout)
		}
	}
	p.t.Fatalf("PostgreSQL does not answer:\n%s", &p.out)
}

// difference shows what happened up to the first line that differs.
func difference(got, want string) string {
	ours, theirs := strings.Split(got, "\n"), strings.Split(want, "\n")
	at := 0
	for ours[at] == theirs[at] {
		at++
	}
	return fmt.Sprintf("%s\nPolyreme:   %s\nPostgreSQL: %s", strings.Join(ours[:at], "\n"), ours[at], theirs[at])
}
