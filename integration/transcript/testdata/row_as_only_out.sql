-- A function whose only OUT argument is a row has the fields of that as its columns.
CREATE SCHEMA row_as_only_out;
SET search_path = row_as_only_out;
CREATE TABLE t (id int, s text);
INSERT INTO t VALUES (1, 'a'), (2, 'b');
CREATE FUNCTION changed(INOUT r t) LANGUAGE plpgsql AS $$ BEGIN r.id := 7; END $$;
CREATE FUNCTION found(n int, OUT r t) LANGUAGE plpgsql AS $$ BEGIN SELECT * INTO r FROM t WHERE id = n; END $$;
CREATE FUNCTION untouched(OUT r t) LANGUAGE plpgsql AS $$ BEGIN END $$;
CREATE FUNCTION listed() RETURNS TABLE (r t) LANGUAGE plpgsql AS $$ BEGIN FOR r IN SELECT * FROM t LOOP RETURN NEXT; END LOOP; END $$;
CREATE FUNCTION queried() RETURNS TABLE (r t) LANGUAGE plpgsql AS $$ BEGIN RETURN QUERY SELECT * FROM t; END $$;
CREATE FUNCTION in_sql(OUT r t) LANGUAGE sql AS $$ SELECT 1; SELECT * FROM t ORDER BY id $$;
CREATE FUNCTION all_of(anyelement) RETURNS SETOF anyelement LANGUAGE plpgsql AS $$
BEGIN
	RETURN QUERY EXECUTE format('SELECT * FROM %s', pg_typeof($1));
END $$;
CREATE FUNCTION each_of(r anyelement) RETURNS SETOF anyelement LANGUAGE plpgsql AS $$ BEGIN RETURN NEXT r; RETURN NEXT r; END $$;
CREATE FUNCTION each_in_sql(r anyelement) RETURNS SETOF anyelement LANGUAGE sql AS $$ SELECT 1; SELECT r UNION ALL SELECT r $$;
CREATE FUNCTION beside(OUT r t, OUT n int) LANGUAGE sql AS $$ SELECT 1; SELECT t, id FROM t ORDER BY id $$;
CREATE FUNCTION without_row(INOUT n int) LANGUAGE sql AS $$ SELECT 1; SELECT n WHERE false $$;
CREATE FUNCTION patched(INOUT r anyelement, j json) LANGUAGE plpgsql AS $$ BEGIN r := json_populate_record(r, j); END $$;
CREATE PROCEDURE set_id(INOUT r t) LANGUAGE plpgsql AS $$ BEGIN r.id := 3; END $$;
\pset null NULL
SELECT * FROM changed(NULL);
SELECT changed(t), (changed(t)).s FROM t ORDER BY id;
SELECT * FROM found(2) a, found(3) b, untouched() c, in_sql() d;
SELECT found(2), untouched();
SELECT * FROM listed();
SELECT listed(), queried();
SELECT * FROM all_of(NULL::t);
SELECT * FROM each_of('(1,a)'::t);
SELECT all_of(NULL::t), each_of('(1,a)'::t);
SELECT * FROM patched(NULL::t, '{"s": "x"}');
SELECT patched(t, '{"id": 9}') FROM t ORDER BY id;
SELECT * FROM each_in_sql('(1,a)'::t), beside(), without_row(1);
CALL set_id(NULL);
SET client_min_messages = warning;
DROP SCHEMA row_as_only_out CASCADE;
