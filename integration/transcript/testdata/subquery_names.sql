-- A scalar sub-query gives its column's name, also where a star stands for that.
CREATE SCHEMA subquery_names;
SET search_path = subquery_names;
CREATE TABLE t (own int);
INSERT INTO t VALUES (1);
SELECT (TABLE t), (SELECT * FROM t), (SELECT t.* FROM t), (SELECT (t).* FROM t), (SELECT (TABLE t)), (TABLE t UNION SELECT 1);
SELECT (TABLE t)::text, CASE WHEN false THEN 0 ELSE (TABLE t) END, (TABLE t) + 1, (VALUES (1)), (SELECT 1), (SELECT 1)::text, (SELECT * FROM t AS u (other));
SELECT own FROM (SELECT (TABLE t) ORDER BY own) s;
CREATE VIEW v AS SELECT (TABLE t);
TABLE v;
SELECT pg_get_viewdef('v');
SET client_min_messages = warning;
DROP SCHEMA subquery_names CASCADE;
