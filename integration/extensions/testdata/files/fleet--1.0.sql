\echo Use "CREATE EXTENSION fleet" to load this file. \quit
CREATE TYPE rig AS ENUM ('sloop', 'ketch');
CREATE TYPE place AS (pier int, berth int);
CREATE TABLE boat (id serial PRIMARY KEY, name citext UNIQUE, rig rig, length metres, shipped bool DEFAULT false);
INSERT INTO boat (id, name, shipped) VALUES (-1, 'tender', true);
SELECT pg_extension_config_dump('boat', 'WHERE NOT shipped');
SELECT pg_extension_config_dump('boat_id_seq', '');
CREATE TABLE scratch (n int);
CREATE VIEW sloops AS SELECT name FROM boat WHERE rig = 'sloop';
CREATE FUNCTION boats() RETURNS bigint LANGUAGE sql AS 'SELECT count(*) FROM @extschema@.boat';
CREATE FUNCTION old() RETURNS text LANGUAGE plpgsql AS $$ BEGIN RETURN '@extowner@'; END $$;
CREATE SCHEMA fleet_private;
DO $$ BEGIN CREATE TABLE fleet_private.log (at int); RAISE NOTICE 'not shown'; END $$;
CREATE TEMPORARY TABLE passing (n int);
DROP TABLE passing;
