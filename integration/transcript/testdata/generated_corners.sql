-- More of what integration/generated has found.
CREATE SCHEMA tr_generated_corners;
SET search_path TO tr_generated_corners;
SET timezone TO 'Europe/Berlin';
CREATE DOMAIN small AS int CHECK (VALUE < 100);
CREATE TYPE mood AS ENUM ('sad', 'happy');
CREATE TABLE t (id int PRIMARY KEY, s text, c char(4), v varchar(9), d small, l int[]);
INSERT INTO t VALUES (1, 'b', 'x', 'p', 1, '{1}'), (2, 'a', 'y', 'q', 2, '{2}');
-- A key that is always the same is not the number of a column.
CREATE FUNCTION second(p int, q int) RETURNS int RETURN q;
SELECT s FROM t ORDER BY second(id, 1), id;
SELECT s FROM t ORDER BY + 4, 5 IS NULL, id > 1 AND false, 1 IS NOT NULL, coalesce(1), id;
SELECT s FROM t, LATERAL (SELECT 1 AS k, id AS i) x ORDER BY k, i;
SELECT count(*) FROM t GROUP BY second(id, 1), 5 IS NULL;
-- Functions that give rows, within a join in parentheses.
CREATE FUNCTION upto(n int) RETURNS SETOF int LANGUAGE plpgsql AS $$ BEGIN RETURN QUERY SELECT generate_series(1, n); END $$;
SELECT (SELECT count(*) FROM t u LEFT JOIN (upto(t.id) x FULL JOIN upto(t.id + 1) y ON x = y) ON true) FROM t ORDER BY 1;
-- LATERAL within a join that an outer join is around, and its constants in aggregates.
SELECT n, x.b FROM t JOIN LATERAL (SELECT t.s, u.id IS NULL AS b FROM t u) x ON true RIGHT JOIN (VALUES (1), (5)) v (n) ON n = t.id ORDER BY 1;
SELECT n, x.s, x.b FROM (VALUES (1), (5)) v (n) LEFT JOIN (t JOIN LATERAL (SELECT t.s, false AS b FROM t u) x ON true) ON n = t.id ORDER BY 1;
SELECT x.k FROM t, LATERAL (SELECT 1 AS k, t.id FROM t u) x GROUP BY ROLLUP (x.k) HAVING (SELECT true FROM t u WHERE u.id = grouping(x.k) + 1) ORDER BY 1;
SELECT (SELECT sum(x.k)) FROM t, LATERAL (SELECT 1 AS k, t.id FROM t u) x;
SELECT k, count(*) FROM t JOIN LATERAL (SELECT (SELECT 1 FROM t u WHERE u.id = t.id) AS k FROM t v) x ON k = 1 GROUP BY ROLLUP (k) ORDER BY 1;
-- Aggregates and window functions as arguments.
SELECT obj_description(max(-id) OVER (PARTITION BY s)), pg_sequence_last_value(nullif(min(id) OVER (), 1)::regclass) FROM t;
CREATE FUNCTION among(q int) RETURNS bool STABLE RETURN 1 = ANY ('{1}'::int[] || q);
SELECT id FROM t GROUP BY ROLLUP (id) HAVING among(max(4)) ORDER BY 1;
SELECT among(max(id)) FROM t;
CREATE FUNCTION seven(p bool, q int) RETURNS int STRICT LANGUAGE sql AS 'SELECT 7';
SELECT seven(42 <> ALL ((array_agg(DISTINCT 2))[:4]), 0) FROM t GROUP BY ();
SELECT (42 <> ALL (array_agg(id))) IS NULL, (1 <> ALL (array_agg(id))) = false FROM t;
-- A sub-query of ANY calls its functions once, unless it reads the row.
CREATE FUNCTION told(n int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE 'called'; RETURN n; END $$;
SELECT id, id + 5 < ANY (SELECT told(u.id) FROM t u) FROM t ORDER BY 1;
SELECT id, 1 < ANY (SELECT x FROM upto(t.id) x) FROM t ORDER BY 1;
-- A recursive query whose terms have different collations.
CREATE TABLE words (w text COLLATE "en-x-icu");
INSERT INTO words VALUES ('a');
SELECT w FROM words WHERE EXISTS (WITH RECURSIVE r (a, b) AS (SELECT 1, w::text UNION SELECT a + 1, ''::text FROM r WHERE a < 4) SELECT FROM r x LEFT JOIN r y ON true);
WITH RECURSIVE r (a, b) AS (SELECT 1, w FROM words UNION ALL SELECT a + 1, 'B' FROM r WHERE a < 3) SELECT * FROM r ORDER BY b, a;
-- The new value of a column has its collation and its length.
ALTER TABLE words ADD m numeric(8,2);
WITH u AS (UPDATE words SET w = 'a'::text RETURNING w, w < 'B' AS before) SELECT w < 'B', before FROM u;
CREATE TABLE copied AS SELECT * FROM words LIMIT 0;
WITH i AS (INSERT INTO copied (w) VALUES ('a' COLLATE "C") RETURNING w, m) SELECT w < 'B', m FROM i;
CREATE FUNCTION compares() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE '% %', new.w < 'B', (SELECT w < 'B' FROM changed); RETURN new; END $$;
CREATE TRIGGER compares AFTER UPDATE ON words REFERENCING NEW TABLE AS changed FOR EACH ROW EXECUTE FUNCTION compares();
UPDATE words SET m = 1 RETURNING w < 'B';
-- Words that begin with a digit, and blanks in XML.
SELECT initcap('4TH of 1a2b, o''clock x9Y 3.5kg a日x a:b' COLLATE "en-x-icu"), initcap('usa:s' COLLATE "sv-x-icu");
SELECT xmlelement(NAME a, xmlattributes(c), c), xmlforest(c) FROM t ORDER BY id;
-- A check that is NOT VALID is tried whenever its row changes.
CREATE TABLE parent (id int PRIMARY KEY);
CREATE TABLE child (id int PRIMARY KEY, p int REFERENCES parent ON DELETE SET NULL ON UPDATE CASCADE, n int);
INSERT INTO parent VALUES (1), (2);
INSERT INTO child VALUES (1, 1), (2, 2);
ALTER TABLE child ADD CHECK (id > 1) NOT VALID;
ALTER TABLE child ADD CHECK (id <> 2 OR n IS NOT NULL) NOT VALID;
\set VERBOSITY terse
INSERT INTO child VALUES (2, 2, 0) ON CONFLICT (id) DO UPDATE SET p = NULL;
DELETE FROM parent WHERE id = 1;
UPDATE parent SET id = 3 WHERE id = 1;
UPDATE child SET n = 0 WHERE id = 2;
DELETE FROM parent WHERE id = 2;
TABLE child ORDER BY id;
-- Transition tables.
CREATE FUNCTION tell() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE '%', (SELECT string_agg(c::text, ' ' ORDER BY id) FROM changed c); RETURN NULL; END $$;
CREATE TABLE parted (id int PRIMARY KEY, n int, c char(3)) PARTITION BY LIST (id);
CREATE TABLE parted_0 PARTITION OF parted FOR VALUES IN (1, 3);
CREATE TABLE parted_1 PARTITION OF parted DEFAULT;
INSERT INTO parted VALUES (1, 1, 'a'), (2, 2, 'b');
CREATE TRIGGER tell AFTER UPDATE ON parted REFERENCING NEW TABLE AS changed EXECUTE FUNCTION tell();
MERGE INTO parted USING generate_series(1, 4) g ON id = g WHEN MATCHED THEN UPDATE SET n = 0 WHEN NOT MATCHED THEN INSERT VALUES (g, 9);
MERGE INTO parted p USING (VALUES (1, 7), (4, 8), (5, 9)) v (k, m) ON id = k WHEN MATCHED AND m > 0 THEN UPDATE SET n = m WHEN NOT MATCHED THEN INSERT (id) VALUES (k);
-- What definitions keep and show.
CREATE VIEW shown AS SELECT '2020-02-29'::date::timestamptz AS z, '2020-06-01 00:00+00'::timestamptz::timetz AS tz, int4range(1, 2) @> d::int AS inside, d::int AS n,
  l IN ('{1}', '{3}') AS listed, (id, s) < (2, 'a') AS before, (SELECT 'sad'::mood) AS m, (SELECT x.mood FROM (SELECT 'happy'::mood) x) AS named FROM t;
SELECT pg_get_viewdef('shown'), pg_get_viewdef('shown', true);
SELECT *, pg_typeof(n) FROM shown ORDER BY n;
ALTER TABLE t ADD noon timetz GENERATED ALWAYS AS ('12:00+02') STORED;
ALTER TABLE t ADD CHECK (l IN ('{1}', '{2}') AND (id, s) < (3, 'a'));
CREATE INDEX ON t (v) WHERE (id, s) >= (2, 'a');
INSERT INTO t (id, s, l) VALUES (3, 'a', '{1}');
SELECT id, noon FROM t WHERE v = 'q' AND (id, s) >= (2, 'a');
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 't'::regclass AND contype = 'c';
CREATE TABLE retyped (d small);
INSERT INTO retyped VALUES (1);
ALTER TABLE retyped ALTER d TYPE time USING '08:30';
TABLE retyped;
-- An own function with the name of a built-in one.
CREATE FUNCTION upper(int) RETURNS int RETURN $1 + 1;
CREATE FUNCTION both_uppers(s text) RETURNS text RETURN upper(s) || upper(1);
SELECT both_uppers('a');
CREATE FUNCTION stores(n small) RETURNS text BEGIN ATOMIC UPDATE child SET n = upper(stores.n) WHERE id = 2; SELECT upper('a') || upper(n); END;
SET search_path TO '';
SELECT tr_generated_corners.both_uppers('a'), tr_generated_corners.stores(1);
SET search_path TO tr_generated_corners;
-- A parameter of IN beside columns.
PREPARE listed AS SELECT (SELECT u.v IN (t.s, $1) AND u.id IN (u.d, $2, 1.5) FROM t u WHERE u.id = 1) FROM t;
SELECT parameter_types FROM pg_prepared_statements;
-- A field of a composite type has the collation of its attribute, not that of its value.
CREATE DOMAIN word AS text;
CREATE TYPE worded AS (plain text, english text COLLATE "en-x-icu", own word);
CREATE TABLE letters AS SELECT 'B'::text COLLATE "en-x-icu" AS english, 'B'::text AS plain;
CREATE VIEW fields AS SELECT (ROW(english, plain, english)::worded).plain, (ROW(english, plain, english)::worded).english FROM letters;
SELECT plain < 'a', english < 'a', pg_typeof(plain::word COLLATE "C") FROM fields;
SELECT (ROW(plain COLLATE "en-x-icu", 'B', 'B')::worded).plain < 'a', (ROW(english, plain, english)::worded).own < 'a',
  pg_typeof((ROW(english, plain, english)::worded).own), ROW(english, '', '')::worded < ROW('a', '', '')::worded FROM letters;
SELECT (ROW('B', 'B', 'B')::worded).english < 'a', ROW('', 'B', '')::worded < ROW('', 'a', '')::worded;
SELECT plain < 'a', english < 'a' FROM (SELECT (ROW(english, plain, english)::worded).* FROM letters) s;
CREATE VIEW made AS SELECT ROW(english, plain, english)::worded AS w FROM letters;
SELECT (w).plain < 'a', (w).english < 'a', pg_get_viewdef('made') FROM made;
-- An aggregate of a LATERAL sub-query's column belongs to the query that has the sub-query, wherever the value comes from.
CREATE TABLE around AS SELECT g AS id, g + 1 AS a FROM generate_series(1, 2) g;
CREATE TABLE inside AS SELECT generate_series(1, 2) AS x;
SELECT (SELECT sum(l.c) FROM inside i, LATERAL (SELECT i.x, o.a AS c) l) FROM around o ORDER BY 1;
SELECT (SELECT sum(l.c + o.id) FILTER (WHERE o.id > 1) FROM inside i, LATERAL (VALUES (i.x, 1)) l (x, c)) FROM around o ORDER BY 1;
SELECT (SELECT string_agg(DISTINCT m.d::text, ',') FROM inside i, LATERAL (SELECT i.x, o.a AS c) l, LATERAL (SELECT l.c * 2 AS d) m) FROM around o ORDER BY 1;
SELECT ARRAY(SELECT sum(l.c) FROM inside i, LATERAL (SELECT i.x, o.a AS c) l GROUP BY ROLLUP (l.x) ORDER BY 1) FROM around o ORDER BY 1;
SELECT ARRAY(SELECT sum(sum(l.c)) OVER () FROM inside i, LATERAL (SELECT i.x, o.a AS c) l GROUP BY l.x HAVING max(l.c) > 2) FROM around o ORDER BY 1;
SELECT (SELECT sum((SELECT l.c)) FROM inside i, LATERAL (SELECT i.x, 1 AS c) l) FROM around o ORDER BY 1;
SELECT (SELECT sum(l.c) FROM inside i, LATERAL (SELECT i.x, o.a + 1 AS c FROM inside) l) FROM around o ORDER BY 1;
UPDATE around o SET a = a WHERE id = 1 RETURNING (SELECT sum(l.c) FROM inside i, LATERAL (SELECT i.x, o.a AS c FROM inside) l);
-- An aggregate stays in its query where its columns stand beside FALSE, or a sub-query reads an outer one through WITH.
SELECT max(1) FILTER (WHERE false AND id > 0) <= ALL (SELECT x FROM inside WHERE x > 5) FROM around GROUP BY a;
SELECT greatest(count(*) FILTER (WHERE (false AND a > 0) AND id > 0), 5), greatest(count(false AND a > 0), 1) FROM around;
SELECT (SELECT sum(o.a) FILTER (WHERE false AND x > 0 OR o.id = 2) FROM inside) FROM around o ORDER BY o.id;
SELECT l.* FROM around o LEFT JOIN LATERAL (WITH w AS (SELECT o.a FROM inside WHERE x < o.id) SELECT count(*) FILTER (WHERE EXISTS (SELECT FROM w)), sum((SELECT max(a) FROM w)) FROM inside) l ON true ORDER BY o.id;
SELECT (WITH w AS (SELECT o.a) SELECT sum((SELECT a FROM w)) FROM (SELECT o.id) s, inside GROUP BY ()) FROM around o ORDER BY o.id;
SET client_min_messages TO warning;
DROP SCHEMA tr_generated_corners CASCADE;
