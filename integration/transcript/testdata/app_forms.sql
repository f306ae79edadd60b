-- Forms that only one program is known to send.
CREATE SCHEMA app_forms;
SET search_path TO app_forms;
CREATE TABLE job (id int, name varchar, errors jsonb[]);
INSERT INTO job VALUES (1, 'b', ARRAY['{"a": 1, "b": 2}']::jsonb[]), (2, 'B', ARRAY['{"b":2,"a":1}']::jsonb[]), (3, 'a', '{}');
-- graphile-worker
ALTER TABLE job ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
ALTER TABLE job ADD note text;
SELECT relrowsecurity, relforcerowsecurity, (SELECT count(*) FROM job) FROM pg_class WHERE oid = 'job'::regclass;
ALTER TABLE job DISABLE ROW LEVEL SECURITY;
SELECT relrowsecurity, relforcerowsecurity FROM pg_class WHERE oid = 'job'::regclass;
-- River
SELECT count(*) FROM (SELECT errors FROM job UNION SELECT errors FROM job) u;
-- PowerDNS
SELECT name FROM job ORDER BY 1 USING ~<~;
SELECT name FROM job ORDER BY name USING ~>~;
-- Sequelize
CREATE FUNCTION found(OUT response job, OUT failure text) LANGUAGE plpgsql AS $$ BEGIN SELECT * INTO response FROM job WHERE id = 3; END $$;
SELECT (found.response).name, failure FROM found();
-- PostGraphile
CREATE FUNCTION job_shout(j job) RETURNS text LANGUAGE sql STABLE AS 'SELECT upper(j.name)';
SELECT job_shout(s) FROM (SELECT * FROM job ORDER BY id LIMIT 1) s;
CREATE INDEX job_order ON job (id, name DESC) INCLUDE (note);
SELECT p, array_agg(pg_index_column_has_property('job_order'::regclass, n, p) ORDER BY n)
FROM unnest('{asc,desc,nulls_first,nulls_last,orderable,returnable,search_nulls,none}'::text[]) p, generate_series(0, 4) n GROUP BY 1 ORDER BY 1;
SET client_min_messages TO warning;
DROP SCHEMA app_forms CASCADE;
