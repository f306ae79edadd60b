CREATE VIEW members AS SELECT extname, pg_describe_object(classid, objid, 0) AS member
FROM pg_depend JOIN pg_extension x ON refobjid = x.oid AND refclassid = 'pg_extension'::regclass AND deptype = 'e' WHERE extname IN ('fleet', 'units', 'settled');
CREATE VIEW installed AS SELECT extname, extversion, extnamespace::regnamespace, extrelocatable, extconfig::regclass[], extcondition, obj_description(oid) FROM pg_extension;
CREATE SCHEMA port;
CREATE SCHEMA "odd'name";
CREATE ROLE clerk;

-- What cannot be installed.
CREATE EXTENSION fleet;
CREATE EXTENSION fleet VERSION '9' CASCADE;
CREATE EXTENSION fleet VERSION '../1';
CREATE EXTENSION "../fleet";
CREATE EXTENSION "a--b";
CREATE EXTENSION fleet SCHEMA nowhere;
CREATE EXTENSION fleet SCHEMA "odd'name" CASCADE;
CREATE EXTENSION hen CASCADE;
CREATE EXTENSION settled SCHEMA port;
SET ROLE clerk;
CREATE EXTENSION units;
RESET ROLE;
BEGIN READ ONLY;
CREATE EXTENSION settled;
ROLLBACK;
SELECT pg_extension_config_dump('members', '');
BEGIN;
CREATE EXTENSION fleet CASCADE;
SELECT boats();
ROLLBACK;
SELECT * FROM installed ORDER BY 1;

CREATE EXTENSION settled;
CREATE EXTENSION fleet VERSION '1.0' SCHEMA port CASCADE;
CREATE EXTENSION fleet;
CREATE EXTENSION IF NOT EXISTS fleet;
SHOW search_path;
SELECT * FROM installed ORDER BY 1;
SELECT * FROM members ORDER BY 1, 2;
SELECT port.old(), port.boats();

-- Members go only with their extension.
DROP TABLE port.boat CASCADE;
DROP VIEW port.sloops;
DROP FUNCTION port.old();
DROP TYPE port.rig CASCADE;
DROP TYPE port.place;
DROP DOMAIN port.metres;
DROP AGGREGATE port.longest(port.metres);
DROP OPERATOR port.>>> (port.metres, port.metres);
DROP SCHEMA fleet_private;
DROP SCHEMA home;
DROP EXTENSION units;

-- Updates.
ALTER EXTENSION fleet UPDATE;
ALTER EXTENSION fleet UPDATE;
ALTER EXTENSION fleet UPDATE TO '1.0';
ALTER EXTENSION nothing UPDATE;
SELECT port.boats();
CREATE FUNCTION port.taken() RETURNS int LANGUAGE sql AS 'SELECT 1';
ALTER EXTENSION fleet UPDATE TO '1.2';
ALTER EXTENSION fleet ADD FUNCTION port.taken();
ALTER EXTENSION fleet UPDATE TO '1.3';
SELECT extversion, port.taken(), to_regclass('port.half') FROM installed WHERE extname = 'fleet';
ALTER EXTENSION fleet UPDATE TO '1.2';
SELECT * FROM members WHERE extname = 'fleet' ORDER BY 2;
SELECT * FROM pg_extension_update_paths('fleet') ORDER BY 1, 2;

-- ADD and DROP.
CREATE TABLE extra (n int);
CREATE INDEX extra_n ON extra (n);
ALTER EXTENSION fleet ADD TABLE extra;
ALTER EXTENSION citext ADD TABLE extra;
ALTER EXTENSION units DROP TABLE extra;
ALTER EXTENSION fleet ADD INDEX extra_n;
ALTER EXTENSION fleet ADD SCHEMA port;
ALTER EXTENSION fleet ADD VIEW extra;
DROP TABLE extra;
ALTER EXTENSION fleet DROP TABLE extra;
ALTER EXTENSION citext ADD TABLE extra;
DROP TABLE extra;
ALTER EXTENSION citext DROP TABLE extra;
SET ROLE clerk;
ALTER EXTENSION fleet ADD TABLE extra;
ALTER EXTENSION fleet UPDATE;
DROP EXTENSION fleet;
RESET ROLE;
DROP TABLE extra;

-- Moving.
ALTER EXTENSION fleet SET SCHEMA public;
ALTER EXTENSION units SET SCHEMA public;
SELECT * FROM members WHERE extname = 'units' ORDER BY 2;
INSERT INTO port.boat (name, rig, length) VALUES ('Gull', 'sloop', 7), ('Tern', 'ketch', 11);
SELECT longest(length) FROM port.boat;

-- What depends on members, and what members depend on.
BEGIN;
CREATE VIEW counted AS SELECT port.boats();
CREATE TABLE crew (boat int REFERENCES port.boat, rig port.rig);
CREATE TABLE fleet_private.mine (n int);
SAVEPOINT before;
DROP EXTENSION fleet;
ROLLBACK TO before;
DROP EXTENSION fleet CASCADE;
SELECT relname FROM pg_class WHERE relnamespace = 'port'::regnamespace;
SELECT count(*) FROM pg_namespace WHERE nspname = 'fleet_private';
ROLLBACK TO before;
DROP SCHEMA port CASCADE;
SELECT extname FROM installed ORDER BY 1;
ROLLBACK;
BEGIN;
CREATE TYPE colour AS ENUM ('red');
CREATE FUNCTION home.paint(colour) RETURNS int LANGUAGE sql AS 'SELECT 1';
ALTER EXTENSION settled ADD FUNCTION home.paint(colour);
DROP TYPE colour CASCADE;
SELECT count(*), to_regclass('home.one') FROM installed WHERE extname = 'settled';
ROLLBACK;
DROP VIEW members, installed;
DROP TABLE port.scratch;
