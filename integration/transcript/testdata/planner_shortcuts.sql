-- What the planner leaves out because of keys, NOT NULL and constants must not change any answer.
CREATE SCHEMA planner_shortcuts;
SET search_path = planner_shortcuts;
CREATE TABLE t (id int PRIMARY KEY, u int UNIQUE, n int NOT NULL, v text, ci numeric);
INSERT INTO t VALUES (1, 10, 1, 'a', 1.0), (2, NULL, 1, 'b', 1.00), (3, NULL, 2, NULL, 2), (4, 40, 2, 'a', NULL);
-- a table joined with itself
SELECT a.id, b.v FROM t a JOIN t b USING (id) WHERE a.n = 2 ORDER BY 1;
SELECT a.id, b.id FROM t a JOIN t b ON a.u = b.u ORDER BY 1;
SELECT a.id, b.id FROM t a JOIN t b ON a.u IS NOT DISTINCT FROM b.u ORDER BY 1, 2;
SELECT a.id, b.id FROM t a JOIN t b ON a.v = b.v AND a.id = 1 AND b.id = 4;
SELECT a.id, b.id FROM t a JOIN t b ON a.v = b.v AND a.id = 1 AND b.id = 1;
SELECT a.id, b.id FROM t a LEFT JOIN t b ON a.u = b.u ORDER BY 1;
SELECT a.id, (SELECT count(*) FROM t c WHERE c.n = b.n) FROM t a, t b, t d WHERE a.id = b.id AND b.u = d.u ORDER BY 1;
SELECT a.id FROM t a JOIN t b USING (id) ORDER BY 1 FOR UPDATE OF b;
SELECT (SELECT count(*) FROM t a TABLESAMPLE bernoulli (100) JOIN t b USING (id)), (SELECT count(*) FROM t a JOIN t b TABLESAMPLE bernoulli (0) USING (id));
CREATE TABLE many AS SELECT generate_series(1, 1000) AS id;
ALTER TABLE many ADD PRIMARY KEY (id);
SELECT (SELECT count(*) FROM many a TABLESAMPLE bernoulli (10) REPEATABLE (1) JOIN many b USING (id)) = count(*) FROM many TABLESAMPLE bernoulli (10) REPEATABLE (1);
SELECT count(*) FROM t a JOIN t b USING (id) WHERE a.ctid = b.ctid AND a.tableoid = b.tableoid;
UPDATE t SET v = b.v || '!' FROM t b WHERE b.u = t.u RETURNING t.id, t.v, b.v;
CREATE TABLE late (k int UNIQUE DEFERRABLE INITIALLY DEFERRED, x int);
BEGIN;
INSERT INTO late VALUES (1, 1), (1, 2);
SELECT count(*) FROM late a JOIN late b USING (k);
SELECT k, x FROM late GROUP BY k, x ORDER BY x;
ROLLBACK;
-- tests for NULL of a column that is NOT NULL
SELECT count(*) FROM t WHERE n IS NULL;
SELECT count(*) FROM t WHERE n IS NULL OR u IS NULL;
SELECT a.id FROM t a LEFT JOIN t b ON b.u = a.u WHERE b.n IS NULL ORDER BY 1;
SELECT n, count(*) FROM t GROUP BY ROLLUP (n) HAVING n IS NULL;
CREATE TABLE parent (n int NOT NULL);
CREATE TABLE child () INHERITS (parent);
ALTER TABLE child ALTER n DROP NOT NULL;
INSERT INTO child VALUES (NULL);
SELECT count(*) FROM parent WHERE n IS NULL;
-- keys that are constant, or that follow from others
SELECT n, v, count(*) FROM t WHERE n = 2 GROUP BY n, v ORDER BY v;
SELECT n, count(*) FROM t WHERE n = 3 GROUP BY n;
SELECT u, v, count(*) FROM t GROUP BY u, v ORDER BY v, u;
SELECT id, v, count(*) FROM t GROUP BY id, v ORDER BY id;
SELECT DISTINCT n FROM t WHERE n = 1;
SELECT DISTINCT ON (n) n, id FROM t WHERE n = 2 ORDER BY n, id DESC;
-- a list of values in the place of a sub-query
SELECT id FROM t WHERE u IN (VALUES (10), (NULL), (40)) ORDER BY 1;
SELECT id, u NOT IN (VALUES (10), (NULL)), ci IN (VALUES (1), (3)) FROM t ORDER BY 1;
-- a row of constants on the nullable side
SELECT a.id, s.one FROM t a LEFT JOIN (t b CROSS JOIN (SELECT 1 AS one) c) s ON s.u = a.u ORDER BY 1;
-- conditions on window functions that end a scan early
SELECT * FROM (SELECT id, row_number() OVER (PARTITION BY n ORDER BY id) AS r FROM t) s WHERE r <= 1 ORDER BY 1;
SELECT * FROM (SELECT id, count(*) OVER (PARTITION BY n) AS c FROM t) s WHERE c = 2 ORDER BY 1;
SELECT * FROM (SELECT id, rank() OVER (ORDER BY n) AS r, sum(id) OVER (ORDER BY id DESC) FROM t) s WHERE r < 3 ORDER BY 1;
-- a write through barriers tests each condition once
CREATE FUNCTION seen(step text, id int) RETURNS bool LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE '% %', step, id; RETURN id < 4; END $$;
CREATE VIEW inner_view WITH (security_barrier) AS SELECT id, v FROM t WHERE n = 2;
CREATE VIEW outer_view WITH (security_barrier) AS SELECT * FROM inner_view WHERE seen('view', id);
UPDATE outer_view SET v = v WHERE seen('statement', id) AND id = 3;
UPDATE outer_view SET v = v WHERE seen('view', id) AND v IS NOT DISTINCT FROM NULL;
CREATE VIEW one_view WITH (security_barrier) AS SELECT id, v FROM t WHERE seen('view', id);
UPDATE one_view SET v = v WHERE seen('view', id) AND id = 3;
DELETE FROM outer_view WHERE NOT seen('statement', id) AND id = 4;
-- patterns that only one text matches
CREATE TABLE words (w text COLLATE "C" PRIMARY KEY);
INSERT INTO words VALUES ('a'), ('ab'), ('a_'), ('a%'), ('a\'), (E'ab\n'), ('');
SET enable_seqscan = off;
SELECT (SELECT count(*) FROM words WHERE w LIKE 'a'), (SELECT count(*) FROM words WHERE w LIKE 'a\_'), (SELECT count(*) FROM words WHERE w LIKE 'a_'),
  (SELECT count(*) FROM words WHERE w LIKE 'a\\'), (SELECT count(*) FROM words WHERE w ~ '^ab$'), (SELECT count(*) FROM words WHERE w ~ '^(a)$'),
  (SELECT count(*) FROM words WHERE w ~ '^ab?$'), (SELECT count(*) FROM words WHERE w ~ '^a');
RESET enable_seqscan;
-- the names of PostgreSQL's log files
SELECT pg_walfile_name('1/2000001'), * FROM pg_walfile_name_offset('0/1000001');
SET client_min_messages = warning;
DROP SCHEMA planner_shortcuts CASCADE;
