-- What the catalogs show of rewrites, locks, storage and definitions.
CREATE SCHEMA details;
SET search_path = details;

-- A rewrite gives a table and its indexes other files.
CREATE TABLE r (id int PRIMARY KEY, s text);
INSERT INTO r VALUES (1, 'a');
CREATE TABLE files AS SELECT oid AS id, relname, relfilenode AS was FROM pg_class WHERE relnamespace = 'details'::regnamespace AND relname ~ '^r';
CREATE VIEW moved AS SELECT f.relname, was <> relfilenode AS moved, pg_relation_filenode(oid) = relfilenode AS agrees FROM files f JOIN pg_class ON oid = id ORDER BY 1;
ALTER TABLE r ADD n int DEFAULT 3;
TABLE moved;
ALTER TABLE r ADD m serial;
TABLE moved;
SELECT attname FROM pg_attribute WHERE attrelid = 'r'::regclass AND atthasmissing;
SELECT pg_relation_filenode('moved');

-- The locks of a transaction are found by its id.
CREATE VIEW mine AS SELECT relname, mode FROM pg_locks JOIN pg_class c ON c.oid = relation
  WHERE relnamespace = 'details'::regnamespace AND relname <> 'mine' AND mode <> 'AccessShareLock' AND locktype = 'relation'
  AND virtualtransaction = (SELECT virtualtransaction FROM pg_locks WHERE transactionid = pg_current_xact_id()::xid) ORDER BY 1, 2;
CREATE TABLE child (id int);
ALTER TABLE child ADD CONSTRAINT k FOREIGN KEY (id) REFERENCES r NOT VALID;
BEGIN;
ALTER TABLE child VALIDATE CONSTRAINT k;
ALTER VIEW moved SET (security_barrier = on);
TABLE mine;
SELECT backend_xid = pg_current_xact_id()::xid FROM pg_stat_activity WHERE pid = pg_backend_pid();
ROLLBACK;
SELECT count(*) FROM pg_locks WHERE locktype = 'transactionid' AND pid = pg_backend_pid();

-- Children and indexes store a column as its table does.
CREATE TABLE p (a text, b text COMPRESSION pglz);
ALTER TABLE p ALTER a SET STORAGE main;
CREATE TABLE q (a text, b text COMPRESSION lz4);
CREATE TABLE c () INHERITS (p);
CREATE INDEX c_a ON c (a) INCLUDE (b);
SELECT attrelid::regclass, attname, attstorage, attcompression FROM pg_attribute WHERE attrelid IN ('c'::regclass, 'c_a'::regclass) AND attnum > 0 ORDER BY 1, 2;
SET client_min_messages = warning;
CREATE TABLE d () INHERITS (p, q);
CREATE TABLE d (b text COMPRESSION lz4) INHERITS (p);
RESET client_min_messages;
CREATE UNLOGGED SEQUENCE s;
SELECT relpersistence FROM pg_class WHERE oid = 's'::regclass;
ALTER SEQUENCE s SET LOGGED;
SELECT relpersistence FROM pg_class WHERE oid = 's'::regclass;

-- Definitions.
CREATE VIEW forms AS SELECT s = ANY ((SELECT ARRAY['a'])::text[]) AS a, COLLATION FOR (s) AS b, NORMALIZE(s) AS c, NORMALIZE(s, NFKD) AS d,
  s IS NFD NORMALIZED AS e, ('4' COLLATE "C")::int AS f, XMLELEMENT(NAME e, XMLATTRIBUTES(id), XMLFOREST(s, n AS "N")) AS g, XMLSERIALIZE(CONTENT 'a' AS text) AS h FROM r;
SELECT pg_get_viewdef('forms', true);
CREATE VIEW ranks AS SELECT rank(5, 'a') WITHIN GROUP (ORDER BY n, s DESC) FILTER (WHERE id > 0) FROM r;
SELECT pg_get_viewdef('ranks');
CREATE TABLE flags (a int, b bool);
CREATE INDEX flags_a ON flags (a) WHERE b::text > 'a';
ALTER TABLE flags ALTER b TYPE text;
SELECT pg_get_indexdef('flags_a'::regclass);
SELECT pg_get_functiondef('int4pl'::regproc);
SELECT pg_get_functiondef('interval_pl_time'::regproc);
CREATE FUNCTION all_r() RETURNS SETOF r LANGUAGE sql STABLE AS 'TABLE r';
SELECT pg_typeof(x), x, (x.*)::text FROM all_r() x;

-- A rule ON SELECT makes a view of an empty table.
CREATE TABLE later (a int);
CREATE VIEW above AS TABLE later;
INSERT INTO later VALUES (1);
CREATE RULE "_RETURN" AS ON SELECT TO later DO INSTEAD SELECT id AS a FROM r;
DELETE FROM later;
CREATE RULE "_RETURN" AS ON SELECT TO later DO INSTEAD SELECT id AS a, s FROM r;
CREATE RULE "_RETURN" AS ON SELECT TO later DO INSTEAD SELECT id AS a FROM r;
TABLE above;
CREATE OR REPLACE RULE "_RETURN" AS ON SELECT TO later DO INSTEAD SELECT 7 AS a;
TABLE above;
DROP RULE "_RETURN" ON later;

SELECT has_function_privilege('pg_monitor', 'pg_ls_logdir()', 'EXECUTE'), has_table_privilege('pg_read_all_stats', 'pg_shmem_allocations', 'SELECT');
VACUUM (PARALLEL -1) r;
VACUUM (PARALLEL 2, FULL) r;
CREATE SCHEMA details_more CREATE TEMP VIEW v AS SELECT 1;

SET client_min_messages = warning;
DROP SCHEMA details CASCADE;
