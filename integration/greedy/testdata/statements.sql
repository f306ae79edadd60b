-- Each line is run by an ordinary role, and then rolled back.
SELECT count(s) FROM (SELECT string_agg(repeat('x', 50000), '') s FROM generate_series(1, 60000) i GROUP BY i % 200) g
SELECT count(s) FROM (SELECT array_agg(repeat('x', 900)) s FROM many GROUP BY i % 100) g
SELECT count(s) FROM (SELECT jsonb_object_agg(i, repeat('x', 900)) s FROM many GROUP BY i % 100) g
SELECT count(s) FROM (SELECT max(repeat('x', 1000000) || i) s FROM generate_series(1, 3000) i GROUP BY i) g
SELECT max(length(s)) FROM (SELECT string_agg(repeat('x', 1000000), '') OVER (ORDER BY i) s FROM generate_series(1, 60) i) w
SELECT deeper(repeat('x', 2000000), 1500)
SELECT deeper_sql(repeat('x', 2000000), 1500)
SELECT count(pg_notify('c', repeat('x', 7000) || i)) FROM generate_series(1, 500000) i
DO $$ BEGIN EXECUTE (SELECT 'SELECT ' || string_agg(format('repeat(''x'', 40000000 + %s)', i), ', ') FROM generate_series(1, 100) i); END $$
SELECT s, s, s, s, s, s, s, s, s, s, s, s, s, s, s, s, s, s, s, s, s, s, s, s, s, s, s, s, s, s FROM repeat('x', 40000000) s
SET LOCAL work_mem = '100GB'; SELECT repeat('x', 900) || i FROM many ORDER BY 1 OFFSET 10000000
SET LOCAL work_mem = '100GB'; SELECT count(*) FROM (SELECT DISTINCT repeat('x', 900) || i FROM many) d
SET LOCAL work_mem = '100GB'; SELECT count(*) FROM many a JOIN many b ON repeat('x', 900) || a.i = repeat('x', 900) || b.i
SET LOCAL work_mem = '100GB'; WITH w AS MATERIALIZED (SELECT repeat('x', 900) || i s FROM many) SELECT count(s) FROM w
SET LOCAL work_mem = '100GB'; SELECT max(s) FROM (SELECT last_value(s) OVER () s FROM (SELECT repeat('x', 900) || i s FROM many OFFSET 0) r) w
SET LOCAL work_mem = '100GB'; DECLARE c SCROLL CURSOR FOR SELECT repeat('x', 900) || i FROM many; MOVE ALL c
SET LOCAL work_mem = '100GB'; SET LOCAL polyreme.workspace_mem = '100GB'; SELECT count(*) FROM lines()
SET LOCAL polyreme.workspace_mem = '100GB'; INSERT INTO sink SELECT repeat('x', 900) || i FROM many
SET LOCAL maintenance_work_mem = '100GB'; CREATE TEMP TABLE own AS SELECT repeat('x', 900) || i s FROM many; CREATE INDEX ON own (s)
SELECT length(s) FROM (SELECT repeat('x', 30000000) || i s FROM generate_series(1, 100) i ORDER BY 1 LIMIT 40) top
WITH RECURSIVE r (n, s) AS (SELECT 1, repeat('x', 900) UNION SELECT n + 1, s FROM r) SELECT count(*) FROM r
SELECT percentile_cont(0.5) WITHIN GROUP (ORDER BY i) FROM generate_series(1, 7000000) i
SELECT cardinality(array_remove(array_fill(1, ARRAY[4000000]), 2))
SELECT cardinality(string_to_array(repeat('x,', 4000000), ','))
SELECT length(('[' || repeat('{"a":1},', 4000000) || '1]')::jsonb::text)
SELECT length(to_tsvector(repeat('some words ', 3000000)))
SELECT length(regexp_replace(repeat('ab', 10000000), 'a', 'xx', 'g'))
SELECT cardinality(xpath('//b', ('<a>' || repeat('<b/>', 4000000) || '</a>')::xml))
DO $$ BEGIN EXECUTE 'SELECT 0 IN (1' || repeat(',1', 20000000) || ')'; END $$
SELECT count(*) FROM doubled24
SELECT count(*) FROM regexp_split_to_table(repeat('x,', 4000000), ',')
DO $$ DECLARE a int[] := '{1}'; BEGIN a[4000000] := 1; END $$
