-- The extensions moddatetime and tsm_system_rows.
CREATE SCHEMA ext_small;
SET search_path = ext_small;
CREATE EXTENSION moddatetime;
CREATE EXTENSION tsm_system_rows;
SELECT extname, extversion FROM pg_extension WHERE extnamespace = 'ext_small'::regnamespace ORDER BY 1;

CREATE TABLE notes (id int PRIMARY KEY, body text, changed timestamptz DEFAULT '2001-01-01', local timestamp);
CREATE TRIGGER stamp BEFORE UPDATE ON notes FOR EACH ROW EXECUTE FUNCTION moddatetime(changed);
CREATE TRIGGER stamp_local BEFORE UPDATE OF body ON notes FOR EACH ROW WHEN (new.id > 1) EXECUTE PROCEDURE ext_small.moddatetime('local');
SELECT pg_get_triggerdef(oid) FROM pg_trigger WHERE tgrelid = 'notes'::regclass ORDER BY tgname;
INSERT INTO notes (id) SELECT generate_series(1, 100);
BEGIN;
SET LOCAL timezone = 'Asia/Tokyo';
UPDATE notes SET body = 'new', changed = NULL WHERE id < 3 RETURNING id, changed = now(), local = localtimestamp;
INSERT INTO notes (id) VALUES (3), (101) ON CONFLICT (id) DO UPDATE SET id = 3 RETURNING id, changed = now(), local;
COMMIT;
SELECT count(*) FROM notes WHERE changed <> '2001-01-01';

CREATE TABLE wrong (n int);
INSERT INTO wrong VALUES (1);
CREATE TRIGGER stamp BEFORE INSERT OR UPDATE ON wrong FOR EACH ROW EXECUTE FUNCTION moddatetime(n);
INSERT INTO wrong VALUES (2);
UPDATE wrong SET n = 2;
CREATE OR REPLACE TRIGGER stamp BEFORE UPDATE ON wrong FOR EACH ROW EXECUTE FUNCTION moddatetime(missing);
UPDATE wrong SET n = 2;
CREATE OR REPLACE TRIGGER stamp BEFORE UPDATE ON wrong FOR EACH ROW EXECUTE FUNCTION moddatetime();
UPDATE wrong SET n = 2;
CREATE OR REPLACE TRIGGER stamp AFTER UPDATE ON wrong FOR EACH ROW EXECUTE FUNCTION moddatetime(n);
UPDATE wrong SET n = 2;
CREATE OR REPLACE TRIGGER stamp BEFORE UPDATE ON wrong EXECUTE FUNCTION moddatetime(n);
UPDATE wrong SET n = 2;
DROP TABLE wrong;
DROP TRIGGER stamp_local ON notes;
DROP EXTENSION moddatetime;
DROP EXTENSION moddatetime CASCADE;

SELECT count(*), count(DISTINCT id) FROM notes TABLESAMPLE SYSTEM_ROWS (10);
SELECT count(*) FROM notes TABLESAMPLE system_rows (0);
SELECT count(*) FROM notes TABLESAMPLE system_rows (1000) WHERE id <= 50;
SELECT n, (SELECT count(*) FROM notes TABLESAMPLE system_rows (n)) FROM generate_series(1, 3) n;
SELECT count(*) FROM (SELECT id FROM notes TABLESAMPLE system_rows (4) FOR UPDATE) locked;
CREATE VIEW few AS SELECT id FROM notes TABLESAMPLE system_rows (5);
SELECT count(*) FROM few;
SELECT pg_get_viewdef('few');
DROP VIEW few;
SELECT id FROM notes TABLESAMPLE system_rows (-1);
SELECT id FROM notes TABLESAMPLE system_rows (NULL);
SELECT id FROM notes TABLESAMPLE system_rows (1) REPEATABLE (1);
DROP EXTENSION tsm_system_rows;
SELECT id FROM notes TABLESAMPLE system_rows (1);

SET client_min_messages = warning;
DROP SCHEMA ext_small CASCADE;
