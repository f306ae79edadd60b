-- An array whose elements a loop uses stays unpacked in its variable, which nobody can tell.
CREATE SCHEMA tr_plpgsql_arrays;
SET search_path TO tr_plpgsql_arrays;
\set SHOW_CONTEXT never
CREATE FUNCTION turns(type text, first text, body text) RETURNS void LANGUAGE plpgsql AS $f$ BEGIN EXECUTE format('DO $$ DECLARE a %1$s := %2$L; b %1$s; BEGIN FOR i IN 1..12 LOOP BEGIN %3$s; EXCEPTION WHEN OTHERS THEN RAISE NOTICE ''%% %%'', i, SQLERRM; END; END LOOP; RAISE NOTICE ''%% %%'', a, b; END $$', type, first, body); END $f$;
CREATE DOMAIN small AS int[] CHECK (VALUE[1] < 11);
CREATE TYPE mood AS ENUM ('low', 'high');
SELECT count(turns(type, first, body)) FROM (VALUES
  ('int[]', NULL, 'a := a || i'),
  ('int[]', '[-2:-1]={1,1}', 'a := a || a[i - 3] + a[i - 2]'),
  ('int[]', '{}', 'a := a || nullif(i, 11)'),
  ('int[]', '{}', 'a := a || cardinality(a)'),
  ('int[]', '{}', 'a := a || i; IF i = 10 THEN b := a; END IF; a[1] := i'),
  ('int[]', '{}', 'a := a || CASE WHEN i < 11 THEN ARRAY[i, -i] WHEN i = 12 THEN ''[5:5]={0}'' END'),
  ('int[]', '{}', 'a := a || ''{7}'''),
  ('int[]', '{}', 'a := a || i * 1.5'),
  ('int[]', '{}', 'a := a || 100 / (i - 11)'),
  ('int[]', '{}', 'a := a || generate_series(i, least(i, 10))'),
  ('int[]', '{}', 'a := a || CASE WHEN i < 12 THEN ARRAY[i] ELSE ARRAY[a] END'),
  ('int[]', '{}', 'a := a || CASE WHEN i < 12 THEN ARRAY[i] ELSE array_fill(0, ''{1,11}'') END'),
  ('int[]', '{{0}}', 'a := a || ARRAY[i]'),
  ('numeric(3,1)[]', '{}', 'a := a || i * 9.06'),
  ('text[]', '{}', 'a := a || format(''%s"'', i); b[i] := a[i] || i'),
  ('float8[]', '{1.5}', 'a[i + 1] := a[i]; b := b || a[i]'),
  ('mood[]', '{high}', 'a := a || a[i]'),
  ('int[]', NULL, 'a[-2 * i] := i; b[i] := a[-i]'),
  ('int[]', '{{1,2},{3,4}}', 'a[2][i / 6 + 1] := a[1][2] + i; b[i] := a[i]'),
  ('int[]', '{}', 'a[i] := i; IF i = 10 THEN a := ''{0}''; END IF'),
  ('small', '{0}', 'b[2] := a[1] + a[1] + a[1] + a[1] + a[1] + a[1] + a[1] + a[1] + a[1]; b[1] := 0; a[1] := i')
) x(type, first, body);
-- Results have the last change.
CREATE FUNCTION given(OUT a int[]) LANGUAGE plpgsql AS $$ BEGIN FOR i IN 1..12 LOOP a[i] := i; END LOOP; END $$;
CREATE FUNCTION returned(int[]) RETURNS SETOF int[] LANGUAGE plpgsql AS $$ BEGIN FOR i IN 1..24 LOOP $1 := $1 || $1[i]; IF i % 12 = 0 THEN RETURN NEXT $1; END IF; END LOOP; END $$;
SELECT given(), returned('{1,2}');
-- An operator of a schema is used.
CREATE FUNCTION prepend(int[], int) RETURNS int[] LANGUAGE sql RETURN array_prepend($2, $1);
CREATE OPERATOR || (LEFTARG = int[], RIGHTARG = int, FUNCTION = prepend);
SELECT turns('int[]', '{}', 'a := a || i');
SET client_min_messages TO warning;
DROP SCHEMA tr_plpgsql_arrays CASCADE;
