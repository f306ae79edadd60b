-- A body that is a string compares by the collation of its call. One with RETURN or BEGIN ATOMIC is bound when it is made.
CREATE SCHEMA collations_in_bodies;
SET search_path = collations_in_bodies;
CREATE DOMAIN word AS text COLLATE "en-x-icu";
CREATE TABLE t (s text COLLATE "en-x-icu");
INSERT INTO t VALUES ('B');
CREATE FUNCTION quoted(p text) RETURNS text LANGUAGE sql AS $$ SELECT greatest(p, 'a') || (p < 'a') $$;
CREATE FUNCTION returned(p text) RETURNS text RETURN greatest(p, 'a') || (p < 'a');
CREATE FUNCTION twice(p text) RETURNS text BEGIN ATOMIC SELECT 1; SELECT greatest(p, 'a') || (p < 'a'); END;
CREATE FUNCTION listed(p text) RETURNS SETOF text STABLE BEGIN ATOMIC SELECT v FROM (VALUES (p), ('a')) l (v) ORDER BY v; END;
CREATE FUNCTION of_word(p word) RETURNS text RETURN greatest(p, 'a') || (p < 'a');
SELECT quoted(s), returned(s), twice(s), of_word(s), returned(s) < 'B' FROM t;
SELECT quoted('B' COLLATE "en-x-icu"), returned('B' COLLATE "en-x-icu"), of_word('B' COLLATE "C"), of_word('B');
SELECT array(SELECT * FROM listed(s)) FROM t;
SET client_min_messages = warning;
DROP SCHEMA collations_in_bodies CASCADE;
