package session_test

import (
	"strings"
	"testing"

	"polyreme/internal/sqltest"
	"polyreme/sqlfsm/replay"
)

// padded needs a session, as SECURITY DEFINER does.
const padded = `CREATE FUNCTION padded(n int) RETURNS text LANGUAGE plpgsql IMMUTABLE SECURITY DEFINER AS $$ BEGIN RETURN lpad(n::text, 2000, '-'); END $$`

// The values that a function gives a table may be more than one entry of the log can have.
func TestComputedValuesGoAheadOfTheirEntry(t *testing.T) {
	t.Parallel()
	c := sqltest.Start(t, 2)
	a, b := c.Nodes[1].Connect(), c.Nodes[0].Connect()
	sqltest.Expect(t, a, padded+"; CREATE TABLE t AS SELECT n FROM generate_series(1, 9000) n", "")
	sqltest.Expect(t, a, "CREATE UNIQUE INDEX ON t (padded(n))", "")
	sqltest.Expect(t, b, "SELECT n FROM t WHERE padded(n) = padded(8999)", "8999")
	sqltest.Expect(t, b, "INSERT INTO t VALUES (9000)", "ERROR 23505")
	sqltest.Expect(t, a, "SET polyreme.workspace_mem = '4MB'; ALTER TABLE t ALTER n TYPE int USING length(padded(n)) + n", "")
	sqltest.Expect(t, b, "SELECT max(n) FROM t", "11000")
}

// The rows that a snapshot lacks get their keys, too.
func TestComputedIndexNeedsAllRows(t *testing.T) {
	t.Parallel()
	c := sqltest.Start(t, 2)
	a, b := c.Nodes[1].Connect(), c.Nodes[0].Connect()
	sqltest.Expect(t, a, padded+"; CREATE TABLE t AS SELECT 1 AS n", "")
	for _, level := range []string{"REPEATABLE READ", "SERIALIZABLE"} {
		sqltest.Expect(t, a, "BEGIN ISOLATION LEVEL "+level+"; SELECT min(n) FROM t", "1")
		sqltest.Expect(t, b, "INSERT INTO t VALUES (2)", "")
		sqltest.Expect(t, a, "CREATE INDEX ON t (padded(n))", "")
		sqltest.Expect(t, a, "COMMIT", "")
		sqltest.Expect(t, a, "BEGIN ISOLATION LEVEL "+level+"; CREATE INDEX ON t (padded(n)); COMMIT", "")
	}
	sqltest.Expect(t, b, "SELECT n FROM t WHERE padded(n) = padded(2)", "2 2")
}

// hasHiddenColumns tells whether the table t stores the keys of an index in its rows.
func hasHiddenColumns(t *testing.T, n *sqltest.Node) bool {
	t.Helper()
	r, err := n.Store.First().Reader(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer r.Release()
	cat, err := replay.LoadCatalog(r.Conn, nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := replay.Check(r.Conn, r.Env, n.Store.First().NewSpace()); err != nil {
		t.Error(err)
	}
	return cat.Resolve([]string{"public"}, "t").HiddenColumns() != nil
}

// An index leaves the rows alone if its function is pure, also when a migration repeats the definition of that function.
func TestPureFunctionsNeedNoHiddenColumns(t *testing.T) {
	t.Parallel()
	n := sqltest.Start(t, 1).Nodes[0]
	c := n.Connect()
	must(t, c, `CREATE TABLE t AS SELECT '20200101' AS s; CREATE TABLE other (s text); CREATE DOMAIN word AS text;
		CREATE FUNCTION reverse(varchar) RETURNS text IMMUTABLE RETURN 'x'`)
	for body, pure := range map[string]bool{
		"BEGIN RETURN encode(sha256(s::bytea), 'hex') || extract(day FROM to_timestamp(s::int) AT TIME ZONE 'UTC'); END": true,
		"BEGIN RETURN lower(trim(s)); END":                                                                                                        true,
		"BEGIN RETURN s::int + 0.5; EXCEPTION WHEN OTHERS THEN RETURN NULL; END":                                                                  true,
		"BEGIN RETURN concat_ws('-', s, 1) || 2 || format('%s', ARRAY[s]); END":                                                                   true,
		"BEGIN RETURN to_tsvector('english', s); END":                                                                                             true,
		"BEGIN RETURN coalesce(s::jsonb ->> 'a', regexp_replace(s, '\\D', '', 'g')); END":                                                         true,
		"BEGIN IF s IN ('a', 'b') OR s LIKE 'c%' THEN RAISE 'no %', s; END IF; RETURN s; END":                                                     true,
		"DECLARE a text[] := '{}'; BEGIN FOR i IN 1..3 LOOP a[i] := s; END LOOP; RETURN array_to_string(a, ''); END":                              true,
		"DECLARE r record; BEGIN FOR r IN SELECT unnest(ARRAY[s]) AS x LOOP CASE r.x WHEN '' THEN EXIT; ELSE RETURN r.x; END CASE; END LOOP; END": true,
		"SELECT string_agg(c, '' ORDER BY c) FROM regexp_split_to_table(s, '') c":                                                                 true,
		"SELECT ARRAY(SELECT DISTINCT unnest(ARRAY[s, 'a']) ORDER BY 1)::text":                                                                    true,

		"SELECT ARRAY(SELECT DISTINCT unnest(ARRAY[s, 'a']))::text":                              false,
		"SELECT max(s) FROM other":                                                               false,
		"BEGIN IF false THEN DELETE FROM other; END IF; RETURN s; END":                           false,
		"BEGIN RETURN s; EXCEPTION WHEN OTHERS THEN RETURN random(); END":                        false,
		"BEGIN RAISE DEBUG 'x'; RETURN s; END":                                                   false,
		"BEGIN EXECUTE 'SELECT 1'; RETURN s; END":                                                false,
		"BEGIN RETURN current_user; END":                                                         false,
		"BEGIN RETURN extract(day FROM current_date); END":                                       false,
		"BEGIN RETURN to_tsvector(s); END":                                                       false,
		"BEGIN RETURN concat(to_timestamp(0)); END":                                              false,
		"BEGIN RETURN to_timestamp(0); END":                                                      false,
		"BEGIN RETURN to_timestamp(0) < '1970-01-01 01:00'; END":                                 false,
		"DECLARE d date := s; BEGIN RETURN s; END":                                               false,
		"DECLARE w word := s; BEGIN RETURN s; END":                                               false,
		"DECLARE w other.s%TYPE := s; BEGIN RETURN w; END":                                       false,
		"DECLARE r other; BEGIN RETURN s; END":                                                   false,
		"BEGIN RETURN reverse(s::varchar); END":                                                  false,
		"BEGIN RETURN s::float8 / 3; END":                                                        false,
		"BEGIN RETURN sha256(s::bytea); END":                                                     false,
		"BEGIN RETURN to_timestamp(0) IS DISTINCT FROM make_date(1970, 1, 1); END":               false,
		"BEGIN RETURN to_timestamp(0) IN (SELECT make_date(1970, 1, 1)); END":                    false,
		"BEGIN RETURN nullif(to_timestamp(0), make_date(1970, 1, 1)) IS NULL; END":               false,
		"BEGIN RETURN xmlelement(name a, to_timestamp(0)); END":                                  false,
		"BEGIN RAISE '%', make_date(1970, 1, 1); EXCEPTION WHEN OTHERS THEN RETURN sqlerrm; END": false,
		"BEGIN RETURN f.s; END":                                                                  false,
	} {
		language := "plpgsql"
		if strings.HasPrefix(body, "SELECT") {
			language = "sql"
		}
		define := "CREATE OR REPLACE FUNCTION f(s text) RETURNS text IMMUTABLE LANGUAGE " + language + " AS $$" + body + "$$"
		must(t, c, define+"; CREATE INDEX i ON t (f(s))")
		must(t, c, "CREATE OR REPLACE FUNCTION e() RETURNS int RETURN 1; CREATE OR REPLACE FUNCTION e() RETURNS int RETURN 2") // Each body has that letter.
		if must(t, c, define+"; ALTER FUNCTION f SET search_path = public"); hasHiddenColumns(t, n) == pure {
			t.Errorf("%s: pure is %v", body, !pure)
		}
		sqltest.Expect(t, c, "SET enable_seqscan = off; SELECT count(*) FROM t WHERE f(s) = f('20200101') OR f(s) IS NULL", "1")
		must(t, c, "DROP INDEX i")
	}
}

// A timeout ends a pure function, whatever that function catches.
func TestPureFunctionIsCanceled(t *testing.T) {
	t.Parallel()
	n := sqltest.Start(t, 1).Nodes[0]
	c := n.Connect()
	must(t, c, `CREATE TABLE t (n int); CREATE FUNCTION f(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS
		'BEGIN IF n = 0 THEN LOOP END LOOP; END IF; RETURN n; EXCEPTION WHEN OTHERS OR query_canceled THEN RETURN -1; END'; CREATE INDEX ON t (f(n))`)
	must(t, c, "SET statement_timeout = 500")
	sqltest.Expect(t, c, "INSERT INTO t VALUES (0)", "ERROR 57014")
	must(t, c, "RESET statement_timeout")
	sqltest.Expect(t, c, "INSERT INTO t VALUES (1); SELECT n FROM t WHERE f(n) = 1", "1")
	if hasHiddenColumns(t, n) {
		t.Error("the function does not count as pure")
	}
}
