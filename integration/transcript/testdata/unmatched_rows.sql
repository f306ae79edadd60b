-- A whole row is NULL where an outer join has found none, and only there: a row of NULLs that was found is a row.
CREATE SCHEMA tr_unmatched_rows;
SET search_path TO tr_unmatched_rows;
CREATE TABLE a (id int PRIMARY KEY, note text);
CREATE TABLE b (x int, y int);
CREATE VIEW distinct_b AS SELECT DISTINCT * FROM b;
INSERT INTO a VALUES (1), (2), (3);
INSERT INTO b VALUES (1, 1), (NULL, NULL);
CREATE FUNCTION all_b(OUT x int, OUT y int) RETURNS SETOF record LANGUAGE plpgsql AS $$ BEGIN RETURN QUERY TABLE b; END $$;
CREATE FUNCTION show(r b) RETURNS text LANGUAGE sql AS $$ SELECT coalesce(r::text, 'none') $$;
-- Every kind of item in FROM.
SELECT id, r, to_json(r) FROM a LEFT JOIN b r ON coalesce(x, 2) = id ORDER BY id;
SELECT id, r FROM a LEFT JOIN distinct_b r ON coalesce(x, 2) = id ORDER BY id;
SELECT id, r FROM a LEFT JOIN (TABLE b UNION TABLE b) r ON coalesce(x, 2) = id ORDER BY id;
SELECT id, r FROM a LEFT JOIN (VALUES (1, 1), (NULL, NULL)) r (x, y) ON coalesce(x, 2) = id ORDER BY id;
SELECT id, r FROM a LEFT JOIN all_b() r ON coalesce(x, 2) = id ORDER BY id;
SELECT id, r FROM a LEFT JOIN unnest('{1,NULL}'::int[], '{1,NULL}'::int[]) r (x, y) ON coalesce(x, 2) = id ORDER BY id;
SELECT id, r FROM a LEFT JOIN unnest(ARRAY[(1, 1), (NULL, NULL)]::b[]) r ON coalesce(x, 2) = id ORDER BY id;
SELECT id, r FROM a LEFT JOIN json_to_recordset('[{"x": 1}, {}]') r (x int, y int) ON coalesce(x, 2) = id ORDER BY id;
SELECT id, r FROM a LEFT JOIN LATERAL (SELECT x, y FROM b WHERE coalesce(x, 2) = id) r ON true ORDER BY id;
SELECT id, r FROM a LEFT JOIN LATERAL (SELECT DISTINCT x, y FROM b WHERE coalesce(x, 2) = id) r ON true ORDER BY id;
WITH r AS (SELECT DISTINCT * FROM b) SELECT id, r FROM a LEFT JOIN r ON coalesce(x, 2) = id ORDER BY id;
WITH r AS MATERIALIZED (SELECT DISTINCT * FROM b) SELECT id, r FROM a LEFT JOIN r ON coalesce(x, 2) = id ORDER BY id;
WITH RECURSIVE r AS (TABLE b UNION TABLE r) SELECT id, r FROM a LEFT JOIN r ON coalesce(x, 2) = id ORDER BY id;
SELECT a, r FROM distinct_b r FULL JOIN a ON coalesce(x, 7) = id ORDER BY id;
-- Every place in which the row is read.
SELECT a.id, c.id FROM a LEFT JOIN b ON coalesce(x, 2) = a.id JOIN a c ON c.id = 1 AND b IS DISTINCT FROM (NULL, NULL)::b ORDER BY 1;
SELECT a.id, c FROM a LEFT JOIN b ON coalesce(x, 2) = a.id LEFT JOIN b c ON b = c ORDER BY 1;
SELECT id, l.* FROM a LEFT JOIN b ON coalesce(x, 2) = id CROSS JOIN LATERAL (SELECT b = b AS equal, b::text, show(b)) l ORDER BY id;
SELECT id, count(b), json_agg(b) FROM a LEFT JOIN b ON coalesce(x, 2) = id WHERE id > 1 GROUP BY id ORDER BY id;
SELECT id, count(b) FROM a LEFT JOIN b ON coalesce(x, 2) = id GROUP BY ROLLUP (id) ORDER BY id;
SELECT id, (SELECT count(b)) FROM a LEFT JOIN b ON coalesce(x, 2) = id GROUP BY id ORDER BY id;
SELECT b, count(*) FROM a LEFT JOIN b ON coalesce(x, 2) = id GROUP BY ROLLUP (b) ORDER BY 1, 2;
UPDATE a t SET note = concat_ws(' ', b, show(b), b = b) FROM a LEFT JOIN b ON coalesce(x, 2) = a.id WHERE t.id = a.id RETURNING t.*, b;
BEGIN;
DELETE FROM a t USING a LEFT JOIN b ON coalesce(x, 2) = a.id WHERE t.id = a.id AND to_jsonb(b) IS NULL RETURNING t.id, b;
ROLLBACK;
MERGE INTO a t USING a LEFT JOIN b ON coalesce(x, 2) = a.id ON t.id = a.id WHEN MATCHED THEN UPDATE SET note = coalesce(b::text, 'none');
TABLE a ORDER BY id;
-- The NULLs of an outer join are another group than a key that is NULL.
CREATE TABLE keyed (k int UNIQUE NULLS NOT DISTINCT, v int);
INSERT INTO keyed VALUES (NULL, 1), (2, 2);
SELECT k, v, count(*) FROM a LEFT JOIN keyed ON v = id GROUP BY k, v ORDER BY 1, 2;
SET client_min_messages TO warning;
DROP SCHEMA tr_unmatched_rows CASCADE;
