package greedy

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/integration/harness"
	"polyreme/pgwire/pgerr"
)

var (
	duration = flag.Duration("time", time.Minute, "for how long the greedy clients run")
	seed     = flag.Uint64("seed", 1, "which statements they choose")
)

const (
	limit   = 1 << 30
	clients = 200
)

const schema = `
	CREATE TABLE sink (s text);
	CREATE VIEW many AS SELECT generate_series(1, 3000000) i;
	CREATE FUNCTION deeper(s text, n int) RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN CASE WHEN n > 0 THEN deeper(s || n, n - 1) END + length(s); END';
	CREATE FUNCTION deeper_sql(s text, n int) RETURNS int LANGUAGE sql AS 'SELECT; SELECT CASE WHEN n > 0 THEN deeper_sql(s, n - 1) END + length(s)';
	CREATE FUNCTION lines() RETURNS SETOF text LANGUAGE plpgsql AS $$ BEGIN RETURN QUERY SELECT repeat('x', 900) || i FROM many; END $$;
	DO $$ BEGIN
		FOR n IN 0..24 LOOP EXECUTE format('CREATE VIEW doubled%s AS SELECT 1 i', n); END LOOP;
		FOR n IN REVERSE 24..1 LOOP EXECUTE format('CREATE OR REPLACE VIEW doubled%s AS TABLE doubled%s UNION ALL TABLE doubled%2$s', n, n - 1); END LOOP;
	END $$;
	CREATE ROLE glutton;
	GRANT ALL ON ALL TABLES IN SCHEMA public TO glutton`

func statements(t *testing.T) []string {
	text, err := os.ReadFile("testdata/statements.sql")
	if err != nil {
		t.Fatal(err)
	}
	return strings.Split(strings.TrimSpace(string(text)), "\n")[1:]
}

// outcomeOf runs a statement, and returns its SQLSTATE.
func outcomeOf(t *testing.T, conn *pgconn.PgConn, sql string) (code string) {
	err := conn.Exec(t.Context(), "BEGIN; "+sql).Close()
	if failure, ok := errors.AsType[*pgconn.PgError](err); ok {
		code = failure.Code
	}
	if err != nil && !slices.Contains([]string{pgerr.OutOfMemory, pgerr.ConfigurationLimitExceeded, pgerr.ProgramLimitExceeded, pgerr.QueryCanceled}, code) {
		t.Errorf("%s: %v", sql, err)
	}
	if err := conn.Exec(t.Context(), "ROLLBACK").Close(); err != nil {
		t.Errorf("ROLLBACK after %s: %v", sql, err)
	}
	return code
}

// All clients are at the leader. It stays within the size at which a cgroup would end it, and stays the leader.
func TestGreedyClients(t *testing.T) {
	c := harness.Prepare(t, 0)
	for range 3 {
		c.Add(fmt.Sprintf("--memory=%dMB", limit>>20))
	}
	c.WaitVoters(3)
	n := c.Leader()
	n.MustQuery(schema)
	pgbench := func(args ...string) string {
		out, err := harness.Run(t, nil, "pgbench", append(args, n.DSN())...)
		if err != nil {
			t.Errorf("pgbench: %v\n%s", err, out)
		}
		return out
	}
	pgbench("-i", "-q")
	before, _ := n.Status()

	var running sync.WaitGroup
	var refused atomic.Int64
	list, conns := statements(t), make([]*pgconn.PgConn, clients)
	for i := range conns {
		conns[i] = n.Connect()
		if err := conns[i].Exec(t.Context(), "SET temp_file_limit = '50MB'; SET statement_timeout = '20s'; SET ROLE glutton").Close(); err != nil {
			t.Fatal(err)
		}
	}
	end := time.Now().Add(*duration)
	for i, conn := range conns {
		running.Go(func() {
			for random := rand.New(rand.NewPCG(*seed, uint64(i))); time.Now().Before(end) && !t.Failed(); {
				if outcomeOf(t, conn, list[random.IntN(len(list))]) == pgerr.OutOfMemory {
					refused.Add(1)
				}
			}
		})
	}
	for time.Now().Before(end) && !t.Failed() {
		out := pgbench("-n", "-c", "4", "-T", "20")
		if t.Log(regexp.MustCompile(`tps = \S+`).FindString(out)); !strings.Contains(out, "failed transactions: 0 ") {
			t.Error(out)
		}
	}
	running.Wait()

	peak := n.Memory("VmHWM")
	if t.Logf("%d statements were refused, and the node had at most %d MB", refused.Load(), peak>>20); peak > limit || refused.Load() == 0 {
		t.Fail()
	}
	if after, err := n.Status(); err != nil || after.Term != before.Term {
		t.Errorf("term %d after %d: %v", after.Term, before.Term, err)
	}
	if held := n.MustQuery("SELECT sum(held_bytes) FROM polyreme_memory()"); held != "0" {
		t.Errorf("idle sessions hold %s bytes", held)
	}
}
