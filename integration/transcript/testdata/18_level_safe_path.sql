CREATE SCHEMA level_safe_path;
SET search_path = level_safe_path;
CREATE TABLE t (a int);
INSERT INTO t VALUES (1);
CREATE FUNCTION path(int) RETURNS text IMMUTABLE LANGUAGE plpgsql AS $$
BEGIN
  RAISE NOTICE 'path: %', current_setting('search_path');
  RETURN current_setting('search_path');
END $$;
CREATE MATERIALIZED VIEW m AS SELECT path(a) FROM t;
REFRESH MATERIALIZED VIEW m;
SELECT * FROM m;
CREATE INDEX by_path ON t (path(a));
REINDEX INDEX by_path;
DROP INDEX by_path;
SHOW search_path;
-- A function has to qualify its names, or to set a path
CREATE FUNCTION total() RETURNS bigint STABLE LANGUAGE sql AS 'SELECT sum(a) FROM t';
CREATE MATERIALIZED VIEW sums AS SELECT total() WITH NO DATA;
\set VERBOSITY sqlstate
REFRESH MATERIALIZED VIEW sums;
ALTER FUNCTION total SET search_path = level_safe_path;
REFRESH MATERIALIZED VIEW sums;
SELECT * FROM sums;
SET client_min_messages = warning;
DROP SCHEMA level_safe_path CASCADE;
