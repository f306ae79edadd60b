-- In which order a write checks constraints, runs the actions of foreign keys, fires triggers and runs the parts of WITH.
CREATE SCHEMA tr_write_order;
SET search_path TO tr_write_order;
\set QUIET off

-- Foreign keys to one parent act in the order of their creation, so a refusal counts only if it comes before the cascade.
CREATE TABLE r (id int PRIMARY KEY);
CREATE TABLE restrict_first (a int REFERENCES r ON DELETE RESTRICT ON UPDATE RESTRICT, b int REFERENCES r ON DELETE CASCADE);
CREATE TABLE cascade_first (a int REFERENCES r ON DELETE CASCADE, b int REFERENCES r ON DELETE RESTRICT);
CREATE TABLE no_action_first (a int REFERENCES r, b int REFERENCES r ON DELETE CASCADE);
CREATE TABLE deferred_first (a int REFERENCES r DEFERRABLE INITIALLY DEFERRED, b int REFERENCES r ON DELETE CASCADE);
CREATE TABLE null_first (a int REFERENCES r ON DELETE SET NULL, FOREIGN KEY (a) REFERENCES r ON DELETE CASCADE);
CREATE TABLE null_last (a int REFERENCES r ON DELETE CASCADE, FOREIGN KEY (a) REFERENCES r ON DELETE SET NULL);
WITH a AS (INSERT INTO restrict_first VALUES (1, 1)), b AS (INSERT INTO cascade_first VALUES (2, 2)), c AS (INSERT INTO no_action_first VALUES (3, 3)), d AS (INSERT INTO deferred_first VALUES (4, 4)), e AS (INSERT INTO null_first VALUES (5)), f AS (INSERT INTO null_last VALUES (5)) INSERT INTO r SELECT generate_series(1, 9);
DELETE FROM r WHERE id = 1;
DELETE FROM r WHERE id = 2;
DELETE FROM r WHERE id = 3;
DELETE FROM r WHERE id IN (4, 5);
SELECT (SELECT count(*) FROM cascade_first) cascade_first, (SELECT count(*) FROM deferred_first) deferred_first, (SELECT count(*) FROM null_first) null_first, (SELECT count(*) FROM null_last) null_last;
-- All keys act for one parent row before any acts for the next.
INSERT INTO cascade_first VALUES (7, 6);
INSERT INTO restrict_first VALUES (9, 8);
DELETE FROM r WHERE id IN (6, 7);
DELETE FROM r WHERE id IN (8, 9);
-- The order is that of creation and not that of the names, also for ON UPDATE.
CREATE TABLE renamed (a int CONSTRAINT z REFERENCES r ON UPDATE CASCADE, CONSTRAINT y FOREIGN KEY (a) REFERENCES r ON UPDATE RESTRICT);
WITH i AS (INSERT INTO r VALUES (10)) INSERT INTO renamed VALUES (10);
UPDATE r SET id = 11 WHERE id = 10;
ALTER TABLE renamed DROP CONSTRAINT z, ADD CONSTRAINT z FOREIGN KEY (a) REFERENCES r ON UPDATE CASCADE;
UPDATE r SET id = 12 WHERE id = 11;
-- NO ACTION is content if another row has the key when the statement ends, and RESTRICT is not.
WITH d AS (DELETE FROM r WHERE id = 11 RETURNING id) INSERT INTO r TABLE d;
WITH d AS (DELETE FROM r WHERE id = 1 RETURNING id) INSERT INTO r TABLE d;

-- A cascade within one table runs after the statement's own rows, and adds nothing to its count or to RETURNING.
CREATE TABLE tree (id int PRIMARY KEY, parent int REFERENCES tree ON DELETE CASCADE ON UPDATE CASCADE);
INSERT INTO tree VALUES (1, 2), (2, NULL), (3, 1), (4, 3), (5, 5), (6, 5), (7, 6);
UPDATE tree SET id = id + 10 RETURNING *;
SELECT * FROM tree ORDER BY id;
DELETE FROM tree WHERE id = 15 RETURNING *;
DELETE FROM tree WHERE id <> 13;
-- A cascade goes level by level, and its statement triggers fire around it.
CREATE FUNCTION tell() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE '%', concat_ws(' ', TG_WHEN, TG_OP, TG_TABLE_NAME, OLD::text, NEW::text); RETURN coalesce(NEW, OLD); END $$;
CREATE FUNCTION tell_statement() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE '% % STATEMENT %', TG_WHEN, TG_OP, TG_TABLE_NAME; RETURN NULL; END $$;
INSERT INTO tree VALUES (1, NULL), (2, 1), (3, 1), (4, 2), (5, 3), (6, 4);
CREATE TRIGGER before_row BEFORE DELETE ON tree FOR EACH ROW EXECUTE FUNCTION tell();
CREATE TRIGGER after_row AFTER DELETE ON tree FOR EACH ROW EXECUTE FUNCTION tell();
CREATE TRIGGER before_all BEFORE DELETE ON tree EXECUTE FUNCTION tell_statement();
CREATE TRIGGER after_all AFTER DELETE ON tree EXECUTE FUNCTION tell_statement();
DELETE FROM tree WHERE id = 1;

-- An action runs among the AFTER triggers of its row as one named RI_…, and the children's AFTER triggers wait for those of all parents.
CREATE TABLE p (id int PRIMARY KEY);
CREATE TABLE c (id int PRIMARY KEY, p int REFERENCES p ON DELETE CASCADE ON UPDATE CASCADE);
WITH i AS (INSERT INTO p SELECT generate_series(1, 4) RETURNING id) INSERT INTO c SELECT id * 10, id FROM i;
CREATE FUNCTION children() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE '% % % sees %', TG_NAME, TG_OP, OLD, (SELECT array_agg(p ORDER BY id) FROM c); RETURN NULL; END $$;
CREATE TRIGGER "Early" AFTER UPDATE OR DELETE ON p FOR EACH ROW EXECUTE FUNCTION children();
CREATE TRIGGER late AFTER UPDATE OR DELETE ON p FOR EACH ROW EXECUTE FUNCTION children();
CREATE TRIGGER before_row BEFORE UPDATE OR DELETE ON c FOR EACH ROW EXECUTE FUNCTION tell();
CREATE TRIGGER after_row AFTER UPDATE OR DELETE ON c FOR EACH ROW EXECUTE FUNCTION tell();
DELETE FROM p WHERE id < 3;
UPDATE p SET id = id + 2;
-- So does a check, and only a trigger with an earlier name can supply the missing parent.
CREATE FUNCTION adopt() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE '% adopts %', TG_NAME, NEW; INSERT INTO p VALUES (NEW.p) ON CONFLICT DO NOTHING; RETURN NULL; END $$;
CREATE TRIGGER supply AFTER INSERT ON c FOR EACH ROW EXECUTE FUNCTION adopt();
INSERT INTO c VALUES (50, 5), (70, 7), (80, 8);
ALTER TRIGGER supply ON c RENAME TO "Adopt";
INSERT INTO c VALUES (50, 5), (70, 7), (80, 8);

-- A row is tested for NOT NULL by column, checks by name, unique keys by creation and foreign keys by creation, in that order.
CREATE TABLE v (id int PRIMARY KEY, n2 int NOT NULL, n1 int NOT NULL, k int CONSTRAINT check_z CHECK (k > 0) CONSTRAINT check_a CHECK (k > 1), u1 int, u2 int, f1 int, f2 int, CONSTRAINT unique_z UNIQUE (u2), CONSTRAINT unique_a UNIQUE (u1), CONSTRAINT foreign_z FOREIGN KEY (f2) REFERENCES r, CONSTRAINT foreign_a FOREIGN KEY (f1) REFERENCES r);
INSERT INTO v VALUES (1, 0, 0, 2, 1, 1, 1, 1), (2, 0, 0, 2, 2, 2, 1, 1);
INSERT INTO v VALUES (1, NULL, NULL, 0, 1, 1, 0, 0);
INSERT INTO v VALUES (1, 0, 0, 0, 1, 1, 0, 0);
INSERT INTO v VALUES (1, 0, 0, 2, 1, 1, 0, 0);
INSERT INTO v VALUES (3, 0, 0, 2, 1, 1, 0, 0);
INSERT INTO v VALUES (3, 0, 0, 2, 3, 3, 0, 0);
UPDATE v SET k = 0, n1 = NULL, id = 1 WHERE id = 2;
UPDATE v SET u1 = 1, u2 = 1, f1 = 0 WHERE id = 2;
MERGE INTO v USING (VALUES (2)) s(x) ON id = x WHEN MATCHED THEN UPDATE SET u1 = 1, u2 = 1, id = 1;
-- The first bad row is reported, but foreign keys are tested only after the last row.
INSERT INTO v VALUES (3, 0, 0, 2, 1, 3, 1, 1), (4, NULL, 0, 2, 4, 4, 1, 1);
INSERT INTO v VALUES (3, 0, 0, 2, 3, 3, 0, 0), (4, 0, 0, 2, 1, 4, 1, 1);
INSERT INTO v VALUES (3, 0, 0, 2, 3, 3, 0, 1), (4, 0, 0, 2, 4, 4, 1, 0);
-- ON CONFLICT looks at its own key after the checks and before the other keys.
INSERT INTO v VALUES (1, 0, 0, 0, 1, 1, 0, 0) ON CONFLICT DO NOTHING;
INSERT INTO v VALUES (1, 0, 0, 2, 1, 1, 0, 0) ON CONFLICT (u1) DO NOTHING;
-- A primary key that is made last is tested last.
ALTER TABLE v DROP CONSTRAINT v_pkey, ADD PRIMARY KEY (id);
INSERT INTO v VALUES (1, 0, 0, 2, 1, 3, 1, 1);
-- A unique key is tested at each row, and a deferrable one at the end of the statement.
CREATE TABLE rank (id int PRIMARY KEY, now int UNIQUE, later int UNIQUE DEFERRABLE);
INSERT INTO rank VALUES (1, 1, 1), (2, 2, 2), (3, 3, 3);
UPDATE rank SET now = now + 1;
UPDATE rank SET now = now - 1, later = later + 1;

-- A part of WITH that nobody reads runs after the main statement, and one that is read when its rows are wanted.
CREATE TABLE flag (id int PRIMARY KEY, d bool);
CREATE UNIQUE INDEX ON flag (d) WHERE d;
INSERT INTO flag VALUES (1, false), (2, true);
WITH u AS (UPDATE flag SET d = true WHERE id = 1 RETURNING id) UPDATE flag SET d = false WHERE id <> 1;
WITH u AS (UPDATE flag SET d = false WHERE id = 1 RETURNING id) UPDATE flag SET d = true WHERE id = 2;
WITH u AS (UPDATE flag SET d = false WHERE id = 1 RETURNING id) UPDATE flag SET d = true WHERE id = (SELECT id + 1 FROM u);
-- Unread parts run from the last to the first.
CREATE TABLE w (id int PRIMARY KEY, n int);
CREATE FUNCTION say(what text, v int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE '% %', what, v; RETURN v; END $$;
WITH a AS (INSERT INTO w VALUES (say('a', 1), 0)), b AS (INSERT INTO w VALUES (say('b', 2), 0)), c AS (INSERT INTO w VALUES (say('c', 3), 0)) SELECT say('main', 0);
-- A part writes a row when the reader asks for it, and the rest after the reader has stopped.
WITH i AS (INSERT INTO w SELECT say('write', g), 0 FROM generate_series(4, 6) g RETURNING id) SELECT say('read', id) FROM i LIMIT 2;
WITH d AS (DELETE FROM w WHERE id > 3 RETURNING say('returning', 0)) SELECT say('never', 0) FROM d LIMIT 0;
-- A part that is read twice writes once.
WITH i AS (INSERT INTO w SELECT say('write', g), 0 FROM generate_series(4, 5) g RETURNING id) SELECT say('first', id) FROM i UNION ALL SELECT say('second', id) FROM i;
-- An unread part reads the part that it needs, and a query that nobody needs does not run.
WITH q AS (SELECT say('never', 0)), a AS (INSERT INTO w SELECT say('a', g), 0 FROM generate_series(6, 7) g RETURNING id), b AS (INSERT INTO w SELECT say('b', id + 2), 0 FROM a) SELECT count(*) FROM w;
-- Of two parts that change one row the one that runs first has its way, and the other passes over the row.
WITH u AS (UPDATE w SET n = 1 WHERE id = 1) UPDATE w SET n = 2 WHERE id = 1 RETURNING *;
WITH u AS (UPDATE w SET n = 1 WHERE id = 2 RETURNING id) DELETE FROM w WHERE id = (TABLE u) RETURNING *;
WITH d AS (DELETE FROM w WHERE id = 3), u AS (UPDATE w SET n = 3 WHERE id = 3) SELECT n FROM w WHERE id = 3;
WITH u AS (UPDATE w SET n = 4 WHERE id = 4 RETURNING id), d AS (DELETE FROM w WHERE id >= 4 RETURNING id) SELECT (SELECT count(*) FROM d) deleted, (SELECT count(*) FROM u) updated;
SELECT * FROM w ORDER BY id;
-- A key is free only once the part that deletes it has run.
WITH d AS (DELETE FROM w WHERE id = 3) INSERT INTO w VALUES (3, 30);
WITH i AS (INSERT INTO w VALUES (3, 30)) DELETE FROM w WHERE id = 3;
-- The main query sees the table as it was before an upsert in WITH.
WITH i AS (INSERT INTO w VALUES (1, 0), (4, 40) ON CONFLICT (id) DO UPDATE SET n = w.n + 10 RETURNING *) SELECT id, i.n new, w.n old FROM i FULL JOIN w USING (id) ORDER BY id;
WITH i AS (INSERT INTO w VALUES (4, 0), (5, 50) ON CONFLICT DO NOTHING RETURNING *) SELECT *, 'new' FROM i UNION ALL SELECT *, 'old' FROM w WHERE id >= 4 ORDER BY 1;
-- An upsert or a MERGE refuses a row that another part has changed, but an UPDATE passes over the row of an upsert.
WITH u AS (UPDATE w SET n = 0 WHERE id = 1 RETURNING id) INSERT INTO w SELECT id, 1 FROM u ON CONFLICT (id) DO UPDATE SET n = 1;
WITH u AS (UPDATE w SET n = 0 WHERE id = 1 RETURNING id) MERGE INTO w USING u ON w.id = u.id WHEN MATCHED THEN DELETE;
WITH u AS (UPDATE w SET n = 0 WHERE id = 1) INSERT INTO w VALUES (1, 1) ON CONFLICT (id) DO UPDATE SET n = w.n + 100 RETURNING *;

-- A part fires its BEFORE triggers when it runs, also for no rows, and all AFTER triggers wait for the last part.
CREATE TRIGGER before_all BEFORE INSERT OR UPDATE OR DELETE ON w EXECUTE FUNCTION tell_statement();
CREATE TRIGGER after_all AFTER INSERT OR UPDATE OR DELETE ON w EXECUTE FUNCTION tell_statement();
CREATE TRIGGER after_row AFTER INSERT OR UPDATE OR DELETE ON w FOR EACH ROW EXECUTE FUNCTION tell();
WITH d AS (DELETE FROM w WHERE id = 0), u AS (UPDATE w SET n = say('update', 0) WHERE id = 1) INSERT INTO w VALUES (say('insert', 6), 0);
WITH d AS (DELETE FROM w WHERE id = 6 RETURNING id) INSERT INTO w SELECT id + 1, 0 FROM d;
-- Two parts of one kind on one table fire its statement triggers once, with one transition table.
CREATE FUNCTION tell_new() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE '% new %', TG_OP, (SELECT array_agg(x::text ORDER BY id) FROM new_rows x); RETURN NULL; END $$;
CREATE FUNCTION tell_old() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE '% old %', TG_OP, (SELECT array_agg(x::text ORDER BY id) FROM old_rows x); RETURN NULL; END $$;
CREATE TRIGGER inserted AFTER INSERT ON w REFERENCING NEW TABLE new_rows EXECUTE FUNCTION tell_new();
CREATE TRIGGER updated AFTER UPDATE ON w REFERENCING NEW TABLE new_rows EXECUTE FUNCTION tell_new();
CREATE TRIGGER deleted AFTER DELETE ON w REFERENCING OLD TABLE old_rows EXECUTE FUNCTION tell_old();
WITH i AS (INSERT INTO w VALUES (8, 0)) INSERT INTO w VALUES (9, 0);
-- An upsert and a MERGE fire the statement triggers of all their actions, each with its own rows.
INSERT INTO w VALUES (9, 0), (10, 0) ON CONFLICT (id) DO UPDATE SET n = 9;
MERGE INTO w USING (VALUES (10)) s(k) ON id = k WHEN NOT MATCHED THEN INSERT VALUES (k) WHEN MATCHED AND n > 0 THEN UPDATE SET n = 0 WHEN MATCHED THEN DELETE;
-- The cascades of several parents share one transition table.
CREATE TRIGGER deleted AFTER DELETE ON c REFERENCING OLD TABLE old_rows EXECUTE FUNCTION tell_old();
DELETE FROM p WHERE id >= 7;
\set QUIET on
SET client_min_messages TO warning;
DROP SCHEMA tr_write_order CASCADE;
