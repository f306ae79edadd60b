-- Two sub-queries are the same if they mean the same, however they are written and wherever they stand.
CREATE SCHEMA tr_equal_subqueries;
SET search_path TO tr_equal_subqueries;
CREATE TABLE t (a int, b int);
CREATE TABLE u (a int, c text);
CREATE VIEW v AS SELECT * FROM u WHERE a < 3;
CREATE AGGREGATE total(int) (SFUNC = int4pl, STYPE = int);
INSERT INTO t VALUES (1, 10), (1, 11), (2, 20), (3, 30), (NULL, 40);
INSERT INTO u VALUES (1, 'one'), (2, 'two'), (2, 'zwei');
-- DISTINCT and ORDER BY.
SELECT DISTINCT (SELECT min(c) FROM u WHERE u.a = t.a) FROM t ORDER BY (SELECT min(u.c) FROM tr_equal_subqueries.u WHERE a = t.a);
SELECT DISTINCT count(*) FILTER (WHERE EXISTS (SELECT FROM v WHERE v.a = t.a)) FROM t GROUP BY a ORDER BY count(*) FILTER (WHERE EXISTS (SELECT FROM v WHERE v.a = t.a));
SELECT DISTINCT rank() OVER (ORDER BY a IN (SELECT a FROM u)) FROM t ORDER BY rank() OVER (ORDER BY a IN (SELECT a FROM u));
SELECT DISTINCT (SELECT max(b) + count(*)) FROM t GROUP BY a ORDER BY (SELECT max(t.b) + count(*));
SELECT DISTINCT ARRAY(WITH RECURSIVE w(n) AS (VALUES (1) UNION SELECT n + 1 FROM w WHERE n < a) TABLE w) FROM t
  ORDER BY ARRAY(WITH RECURSIVE w(n) AS (VALUES (1) UNION SELECT w.n + 1 FROM w WHERE n < t.a) TABLE w);
SELECT DISTINCT ARRAY(SELECT generate_series(1, generate_series(1, a))) FROM t ORDER BY ARRAY(SELECT generate_series(1, generate_series(1, t.a)));
SELECT DISTINCT (SELECT total(x.a) FROM u x, LATERAL (SELECT x.a + b AS s) y GROUP BY ROLLUP (s) ORDER BY 1 DESC LIMIT 1) FROM t
  ORDER BY (SELECT total(x.a) FROM u x, LATERAL (SELECT x.a + t.b AS s) y GROUP BY ROLLUP (y.s) ORDER BY 1 DESC LIMIT 1);
SELECT (SELECT a) AS x, (SELECT t.a) AS x FROM t ORDER BY x;
SELECT array_agg(DISTINCT (SELECT a) ORDER BY (SELECT a) DESC) FROM t;
SELECT DISTINCT ON ((SELECT min(c) FROM u WHERE u.a = t.a)) b FROM t ORDER BY (SELECT min(u.c) FROM u WHERE a = t.a), b;
-- GROUP BY.
SELECT upper((SELECT min(c) FROM u WHERE u.a = t.a)), count(*) FROM t GROUP BY (SELECT min(u.c) FROM u WHERE a = t.a) ORDER BY 1;
SELECT (SELECT a + 1), grouping((SELECT t.a + 1)), sum((SELECT a + 1)) FROM t GROUP BY ROLLUP ((SELECT a + 1)) ORDER BY 2, 1;
SELECT rank() OVER (ORDER BY (SELECT a + 1)), count(*) FROM t GROUP BY (SELECT a + 1) HAVING (SELECT t.a + 1) > 2 ORDER BY 1;
SELECT (SELECT a % 2) + 1, (SELECT sum(b)) FROM t GROUP BY (SELECT a % 2) ORDER BY 1;
SELECT (SELECT a % 2), (SELECT sum(b)) FROM t GROUP BY 1 ORDER BY 1;
SELECT (SELECT a % 2), (SELECT sum(b)) FROM t GROUP BY ROLLUP ((SELECT a % 2)) ORDER BY 1, 2;
SELECT (SELECT t.a % 2), count(*) FROM t, u GROUP BY ROLLUP ((SELECT t.a % 2)) ORDER BY 1, 2;
-- A view keeps them when its names change.
CREATE TABLE s AS TABLE u;
CREATE VIEW w AS SELECT upper((SELECT min(c) FROM s x WHERE x.a = s.a)), count(*) FROM s GROUP BY (SELECT min(c) FROM s x WHERE x.a = s.a) ORDER BY 1;
ALTER TABLE s RENAME a TO n;
TABLE w;
-- These differ.
SELECT concat(VARIADIC ARRAY[x, y]) FROM (VALUES ('a', 'bz'), ('ab', NULL)) v(x, y) ORDER BY concat(ARRAY[x, y]);
SELECT DISTINCT (SELECT min(c) FROM u WHERE u.a = t.a) FROM t ORDER BY (SELECT min(c) FROM u WHERE u.a = u.a);
SELECT DISTINCT (SELECT min(c) FROM u) FROM t ORDER BY (SELECT min(c) FROM v u);
SELECT DISTINCT (SELECT min(x.c) FROM u x, u y) FROM t ORDER BY (SELECT min(y.c) FROM u x, u y);
SELECT DISTINCT (SELECT c FROM u ORDER BY 1 LIMIT 1) FROM t ORDER BY (SELECT c FROM u ORDER BY 1 DESC LIMIT 1);
SELECT DISTINCT coalesce(a IN (SELECT a FROM u)) FROM t ORDER BY coalesce(a NOT IN (SELECT a FROM u));
SELECT DISTINCT coalesce(a < ANY (SELECT a FROM u)) FROM t ORDER BY coalesce(a > ANY (SELECT a FROM u));
SELECT DISTINCT ARRAY(VALUES (1) UNION VALUES (a)) FROM t ORDER BY ARRAY(VALUES (1) UNION ALL VALUES (a));
SELECT DISTINCT (SELECT count(*) FROM u JOIN v USING (a)) FROM t ORDER BY (SELECT count(*) FROM u LEFT JOIN v USING (a));
SELECT (SELECT a + 1) FROM t GROUP BY (SELECT a + 2);
-- Each of two volatile ones is computed.
SELECT DISTINCT (SELECT random()) AS x, (SELECT random()) AS y INTO drawn FROM t;
SELECT x <> y FROM drawn;
-- A volatile key of GROUP BY has one value for its group.
SELECT count(*) = count(DISTINCT r) FROM (SELECT (random() * 9)::int AS r, (SELECT count(b)) FROM t, generate_series(1, 50) GROUP BY 1) q;
SELECT bool_and(r > 4) FROM (SELECT (random() * 19)::int AS r FROM t, generate_series(1, 50) GROUP BY 1 HAVING (random() * 19)::int > 4) q;
SELECT count(*) = count(DISTINCT r) FROM (SELECT (random() * 19)::int + 1 AS r FROM t, generate_series(1, 50) GROUP BY (random() * 19)::int) q;
SELECT count(*) = count(DISTINCT r) FROM (SELECT (SELECT (random() * 19)::int + a) AS r FROM t, generate_series(1, 50) WHERE a > 0 GROUP BY 1) q;
SELECT count(*) - count(DISTINCT r), sum(n) FROM (SELECT (SELECT (random() * 19)::int + a) AS r, count(b) AS n FROM t, generate_series(1, 50) WHERE a > 0 GROUP BY ROLLUP (1)) q;
-- The rows of VALUES do not see each other, also where they are written one by one.
CREATE FUNCTION passes() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN new; END';
CREATE TRIGGER passes BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION passes();
INSERT INTO t VALUES (5, (SELECT count(*) FROM t)), (6, (SELECT count(*) FROM t)) RETURNING *;
SET client_min_messages TO warning;
DROP SCHEMA tr_equal_subqueries CASCADE;
