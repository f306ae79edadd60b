-- Tables of a composite type.
CREATE SCHEMA typed;
SET search_path = typed;
CREATE TYPE person AS (id int, name text);
CREATE TABLE people OF person (id PRIMARY KEY, name WITH OPTIONS DEFAULT 'nobody', CHECK (id > 0));
CREATE TABLE bad OF person (age NOT NULL);
CREATE TABLE bad OF person (id NOT NULL, id DEFAULT 1);
CREATE TABLE bad OF people;
CREATE TABLE child () INHERITS (people);
INSERT INTO people VALUES (1, DEFAULT);
\d people
ALTER TABLE people ADD age int;
ALTER TABLE people DROP name;
ALTER TABLE people RENAME name TO called;
ALTER TYPE person ADD ATTRIBUTE age int;
ALTER TYPE person ADD ATTRIBUTE age int CASCADE, ADD ATTRIBUTE gone int CASCADE;
ALTER TYPE person ALTER ATTRIBUTE id TYPE numeric CASCADE;
ALTER TYPE person RENAME ATTRIBUTE name TO called;
ALTER TYPE person RENAME ATTRIBUTE name TO called CASCADE;
ALTER TYPE person DROP ATTRIBUTE gone CASCADE;
SELECT *, pg_typeof(id) FROM people;
SELECT * FROM child;
CREATE TABLE plain (LIKE person, extra int);
ALTER TABLE plain OF person;
ALTER TABLE plain DROP extra;
ALTER TABLE plain NOT OF;
ALTER TABLE plain OF person;
SELECT table_name, is_typed, user_defined_type_name FROM information_schema.tables WHERE table_schema = 'typed' ORDER BY 1;
DROP TYPE person;
-- The end.
ALTER TABLE plain NOT OF;
DROP TYPE person CASCADE;
SET client_min_messages = warning;
DROP SCHEMA typed CASCADE;
