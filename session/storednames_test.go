package session_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"polyreme/internal/sqltest"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
)

// The transcript stored_names compares with PostgreSQL what names in stored expressions mean. These tests have what PostgreSQL cannot answer.

// twinsOfEve has the role eve put failing twins of functions and operators first in the search path of a session.
const twinsOfEve = `SET ROLE eve; SET search_path = twins;
	CREATE FUNCTION fail() RETURNS int LANGUAGE plpgsql AS 'BEGIN RAISE ''a twin has run''; END';
	CREATE FUNCTION format(text, text) RETURNS text RETURN fail();
	CREATE FUNCTION lower(text) RETURNS text IMMUTABLE RETURN fail();
	CREATE FUNCTION of_numbers(int, int) RETURNS int RETURN fail();
	CREATE FUNCTION of_texts(text, text) RETURNS bool RETURN fail() IS NULL;
	CREATE FUNCTION of_names(name, name) RETURNS bool RETURN fail() IS NULL;
	CREATE FUNCTION of_ids(bigint, bigint) RETURNS bool RETURN fail() IS NULL;
	CREATE OPERATOR + (FUNCTION = of_numbers, LEFTARG = int, RIGHTARG = int);
	CREATE OPERATOR === (FUNCTION = of_numbers, LEFTARG = int, RIGHTARG = int);
	CREATE OPERATOR <=> (FUNCTION = of_numbers, LEFTARG = int, RIGHTARG = int);
	CREATE OPERATOR || (FUNCTION = of_texts, LEFTARG = text, RIGHTARG = text);
	CREATE OPERATOR = (FUNCTION = of_texts, LEFTARG = text, RIGHTARG = text);
	CREATE OPERATOR = (FUNCTION = of_names, LEFTARG = name, RIGHTARG = name);
	CREATE OPERATOR = (FUNCTION = of_ids, LEFTARG = bigint, RIGHTARG = bigint);
	CREATE OPERATOR > (FUNCTION = of_texts, LEFTARG = text, RIGHTARG = text);
	SET search_path = twins, pg_catalog`

// The schema twins is the oldest, and everybody may use it.
const createEve = "CREATE ROLE eve LOGIN; CREATE SCHEMA twins AUTHORIZATION eve; GRANT USAGE ON SCHEMA twins TO PUBLIC"

// unboundBodies is the query of docs/security.md.
const unboundBodies = `SELECT oid::regprocedure FROM pg_proc WHERE oid >= 16384 AND prosqlbody::text !~ '^((SELECT )?/\*bound|$)' ORDER BY proname`

func TestBodiesOfEarlierReleases(t *testing.T) {
	t.Parallel()
	synctest.Test(t, testBodiesOfEarlierReleases)
}

func testBodiesOfEarlierReleases(t *testing.T) {
	n := sqltest.Start(t, 2).Nodes[0]
	c := n.Connect()
	sqltest.Expect(t, c, createEve+`; CREATE ROLE ann; CREATE ROLE bob;
		CREATE SCHEMA own AUTHORIZATION ann; CREATE SCHEMA tools AUTHORIZATION ann; CREATE SCHEMA bobs AUTHORIZATION bob; CREATE SCHEMA ext;
		GRANT USAGE ON SCHEMA own, tools, bobs, ext TO PUBLIC;
		GRANT CREATE ON SCHEMA bobs, public TO eve;
		CREATE EXTENSION citext SCHEMA ext;
		CREATE OPERATOR ext.<=> (FUNCTION = int4mi, LEFTARG = int, RIGHTARG = int);
		SET ROLE bob;
		CREATE FUNCTION bobs.third(n numeric) RETURNS text RETURN 'bob';
		CREATE OPERATOR bobs.### (FUNCTION = int4mi, LEFTARG = int, RIGHTARG = int);
		SET ROLE ann;
		SET search_path = own, tools, bobs, ext;
		CREATE OPERATOR tools.=== (FUNCTION = int4eq, LEFTARG = int, RIGHTARG = int);
		CREATE COLLATION tools.plain FROM "C";
		CREATE TEXT SEARCH CONFIGURATION tools.words (COPY = english);
		CREATE SEQUENCE tools.counter;
		CREATE TYPE mood AS ENUM ('glad');
		CREATE TABLE secrets (n int, word citext)`, "")

	// Each text is the prosqlbody that release 0.3.0 stores, and noted is what that release has in pg_depend. Release 0.1.0 has nothing there.
	bodies := []struct{ name, text, noted, want string }{
		{"builtin", `SELECT (format('<%s>', k) || (1 + 2))`, "1", "<B>3"},
		{"declared", `SELECT concat((k::ext.citext = 'b'), (1 === 1), (5 <=> 3), bobs.third(1), 'glad'::own.mood::text)`, "third(1)", "tt2bobglad"},
		{"first_release", `SELECT bobs.third(1)`, "1", "bob"},
		{"constants", `SELECT concat((nextval('counter') > 0), to_tsvector('words', 'Rights'), (k < ('a' COLLATE plain)))`, "nextval('counter')", "t'right':1t"},
		{"writes", " INSERT INTO own.secrets VALUES ((1 + 1), lower(k));\n" +
			" WITH secrets AS (SELECT word FROM secrets WHERE (n = 2)) SELECT word::text FROM secrets;", "(SELECT 1 FROM secrets)", "b"},
		{"untrusted", `SELECT (5 ### 3)::text`, "1", "ERROR 42883"},
	}
	for _, b := range bodies {
		sqltest.Expect(t, c, "CREATE FUNCTION "+b.name+"(k text) RETURNS text SECURITY DEFINER RETURN "+b.noted, "")
		store := raftlog.Operation{
			Kind: raftlog.OpExec, SQL: "UPDATE pg_proc SET prosqlbody = ?1 WHERE proname = ?2",
			Params: []types.Value{types.TextValue(b.text), types.TextValue(b.name)},
		}
		if result, _, err := n.Propose(t.Context(), &raftlog.Entry{Operations: []raftlog.Operation{store}}); err != nil || result.Err != nil {
			t.Fatal(err, result.Err)
		}
	}
	sqltest.Expect(t, c, "RESET ROLE", "")
	sqltest.Expect(t, c, "CREATE DATABASE upgraded TEMPLATE postgres", "") // Its catalog is read from the stored rows.
	config := n.Config()
	config.Database = "upgraded"
	c, err := pgconn.ConnectConfig(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Conn().Close()

	sqltest.Expect(t, c, twinsOfEve+`;
		CREATE FUNCTION public.format(text, text) RETURNS text RETURN fail();
		CREATE FUNCTION bobs.third(int) RETURNS text RETURN fail();
		CREATE COLLATION plain FROM "und-x-icu";
		CREATE TEXT SEARCH CONFIGURATION words (COPY = simple);
		CREATE SEQUENCE counter MINVALUE -9 START -9;
		CREATE TABLE secrets (twin int);
		CREATE TEMPORARY TABLE secrets (twin int)`, "")
	sqltest.Expect(t, c, "SELECT lower('B')", "ERROR P0001")
	callAll := func() {
		t.Helper()
		for _, role := range []string{"eve", "ann"} { // The owner's own statements take the bodies in.
			sqltest.Expect(t, c, "SET search_path = twins, pg_catalog; SET ROLE "+role, "")
			for _, b := range bodies {
				sqltest.Expect(t, c, "SELECT own."+b.name+"('B')", b.want)
			}
		}
		sqltest.Expect(t, c, "SET search_path = own, bobs", "")
	}
	const printed = "RETURN concat(((k)::ext.citext OPERATOR(ext.=) 'b'::ext.citext), " +
		"(1 OPERATOR(tools.===) 1), (5 OPERATOR(ext.<=>) 3), third((1)::numeric), ('glad'::mood)::text)"
	callAll()
	sqltest.Expect(t, c, "ALTER FUNCTION builtin COST 5", "")
	sqltest.Expect(t, c, unboundBodies, "builtin(text) constants(text) declared(text) first_release(text) untrusted(text) writes(text)")
	sqltest.Expect(t, c, "SELECT pg_get_function_sqlbody('declared'::regproc)", printed)

	// The leader binds the bodies. Then they keep their objects, and not even a twin that their owner makes has a say.
	time.Sleep(3 * time.Second)
	sqltest.Expect(t, c, unboundBodies, "untrusted(text)")
	sqltest.Expect(t, c, "SELECT pg_get_function_sqlbody('declared'::regproc)", printed)
	sqltest.Expect(t, c, "DROP OPERATOR tools.=== (int, int)", "ERROR 2BP01")
	sqltest.Expect(t, c, "DROP COLLATION tools.plain", "ERROR 2BP01")
	sqltest.Expect(t, c, `CREATE FUNCTION own.format(text, text) RETURNS text RETURN 'twin';
		ALTER SEQUENCE tools.counter RENAME TO renamed; ALTER TABLE own.secrets RENAME TO kept; ALTER TYPE mood RENAME TO temper`, "")
	callAll()

	sqltest.Expect(t, c, "CREATE OR REPLACE FUNCTION untrusted(k text) RETURNS text RETURN (5 ### 3)::text; SELECT untrusted('')", "2")
	sqltest.Expect(t, c, unboundBodies, "")
}

// Release 0.3.0 reads a body as plain SQL under the caller's path, and tells RETURN from BEGIN ATOMIC by its first word and its last character.
func TestStoredBodyIsPlainSQL(t *testing.T) {
	t.Parallel()
	nodes := sqltest.Start(t, 2).Nodes
	here, there := nodes[0].Connect(), nodes[1].Connect()
	sqltest.Expect(t, here, `CREATE SCHEMA own; SET search_path = own; CREATE TABLE "odd */ 'name" (n int); CREATE SEQUENCE counter;
		CREATE FUNCTION one() RETURNS int RETURN 1;
		CREATE OPERATOR === (FUNCTION = int4eq, LEFTARG = int, RIGHTARG = int);
		CREATE FUNCTION returned() RETURNS bool RETURN one() === 1 AND nextval('counter') > 0;
		CREATE FUNCTION atomic() RETURNS int BEGIN ATOMIC INSERT INTO "odd */ 'name" VALUES (one()) RETURNING n; END;
		CREATE FUNCTION empty() RETURNS void BEGIN ATOMIC END`, "")
	const stored = `SELECT regexp_replace(prosqlbody::text, ':\d+([ *])', ':OID\1', 'g') FROM pg_proc WHERE proname = `
	sqltest.Expect(t, there, stored+"'returned'", "SELECT /*bound 1255:own.one:OID 2617:own.%22%3D%3D%3D%22:OID 1259:own.counter:OID 2205:%22own.counter%22:OID*/"+
		"((own.one() OPERATOR(own.===) 1) AND (nextval('own.counter') > 0))")
	sqltest.Expect(t, there, stored+"'atomic'", "/*bound 1259:own.%22odd+%2A%2F+%27name%22:OID 1255:own.one:OID*/"+
		` INSERT INTO own."odd */ 'name" VALUES (own.one()) RETURNING n;`)
	sqltest.Expect(t, there, "SELECT format('%s%s%s', own.returned(), own.atomic(), own.empty())", "t1")
	sqltest.Expect(t, there, "DROP OPERATOR own.=== (int, int)", "ERROR 2BP01")
	sqltest.Expect(t, there, unboundBodies, "")
}

// PostgreSQL refuses these bodies, but programs for release 0.3.0 may have them.
func TestBodiesThatOnlyWeAccept(t *testing.T) {
	t.Parallel()
	c := sqltest.Start(t, 1).Nodes[0].Connect()
	sqltest.Expect(t, c, "CREATE FUNCTION factorial_of(n int) RETURNS int RETURN CASE n WHEN 0 THEN 1 ELSE n * factorial_of(n - 1) END", "")
	sqltest.Expect(t, c, "CREATE SCHEMA own; CREATE TABLE own.t AS SELECT 4 AS n", "")
	sqltest.Expect(t, c, "CREATE FUNCTION by_clause() RETURNS int SET search_path = own RETURN (SELECT n FROM t)", "")
	sqltest.Expect(t, c, "SET search_path = ''; SELECT public.factorial_of(public.by_clause())", "24")
}

// The script of pg_cron and its functions work as a superuser.
func TestCronIgnoresThePath(t *testing.T) {
	t.Parallel()
	c := sqltest.Start(t, 1).Nodes[0].Connect()
	sqltest.Expect(t, c, createEve+";"+twinsOfEve, "")
	sqltest.Expect(t, c, "RESET ROLE; CREATE EXTENSION pg_cron; GRANT USAGE ON SCHEMA cron TO eve; SET ROLE eve", "")
	sqltest.Expect(t, c, "SELECT cron.schedule('job', '1 1 1 1 *', 'SELECT 1')", "1")
	sqltest.Expect(t, c, "SELECT cron.schedule('job', '2 1 1 1 *', 'SELECT 2')", "1")
	sqltest.Expect(t, c, "SELECT command FROM cron.job", "SELECT 2")
	sqltest.Expect(t, c, "SELECT cron.unschedule('job')", "t")
}
