-- Whatever works in a query works in a write, and beside FOR UPDATE.
CREATE SCHEMA session_in_writes;
SET search_path = session_in_writes;

-- Clocks go on.
CREATE TABLE lease (id int PRIMARY KEY, since timestamptz, until timestamptz);
DO $$ BEGIN
  INSERT INTO lease VALUES (1, clock_timestamp());
  PERFORM pg_sleep(0.01);
  UPDATE lease SET until = clock_timestamp();
END $$;
BEGIN;
INSERT INTO lease VALUES (2, statement_timestamp()), (3, timeofday()::timestamptz);
SELECT pg_sleep(0.01);
UPDATE lease SET until = statement_timestamp() WHERE id = 2;
UPDATE lease SET until = timeofday()::timestamptz WHERE id = 3;
COMMIT;
SELECT id, until - since >= '10 ms' FROM lease ORDER BY id;

-- The session
CREATE TABLE t (id int PRIMARY KEY, v text);
INSERT INTO t VALUES (1, pg_backend_pid()) RETURNING v = pg_backend_pid()::text;
INSERT INTO t VALUES (2, inet_client_addr());
SELECT v IS NOT DISTINCT FROM inet_client_addr()::text FROM t WHERE id = 2;
INSERT INTO t VALUES (3, set_config('app.x', 'set by a write', false));
SHOW app.x;
BEGIN;
UPDATE t SET v = set_config('app.x', 'local', true) WHERE id = 3;
INSERT INTO t VALUES (4, current_setting('app.x')) RETURNING v;
COMMIT;
SHOW app.x;
SET work_mem = '5MB';
INSERT INTO t SELECT 5, setting FROM pg_settings WHERE name = 'work_mem' RETURNING v;
INSERT INTO t SELECT 6, state FROM pg_stat_activity WHERE pid = pg_backend_pid() RETURNING v;
CREATE TABLE activity AS SELECT state FROM pg_stat_activity WHERE pid = pg_backend_pid();
TABLE activity;
BEGIN;
UPDATE t SET v = 'taken' WHERE id < 3 AND pg_try_advisory_xact_lock(4711, id) RETURNING *;
INSERT INTO t SELECT 7, count(*) FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid() RETURNING v;
COMMIT;
INSERT INTO t VALUES (8, pg_advisory_lock(4712)::text);
SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid();
DELETE FROM t WHERE id = 8 RETURNING pg_advisory_unlock(4712);
INSERT INTO t VALUES (8, pg_try_advisory_xact_lock(4713)) RETURNING v;
SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid();
BEGIN;
INSERT INTO t VALUES (9, pg_xact_status(pg_current_xact_id())) RETURNING v;
COMMIT;
CREATE TABLE tenant (name text CHECK (name = current_setting('app.x')));
BEGIN;
SET LOCAL app.x = 'mine';
INSERT INTO tenant VALUES ('mine');
COMMIT;
TABLE tenant;

-- setseed holds for the session.
SELECT setseed(0.5);
SELECT random();
INSERT INTO t VALUES (10, random());
BEGIN;
INSERT INTO t SELECT n, random() FROM generate_series(11, 12) n;
COMMIT;
SELECT * FROM t WHERE id >= 10 ORDER BY id;
UPDATE t SET v = setseed(-0.25) WHERE id = 10;
CREATE TABLE dice AS SELECT n, random() FROM generate_series(1, 2) n;
SELECT *, random() FROM dice ORDER BY n;

-- Sequences
BEGIN;
CREATE SEQUENCE s;
SELECT nextval('s');
SELECT nextval('s');
SELECT last_value FROM s;
COMMIT;
CREATE TABLE n (id serial PRIMARY KEY, v int CHECK (v > 0));
INSERT INTO n (v) VALUES (1);
INSERT INTO n (v) VALUES (0);
SELECT currval('n_id_seq'), lastval();
INSERT INTO n (v) SELECT generate_series(1, 1500);
INSERT INTO n (v) VALUES (1) RETURNING id;
BEGIN;
DECLARE c CURSOR FOR SELECT nextval('s'), id FROM t WHERE id < 4 ORDER BY id;
FETCH ALL FROM c;
COMMIT;
DO $$ DECLARE r record; BEGIN
  FOR r IN SELECT nextval('s') AS n FROM generate_series(1, 2) LOOP RAISE NOTICE '%', r.n; END LOOP;
END $$;
DO $$ DECLARE c CURSOR FOR SELECT nextval('s'); n int; BEGIN OPEN c; FETCH c INTO n; RAISE NOTICE '%', n; END $$;
COPY (SELECT nextval('s'), pg_notify('nobody', '')) TO stdout;
COPY (INSERT INTO n (v) VALUES (5) RETURNING id, v) TO stdout;
COPY (WITH gone AS (DELETE FROM n WHERE id > 1502 RETURNING v) SELECT sum(v) FROM gone) TO stdout;

-- A function that raises 40001 runs once. A costly default works in COPY.
CREATE SEQUENCE fired;
CREATE FUNCTION refuses() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
  PERFORM nextval('fired');
  RAISE 'try again' USING ERRCODE = '40001', HINT = 'The transaction might succeed if retried.';
END $$;
CREATE TRIGGER refuses BEFORE INSERT ON n FOR EACH ROW EXECUTE FUNCTION refuses();
INSERT INTO n (v) VALUES (1);
SELECT currval('fired');
CREATE TABLE costly (id int, v int DEFAULT length(md5(repeat('x', 20000000 + (random() * 0)::int))));
COPY costly (id) FROM stdin;
1
2
3
4
5
6
\.
SELECT count(*), sum(v) FROM costly;

-- Functions beside FOR UPDATE, nextval and MERGE
CREATE FUNCTION mine(n int) RETURNS bool LANGUAGE plpgsql STABLE AS $$ BEGIN RETURN n % 2 = 1; END $$;
CREATE TABLE job (id int PRIMARY KEY, done bool DEFAULT false);
INSERT INTO job SELECT generate_series(1, 7);
SELECT id, mine(id) FROM job WHERE mine(id + 1) ORDER BY id LIMIT 2 FOR UPDATE SKIP LOCKED;
CREATE FUNCTION work(n int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE 'works on %', n; RETURN -n; END $$;
SELECT work(id), done FROM job ORDER BY id LIMIT 2 FOR UPDATE SKIP LOCKED;
SELECT id, mine(id), nextval('s') FROM job WHERE id = 1;
SELECT id, nextval('s') FROM job WHERE id = 1 FOR UPDATE;
INSERT INTO t SELECT 100 + nextval('s'), mine(id) FROM job WHERE id = 1 RETURNING *;
INSERT INTO t VALUES (200, mine(nextval('s')::int)) RETURNING *;
UPDATE job SET done = true WHERE id = (SELECT id FROM job WHERE mine(id) AND NOT done ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING id;
WITH next AS (SELECT id FROM job WHERE mine(id) AND NOT done ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED)
UPDATE job SET done = mine(next.id) FROM next WHERE job.id = next.id RETURNING job.*;
MERGE INTO job USING (SELECT n, random() AS r FROM generate_series(7, 8) n) v ON id = n
  WHEN MATCHED THEN UPDATE SET done = r < 2 WHEN NOT MATCHED THEN INSERT VALUES (n, mine(n));
SELECT * FROM job WHERE id > 6 ORDER BY id;

SET client_min_messages = warning;
DROP SCHEMA session_in_writes CASCADE;
