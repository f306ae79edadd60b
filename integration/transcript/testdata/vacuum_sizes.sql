-- VACUUM brings reltuples up to date, and leaves the statistics of columns as they are.
CREATE TABLE t (id int PRIMARY KEY, v text) WITH (autovacuum_enabled = off);
INSERT INTO t SELECT i, 'x' FROM generate_series(1, 20) i;
VACUUM t;
SELECT relname, reltuples FROM pg_class WHERE relname = 't';
ANALYZE t;
DELETE FROM t WHERE id > 15;
VACUUM t;
SELECT relname, reltuples, relpages FROM pg_class WHERE relname = 't';
SELECT attname FROM pg_stats WHERE tablename = 't' ORDER BY 1;
