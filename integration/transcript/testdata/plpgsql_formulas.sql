-- PL/pgSQL's expressions go by the operators and casts of the schema, also those over integers and texts.
CREATE SCHEMA own;
CREATE FUNCTION own.plus(int, int) RETURNS int LANGUAGE sql IMMUTABLE RETURN $1 * $2;
CREATE FUNCTION sums(n int) RETURNS text LANGUAGE plpgsql AS $$
DECLARE a int[] := '{}'; s bigint := 0; x numeric := 0;
BEGIN
  FOR i IN 1..n LOOP a[i] := i + 2; s := s + a[a[1] - 2] + coalesce(a[i + 1], 0); x := x + a[i] / 3.0; END LOOP;
  RETURN concat_ws(' ', s, round(x, 2), a[n], a[NULL], CASE WHEN n = 0 THEN a[1 / n] ELSE -1 END);
END $$;
SELECT sums(20);
SELECT sums(0);
CREATE OPERATOR own.+ (LEFTARG = int, RIGHTARG = int, FUNCTION = own.plus);
SET search_path = own, pg_catalog, public;
DO $$ DECLARE i int := 5; BEGIN RAISE NOTICE '%', i + 3; END $$;
RESET search_path;
-- An expression that has been computed before follows the settings.
DO $$ DECLARE t timestamptz := '2025-01-01Z'; z text; BEGIN
  FOREACH z IN ARRAY '{UTC,Asia/Tokyo}'::text[] LOOP PERFORM set_config('timezone', z, true); RAISE NOTICE '%', t::text || '!'; END LOOP;
END $$;
DROP SCHEMA own CASCADE;
DROP FUNCTION sums;
