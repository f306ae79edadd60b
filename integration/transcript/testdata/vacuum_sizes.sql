-- VACUUM brings reltuples up to date, and leaves the statistics of columns as they are.
CREATE SCHEMA tr_vacuum_sizes;
SET search_path TO tr_vacuum_sizes;
CREATE TABLE t (id int PRIMARY KEY, v text) WITH (autovacuum_enabled = off);
INSERT INTO t SELECT i, 'x' FROM generate_series(1, 20) i;
VACUUM t;
SELECT relname, reltuples FROM pg_class WHERE oid = 't'::regclass;
ANALYZE t;
DELETE FROM t WHERE id > 15;
VACUUM t;
SELECT relname, reltuples, relpages FROM pg_class WHERE oid = 't'::regclass;
SELECT attname FROM pg_stats WHERE schemaname = current_schema ORDER BY 1;
SET client_min_messages TO warning;
DROP SCHEMA tr_vacuum_sizes CASCADE;
