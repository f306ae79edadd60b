CREATE SCHEMA tr_plpgsql_checks;
SET search_path TO tr_plpgsql_checks;
CREATE TABLE t (a int, b text);
CREATE FUNCTION shows() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  RAISE NOTICE '% % % %', row_to_json(old.*), row_to_json(new.*), new.* IS DISTINCT FROM old.*, current_query();
  RETURN new;
END $$;
CREATE TRIGGER shows BEFORE INSERT OR UPDATE OR DELETE ON t FOR EACH ROW EXECUTE FUNCTION shows();
INSERT INTO t VALUES (1, 'x');
UPDATE t SET a = 1;
DELETE FROM t;
DROP TRIGGER shows ON t;
PREPARE of_t(int) AS SELECT a + $1 AS n FROM t;
DO $$
DECLARE c refcursor; r record;
BEGIN
  OPEN c FOR EXECUTE 'EXECUTE of_t(4)'; FETCH c INTO r; RAISE NOTICE '%', r; CLOSE c;
  OPEN c FOR INSERT INTO t VALUES (2, 'y') RETURNING b; FETCH c INTO r; RAISE NOTICE '%', r; CLOSE c;
  OPEN c FOR EXECUTE 'SHOW search_path'; FETCH c INTO r; RAISE NOTICE '%', r; CLOSE c;
END $$;
SET plpgsql.check_asserts = off;
DO $$ BEGIN ASSERT false; END $$;
RESET plpgsql.check_asserts;
DO $$ BEGIN ASSERT false; END $$;
SET plpgsql.extra_warnings = 'all';
CREATE FUNCTION shadows(a int) RETURNS int LANGUAGE plpgsql AS $$ DECLARE a int; BEGIN RETURN 1; END $$;
DO $$ DECLARE x int; y int; BEGIN SELECT a FROM t INTO x, y; END $$;
SET plpgsql.extra_errors = 'shadowed_variables, too_many_rows';
CREATE FUNCTION shadows2(a int) RETURNS int LANGUAGE plpgsql AS $$ DECLARE a int; BEGIN RETURN 1; END $$;
DO $$ DECLARE x int; BEGIN SELECT a FROM t INTO x; END $$;
SET plpgsql.extra_errors = 'nonsense';
SET plpgsql.print_strict_params = on;
DO $$ DECLARE x int; k text := 'it''s'; BEGIN SELECT a FROM t WHERE b = k INTO STRICT x; END $$;
DO $$ DECLARE x int; BEGIN EXECUTE 'SELECT a FROM t WHERE a > $1' INTO STRICT x USING 0; END $$;
-- Variables have the lengths of their types.
CREATE TABLE sized (v varchar(5), c char(3));
CREATE FUNCTION either() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE '%', to_json(new); RETURN coalesce(new, old); END $$;
CREATE TRIGGER either BEFORE INSERT ON sized FOR EACH ROW EXECUTE FUNCTION either();
INSERT INTO sized VALUES ('v', 'c') RETURNING *;
CREATE TABLE made (m) AS EXECUTE of_t(10);
DO $$ BEGIN EXECUTE 'CREATE TEMP TABLE empty AS EXECUTE of_t(1) WITH NO DATA'; END $$;
SELECT *, (SELECT count(*) FROM empty) FROM made ORDER BY 1;
SET client_min_messages TO warning;
DROP SCHEMA tr_plpgsql_checks CASCADE;
