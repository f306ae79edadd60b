-- A cursor computes a row when it is fetched.
CREATE SCHEMA cursors_lazy;
SET search_path = cursors_lazy;
CREATE TABLE t (id int PRIMARY KEY);
INSERT INTO t SELECT generate_series(1, 6);
CREATE FUNCTION told(i int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE 'row %', i; RETURN i; END $$;
BEGIN;
DECLARE c NO SCROLL CURSOR FOR SELECT told(id) FROM t ORDER BY id;
FETCH 2 FROM c;
MOVE 1 IN c;
FETCH c;
COMMIT;
-- An error comes with its row.
BEGIN;
DECLARE c CURSOR FOR SELECT 12 / (4 - id) FROM t ORDER BY id;
FETCH 3 FROM c;
FETCH c;
ROLLBACK;
BEGIN;
INSERT INTO t VALUES (7);
DECLARE c CURSOR FOR SELECT 12 / (4 - id) FROM t ORDER BY id;
DELETE FROM t;
FETCH 3 FROM c;
FETCH c;
ROLLBACK;
-- It sees nothing of later statements, nor does a STABLE function in it.
CREATE FUNCTION rows_of_t(i int) RETURNS bigint STABLE LANGUAGE plpgsql AS $$ BEGIN RETURN (SELECT count(*) FROM t); END $$;
BEGIN;
DECLARE c CURSOR FOR SELECT id, rows_of_t(id) FROM t ORDER BY id;
FETCH c;
DELETE FROM t WHERE id > 2;
FETCH ALL FROM c;
DECLARE d CURSOR FOR SELECT id, random() < 2 FROM t ORDER BY id;
FETCH d;
SAVEPOINT s;
INSERT INTO t VALUES (9);
DECLARE e CURSOR FOR SELECT id, random() < 2 FROM t ORDER BY id;
FETCH e;
ROLLBACK TO s;
FETCH ALL FROM d;
FETCH e;
ROLLBACK;
-- Each direction, from a cursor that has computed nothing ahead.
BEGIN;
DECLARE c SCROLL CURSOR FOR SELECT id FROM t WHERE random() < 2 ORDER BY id;
FETCH BACKWARD -2 FROM c;
FETCH 0 FROM c;
FETCH RELATIVE 2 FROM c;
FETCH FORWARD -2 FROM c;
FETCH ABSOLUTE -2 FROM c;
MOVE BACKWARD ALL IN c;
FETCH PRIOR FROM c;
FETCH 6 FROM c;
FETCH 0 FROM c;
FETCH NEXT FROM c;
FETCH NEXT FROM c;
FETCH BACKWARD ALL FROM c;
COMMIT;
-- A query cannot fetch from its own cursor.
CREATE FUNCTION again(i int) RETURNS int LANGUAGE plpgsql AS $$ DECLARE c refcursor = 'c'; BEGIN FETCH c INTO i; RETURN i; END $$;
\set VERBOSITY terse
BEGIN;
DECLARE c CURSOR FOR SELECT again(id) FROM t;
FETCH c;
ROLLBACK;
DO $$
DECLARE c SCROLL CURSOR FOR SELECT id FROM t ORDER BY id; n int;
BEGIN
	OPEN c;
	MOVE FORWARD 9 IN c;
	GET DIAGNOSTICS n = ROW_COUNT;
	RAISE NOTICE '% %', n, found;
END $$;
SET client_min_messages = warning;
DROP SCHEMA cursors_lazy CASCADE;
