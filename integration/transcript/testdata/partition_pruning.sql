-- Which partitions and children a statement reads, and what EXPLAIN calls them.
CREATE TABLE grid (a int, b int) PARTITION BY RANGE (a, abs(b));
CREATE TABLE grid_low PARTITION OF grid FOR VALUES FROM (MINVALUE, MINVALUE) TO (1, 2);
CREATE TABLE grid_one PARTITION OF grid FOR VALUES FROM (1, 2) TO (1, MAXVALUE);
CREATE TABLE grid_high PARTITION OF grid FOR VALUES FROM (3, 1) TO (5, 2) PARTITION BY LIST (b);
CREATE TABLE grid_high_small PARTITION OF grid_high FOR VALUES IN (0, 1);
CREATE TABLE grid_high_rest PARTITION OF grid_high DEFAULT;
CREATE TABLE grid_rest PARTITION OF grid DEFAULT;
EXPLAIN (COSTS off) SELECT * FROM grid ORDER BY a;
EXPLAIN (COSTS off) SELECT * FROM grid WHERE a = 1 AND abs(b) = 2;
EXPLAIN (COSTS off) SELECT * FROM grid g WHERE a = 2 OR a IS NULL;
EXPLAIN (COSTS off) SELECT * FROM grid WHERE a = 4 AND b NOT IN (0, 1);
EXPLAIN (COSTS off) SELECT * FROM grid WHERE a = 1 AND a = 4;
EXPLAIN (COSTS off) DELETE FROM grid WHERE a = 4;
SET plan_cache_mode = force_generic_plan;
PREPARE cell(int, int) AS SELECT * FROM grid WHERE a = $1 AND abs(b) = $2;
EXPLAIN (COSTS off) EXECUTE cell(1, 7);
RESET plan_cache_mode;
-- Pruning loses no row: each condition finds as many as in a plain table, by constants and by parameters.
CREATE TABLE plain AS SELECT nullif(a, 7) AS a, nullif(b, 4) AS b FROM generate_series(-1, 7) a, generate_series(-3, 4) b;
CREATE TABLE hashed (a int, b int) PARTITION BY HASH (a, b);
CREATE TABLE hashed_0 PARTITION OF hashed FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE hashed_1 PARTITION OF hashed FOR VALUES WITH (MODULUS 2, REMAINDER 1);
CREATE TABLE listed (a int, b int) PARTITION BY LIST (a);
CREATE TABLE listed_low PARTITION OF listed FOR VALUES IN (-1, 0, 1);
CREATE TABLE listed_middle PARTITION OF listed FOR VALUES IN (2, 3, 4);
CREATE TABLE listed_high PARTITION OF listed FOR VALUES IN (5, 6, NULL);
INSERT INTO grid TABLE plain;
INSERT INTO hashed TABLE plain;
INSERT INTO listed TABLE plain;
DO $$DECLARE c text; t text; wanted bigint; got bigint; tried int = 0; BEGIN
  FOR c IN
    WITH ops(op) AS (VALUES ('<'), ('<='), ('='), ('<>'), ('>'), ('IS DISTINCT FROM'), ('IS NOT DISTINCT FROM'))
    SELECT format('a %s %s %s', op, x, more) FROM ops, unnest('{1,3,5,NULL::int,(SELECT 5)}'::text[]) x,
      unnest(ARRAY['AND abs(b) < 2', 'AND abs(b) >= 2', 'AND b IS NULL', 'AND b IN (1, -2)', 'OR a = 4 AND b = 0']) more
  LOOP
    EXECUTE 'SELECT count(*) FROM plain WHERE ' || c INTO wanted;
    FOREACH t IN ARRAY '{grid,hashed,listed}'::text[] LOOP
      EXECUTE format('SELECT count(*) FROM %s WHERE %s', t, c) INTO got;
      IF got <> wanted THEN RAISE NOTICE '% WHERE %: % and not %', t, c, got, wanted; END IF;
      tried = tried + 1;
    END LOOP;
  END LOOP;
  RAISE NOTICE '% tried', tried;
END$$;
-- Partitions that follow each other need no merge.
CREATE INDEX ON listed (a);
SET enable_seqscan = off;
SET enable_bitmapscan = off;
EXPLAIN (COSTS off) SELECT a FROM listed WHERE a IN (0, 3) ORDER BY a LIMIT 1;
SELECT array_agg(a) FROM (SELECT a FROM listed WHERE b = 0 ORDER BY a) s;
SELECT array_agg(a) FROM (SELECT a FROM listed WHERE b = 0 ORDER BY a DESC) s;
SELECT array_agg(a) FROM (SELECT a FROM listed WHERE b = 0 ORDER BY a NULLS FIRST) s;
SELECT array_agg(a) FROM (SELECT a FROM listed WHERE b = 0 AND a > (SELECT 2) ORDER BY a DESC) s;
RESET enable_seqscan;
RESET enable_bitmapscan;
-- A child is left out if one of its constraints contradicts the conditions.
CREATE TABLE sale (year int);
CREATE TABLE sale_old (CHECK (year < 2000)) INHERITS (sale);
CREATE TABLE sale_new (CHECK (year >= 2000 AND year < 2100)) INHERITS (sale);
EXPLAIN (COSTS off) SELECT * FROM sale WHERE year = 2024;
INSERT INTO sale_old VALUES (1999), (NULL);
SELECT * FROM sale WHERE year IS NULL OR year = 2024;
PREPARE of_year(int) AS SELECT * FROM sale WHERE year = $1;
EXECUTE of_year(2024);
EXECUTE of_year(1999);
ALTER TABLE sale_new DROP CONSTRAINT sale_new_year_check;
INSERT INTO sale_new VALUES (1999);
EXECUTE of_year(1999);
DROP TABLE grid, plain, hashed, listed, sale_old, sale_new, sale;
