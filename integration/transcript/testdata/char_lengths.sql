-- Values of char(n) keep their blanks where the type has no length, and these count in no comparison.
CREATE SCHEMA char_lengths;
SET search_path = char_lengths;
CREATE TABLE t (id int PRIMARY KEY, c char(5), d char(3));
CREATE INDEX ON t (c);
INSERT INTO t VALUES (1, 'a', 'b'), (2, NULL, 'a'), (3, 'é', NULL);
CREATE VIEW v AS SELECT 'a'::char(5) AS x UNION ALL SELECT 'b'::char(3);
CREATE VIEW w AS SELECT id, c AS x FROM t UNION ALL SELECT id + 10, d FROM t;
COPY (SELECT x, 1 FROM v) TO STDOUT;
COPY (SELECT x, id FROM w ORDER BY x, id DESC) TO STDOUT;
SELECT id, concat(x, '.'), format('%s.', x), to_json(x), x || '.', length(x), octet_length(x), x LIKE 'a  ', x ~ ' {4}$', x::char(4) LIKE 'a   ' FROM w ORDER BY id;
SELECT json_agg(x ORDER BY id), string_agg(x, ',' ORDER BY id), xmlagg(xmlelement(NAME e, x) ORDER BY id) FROM w;
-- Comparisons, hash tables and sorts.
SELECT id FROM w WHERE x = 'a' ORDER BY id;
SELECT id FROM w WHERE x IN ('a ', 'z') AND x = ANY ('{a}') AND x::text = 'a' ORDER BY id;
SELECT x::text, count(*) FROM w GROUP BY x ORDER BY x;
SELECT count(DISTINCT x) FROM w;
SELECT a.id, b.id, octet_length(a.x), octet_length(b.x) FROM w a JOIN w b ON a.x = b.x AND a.id < b.id;
SELECT id, rank() OVER (ORDER BY x), octet_length(lag(x) OVER (ORDER BY id)) FROM w ORDER BY id;
SELECT octet_length(x) FROM (SELECT c AS x FROM t WHERE id = 3 UNION SELECT d FROM t WHERE id = 1) s ORDER BY x;
SELECT octet_length(x) FROM (SELECT c AS x FROM t INTERSECT SELECT d FROM t) s ORDER BY x;
SELECT octet_length(min(x)), octet_length(max(x)) FROM w WHERE id > 1;
-- Expressions that give the value of an operand.
SELECT concat(coalesce(c, d), '.'), concat(CASE id WHEN 1 THEN d WHEN 2 THEN 'x ' ELSE c END, '.'), concat(greatest(c, d), '.'),
  concat(nullif(coalesce(c, d), 'é'), '.'), concat(lag(c, 1, d) OVER (ORDER BY id), '.') FROM t ORDER BY id;
SELECT concat((SELECT x FROM w WHERE w.id = t.id + 10), '.') FROM t ORDER BY id;
SELECT concat(x, '.') FROM t, LATERAL (VALUES (c), (d), ('z'::char(2))) s (x) WHERE id = 1;
SELECT concat(x, '.') FROM (VALUES ('a'::char(4)), ('b'::char(2))) s (x);
WITH s AS MATERIALIZED (SELECT id, coalesce(c, d) AS x, c::bpchar AS y, (array_agg(c) OVER (ORDER BY id))[1] AS z FROM t)
  SELECT concat(x, '.', y, '.', z, '.') FROM s ORDER BY id;
WITH RECURSIVE r (x, n) AS (SELECT 'a '::bpchar, 1 UNION ALL SELECT d, n + 1 FROM r JOIN t ON id = n WHERE n < 3) SELECT concat(x, '.') FROM r;
-- The type without a length.
SELECT concat('a  '::bpchar, '.'), concat(('a' || '  ')::bpchar, '.'), 'a  '::bpchar = 'a', concat('a  '::bpchar::text::bpchar, '.'), octet_length('é  '::bpchar);
SELECT octet_length(c), octet_length(d), bit_length(c) FROM t ORDER BY id;
PREPARE p (bpchar) AS SELECT concat($1, '.'), id FROM t WHERE c = $1;
EXECUTE p('a  ');
EXECUTE p('a'::char(2));
-- Functions.
CREATE FUNCTION inlined(bpchar) RETURNS bpchar LANGUAGE sql AS 'SELECT $1';
CREATE FUNCTION fixed() RETURNS bpchar LANGUAGE sql AS $$SELECT 'f'::char(4)$$;
CREATE FUNCTION looked_up(int) RETURNS bpchar LANGUAGE sql AS 'SELECT c FROM t WHERE id = $1';
CREATE FUNCTION called(x bpchar) RETURNS bpchar LANGUAGE plpgsql AS 'BEGIN RETURN x; END';
CREATE FUNCTION declared() RETURNS bpchar LANGUAGE plpgsql AS $$DECLARE x char(4) := 'v'; BEGIN RETURN x; END$$;
CREATE FUNCTION selected() RETURNS SETOF bpchar LANGUAGE sql STABLE AS 'SELECT d FROM t ORDER BY id';
CREATE FUNCTION several() RETURNS SETOF bpchar LANGUAGE plpgsql AS $$
BEGIN
  RETURN NEXT 'n'::char(2);
  RETURN QUERY SELECT c FROM t WHERE id = 1;
  RETURN QUERY SELECT x FROM v;
END $$;
SELECT concat(inlined(c), '.', called(d), '.', looked_up(id), '.') FROM t ORDER BY id;
SELECT concat(fixed(), '.', declared(), '.', called('k'::char(3)), '.', called('k '), '.'), called('k ') = 'k';
SELECT concat(x, '.') FROM selected() x;
SELECT concat(x, '.') FROM several() x;
DO $$
DECLARE
  r record;
  y bpchar;
BEGIN
  FOR r IN SELECT x FROM v LOOP RAISE NOTICE '[%] % %', r.x, r.x = 'a', octet_length(r.x); END LOOP;
  SELECT d INTO y FROM t WHERE id = 1;
  RAISE NOTICE '[%]', y;
END $$;
-- Cursors and writes.
BEGIN;
DECLARE k SCROLL CURSOR FOR SELECT x, 1 FROM (TABLE v UNION ALL SELECT 'c'::char(12)) s;
MOVE ALL IN k;
FETCH BACKWARD ALL FROM k;
COMMIT;
BEGIN ISOLATION LEVEL SERIALIZABLE;
SELECT x, 1 FROM (SELECT x FROM w WHERE id = 11 UNION ALL SELECT 'c'::char(12)) s;
COMMIT;
CREATE TABLE u (id int PRIMARY KEY, c char(4) UNIQUE, d char(2), s text, CHECK (octet_length(c) = 4));
INSERT INTO u (id, c, s) SELECT id, x, concat(x, '.') FROM w WHERE id IN (1, 11);
INSERT INTO u (id, c) SELECT id, x FROM w WHERE id = 12;
UPDATE u SET s = concat(coalesce(d, c), '.') WHERE id = 1;
INSERT INTO u (id, d, s) VALUES (2, 'q', concat('z '::bpchar, '.'));
SELECT id, concat(c, '.'), s FROM u ORDER BY id;
COPY (UPDATE u SET s = NULL WHERE id = 2 RETURNING coalesce(c, d), 1) TO STDOUT;
COPY (UPDATE u SET s = NULL WHERE id < 2 RETURNING coalesce(c, d), 1) TO STDOUT;
SET client_min_messages = warning;
DROP SCHEMA char_lengths CASCADE;
