-- How often and in which order a write calls its functions, and what they see of its rows.
CREATE SCHEMA tr_write_effects;
SET search_path TO tr_write_effects;
CREATE TABLE t (id int PRIMARY KEY, a int, b int);
CREATE SEQUENCE s;
-- After fresh() the rows lie in the order of their keys, so that every way of reading finds them in the same order.
CREATE PROCEDURE fresh() LANGUAGE sql AS $$ TRUNCATE t; INSERT INTO t VALUES (1, 10, 0), (2, 20, 0), (3, 30, 0); SELECT setval('s', 1, false) $$;
CREATE FUNCTION say(what text, v int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE '% %', what, v; RETURN v; END $$;
CALL fresh();

-- A volatile function of one SELECT runs for each row that is written.
CREATE FUNCTION token() RETURNS text LANGUAGE sql AS $$ SELECT string_agg(chr(97 + (random() * 25)::int), '') FROM generate_series(1, 20) $$;
CREATE TABLE config AS SELECT 'no. ' AS prefix;
CREATE FUNCTION number() RETURNS text LANGUAGE sql AS $$ SELECT prefix || nextval('s') FROM config $$;
CREATE TABLE account (id int PRIMARY KEY, token text UNIQUE, number text);
INSERT INTO account SELECT id, token(), number() FROM t RETURNING id, number;
UPDATE account SET token = token(), number = number() RETURNING id, number;
INSERT INTO account SELECT id + 1 FROM t ON CONFLICT (id) DO UPDATE SET token = token(), number = number() RETURNING id, number;
MERGE INTO account USING generate_series(3, 6) g ON id = g WHEN MATCHED THEN UPDATE SET token = token() WHEN NOT MATCHED THEN INSERT VALUES (g, token());
SELECT count(*), count(DISTINCT token) FROM account;
-- So it does for a new column, a change of type, a new table and COPY.
ALTER TABLE account ADD COLUMN secret text DEFAULT token(), ADD COLUMN serial_no text DEFAULT number();
ALTER TABLE account ALTER token TYPE varchar(30) USING token();
CREATE TABLE copied AS SELECT id, token(), number() FROM t;
SELECT count(DISTINCT token) tokens, count(DISTINCT secret) secrets, count(DISTINCT serial_no) numbers, (SELECT count(DISTINCT token) FROM copied) copied FROM account;
COPY (SELECT id, number() FROM t ORDER BY id) TO STDOUT;
COPY (UPDATE copied SET number = number() RETURNING id, number) TO STDOUT;
-- CREATE TABLE AS calls nothing WITH NO DATA, or if the table is there.
CREATE TABLE no_data AS SELECT say('never', id) FROM t WITH NO DATA;
CREATE TABLE IF NOT EXISTS no_data AS SELECT say('never', id) FROM t;

-- A function in FROM runs once for each row of the table that gives its arguments.
CREATE TABLE job (id serial, batch int);
CREATE TABLE sent (id int, i int, job int);
CREATE FUNCTION send(n int) RETURNS int LANGUAGE sql AS $$ INSERT INTO job (batch) VALUES (n) RETURNING id $$;
INSERT INTO sent SELECT t.id, i, m FROM t, send(t.a) m, generate_series(1, t.a / 10) i;
SELECT * FROM sent ORDER BY id, i;
CREATE TABLE batch AS SELECT generate_series(1, 3) id, 3 n;
INSERT INTO sent SELECT b.id, i, m FROM batch b, generate_series(1, b.n) i, send(b.n) m;
SELECT count(*) FROM job WHERE batch = 3;
-- One without such arguments runs once.
UPDATE sent SET job = m FROM say('from', 7) m;

-- A key of GROUP BY or DISTINCT is computed once for each row.
CALL fresh();
INSERT INTO sent (id, i) SELECT nextval('s'), count(*) FROM t GROUP BY 1 ORDER BY 1 RETURNING id, i;
INSERT INTO sent (id) SELECT DISTINCT nextval('s') FROM t ORDER BY 1 RETURNING id;
CREATE TABLE grouped AS SELECT nextval('s'), count(*) FROM t GROUP BY 1 ORDER BY 1;
SELECT min(nextval), max(nextval), currval('s') FROM grouped;
-- A volatile select list is computed after the sort, and only as far as LIMIT wants it.
INSERT INTO sent (id) SELECT say('select', id) FROM t ORDER BY -a LIMIT 2 RETURNING say('returning', id);

-- A row passes WHERE, SET and RETURNING before the next is read, and SET goes in the order of the table's columns.
UPDATE t SET b = say('set b', id), a = say('set a', id) WHERE say('where', id) <> 2 RETURNING say('returning', id);
CALL fresh();
DELETE FROM t WHERE say('where', id) <> 2 RETURNING say('returning', id);
-- A volatile condition runs for each row even if it names no column.
CALL fresh();
UPDATE t SET b = 1 WHERE nextval('s') = 2 RETURNING id, currval('s');
-- A sub-query that reads nothing of the row runs once, when it is first needed.
CALL fresh();
UPDATE t SET a = say('row', id), b = CASE WHEN id > 1 THEN (SELECT say('once', 5)) END RETURNING *;
UPDATE t SET b = (SELECT say('never', 1)) WHERE a < 0 RETURNING (SELECT say('never', 2));
-- A sub-query that assigns several columns runs once for each row.
CALL fresh();
UPDATE t SET (b, a) = (SELECT say('first', id), say('second', -id)) WHERE id < 3 RETURNING *;
-- Nothing runs for the rows after the one that fails, and what was drawn stays drawn.
CALL fresh();
UPDATE t SET a = nextval('s'), b = 1 / (2 - id);
SELECT currval('s');

-- One row of VALUES is computed with its defaults in the order of the table's columns.
CREATE TABLE d (id int PRIMARY KEY, x int DEFAULT say('default x', 1), y int, z int DEFAULT say('default z', 2) CHECK (say('check', id) > 0));
INSERT INTO d (y, id) VALUES (say('y', 1), say('id', 1));
-- Of several rows each is computed as it is written, and then come the defaults of the columns that are not named.
INSERT INTO d (y, x, id) VALUES (say('y', 2), DEFAULT, say('id', 2)), (say('y', 3), 0, say('id', 3)) RETURNING say('returning', id);
-- A default is computed for each row of INSERT … SELECT, UPDATE and COPY.
INSERT INTO d (id, x) SELECT say('id', g), 0 FROM generate_series(4, 5) g;
UPDATE d SET x = DEFAULT WHERE id < 3;
COPY d (id, z) FROM STDIN;
6	0
7	0
\.
-- A row that conflicts has computed its defaults and checks, and only one that is written reaches RETURNING.
INSERT INTO d (id, z) VALUES (1, 0), (8, 0) ON CONFLICT DO NOTHING RETURNING say('returning', id);
-- DO UPDATE computes WHERE and then SET only for rows that conflict, and EXCLUDED computes nothing again.
CALL fresh();
INSERT INTO t VALUES (1, say('value', 1)), (2, say('value', 2)), (4, say('value', 4)) ON CONFLICT (id) DO UPDATE SET b = say('set', excluded.a + excluded.a) WHERE say('where', excluded.a) = 2 RETURNING say('returning', id), a, b;

-- MERGE tries the conditions of a row's kind in their order, and computes only the action that it takes.
CALL fresh();
MERGE INTO t USING (VALUES (2)) v(k) ON id = k WHEN NOT MATCHED AND say('never', k) > 0 THEN DO NOTHING WHEN MATCHED AND say('first', id) = 1 THEN UPDATE SET a = say('never', id) WHEN MATCHED AND say('second', id) = 2 THEN UPDATE SET b = say('set b', id), a = say('set a', id) WHEN MATCHED AND say('never', id) > 0 THEN DELETE;
MERGE INTO t USING (VALUES (4)) v(k) ON id = k WHEN MATCHED AND say('never', k) > 0 THEN DELETE WHEN NOT MATCHED AND say('first', k) = 0 THEN DO NOTHING WHEN NOT MATCHED THEN INSERT (a, id) VALUES (say('a', k), say('id', k));
-- A volatile condition of WHEN runs once for each row that reaches it.
CALL fresh();
MERGE INTO t USING generate_series(1, 5) k ON id = k WHEN MATCHED AND nextval('s') < 0 THEN DELETE WHEN MATCHED AND nextval('s') > 0 THEN UPDATE SET b = 1 WHEN NOT MATCHED AND nextval('s') > 0 THEN INSERT VALUES (k, 0, 2);
SELECT currval('s'), string_agg(id || ':' || b, ' ' ORDER BY id) FROM t;
-- A volatile source is computed once, however often ON, WHEN and the actions name its columns.
CALL fresh();
MERGE INTO t USING (SELECT nextval('s')::int k FROM generate_series(1, 5)) v ON id = k WHEN MATCHED AND k = 1 THEN DELETE WHEN MATCHED THEN UPDATE SET a = k, b = k WHEN NOT MATCHED AND k < 5 THEN INSERT VALUES (k, k, -k);
SELECT *, currval('s') FROM t ORDER BY id;

-- VOLATILE functions see the rows that the statement has written so far, STABLE ones and sub-queries none of them.
CREATE FUNCTION volatile_sql() RETURNS int LANGUAGE sql AS $$ SELECT sum(a) FROM t $$;
CREATE FUNCTION volatile_pl() RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN (SELECT sum(a) FROM t); END $$;
CREATE FUNCTION stable_sql() RETURNS int LANGUAGE sql STABLE AS $$ SELECT sum(a) FROM t $$;
CREATE FUNCTION stable_pl() RETURNS int LANGUAGE plpgsql STABLE AS $$ BEGIN RETURN (SELECT sum(a) FROM t); END $$;
CALL fresh();
UPDATE t SET a = a + 1, b = volatile_sql() RETURNING id, b, volatile_sql(), volatile_pl(), stable_sql(), stable_pl(), (SELECT sum(a) FROM t u WHERE u.id <= t.id);
CALL fresh();
INSERT INTO t SELECT id + 3, 1, volatile_pl() FROM t RETURNING id, b, volatile_sql(), volatile_pl(), stable_sql(), stable_pl(), (SELECT count(*) FROM t);
CALL fresh();
DELETE FROM t WHERE volatile_sql() > 30 RETURNING id, volatile_sql(), volatile_pl(), stable_sql(), stable_pl(), (SELECT count(*) FROM t);
CALL fresh();
INSERT INTO t VALUES (4, 1, volatile_sql()), (1, 0, 0), (5, 1, volatile_pl()), (2, 0, 0) ON CONFLICT (id) DO UPDATE SET a = volatile_sql(), b = stable_pl() + (SELECT count(*) FROM t u WHERE u.id > t.id) RETURNING *;
CALL fresh();
MERGE INTO t USING generate_series(1, 3) k ON id = k WHEN MATCHED AND volatile_pl() < 62 THEN UPDATE SET a = a + 1, b = stable_sql();
SELECT sum(a), sum(b) FROM t;
-- A STABLE function sees what its caller sees, and a VOLATILE one the newest rows whoever calls it.
CREATE FUNCTION volatile_of_stable() RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN stable_pl(); END $$;
CREATE FUNCTION stable_of_volatile(int) RETURNS int LANGUAGE plpgsql STABLE AS $$ BEGIN RETURN volatile_pl(); END $$;
CALL fresh();
UPDATE t SET a = a + 1 RETURNING id, volatile_of_stable(), stable_of_volatile(id);

-- A statement does not see what its functions write, even in a sub-query that begins after them.
CREATE TABLE q AS SELECT generate_series(1, 6) id;
CREATE FUNCTION del(k int) RETURNS int LANGUAGE sql AS $$ DELETE FROM q WHERE id = k RETURNING id $$;
CREATE FUNCTION stable_count() RETURNS bigint LANGUAGE plpgsql STABLE AS $$ BEGIN RETURN (SELECT count(*) FROM q); END $$;
CREATE FUNCTION volatile_count() RETURNS bigint LANGUAGE sql AS $$ SELECT count(*) FROM q $$;
SELECT del(1), (SELECT count(*) FROM q), stable_count(), volatile_count();
INSERT INTO sent VALUES (del(2), (SELECT count(*) FROM q), volatile_count()) RETURNING *;
BEGIN;
INSERT INTO q VALUES (7);
UPDATE t SET a = del(id + 2), b = (SELECT count(*) FROM q WHERE q.id > t.id) RETURNING *, stable_count(), volatile_count();
COMMIT;
-- Rows that a function adds to the target are not updated.
CREATE FUNCTION spawn(k int) RETURNS int LANGUAGE sql AS $$ INSERT INTO t VALUES (k + 10, 0, 0) RETURNING id $$;
CALL fresh();
UPDATE t SET b = spawn(id) RETURNING *;
-- A function may change a row that the statement is done with, but not one that it has yet to write.
CREATE FUNCTION bump(k int) RETURNS int LANGUAGE sql AS $$ UPDATE t SET a = a + 1 WHERE id = k RETURNING a $$;
CALL fresh();
UPDATE t SET b = bump(id + 1);
UPDATE t SET b = bump(id);
DELETE FROM t WHERE bump(3) > 0;
MERGE INTO t USING (VALUES (1)) v(k) ON id = k WHEN MATCHED THEN UPDATE SET b = bump(k);
UPDATE t SET b = bump(id - 1) RETURNING *;
SELECT * FROM t ORDER BY id;

-- A function that catches an error undoes its own writes only, also after DDL in the same block.
BEGIN;
CREATE TABLE tried (k int PRIMARY KEY);
CREATE FUNCTION try(n int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN INSERT INTO tried VALUES (100 + nextval('s')); INSERT INTO tried VALUES (n); RETURN n; EXCEPTION WHEN unique_violation THEN RETURN -n; END $$;
SELECT g, try(g / 2 + 1) FROM generate_series(1, 3) g;
ALTER TABLE t ADD COLUMN c int;
INSERT INTO t (id, c) SELECT g, try(g / 2) FROM generate_series(5, 7) g RETURNING id, c;
WITH u AS (UPDATE t SET c = try(4) WHERE id < 4 RETURNING c) SELECT c FROM u ORDER BY c;
CREATE TABLE results AS SELECT try(g) FROM generate_series(4, 5) g;
DELETE FROM t WHERE try(id) > 0 RETURNING id;
COMMIT;
SELECT string_agg(k::text, ' ' ORDER BY k) FILTER (WHERE k < 100) keys, count(*) FILTER (WHERE k > 100) kept, (SELECT sum(try) FROM results) FROM tried;
SET client_min_messages TO warning;
DROP SCHEMA tr_write_effects CASCADE;
