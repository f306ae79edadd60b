-- The names in a stored expression mean what they did when it was made. One role makes every kind of object that has an expression. Another
-- puts twins of all names first in its search path, each of which fails, and uses the objects.
CREATE ROLE names_owner;
CREATE ROLE names_user;
CREATE SCHEMA own AUTHORIZATION names_owner;
CREATE SCHEMA twins AUTHORIZATION names_user;
CREATE EXTENSION citext SCHEMA own;
GRANT USAGE ON SCHEMA own, twins TO PUBLIC;
ALTER DEFAULT PRIVILEGES FOR ROLE names_owner IN SCHEMA own GRANT ALL ON TABLES TO names_user;
ALTER DEFAULT PRIVILEGES FOR ROLE names_owner IN SCHEMA own GRANT ALL ON SEQUENCES TO names_user;

SET ROLE names_owner;
SET search_path = own;
CREATE TYPE mood AS ENUM ('sad', 'glad');
CREATE TYPE pair AS (n int, word citext);
CREATE COLLATION plain FROM "C";
CREATE TEXT SEARCH CONFIGURATION words (COPY = english);
CREATE SEQUENCE counter;
CREATE TABLE secrets (n int PRIMARY KEY, word citext);
INSERT INTO secrets VALUES (1, 'One'), (2, 'Two');
CREATE FUNCTION twice(n int) RETURNS int IMMUTABLE RETURN n + n;
CREATE FUNCTION near(a int, b int) RETURNS bool IMMUTABLE RETURN abs(a - b) < 2;
CREATE OPERATOR === (FUNCTION = near, LEFTARG = int, RIGHTARG = int);
CREATE FUNCTION score(m mood) RETURNS int IMMUTABLE RETURN CASE m WHEN 'glad' THEN 1 ELSE 0 END;
CREATE CAST (mood AS int) WITH FUNCTION score(mood) AS IMPLICIT;
CREATE FUNCTION is_score(m mood, n int) RETURNS bool IMMUTABLE RETURN score(m) = n;
CREATE OPERATOR = (FUNCTION = is_score, LEFTARG = mood, RIGHTARG = int);
CREATE FUNCTION label(s secrets) RETURNS text RETURN lower(s.word::text);
-- This one fails for the superuser who runs the script.
CREATE FUNCTION guarded(n int) RETURNS int IMMUTABLE LANGUAGE plpgsql SET search_path = pg_catalog AS $$
BEGIN
  IF current_user = session_user THEN RAISE 'the code of a role runs as a superuser'; END IF;
  RETURN n;
END $$;

-- Bodies. Each is there twice: a definer's is called, and the other may become a part of the caller's statement.
DO $do$
DECLARE
  f record;
BEGIN
  FOR f IN SELECT * FROM (VALUES
    ('functions', $$RETURN format('<%s>', lower(k)) || twice(1)$$),
    ('operators', $$RETURN concat(1 + 2, 1 === 2, k = 'a', - length(k), 1 === ANY (ARRAY[2]), 1 === ANY (SELECT 2))$$),
    ('unwritten', $$RETURN concat(k IN ('a', 'b'), k LIKE 'A%', 1 BETWEEN 0 AND 2, nullif(k, 'a'), k IS DISTINCT FROM 'a', CASE k WHEN 'A' THEN 1 END,
      (1, k) = (1, 'A'::text), CASE 'glad'::mood WHEN 1 THEN 'glad' END)$$),
    ('extension', $$RETURN concat(k::citext = 'a', k::citext IN ('a', 'b'), CASE k::citext WHEN 'a' THEN 1 END, strpos(k::citext, 'a'::citext))$$),
    ('types', $$RETURN concat('glad'::mood, mood('sad'), '{sad}'::mood[], twice('glad'::mood), ROW(1, k)::pair)$$),
    ('constants', $$RETURN concat(nextval('counter') > 0, to_tsvector('words', 'Rights'), 'secrets'::regclass::oid = 'own.secrets'::regclass::oid,
      k < 'a' COLLATE plain, extract(month FROM '01/02/2020'::date), length('a\'))$$),
    ('tables', $$RETURN (SELECT string_agg(s.label, ',' ORDER BY n) FROM secrets s JOIN secrets t USING (n) WHERE n > 0)$$),
    ('shadowed', $$BEGIN ATOMIC WITH secrets AS (SELECT word FROM secrets WHERE n = 2) SELECT word::text FROM secrets; END$$),
    ('writes', $$BEGIN ATOMIC
      INSERT INTO secrets VALUES (1 + 2, lower(k)) ON CONFLICT (n) DO UPDATE SET word = lower(excluded.word::text) WHERE secrets.n > 0;
      MERGE INTO secrets USING (SELECT twice(1) + 1 AS m) AS new ON n = m AND word = 'A' WHEN MATCHED AND n === 4 THEN UPDATE SET word = lower(k) || '!';
      UPDATE secrets SET word = word::text || '?' WHERE n = 3;
      WITH gone AS (DELETE FROM secrets WHERE n > 2 RETURNING word) SELECT word::text FROM gone;
    END$$)) AS v (name, body)
  LOOP
    EXECUTE format('CREATE FUNCTION %s(k text) RETURNS text SECURITY DEFINER %s', 'definer_' || f.name, f.body);
    EXECUTE format('CREATE FUNCTION %s(k text) RETURNS text %s', 'invoker_' || f.name, f.body);
  END LOOP;
END $do$;
CREATE FUNCTION rows_above(low int) RETURNS SETOF secrets STABLE BEGIN ATOMIC SELECT * FROM secrets WHERE n > low; END;
CREATE FUNCTION is_one(p pair) RETURNS bool RETURN p.n = 1 AND p.word = 'ONE';
CREATE PROCEDURE touch(k text) SECURITY DEFINER BEGIN ATOMIC UPDATE secrets SET word = word WHERE n = length(lower(k)); END;
CREATE FUNCTION with_default(k text DEFAULT lower('A') || twice(1 + 1)) RETURNS text SECURITY DEFINER RETURN k;
CREATE FUNCTION step(state int, n int) RETURNS int RETURN state + twice(n);
CREATE AGGREGATE total(int) (SFUNC = step, STYPE = int, INITCOND = '0');
-- A function that a body calls still has the path of the caller.
CREATE FUNCTION quoted(k text) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT lower(k)';
CREATE FUNCTION calls_quoted(k text) RETURNS text RETURN quoted(k);

-- All other kinds.
CREATE DOMAIN small AS int DEFAULT twice(1 + 1) CHECK (twice(VALUE) < 100 AND NOT VALUE === 40);
CREATE TABLE items (
  id int PRIMARY KEY DEFAULT nextval('counter') + 100,
  word text DEFAULT lower('A') || 'b' CHECK (lower(word) <> 'bad' AND twice(length(word)) > 0),
  size small,
  feeling mood DEFAULT 'glad'::mood,
  doubled int GENERATED ALWAYS AS (twice(id) + length(lower(word))) STORED,
  CHECK (guarded(id) > 0 AND NOT id === 50),
  EXCLUDE USING btree ((lower(word) || twice(id)) WITH =) WHERE (id + 1 > 0));
CREATE UNIQUE INDEX items_lower ON items (lower(word), twice(id)) WHERE id + 1 > 0;
CREATE INDEX items_guarded ON items (guarded(id + 1));
CREATE STATISTICS items_statistics ON lower(word), (twice(id) + 1), guarded(id) FROM items;
CREATE TABLE children (id int DEFAULT twice(1) - 1 REFERENCES items ON UPDATE CASCADE ON DELETE SET DEFAULT CHECK (twice(id) > 0));
CREATE TABLE log (line text);
CREATE FUNCTION tell() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN RAISE NOTICE '% of % as %', TG_OP, TG_TABLE_NAME, current_user; RETURN NEW; END$$;
CREATE TRIGGER tell BEFORE UPDATE ON children FOR EACH ROW WHEN (twice(new.id) + 1 > 0 AND lower('A') = 'a') EXECUTE FUNCTION tell();
CREATE RULE logged AS ON DELETE TO items WHERE old.id + 1 > 0 DO ALSO INSERT INTO log SELECT lower(old.word) || twice(old.id) FROM secrets WHERE n = 1;
CREATE TABLE parts (n int, word text) PARTITION BY LIST ((lower(word) || twice(n)));
CREATE TABLE part_a PARTITION OF parts FOR VALUES IN ('a2');
CREATE TABLE part_rest PARTITION OF parts DEFAULT;
CREATE VIEW shown AS SELECT n + 1 AS next, lower(word::text), twice(n), word = 'ONE' AS is_one, 'glad'::mood, format('<%s>', word::text) FROM secrets WHERE n > 0;
CREATE VIEW shown_near AS SELECT n FROM secrets WHERE n === 0;
CREATE VIEW shown_shadowed AS WITH secrets AS (SELECT n FROM secrets) SELECT count(*) FROM secrets;
CREATE VIEW checked AS SELECT * FROM log WHERE lower(line) <> 'bad' WITH CHECK OPTION;
CREATE MATERIALIZED VIEW kept AS SELECT guarded(n + 1), lower(word::text), invoker_functions('A') FROM secrets;
CREATE UNIQUE INDEX ON kept (guarded);
CREATE TABLE policed (n int, word text);
INSERT INTO policed VALUES (1, 'A'), (2, 'B'), (9, 'A');
ALTER TABLE policed ENABLE ROW LEVEL SECURITY;
CREATE POLICY some_rows ON policed USING (definer_functions(word) = '<a>2' AND n IN (SELECT n FROM secrets)) WITH CHECK (lower(word) = 'a' AND n === 1);
RESET ROLE;
CREATE TABLE published (n int PRIMARY KEY, word text COLLATE "und-x-icu");
CREATE PUBLICATION names_published FOR TABLE published WHERE (n + 1 > 0 AND lower(word) <> 'c' AND word > 'b') WITH (publish = 'insert');
SELECT slot_name FROM pg_create_logical_replication_slot('stored_names', 'pgoutput');
INSERT INTO published VALUES (1, 'a'), (2, 'C'), (3, 'D'), (4, 'e');

-- The twins.
SET ROLE names_user;
SET search_path = twins;
DO $do$
DECLARE
  t record;
  body CONSTANT text := $$ IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RAISE ''a twin has run''; END'$$;
BEGIN
  FOR t IN SELECT * FROM (VALUES ('format(text, text)', 'text'), ('lower(text)', 'text'), ('length(text)', 'int'), ('abs(int)', 'int'), ('twice(int)', 'int'),
    ('twice(own.mood)', 'int'), ('guarded(int)', 'int'), ('score(own.mood)', 'int'), ('label(own.secrets)', 'text'), ('nextval(text)', 'bigint'),
    ('to_tsvector(text, text)', 'tsvector'), ('strpos(own.citext, own.citext)', 'int'), ('quoted(text)', 'text')) AS v (name, result)
  LOOP
    EXECUTE 'CREATE FUNCTION ' || t.name || ' RETURNS ' || t.result || body;
  END LOOP;
  FOR t IN SELECT row_number() OVER () AS n, * FROM (
    SELECT name, type AS l, type AS r, 'bool' AS result FROM unnest('{=,<>,<,>,<=,>=,===,~~}'::text[]) AS name, unnest('{int,text,own.citext}'::text[]) AS type
    UNION ALL VALUES ('+', 'int', 'int', 'int'), ('-', 'int', 'int', 'int'), ('||', 'text', 'text', 'text'), ('||', 'text', 'int', 'text'), ('=', 'own.mood', 'int', 'bool')) AS v
  LOOP
    EXECUTE pg_catalog.format('CREATE FUNCTION twin%s(%s, %s) RETURNS %s %s', t.n, t.l, t.r, t.result, body);
    EXECUTE pg_catalog.format('CREATE OPERATOR %s (FUNCTION = twin%s, LEFTARG = %s, RIGHTARG = %s)', t.name, t.n, t.l, t.r);
  END LOOP;
END $do$;
CREATE DOMAIN mood AS text CHECK (false);
CREATE DOMAIN citext AS text CHECK (false);
CREATE DOMAIN pair AS text CHECK (false);
CREATE COLLATION plain FROM "und-x-icu";
CREATE TEXT SEARCH CONFIGURATION words (COPY = simple);
CREATE SEQUENCE counter MINVALUE -9 START -9;
CREATE TABLE secrets (twin int);
CREATE TABLE log (twin int);
CREATE TEMPORARY TABLE secrets (twin int);
CREATE TEMPORARY TABLE log (twin int);
CREATE TEMPORARY TABLE counter (twin int);
CREATE TEMPORARY TABLE mood (twin int);
SET search_path = pg_temp, twins, pg_catalog, own;
SET DateStyle = 'ISO, DMY';
SET standard_conforming_strings = off;
\set VERBOSITY terse
SELECT lower('A');
SELECT 1 + 1;
SELECT calls_quoted('A');

SELECT definer_functions('A'), invoker_functions('A');
SELECT definer_operators('A'), invoker_operators('A');
SELECT definer_unwritten('A'), invoker_unwritten('A');
SELECT definer_extension('A'), invoker_extension('A');
SELECT definer_types('A'), invoker_types('A');
SELECT definer_constants('B'), invoker_constants('B');
SELECT definer_tables('A'), invoker_tables('A');
SELECT definer_shadowed('A'), invoker_shadowed('A');
SELECT definer_writes('A'), invoker_writes('A');
SELECT * FROM rows_above(1);
SELECT is_one(ROW(1, 'one')), is_one(p) FROM (SELECT '(1,two)'::own.pair) AS v (p);
CALL touch('A');
SELECT with_default(), total(n) FROM own.secrets;
RESET standard_conforming_strings;

INSERT INTO items (id, word) VALUES (1, 'X'), (2, 'Y'), (3, 'Z') RETURNING *;
INSERT INTO items DEFAULT VALUES RETURNING word, size;
INSERT INTO items (id, word) VALUES (4, 'BAD');
INSERT INTO items (id) VALUES (51);
INSERT INTO items (id, size) VALUES (4, 41);
SELECT 7::small;
INSERT INTO children VALUES (2), (3);
UPDATE items SET id = 20 WHERE id OPERATOR(pg_catalog.=) 2 RETURNING doubled;
DELETE FROM items WHERE id OPERATOR(pg_catalog.=) 3;
SELECT * FROM children ORDER BY id;
INSERT INTO parts VALUES (1, 'A'), (2, 'A') RETURNING tableoid::regclass;
SELECT * FROM shown ORDER BY next;
TABLE shown_near;
TABLE shown_shadowed;
INSERT INTO checked VALUES ('good');
INSERT INTO checked VALUES ('BAD');
SELECT * FROM own.log ORDER BY line;
TABLE policed;
INSERT INTO policed VALUES (2, 'A');
INSERT INTO policed VALUES (2, 'B');

-- A superuser with the same path maintains the objects, and reads the publication. Only the rows 3 and 4 pass its filter.
RESET ROLE;
ANALYZE items;
VACUUM (ANALYZE) items;
VACUUM FULL items;
REINDEX TABLE items;
REINDEX INDEX CONCURRENTLY items_guarded;
CLUSTER items USING items_guarded;
CREATE INDEX ON items (own.guarded(id), own.twice(id));
CREATE INDEX CONCURRENTLY ON items (own.guarded(doubled)) WHERE own.near(own.guarded(id), 1);
REFRESH MATERIALIZED VIEW kept;
REFRESH MATERIALIZED VIEW CONCURRENTLY kept;
SELECT * FROM kept ORDER BY 1;
SELECT encode(substr(data, 14), 'escape') AS inserted
FROM pg_logical_slot_get_binary_changes('stored_names', NULL, NULL, 'proto_version', '1', 'publication_names', 'names_published')
WHERE get_byte(data, 0) OPERATOR(pg_catalog.=) 73;
SELECT pg_drop_replication_slot('stored_names');
SELECT lo_unlink(lo_from_bytea(0, 'large'));
DISCARD TEMP;
SET search_path = own;
RESET DateStyle;

-- What comes later does not take the place of what was meant: a closer overload, or a cast.
CREATE TYPE twins.level AS ENUM ('low');
ALTER TYPE twins.level OWNER TO names_user;
CREATE FUNCTION wide(n numeric) RETURNS text RETURN 'wide';
CREATE FUNCTION later() RETURNS text SECURITY DEFINER RETURN wide(1) || 'low'::twins.level::text;
CREATE VIEW later AS SELECT wide(1), 'low'::twins.level::text AS cast;
CREATE FUNCTION wide(n int) RETURNS text RETURN 'narrow';
SET ROLE names_user;
CREATE FUNCTION twins.as_text(twins.level) RETURNS text LANGUAGE plpgsql AS $$BEGIN RAISE 'a twin has run'; END$$;
CREATE CAST (twins.level AS text) WITH FUNCTION twins.as_text(twins.level) AS IMPLICIT;
RESET ROLE;
SELECT later(), * FROM later;

-- A role that replaces its own function does not change the checks and indexes of another.
CREATE TABLE strict (word text CHECK (quoted(word) <> 'bad'));
CREATE UNIQUE INDEX strict_quoted ON strict (quoted(word));
SET ROLE names_user;
SET search_path = twins, pg_catalog;
CREATE OR REPLACE FUNCTION lower(text) RETURNS text IMMUTABLE RETURN 'twin';
RESET ROLE;
SET search_path = own;
INSERT INTO strict VALUES ('BAD');
INSERT INTO strict VALUES ('a'), ('b');
INSERT INTO strict VALUES ('A');

-- A body keeps what it names from being dropped, and follows it to other names.
DROP OPERATOR === (int, int);
DROP COLLATION plain;
DROP TEXT SEARCH CONFIGURATION words;
DROP SEQUENCE counter;
DROP TYPE pair;
DROP CAST (mood AS int);
ALTER FUNCTION twice RENAME TO double;
ALTER TABLE secrets RENAME TO hidden;
ALTER TYPE mood RENAME TO feeling;
ALTER COLLATION plain RENAME TO bytewise;
ALTER SEQUENCE counter RENAME TO numbers;
CREATE TABLE secrets (twin int);
SELECT definer_functions('A'), definer_types('A'), invoker_types('A'), definer_writes('A'), invoker_tables('A');
SELECT pg_get_function_sqlbody('definer_functions'::regproc);
SELECT pg_get_function_sqlbody('rows_above'::regproc);
ALTER SCHEMA own RENAME TO moved;
SELECT moved.definer_operators('A'), moved.invoker_extension('A'), moved.invoker_types('A'), moved.definer_writes('A'), moved.definer_shadowed('A');
SELECT pg_get_function_sqlbody('moved.definer_functions'::regproc);
CREATE FUNCTION moved.printed(k moved.citext) RETURNS bool RETURN k OPERATOR(moved.=) 'a' AND 1 OPERATOR(moved.===) 2 AND 'sad'::moved.feeling IS NULL;
SELECT pg_get_functiondef('moved.printed'::regproc);
CREATE FUNCTION moved.printed_too() RETURNS text RETURN concat('moved.double'::regproc, 'moved.feeling'::regtype, '{moved.hidden}'::regclass[], 1 OPERATOR(moved.===) ANY (SELECT 2));
SELECT pg_get_function_sqlbody('moved.printed_too'::regproc);
-- What is printed can be restored, as from a dump.
DO $$ BEGIN
  EXECUTE pg_get_functiondef('moved.definer_writes'::regproc);
  EXECUTE pg_get_functiondef('moved.definer_operators'::regproc);
  EXECUTE pg_get_functiondef('moved.definer_constants'::regproc);
END $$;
SELECT moved.definer_writes('A'), moved.definer_operators('A'), moved.definer_constants('B');

SET client_min_messages = warning;
DROP PUBLICATION names_published;
DROP SCHEMA moved, twins CASCADE;
DROP OWNED BY names_owner, names_user;
DROP ROLE names_owner, names_user;
