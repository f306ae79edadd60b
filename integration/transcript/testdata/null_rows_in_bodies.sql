-- A NULL of a composite type is not a row of NULLs, also within a function in SQL that becomes part of its statement.
CREATE SCHEMA null_rows_in_bodies;
SET search_path = null_rows_in_bodies;
CREATE TYPE pair AS (x int, y text);
CREATE TABLE t (id int PRIMARY KEY, p pair);
INSERT INTO t VALUES (1, NULL), (2, '(,)'), (3, '(1,a)');
CREATE FUNCTION shown(p pair) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT p::text';
CREATE FUNCTION passed(p pair) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT null_rows_in_bodies.shown(p)';
CREATE FUNCTION itself(p pair) RETURNS pair IMMUTABLE RETURN p;
CREATE FUNCTION other(p pair) RETURNS pair IMMUTABLE RETURN coalesce(p, '(9,z)');
CREATE FUNCTION alike(p pair, q pair) RETURNS text IMMUTABLE RETURN concat(p = q, ',', p IS DISTINCT FROM q, ',', p IS NULL, ',', p IN (q, q));
CREATE FUNCTION listed(p pair) RETURNS SETOF json STABLE LANGUAGE sql AS 'SELECT to_json(p)';
CREATE FUNCTION whole(r t) RETURNS json STABLE RETURN to_json(r);
CREATE FUNCTION wholes(r t) RETURNS SETOF json STABLE LANGUAGE sql AS 'SELECT to_json(r)';
CREATE FUNCTION anything(r anyelement) RETURNS json STABLE LANGUAGE sql AS 'SELECT to_json(r)';
\pset null NULL
SELECT id, shown(p), passed(p), itself(p), other(p), alike(p, '(,)'), anything(p) FROM t ORDER BY id;
SELECT shown(NULL), shown(ROW(NULL, NULL)), shown((SELECT p FROM t WHERE id = 4)), shown(itself(NULL));
SELECT id, l FROM t, listed(p) l ORDER BY id;
SELECT t.id, whole(u), anything(u), w FROM t LEFT JOIN t u ON u.id = t.id + 2, wholes(u) w ORDER BY 1;
SELECT count(shown(p)), count(itself(p)) FROM t;
SELECT shown(p), count(*) FROM t GROUP BY p ORDER BY 1;
CREATE UNIQUE INDEX ON t (shown(p));
INSERT INTO t VALUES (4, NULL), (5, '(,)') ON CONFLICT (shown(p)) DO NOTHING RETURNING id;
SELECT id FROM t WHERE shown(p) IS NULL ORDER BY id;
SET client_min_messages = warning;
DROP SCHEMA null_rows_in_bodies CASCADE;
