-- Cursors WITH HOLD, cursors at SERIALIZABLE and many cursors at once compute no row before it is asked for.
CREATE SCHEMA tr_lazy_cursors;
SET search_path TO tr_lazy_cursors;
CREATE SEQUENCE s;
CREATE TABLE t AS SELECT generate_series(1, 20) AS id, 0 AS v;
CREATE TABLE calls (n int);
CREATE FUNCTION logged(n int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN INSERT INTO calls VALUES (n); RETURN n; END $$;
-- COMMIT computes the rest of a cursor WITH HOLD, and ROLLBACK does not.
BEGIN;
DECLARE held NO SCROLL CURSOR WITH HOLD FOR SELECT nextval('s') FROM t;
FETCH 2 held;
SELECT nextval('s');
COMMIT;
FETCH 2 held;
SELECT currval('s');
CLOSE held;
BEGIN;
DECLARE held NO SCROLL CURSOR WITH HOLD FOR SELECT nextval('s') FROM t;
FETCH 1 held;
ROLLBACK;
SELECT currval('s');
-- What its functions write at COMMIT is a part of the transaction, with their deferred triggers.
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN UPDATE t SET v = v + 1 WHERE id = 1; RETURN NULL; END $$;
CREATE CONSTRAINT TRIGGER noted AFTER INSERT ON calls INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION note();
BEGIN;
DECLARE held NO SCROLL CURSOR WITH HOLD FOR SELECT logged(id), v FROM t WHERE id <= 5;
FETCH 1 held;
SELECT count(*) FROM calls;
UPDATE t SET v = 100;
COMMIT;
SELECT (SELECT count(*) FROM calls), v FROM t WHERE id = 1;
FETCH ALL held;
CLOSE held;
DROP TRIGGER noted ON calls;
TRUNCATE calls, t;
INSERT INTO t SELECT generate_series(1, 20), 0;
-- An error in a later row is that of COMMIT.
BEGIN;
INSERT INTO calls VALUES (0);
DECLARE held NO SCROLL CURSOR WITH HOLD FOR SELECT 10 / (3 - id) FROM t;
FETCH 1 held;
COMMIT;
SELECT count(*) FROM calls;
FETCH 1 held;
-- A cursor whose FETCH has failed cannot run again, and does not keep the transaction from committing.
BEGIN;
INSERT INTO calls VALUES (0);
DECLARE held NO SCROLL CURSOR WITH HOLD FOR SELECT 10 / (3 - id) FROM t;
SAVEPOINT a;
FETCH 5 held;
ROLLBACK TO a;
FETCH 1 held;
ROLLBACK TO a;
COMMIT;
SELECT count(*) FROM calls;
FETCH 1 held;
-- Outside of a block the cursor is complete when DECLARE has ended.
DECLARE held NO SCROLL CURSOR WITH HOLD FOR SELECT logged(id) FROM t WHERE id <= 3;
SELECT count(*) FROM calls;
FETCH ALL held;
CLOSE held;
TRUNCATE calls;
ALTER SEQUENCE s RESTART;
-- A query without tables calls its functions at the first FETCH.
CREATE FUNCTION logged_rows(n int) RETURNS SETOF int LANGUAGE plpgsql AS $$ BEGIN RETURN QUERY SELECT logged(g) FROM generate_series(1, n) g; END $$;
BEGIN;
DECLARE one CURSOR FOR SELECT logged(1);
DECLARE several CURSOR FOR SELECT * FROM logged_rows(2);
DECLARE never CURSOR FOR SELECT * FROM logged_rows(4);
DECLARE held NO SCROLL CURSOR WITH HOLD FOR SELECT * FROM logged_rows(8);
SELECT count(*) FROM calls;
FETCH one;
FETCH several;
SELECT count(*) FROM calls;
FETCH several;
COMMIT;
SELECT count(*) FROM calls;
FETCH held;
CLOSE held;
TRUNCATE calls;
-- Nor does it call a function that it does not come to.
SELECT * FROM logged_rows(1) LIMIT 0;
SELECT * FROM logged_rows(2) WHERE now() IS NULL;
SELECT logged_rows(4) WHERE false;
SELECT logged_rows(1) FROM generate_series(1, 3);
SELECT count(*) FROM calls;
TRUNCATE calls;
-- SERIALIZABLE
BEGIN ISOLATION LEVEL SERIALIZABLE;
DECLARE draws NO SCROLL CURSOR FOR SELECT nextval('s'), v FROM t;
DECLARE logs NO SCROLL CURSOR FOR SELECT logged(id), v FROM t;
DECLARE locks CURSOR FOR SELECT id, v FROM t FOR UPDATE;
FETCH 2 draws;
FETCH 2 logs;
FETCH 2 locks;
UPDATE t SET v = 1 WHERE CURRENT OF locks;
UPDATE t SET v = 2 WHERE id = 3;
FETCH 1 draws;
FETCH 1 logs;
FETCH 1 locks;
SELECT currval('s'), count(*) FROM calls;
DO $$
DECLARE r record;
BEGIN
  SELECT nextval('s') INTO r FROM t;
  RAISE NOTICE '%', currval('s');
  FOR r IN SELECT nextval('s') FROM t LOOP
    EXIT;
  END LOOP;
  RAISE NOTICE '%', currval('s');
END $$;
COMMIT;
SELECT id, v FROM t WHERE v > 0 ORDER BY id;
-- Twenty cursors
ALTER SEQUENCE s RESTART;
DO $$
DECLARE c refcursor; n bigint;
BEGIN
  FOR i IN 1..20 LOOP
    c := 'c' || i;
    OPEN c NO SCROLL FOR SELECT nextval('s') FROM t;
    FETCH c INTO n;
  END LOOP;
  RAISE NOTICE '%', n;
END $$;
-- A function with other settings leaves none of them to a cursor.
CREATE FUNCTION in_tokyo() RETURNS bigint LANGUAGE sql SET timezone = 'Asia/Tokyo' AS $$ UPDATE calls SET n = n; SELECT count(*) FROM calls $$;
BEGIN;
SET LOCAL timezone = 'UTC';
DECLARE hours CURSOR FOR SELECT extract(hour FROM to_timestamp(v * 0)) FROM t FOR UPDATE;
FETCH 1 hours;
DO $$ BEGIN PERFORM in_tokyo(); END $$;
FETCH 1 hours;
COMMIT;
SET client_min_messages TO warning;
DROP SCHEMA tr_lazy_cursors CASCADE;
