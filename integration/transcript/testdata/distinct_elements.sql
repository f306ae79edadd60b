-- DISTINCT, set operations and sorts over arrays that compare by their elements, and over several arguments.
CREATE SCHEMA distinct_elements;
SET search_path = distinct_elements;
CREATE TYPE pair AS (n numeric, s text);
CREATE TABLE t (id int PRIMARY KEY, a numeric[], s text, n int);
INSERT INTO t VALUES (1, '{10}', 'a', 1), (2, '{9}', 'b', 2), (3, '{1.0}', 'a', 1), (4, '{1.00}', 'a', 3), (5, NULL, 'b', NULL), (6, NULL, 'b', 2), (7, '{NULL}', 'c', 5);
SELECT DISTINCT a FROM t ORDER BY a NULLS FIRST;
SELECT DISTINCT s, a FROM t ORDER BY a DESC NULLS LAST, s LIMIT 3 OFFSET 1;
SELECT DISTINCT ON (a) id FROM t ORDER BY a, id DESC;
SELECT DISTINCT array_agg((n, s)::pair ORDER BY id), count(*) OVER () FROM t GROUP BY id ORDER BY 1;
SELECT DISTINCT ARRAY[to_jsonb(a[1])], unnest('{1,1}'::int[]) FROM t ORDER BY 1;
SELECT id, rank() OVER (ORDER BY a DESC), count(*) OVER (ORDER BY a GROUPS 1 PRECEDING) FROM t ORDER BY id;
SELECT count(*) FROM (SELECT FROM t ORDER BY a FETCH FIRST ROW WITH TIES) ties;
VALUES (ARRAY[interval '10 days']), ('{9 days}') ORDER BY 1;
SELECT a::int[] FROM (SELECT a FROM t UNION (SELECT '{9}'::int[] UNION SELECT '{2}') ORDER BY 1) u;
SELECT a::int[] FROM (SELECT a FROM t INTERSECT VALUES (ARRAY[1.000]), (NULL), ('{3}') ORDER BY 1) u;
SELECT a::int[] FROM (SELECT a FROM t INTERSECT ALL VALUES (ARRAY[1.000]), ('{1}'), ('{1}'), (NULL) ORDER BY 1) u;
SELECT a FROM t EXCEPT VALUES (ARRAY[1.000]), (NULL) UNION ALL SELECT '{9}' ORDER BY 1;
SELECT a::int[] FROM (SELECT a FROM t EXCEPT ALL VALUES (ARRAY[1.000]), (NULL) ORDER BY 1) u;
SELECT id, (SELECT count(*) FROM (SELECT t.a UNION SELECT '{1}') u), a IN (SELECT DISTINCT a FROM t WHERE id = 3) FROM t ORDER BY 1;
SELECT count(DISTINCT a), array_agg(id ORDER BY a, id), json_agg(DISTINCT a) FILTER (WHERE id <> 4), max(DISTINCT a), min(a)::int[],
  percentile_disc(0.6) WITHIN GROUP (ORDER BY a), mode() WITHIN GROUP (ORDER BY a DESC)::int[] FROM t;
SELECT jsonb_object_agg(DISTINCT s, n), json_object_agg(DISTINCT s, n ORDER BY n DESC), regr_count(DISTINCT n, n), covar_pop(DISTINCT n, 1),
  string_agg(DISTINCT s, n::text), string_agg(DISTINCT s::bytea, ',') FROM t;
SELECT s, json_object_agg(DISTINCT n, 'x'::text) FILTER (WHERE n < 5), count(DISTINCT a) FILTER (WHERE n < 5) FROM t GROUP BY ROLLUP (s) ORDER BY s;
SELECT jsonb_object_agg(DISTINCT s, to_json(n)) FROM t;
ALTER TABLE t ADD CHECK (greatest(a, '{9.5}', NULL) >= a);
SELECT greatest(a, '{9.5}'), least(NULL, a, '{9.5}') FROM t ORDER BY id;
CREATE VIEW ends AS SELECT max(a), min(a), max(DISTINCT a)::text = '{10}' AS same, array_to_string(greatest(min(a), '{1}'), '') < '10' AS less FROM t WHERE id IN (1, 2, 5);
SELECT *, pg_get_viewdef('ends'), (SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 't'::regclass AND contype = 'c') FROM ends;
SELECT max(a) OVER (ORDER BY id ROWS 1 PRECEDING), min(a) OVER (ORDER BY id::numeric RANGE 1.5 PRECEDING) FROM t WHERE id IN (1, 2, 5) ORDER BY id;
CREATE VIEW v AS SELECT a, json_object_agg(DISTINCT s, n) FROM t WHERE id <> 4 GROUP BY a ORDER BY a;
SELECT pg_get_viewdef('v');
TABLE v;
SET client_min_messages = warning;
DROP SCHEMA distinct_elements CASCADE;
