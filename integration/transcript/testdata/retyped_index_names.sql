-- After ALTER COLUMN TYPE the indexes of partitions, and the columns of all indexes, have the names that new ones would get.
CREATE SCHEMA retyped_index_names;
SET search_path = retyped_index_names;
CREATE TABLE t (id int, a int, b int, UNIQUE (id, a)) PARTITION BY RANGE (id);
CREATE TABLE low PARTITION OF t FOR VALUES FROM (0) TO (5);
CREATE TABLE high PARTITION OF t DEFAULT PARTITION BY HASH (id);
CREATE TABLE leaf PARTITION OF high FOR VALUES WITH (MODULUS 1, REMAINDER 0);
CREATE INDEX attached ON low (a);
CREATE INDEX own ON low (a, b);
CREATE INDEX ON t (a);
CREATE INDEX ON t (a DESC);
CREATE INDEX ON t ((-1), abs(a), abs(b)) INCLUDE (b);
CREATE INDEX ON t (b);
ALTER TABLE t RENAME a TO c;
ALTER TABLE t RENAME b TO d;
INSERT INTO t VALUES (1, 1, 1), (7, 7, 7);
ALTER TABLE t ALTER c TYPE bigint;
SELECT relname, array(SELECT attname FROM pg_attribute WHERE attrelid = r.oid ORDER BY attnum)
FROM pg_class r WHERE relnamespace = current_schema::regnamespace AND relkind IN ('i', 'I') ORDER BY 1;
INSERT INTO t VALUES (7, 7);
SET client_min_messages = warning;
DROP SCHEMA retyped_index_names CASCADE;
