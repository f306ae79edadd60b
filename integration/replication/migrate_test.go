package replication

import (
	"bufio"
	"flag"
	"os"
	"os/exec"
	"strings"
	"testing"

	"polyreme/integration/harness"
)

var scale = flag.String("scale", "1", "of the pgbench database that is moved")

// mover runs polyreme migrate between a database shop of a new PostgreSQL and one of a cluster.
type mover struct {
	t        *testing.T
	from, to string
}

func newMover(t *testing.T, version string, c *harness.Cluster) mover {
	postgres := harness.StartPostgres(t, version)
	psql(t, postgres, "CREATE DATABASE shop")
	return mover{t, strings.TrimSuffix(postgres, "postgres") + "shop", strings.Replace(anyNode(c), "/postgres?", "/shop?", 1)}
}

func (m mover) args(words ...string) []string {
	return append(append([]string{"migrate"}, words...), "--from", m.from, "--to", m.to)
}

// must runs a command that has to succeed, and returns what it prints.
func (m mover) must(words ...string) string {
	m.t.Helper()
	out := run(m.t, harness.Binary(m.t), m.args(words...)...)
	m.t.Log(out)
	return out
}

// fails runs a command that has to fail, and to say some things.
func (m mover) fails(words string, says ...string) {
	m.t.Helper()
	out, err := harness.Run(m.t, nil, harness.Binary(m.t), m.args(strings.Fields(words)...)...)
	for _, text := range says {
		if err == nil || !strings.Contains(out, text) {
			m.t.Fatalf("migrate %s does not fail with %q (%v):\n%s", words, text, err, out)
		}
	}
}

// until runs a command, and calls act when it prints a line with a text. It returns how the command has ended.
func (m mover) until(text string, act func(*exec.Cmd), words ...string) (out string, err error) {
	m.t.Helper()
	cmd := exec.CommandContext(m.t.Context(), harness.Binary(m.t), m.args(words...)...)
	stdout, err := cmd.StdoutPipe()
	if cmd.Stderr = cmd.Stdout; err == nil {
		err = cmd.Start()
	}
	if err != nil {
		m.t.Fatal(err)
	}
	for lines := bufio.NewScanner(stdout); lines.Scan(); out += lines.Text() + "\n" {
		if strings.Contains(lines.Text(), text) && !strings.Contains(out, text) {
			act(cmd)
		}
	}
	if m.t.Log(out); !strings.Contains(out, text) {
		m.t.Fatalf("migrate %s has not said %q", words, text)
	}
	return out, cmd.Wait()
}

func (m mover) killAt(text string, words ...string) {
	m.t.Helper()
	_, _ = m.until(text, func(cmd *exec.Cmd) { cmd.Process.Kill() }, words...)
}

func (m mover) expectEqual(queries ...string) {
	m.t.Helper()
	if theirs, ours := psql(m.t, m.from, queries...), psql(m.t, m.to, queries...); theirs != ours {
		m.t.Errorf("%s gives\n%s\nin the cluster, and at the source\n%s", queries, ours, theirs)
	}
}

func (m mover) expectEqualBench() {
	m.t.Helper()
	if theirs, ours := digests(m.t, m.from, benchTables...), digests(m.t, m.to, benchTables...); theirs != ours {
		m.t.Errorf("the cluster has\n%s\nand the source\n%s", ours, theirs)
	}
}

const leftOvers = `SELECT (SELECT count(*) FROM pg_replication_slots) + (SELECT count(*) FROM pg_publication) + (SELECT count(*) FROM pg_subscription)
	+ (SELECT count(*) FROM pg_class WHERE relreplident = 'f') + (SELECT count(*) FROM pg_database WHERE datname LIKE 'polyreme%')`

func (m mover) expectNothingLeft() {
	m.t.Helper()
	if theirs, ours := psql(m.t, m.from, leftOvers), psql(m.t, m.to, leftOvers); theirs+ours != "00" {
		m.t.Errorf("the move has left %s things at the source, and %s in the cluster", theirs, ours)
	}
}

// TestMigrateThereAndBack moves a database under load, while the command and the leader are killed.
func TestMigrateThereAndBack(t *testing.T) {
	c := harness.Start(t, 3)
	m := newMover(t, "15", c)
	run(t, "pgbench", "-i", "-q", "-s", *scale, "--foreign-keys", m.from)
	psql(t, m.from, "ALTER TABLE pgbench_history ADD id bigint GENERATED ALWAYS AS IDENTITY")
	stop := load(t, m.from)
	m.killAt("the source can be moved")
	m.killAt("copied the roles and the schema")
	var leader *harness.Node
	if _, err := m.until("copied the rows", func(*exec.Cmd) {
		leader = c.Leader()
		leader.Kill()
	}); err != nil {
		t.Fatal(err)
	}
	leader.Start()
	leader.WaitReady()
	m.must("cutover", "--stream-back") // The clients of the source go on trying.
	stop()
	m.expectEqualBench()
	if out, err := harness.Run(t, nil, "psql", "-d", m.from, "-c", "DELETE FROM pgbench_history"); err == nil {
		t.Errorf("the source takes writes: %s", out)
	}
	m.must("cutover")

	rows := psql(t, m.to, "SELECT count(*) + 100 FROM pgbench_history")
	stop = load(t, m.to)
	harness.Await(t, "the source follows", func() bool { return psql(t, m.from, "SELECT count(*) > "+rows+" FROM pgbench_history") == "t" })
	leader = c.Leader()
	leader.Kill()
	m.must("compare")
	leader.Start()
	leader.WaitReady()
	m.killAt("making the cluster read-only", "back")
	m.must("back")
	stop()
	m.expectEqualBench()
	m.expectNothingLeft()
	m.must("back")
	run(t, "pgbench", "-n", "-t", "10", m.from)
	if got := psql(t, m.from, "SELECT count(*) = count(DISTINCT id), sum(delta) = (SELECT sum(abalance) FROM pgbench_accounts) FROM pgbench_history"); got != "t|t" {
		t.Errorf("the ids are distinct, and the sums are equal: %s", got)
	}
}

// TestMigrateSchema: check lists all that is refused, the rest arrives, and neither DDL nor a write to the copy goes unnoticed.
func TestMigrateSchema(t *testing.T) {
	c := harness.Start(t, 1)
	m := newMover(t, "15", c)
	psql(t, m.from, `CREATE ROLE staff; CREATE USER "the app" PASSWORD 'swordfish' CONNECTION LIMIT 7 VALID UNTIL '2100-01-01' IN ROLE staff;
		ALTER ROLE "the app" SET search_path = "$user", "Shop", public; ALTER DATABASE shop SET work_mem = '5MB'; ALTER DATABASE shop OWNER TO staff;
		REVOKE TEMPORARY ON DATABASE shop FROM PUBLIC; CREATE SCHEMA "Shop" AUTHORIZATION staff; CREATE TABLE "Shop".t (id serial PRIMARY KEY, t text);
		INSERT INTO "Shop".t (t) VALUES ('a;'), (NULL); GRANT SELECT ON "Shop".t TO "the app"; CREATE SEQUENCE unused START 5; SELECT setval('unused', 9, false);
		CREATE FUNCTION sign_of(n int) RETURNS text BEGIN ATOMIC SELECT 1; SELECT CASE WHEN n < 0 THEN ';' ELSE '+' END AS "end"; END;
		CREATE MATERIALIZED VIEW m AS SELECT count(*) FROM "Shop".t; CREATE MATERIALIZED VIEW a AS TABLE m;
		CREATE EXTENSION file_fdw; CREATE UNLOGGED TABLE cache (id int); SELECT lo_create(0)`)
	m.fails("check", "refused: CREATE EXTENSION IF NOT EXISTS file_fdw", "public.cache: it is unlogged", "1 large objects", "--omit-refused")
	m.fails("start", "file_fdw")
	m.fails("cutover", "no move is under way")
	if got := c.Nodes[0].MustQuery("SELECT count(*) FROM pg_database WHERE datname = 'shop' UNION ALL SELECT count(*) FROM pg_roles WHERE rolname = 'staff'"); got != "0\n0" {
		t.Errorf("check has left something: %s", got)
	}

	m.must("--omit-refused")
	psql(t, m.to, `UPDATE "Shop".t SET t = 'b' WHERE id = 1`)
	m.fails("compare", `table "Shop".t differs`)
	psql(t, m.from, `ALTER TABLE "Shop".t ALTER t TYPE text USING 'b'`)
	m.fails("cutover", "the schema of the source has changed since it was copied (columns)")
	m.must("stop")
	m.expectNothingLeft()
	m.fails("start", "has tables already")

	psql(t, c.Nodes[0].DSN(), "DROP DATABASE shop WITH (FORCE)")
	psql(t, m.from, "DROP EXTENSION file_fdw; DROP TABLE cache; SELECT lo_unlink(oid) FROM pg_largeobject_metadata")
	m.must()
	psql(t, m.from, "CREATE TEMP TABLE scratch (id serial PRIMARY KEY)", `VACUUM ANALYZE "Shop".t`, `INSERT INTO "Shop".t DEFAULT VALUES`)
	m.killAt("making the source read-only", "cutover")
	m.must("cutover")
	m.must("cutover")
	m.expectNothingLeft()
	m.expectEqual(`TABLE "Shop".t ORDER BY 1`, "TABLE a", "SELECT sign_of(-1)", `SELECT last_value, is_called FROM unused UNION ALL SELECT last_value, is_called FROM "Shop".t_id_seq`,
		"SELECT rolname, rolpassword, rolconnlimit, rolvaliduntil, pg_has_role(oid, 'staff', 'MEMBER') FROM pg_authid WHERE rolname = 'the app'",
		"SELECT setconfig[1] FROM pg_db_role_setting ORDER BY 1", "SELECT datdba::regrole, has_database_privilege('the app', oid, 'CONNECT'), has_database_privilege('public', oid, 'TEMP') FROM pg_database WHERE datname = 'shop'",
		`SELECT relacl FROM pg_class WHERE oid = '"Shop".t'::regclass`)
}

// TestMigrateFrom18: the database gets the level of its source, with the definitions that need it, and goes back again.
func TestMigrateFrom18(t *testing.T) {
	m := newMover(t, "18", harness.Start(t, 1))
	t.Setenv("PATH", run(t, "../../scripts/postgres-bin.sh", "18")+":"+os.Getenv("PATH")) // for pg_dump
	psql(t, m.from, `CREATE EXTENSION btree_gist; CREATE ROLE keeper;
		CREATE TABLE item (id uuid PRIMARY KEY DEFAULT uuidv7(), n int CONSTRAINT has_n NOT NULL, twice int GENERATED ALWAYS AS (2 * n), CHECK (n < 0) NOT ENFORCED);
		CREATE TABLE price (item int, during daterange, cents int, PRIMARY KEY (item, during WITHOUT OVERLAPS)); GRANT MAINTAIN ON item TO keeper;
		INSERT INTO item (n) VALUES (1), (2); INSERT INTO price VALUES (1, '[2020-01-01,2021-01-01)', 5), (1, '[2021-01-01,)', 6)`)
	const change = "INSERT INTO item (n) VALUES (3); UPDATE item SET n = n + 1; UPDATE price SET cents = cents + 1 WHERE upper_inf(during)"
	all := []string{
		"TABLE item ORDER BY id", "TABLE price ORDER BY during", "SELECT has_table_privilege('keeper', 'item', 'MAINTAIN')",
		"SELECT conname, pg_get_constraintdef(oid) FROM pg_constraint WHERE connamespace = 'public'::regnamespace ORDER BY 1",
	}
	m.must()
	psql(t, m.from, change)
	m.must("cutover", "--stream-back")
	m.expectEqual(all...)
	psql(t, m.to, change)
	m.must("back")
	m.expectEqual(all...)
	m.expectNothingLeft()
}
