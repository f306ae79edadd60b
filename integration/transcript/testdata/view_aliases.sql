-- Views keep their meaning, and are shown as in PostgreSQL, while what they read is renamed and gets other columns.
CREATE SCHEMA view_aliases;
SET search_path = view_aliases;
CREATE TABLE a (x int, y int);
CREATE TABLE b (x bigint, z int);
CREATE TABLE c (x int, w int);
INSERT INTO a VALUES (1, 10), (2, 20);
INSERT INTO b VALUES (2, 200), (3, 300);
INSERT INTO c VALUES (2, 7);
CREATE VIEW v1 AS SELECT * FROM a NATURAL JOIN c;
CREATE VIEW v2 AS SELECT * FROM (a JOIN c USING (x)) j;
CREATE VIEW v3 AS SELECT j.p, j.r, j.s FROM (a CROSS JOIN b) j(p, q, r, s);
CREATE VIEW v4 (p, q, r, s, t) AS SELECT * FROM a FULL JOIN b USING (x), c;
CREATE VIEW v5 AS SELECT y FROM a WHERE EXISTS (SELECT FROM c WHERE view_aliases.a.x = c.x);
CREATE VIEW v6 AS SELECT k FROM c AS d(k) FOR UPDATE SKIP LOCKED;
CREATE VIEW shown AS SELECT relname, pg_get_viewdef(oid, true) FROM pg_class WHERE relnamespace = 'view_aliases'::regnamespace AND relname ~ '^v\d' ORDER BY 1;
CREATE VIEW given AS
  SELECT (SELECT array_agg(v1::text) FROM v1) a, (SELECT array_agg(v2::text) FROM v2) b, (SELECT array_agg(v3::text ORDER BY p, r) FROM v3) c,
    (SELECT array_agg(v4::text ORDER BY p) FROM v4) d, (SELECT array_agg(y) FROM v5) e;
TABLE shown;
TABLE given;
ALTER TABLE c RENAME x TO moved;
ALTER TABLE a ADD z int, ADD w int;
ALTER TABLE c ADD x int;
TABLE shown;
TABLE given;
ALTER TABLE a RENAME TO e;
ALTER TABLE c RENAME TO a;
ALTER TABLE e DROP z;
ALTER TABLE a DROP x;
ALTER TABLE a RENAME moved TO x;
TABLE shown;
TABLE given;
DROP VIEW given, v1, v2, v3, v4, v5, v6;

-- Forms of FROM, of WITH and of calls.
CREATE FUNCTION f(a int, b int DEFAULT 2, c int DEFAULT 3) RETURNS int LANGUAGE sql AS 'SELECT a + b + c';
CREATE FUNCTION g() RETURNS SETOF record LANGUAGE sql AS $$ SELECT 1, 'x'::varchar(3) $$;
CREATE VIEW v1 (p) AS VALUES (1, 2);
CREATE VIEW v2 AS SELECT f(1, c => 5) AS p, f(b => 1, a => x) AS q FROM a TABLESAMPLE bernoulli (10 * 2) REPEATABLE (2);
CREATE VIEW v3 AS SELECT * FROM g() AS t(p int, q varchar(3)), ROWS FROM (g() AS (r int, s varchar(3)), generate_series(1, 2)) WITH ORDINALITY u;
CREATE VIEW v4 AS SELECT * FROM COALESCE(1, 2) c, CURRENT_DATE d, CAST(1 + 2 AS bigint) i, unnest(ARRAY[1], ARRAY['a']) u(p, q);
CREATE VIEW v5 AS WITH RECURSIVE r(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM r WHERE n < 3)
  SEARCH DEPTH FIRST BY n SET place CYCLE n SET again TO 'Y' DEFAULT 'N' USING path SELECT n, again FROM r;
CREATE VIEW v6 AS WITH k AS (SELECT pg_get_keywords() AS k) SELECT (k.k).word FROM k;
CREATE VIEW v7 AS SELECT x FROM b UNION SELECT 42 ORDER BY 1 FETCH FIRST (5::bigint) ROWS WITH TIES;
CREATE RECURSIVE VIEW v8 (n) AS VALUES (1) UNION ALL SELECT n + 1 FROM v8 WHERE n < 3;
TABLE shown;
TABLE v8;

-- Policies, checks and bodies; dates and times are in the session's style.
CREATE POLICY p ON a USING (x < (SELECT max(z) FROM b WHERE b.x = a.x));
SELECT qual FROM pg_policies WHERE schemaname = 'view_aliases';
CREATE TABLE t (n float8 CHECK (n > 1.5), at timestamptz DEFAULT '2020-02-01 10:00+00', s text DEFAULT $$'2020-02-01'::date$$);
ALTER TABLE t ALTER n TYPE numeric;
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 't'::regclass;
CREATE FUNCTION h1(p text, d date) RETURNS bool RETURN CASE WHEN p = 'a' THEN d > '2001-02-03' ELSE (SELECT count(*) > 1 FROM a WHERE x > 0) END;
CREATE FUNCTION h2(p int, q int) RETURNS int BEGIN ATOMIC
  INSERT INTO a VALUES (p, $2); UPDATE a SET w = w + p WHERE x = $2; DELETE FROM a WHERE x < 0; SELECT max(x) + p FROM a; END;
SET DateStyle = 'German';
SET TimeZone = 'Asia/Tokyo';
SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 't'::regclass ORDER BY adnum;
SELECT pg_get_functiondef('h1'::regproc), pg_get_functiondef('h2'::regproc);
SET client_min_messages = warning;
DROP SCHEMA view_aliases CASCADE;
