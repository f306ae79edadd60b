package replication

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pglogrepl"
	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/integration/harness"
)

// startScript runs a program in testdata with the Node.js and the packages that make setup-long installs for consumers.
func startScript(t *testing.T, name string, args ...string) (output func() string) {
	t.Helper()
	cache, err := os.UserCacheDir()
	if err != nil {
		t.Fatal(err)
	}
	cache = filepath.Join(cache, "polyreme")
	env := []string{"NODE_PATH=" + filepath.Join(cache, "consumers/node_modules"), "DO_NOT_TRACK=1"}
	return harness.Background(t, env, filepath.Join(cache, "nodejs-22/bin/node"), append([]string{filepath.Join("testdata", name)}, args...)...)
}

// balancer returns the DSN of a load balancer, which gives each connection to the first node that takes it.
func balancer(t *testing.T, c *harness.Cluster) string {
	return "postgres://postgres@" + harness.Proxy(t, func(int) []*harness.Node { return c.Nodes }).String() + "/postgres?sslmode=disable"
}

// fillBench gives the tables of pgbench their rows, with a tenth of the accounts.
const fillBench = `INSERT INTO pgbench_branches VALUES (1, 0); INSERT INTO pgbench_tellers SELECT i, 1, 0 FROM generate_series(1, 10) i;
	INSERT INTO pgbench_accounts SELECT i, 1, 0 FROM generate_series(1, 10000) i`

// emptyBench starts a cluster with the tables of pgbench, each with a key and without rows.
func emptyBench(t *testing.T) *harness.Cluster {
	c := harness.Start(t, 3)
	run(t, "pgbench", "-i", "-q", "-I", "dtp", anyNode(c))
	psql(t, anyNode(c), "ALTER TABLE pgbench_history ADD id serial PRIMARY KEY")
	return c
}

// widening is DDL that gives pgbench_history a column, which has a value in new rows only.
func widening(column string) string {
	return "ALTER TABLE pgbench_history ADD " + column + " int; ALTER TABLE pgbench_history ALTER " + column + " SET DEFAULT 7"
}

const thinning = "DELETE FROM pgbench_history WHERE id % 10 = 0"

// benchKeys are the keys of the tables.
var benchKeys = map[string]string{"pgbench_accounts": "aid", "pgbench_branches": "bid", "pgbench_tellers": "tid", "pgbench_history": "id"}

// replay returns the rows that remain after lines such as `row TABLE {"id":1,"n":2}` and `gone TABLE {"id":1}`, by their table and key.
// It leaves out NULLs, and times, which each consumer prints in its own way.
func replay(lines string) map[string]map[string]string {
	rows := map[string]map[string]string{}
	for line := range strings.Lines(lines) {
		words := strings.SplitN(line, " ", 3)
		var values map[string]json.RawMessage
		if len(words) < 3 || benchKeys[words[1]] == "" || json.Unmarshal([]byte(words[2]), &values) != nil {
			continue
		}
		row := map[string]string{}
		for name, value := range values {
			if string(value) != "null" && name != "mtime" {
				row[name] = strings.Trim(string(value), `"`)
			}
		}
		if key := words[1] + " " + row[benchKeys[words[1]]]; words[0] == "gone" {
			delete(rows, key)
		} else {
			rows[key] = row
		}
	}
	return rows
}

// followByPglogrepl reads the slot pglogrepl until the test ends, and returns what replay takes.
func followByPglogrepl(t *testing.T, dsn string) (output func() string) {
	var lines strings.Builder
	var mu sync.Mutex
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	running.Go(func() {
		for end := pglogrepl.LSN(0); t.Context().Err() == nil; time.Sleep(100 * time.Millisecond) {
			conn, err := pgconn.Connect(t.Context(), dsn+"&replication=database")
			if err != nil {
				continue
			}
			c := &consumer{PgConn: conn, t: t, end: end, changed: func(line string) {
				mu.Lock()
				defer mu.Unlock()
				lines.WriteString(line + "\n")
			}}
			for err = c.start("pglogrepl", end); err == nil; end = c.end {
				if _, err = c.transaction(); err == nil {
					err = pglogrepl.SendStandbyStatusUpdate(t.Context(), conn, pglogrepl.StandbyStatusUpdate{WALWritePosition: c.end})
				}
			}
			conn.Conn().Close()
		}
	})
	return func() string {
		mu.Lock()
		defer mu.Unlock()
		return lines.String()
	}
}

// TestLibrariesFollowWhileNodesDie: pglogrepl, pg-logical-replication and Zero end with the cluster's rows. Zero copies under load in an
// exported snapshot, and learns of DDL by messages that its event triggers emit.
func TestLibrariesFollowWhileNodesDie(t *testing.T) {
	c := emptyBench(t)
	dsn := balancer(t, c)
	psql(t, dsn, "CREATE PUBLICATION p FOR TABLES IN SCHEMA public", "SELECT pg_create_logical_replication_slot('pglogrepl', 'pgoutput')",
		"SELECT pg_create_logical_replication_slot(p, p) FROM unnest('{pgoutput,wal2json}'::name[]) p", fillBench)
	stop := load(t, anyNode(c))
	outputs := map[string]func() string{
		"pglogrepl":                            followByPglogrepl(t, dsn),
		"pg-logical-replication with pgoutput": startScript(t, "pg-logical-replication.js", dsn, "pgoutput"),
		"pg-logical-replication with wal2json": startScript(t, "pg-logical-replication.js", dsn, "wal2json"),
		"Zero":                                 startScript(t, "zero.js", dsn, filepath.Join(t.TempDir(), "replica")),
	}
	harness.Await(t, "Zero has its copy", func() bool { return strings.Contains(outputs["Zero"](), "following\n") })
	all := func(text string) bool {
		return !slices.ContainsFunc(slices.Collect(maps.Values(outputs)), func(output func() string) bool { return !strings.Contains(output(), text) })
	}
	for _, n := range c.Nodes {
		n.Kill()
		psql(t, anyNode(c), widening("without_"+n.Name), thinning)
		harness.Await(t, "changes arrive without "+n.Name, func() bool { return all("without_" + n.Name + `":`) })
		n.Start()
		n.WaitReady()
	}
	stop()
	psql(t, anyNode(c), "UPDATE pgbench_branches SET filler = 'the end'")
	harness.Await(t, "the last change arrives", func() bool { return all("the end") })

	var queries []string
	for _, table := range benchTables {
		queries = append(queries, "SELECT 'row "+table+" ' || to_json(t) FROM "+table+" t")
	}
	want := replay(psql(t, anyNode(c), queries...))
	for name, output := range outputs {
		if diff := cmp.Diff(want, replay(output())); diff != "" || len(want) < 10011 {
			t.Errorf("%s differs from the cluster's %d rows (-):\n%.2000s", name, len(want), diff)
		}
	}
	if !strings.Contains(outputs["Zero"](), "column without_n3\n") {
		t.Error("Zero has not learnt of the new columns")
	}
}

// TestPgcopydbWhileNodesDie: pgcopydb connects again whenever it has lost its node. Debian's version then asks for its first LSN again, and applies
// twice what any server repeats. So pgbench pauses before each death, until pgcopydb has confirmed all and the log has that
// position. confirmed_flush_lsn also shows what only the sender knows, and that is lost with its node.
func TestPgcopydbWhileNodesDie(t *testing.T) {
	c := emptyBench(t)
	source, target := balancer(t, c), harness.StartPostgres(t, "15")
	psql(t, source, fillBench)
	env := startPgcopydb(t, source, target)
	for _, n := range c.Nodes {
		end := psql(t, anyNode(c), "SELECT pg_current_wal_lsn()")
		harness.Await(t, "all is confirmed", func() bool {
			return psql(t, anyNode(c), "SELECT restart_lsn >= '"+end+"' FROM pg_replication_slots") == "t"
		})
		n.Kill()
		psql(t, target, "ALTER TABLE pgbench_history ADD without_"+n.Name+" int") // Older rows are applied only later, so it has no default.
		psql(t, anyNode(c), widening("without_"+n.Name), thinning)
		run(t, "pgbench", "-n", "-c", "2", "-t", "100", anyNode(c))
		n.Start()
		n.WaitReady()
	}
	endPgcopydb(t, env, source, target, "UPDATE pgbench_branches SET filler = filler", benchTables...)
}

// startPgcopydb waits until it has copied a database and follows its changes. It returns the environment of further commands.
func startPgcopydb(t *testing.T, source, target string) []string {
	env := []string{"PGCOPYDB_SOURCE_PGURI=" + source, "PGCOPYDB_TARGET_PGURI=" + target, "TMPDIR=" + t.TempDir(), "XDG_DATA_HOME=" + t.TempDir()}
	output := harness.Background(t, env, "pgcopydb", "clone", "--follow")
	harness.Await(t, "the copy is done", func() bool { return strings.Contains(output(), "Updating the pgcopydb.sentinel") })
	return env
}

// endPgcopydb has pgcopydb apply all that has been committed. It waits for a change beyond that, which must leave the tables as they are.
func endPgcopydb(t *testing.T, env []string, source, target, change string, tables ...string) {
	if out, err := harness.Run(t, env, "pgcopydb", "stream", "sentinel", "set", "endpos", "--current"); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	want := digests(t, source, tables...)
	harness.Await(t, "the changes arrive", func() bool {
		psql(t, source, change)
		return digests(t, target, tables...) == want
	})
}

// TestPgcopydbIntoACluster: pgcopydb keeps its place in an origin at the target.
func TestPgcopydbIntoACluster(t *testing.T) {
	source, target := harness.StartPostgres(t, "15"), harness.Start(t, 1).Nodes[0].DSN()
	psql(t, source, "CREATE TABLE items (id serial PRIMARY KEY, name text)", "CREATE INDEX ON items (name)",
		"INSERT INTO items (name) SELECT md5(i::text) FROM generate_series(1, 1000) i")
	env := startPgcopydb(t, source, target)
	psql(t, source, "INSERT INTO items (name) VALUES ('new')", "UPDATE items SET name = 'changed' WHERE id < 10", "DELETE FROM items WHERE id = 20")
	endPgcopydb(t, env, source, target, "UPDATE items SET name = name WHERE id = 1", "items")
}
