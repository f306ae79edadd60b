-- How many rows a query with FOR UPDATE reads. The schedule of the same name shows which it locks.
CREATE SCHEMA tr_lazy_locks;
SET search_path TO tr_lazy_locks;
-- The rows lie in the order of their keys, and changes are rolled back, so that every way of reading finds them in the same order.
CREATE TABLE job (id int PRIMARY KEY, rank int, note text);
INSERT INTO job VALUES (1, 2), (2, 1), (3, 1), (4, 3), (5, 3);
CREATE FUNCTION say(what text, v int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE '% %', what, v; RETURN v; END $$;

-- LIMIT ends the reading, and the rows that OFFSET passes over are computed like the others.
SELECT say('select', id) FROM job WHERE say('where', id) <> 2 LIMIT 2 FOR UPDATE;
SELECT say('select', id) FROM job ORDER BY id OFFSET 2 LIMIT 1 FOR NO KEY UPDATE SKIP LOCKED;
SELECT say('never', id) FROM job LIMIT 0 FOR SHARE;
-- A sort needs WHERE for all rows, but the select list only for those that are wanted.
SELECT say('select', id) FROM job WHERE say('where', id) > 0 ORDER BY rank, id LIMIT 2 FOR UPDATE;
-- WITH TIES reads one row beyond the ties, and does not go with SKIP LOCKED.
SELECT count(*) FROM (SELECT say('rank', rank) FROM job ORDER BY rank FETCH FIRST 1 ROW WITH TIES FOR UPDATE) x;
SELECT id FROM job ORDER BY rank FETCH FIRST 1 ROW WITH TIES FOR UPDATE SKIP LOCKED;
-- A row that is not wanted cannot make the query fail.
SELECT id FROM job WHERE 1 / (3 - id) >= 0 LIMIT 2 FOR KEY SHARE;

-- A cursor reads nothing when it is declared, and then the rows that FETCH and MOVE ask for.
BEGIN;
DECLARE c CURSOR FOR SELECT say('select', id) FROM job WHERE say('where', id) <> 2 FOR UPDATE;
FETCH c;
MOVE c;
SELECT count(*) FROM job;
FETCH c;
COMMIT;
-- Two cursors go on each by itself, and ROLLBACK TO takes neither back.
BEGIN;
DECLARE up CURSOR FOR SELECT say('up', id) FROM job ORDER BY id FOR UPDATE;
DECLARE down CURSOR FOR SELECT say('down', id) FROM job ORDER BY id DESC FOR SHARE;
FETCH up;
SAVEPOINT s;
FETCH 2 FROM down;
ROLLBACK TO s;
FETCH down;
FETCH up;
-- Such a cursor cannot go back, scroll or outlive its transaction.
FETCH PRIOR FROM up;
ROLLBACK;
DECLARE c SCROLL CURSOR FOR SELECT id FROM job FOR UPDATE;
DECLARE c CURSOR WITH HOLD FOR SELECT id FROM job FOR UPDATE;
-- An error comes with the FETCH that reaches its row.
BEGIN;
DECLARE c CURSOR FOR SELECT 6 / (3 - id) AS quotient FROM job FOR UPDATE;
FETCH 2 FROM c;
FETCH c;
ROLLBACK;
-- A cursor passes over the rows that its own transaction has changed or deleted since DECLARE, and finds no new ones.
BEGIN;
DECLARE c CURSOR FOR SELECT * FROM job ORDER BY id FOR UPDATE;
FETCH c;
UPDATE job SET note = 'changed' WHERE id = 2;
DELETE FROM job WHERE id = 4;
INSERT INTO job VALUES (6, 0);
FETCH ALL FROM c;
ROLLBACK;
-- A query passes over a row that its own function has changed before the row is locked.
CREATE FUNCTION touch(k int) RETURNS int LANGUAGE sql AS $$ UPDATE job SET note = 'touched' WHERE id = k RETURNING id $$;
BEGIN;
SELECT id, touch(id + 1) FROM job WHERE id NOT IN (2, 5) ORDER BY id FOR UPDATE;
ROLLBACK;

-- SELECT INTO reads one row, two with STRICT, and PERFORM reads all.
DO $$ DECLARE j int; BEGIN SELECT say('into', id) INTO j FROM job ORDER BY id FOR UPDATE SKIP LOCKED; RAISE NOTICE 'got %', j; END $$;
DO $$ DECLARE j int; BEGIN SELECT say('strict', id) INTO STRICT j FROM job ORDER BY id FOR UPDATE; EXCEPTION WHEN too_many_rows THEN RAISE NOTICE 'too many'; END $$;
DO $$ BEGIN PERFORM say('perform', id) FROM job ORDER BY id FOR UPDATE; END $$;
-- EXECUTE … INTO reads all rows.
DO $$ DECLARE j int; BEGIN EXECUTE 'SELECT say(''execute'', id) FROM job ORDER BY id FOR UPDATE' INTO j; RAISE NOTICE 'got %', j; END $$;
-- A function in SQL that returns one value reads one row.
CREATE FUNCTION first_job() RETURNS int LANGUAGE sql AS $$ SELECT say('function', id) FROM job ORDER BY id FOR UPDATE $$;
SELECT first_job();
-- A FOR loop in a function reads 10 rows ahead, and then 50 at a time.
CREATE TABLE many (id int PRIMARY KEY);
INSERT INTO many SELECT generate_series(1, 100);
CREATE SEQUENCE s;
CREATE FUNCTION tick() RETURNS bigint LANGUAGE plpgsql AS $$ BEGIN RETURN nextval('s'); END $$;
CREATE FUNCTION rows_read(last int) RETURNS bigint LANGUAGE plpgsql AS $$ DECLARE r record; BEGIN PERFORM setval('s', 1, false); FOR r IN SELECT id, tick() FROM many ORDER BY id FOR UPDATE LOOP EXIT WHEN r.id = last; END LOOP; RETURN currval('s'); END $$;
SELECT last, rows_read(last) FROM unnest('{1,10,11,61}'::int[]) last;
-- It reads row by row where it could commit, and over a declared cursor.
DO $$ DECLARE r record; BEGIN FOR r IN SELECT say('loop', id) id FROM job ORDER BY job.id FOR UPDATE LOOP RAISE NOTICE 'body %', r.id; EXIT WHEN r.id = 2; END LOOP; END $$;
CREATE FUNCTION by_cursor() RETURNS int LANGUAGE plpgsql AS $$ DECLARE c CURSOR FOR SELECT say('cursor', id) id FROM job ORDER BY job.id FOR UPDATE; BEGIN FOR r IN c LOOP RAISE NOTICE 'body %', r.id; IF r.id = 2 THEN RETURN r.id; END IF; END LOOP; END $$;
SELECT by_cursor();

-- A query of WITH is read as far as its readers want, once for all of them, and not at all if there is none.
WITH w AS (SELECT say('with', id) id FROM job FOR UPDATE) SELECT say('main', id) FROM w LIMIT 2;
WITH w AS (SELECT say('with', id) id FROM job FOR UPDATE) SELECT (SELECT id FROM w LIMIT 1) AS first, (SELECT id FROM w OFFSET 1 LIMIT 1) AS second;
WITH w AS (SELECT say('never', id) FROM job FOR UPDATE) SELECT 1 AS one;
-- A condition of the reader does not move into it.
WITH w AS (SELECT id FROM job WHERE say('with', id) > 0 FOR UPDATE) SELECT id FROM w WHERE id + 0 = 3 LIMIT 1;
-- A sub-query is read as far as FROM, EXISTS or a single value needs it.
SELECT * FROM (SELECT say('from', id) FROM job ORDER BY id FOR UPDATE) x LIMIT 2;
SELECT EXISTS (SELECT FROM job WHERE say('exists', id) = 2 FOR UPDATE);
SELECT (SELECT say('value', id) FROM job FOR UPDATE);
SELECT CASE WHEN g > 1 THEN (SELECT say('never', id) FROM job LIMIT 1 FOR UPDATE) END FROM generate_series(1, 1) g;
-- A LATERAL sub-query begins anew for each row.
SELECT * FROM generate_series(1, 2) g, LATERAL (SELECT say('lateral', id) FROM job WHERE rank = g ORDER BY id LIMIT 1 FOR UPDATE) l;
-- A write reads its locking sub-query once, and no further than it must.
BEGIN;
UPDATE job SET note = 'taken' WHERE id = (SELECT say('picked', id) FROM job WHERE note IS NULL ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING *;
WITH w AS (SELECT say('with', id) id FROM job WHERE note IS NULL ORDER BY job.id FOR UPDATE SKIP LOCKED) DELETE FROM job WHERE id = ANY (ARRAY(SELECT id FROM w LIMIT 2)) RETURNING id;
INSERT INTO many SELECT say('insert', id + 100) FROM job ORDER BY id LIMIT 2 FOR SHARE RETURNING id;
ROLLBACK;
-- A view is read lazily whether the clause is in it or on it.
CREATE VIEW locking AS SELECT id FROM job WHERE say('locking', id) > 1 FOR UPDATE;
CREATE VIEW plain AS SELECT id FROM job WHERE say('plain', id) > 1;
SELECT * FROM locking LIMIT 1;
SELECT * FROM plain LIMIT 1 FOR UPDATE;
-- Partitions are read one after the other, as far as LIMIT wants.
CREATE TABLE part (id int PRIMARY KEY, note text) PARTITION BY RANGE (id);
CREATE TABLE low PARTITION OF part FOR VALUES FROM (1) TO (3);
CREATE TABLE high PARTITION OF part FOR VALUES FROM (3) TO (9);
INSERT INTO part SELECT generate_series(1, 5);
SELECT tableoid::regclass, id FROM part WHERE say('where', id) > 1 LIMIT 2 FOR UPDATE;
SELECT say('select', id) FROM part ORDER BY id DESC LIMIT 2 FOR UPDATE;
-- An outer join locks its preserved side lazily.
SELECT say('select', job.id), low.id FROM job LEFT JOIN low USING (id) ORDER BY job.id LIMIT 3 FOR UPDATE OF job;

-- WHERE CURRENT OF changes the row of the last FETCH, in its newest version, and reads no other.
BEGIN;
DECLARE c CURSOR FOR SELECT say('fetch', id) FROM job ORDER BY rank, id FOR UPDATE;
FETCH c;
UPDATE job SET rank = 9 WHERE CURRENT OF c RETURNING *;
UPDATE job SET note = 'again' WHERE CURRENT OF c RETURNING *;
MOVE c;
DELETE FROM job WHERE CURRENT OF c RETURNING *;
UPDATE job SET note = 'gone' WHERE CURRENT OF c RETURNING *;
-- The cursor does not meet the changed row again, and has no current row at its end.
FETCH ALL FROM c;
DELETE FROM job WHERE CURRENT OF c;
ROLLBACK;
-- It finds its row in a partition, and in a join only for a table that the cursor locks.
BEGIN;
DECLARE c CURSOR FOR SELECT say('fetch', part.id) FROM part JOIN job USING (id) ORDER BY part.id FOR UPDATE OF part;
FETCH c;
UPDATE part SET id = 8 WHERE CURRENT OF c RETURNING tableoid::regclass, *;
FETCH 2 FROM c;
DELETE FROM low WHERE CURRENT OF c RETURNING *;
DELETE FROM part WHERE CURRENT OF c RETURNING *;
DELETE FROM job WHERE CURRENT OF c;
ROLLBACK;
SET client_min_messages TO warning;
DROP SCHEMA tr_lazy_locks CASCADE;
