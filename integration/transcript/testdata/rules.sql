-- Rules ON INSERT, UPDATE and DELETE.
CREATE SCHEMA ruled;
SET search_path = ruled;
CREATE TABLE t (id int PRIMARY KEY, s text DEFAULT 'd', gone bool DEFAULT false);
CREATE TABLE log (what varchar(10), id int, s text);
CREATE RULE t_insert AS ON INSERT TO t DO ALSO INSERT INTO log VALUES ('insert', new.id, new.s);
CREATE RULE t_update AS ON UPDATE TO t WHERE old.s <> new.s DO (INSERT INTO log VALUES ('from', old.id, old.s); INSERT INTO log SELECT 'to'::text, new.id, new.s);
CREATE RULE t_delete AS ON DELETE TO t WHERE NOT old.gone DO INSTEAD UPDATE t SET gone = true WHERE id = old.id;
\set QUIET off
INSERT INTO t VALUES (1, 'a'), (2, DEFAULT) RETURNING *;
INSERT INTO t SELECT 3;
UPDATE t SET s = 'a' WHERE id < 3;
DELETE FROM t WHERE id = 9;
SELECT * FROM log;
ALTER TABLE t DISABLE RULE t_delete;
DELETE FROM t WHERE id = 3;
ALTER TABLE t ENABLE RULE t_delete;
CREATE OR REPLACE RULE t_delete AS ON DELETE TO t DO INSTEAD UPDATE t SET gone = true WHERE id = old.id;
DELETE FROM t WHERE id = 1;
DELETE FROM t RETURNING id;
SELECT * FROM t ORDER BY id;
INSERT INTO t VALUES (1) ON CONFLICT DO NOTHING;

-- INSERT … ON CONFLICT as it was written before there was that.
CREATE TABLE counts (k text PRIMARY KEY, n int);
CREATE RULE upsert AS ON INSERT TO counts WHERE EXISTS (SELECT 1 FROM counts c WHERE c.k = new.k) DO INSTEAD NOTHING;
INSERT INTO counts VALUES ('a', 1);
INSERT INTO counts VALUES ('a', 2), ('b', 3);
CREATE RULE kept AS ON DELETE TO counts DO INSTEAD NOTHING;
CREATE RULE frozen AS ON UPDATE TO counts WHERE new.n < 0 DO INSTEAD NOTHING;
CREATE RULE tell AS ON UPDATE TO counts DO NOTIFY counts, 'changed';
DELETE FROM counts;
UPDATE counts SET n = n - 2;
SELECT * FROM counts ORDER BY k;

-- A view that its rules make writable.
CREATE VIEW v AS SELECT id, upper(s) AS s FROM t WHERE NOT gone;
CREATE RULE v_insert AS ON INSERT TO v DO INSTEAD INSERT INTO t (id, s) VALUES (new.id, lower(new.s)) RETURNING id, upper(s);
CREATE RULE v_update AS ON UPDATE TO v DO INSTEAD UPDATE t SET s = lower(new.s) WHERE t.id = old.id RETURNING t.id, upper(t.s);
CREATE RULE v_delete AS ON DELETE TO v DO INSTEAD DELETE FROM log USING t WHERE log.id = old.id AND t.id = log.id;
TRUNCATE log;
INSERT INTO v VALUES (5, 'Five') RETURNING s || id;
PREPARE change(text) AS UPDATE v SET s = s || $1 WHERE id = 5 RETURNING *;
EXECUTE change('x');
DEALLOCATE change;
SELECT * FROM log;
DELETE FROM v;
\set QUIET on
CREATE RULE bad AS ON INSERT TO t DO INSERT INTO log VALUES (old.s);
CREATE RULE bad AS ON INSERT TO v DO INSTEAD INSERT INTO t VALUES (1) RETURNING id;
CREATE RULE t_insert AS ON INSERT TO t DO NOTHING;
CREATE RULE round AS ON INSERT TO log DO INSERT INTO t VALUES (new.id);
INSERT INTO t VALUES (7);
DROP RULE round ON log;
DROP RULE round ON log;
ALTER TABLE log RENAME what TO deed;
ALTER RULE kept ON counts RENAME TO lasting;
COMMENT ON RULE lasting ON counts IS 'for good';
INSERT INTO t VALUES (7);
SELECT * FROM log;
SELECT definition FROM pg_rules WHERE schemaname = 'ruled' ORDER BY rulename;
\d counts
ALTER TABLE log DROP deed;
DROP TABLE counts;
CREATE TABLE copies (LIKE t);
CREATE RULE copy AS ON INSERT TO t DO INSERT INTO copies VALUES (new.*);
ALTER TABLE copies RENAME TO twins;
INSERT INTO t VALUES (8);
SELECT * FROM twins;
DROP TABLE twins;
DROP TABLE twins CASCADE;
RESET search_path;
SET client_min_messages = warning;
DROP SCHEMA ruled CASCADE;
