-- A block reads its own changes through every kind of index, across DDL and savepoints.
CREATE SCHEMA own_changes;
SET search_path = own_changes;
CREATE TABLE heap (n int, s text, f float8, tags int[], span int4range);
INSERT INTO heap SELECT g, 's' || g, g, ARRAY[g, g % 3], int4range(g, g + 1) FROM generate_series(1, 9) g;
CREATE UNIQUE INDEX ON heap (s);
CREATE INDEX ON heap (f DESC NULLS LAST) WHERE n > 2;
CREATE INDEX ON heap USING gin (tags);
CREATE INDEX ON heap USING gist (span);
SET enable_seqscan = off;
BEGIN;
INSERT INTO heap VALUES (10, 'own', 'NaN', '{1}', '[1,20)'), (11, 'gone', '-0', '{}', 'empty'), (12, NULL, NULL, NULL, NULL);
UPDATE heap SET s = 'was 1', tags = '{7}', n = 13 WHERE n = 1;
UPDATE heap SET s = 's1' WHERE n = 2;
DELETE FROM heap WHERE n IN (4, 12);
SELECT n FROM heap WHERE n > 2 ORDER BY f DESC NULLS LAST;
SELECT n FROM heap WHERE n > 2 AND f = 0;
SELECT n FROM heap WHERE tags @> '{1}' ORDER BY 1;
SELECT n FROM heap WHERE tags <@ '{7}' ORDER BY 1;
SELECT n FROM heap WHERE span @> 4 ORDER BY 1;
SELECT min(s), max(s) FROM heap;
SAVEPOINT a;
ALTER TABLE heap ADD id serial PRIMARY KEY, ADD k numeric DEFAULT 1.50, DROP f;
CREATE INDEX ON heap (upper(s));
INSERT INTO heap (n, s) VALUES (14, 'later') RETURNING id, k;
SELECT n, k FROM heap WHERE upper(s) IN ('OWN', 'LATER', 'S4') ORDER BY 1;
SELECT n FROM heap WHERE tags @> '{1}' ORDER BY 1;
TRUNCATE heap;
SELECT count(*) FROM heap WHERE tags @> '{1}';
ROLLBACK TO a;
ALTER TABLE heap ADD k text DEFAULT 'other';
DELETE FROM heap WHERE s = 'gone';
INSERT INTO heap (n, s) VALUES (15, 'gone');
UPDATE heap SET k = NULL WHERE s = 'own';
CREATE INDEX ON heap (k, n);
SELECT n FROM heap WHERE k = 'other' ORDER BY k, n;
COMMIT;
SELECT * FROM heap ORDER BY n;
SELECT n FROM heap WHERE tags @> '{1}' ORDER BY 1;

-- A table gains and loses an integer key while the block has rows in it.
BEGIN;
INSERT INTO heap (n, s) VALUES (-1, 'first');
ALTER TABLE heap ADD PRIMARY KEY (n);
UPDATE heap SET n = n - 100;
ALTER TABLE heap DROP CONSTRAINT heap_pkey;
INSERT INTO heap (n, s) VALUES (-101, 'twin');
UPDATE heap SET k = s WHERE n = -101;
COMMIT;
SELECT n, s, k FROM heap WHERE n < -97 ORDER BY 1, 2;
CREATE TABLE far (id bigint PRIMARY KEY, s text);
INSERT INTO far VALUES (-9223372036854775808, 'least'), (70368744177664, 'high'), (9223372036854775807, 'greatest');
ALTER TABLE far DROP CONSTRAINT far_pkey;
BEGIN;
INSERT INTO far VALUES (1, 'one'), (2, 'two');
UPDATE far SET s = upper(s) WHERE id > 1;
DELETE FROM far WHERE id = 1;
COMMIT;
SELECT * FROM far ORDER BY 1;
RESET enable_seqscan;

-- Cursors and statements do not see what is written after they began.
CREATE TABLE t (id int PRIMARY KEY, n int);
CREATE FUNCTION bump(k int) RETURNS int LANGUAGE plpgsql AS $$
BEGIN
  UPDATE t SET n = n + 1;
  INSERT INTO t VALUES (k + 100, 0);
  RETURN (SELECT sum(n) FROM t);
END $$;
CREATE FUNCTION total() RETURNS int STABLE LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT sum(n) FROM t); END';
BEGIN;
INSERT INTO t VALUES (1, 0), (2, 0);
DECLARE c SCROLL CURSOR FOR SELECT *, random() < 2 FROM t ORDER BY id;
SELECT id, n, bump(id), total(), (SELECT count(*) FROM t u WHERE u.id >= t.id) FROM t ORDER BY id;
INSERT INTO t SELECT id + 1000, n FROM t;
SAVEPOINT a;
DELETE FROM t;
FETCH c;
ROLLBACK TO a;
FETCH ALL c;
COMMIT;
SELECT * FROM t ORDER BY id;

-- The ctid of a lone INSERT lasts.
CREATE TABLE plain (s text);
INSERT INTO plain VALUES ('a'), ('b') RETURNING ctid;
SELECT s FROM plain WHERE ctid = '(0,2)';

-- A new column draws from its new sequence, and the catalogs show it.
BEGIN;
ALTER TABLE plain ADD id int GENERATED ALWAYS AS IDENTITY (START 5), ADD r real DEFAULT 1;
COMMENT ON COLUMN plain.id IS 'new';
INSERT INTO plain VALUES ('c');
SELECT attname, col_description(attrelid, attnum) FROM pg_attribute WHERE attrelid = 'plain'::regclass AND attnum > 0 ORDER BY attnum;
SELECT last_value FROM plain_id_seq;
CREATE TABLE made AS TABLE plain;
SELECT pg_relation_size('made') > 0, pg_total_relation_size('made') > 0;
ANALYZE made;
COMMIT;
INSERT INTO plain VALUES ('d');
SELECT * FROM plain ORDER BY id;

-- A temporary table outlives many transactions, with its indexes and new columns.
CREATE TEMP TABLE scratch (n int UNIQUE, filler text);
INSERT INTO scratch SELECT g, 'x' FROM generate_series(1, 50) g;
ALTER TABLE scratch ADD k int DEFAULT 3;
CREATE INDEX ON scratch ((n % 7));
DO $$ BEGIN FOR i IN 1..20 LOOP UPDATE scratch SET filler = repeat(i::text, 600); IF i % 5 = 0 THEN ROLLBACK; ELSE COMMIT; END IF; END LOOP; END $$;
INSERT INTO scratch VALUES (7);
SELECT count(*), sum(k), max(left(filler, 2)) FROM scratch WHERE n % 7 = 0;

-- The default of a new column makes another temporary table.
CREATE FUNCTION noted() RETURNS int LANGUAGE plpgsql AS $$
BEGIN
  IF to_regclass('notes') IS NULL THEN CREATE TEMP TABLE notes (id serial); END IF;
  INSERT INTO notes DEFAULT VALUES;
  RETURN 1;
END $$;
ALTER TABLE scratch ADD one int DEFAULT noted(), ADD id serial;
INSERT INTO scratch (n) VALUES (0) RETURNING id;
SELECT sum(one), (SELECT max(id) FROM notes) FROM scratch;
SET client_min_messages = warning;
DROP SCHEMA own_changes CASCADE;
