-- OUT arguments, polymorphic ones, defaults, and where functions live.
CREATE SCHEMA functions_signatures;
SET search_path TO functions_signatures;
CREATE PROCEDURE add(OUT sum int, VARIADIC parts int[]) LANGUAGE sql AS 'SELECT parts[1] + parts[2]';
CALL add(NULL, 11, 12);
CREATE PROCEDURE same(a anyelement, OUT b anyelement) LANGUAGE plpgsql AS 'BEGIN b := a; END';
CALL same(1.5, NULL);
CALL same(b => NULL, a => 1);
CREATE FUNCTION dup(a anyelement, OUT one anyelement, OUT two anyarray) LANGUAGE sql AS 'SELECT a, ARRAY[a, a]';
SELECT dup(22), * FROM dup('x'::text);
CREATE FUNCTION ends(r anycompatiblerange, x anycompatible) RETURNS anycompatiblearray LANGUAGE sql AS 'SELECT ARRAY[lower(r), x]';
SELECT ends(numrange(1.5, 3), 7);
SELECT ends(int4range(1, 3), 7.5);
CREATE FUNCTION bad(anyelement) RETURNS anyrange LANGUAGE sql AS 'SELECT NULL';
CREATE FUNCTION two(a int = 1) RETURNS void LANGUAGE sql AS 'SELECT a';
SELECT two() IS NULL;
CREATE FUNCTION two(a int = 1, b int = 2) RETURNS int LANGUAGE sql AS 'SELECT b';
SELECT two(1);
CREATE TABLE t ();
CREATE FUNCTION local() RETURNS text LANGUAGE plpgsql AS $$
BEGIN LOCK TABLE t; SET LOCAL work_mem = '2MB'; RETURN current_setting('work_mem'); END $$;
SELECT local();
SHOW work_mem;
CREATE FUNCTION pg_temp.mine() RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN 1; END';
SELECT pg_temp.mine();
SELECT mine();
DISCARD TEMP;
SELECT count(*) FROM pg_proc WHERE proname = 'mine';
-- Rows whose columns only the query says.
\set VERBOSITY sqlstate
CREATE FUNCTION pairs() RETURNS SETOF record LANGUAGE sql AS $$ VALUES (1, 'one'), (2, 'two') $$;
CREATE FUNCTION mixed(both_ bool) RETURNS SETOF record LANGUAGE plpgsql AS $$
BEGIN RETURN QUERY SELECT 1, 'one'; IF both_ THEN RETURN QUERY SELECT 'two', 2; END IF; END $$;
SELECT pairs();
SELECT * FROM pairs() AS p (n numeric(4, 2), t text);
SELECT * FROM pairs() AS p (n int);
SELECT * FROM mixed(false) AS p (n int, t text);
SELECT * FROM mixed(false) AS p (n int, t int[]);
SELECT * FROM (VALUES (false)) v (b), mixed(b) AS p (n int, t jsonb);
SELECT * FROM mixed(true) AS p (n int, t text);
CREATE TABLE twice (n int);
DO $$ DECLARE x int; BEGIN INSERT INTO twice VALUES (1), (2) RETURNING n INTO x; END $$;
DO $$ DECLARE x int; BEGIN EXECUTE 'INSERT INTO twice VALUES (1), (2) RETURNING n' INTO x; END $$;
DO $$ DECLARE c CONSTANT refcursor; BEGIN OPEN c FOR SELECT 1; END $$;
CREATE TYPE price AS (name text, count int, amount numeric(5, 2));
CREATE FUNCTION prices() RETURNS SETOF price LANGUAGE sql STABLE AS $$ SELECT 'oar', 7, 1.23456 $$;
SELECT name(p), amount(p), count(p) FROM prices() p GROUP BY 1, 2;
CREATE FUNCTION fails() RETURNS int LANGUAGE plpgsql AS $$ BEGIN SET work_mem = '2MB'; RETURN 1 / 0; END $$;
SELECT fails();
SHOW work_mem;
SELECT set_config('work_mem', '3MB', true), current_setting('work_mem');
SHOW work_mem;
DO $$ BEGIN PERFORM set_config('work_mem', '5MB', true); RAISE NOTICE USING errcode = '0000' || left(current_setting('work_mem'), 1); END $$;
SHOW work_mem;
SELECT set_config('app.n', '7', true) \; INSERT INTO twice VALUES (current_setting('app.n')::int) RETURNING n;
SELECT coalesce(current_setting('app.n', true), '');
CREATE FUNCTION head(x anyarray) RETURNS anyelement RETURN x[1];
SET client_min_messages TO warning;
DROP SCHEMA functions_signatures CASCADE;
