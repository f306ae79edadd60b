-- The rows of a transaction have its id as their xmin, also those from before it asked.
CREATE TABLE stamped (id int PRIMARY KEY, n int, x xid8);
CREATE TABLE stamped_heap (n int);
INSERT INTO stamped VALUES (1, 0), (2, 0), (3, 0);
BEGIN;
UPDATE stamped SET n = 1 WHERE id < 3;
UPDATE stamped SET n = 2 WHERE id = 1;
UPDATE stamped SET id = 12 WHERE id = 2;
INSERT INTO stamped_heap SELECT generate_series(1, 2000);
DELETE FROM stamped_heap WHERE n % 2 = 0;
SELECT id, xmin = pg_current_xact_id()::xid AS own FROM stamped ORDER BY id;
UPDATE stamped SET x = pg_current_xact_id() WHERE id = 1;
COMMIT;
SELECT id, n, xmin = (SELECT x::xid FROM stamped WHERE id = 1) AS own FROM stamped ORDER BY id;
SELECT count(*) FROM stamped_heap WHERE xmin = (SELECT x::xid FROM stamped WHERE id = 1);

-- The xmin that a query has shown stays.
BEGIN;
INSERT INTO stamped VALUES (4, 0);
CREATE TABLE stamped_seen AS SELECT xmin AS seen FROM stamped WHERE id = 4;
SELECT seen = pg_current_xact_id()::xid AS same FROM stamped_seen;
COMMIT;
SELECT seen = s.xmin AS same FROM stamped_seen, stamped s WHERE id = 4;

-- So does that of RETURNING.
BEGIN;
WITH w AS (UPDATE stamped SET n = 1 WHERE id = 4 RETURNING xmin AS shown) UPDATE stamped_seen SET seen = shown FROM w;
SELECT txid_current() > 0 AS asked;
COMMIT;
SELECT seen = s.xmin AS same FROM stamped_seen, stamped s WHERE id = 4;

-- One statement writes and asks.
INSERT INTO stamped VALUES (5, 0) RETURNING xmin = pg_current_xact_id()::xid AS own;
INSERT INTO stamped VALUES (6, 0), (5, 0) ON CONFLICT (id) DO UPDATE SET x = pg_current_xact_id();
SELECT id FROM stamped WHERE xmin = (SELECT x::xid FROM stamped WHERE id = 5) ORDER BY id;

-- A history trigger keeps one old version for each transaction.
CREATE TABLE stamped_history (n int);
CREATE FUNCTION keep_history() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  IF OLD.XMIN::text <> (txid_current() % (2^32)::bigint)::text THEN INSERT INTO stamped_history VALUES (OLD.n); END IF;
  RETURN NEW;
END $$;
CREATE TRIGGER history BEFORE UPDATE ON stamped FOR EACH ROW EXECUTE FUNCTION keep_history();
BEGIN;
INSERT INTO stamped VALUES (7, 70);
UPDATE stamped SET n = 71 WHERE id = 7;
UPDATE stamped SET n = 31 WHERE id = 3;
UPDATE stamped SET n = 32 WHERE id = 3;
COMMIT;
TABLE stamped_history;

-- A temporary table.
CREATE TEMP TABLE stamped_here (n int, x xid8);
BEGIN;
INSERT INTO stamped_here VALUES (1);
INSERT INTO stamped_here VALUES (2, pg_current_xact_id());
COMMIT;
SELECT count(*) FROM stamped_here WHERE xmin = (SELECT x::xid FROM stamped_here WHERE n = 2);
DROP TABLE stamped, stamped_heap, stamped_seen, stamped_history, stamped_here;
DROP FUNCTION keep_history;

-- RETURNING leaves xmin open unless it shows it, and in a block shows the id where a trigger may ask later.
CREATE TABLE watched AS SELECT 1 AS n;
BEGIN;
UPDATE watched SET n = 2 WHERE xmin::text <> '0' RETURNING n;
SELECT xmin = pg_current_xact_id()::xid AS own FROM watched;
COMMIT;
CREATE FUNCTION tell_own() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE '%', OLD.xmin = pg_current_xact_id()::xid; RETURN NEW; END $$;
CREATE TRIGGER tell_own BEFORE UPDATE ON watched FOR EACH ROW EXECUTE FUNCTION tell_own();
BEGIN;
INSERT INTO watched VALUES (3) RETURNING xmin IS NULL;
UPDATE watched SET n = 4 WHERE n = 3;
COMMIT;
