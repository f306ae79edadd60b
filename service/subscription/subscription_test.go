package subscription_test

import (
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/sqltest"
)

// pair is two databases of a cluster, of which one subscribes to the other.
type pair struct {
	*sqltest.Cluster
	t           *testing.T
	there, here *pgconn.PgConn
}

const subscribe = "CREATE SUBSCRIPTION s CONNECTION 'host=n1 dbname=source sslmode=disable password=swordfish' PUBLICATION p"

// withPair runs a test in simulated time. Both databases begin with a schema, and the source publishes all tables.
func withPair(t *testing.T, schema string, test func(*pair)) {
	synctest.Test(t, func(t *testing.T) {
		p := &pair{Cluster: sqltest.Start(t, 2), t: t}
		p.here = p.Nodes[1].Connect()
		p.run(p.here, "CREATE DATABASE source", schema)
		p.there = p.connect("source")
		p.run(p.there, schema, "CREATE PUBLICATION p FOR ALL TABLES")
		test(p)
	})
}

func (p *pair) connect(database string) *pgconn.PgConn {
	config := p.Nodes[0].Config()
	config.Database = database
	conn, err := pgconn.ConnectConfig(p.t.Context(), config)
	if err != nil {
		p.t.Fatal(err)
	}
	p.t.Cleanup(func() { conn.Conn().Close() })
	return conn
}

func (p *pair) run(conn *pgconn.PgConn, statements ...string) {
	p.t.Helper()
	for _, sql := range statements {
		if _, err := conn.Exec(p.t.Context(), sql).ReadAll(); err != nil {
			p.t.Fatalf("%s: %v", sql, err)
		}
	}
}

// expect lets the worker do all that it can, and then asks the subscriber.
func (p *pair) expect(sql, want string) {
	p.t.Helper()
	time.Sleep(6 * time.Second) // longer than its longest pause
	if got := sqltest.Run(p.here, sql); got != want {
		p.t.Fatalf("%s gives %q, want %q; the worker says %q", sql, got, want, sqltest.Run(p.here, "SELECT error FROM polyreme_subscriptions()"))
	}
}

func (p *pair) expectEqual(tables ...string) {
	p.t.Helper()
	var queries []string
	for _, table := range tables {
		queries = append(queries, "SELECT count(*) || ':' || coalesce(md5(string_agg(x::text, '' ORDER BY x::text)), '') FROM "+table+" x")
	}
	sql := strings.Join(queries, " UNION ALL ")
	want := sqltest.Run(p.there, sql)
	if p.expect(sql, want); strings.HasPrefix(want, "ERROR") {
		p.t.Fatalf("%s: %s", sql, want)
	}
}

func TestChanges(t *testing.T) {
	const schema = `CREATE EXTENSION citext; CREATE TYPE mood AS ENUM ('sad', 'glad'); CREATE DOMAIN code AS varchar(3);
		CREATE TABLE keyed (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, v text, twice int GENERATED ALWAYS AS (id * 2) STORED);
		CREATE TABLE named (name citext, m mood, c code, n numeric, v int, PRIMARY KEY (name, m, c, n));
		CREATE TABLE loose (a int, j json, f float8, c char(3), m mood); ALTER TABLE loose REPLICA IDENTITY FULL;
		CREATE TABLE parts (a int, b text) PARTITION BY LIST (a); CREATE TABLE part1 PARTITION OF parts FOR VALUES IN (1); CREATE TABLE part2 PARTITION OF parts DEFAULT;
		ALTER TABLE part1 REPLICA IDENTITY FULL; ALTER TABLE part2 REPLICA IDENTITY FULL; ALTER TABLE parts REPLICA IDENTITY FULL;
		CREATE TABLE child (id int PRIMARY KEY REFERENCES keyed ON DELETE CASCADE); CREATE TABLE "odd %'""name" ("a b%" int PRIMARY KEY); CREATE TABLE nothing ()`
	const rows = `INSERT INTO keyed (v) VALUES (''), (NULL), (E'a\tb\\N\n'); INSERT INTO child SELECT max(id) FROM keyed;
		INSERT INTO named SELECT 'Ann' || max(id), 'sad', 'a', 1.50, 1 FROM keyed; INSERT INTO "odd %'""name" SELECT max(id) FROM keyed;
		INSERT INTO loose VALUES (1, '{ }', 0.1, 'x', 'sad'), (1, '{ }', 0.1, 'x', 'sad'), (2, NULL, NULL, NULL, NULL);
		INSERT INTO parts VALUES (1, 'x'), (2, 'y'); INSERT INTO nothing DEFAULT VALUES`
	tables := []string{"keyed", "named", "loose", "parts", "child", `"odd %'""name"`, "nothing"}
	for name, options := range map[string][2]string{"text": {"false", "false"}, "binary through the root": {"true", "true"}} {
		t.Run(name, func(t *testing.T) {
			withPair(t, schema, func(p *pair) {
				p.run(p.there, rows, "ALTER PUBLICATION p SET (publish_via_partition_root = "+options[1]+")")
				p.run(p.here, subscribe+" WITH (binary = "+options[0]+")")
				p.expectEqual(tables...)
				p.run(p.there, rows, "UPDATE keyed SET id = DEFAULT WHERE id = 1", "UPDATE keyed SET v = 'new' WHERE id = 2", "DELETE FROM keyed WHERE id = 3",
					"UPDATE named SET v = 2", "UPDATE named SET m = 'glad'", `UPDATE "odd %'""name" SET "a b%" = -"a b%"`, "UPDATE parts SET a = 3 - a", "UPDATE parts SET b = b || '!'",
					"DELETE FROM loose WHERE ctid = (SELECT min(ctid) FROM loose)", "UPDATE loose SET a = 3 WHERE a = 2")
				p.expectEqual(tables...)
				p.run(p.there, "BEGIN; TRUNCATE keyed, parts CASCADE; INSERT INTO keyed (v) VALUES ('after'); COMMIT")
				p.expectEqual(tables...)
				p.expect("SELECT DISTINCT srsubstate FROM pg_subscription_rel", "r")
				p.expect("SELECT received_lsn >= remote_lsn AND backend_type = 'logical replication worker' FROM pg_stat_subscription JOIN pg_stat_activity USING (pid), pg_replication_origin_status", "t")
			})
		})
	}
}

// TestLargeTransaction: the worker stops to lock single rows where one statement would, so that its memory is bounded.
func TestLargeTransaction(t *testing.T) {
	withPair(t, "CREATE TABLE t (id int PRIMARY KEY, v int)", func(p *pair) {
		p.run(p.here, `CREATE TABLE seen (locks bigint);
			CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO public.seen SELECT count(*) FROM pg_locks; RETURN NULL; END';
			CREATE TRIGGER note AFTER DELETE ON t FOR EACH ROW EXECUTE FUNCTION note(); ALTER TABLE t ENABLE REPLICA TRIGGER note`, subscribe)
		p.run(p.there, "INSERT INTO t SELECT i, 0 FROM generate_series(1, 100) i")
		p.expectEqual("t")
		p.run(p.there, "BEGIN; INSERT INTO t SELECT i, 0 FROM generate_series(101, 36000) i; UPDATE t SET v = 1 WHERE id % 50 = 0; DELETE FROM t WHERE id = 7; COMMIT")
		p.expectEqual("t")
		p.expect("SELECT locks < 33000 FROM seen", "t")
	})
}

// TestTriggersAndRules: only row triggers that are enabled for replicas fire, and columns that the publisher lacks get their defaults.
func TestTriggersAndRules(t *testing.T) {
	withPair(t, "CREATE TABLE t (id int PRIMARY KEY, v int)", func(p *pair) {
		p.run(p.here, `ALTER TABLE t ADD zone text DEFAULT current_setting('session_replication_role'); CREATE TABLE log (what text);
			CREATE FUNCTION logged() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO public.log VALUES (TG_NAME || TG_OP); RETURN NULL; END';
			CREATE TRIGGER plain AFTER INSERT ON t FOR EACH ROW EXECUTE FUNCTION logged();
			CREATE TRIGGER replica AFTER INSERT OR UPDATE ON t FOR EACH ROW EXECUTE FUNCTION logged();
			CREATE TRIGGER whole AFTER UPDATE OR TRUNCATE ON t EXECUTE FUNCTION logged(); CREATE RULE never AS ON UPDATE TO t DO INSTEAD NOTHING;
			ALTER TABLE t ENABLE REPLICA TRIGGER replica, ENABLE ALWAYS TRIGGER whole, ENABLE ALWAYS RULE never`, subscribe)
		p.expect("SELECT state FROM polyreme_subscriptions()", "streaming")
		p.run(p.there, "INSERT INTO t VALUES (1, 1)", "UPDATE t SET v = 2")
		p.expect("SELECT t::text FROM t", "(1,2,replica)")
		p.run(p.here, "ALTER TABLE t ALTER v TYPE bigint")
		p.run(p.there, "ALTER TABLE t ALTER v TYPE bigint", "UPDATE t SET v = 5e9", "TRUNCATE t")
		p.expect("TABLE log", "replicaINSERT replicaUPDATE replicaUPDATE wholeTRUNCATE")
	})
}

func TestConflict(t *testing.T) {
	withPair(t, "CREATE TABLE t (id int PRIMARY KEY)", func(p *pair) {
		p.run(p.here, subscribe)
		p.expect("SELECT srsubstate FROM pg_subscription_rel", "r")
		p.run(p.here, "ALTER SUBSCRIPTION s DISABLE", "INSERT INTO t VALUES (3), (7)")
		p.expect("SELECT pid IS NULL FROM pg_stat_subscription", "t")
		p.run(p.there, "INSERT INTO t VALUES (1)", "INSERT INTO t VALUES (2), (3)", "INSERT INTO t VALUES (4)")
		p.run(p.here, "ALTER SUBSCRIPTION s ENABLE")
		p.expect("TABLE t", "1 3 7")
		p.expect("SELECT apply_error_count > 0 FROM pg_stat_subscription_stats", "t")
		said := sqltest.Run(p.here, "SELECT error FROM polyreme_subscriptions()")
		if !strings.Contains(said, `"public.t"`) || !strings.Contains(said, "Key (id)=(3)") || p.Nodes[0].Sessions.SubscriptionWarnings(p.t.Context()) == nil {
			p.t.Errorf("the error is %s", said)
		}
		sqltest.Expect(p.t, p.here, "ALTER SUBSCRIPTION s SKIP (lsn = '0/1')", "ERROR 22023")
		p.run(p.here, regexp.MustCompile(`ALTER SUBSCRIPTION .*`).FindString(said))
		p.expect("TABLE t", "1 3 4 7")
		p.expect("SELECT concat_ws(' ', subskiplsn, state, error) FROM pg_subscription, polyreme_subscriptions()", "0/0 streaming")

		p.run(p.here, "SELECT pg_stat_reset_subscription_stats(NULL)", "ALTER SUBSCRIPTION s SET (disable_on_error)")
		p.expect("SELECT apply_error_count FROM pg_stat_subscription_stats", "0")
		p.run(p.there, "INSERT INTO t VALUES (7), (8)")
		p.expect("SELECT concat_ws(' ', state, sqlstate, apply_error_count) FROM polyreme_subscriptions(), pg_stat_subscription_stats", "disabled 23505 1")
		p.run(p.here, "DELETE FROM t WHERE id = 7", "ALTER SUBSCRIPTION s ENABLE")
		p.expect("TABLE t", "1 3 4 7 8")
	})
}

// TestCopyResumes: the copy is stopped twice, while rows before and after its mark change. It reads the first rows again only after an UPDATE of a key.
func TestCopyResumes(t *testing.T) {
	withPair(t, "CREATE TABLE t (a text, b int, v text, u int UNIQUE, PRIMARY KEY (b, a))", func(p *pair) {
		p.run(p.there, "INSERT INTO t SELECT 'it''s', i, repeat('x', 10000), i FROM generate_series(1, 900) i")
		p.run(p.here, `CREATE SEQUENCE reads;
			CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN PERFORM pg_sleep(0.01), nextval('public.reads') WHERE NEW.b = 5; PERFORM pg_sleep(0.01); RETURN NEW; END$$;
			CREATE TRIGGER slow BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION slow(); ALTER TABLE t ENABLE ALWAYS TRIGGER slow`, subscribe)
		for _, stop := range [][2]string{
			{"1", "UPDATE t SET v = 'short' WHERE b IN (1, 800); DELETE FROM t WHERE b IN (2, 801); INSERT INTO t VALUES ('new', 3, '', 801), ('new', 300, '', 2)"},
			{"400", "UPDATE t SET b = 0 WHERE b = 850"},
		} {
			for range 1000 {
				if time.Sleep(100 * time.Millisecond); sqltest.Run(p.here, "SELECT count(*) FROM t WHERE b = "+stop[0]) == "1" {
					break
				}
			}
			p.run(p.here, "ALTER SUBSCRIPTION s DISABLE")
			p.expect("SELECT concat_ws(' ', srsubstate, last_value) FROM pg_subscription_rel, reads", "d 1")
			p.run(p.there, stop[1])
			p.run(p.here, "ALTER SUBSCRIPTION s ENABLE")
		}
		time.Sleep(time.Minute)
		p.expectEqual("t")
	})
}

// TestOldWorkerIsFenced: a commit fails as a whole if somebody has moved the origin since the worker has read it.
func TestOldWorkerIsFenced(t *testing.T) {
	withPair(t, "CREATE TABLE t (id int)", func(p *pair) {
		p.run(p.here, subscribe)
		p.expect("SELECT srsubstate FROM pg_subscription_rel", "r")
		ahead := sqltest.Run(p.there, "SELECT pg_current_wal_lsn() + 100000")
		p.run(p.here, "SELECT pg_replication_origin_advance(roname, '"+ahead+"') FROM pg_replication_origin")
		p.run(p.there, "INSERT INTO t VALUES (1)")
		p.expect("TABLE t", "")
	})
}

func TestPublicationsChange(t *testing.T) {
	withPair(t, "CREATE TABLE a (id int PRIMARY KEY, v int); CREATE TABLE b (id int PRIMARY KEY)", func(p *pair) {
		p.run(p.there, `DROP PUBLICATION p; CREATE PUBLICATION p FOR TABLE a (id) WHERE (id > 1); CREATE PUBLICATION "it's Q" FOR TABLE b`,
			"INSERT INTO a VALUES (1, 1), (2, 2); INSERT INTO b VALUES (1)")
		p.run(p.here, subscribe)
		p.expect("SELECT a::text FROM a", "(2,)")
		p.run(p.here, `ALTER SUBSCRIPTION s ADD PUBLICATION "it's Q"`)
		p.run(p.there, "INSERT INTO a VALUES (0, 0), (3, 3); INSERT INTO b VALUES (2)")
		p.expect("SELECT id FROM a UNION ALL TABLE b", "2 3 1 2")
		p.run(p.here, "ALTER SUBSCRIPTION s DROP PUBLICATION p")
		p.expect("SELECT srrelid::regclass FROM pg_subscription_rel", "b")
		p.run(p.here, "DROP TABLE b")
		p.expect("SELECT count(*) FROM pg_subscription_rel", "0")
		sqltest.Expect(p.t, p.here, "ALTER SUBSCRIPTION s REFRESH PUBLICATION", "ERROR 42P01")
		p.run(p.here, "DROP SUBSCRIPTION s")
		sqltest.Expect(p.t, p.here, subscribe+`, "it's Q"`, "ERROR 42P01")
		p.expect("SELECT count(*) FROM pg_replication_slots", "0")
	})
}

// TestBothWays: with origin = none a change does not come back.
func TestBothWays(t *testing.T) {
	withPair(t, "CREATE TABLE t (id int)", func(p *pair) {
		p.run(p.here, "CREATE PUBLICATION p FOR ALL TABLES", subscribe+" WITH (origin = none)")
		p.run(p.there, "CREATE SUBSCRIPTION back CONNECTION 'host=n2 sslmode=disable' PUBLICATION p WITH (origin = none, copy_data = false)", "INSERT INTO t VALUES (1)")
		p.run(p.here, "INSERT INTO t VALUES (2)")
		p.expect("TABLE t ORDER BY 1", "1 2")
		p.expectEqual("t")
		sqltest.Expect(p.t, p.here, "SELECT count(*) FROM pg_replication_origin", "1")
		p.run(p.there, "ALTER SUBSCRIPTION back DISABLE")
		sqltest.Expect(p.t, p.here, "DROP DATABASE source WITH (FORCE)", "ERROR 55006")
		p.there.Conn().Close()
		p.run(p.here, "DROP SUBSCRIPTION s", "CREATE DATABASE copy TEMPLATE source")
		sqltest.Expect(p.t, p.connect("copy"), "SELECT count(*) FROM pg_subscription UNION ALL SELECT count(*) FROM pg_replication_origin", "0 0")
	})
}

func TestPrivileges(t *testing.T) {
	withPair(t, "CREATE TABLE t (id int); CREATE EXTENSION pg_stat_statements", func(p *pair) {
		p.run(p.here, "CREATE ROLE boss SUPERUSER; SET ROLE boss", strings.Replace(subscribe, "host", "user=postgres host", 1))
		other := p.connect("postgres")
		sqltest.Expect(p.t, other, `SELECT count(*) FILTER (WHERE query ~ 'sword[f]ish') || ' of ' || count(*)
			FROM (SELECT query FROM pg_stat_activity UNION ALL SELECT query FROM pg_stat_statements) q WHERE query ~ '^CREATE SUBSCRIPTION'`, "0 of 2")
		p.run(p.here, "RESET ROLE", "ALTER SUBSCRIPTION s DISABLE", "ALTER ROLE boss NOSUPERUSER", "ALTER SUBSCRIPTION s ENABLE")
		p.expect("SELECT sqlstate FROM polyreme_subscriptions()", "42501")
		sqltest.Expect(p.t, other, "SET ROLE boss; SELECT error FROM polyreme_subscriptions()", "<insufficient privilege>")
		sqltest.Expect(p.t, other, "ALTER SUBSCRIPTION s CONNECTION 'host=n2'", "ERROR 42501")
	})
}
