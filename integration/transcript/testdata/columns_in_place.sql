-- Columns that are added and dropped while the rows stay as they are.
CREATE SCHEMA columns_in_place;
SET search_path = columns_in_place;
SET timezone = 'UTC';
CREATE TYPE mood AS ENUM ('sad', 'glad');
CREATE TABLE t (id int PRIMARY KEY, a text NOT NULL CHECK (a <> ''), b int UNIQUE, c numeric);
INSERT INTO t SELECT n, 'a' || n, n * 10, n / 2.0 FROM generate_series(1, 4) n;

-- A value of each storage form.
ALTER TABLE t ADD i int8 NOT NULL DEFAULT -9223372036854775808, ADD s text DEFAULT 'it''s, (odd', ADD n numeric(6,2) DEFAULT 1.5,
  ADD f float8 DEFAULT 2, ADD g float8 DEFAULT 0.1, ADD h float4 DEFAULT '-Infinity', ADD z float8 DEFAULT '-0', ADD nan float8 DEFAULT 'NaN',
  ADD y bytea DEFAULT '\x0001', ADD e bytea DEFAULT '', ADD m mood NOT NULL DEFAULT 'glad', ADD l int[] DEFAULT '{1,2}', ADD j jsonb DEFAULT '{"a": 1}',
  ADD digits text DEFAULT '007', ADD yes bool DEFAULT true, ADD plain int, ADD sum int DEFAULT 2 + 3;
SELECT * FROM t ORDER BY id;
BEGIN;
ALTER TABLE t ADD made timestamptz NOT NULL DEFAULT now();
SELECT count(*) FROM t WHERE made = now();
UPDATE t SET b = b + 1 WHERE id = 1 RETURNING s, f, h, z, m;
DELETE FROM t WHERE id = 2 RETURNING s, n, made = now();
COMMIT;
SELECT count(DISTINCT made), count(made) FROM t;
BEGIN;
UPDATE t SET sum = sum + 1 WHERE id = 3;
UPDATE t SET id = id + 10 WHERE id = 4;
COMMIT;
CREATE INDEX ON t (s, sum);
SELECT id, sum FROM t WHERE s = 'it''s, (odd' ORDER BY sum, id;
ALTER TABLE t ADD none int NOT NULL DEFAULT nullif(1, 1);
ALTER TABLE t ADD bad int DEFAULT 0 CHECK (bad > 0);
ALTER TABLE t ADD twice int DEFAULT 1 UNIQUE;
ALTER TABLE t ADD parent int DEFAULT 99 REFERENCES t;
ALTER TABLE t ADD parent int REFERENCES t;
UPDATE t SET parent = 99;

-- New rows do not get what the old ones got.
ALTER TABLE t DROP made, DROP i, DROP n, DROP f, DROP g, DROP h, DROP z, DROP nan, DROP y, DROP e, DROP l, DROP j, DROP digits, DROP parent;
ALTER TABLE t ALTER s DROP DEFAULT, ALTER sum SET DEFAULT 8, ALTER m DROP DEFAULT, ALTER yes DROP DEFAULT;
INSERT INTO t (id, a) VALUES (5, 'no mood');
INSERT INTO t (id, a, m) VALUES (5, 'values', 'sad');
INSERT INTO t (id, a, m) SELECT 6, 'select', 'sad';
COPY t (id, a, m) FROM STDIN;
7	copy	sad
\.
MERGE INTO t USING (VALUES (8)) v (id) ON t.id = v.id WHEN NOT MATCHED THEN INSERT (id, a, m) VALUES (v.id, 'merge', 'sad');
INSERT INTO t (id, a, m) VALUES (3, 'upsert', 'sad') ON CONFLICT (id) DO UPDATE SET yes = excluded.yes;
CREATE VIEW v AS SELECT id, a, m FROM t;
INSERT INTO v VALUES (9, 'view', 'sad');
DROP VIEW v;
SELECT * FROM t ORDER BY id;

-- A dropped column takes its constraints along, and is in no message.
ALTER TABLE t DROP a;
INSERT INTO t (id, b, m) VALUES (20, 11, 'sad');
INSERT INTO t (id, m) VALUES (20, NULL);
ALTER TABLE t ADD CHECK (sum < 100), ADD a int DEFAULT 4;
UPDATE t SET sum = 100 WHERE id = 1;
BEGIN;
SAVEPOINT s;
ALTER TABLE t DROP b, DROP c;
UPDATE t SET a = 5 WHERE id < 4 RETURNING *;
ROLLBACK TO s;
ALTER TABLE t DROP c;
UPDATE t SET b = b + 1;
INSERT INTO t (id, m) VALUES (20, 'glad');
COMMIT;
SELECT * FROM t ORDER BY id;

-- A table that is written anew has what the rows lacked.
ALTER TABLE t ALTER b TYPE text;
SELECT * FROM t WHERE id < 6 ORDER BY id;

-- The integer primary key goes, and the other indexes stay right.
ALTER TABLE t ADD CHECK (id > 0), ADD k int DEFAULT 1;
ALTER TABLE t DROP plain, DROP id, DROP yes, ADD after text DEFAULT 'after';
INSERT INTO t (b, m) VALUES ('new', 'sad');
BEGIN;
INSERT INTO t (b, m) VALUES ('newer', 'sad');
UPDATE t SET k = 2 WHERE b IN ('12', 'newer');
COMMIT;
SELECT * FROM t WHERE b > '' ORDER BY b;
ALTER TABLE t ADD id serial PRIMARY KEY;
SELECT count(DISTINCT id) FROM t;

-- Beside an index over an own function, and an inverted one.
CREATE FUNCTION twice(n int) RETURNS int LANGUAGE plpgsql IMMUTABLE SECURITY DEFINER AS 'BEGIN RETURN 2 * n; END';
CREATE TABLE u (id int PRIMARY KEY, n int, tags text[], word varchar(5));
INSERT INTO u VALUES (1, 1, '{x}', 'one'), (2, 2, '{y}', 'two');
CREATE UNIQUE INDEX u_twice ON u (twice(n));
CREATE INDEX ON u USING gin (tags);
ALTER TABLE u ADD more text DEFAULT 'more', ALTER word TYPE text;
INSERT INTO u VALUES (3, 2);
INSERT INTO u VALUES (3, 3, '{x}');
SELECT * FROM u WHERE twice(n) > 2 ORDER BY n;
DROP INDEX u_twice;
ALTER TABLE u ADD most int DEFAULT 9;
CREATE INDEX ON u (twice(most));
ALTER TABLE u DROP most, DROP id;
INSERT INTO u VALUES (3, '{x,z}');
SELECT * FROM u WHERE tags @> '{x}' ORDER BY n, tags;

-- A partition has missing values that its table knows nothing of.
CREATE TABLE p (k int, v int, w int) PARTITION BY LIST (k);
CREATE TABLE p1 (gone int, k int);
INSERT INTO p1 VALUES (0, 1);
ALTER TABLE p1 DROP gone, ADD w int DEFAULT 6, ADD v int DEFAULT 7;
ALTER TABLE p ATTACH PARTITION p1 FOR VALUES IN (1);
CREATE TABLE p2 PARTITION OF p FOR VALUES IN (2);
INSERT INTO p (k) VALUES (1), (2);
ALTER TABLE p ADD x text NOT NULL DEFAULT 'x', DROP w;
UPDATE p SET k = 2 WHERE v = 7;
SELECT tableoid::regclass, * FROM p ORDER BY k, v;

-- Types that hold the old values as they are, and some that do not.
CREATE TABLE w (s varchar(3), ts timestamp, i interval(2), n numeric(4,1), l varchar(2)[]);
INSERT INTO w VALUES ('abc', '2020-01-01 10:00:00.123456', '1.25 s', 1.5, '{ab}');
ALTER TABLE w ALTER s TYPE varchar(9) USING s::varchar(9), ALTER ts TYPE timestamp(6), ALTER i TYPE interval(4), ALTER n TYPE numeric(9,1), ALTER l TYPE varchar(4)[];
ALTER TABLE w ALTER ts TYPE timestamptz;
SELECT * FROM w;
SET timezone = 'Europe/London';
UPDATE w SET ts = '2020-07-01 10:00:00.123456+00';
ALTER TABLE w ALTER s TYPE varchar(9) USING s::varchar(2), ALTER ts TYPE timestamp, ALTER i TYPE interval(1), ALTER n TYPE numeric(9,2);
SELECT * FROM w;
SET timezone = 'UTC';
ALTER TABLE w ALTER ts TYPE timestamptz(2);
ALTER TABLE w ALTER l TYPE varchar(1)[];
SELECT * FROM w;

SET client_min_messages = warning;
DROP SCHEMA columns_in_place CASCADE;
