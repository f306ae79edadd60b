-- An array type makes way for a table or type that wants its name, and takes more underscores where its own is taken.
CREATE SCHEMA array_names;
SET search_path = array_names;
CREATE VIEW names AS SELECT t.typname, a.typname AS array_name FROM pg_type t JOIN pg_type a ON a.oid = t.typarray
  WHERE t.typnamespace = current_schema::regnamespace AND t.typname <> 'names' ORDER BY t.typname::text COLLATE "C";
CREATE TABLE users (a int);
CREATE TABLE lists (l users[]);
INSERT INTO lists VALUES (ARRAY[ROW(1)::users]);
CREATE TABLE _users (a int);
CREATE TABLE _b (a int);
CREATE TABLE b (a int);
CREATE TABLE c (a int);
ALTER TABLE c RENAME TO _c;
TABLE names;
SELECT l, pg_typeof(l) FROM lists;
ALTER TABLE _c RENAME TO c;
DROP TABLE _users;
ALTER TABLE users ADD CHECK (a > 0);
TABLE names;
CREATE TABLE x (a int);
CREATE TABLE later (a int);
ALTER TABLE x RENAME TO _later;
CREATE TYPE _e AS ENUM ('a');
CREATE TABLE e (a int);
CREATE TYPE mood AS ENUM ('a');
CREATE VIEW _mood AS SELECT '{a}'::mood[] AS m;
CREATE DOMAIN _c AS int;
CREATE TYPE _lists AS (a int);
TABLE _mood;
TABLE names;
-- No other type makes way.
ALTER TABLE e RENAME TO mood;
CREATE VIEW mood AS SELECT 1;
CREATE TABLE mood (a int);
CREATE SCHEMA array_names_2;
CREATE TABLE array_names_2.mood (a int);
ALTER TABLE array_names_2.mood SET SCHEMA array_names;
CREATE TEMP TABLE scratch (a int);
ALTER TABLE scratch RENAME TO _scratch;
DROP TABLE _scratch;
-- Long names are cut.
CREATE TABLE a23456789012345678901234567890123456789012345678901234567890123 (a int);
CREATE TABLE a23456789012345678901234567890123456789012345678901234567890124 (a int);
SELECT * FROM names WHERE typname LIKE 'a2%';
-- A table beside its copy, in a block.
BEGIN;
CREATE TABLE orders (a int);
CREATE TABLE _orders (LIKE orders);
INSERT INTO _orders VALUES (1);
DROP TABLE orders;
ALTER TABLE _orders RENAME TO orders;
COMMIT;
SELECT array_agg(o) FROM orders o;
SELECT * FROM names WHERE typname LIKE '%orders';
SET client_min_messages = warning;
DROP SCHEMA array_names, array_names_2 CASCADE;
