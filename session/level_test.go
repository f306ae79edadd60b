package session_test

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/sqltest"
)

const (
	showLevel    = "SHOW polyreme.postgres_version"
	notNullNames = "SELECT string_agg(conname, ' ' ORDER BY conname) FROM pg_constraint WHERE contype = 'n' AND connamespace = 'public'::regnamespace"
)

func TestLevelDecidesTheVersion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := sqltest.Start(t, 2)
		a, b := c.Nodes[0].Connect(), c.Nodes[1].Connect()
		expect := func(conn *pgconn.PgConn, major, collate string) {
			t.Helper()
			sqltest.Expect(t, conn, showLevel, major)
			sqltest.Expect(t, conn, "SELECT current_setting('server_version_num')::int / 10000", major)
			sqltest.Expect(t, conn, "SELECT substring(version() FROM 'PostgreSQL (\\d+)')", major)
			sqltest.Expect(t, conn, "SELECT left(current_setting('lc_collate'), 1)", collate)
			if got := conn.ParameterStatus("server_version"); !strings.HasPrefix(got, major+".") {
				t.Errorf("at level %s the client was told the version %s", major, got)
			}
		}
		expect(a, "15", "C")
		sqltest.Expect(t, a, "BEGIN; "+sqltest.RaiseLevel+"; ROLLBACK", "")
		expect(b, "15", "C")
		sqltest.Expect(t, a, sqltest.RaiseLevel, "")
		for _, conn := range []*pgconn.PgConn{c.Nodes[1].Connect(), a, b} {
			expect(conn, "18", "ERROR 42704")
		}
		sqltest.Expect(t, b, "DISCARD ALL", "")
		expect(b, "18", "ERROR 42704")
	})
}

func TestLevelOnlyRises(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := sqltest.Start(t, 2).Nodes[0]
		a := n.Connect()
		const set = "ALTER DATABASE postgres SET polyreme.postgres_version = "
		sqltest.Expect(t, a, set+"15", "")
		sqltest.Expect(t, a, set+"17", "ERROR 22023")
		sqltest.Expect(t, a, "SET polyreme.postgres_version = 18", "ERROR 55P02")
		sqltest.Expect(t, a, "ALTER ROLE postgres SET polyreme.postgres_version = 18", "ERROR 55P02")
		sqltest.Expect(t, a, set+"18", "")
		sqltest.Expect(t, a, set+"'18'", "")
		sqltest.Expect(t, a, set+"15", "ERROR 0A000")
		sqltest.Expect(t, a, "ALTER DATABASE postgres RESET polyreme.postgres_version", "ERROR 0A000")
		sqltest.Expect(t, a, "ALTER DATABASE postgres RESET ALL", "")
		sqltest.Expect(t, a, "SELECT count(*) FROM pg_db_role_setting", "0")
		sqltest.Expect(t, n.Connect(), showLevel, "18")
	})
}

func TestLevelBelongsToADatabase(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := sqltest.Start(t, 2)
		a := c.Nodes[0].Connect()
		run := func(statements ...string) {
			t.Helper()
			for _, sql := range statements {
				sqltest.Expect(t, a, sql, "")
			}
		}
		run("CREATE USER ann CREATEROLE", "CREATE USER bob", "CREATE DATABASE shop OWNER ann", "ALTER DATABASE postgres OWNER TO ann")
		ann := mustLogin(t, c.Nodes[1], "ann", "postgres")
		sqltest.Expect(t, mustLogin(t, c.Nodes[1], "bob", "postgres"), "ALTER DATABASE shop SET polyreme.postgres_version = 18", "ERROR 42501")
		sqltest.Expect(t, ann, sqltest.RaiseLevel, "ERROR 42501")
		sqltest.Expect(t, ann, "ALTER DATABASE shop SET polyreme.postgres_version = 18", "")

		// Nobody has been in shop since, so its copy has to follow by itself.
		run("CREATE DATABASE copy TEMPLATE shop", "CREATE DATABASE plain", "ALTER DATABASE template1 SET polyreme.postgres_version = 18", "CREATE DATABASE later")
		for database, want := range map[string]string{"postgres": "15", "shop": "18", "copy": "18", "plain": "15", "later": "18"} {
			conn := mustLogin(t, c.Nodes[1], "postgres", database)
			sqltest.Expect(t, conn, showLevel, want)
			sqltest.Expect(t, conn, "CREATE TABLE t (n int NOT NULL); "+notNullNames, map[string]string{"18": "t_n_not_null"}[want])
		}

		// The rules for roles are those of the first database, wherever the statement runs.
		inShop := mustLogin(t, c.Nodes[1], "ann", "shop")
		sqltest.Expect(t, inShop, "ALTER ROLE bob CONNECTION LIMIT 5", "")
		run(sqltest.RaiseLevel)
		sqltest.Expect(t, inShop, "ALTER ROLE bob CONNECTION LIMIT 6", "ERROR 42501")
		sqltest.Expect(t, mustLogin(t, c.Nodes[1], "ann", "plain"), "ALTER ROLE bob CONNECTION LIMIT 6", "ERROR 42501")
	})
}

func TestLevel15RefusesWithAHint(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := sqltest.Start(t, 1).Nodes[0].Connect()
		sqltest.Expect(t, a, "CREATE TABLE t (n int); CREATE ROLE r; CREATE ROLE s", "")
		statements := []string{
			"CREATE TABLE g (a int, b int GENERATED ALWAYS AS (a) VIRTUAL)",
			"CREATE TABLE e (a int CHECK (a > 0) NOT ENFORCED)",
			"CREATE TABLE p (id int4range, during daterange, PRIMARY KEY (id, during WITHOUT OVERLAPS))",
			"ALTER TABLE t ADD CONSTRAINT filled NOT NULL n NOT VALID",
			"GRANT r TO s WITH SET FALSE",
		}
		for _, sql := range statements {
			_, err := a.Exec(t.Context(), sql).ReadAll()
			var refusal *pgconn.PgError
			if !errors.As(err, &refusal) || refusal.Code != "0A000" || !strings.Contains(refusal.Hint, "polyreme.postgres_version") {
				t.Errorf("%s: %#v", sql, err)
			}
		}
		sqltest.Expect(t, a, sqltest.RaiseLevel, "")
		for _, sql := range statements {
			sqltest.Expect(t, a, sql, "")
		}
	})
}

func TestRaiseKeepsWhatIsThere(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := sqltest.Start(t, 2)
		a, writer := c.Nodes[0].Connect(), c.Nodes[1].Connect()
		const zero = "00000000-0000-0000-0000-000000000000"
		sqltest.Expect(t, a, `CREATE FUNCTION uuidv7() RETURNS uuid LANGUAGE sql RETURN '`+zero+`'::uuid;
			CREATE DOMAIN filled AS int NOT NULL;
			CREATE TABLE t (id int PRIMARY KEY, u uuid DEFAULT uuidv7(), CONSTRAINT t_id_not_null CHECK (id > 0));
			CREATE TABLE heir () INHERITS (t);
			CREATE VIEW v AS SELECT uuidv7() AS u;
			CREATE ROLE r; GRANT ALL ON t TO r; GRANT SELECT ON v TO r;
			PREPARE names AS `+notNullNames, "")
		sqltest.Expect(t, a, "EXECUTE names", "")
		sqltest.Expect(t, a, "SELECT uuidv7()", zero)
		sqltest.Expect(t, writer, "BEGIN; INSERT INTO t VALUES (1)", "")

		sqltest.Expect(t, a, sqltest.RaiseLevel, "")
		sqltest.Expect(t, a, "EXECUTE names", "filled_not_null t_id_not_null1 t_id_not_null1")
		sqltest.Expect(t, writer, "INSERT INTO t VALUES (2); COMMIT", "")
		for _, conn := range []*pgconn.PgConn{a, writer} {
			sqltest.Expect(t, conn, "SELECT uuid_extract_version(uuidv7())", "7")
			sqltest.Expect(t, conn, "SELECT u FROM v", zero)
			sqltest.Expect(t, conn, "INSERT INTO heir VALUES (3) RETURNING u", zero)
			sqltest.Expect(t, conn, "SELECT has_table_privilege('r', 't', 'MAINTAIN') AND NOT has_table_privilege('r', 'v', 'MAINTAIN')", "t")
			sqltest.Expect(t, conn, "ALTER TABLE heir ALTER id DROP NOT NULL", "ERROR 42P16")
		}
		sqltest.Expect(t, a, "SELECT count(*) FROM ONLY t", "2")
		sqltest.Expect(t, a, "DROP TABLE t CASCADE; DROP DOMAIN filled; EXECUTE names", "")
	})
}

// A table that was defined at level 15 must not arrive in a file of level 18 without its constraints.
func TestDefinitionAcrossARaise(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := sqltest.Start(t, 2)
		a, b, unused := c.Nodes[0].Connect(), c.Nodes[1].Connect(), c.Nodes[1].Connect()
		const define = "BEGIN; CREATE TABLE u (n int NOT NULL)"
		sqltest.Expect(t, b, "BEGIN; CREATE TABLE t (n int NOT NULL); INSERT INTO t VALUES (1); TABLE t", "1")
		sqltest.Expect(t, unused, define, "")
		sqltest.Expect(t, a, sqltest.RaiseLevel, "")
		sqltest.Expect(t, a, showLevel, "18")
		sqltest.Expect(t, b, "COMMIT", "ERROR 40001")
		sqltest.Expect(t, unused, "COMMIT", "ERROR 40001")
		sqltest.Expect(t, unused, define+"; COMMIT", "")
		sqltest.Expect(t, a, notNullNames, "u_n_not_null")
	})
}

func TestValidateNotNullBesideAWriter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := sqltest.Start(t, 2)
		c.Nodes[0].Query(sqltest.RaiseLevel)
		a, writer := c.Nodes[0].Connect(), c.Nodes[1].Connect()
		sqltest.Expect(t, a, "CREATE TABLE t (n int)", "")
		sqltest.Expect(t, writer, "BEGIN; INSERT INTO t VALUES (NULL)", "")
		added := sqltest.Later(t, a, "ALTER TABLE t ADD CONSTRAINT filled NOT NULL n NOT VALID")
		sqltest.Expect(t, writer, "COMMIT", "")
		if got := <-added; got != "" {
			t.Fatal(got)
		}
		sqltest.Expect(t, a, "ALTER TABLE t VALIDATE CONSTRAINT filled", "ERROR 23502")
		sqltest.Expect(t, a, "UPDATE t SET n = 0", "")
		sqltest.Expect(t, writer, "BEGIN; INSERT INTO t VALUES (1)", "")
		sqltest.Expect(t, a, "ALTER TABLE t VALIDATE CONSTRAINT filled", "")
		sqltest.Expect(t, writer, "INSERT INTO t VALUES (2); COMMIT", "")
		sqltest.Expect(t, writer, "INSERT INTO t VALUES (NULL)", "ERROR 23502")
		sqltest.Expect(t, a, "SELECT count(*) FROM t", "3")
	})
}

func TestTemporalKeysOfTwoWriters(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := sqltest.Start(t, 2)
		c.Nodes[0].Query(sqltest.RaiseLevel)
		a, b := c.Nodes[0].Connect(), c.Nodes[1].Connect()
		sqltest.Expect(t, a, `CREATE EXTENSION btree_gist;
			CREATE TABLE prices (id int, during int4range, PRIMARY KEY (id, during WITHOUT OVERLAPS));
			CREATE TABLE orders (id int, during int4range, FOREIGN KEY (id, PERIOD during) REFERENCES prices);
			INSERT INTO prices VALUES (1, '[0,10)'), (1, '[10,20)'), (2, '[0,10)')`, "")
		for _, race := range []struct{ first, second, want string }{
			{"INSERT INTO prices VALUES (3, '[0,10)')", "INSERT INTO prices VALUES (3, '[5,15)')", "ERROR 23P01"},
			{"INSERT INTO orders VALUES (1, '[5,15)')", "DELETE FROM prices WHERE during = '[10,20)'", "ERROR 23503"},
			{"DELETE FROM prices WHERE id = 2", "INSERT INTO orders VALUES (2, '[1,2)')", "ERROR 23503"},
		} {
			sqltest.Expect(t, a, "BEGIN; "+race.first, "")
			waiting := sqltest.Later(t, b, race.second)
			sqltest.Expect(t, a, "COMMIT", "")
			if got := <-waiting; got != race.want {
				t.Errorf("%s after %s: %s", race.second, race.first, got)
			}
		}
	})
}

func TestLevel18ShowsTheOriginOfASubscription(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := sqltest.Start(t, 1).Nodes[0].Connect()
		const options = "SELECT string_agg(suborigin || ' ' || subrunasowner, ', ' ORDER BY subname) FROM pg_subscription"
		sqltest.Expect(t, a, "CREATE SUBSCRIPTION a CONNECTION '' PUBLICATION p WITH (connect = false, origin = none)", "")
		sqltest.Expect(t, a, sqltest.RaiseLevel, "")
		sqltest.Expect(t, a, "CREATE SUBSCRIPTION b CONNECTION '' PUBLICATION p WITH (connect = false)", "")
		sqltest.Expect(t, a, options, "none true, any false")
		sqltest.Expect(t, a, "ALTER SUBSCRIPTION a SET (origin = any); ALTER SUBSCRIPTION b SET (origin = none)", "")
		sqltest.Expect(t, a, options, "any true, none false")
	})
}
