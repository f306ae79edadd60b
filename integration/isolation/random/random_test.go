package random

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"path"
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

// postgresPlayer returns what plays a schedule on PostgreSQL, and gives the transcript.
func postgresPlayer(t *testing.T) func(*testing.T, *schedule) string {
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
	return func(t *testing.T, s *schedule) string {
		return (&player{t: t, watcher: conns[0], conns: conns[1:], settle: settlePostgres}).play(s)
	}
}

func TestRandomSchedules(t *testing.T) {
	onPostgres, pinned := postgresPlayer(t), readPinned(t, knownCramped)
	eachTheme(t, func(t *testing.T, th *theme) {
		schedules := drawAll(th, generate)
		if th.known != nil {
			schedules = append(schedules, th.known.example)
		}
		var short, long, cramped []*player
		var playing sync.WaitGroup
		playing.Go(func() {
			t.Run("long", func(t *testing.T) { long = onCluster(t, schedules, manner{long: true}) })
		})
		playing.Go(func() {
			t.Run("cramped", func(t *testing.T) { cramped = onCluster(t, schedules, manner{cramped: true}) })
		})
		t.Run("short", func(t *testing.T) { short = onCluster(t, schedules, manner{}) })
		if playing.Wait(); len(short) != len(long) || len(short) != len(cramped) {
			t.Fatal("not all schedules were played")
		}
		waits, known := 0, 0
		for i, p := range short {
			s, got := schedules[i], p.out.String()
			name, isExample := fmt.Sprint("seed ", s.seed), th.known != nil && s == th.known.example
			if isExample {
				name = "the example of the mark"
			}
			want := onPostgres(t, s)
			if got != want && !th.tolerates(diverge(got, want)) { // on a busy machine a check for deadlocks may come late
				want = onPostgres(t, s)
			}
			switch {
			case got == want && isExample:
				t.Errorf("the example of the mark no longer differs: make its actions ordinary ones, and keep it as a schedule\n%s", got)
			case got != want && th.tolerates(diverge(got, want)):
				known++
			case got != want:
				t.Errorf("%s:\n%v", name, diverge(got, want))
				continue
			}
			if withLong := long[i].out.String(); withLong != got {
				t.Errorf("%s, with long blocks here and short ones there:\n%v", name, diverge(withLong, got))
			}
			compareCramped(t, name, cramped[i].out.String(), got, pinned[path.Base(t.Name())+", "+name])
			waits += strings.Count(want, "(waits)")
		}
		t.Logf("%d statements have waited, and %d schedules have met a known difference", waits, known)
	}, "unordered")
}

// eachTheme runs a subtest for each theme, also in some sub-directories, and one more for each of its marks.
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
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		name, th := strings.TrimSuffix(filepath.Base(file), ".txt"), parseTheme(t, string(text))
		for _, m := range th.marks {
			marked := th.with(m)
			t.Run(name+"+"+m.name, func(t *testing.T) { test(t, marked) })
		}
		t.Run(name, func(t *testing.T) { test(t, th) })
	}
}

// manner is how the nodes play schedules.
type manner struct {
	level   string // the default level of isolation; "" is READ COMMITTED
	long    bool   // player.long
	cramped bool   // sqltest.Options.Cramped
}

// onCluster plays schedules, and returns the players.
func onCluster(t *testing.T, schedules []*schedule, how manner) (played []*player) {
	synctest.Test(t, func(t *testing.T) {
		var conns []*pgconn.PgConn
		nodes := sqltest.StartWith(t, sessionsMax, sqltest.Options{Cramped: how.cramped}).Nodes
		for _, n := range append(nodes, nodes[0]) {
			conns = append(conns, connect(t, n.Config()))
		}
		for _, conn := range conns[:sessionsMax] {
			must(t, conn, "SET default_transaction_isolation = '"+cmp.Or(how.level, "READ COMMITTED")+"'")
		}
		must(t, conns[0], ballast)
		for _, s := range schedules {
			first := int(s.seed % sessionsMax) // which session is on the leader changes
			p := &player{t: t, long: how.long, watcher: conns[sessionsMax], conns: slices.Concat(conns[first:sessionsMax], conns[:first])}
			p.settle = settleCluster
			failed := t.Failed()
			if transcript := p.play(s); t.Failed() && !failed { // A node has found fault with a COMMIT.
				t.Logf("seed %d:\n%s", s.seed, transcript)
			}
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
