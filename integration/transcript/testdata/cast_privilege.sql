-- A cast needs the privilege on its function.
CREATE SCHEMA cast_privilege;
SET search_path = cast_privilege;
CREATE ROLE cast_user;
BEGIN;
REVOKE ALL ON FUNCTION int8(integer) FROM PUBLIC;
SET ROLE cast_user;
SELECT '{1}'::int2[]::int8[];
SAVEPOINT s;
SELECT '{1}'::int4[]::int8[];
ROLLBACK TO s;
SELECT n::int8 FROM generate_series(1, 2) n;
ROLLBACK;
DROP ROLE cast_user;
SET client_min_messages = warning;
DROP SCHEMA cast_privilege CASCADE;
