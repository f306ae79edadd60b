-- An object that needs another in two ways still does so after it is altered.
CREATE SCHEMA double_dependency;
SET search_path = double_dependency;
CREATE TYPE mood AS ENUM ('fine');
CREATE FUNCTION f(mood) RETURNS bool RETURN $1 = 'fine'::mood;
CREATE TABLE t (n int);
CREATE INDEX twice ON t (n) INCLUDE (n);
ALTER FUNCTION f RENAME TO g;
ALTER TABLE t ADD more int;
SELECT DISTINCT pg_describe_object(classid, objid, 0) FROM pg_depend
  WHERE (objid, refobjid) IN (('g'::regproc, 'mood'::regtype), ('twice'::regclass, 't'::regclass)) ORDER BY 1;
SET client_min_messages = warning;
DROP SCHEMA double_dependency CASCADE;
