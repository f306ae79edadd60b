-- Indexes whose keys COMMIT computes, beside DDL and savepoints of the same block.
CREATE SCHEMA logged_keys;
SET search_path = logged_keys;
SET enable_seqscan = off;
CREATE TABLE t (n int, s text, tags int[]);
CREATE UNIQUE INDEX ON t (lower(s));
CREATE INDEX ON t USING gin (tags);
CREATE UNIQUE INDEX ON t (n) NULLS NOT DISTINCT;
INSERT INTO t SELECT i, 'W' || i, ARRAY[i % 3, i] FROM generate_series(1, 100) i;
BEGIN;
INSERT INTO t VALUES (NULL, 'new', '{7}');
SAVEPOINT a;
INSERT INTO t VALUES (-1, 'undone', '{7}');
DELETE FROM t WHERE n = 7;
ROLLBACK TO a;
INSERT INTO t VALUES (-2, 'later', '{7,8}');
UPDATE t SET s = 'between' WHERE n = 1;
UPDATE t SET s = 'w1' WHERE n = 2;
UPDATE t SET s = 'w2', tags = tags || 7 WHERE n = 1;
CREATE INDEX ON t (n) WHERE s LIKE 'w%';
CREATE INDEX ON t USING gin ((tags || 0));
UPDATE t SET s = 'wide', tags = '{8}' WHERE n = -2;
DELETE FROM t WHERE n = 100;
COMMIT;
SELECT n FROM t WHERE tags @> '{7}' ORDER BY n;
SELECT n FROM t WHERE tags || 0 @> '{8}' ORDER BY n;
SELECT n, s FROM t WHERE s LIKE 'w%' ORDER BY n;
SELECT n FROM t WHERE lower(s) IN ('w1', 'between', 'undone', 'w100', 'wide') ORDER BY n;
BEGIN;
DELETE FROM t WHERE n > 50;
ALTER TABLE t ALTER n TYPE numeric;
UPDATE t SET s = 'w' || s WHERE n = 50;
COMMIT;
SELECT n, s FROM t WHERE s LIKE 'w%' ORDER BY n;
BEGIN;
UPDATE t SET tags = '{9}';
TRUNCATE t;
INSERT INTO t VALUES (1, 'w2', '{9}');
COMMIT;
SELECT n FROM t WHERE tags @> '{9}';

-- The log draws the rowid of these keys.
CREATE TABLE u (id serial PRIMARY KEY, s text);
CREATE UNIQUE INDEX ON u (lower(s));
INSERT INTO u (s) VALUES ('a'), ('B');
INSERT INTO u (s) VALUES ('b');
INSERT INTO u (s) VALUES ('c') RETURNING id;
SELECT id FROM u WHERE lower(s) > 'a' ORDER BY lower(s);

-- No stored definition has a partition key, so that may call any immutable function.
CREATE FUNCTION bucket(n int) RETURNS int IMMUTABLE SECURITY DEFINER LANGUAGE plpgsql AS 'BEGIN RETURN n % 3; END';
CREATE TABLE p (n int) PARTITION BY LIST (bucket(n));
CREATE TABLE p0 PARTITION OF p FOR VALUES IN (0);
INSERT INTO p VALUES (1);
INSERT INTO p0 VALUES (1);
CREATE TABLE rest PARTITION OF p DEFAULT;
INSERT INTO p SELECT generate_series(2, 3);
CREATE TABLE p1 AS SELECT 5 AS n;
ALTER TABLE p ATTACH PARTITION p1 FOR VALUES IN (1);
UPDATE p1 SET n = 4;
ALTER TABLE p ATTACH PARTITION p1 FOR VALUES IN (1);
CREATE TABLE p2 PARTITION OF p FOR VALUES IN (2);
COPY p FROM STDIN;
6
7
\.
UPDATE p SET n = n + 1;
UPDATE p0 SET n = n + 1;
SELECT tableoid::regclass, n FROM p ORDER BY n;
SELECT n FROM p WHERE bucket(n) = 1 ORDER BY n;

-- An outer join gives NULL for any domain, and the new table keeps that.
CREATE DOMAIN given AS int NOT NULL;
CREATE TABLE d (n given);
CREATE TABLE joined AS SELECT d.n FROM (VALUES (1)) v LEFT JOIN d ON true;
SELECT n FROM joined;
INSERT INTO joined VALUES (NULL);
SET client_min_messages = warning;
DROP SCHEMA logged_keys CASCADE;
