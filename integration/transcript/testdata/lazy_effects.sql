-- A cursor, a loop and SELECT INTO have the effects only of the rows that they are asked for.
CREATE SCHEMA tr_lazy_effects;
SET search_path TO tr_lazy_effects;
CREATE SEQUENCE s;
CREATE TABLE t (id int PRIMARY KEY, v int);
INSERT INTO t SELECT i, 0 FROM generate_series(1, 100) i;
CREATE TABLE calls (id int);
CREATE FUNCTION noted(id int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN INSERT INTO calls VALUES (id); RETURN id; END $$;
BEGIN;
DECLARE draws CURSOR FOR SELECT nextval('s'), v FROM t;
FETCH 2 draws;
SELECT currval('s');
UPDATE t SET v = 1;
SELECT nextval('s');
SAVEPOINT p;
FETCH 1 draws;
ROLLBACK TO p;
FETCH 1 draws;
COMMIT;
SELECT currval('s');
-- Each row sees what the statements between two fetches have done.
BEGIN;
DECLARE notes CURSOR FOR SELECT noted(id), v FROM t;
FETCH 2 notes;
SELECT count(*) FROM calls;
UPDATE t SET v = 2;
SAVEPOINT p;
FETCH 1 notes;
ROLLBACK TO p;
FETCH 1 notes;
SELECT * FROM calls;
COMMIT;
-- The same after DDL, with a sequence of the transaction's own.
BEGIN;
CREATE SEQUENCE own;
CREATE TABLE fresh AS SELECT generate_series(1, 50) AS id;
DECLARE owns CURSOR FOR SELECT nextval('own'), noted(id), clock_timestamp() > now() FROM fresh;
DECLARE locks CURSOR FOR SELECT id FROM fresh FOR UPDATE;
FETCH 2 owns;
FETCH 1 locks;
SAVEPOINT p;
INSERT INTO calls VALUES (0);
ROLLBACK TO p;
FETCH 1 owns;
FETCH 1 locks;
CREATE TABLE later (a int);
DELETE FROM fresh;
FETCH 1 owns;
COMMIT;
SELECT nextval('own');
BEGIN;
DECLARE takes CURSOR FOR SELECT pg_try_advisory_xact_lock(id) FROM t;
FETCH 3 takes;
SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid();
FETCH 1 takes;
ROLLBACK;
BEGIN;
DECLARE fails CURSOR FOR SELECT nextval('s') / (3 - id) > 0 FROM t;
FETCH 2 fails;
FETCH 1 fails;
ROLLBACK;
TRUNCATE calls;
ALTER SEQUENCE s RESTART;
CREATE FUNCTION first_rows() RETURNS text LANGUAGE plpgsql AS $$
DECLARE n bigint; r record; seen text;
BEGIN
  SELECT nextval('s') INTO n FROM t;
  seen := currval('s');
  FOR r IN SELECT nextval('s') FROM t LOOP
    UPDATE t SET v = 3;
    EXIT;
  END LOOP;
  seen := seen || ' ' || currval('s');
  FOR r IN SELECT noted(id) AS id FROM t LOOP
    BEGIN
      DELETE FROM t WHERE id = r.id + 50;
      PERFORM 1 / 0;
    EXCEPTION WHEN division_by_zero THEN
    END;
    EXIT WHEN r.id = 12;
  END LOOP;
  RETURN seen || ' ' || (SELECT count(*) FROM calls);
END $$;
SELECT first_rows();
-- A loop that commits computes the rest of its rows first.
DO $$
DECLARE r record;
BEGIN
  FOR r IN SELECT nextval('s') FROM t WHERE id <= 3 LOOP
    RAISE NOTICE '% %', r.nextval, currval('s');
    COMMIT;
  END LOOP;
END $$;
-- A STABLE function keeps the snapshot of its cursor, also where the transaction has only one.
CREATE FUNCTION value_of(n int) RETURNS int STABLE LANGUAGE plpgsql AS $$ BEGIN RETURN (SELECT v FROM t WHERE id = n); END $$;
CREATE FUNCTION anything() RETURNS bool LANGUAGE plpgsql AS $$ BEGIN RETURN true; END $$;
BEGIN ISOLATION LEVEL REPEATABLE READ;
DECLARE stays CURSOR FOR SELECT value_of(id), anything() FROM t ORDER BY id;
FETCH 1 stays;
UPDATE t SET v = 77;
FETCH 2 stays;
ROLLBACK;
SET client_min_messages TO warning;
DROP SCHEMA tr_lazy_effects CASCADE;
