-- As a dump makes them: the search path is empty, and what the bodies of functions name comes later.
CREATE SCHEMA functions_restored;
SET search_path = '';
SET check_function_bodies = off;
CREATE FUNCTION functions_restored.twice(n int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT plus(n, n)';
CREATE FUNCTION functions_restored.known(c text) RETURNS bool LANGUAGE sql STABLE AS 'SELECT EXISTS (SELECT FROM colors WHERE name = c)';
CREATE FUNCTION functions_restored.all_colors() RETURNS SETOF text LANGUAGE sql STABLE AS 'SELECT name FROM functions_restored.colors';
CREATE TABLE functions_restored.things (n int DEFAULT functions_restored.twice(2), color text CHECK (functions_restored.known(color)));
CREATE VIEW functions_restored.shown AS
    SELECT functions_restored.twice(n), functions_restored.known(c) FROM functions_restored.things, functions_restored.all_colors() c;
COPY functions_restored.things FROM stdin;
\.
CREATE TABLE functions_restored.colors (name text);
CREATE FUNCTION functions_restored.plus(a int, b int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT a + b';
\set VERBOSITY sqlstate
SELECT functions_restored.twice(1);
\set VERBOSITY default
RESET check_function_bodies;
SET search_path = functions_restored;
INSERT INTO colors VALUES ('red');
INSERT INTO things (color) VALUES ('red') RETURNING *;
INSERT INTO things (color) VALUES ('green');
SELECT * FROM shown;
SET client_min_messages = warning;
DROP SCHEMA functions_restored CASCADE;
