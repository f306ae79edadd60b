-- What format 7 has added to that.

CREATE EXTENSION pg_cron;
SELECT cron.schedule('never', '0 0 30 2 *', 'SELECT 1');

CREATE DATABASE seven TEMPLATE template0;
CREATE DATABASE eighteen TEMPLATE template0;
ALTER DATABASE eighteen SET polyreme.postgres_version = 18;

\connect seven
CREATE EXTENSION vector;
CREATE EXTENSION moddatetime;
CREATE EXTENSION tsm_system_rows;

-- New kinds of indexes and partitions.
CREATE TABLE places (id int PRIMARY KEY, spot point, seen int, look vector(3));
INSERT INTO places SELECT i, point(i, i % 7), i, ARRAY[i, i % 3, 1] FROM generate_series(1, 200) i;
CREATE INDEX places_spot ON places USING gist (spot);
CREATE INDEX places_seen ON places USING brin (seen);
CREATE INDEX places_look ON places USING hnsw (look vector_l2_ops);
CREATE TABLE prices (amount numeric PRIMARY KEY) PARTITION BY HASH (amount);
CREATE TABLE prices0 PARTITION OF prices FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE prices1 PARTITION OF prices FOR VALUES WITH (MODULUS 2, REMAINDER 1);
INSERT INTO prices SELECT i / 4.0 FROM generate_series(1, 8) i;

-- Ranges of domains, operator classes, and functions in the language internal.
CREATE DOMAIN age AS int CHECK (VALUE >= 0);
CREATE TYPE ages AS RANGE (subtype = age);
CREATE FUNCTION compare(int, int) RETURNS int IMMUTABLE STRICT LANGUAGE internal AS 'btint4cmp';
CREATE OPERATOR CLASS plain_ops FOR TYPE int USING btree AS
  OPERATOR 1 <, OPERATOR 2 <=, OPERATOR 3 =, OPERATOR 4 >=, OPERATOR 5 >, FUNCTION 1 compare(int, int);
CREATE TABLE groups (id int PRIMARY KEY, span ages);
INSERT INTO groups VALUES (1, '[3,6)');

-- Each kind of object that stores an expression, with a function and an operator from outside of the default path.
CREATE SCHEMA tools;
CREATE FUNCTION tools.twice(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN 2 * n; END';
CREATE FUNCTION tools.below(int, int) RETURNS boolean IMMUTABLE RETURN $1 < $2;
CREATE OPERATOR tools.<<< (function = tools.below, leftarg = int, rightarg = int);
SET search_path = public, tools;
CREATE DOMAIN small AS int DEFAULT twice(1) CHECK (twice(VALUE) <<< 100);
CREATE TABLE sums (a int DEFAULT twice(2) CHECK (a <<< twice(10)), b int GENERATED ALWAYS AS (twice(a)) STORED, c small);
CREATE UNIQUE INDEX sums_twice ON sums (twice(a)) WHERE a <<< 10;
CREATE VIEW doubled AS SELECT twice(a) FROM sums WHERE a <<< 6;
CREATE MATERIALIZED VIEW kept AS SELECT twice(a) FROM sums;
CREATE FUNCTION quadruple(n int DEFAULT twice(3)) RETURNS int RETURN twice(twice(n));
CREATE TABLE noted (n int);
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO noted VALUES (NEW.a); RETURN NULL; END';
CREATE TRIGGER note AFTER INSERT ON sums FOR EACH ROW WHEN (twice(NEW.a) <<< 9) EXECUTE FUNCTION note();
CREATE RULE note AS ON DELETE TO sums WHERE old.a <<< 2 DO ALSO INSERT INTO noted VALUES (twice(-old.a));
CREATE POLICY low ON sums USING (twice(a) <<< 5);
ALTER TABLE sums ENABLE ROW LEVEL SECURITY;
GRANT SELECT ON sums TO alice;
INSERT INTO sums (a) VALUES (1), (7);
RESET search_path;

-- Logical replication, with changes that nobody has read yet.
CREATE SUBSCRIPTION idle CONNECTION 'host=127.0.0.1 port=1' PUBLICATION nothing WITH (connect = false, slot_name = NONE);
SELECT pg_replication_origin_create('elsewhere') > 0;
SELECT slot_name FROM pg_create_logical_replication_slot('changes', 'test_decoding');
INSERT INTO groups VALUES (2, '[6,10)');
UPDATE groups SET span = '[2,6)' WHERE id = 1;

\connect eighteen
CREATE TABLE rooms (id int CONSTRAINT known NOT NULL, area int, half int GENERATED ALWAYS AS (area / 2) VIRTUAL, CHECK (area > 0) NOT ENFORCED);
INSERT INTO rooms VALUES (1, 10), (2, -4);

-- The pg_dump of PostgreSQL 15, which compares the clusters, refuses a database of level 18.
\connect postgres
ALTER DATABASE eighteen ALLOW_CONNECTIONS false;
