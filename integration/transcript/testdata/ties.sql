-- Window functions and DISTINCT ON see rows with equal keys in PostgreSQL's order.
CREATE SCHEMA ties;
SET search_path = ties;
CREATE TABLE t AS SELECT i, i * 7 % 5 AS k, chr(97 + i * i % 4) AS s, nullif(i % 3, 0)::float8 AS f FROM generate_series(1, 900) i;
SELECT i, k, row_number() OVER (ORDER BY k), lag(i) OVER (ORDER BY k) FROM t WHERE i <= 10;
SELECT DISTINCT ON (k) k, i FROM t WHERE i <= 30 ORDER BY k;
SELECT DISTINCT ON (k) k, generate_series(1, 3) FROM t WHERE i <= 30 ORDER BY k, i DESC;
-- each way to choose a pivot, and no row; a sort runs once for each outer row
SELECT n, (SELECT sum(i * r) FROM (SELECT i, row_number() OVER (ORDER BY k DESC) r FROM t WHERE i <= n) x)
  FROM unnest('{6,0,7,8,40,41,900}'::int[]) n;
SELECT sum(i * r) FROM (SELECT i, row_number() OVER (PARTITION BY s ORDER BY f) r FROM t) x;
SELECT sum(i * r) FROM (SELECT i, row_number() OVER (ORDER BY s) r FROM t) x;
-- the same after a change of the schema
CREATE TABLE other (a int);
SELECT sum(i * r) FROM (SELECT i, row_number() OVER (ORDER BY s) r FROM t) x;
-- groups, and a sort that is left to SQLite
SELECT k, count(*), rank() OVER (ORDER BY k) FROM t GROUP BY k;
SELECT sum(r), count(DISTINCT r) FROM (SELECT rank() OVER (ORDER BY i % 7) r FROM generate_series(1, 1500) i) x;
DROP TABLE t, other;
DROP SCHEMA ties;
