package generated

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/golden"
	"polyreme/internal/sqltest"
)

var (
	effectSeeds  = flag.Int("effects.seeds", 12, "how many seeds TestEffects runs")
	effectWrites = flag.Int("effects.writes", 60, "how many writes each of them has")
)

// TestEffects compares what writes do on their way: which functions and triggers run, in which order, and what these see.
func TestEffects(t *testing.T) {
	oracle, err := pgconn.ParseConfig(golden.NeedsOracle(t))
	if err != nil {
		t.Fatal(err)
	}
	succeeded, notices := 0, 0
	for seed, end := *from, time.Now().Add(*duration); seed < *from+*effectSeeds && *duration == 0 || time.Now().Before(end); seed++ {
		runSeed(t, seed, func(t *testing.T, options sqltest.Options) {
			g, cluster := &generator{random: rand.New(rand.NewPCG(uint64(seed), 1))}, sqltest.StartWith(t, 2, options)
			theirs, ours := listenTo(t, oracle), listenTo(t, cluster.Nodes[0].Config())
			cluster.Nodes[1].Query("SELECT") // a query waits until the node has the new database, and a login only for a second
			replica := (&run{t: t}).connect(cluster.Nodes[1].Config(), "effects")
			schema := g.effectSchema()
			for _, definition := range schema {
				theirs.must(definition)
				ours.must(definition)
			}
			for range *effectWrites {
				script := g.effectScript()
				want, got := theirs.play(script), ours.play(script)
				if diff := cmp.Diff(append(want, theirs.tables()...), append(got, replica.tables()...)); diff != "" {
					keepScript(t, seed, append(append(schema, effectRows), script...))
					t.Fatalf("%s\n(-PostgreSQL +here):\n%s", strings.Join(script, ";\n"), diff)
				}
				if notices += len(want) - len(script); !strings.Contains(strings.Join(want, "\n"), "ERROR") {
					succeeded++
				}
			}
		})
	}
	if t.Logf("%d scripts succeeded, and there were %d notices and rows", succeeded, notices); succeeded == 0 || notices == 0 {
		t.Error("nothing was compared")
	}
}

func keepScript(t *testing.T, seed int, script []string) {
	if *keep == "" {
		return
	}
	if err := os.WriteFile(filepath.Join(*keep, fmt.Sprint("effects", seed, ".sql")), []byte(strings.Join(script, ";\n")+";\n"), 0o644); err != nil {
		t.Error(err)
	}
}

// listener is a server whose notices are kept.
type listener struct {
	server
	heard []string
}

// listenTo connects to a new database. Its plans visit rows in the order of their keys, as far as settings can see to that.
func listenTo(t *testing.T, config *pgconn.Config) *listener {
	l, config := &listener{}, config.Copy()
	config.OnNotice = func(_ *pgconn.PgConn, n *pgconn.Notice) { l.heard = append(l.heard, n.Message) }
	l.server = (&run{t: t}).newDatabase(config, "effects")
	l.must("SET enable_hashjoin = off; SET enable_mergejoin = off; SET enable_hashagg = off; SET enable_memoize = off; SET jit = off")
	return l
}

// play gives the tables their first rows, runs some statements, and returns all that the client is told.
func (l *listener) play(script []string) []string {
	l.must(effectRows)
	l.heard = nil
	for _, statement := range script {
		a := l.ask(statement)
		if a.err != nil { // PostgreSQL may or may not have sent rows before
			l.heard = append(l.heard, "ERROR "+a.code()+" "+a.err.Message)
			continue
		}
		for _, row := range a.rows {
			l.heard = append(l.heard, strings.Join(row, "|"))
		}
		l.heard = append(l.heard, a.heading)
	}
	l.must("RESET ROLE")
	return l.heard
}

// tables returns the rows of those that effectSchema makes.
func (s server) tables() (lines []string) {
	for _, table := range []string{"parent", "child", "grandchild", "audit"} {
		for _, row := range s.must("SELECT tableoid::regclass, * FROM " + table + " ORDER BY 2, 3, 4") {
			lines = append(lines, strings.Join(row, "|"))
		}
	}
	return lines
}
