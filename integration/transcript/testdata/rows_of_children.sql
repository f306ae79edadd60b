-- The row of a partition, a child or a typed table is a value of its parent's type, whatever the order of its columns.
CREATE SCHEMA rows_of_children;
SET search_path = rows_of_children;
CREATE TABLE p (id int, v text) PARTITION BY LIST (id);
CREATE TABLE c (v text, id int);
ALTER TABLE p ATTACH PARTITION c DEFAULT;
CREATE TABLE history (r p);
CREATE FUNCTION label(p) RETURNS text LANGUAGE plpgsql AS $$ BEGIN RETURN $1.v; END $$;
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
	RAISE NOTICE '% % %', pg_typeof(new), label(new), label(old);
	INSERT INTO history VALUES (new), (old);
	RETURN new;
END $$;
CREATE TRIGGER note BEFORE INSERT ON p FOR EACH ROW EXECUTE FUNCTION note();
INSERT INTO p VALUES (1, 'a');
INSERT INTO history SELECT c FROM c;
\pset null NULL
TABLE history;
SELECT label(c), c::p, (c::p).id FROM c;

CREATE TABLE base (id int);
CREATE TABLE child (a int) INHERITS (base);
CREATE TABLE grandchild (b int) INHERITS (child);
INSERT INTO grandchild VALUES (1, 2, 3);
CREATE FUNCTION shown(base) RETURNS text LANGUAGE sql AS 'SELECT $1::text';
CREATE FUNCTION kind(base) RETURNS text RETURN 'base';
CREATE FUNCTION kind(child) RETURNS text RETURN 'child';
SELECT shown(g), g::base, g::child, kind(k) FROM grandchild g, child k;
SELECT shown(g), g::base FROM base LEFT JOIN grandchild g ON false;
SELECT base::child FROM base;
CREATE VIEW v AS SELECT shown(g), g::child AS k FROM grandchild g;
SELECT pg_get_viewdef('v');
TABLE v;

CREATE TYPE pair AS (x int, y text);
CREATE TABLE pairs OF pair;
INSERT INTO pairs VALUES (1, 'a');
CREATE FUNCTION first(pair) RETURNS int RETURN $1.x;
SELECT first(pairs), pg_typeof(pairs::pair) FROM pairs;
SET client_min_messages = warning;
DROP SCHEMA rows_of_children CASCADE;
