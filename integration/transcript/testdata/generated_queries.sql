-- What integration/generated has found in queries.
CREATE SCHEMA tr_generated_queries;
SET search_path TO tr_generated_queries;
CREATE TYPE pair AS (x int, y text);
CREATE TABLE t (id int PRIMARY KEY, a int, n numeric, s text, p pair, d date);
INSERT INTO t SELECT k, k % 3, k / 2.0, 's' || k % 2, (k % 2, 'y')::pair, date '2020-01-01' + k FROM generate_series(1, 6) k;
SELECT greatest(0, bit_or(id)) FROM t GROUP BY a ORDER BY 1 FETCH FIRST 1 ROW WITH TIES;
SELECT DISTINCT 0 FROM t GROUP BY a ORDER BY 1 FETCH FIRST 1 ROW WITH TIES;
SELECT pg_typeof(nullif(p, NULL::pair)), p IN ('(1,y)', '(2,y)') FROM t WHERE id = 1;
SELECT id FROM t WHERE (d, id) <= (timestamp '2020-01-03', 1) ORDER BY 1;
SET client_min_messages TO warning;
DROP SCHEMA tr_generated_queries CASCADE;
