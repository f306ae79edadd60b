-- A variable or an argument that is declared with a composite type or as a table's row has that type, also while it is NULL.
CREATE SCHEMA row_variable_types;
SET search_path = row_variable_types;
CREATE TYPE pair AS (x int, y text);
CREATE TABLE t (id int, p pair);
CREATE FUNCTION kind(p pair) RETURNS text RETURN 'pair';
CREATE FUNCTION kind(r t) RETURNS text RETURN 't';
DO $$
DECLARE
	v pair;
	w row_variable_types.t%ROWTYPE;
BEGIN
	RAISE NOTICE '% % % %', pg_typeof(v), pg_typeof(w), kind(v), kind(w);
	RAISE NOTICE '% % %', coalesce(v, '(1,b)'), (v).x, json_populate_record(v, '{"x": 1}');
	v := (2, 'a');
	w := jsonb_populate_record(w, '{"id": 7}');
	RAISE NOTICE '% % % %', pg_typeof(v), pg_typeof(ARRAY[w]), kind(v), kind(w);
	RAISE NOTICE '% % %', coalesce(v, '(1,b)'), (w).id, (SELECT y FROM unnest(ARRAY[v]));
	CREATE TABLE made AS SELECT v;
END $$;
SELECT v, pg_typeof(v) FROM made;
CREATE FUNCTION other(p pair) RETURNS pair LANGUAGE sql AS $$ SELECT coalesce(p, '(9,z)') $$;
SELECT other(NULL), other('(1,b)');

-- So have NEW and OLD, a polymorphic argument, and a record that is given such a value.
CREATE FUNCTION same(anyelement) RETURNS anyelement LANGUAGE plpgsql AS $$
DECLARE
	result ALIAS FOR $0;
BEGIN
	RAISE NOTICE '%', pg_typeof($1);
	result := $1;
	RETURN result;
END $$;
SELECT (same('(1,a)'::pair)).x, same(NULL::pair);
CREATE FUNCTION tell() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
	n int;
	r record := other(NULL);
BEGIN
	EXECUTE 'SELECT ($1).id' INTO n USING old;
	RAISE NOTICE '% % % % %', pg_typeof(new), kind(old), (old).id, (coalesce(new, old)).id, n;
	RAISE NOTICE '% %', jsonb_populate_record(old, '{"id": 3}'), (SELECT count(id) FROM unnest(ARRAY[new, old]));
	RAISE NOTICE '%', kind(r);
	SELECT 1 AS x, 'a'::text AS y INTO r;
	RAISE NOTICE '%', pg_typeof(r);
	RETURN same(coalesce(new, old));
END $$;
CREATE TRIGGER tell BEFORE INSERT OR DELETE ON t FOR EACH ROW EXECUTE FUNCTION tell();
INSERT INTO t VALUES (1, '(1,a)');
DELETE FROM t RETURNING *;
SET client_min_messages = warning;
DROP SCHEMA row_variable_types CASCADE;
