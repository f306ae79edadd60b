-- A FOR loop fetches the rows of its query as it goes.
CREATE SCHEMA tr_plpgsql_loops;
SET search_path TO tr_plpgsql_loops;
\set SHOW_CONTEXT never
CREATE TABLE t (id int PRIMARY KEY, v int);
INSERT INTO t SELECT g, 0 FROM generate_series(1, 100) g;
CREATE TABLE log (id int);
CREATE FUNCTION turns(query text, last int) RETURNS text LANGUAGE plpgsql AS $$ DECLARE r record; n int := 0; BEGIN FOR r IN EXECUTE query LOOP n := n + 1; EXIT WHEN abs(n) = last; END LOOP; RETURN n || ' ' || found; EXCEPTION WHEN division_by_zero THEN RETURN 'failed after ' || n; END $$;
CREATE FUNCTION inverse(n int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN 1 / n; END $$;

-- A row that is not fetched cannot fail, and one that fails takes those of its fetch with it.
SELECT bad, last, turns(format('SELECT 1 / (id - %s) FROM t ORDER BY id', bad), last) FROM (VALUES (10, 1), (11, 10), (11, 11), (60, 11), (61, 60), (61, 61), (0, 0)) x(bad, last);
SELECT turns('SELECT inverse(id - 11) FROM t ORDER BY id', 10), turns('SELECT 1 FROM t WHERE false', 1);
-- The body does not see its own writes, and an error waits for its fetch also in a transaction that has written.
BEGIN;
UPDATE t SET v = 1;
DO $$ DECLARE r record; s int := 0; BEGIN FOR r IN SELECT * FROM t ORDER BY id LOOP s := s + r.v; UPDATE t SET v = 5 WHERE id = r.id + 20; INSERT INTO t VALUES (r.id + 100, 7); END LOOP; RAISE NOTICE '%', s; END $$;
DO $$ DECLARE r record; BEGIN FOR r IN SELECT id, 1 / (id - 11) FROM t ORDER BY id LOOP INSERT INTO log VALUES (r.id); EXIT WHEN r.id = 10; END LOOP; END $$;
SELECT count(*) FROM log;
ROLLBACK;
-- A handler in the body does not catch the error of the query.
DO $$ DECLARE r record; BEGIN FOR r IN SELECT inverse(id - 20) FROM t ORDER BY id LOOP BEGIN NULL; EXCEPTION WHEN OTHERS THEN RAISE NOTICE 'caught'; END; END LOOP; END $$;
-- A body may take back what it has done to the table that the query reads or locks.
CREATE PROCEDURE odd(query text) LANGUAGE plpgsql AS $$ DECLARE r record; BEGIN FOR r IN EXECUTE query LOOP BEGIN UPDATE t SET v = v + 1 WHERE id = r.id; PERFORM 1 / (r.id % 2); EXCEPTION WHEN division_by_zero THEN NULL; END; END LOOP; END $$;
CALL odd('SELECT id FROM t');
CALL odd('SELECT id FROM t FOR UPDATE');
BEGIN;
CREATE TABLE other (id int);
CALL odd('SELECT id FROM t FOR UPDATE');
CALL odd('SELECT id FROM t');
COMMIT;
BEGIN ISOLATION LEVEL REPEATABLE READ;
CALL odd('SELECT id FROM t');
CALL odd('SELECT id FROM t FOR UPDATE');
COMMIT;
BEGIN ISOLATION LEVEL SERIALIZABLE;
CALL odd('SELECT id FROM t');
CALL odd('SELECT id FROM t FOR UPDATE');
COMMIT;
SELECT v, count(*) FROM t GROUP BY v ORDER BY v;
BEGIN;
CREATE TABLE third (id int);
UPDATE t SET v = 0;
DO $$ DECLARE r record; n int := 0; BEGIN FOR r IN SELECT id FROM t FOR UPDATE LOOP BEGIN CREATE TABLE gone (id int); PERFORM 1 / 0; EXCEPTION WHEN division_by_zero THEN n := n + 1; END; END LOOP; RAISE NOTICE '%', n; END $$;
ROLLBACK;

-- Loops go on after COMMIT and ROLLBACK, also those of a caller and those over a declared cursor.
CREATE PROCEDURE finish(id int) LANGUAGE plpgsql AS $$ BEGIN INSERT INTO log VALUES (id); IF id % 2 = 0 THEN COMMIT; ELSE ROLLBACK; END IF; END $$;
DO $$ DECLARE r record; q record; BEGIN FOR r IN SELECT id FROM t WHERE id < 4 LOOP FOR q IN SELECT id FROM t WHERE id < 5 FOR UPDATE LOOP CALL finish(r.id * 10 + q.id); END LOOP; END LOOP; END $$;
DO $$ DECLARE c CURSOR FOR SELECT id FROM t WHERE id < 5 FOR UPDATE; BEGIN FOR r IN c LOOP CALL finish(r.id); END LOOP; END $$;
SELECT array_agg(id ORDER BY id) FROM log;
-- COMMIT computes the rest, and fails with it.
DO $$ DECLARE r record; BEGIN FOR r IN SELECT 1 / (id - 50) FROM t ORDER BY id LOOP INSERT INTO log VALUES (0); COMMIT; EXIT; END LOOP; END $$;
SELECT count(*) FROM log WHERE id = 0;
-- The cursor of a loop cannot be closed in it, and is gone after an error.
DO $$ DECLARE c CURSOR FOR SELECT id FROM t; BEGIN FOR r IN c LOOP CLOSE c; END LOOP; END $$;
DO $$ DECLARE c CURSOR FOR SELECT id FROM t; BEGIN FOR r IN c LOOP COMMIT; RAISE 'stop'; END LOOP; END $$;
SELECT count(*) FROM pg_cursors;

-- Loops nest deeply.
CREATE FUNCTION deep(n int) RETURNS int LANGUAGE plpgsql AS $$ DECLARE r record; BEGIN FOR r IN SELECT id FROM t ORDER BY id LOOP IF n = 0 THEN RETURN 0; END IF; RETURN r.id + deep(n - 1); END LOOP; END $$;
SELECT deep(100);
-- A loop in a stable function sees the state of the query that calls it.
CREATE FUNCTION total() RETURNS int STABLE LANGUAGE plpgsql AS $$ DECLARE r record; n int := 0; BEGIN FOR r IN SELECT id FROM t LOOP n := n + (SELECT count(*) FROM t WHERE id = r.id); END LOOP; RETURN n; END $$;
CREATE FUNCTION remove(k int) RETURNS int LANGUAGE sql AS $$ DELETE FROM t WHERE id = k RETURNING id $$;
SELECT remove(id), total() FROM t WHERE id < 3 ORDER BY id;
-- EXECUTE … INTO counts all rows.
DO $$ DECLARE j int; n int; BEGIN EXECUTE 'SELECT id FROM t ORDER BY id' INTO j; GET DIAGNOSTICS n = ROW_COUNT; RAISE NOTICE '% of %', j, n; END $$;
SET client_min_messages TO warning;
DROP SCHEMA tr_plpgsql_loops CASCADE;
