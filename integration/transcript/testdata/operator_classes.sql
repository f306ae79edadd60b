-- User-defined operator classes and families, and partitions that are hashed by them.
CREATE SCHEMA operator_classes;
SET search_path = operator_classes;

CREATE FUNCTION by_tens(n int, seed bigint) RETURNS bigint LANGUAGE sql IMMUTABLE STRICT AS 'SELECT (n / 10)::bigint';
CREATE FUNCTION plain(n int) RETURNS int LANGUAGE sql IMMUTABLE STRICT AS 'SELECT n / 10';
CREATE OPERATOR CLASS tens FOR TYPE int USING hash AS OPERATOR 1 =, FUNCTION 1 plain(int), FUNCTION 2 by_tens(int, bigint);
CREATE OPERATOR CLASS tens FOR TYPE int USING hash AS OPERATOR 1 =;
CREATE OPERATOR CLASS other DEFAULT FOR TYPE int2 USING hash AS OPERATOR 2 =;
COMMENT ON OPERATOR CLASS tens USING hash IS 'ten numbers together';
SELECT obj_description(oid, 'pg_opclass'), opcintype::regtype, opcdefault, pg_opclass_is_visible(oid) FROM pg_opclass WHERE opcname = 'tens';
SELECT pg_describe_object(classid, objid, 0) COLLATE "C" AS member, pg_describe_object(refclassid, refobjid, 0) COLLATE "C" AS needs, deptype
FROM pg_depend WHERE classid IN ('pg_amop'::regclass, 'pg_amproc'::regclass, 'pg_opclass'::regclass)
  AND pg_describe_object(classid, objid, 0) LIKE '% tens %' ORDER BY 1, 2;
SELECT (pg_identify_object(classid, objid, 0)).* FROM pg_get_object_address('operator class', '{hash,tens}', '{}');
SELECT (pg_identify_object(classid, objid, 0)).identity FROM pg_get_object_address('function of access method', '{hash,tens,2}', '{int4,int4}');

-- The function of the class decides where a row goes.
CREATE TABLE t (n int, s text) PARTITION BY HASH (n tens);
CREATE TABLE t0 PARTITION OF t FOR VALUES WITH (MODULUS 3, REMAINDER 0);
CREATE TABLE t1 PARTITION OF t FOR VALUES WITH (MODULUS 3, REMAINDER 1);
SELECT pg_get_partkeydef('t'::regclass);
INSERT INTO t SELECT g FROM generate_series(0, 29) g;
CREATE TABLE t2 PARTITION OF t FOR VALUES WITH (MODULUS 3, REMAINDER 2);
INSERT INTO t VALUES (1), (2), (11), (NULL);
INSERT INTO t VALUES (21);
INSERT INTO t0 VALUES (3), (13);
UPDATE t SET n = 12 WHERE n = 2;
SELECT tableoid::regclass, n FROM t ORDER BY n;
SELECT n FROM t WHERE n = 11;
SELECT n FROM t WHERE n IN (1, 21) ORDER BY n;
DELETE FROM t WHERE n = 12;
SELECT r, satisfies_hash_partition('t'::regclass, 3, r, 11) FROM generate_series(0, 2) r;
SELECT satisfies_hash_partition('t'::regclass, 3, 0, 1, 2);
SELECT satisfies_hash_partition('t'::regclass, 3, 0, 'a'::text);

-- It can be mixed with the classes of the system.
CREATE TABLE u (n int, s text) PARTITION BY HASH (s, n tens);
CREATE TABLE u0 PARTITION OF u FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE u1 PARTITION OF u FOR VALUES WITH (MODULUS 2, REMAINDER 1);
INSERT INTO u SELECT g * 5, 'a' FROM generate_series(0, 5) g;
SELECT tableoid::regclass, n FROM u ORDER BY n;
CREATE TABLE v (s text) PARTITION BY HASH (s tens);

-- A partition follows a new body of the function.
TRUNCATE t;
CREATE OR REPLACE FUNCTION by_tens(n int, seed bigint) RETURNS bigint LANGUAGE sql IMMUTABLE STRICT AS 'SELECT (n / 10 + 1)::bigint';
INSERT INTO t VALUES (1), (11), (21);
SELECT count(*), count(DISTINCT tableoid) FROM t;

ALTER OPERATOR CLASS tens USING hash RENAME TO decades;
SELECT pg_get_partkeydef('t'::regclass);
DROP TABLE u;
DROP OPERATOR CLASS decades USING hash;
ALTER OPERATOR FAMILY tens USING hash DROP FUNCTION 1 (int);
DROP TABLE t;
DROP FUNCTION plain;
ALTER OPERATOR FAMILY tens USING hash DROP FUNCTION 2 (int);
DROP OPERATOR FAMILY tens USING hash;
SELECT count(*) FROM pg_opclass WHERE opcname = 'decades';
DROP FUNCTION plain, by_tens;

-- Conditions on such a key are not compared as if the values were hashes.
CREATE FUNCTION whole(n numeric, seed bigint) RETURNS bigint LANGUAGE sql IMMUTABLE STRICT AS 'SELECT n::bigint';
CREATE OPERATOR CLASS wholes FOR TYPE numeric USING hash AS OPERATOR 1 =, FUNCTION 2 whole(numeric, bigint);
CREATE TABLE w (n numeric) PARTITION BY HASH (n wholes);
CREATE TABLE w0 PARTITION OF w FOR VALUES WITH (MODULUS 1, REMAINDER 0);
INSERT INTO w VALUES (10);
SELECT n FROM w WHERE n > 9 AND n < 11;
DROP TABLE w;
DROP OPERATOR FAMILY wholes USING hash;
DROP FUNCTION whole;

DROP SCHEMA operator_classes;
