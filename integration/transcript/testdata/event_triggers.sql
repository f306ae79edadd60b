-- Event triggers, and the addresses of objects.
CREATE SCHEMA evt;
CREATE SCHEMA evt_log;
SET search_path = evt;
CREATE TABLE evt_log.log (n serial, event text, tag text);
CREATE FUNCTION evt_log.note() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO evt_log.log (event, tag) VALUES (tg_event, tg_tag); END $$;
CREATE FUNCTION evt_log.commands() RETURNS event_trigger LANGUAGE plpgsql AS $$
DECLARE r record;
BEGIN
  FOR r IN SELECT * FROM pg_event_trigger_ddl_commands() LOOP
    RAISE NOTICE '%: % % % % % %', tg_tag, r.command_tag, r.classid::regclass, r.objsubid, r.object_type, r.schema_name, r.object_identity;
  END LOOP;
END $$;
CREATE FUNCTION evt_log.dropped() RETURNS event_trigger LANGUAGE plpgsql AS $$
DECLARE r record;
BEGIN
  FOR r IN SELECT * FROM pg_event_trigger_dropped_objects() WHERE schema_name IS DISTINCT FROM 'pg_toast' AND object_identity !~ 'RI_Constraint'
      ORDER BY NOT original, object_type, object_identity LOOP
    RAISE NOTICE 'dropped: % % % % % % % % %', r.original, r.normal, r.is_temporary, r.object_type, r.schema_name, r.object_name, r.object_identity, r.address_names, r.address_args;
  END LOOP;
END $$;
CREATE FUNCTION evt_log.rewritten() RETURNS event_trigger LANGUAGE plpgsql AS $$
BEGIN RAISE NOTICE 'rewrite of %: %', pg_event_trigger_table_rewrite_oid()::regclass, pg_event_trigger_table_rewrite_reason(); END $$;
CREATE FUNCTION evt_log.refuse() RETURNS event_trigger LANGUAGE plpgsql AS $$ BEGIN RAISE EXCEPTION 'no % here', tg_tag; END $$;
SELECT evt_log.note();
SELECT * FROM pg_event_trigger_dropped_objects();
SELECT count(*) FROM pg_event_trigger_ddl_commands();
SELECT pg_event_trigger_table_rewrite_oid();
CREATE EVENT TRIGGER e ON nothing EXECUTE FUNCTION evt_log.note();
CREATE EVENT TRIGGER e ON sql_drop EXECUTE FUNCTION now();
CREATE EVENT TRIGGER e ON sql_drop WHEN tag IN ('drop role') EXECUTE FUNCTION evt_log.note();
CREATE EVENT TRIGGER e ON sql_drop WHEN tag IN ('drop nothing') EXECUTE FUNCTION evt_log.note();
CREATE EVENT TRIGGER e ON table_rewrite WHEN tag IN ('drop table') EXECUTE FUNCTION evt_log.note();
-- What they change is a part of the command's transaction.
CREATE EVENT TRIGGER at_start ON ddl_command_start EXECUTE FUNCTION evt_log.note();
CREATE EVENT TRIGGER at_start ON ddl_command_end EXECUTE FUNCTION evt_log.note();
CREATE EVENT TRIGGER at_drop ON sql_drop EXECUTE FUNCTION evt_log.note();
CREATE EVENT TRIGGER refusing ON ddl_command_end WHEN tag IN ('create view', 'CREATE SEQUENCE') EXECUTE FUNCTION evt_log.refuse();
COMMENT ON EVENT TRIGGER refusing IS 'no views';
\dy+
CREATE TABLE a (id int) PARTITION BY LIST (id);
CREATE VIEW v AS SELECT 1;
SELECT to_regclass('v');
BEGIN;
CREATE TABLE undone ();
ROLLBACK;
DO $$ BEGIN CREATE TABLE a1 PARTITION OF a FOR VALUES IN (1 + 1); END $$;
CREATE INDEX CONCURRENTLY ON a1 (id);
ALTER TABLE a DETACH PARTITION a1 CONCURRENTLY;
TRUNCATE a;
DROP TABLE IF EXISTS nothing;
ALTER EVENT TRIGGER at_start ENABLE REPLICA;
DROP TABLE a1;
SET session_replication_role = replica;
DROP TABLE a;
RESET session_replication_role;
SELECT event, tag FROM evt_log.log ORDER BY n;
DROP FUNCTION evt_log.refuse();
ALTER EVENT TRIGGER refusing DISABLE;
ALTER EVENT TRIGGER refusing RENAME TO at_drop;
ALTER EVENT TRIGGER refusing RENAME TO resting;
DROP EVENT TRIGGER at_start, at_drop;
DROP EVENT TRIGGER IF EXISTS at_drop;
-- What they are told.
CREATE EVENT TRIGGER commands ON ddl_command_end EXECUTE FUNCTION evt_log.commands();
CREATE EVENT TRIGGER dropped ON sql_drop EXECUTE FUNCTION evt_log.dropped();
CREATE EVENT TRIGGER rewritten ON table_rewrite EXECUTE FUNCTION evt_log.rewritten();
CREATE TABLE t (id serial PRIMARY KEY, s varchar(5) UNIQUE DEFAULT 'x', n int CHECK (n > 0));
CREATE TABLE IF NOT EXISTS t ();
CREATE TABLE u (id int GENERATED ALWAYS AS IDENTITY, t int REFERENCES t);
CREATE TABLE copied AS SELECT 1 AS one;
SELECT 1 AS one INTO selected;
CREATE VIEW v AS SELECT n FROM t;
CREATE MATERIALIZED VIEW m AS SELECT 1 AS one;
REFRESH MATERIALIZED VIEW m;
CREATE INDEX i ON t (n);
CREATE SEQUENCE q;
ALTER SEQUENCE q RESTART;
CREATE TYPE mood AS ENUM ('sad');
ALTER TYPE mood ADD VALUE 'glad';
CREATE TYPE pair AS (a int, b mood);
CREATE DOMAIN positive AS int CONSTRAINT above CHECK (VALUE > 0);
CREATE FUNCTION f(int, text, mood[]) RETURNS int LANGUAGE sql AS 'SELECT 1';
ALTER FUNCTION f STRICT;
CREATE FUNCTION nothing() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
CREATE TRIGGER g AFTER INSERT ON t EXECUTE FUNCTION nothing();
CREATE POLICY p ON t USING (n > 1);
CREATE AGGREGATE total(int) (sfunc = int4pl, stype = int);
CREATE OPERATOR === (function = int4eq, leftarg = int, rightarg = int);
CREATE STATISTICS st ON id, n FROM t;
COMMENT ON COLUMN t.s IS 'text';
GRANT SELECT ON t TO PUBLIC;
ALTER TABLE t RENAME s TO label;
ALTER TABLE t RENAME CONSTRAINT t_n_check TO positive;
ALTER TABLE copied RENAME TO kept;
ALTER TABLE t ALTER label TYPE varchar(9), ADD plain int DEFAULT 1;
ALTER TABLE u ALTER t TYPE bigint;
ALTER TABLE u ADD r float8 DEFAULT random(), ALTER t TYPE int;
ALTER TABLE kept SET UNLOGGED;
ALTER TABLE kept ADD more serial;
CREATE SCHEMA evt_more CREATE TABLE inside (a int) CREATE VIEW over AS SELECT 1;
SELECT o.*, a.object_names, a.object_args, pg_describe_object(classid, objid, objsubid), pg_get_object_address(a.type, a.object_names, a.object_args) = x AS again
FROM (VALUES ('table', '{t}', '{}'), ('table column', '{evt,t,label}', '{}'), ('default value', '{t,label}', '{}'), ('index', '{i}', '{}'),
  ('table constraint', '{t,positive}', '{}'), ('domain constraint', '{positive}', '{above}'), ('trigger', '{t,g}', '{}'), ('policy', '{t,p}', '{}'),
  ('rule', '{v,_RETURN}', '{}'), ('type', '{mood[]}', '{}'), ('type', '{int}', '{}'), ('function', '{f}', '{int,text,mood[]}'), ('aggregate', '{total}', '{int}'),
  ('operator', '{===}', '{int,int}'), ('operator', '{+}', '{int,int}'), ('cast', '{int8}', '{int4}'), ('collation', '{C}', '{}'), ('language', '{sql}', '{}'),
  ('operator class', '{btree,int4_ops}', '{}'), ('access method', '{btree}', '{}'), ('schema', '{evt}', '{}'), ('role', '{pg_monitor}', '{}'),
  ('statistics object', '{st}', '{}'), ('event trigger', '{dropped}', '{}'), ('extension', '{plpgsql}', '{}'), ('text search parser', '{default}', '{}')
  ) v (type, names, args), pg_get_object_address(type, names::text[], args::text[]) x, pg_identify_object(classid, objid, objsubid) o,
  pg_identify_object_as_address(classid, objid, objsubid) a ORDER BY o.type, identity;
SELECT pg_identify_object('pg_class'::regclass, 0, 0), pg_identify_object_as_address('pg_proc'::regclass, 0, 0);
SELECT pg_get_object_address('stone', '{a}', '{}');
SELECT pg_get_object_address('view', '{t}', '{}');
SELECT pg_get_object_address('schema', '{nothing}', '{}');
SELECT pg_get_object_address('cast', '{int}', '{}');
ALTER TABLE t ALTER plain DROP DEFAULT;
ALTER TABLE t DROP label;
DROP TRIGGER g ON t;
DROP TYPE pair;
DROP TYPE mood CASCADE;
DROP TABLE t CASCADE;
CREATE TEMP TABLE passing (a int DEFAULT 1);
DROP TABLE passing;
DROP SCHEMA evt_more CASCADE;
DROP EVENT TRIGGER commands, dropped, rewritten;
SET client_min_messages = warning;
DROP SCHEMA evt, evt_log CASCADE;
SELECT count(*) FROM pg_event_trigger;
