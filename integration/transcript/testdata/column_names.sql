-- Names of columns that would meet in pg_attribute.
CREATE SCHEMA column_names;
SET search_path = column_names;
CREATE TABLE t (a int, b int, c int);
ALTER TABLE t RENAME c TO ctid;
ALTER TABLE t RENAME c TO xmin;
CREATE VIEW v AS SELECT 1 AS a;
ALTER VIEW v RENAME a TO xmin;
CREATE INDEX ON t (a, b) INCLUDE (a, c);
CREATE INDEX ON t (a) INCLUDE (b, b);
ALTER TABLE t ADD UNIQUE (c) INCLUDE (c);
INSERT INTO t VALUES (1, 2, 3);
INSERT INTO t VALUES (4, 5, 3);
SELECT pg_get_indexdef(indexrelid), ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = indexrelid ORDER BY attnum)
  FROM pg_index WHERE indrelid = 't'::regclass ORDER BY indexrelid;
ALTER TABLE t DROP b;
SELECT count(*) FROM pg_index WHERE indrelid = 't'::regclass;
SET client_min_messages = warning;
DROP SCHEMA column_names CASCADE;
