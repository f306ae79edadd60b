-- %TYPE copies all of a type: its domain, its fields and its collation.
CREATE SCHEMA copied_types;
SET search_path = copied_types;
CREATE DOMAIN positive AS int CHECK (VALUE > 0);
CREATE TYPE pair AS (a int, b text);
CREATE TABLE t (n positive, list positive[], p pair, word text COLLATE "en-x-icu");
DO $$ DECLARE x t.n%TYPE := 1; BEGIN x := x - 1; END $$;
DO $$ DECLARE x t.list%TYPE := '{1}'; BEGIN RAISE NOTICE '%', x; x := ARRAY[x[1] - 1]; END $$;
DO $$ DECLARE x t.p%TYPE; BEGIN x := (1, 'a'); x.a := 2; RAISE NOTICE '% %', x.b, x; END $$;
DO $$ DECLARE x t.word%TYPE := 'a'; y x%TYPE := 'a'; z t.word%TYPE COLLATE "C" := 'a'; BEGIN RAISE NOTICE '% % %', x < 'B', y < 'B', z < 'B'; END $$;
CREATE FUNCTION but(anyarray, anyelement) RETURNS anyarray LANGUAGE plpgsql AS $$
DECLARE
	rest $0%TYPE;
	one $2%TYPE;
BEGIN
	FOREACH one IN ARRAY $1 LOOP
		IF one <> $2 THEN rest := rest || one; END IF;
	END LOOP;
	RETURN rest;
END $$;
SELECT but(ARRAY[1, 2], 1), but(ARRAY['a', 'b'], 'b');
CREATE FUNCTION less(n t.n%TYPE) RETURNS t.n%TYPE LANGUAGE plpgsql AS 'BEGIN RETURN n - 1; END';
SELECT pg_get_function_arguments('less'::regproc), less(2);
DO $$ BEGIN PERFORM less(1); EXCEPTION WHEN check_violation THEN RAISE NOTICE '%', SQLERRM; END $$;
-- A variable keeps its type under another name.
CREATE DOMAIN odd AS int CHECK (VALUE % 2 = 1);
CREATE TYPE span AS (low int, high int);
CREATE TABLE kept (o odd, os odd[], s span);
CREATE FUNCTION fill(i int, given span) RETURNS text LANGUAGE plpgsql AS $$
DECLARE o kept.o%TYPE := i; os kept.os%TYPE := ARRAY[3]; s kept.s%TYPE := (i, given.high);
BEGIN RETURN concat(o, os, s.high); END $$;
SELECT fill(1, (1, 2));
ALTER DOMAIN odd RENAME TO uneven;
ALTER TYPE span RENAME TO stretch;
SELECT fill(1, (1, 2));
DO $$ BEGIN PERFORM fill(2, (1, 2)); EXCEPTION WHEN check_violation THEN RAISE NOTICE '%', SQLERRM; END $$;
SET client_min_messages = warning;
DROP SCHEMA copied_types CASCADE;
