-- Temporary tables that only their session knows, and what has them replicated.
CREATE SCHEMA local_tables;
SET search_path = local_tables;
CREATE TABLE kept (id int PRIMARY KEY, name text);
INSERT INTO kept SELECT i, 'n' || i FROM generate_series(1, 5) i;

-- Rows last from one transaction to the next, and a rollback undoes them.
CREATE TEMP TABLE a (id serial PRIMARY KEY, v text UNIQUE, n int NOT NULL DEFAULT 0 CHECK (n >= 0));
INSERT INTO a (v) VALUES ('x'), ('y') RETURNING *;
BEGIN;
INSERT INTO a (v) VALUES ('z');
UPDATE a SET n = 1 WHERE id = 1;
SAVEPOINT s;
DELETE FROM a;
ALTER TABLE a ADD COLUMN w int DEFAULT 7;
ROLLBACK TO s;
SELECT * FROM a ORDER BY id;
ROLLBACK;
INSERT INTO a (v) VALUES ('z') RETURNING id, currval('a_id_seq'), lastval();
SELECT a.id, v, name FROM a JOIN kept USING (id) ORDER BY 1;

-- Errors name what they name for other tables.
INSERT INTO a (v) VALUES ('x');
INSERT INTO a (v, n) VALUES ('q', -1);
INSERT INTO a (v, n) VALUES ('q', NULL);
CREATE UNIQUE INDEX ON a (n);
CREATE UNIQUE INDEX a_upper ON a (upper(v)) WHERE n < 5;
INSERT INTO a (id, v) VALUES (50, 'X');
INSERT INTO a (id, v) VALUES (50, 'x') ON CONFLICT (v) DO UPDATE SET n = a.n + 1 RETURNING *;

-- The system catalogs show them, also within the transaction that changes them.
SELECT relname, relkind, relpersistence FROM pg_class WHERE relnamespace = pg_my_temp_schema() ORDER BY 1;
SELECT nspname LIKE 'pg\_temp\_%' FROM pg_namespace WHERE oid = pg_my_temp_schema();
BEGIN;
SELECT attname FROM pg_attribute WHERE attrelid = 'a'::regclass AND attnum > 0 ORDER BY attnum;
ALTER TABLE a RENAME v TO u;
SAVEPOINT s;
DROP INDEX a_upper;
SELECT indexrelid::regclass FROM pg_index WHERE indrelid = 'a'::regclass ORDER BY indexrelid;
ROLLBACK TO s;
SELECT indexrelid::regclass FROM pg_index WHERE indrelid = 'a'::regclass ORDER BY indexrelid;
SELECT column_name, column_default FROM information_schema.columns WHERE table_name = 'a' AND table_schema LIKE 'pg\_temp%' ORDER BY ordinal_position;
COMMIT;

-- Sequences
SELECT last_value, is_called FROM a_id_seq;
SELECT setval('a_id_seq', 100), nextval('a_id_seq');
SELECT setval('a_id_seq', 0);
BEGIN;
ALTER SEQUENCE a_id_seq RESTART 5;
SELECT nextval('a_id_seq');
ROLLBACK;
SELECT nextval('a_id_seq'::text), last_value FROM pg_sequences WHERE sequencename = 'a_id_seq' AND schemaname LIKE 'pg\_temp%';
CREATE TEMP SEQUENCE two MAXVALUE 2;
SELECT currval('two');
INSERT INTO kept VALUES (10 + nextval('two'), 'drawn') RETURNING id;
SELECT nextval('two') FROM generate_series(1, 2);
DROP SEQUENCE two;
SELECT lastval();
TRUNCATE a RESTART IDENTITY;
INSERT INTO a (u) VALUES ('again') RETURNING id;

-- ALTER TABLE, with rows
CREATE TEMP TABLE b AS SELECT id, name, id * 1.5 AS f FROM kept;
ALTER TABLE b ADD PRIMARY KEY (id);
ALTER TABLE b ADD COLUMN k serial, ADD COLUMN c text DEFAULT 'c', DROP COLUMN name;
ALTER TABLE b ALTER f TYPE int, ALTER c SET NOT NULL;
ALTER TABLE b ADD CHECK (f < 3);
ALTER TABLE b RENAME TO bb;
SELECT * FROM bb ORDER BY id;
CREATE TEMP TABLE docs (id int GENERATED ALWAYS AS IDENTITY, tags text[], twice int GENERATED ALWAYS AS (id * 2) STORED);
CREATE INDEX ON docs USING gin (tags);
INSERT INTO docs (tags) SELECT ARRAY['t' || i % 100, 'all'] FROM generate_series(1, 3000) i;
SELECT count(*), max(twice) FROM docs WHERE tags @> '{t7}';

-- Maintenance
ANALYZE docs;
SELECT reltuples, pg_relation_size(oid) > 0, pg_total_relation_size(oid) > pg_relation_size(oid) FROM pg_class WHERE oid = 'docs'::regclass;
SELECT attname, n_distinct FROM pg_stats WHERE tablename = 'docs' AND schemaname LIKE 'pg\_temp%' AND attname = 'id';
SELECT pg_relation_size('docs') > 0;
VACUUM FULL ANALYZE docs;
REINDEX TABLE docs;
CLUSTER bb USING b_pkey;
SELECT count(*) FROM docs;

-- ON COMMIT
CREATE TEMP TABLE scratch (n int) ON COMMIT DELETE ROWS;
BEGIN;
CREATE TEMP TABLE gone ON COMMIT DROP AS SELECT id FROM kept;
INSERT INTO scratch SELECT id FROM gone;
UPDATE kept SET name = 'of ' || (SELECT count(*) FROM scratch) WHERE id = 1;
COMMIT;
SELECT (SELECT count(*) FROM scratch), to_regclass('gone'), name FROM kept WHERE id = 1;

-- Functions, cursors and prepared statements
CREATE FUNCTION counted() RETURNS bigint STABLE LANGUAGE plpgsql AS $$ BEGIN RETURN (SELECT count(*) FROM bb); END $$;
CREATE FUNCTION listed() RETURNS bigint STABLE LANGUAGE plpgsql AS $$ BEGIN RETURN (SELECT count(*) FROM pg_class WHERE oid = 'bb'::regclass); END $$;
CREATE FUNCTION own(n int) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE total bigint;
BEGIN
  CREATE TEMP TABLE mine AS SELECT generate_series(1, n) AS i;
  BEGIN
    CREATE INDEX ON mine (i);
    INSERT INTO mine VALUES (1 / 0);
  EXCEPTION WHEN division_by_zero THEN NULL;
  END;
  SELECT sum(i) + counted() INTO total FROM mine;
  DROP TABLE mine;
  RETURN total;
END $$;
SELECT id, counted(), listed(), own(id) FROM kept WHERE id < 4 ORDER BY id;
BEGIN;
DECLARE c CURSOR FOR SELECT id FROM bb ORDER BY id;
DECLARE h CURSOR WITH HOLD FOR SELECT count(*) FROM bb;
FETCH 2 FROM c;
DELETE FROM bb WHERE id > 2;
FETCH 2 FROM c;
COMMIT;
FETCH h;
CLOSE h;
PREPARE sizes AS SELECT count(*) FROM bb;
EXECUTE sizes;
DROP TABLE bb;
EXECUTE sizes;
CREATE TEMP TABLE bb (other text);
EXECUTE sizes;
COPY bb FROM stdin;
one
two
\.
COPY bb TO stdout;

-- The other isolation levels
BEGIN ISOLATION LEVEL REPEATABLE READ;
SELECT count(*) FROM kept;
CREATE TEMP TABLE rr AS SELECT * FROM kept;
INSERT INTO bb SELECT name FROM rr WHERE id = 2;
COMMIT;
BEGIN ISOLATION LEVEL SERIALIZABLE;
SELECT count(*) FROM rr JOIN kept USING (id);
UPDATE rr SET name = 'new' WHERE id = 3;
UPDATE kept SET name = rr.name FROM rr WHERE rr.id = kept.id AND rr.id = 3;
DROP TABLE rr;
COMMIT;
BEGIN READ ONLY;
DELETE FROM bb WHERE other = 'one';
COMMIT;
SELECT name FROM kept WHERE id = 3 UNION ALL (SELECT other FROM bb ORDER BY 1);

-- A statement that ties one to the database has all replicated, with their rows and sequences. A rollback undoes that.
BEGIN;
INSERT INTO a (u) VALUES ('before');
CREATE TEMP VIEW joined AS SELECT u, name, kept FROM a JOIN kept USING (id);
INSERT INTO a (u) VALUES ('after');
SELECT u, name FROM joined ORDER BY 1;
ROLLBACK;
SELECT id, u FROM a;
CREATE FUNCTION pg_temp.twice(n int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN 2 * n; END $$;
SELECT pg_temp.twice(count(*)::int) FROM docs;
CREATE TYPE mood AS (word text);
CREATE TEMP TABLE moods (m mood);
BEGIN;
INSERT INTO bb VALUES ('three');
DECLARE c CURSOR FOR SELECT * FROM bb WHERE other = 'three' FOR UPDATE;
FETCH c;
INSERT INTO scratch VALUES (1);
CREATE TEMP TABLE gone (n int) ON COMMIT DROP;
SELECT count(*) FROM pg_class WHERE relnamespace = pg_my_temp_schema();
ALTER TABLE a ADD COLUMN m mood DEFAULT '(fine)';
UPDATE bb SET other = 'changed' WHERE CURRENT OF c;
CREATE TEMP TABLE later (n int);
INSERT INTO later VALUES (1);
COMMIT;
SELECT (SELECT count(*) FROM scratch), to_regclass('gone'), (SELECT n FROM later), (SELECT count(*) FROM docs WHERE tags @> '{t7}');
SELECT * FROM bb ORDER BY 1;
INSERT INTO docs (tags) VALUES ('{}') RETURNING id;
DROP TYPE mood;
CREATE TABLE copied AS SELECT * FROM later;
DROP TABLE later, copied, bb;
CREATE TEMP TABLE last (n int);
DISCARD TEMP;
SELECT count(*) FROM pg_class WHERE relnamespace = pg_my_temp_schema();
SET client_min_messages = warning;
DROP SCHEMA local_tables CASCADE;
