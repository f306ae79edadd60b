-- SEARCH, CYCLE, TABLESAMPLE, and arrays whose bytes are in another order than they are
CREATE SCHEMA search_sample;
SET search_path = search_sample;
CREATE TABLE edge (a numeric, b numeric);
INSERT INTO edge VALUES (1, 10), (1, 9.5), (10, -3), (9.5, 4), (4, 1);
WITH RECURSIVE way(n) AS (VALUES (1::numeric) UNION ALL SELECT b FROM edge, way WHERE a = n)
  SEARCH DEPTH FIRST BY n SET place CYCLE n SET again USING path SELECT * FROM way ORDER BY place;
CREATE VIEW wide AS WITH RECURSIVE way AS (SELECT * FROM edge WHERE a = 1 UNION SELECT e.* FROM edge e JOIN way ON e.a = way.b)
  SEARCH BREADTH FIRST BY a, b SET place CYCLE a SET again TO 'y' DEFAULT 'n' USING path SELECT a, b, again, place::text AS shown FROM way ORDER BY place;
SELECT * FROM wide;
WITH RECURSIVE way(n) AS (SELECT 1 UNION ALL SELECT n FROM way) CYCLE m SET again USING path SELECT * FROM way;
SELECT ARRAY[ROW(b)] FROM edge ORDER BY 1;
SELECT nullif(ARRAY[b], '{4}') FROM edge ORDER BY 1 NULLS FIRST;
CREATE TABLE many AS SELECT generate_series(1, 10000) n;
SELECT count(*) BETWEEN 700 AND 1300 FROM many TABLESAMPLE BERNOULLI (10);
SELECT count(*) FROM many TABLESAMPLE SYSTEM (100);
SELECT n FROM many TABLESAMPLE BERNOULLI (50) REPEATABLE (7) EXCEPT SELECT m.n FROM many m TABLESAMPLE BERNOULLI (50) REPEATABLE (7);
SELECT * FROM many TABLESAMPLE SYSTEM (101);
SELECT * FROM wide TABLESAMPLE SYSTEM (1);
SET client_min_messages = warning;
DROP SCHEMA search_sample CASCADE;
