-- When triggers fire, what they see, and what becomes of their results.
CREATE SCHEMA triggers;
SET search_path TO triggers;
CREATE FUNCTION tell() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  IF TG_LEVEL = 'STATEMENT' THEN
    RAISE NOTICE '% % % on %', TG_NAME, TG_WHEN, TG_OP, TG_TABLE_NAME;
    RETURN NULL;
  END IF;
  RAISE NOTICE '% % % on %: % -> % %', TG_NAME, TG_WHEN, TG_OP, TG_TABLE_NAME, OLD, NEW, TG_ARGV;
  RETURN coalesce(NEW, OLD);
END $$;
CREATE TABLE t (id serial PRIMARY KEY, name text UNIQUE, n numeric DEFAULT 1 CHECK (n < 100), twice numeric GENERATED ALWAYS AS (2 * n) STORED);
CREATE TRIGGER bs BEFORE INSERT OR UPDATE OR DELETE OR TRUNCATE ON t EXECUTE FUNCTION tell();
CREATE TRIGGER br BEFORE INSERT OR UPDATE OR DELETE ON t FOR EACH ROW EXECUTE FUNCTION tell(1, 'two', three);
CREATE TRIGGER ar AFTER INSERT OR UPDATE OR DELETE ON t FOR EACH ROW EXECUTE FUNCTION tell();
CREATE TRIGGER "as" AFTER INSERT OR UPDATE OR DELETE OR TRUNCATE ON t EXECUTE PROCEDURE tell();
INSERT INTO t (name) VALUES ('a'), ('b') RETURNING *;
INSERT INTO t DEFAULT VALUES;
UPDATE t SET n = n + x FROM (VALUES (1, 10), (1, 10), (2, 20)) v (k, x) WHERE id = k RETURNING id, twice, x, (SELECT x + n);
DELETE FROM t WHERE name IS NULL RETURNING t;
UPDATE t SET n = 0 WHERE false;
INSERT INTO t (name) VALUES ('a');
INSERT INTO t (id) VALUES (NULL);
UPDATE t SET n = 100 WHERE id = 1;
INSERT INTO t (name, n) VALUES ('a', 5), ('c', 6), ('b', 0) ON CONFLICT (name) DO UPDATE SET n = t.n + excluded.n WHERE excluded.n > 0 RETURNING name, n, xmax = 0;
INSERT INTO t (name) VALUES ('a'), ('d'), ('d') ON CONFLICT DO NOTHING;
INSERT INTO t (name) VALUES ('e'), ('e') ON CONFLICT (name) DO UPDATE SET n = 2;
MERGE INTO t USING (VALUES ('a'), ('z')) s (name) ON t.name = s.name WHEN MATCHED THEN DELETE WHEN NOT MATCHED THEN INSERT (id, name) VALUES (50, s.name);
WITH u AS (UPDATE t SET n = 7 WHERE name = 'b' RETURNING *) SELECT u.n, t.n FROM u JOIN t USING (id);
ALTER TABLE t DISABLE TRIGGER bs; -- psql numbers a notice by when it comes: here after the data
COPY t (id, name) FROM stdin;
60	x
61	y
\.
SELECT * FROM t ORDER BY id;
ALTER TABLE t ENABLE TRIGGER ALL;
TRUNCATE t;
SELECT tell();

-- BEFORE triggers change rows, leave them out, and see those before them.
CREATE TABLE list (item text, place int NOT NULL);
CREATE FUNCTION last_place() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  IF NEW.item = 'no' THEN RETURN NULL; END IF;
  SELECT coalesce(max(place), 0) + 1 INTO NEW.place FROM list;
  RETURN NEW;
END $$;
CREATE TRIGGER place BEFORE INSERT OR UPDATE OF item ON list FOR EACH ROW EXECUTE FUNCTION last_place();
BEGIN;
INSERT INTO list SELECT unnest(ARRAY['a', 'no', 'b']) RETURNING *;
UPDATE list SET item = 'c' WHERE item = 'a';
UPDATE list SET place = 0 WHERE item = 'b';
COMMIT;
COPY list (item) FROM stdin;
no
d
\.
BEGIN ISOLATION LEVEL SERIALIZABLE;
UPDATE list SET item = 'e' WHERE item = 'd';
COMMIT;
BEGIN ISOLATION LEVEL REPEATABLE READ;
INSERT INTO list VALUES ('f');
COMMIT;
SELECT * FROM list ORDER BY place;
CREATE FUNCTION meddle() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN UPDATE list SET place = place + 1; RETURN OLD; END $$;
CREATE TRIGGER meddle BEFORE DELETE ON list FOR EACH ROW EXECUTE FUNCTION meddle();
DELETE FROM list;
DROP FUNCTION meddle;
DROP FUNCTION meddle CASCADE;

-- WHEN, and what triggers depend on.
CREATE TRIGGER differs AFTER UPDATE ON list FOR EACH ROW WHEN (OLD.* IS DISTINCT FROM NEW.*) EXECUTE FUNCTION tell();
CREATE TRIGGER far AFTER UPDATE ON list FOR EACH ROW WHEN (NEW.place > 10 AND OLD.item <> 'x') EXECUTE FUNCTION tell();
ALTER TABLE list ADD later int;
ALTER TABLE list RENAME item TO thing;
UPDATE list SET place = place;
UPDATE list SET later = 1 WHERE thing = 'b';
UPDATE list SET place = 11 WHERE thing = 'b';
SELECT pg_get_triggerdef(oid), pg_get_triggerdef(oid, true) FROM pg_trigger WHERE tgrelid IN ('list'::regclass, 't'::regclass) ORDER BY tgname;
SELECT trigger_name, event_manipulation, action_order, action_condition, action_statement FROM information_schema.triggers WHERE event_object_table = 'list' ORDER BY 1, 2;
ALTER TABLE list ALTER place TYPE bigint;
ALTER TABLE list DROP place;
ALTER TABLE list DISABLE TRIGGER differs, ENABLE REPLICA TRIGGER far;
UPDATE list SET place = 12 WHERE thing = 'b';
SET session_replication_role TO replica;
UPDATE list SET place = 13 WHERE thing = 'b';
RESET session_replication_role;
ALTER TRIGGER far ON list RENAME TO differs;
ALTER TRIGGER far ON list RENAME TO distant;
COMMENT ON TRIGGER distant ON list IS 'beyond ten';
SELECT obj_description(oid, 'pg_trigger') FROM pg_trigger WHERE tgname = 'distant';
\d list
DROP TRIGGER far ON list;
DROP TRIGGER IF EXISTS far ON list;
DROP TRIGGER distant ON list;
CREATE TRIGGER bad AFTER INSERT ON list FOR EACH ROW WHEN (OLD.place > 0) EXECUTE FUNCTION tell();
CREATE TRIGGER bad INSTEAD OF INSERT ON list FOR EACH ROW EXECUTE FUNCTION tell();
CREATE TRIGGER bad AFTER INSERT ON list EXECUTE FUNCTION now();

-- Actions of foreign keys fire triggers; the keys are checked when the statement ends.
CREATE TABLE parent (id int PRIMARY KEY, up int REFERENCES parent);
CREATE TABLE child (id int PRIMARY KEY, parent int REFERENCES parent ON DELETE CASCADE ON UPDATE CASCADE);
CREATE TABLE toy (child int DEFAULT 0 REFERENCES child ON DELETE SET DEFAULT);
CREATE FUNCTION gone() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN RAISE NOTICE 'gone: %', (SELECT array_agg(id ORDER BY id) FROM was); RETURN NULL; END $$;
CREATE TRIGGER br BEFORE INSERT ON parent FOR EACH ROW EXECUTE FUNCTION tell();
INSERT INTO parent VALUES (2, 1), (1, NULL), (0, NULL);
INSERT INTO parent VALUES (3, 4);
INSERT INTO child VALUES (0, 0), (10, 1), (20, 2);
INSERT INTO toy VALUES (10);
CREATE TRIGGER ar AFTER UPDATE OR DELETE ON child FOR EACH ROW EXECUTE FUNCTION tell();
CREATE TRIGGER gone AFTER DELETE ON child REFERENCING OLD TABLE AS was EXECUTE FUNCTION gone();
UPDATE parent SET id = 5 WHERE id = 2;
DELETE FROM parent WHERE id = 1;
DELETE FROM parent WHERE id > 0;
SELECT * FROM toy;
DELETE FROM parent;
ALTER TABLE child DROP id CASCADE;
DELETE FROM child;

-- Constraint triggers.
CREATE TABLE booking (amount int);
CREATE FUNCTION balanced() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN IF (SELECT sum(amount) FROM booking) <> 0 THEN RAISE 'not balanced'; END IF; RETURN NULL; END $$;
CREATE CONSTRAINT TRIGGER balanced AFTER INSERT ON booking INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION balanced();
INSERT INTO booking VALUES (1);
BEGIN;
INSERT INTO booking VALUES (1);
SAVEPOINT s;
SET CONSTRAINTS balanced IMMEDIATE;
ROLLBACK TO s;
INSERT INTO booking VALUES (-1);
COMMIT;
BEGIN;
INSERT INTO booking VALUES (2);
COMMIT;
SELECT count(*) FROM booking;

-- Views.
CREATE VIEW total AS SELECT sum(amount)::int AS amount FROM booking;
CREATE TRIGGER instead INSTEAD OF INSERT OR UPDATE OR DELETE ON total FOR EACH ROW EXECUTE FUNCTION tell();
INSERT INTO total VALUES (3) RETURNING *;
UPDATE total SET amount = amount + 1 RETURNING amount;
DELETE FROM total WHERE amount = 0;
CREATE TABLE plain (n int);
CREATE VIEW positive AS SELECT * FROM plain WHERE n > 0;
CREATE VIEW small AS SELECT * FROM positive WHERE n < 10 WITH CHECK OPTION;
INSERT INTO small VALUES (1), (2);
INSERT INTO small VALUES (0);
UPDATE small SET n = 10;

-- Functions for the rows of a write, and triggers that fire each other.
CREATE FUNCTION safe(n int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN 10 / (n - 1); EXCEPTION WHEN division_by_zero THEN RETURN -1; END $$;
UPDATE plain SET n = safe(n) WHERE safe(n) < 100 RETURNING n, safe(n);
CREATE FUNCTION again() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO plain VALUES (100 + pg_trigger_depth()); RETURN NULL; END $$;
CREATE TRIGGER again AFTER INSERT ON plain FOR EACH ROW WHEN (pg_trigger_depth() < 2) EXECUTE FUNCTION again();
INSERT INTO plain VALUES (100);
SELECT * FROM plain ORDER BY n;

-- Those that PostgreSQL brings, on a table of the same transaction.
BEGIN;
CREATE TABLE page (id serial PRIMARY KEY, title text, body text, words tsvector);
CREATE TRIGGER words BEFORE INSERT OR UPDATE ON page FOR EACH ROW EXECUTE FUNCTION tsvector_update_trigger(words, 'pg_catalog.english', title, body);
CREATE TRIGGER z BEFORE UPDATE ON page FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger();
INSERT INTO page (title, body) VALUES ('Many rows', 'one stroke'), ('Oars', NULL);
UPDATE page SET title = 'Oars';
COMMIT;
INSERT INTO page DEFAULT VALUES;
SELECT * FROM page ORDER BY id;

-- The action of a foreign key counts as a trigger, and runs as the owner of the table that it changes.
CREATE TABLE owner (id int PRIMARY KEY);
CREATE TABLE owned (id int PRIMARY KEY REFERENCES owner ON DELETE CASCADE ON UPDATE CASCADE);
CREATE TABLE part (id int REFERENCES owned ON DELETE SET NULL ON UPDATE CASCADE);
CREATE FUNCTION depth() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN RAISE NOTICE '% % % %: %, %', tg_table_name, tg_when, tg_level, tg_op, pg_trigger_depth(), current_user = session_user; RETURN coalesce(NEW, OLD); END $$;
CREATE TRIGGER a BEFORE UPDATE OR DELETE ON owned EXECUTE FUNCTION depth();
CREATE TRIGGER b BEFORE UPDATE OR DELETE ON owned FOR EACH ROW EXECUTE FUNCTION depth();
CREATE TRIGGER c BEFORE DELETE ON owned FOR EACH ROW WHEN (pg_trigger_depth() = 0) EXECUTE FUNCTION depth();
CREATE TRIGGER d AFTER UPDATE OR DELETE ON owned FOR EACH ROW EXECUTE FUNCTION depth();
CREATE TRIGGER direct AFTER DELETE ON owned FOR EACH ROW WHEN (pg_trigger_depth() = 0) EXECUTE FUNCTION depth();
CREATE TRIGGER e BEFORE UPDATE ON part FOR EACH ROW EXECUTE FUNCTION depth();
INSERT INTO owner VALUES (1), (2);
INSERT INTO owned VALUES (1), (2);
INSERT INTO part VALUES (1);
UPDATE owner SET id = 3 WHERE id = 1;
GRANT USAGE ON SCHEMA triggers TO PUBLIC;
GRANT ALL ON owner TO PUBLIC;
SET ROLE pg_monitor;
DELETE FROM owner WHERE id = 3;
RESET ROLE;
DELETE FROM owned;
SET client_min_messages TO warning;
DROP SCHEMA triggers CASCADE;
