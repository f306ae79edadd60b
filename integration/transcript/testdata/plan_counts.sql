-- pg_prepared_statements counts the runs with a plan for their parameters, and those with one for all.
CREATE SCHEMA plan_counts;
SET search_path = plan_counts;
CREATE TABLE t AS SELECT 1 AS a;
PREPARE plain AS SELECT count(*) FROM t;
PREPARE asks (int) AS SELECT count(*) FROM t WHERE a = $1 OR $1 IS NULL;
EXECUTE plain;
EXECUTE asks (1);
EXECUTE asks (2);
EXECUTE asks ('x');
SET plan_cache_mode = force_generic_plan;
EXECUTE asks (NULL);
SET plan_cache_mode = force_custom_plan;
EXECUTE plain;
EXECUTE asks (1);
SELECT name, generic_plans, custom_plans FROM pg_prepared_statements WHERE from_sql ORDER BY 1;
SET client_min_messages = warning;
DROP SCHEMA plan_counts CASCADE;
