-- The text of EXPLAIN at level 18, and the answers that follow from the planner of that version.
CREATE SCHEMA level_plans;
SET search_path = level_plans;
CREATE TABLE t (id int PRIMARY KEY, n int NOT NULL, v text);
INSERT INTO t SELECT g, g % 3, 'v' || g % 5 FROM generate_series(1, 20) g;
ANALYZE t;
CREATE FUNCTION plan(query text) RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE line text;
BEGIN
  FOR line IN EXECUTE query LOOP
    CONTINUE WHEN line ~ 'Memory Usage';
    RETURN NEXT regexp_replace(line, '\d+kB', 'NkB');
  END LOOP;
END $$;
EXPLAIN (COSTS OFF) SELECT a.v, b.n FROM t a JOIN t b USING (id);
EXPLAIN (COSTS OFF) SELECT * FROM t WHERE n IS NULL;
EXPLAIN (COSTS OFF) SELECT * FROM t WHERE n IS NOT NULL;
EXPLAIN (COSTS OFF) SELECT * FROM t WHERE n IN (VALUES (1), (2));
EXPLAIN (COSTS OFF) SELECT * FROM t WHERE n <@ int4range(1, 3);
EXPLAIN (COSTS OFF) SELECT array_agg(v ORDER BY v), count(DISTINCT v) FROM t;
EXPLAIN (COSTS OFF) SELECT * FROM t WHERE n = (SELECT max(n) FROM t);
EXPLAIN (COSTS OFF) SELECT * FROM (SELECT v, row_number() OVER (ORDER BY v) AS r FROM t) s WHERE r < 3;
SET enable_seqscan = off;
EXPLAIN (COSTS OFF) SELECT * FROM t WHERE v = 'a';
RESET enable_seqscan;
SELECT plan('EXPLAIN (ANALYZE, SERIALIZE, COSTS OFF, TIMING OFF, SUMMARY OFF, BUFFERS OFF) SELECT * FROM t');
EXPLAIN (ANALYZE, SERIALIZE binary, COSTS OFF, TIMING OFF, SUMMARY OFF, BUFFERS OFF) SELECT repeat(v, 500) FROM t;
EXPLAIN (SERIALIZE) SELECT 1;
EXPLAIN (ANALYZE, SERIALIZE json) SELECT 1;
SELECT * FROM plan('EXPLAIN (ANALYZE, COSTS OFF, TIMING OFF, SUMMARY OFF, BUFFERS OFF) MERGE INTO t USING generate_series(18, 22) s ON id = s
  WHEN MATCHED AND s = 18 THEN DELETE WHEN MATCHED AND s = 19 THEN UPDATE SET n = 0 WHEN NOT MATCHED THEN INSERT VALUES (s, 0)') p WHERE p ~ 'Tuples';
SELECT * FROM plan($$EXPLAIN (COSTS OFF, VERBOSE) SELECT * FROM JSON_TABLE('[1]'::jsonb, '$[*]' PASSING 1 + 2 AS a COLUMNS (i FOR ORDINALITY, n int PATH '$')) AS j$$) p
  WHERE p !~ 'Query Identifier';
SELECT string_agg(v, ',' ORDER BY v, id), count(DISTINCT n), sum(DISTINCT n) FROM t WHERE id < 8;
SELECT x, x <@ 'empty'::int4range, x <@ '(,)'::int4range, '[1,3)'::int4range @> x FROM (SELECT nullif(id, 2) FROM t WHERE id < 4 ORDER BY id) s (x);
SET client_min_messages = warning;
DROP SCHEMA level_plans CASCADE;
