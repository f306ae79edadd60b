SET client_min_messages = notice;
CREATE SCHEMA own_names;
SET search_path = own_names;
-- A program's own functions, tables and columns keep names that PostgreSQL 16 to 18 have taken.
CREATE FUNCTION uuidv7() RETURNS uuid LANGUAGE sql AS $$ SELECT '00000000-0000-7000-8000-000000000001'::uuid $$;
CREATE FUNCTION array_sort(anyarray) RETURNS anyarray LANGUAGE sql AS 'SELECT $1';
CREATE FUNCTION date_add(timestamptz, interval) RETURNS text LANGUAGE sql AS $$ SELECT 'own' $$;
CREATE FUNCTION random(numeric, numeric) RETURNS text LANGUAGE sql AS $$ SELECT 'own' $$;
CREATE FUNCTION json_value(jsonb, text) RETURNS text LANGUAGE sql AS 'SELECT $1 ->> $2';
CREATE FUNCTION json_array(VARIADIC int[]) RETURNS int LANGUAGE sql AS 'SELECT cardinality($1)';
CREATE FUNCTION merge_action() RETURNS text LANGUAGE sql AS $$ SELECT 'own' $$;
CREATE AGGREGATE any_value(int) (sfunc = int4larger, stype = int);
CREATE AGGREGATE json_arrayagg(text) (sfunc = textcat, stype = text);
SELECT uuidv7(), array_sort(ARRAY[2, 1]), date_add(now(), '1 day'), random(1, 2), json_value('{"a": 1}', 'a'), json_array(5, 6), merge_action();
SELECT any_value(n), json_arrayagg(n::text ORDER BY n DESC), json_arrayagg(DISTINCT 'x'::text) FROM generate_series(1, 3) n;
SELECT json_object('{a,1}'), json_object('{a}', '{1}'), json('[1]'::text);
CREATE TABLE json_table (id uuid DEFAULT uuidv7(), system_user text, json int, format int, keep int, nested int, path int, error int, period int UNIQUE, storage int);
INSERT INTO json_table (system_user, json, format) VALUES ('me', 1, 2) RETURNING id, system_user, json_array(json, format);
CREATE VIEW own AS SELECT uuidv7(), json_value('{"a": 1}', 'a'), json format FROM json_table;
TABLE own;
-- old and new stay the names of tables and of a trigger's rows.
CREATE TABLE counts (n int, new int);
INSERT INTO counts AS old VALUES (1, 7) RETURNING old.n, new;
UPDATE counts SET n = 2 FROM (VALUES (5)) new(n) RETURNING new.n;
CREATE FUNCTION counted() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  UPDATE json_table SET json = json + 1 RETURNING NEW.n + json INTO NEW.n;
  RETURN NEW;
END $$;
CREATE TRIGGER counted BEFORE INSERT ON counts FOR EACH ROW EXECUTE FUNCTION counted();
INSERT INTO counts VALUES (10) RETURNING n;
SET client_min_messages = warning;
DROP SCHEMA own_names CASCADE;
