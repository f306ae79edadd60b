-- A view that tests or compares a whole row depends on none of its columns.
CREATE SCHEMA tr_views_of_whole_rows;
SET search_path TO tr_views_of_whole_rows;
CREATE TABLE t (id int, a int, b int, c int);
INSERT INTO t VALUES (1, NULL, 1, 1), (NULL, 2, NULL, NULL);
CREATE VIEW tested AS SELECT id, t IS NULL AS nothing, t IS NOT NULL AS everything FROM t;
CREATE VIEW compared AS SELECT t.id, t = u AS same, t <> u AS other, t IS DISTINCT FROM u AS differs, t < u AS less FROM t, t u WHERE u.id = 1;
CREATE VIEW joined AS SELECT t.id FROM t LEFT JOIN t u ON false WHERE u IS NULL;
SELECT pg_get_viewdef('tested'), pg_get_viewdef('compared');
ALTER TABLE t DROP a;
ALTER TABLE t ALTER b TYPE bigint;
ALTER TABLE t RENAME c TO d;
SELECT * FROM tested ORDER BY id;
SELECT * FROM compared ORDER BY id;
ALTER TABLE t ADD e int;
SELECT * FROM tested ORDER BY id;
SELECT * FROM joined ORDER BY id;
SET client_min_messages TO warning;
DROP SCHEMA tr_views_of_whole_rows CASCADE;
