-- Tablespaces are kept for dumps.
CREATE SCHEMA spaced;
SET search_path = spaced;
CREATE ROLE spaced_user;
GRANT ALL ON SCHEMA spaced TO spaced_user;
CREATE TABLESPACE fast LOCATION 'relative';
SET allow_in_place_tablespaces = on;
CREATE TABLESPACE pg_fast LOCATION '';
CREATE TABLESPACE fast LOCATION '' WITH (fillfactor = 10);
CREATE TABLESPACE fast LOCATION '' WITH (random_page_cost = 1.1);
CREATE TABLESPACE fast LOCATION '';
BEGIN;
CREATE TABLESPACE slow LOCATION '';
ROLLBACK;
ALTER TABLESPACE fast SET (seq_page_cost = 0.5);
ALTER TABLESPACE fast RESET (random_page_cost);
COMMENT ON TABLESPACE fast IS 'in memory';
CREATE TABLE t (id int PRIMARY KEY USING INDEX TABLESPACE fast, n int) TABLESPACE fast;
CREATE INDEX ON t (n);
CREATE TABLE u (a int) TABLESPACE nothing;
CREATE TABLE u (a int) TABLESPACE pg_global;
CREATE TABLE p (a int UNIQUE) PARTITION BY LIST (a) TABLESPACE pg_default;
SET default_tablespace = nothing;
SET default_tablespace = fast;
CREATE TABLE p (a int UNIQUE) PARTITION BY LIST (a);
CREATE MATERIALIZED VIEW m AS SELECT 1 AS one;
RESET default_tablespace;
CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1);
CREATE TABLE copied TABLESPACE fast AS SELECT 1 AS one;
\d t
\d p1_a_key
SET ROLE spaced_user;
CREATE TABLE own (a int) TABLESPACE fast;
ALTER TABLESPACE fast RENAME TO mine;
CREATE TABLESPACE mine LOCATION '';
RESET ROLE;
GRANT CREATE ON TABLESPACE fast TO spaced_user;
SELECT has_tablespace_privilege('spaced_user', 'fast', 'CREATE'), has_tablespace_privilege('spaced_user', 'pg_default', 'CREATE');
SELECT spcname, spcacl, spcoptions, shobj_description(oid, 'pg_tablespace') FROM pg_tablespace ORDER BY 1;
SET ROLE spaced_user;
CREATE TABLE own (a int) TABLESPACE fast;
-- PostgreSQL names whichever table of another owner it finds first in pg_class, so only the code is compared.
\set VERBOSITY sqlstate
ALTER TABLE ALL IN TABLESPACE fast SET TABLESPACE pg_default;
\set VERBOSITY default
ALTER TABLE ALL IN TABLESPACE fast OWNED BY spaced_user SET TABLESPACE pg_default;
DROP TABLE own;
RESET ROLE;
REVOKE ALL ON SCHEMA spaced FROM spaced_user;
DROP ROLE spaced_user;
ALTER TABLESPACE fast OWNER TO spaced_user;
REASSIGN OWNED BY spaced_user TO CURRENT_USER;
DROP ROLE spaced_user;
REINDEX (TABLESPACE fast) INDEX t_n_idx;
ALTER INDEX t_pkey SET TABLESPACE pg_default;
ALTER TABLESPACE fast RENAME TO quick;
SELECT relname, spcname FROM pg_class LEFT JOIN pg_tablespace s ON s.oid = reltablespace WHERE relnamespace = 'spaced'::regnamespace ORDER BY 1;
DROP TABLESPACE pg_default;
-- The end.
DROP TABLE p;
DROP TABLESPACE quick;
ALTER TABLE ALL IN TABLESPACE quick SET TABLESPACE pg_default;
ALTER INDEX ALL IN TABLESPACE quick SET TABLESPACE pg_default;
ALTER MATERIALIZED VIEW ALL IN TABLESPACE quick SET TABLESPACE pg_default;
ALTER INDEX ALL IN TABLESPACE quick SET TABLESPACE pg_default;
DROP TABLESPACE quick;
DROP TABLESPACE IF EXISTS quick;
SET client_min_messages = warning;
DROP SCHEMA spaced CASCADE;
