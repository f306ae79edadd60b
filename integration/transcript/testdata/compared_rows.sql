-- Sorts, recursions and aggregates compare arrays and rows by what is in them.
CREATE SCHEMA compared_rows;
SET search_path = compared_rows;
CREATE TABLE t (n numeric, s text);
INSERT INTO t VALUES (10, 'a'), (9, 'a'), (9.0, 'a'), (9, 'b'), (NULL, 'a'), (NULL, 'a'), (9, NULL), (NULL, NULL);
CREATE SEQUENCE s START 8;
SELECT ARRAY[nextval('s')::numeric] FROM generate_series(1, 3) ORDER BY 1 DESC;
SELECT array_agg(g ORDER BY ARRAY[(110 - nextval('s')) % 12::numeric + 7]), currval('s') FROM generate_series(1, 3) g;
SELECT g, rank() OVER (ORDER BY ARRAY[nextval('s') - 5.0] DESC) FROM generate_series(1, 3) g;
WITH RECURSIVE w (a) AS (SELECT ARRAY[1.0] UNION SELECT ARRAY[a[1] * 1.0] FROM w) TABLE w;
WITH RECURSIVE w (a) AS (SELECT '{1 day}'::interval[] UNION SELECT '{24 hours}' FROM w) TABLE w;
WITH RECURSIVE w (a) AS (SELECT '{1.0}'::jsonb[] UNION SELECT '{1.00}' FROM w) TABLE w;
WITH RECURSIVE w (a) AS (SELECT ARRAY[ROW(1.0, 'a')::t] UNION SELECT ARRAY[ROW(1.00, 'a')::t] FROM w) TABLE w;
WITH RECURSIVE w (a) AS (SELECT ARRAY[ROW(1.0)] UNION SELECT ARRAY[ROW(1.00)] FROM w) TABLE w;
SELECT dense_rank(10, 'a') WITHIN GROUP (ORDER BY n, s), dense_rank(9, 'b') WITHIN GROUP (ORDER BY n DESC, s NULLS FIRST),
  dense_rank(NULL, NULL) WITHIN GROUP (ORDER BY n, s) FILTER (WHERE s = 'a'), dense_rank(9) WITHIN GROUP (ORDER BY n DESC) FROM t;
SELECT s, dense_rank(s, 11) WITHIN GROUP (ORDER BY s, n) FROM t GROUP BY ROLLUP (s) ORDER BY 1, 2;
CREATE COLLATION caseless (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
SELECT dense_rank('b', 1) WITHIN GROUP (ORDER BY s COLLATE caseless, n) FROM (VALUES ('a', 1), ('A', 1), ('B', 1)) v (s, n);
-- SEARCH and CYCLE take their keys from the rows of the recursive term.
ALTER SEQUENCE s RESTART 1;
WITH RECURSIVE w (n) AS (SELECT 0::bigint UNION ALL SELECT nextval('s') % 3 FROM w) SEARCH DEPTH FIRST BY n SET way CYCLE n SET again USING path TABLE w;
SET client_min_messages = warning;
DROP SCHEMA compared_rows CASCADE;
