-- What definitions are checked for, and who depends on a role.
CREATE SCHEMA checks;
SET search_path = checks;
CREATE TABLE g (a int PRIMARY KEY, b int GENERATED ALWAYS AS (a * 2) STORED);
INSERT INTO g VALUES (1);
ALTER TABLE g ALTER b TYPE numeric(6, 2);
INSERT INTO g VALUES (2);
UPDATE g SET a = 3 WHERE a = 2;
SELECT * FROM g ORDER BY a;
ALTER TABLE g ALTER b TYPE boolean USING b <> 0;
ALTER TABLE g ALTER a TYPE bigint;
ALTER TABLE g DROP xmin;
CREATE TABLE f (a int REFERENCES g (tableoid));
CREATE TABLE f (a numeric REFERENCES g);
CREATE UNIQUE INDEX down ON g (b DESC);
CREATE INDEX up ON g (b);
\set VERBOSITY sqlstate
ALTER TABLE g ADD UNIQUE USING INDEX down;
\set VERBOSITY default
CREATE INDEX ON g ((row(a, b)));
CREATE INDEX ON g USING brin (a) INCLUDE (b);
DROP INDEX CONCURRENTLY up, down;
DROP INDEX CONCURRENTLY up CASCADE;

-- A lock of a view needs its owner's privileges on what it reads, or those of the user.
CREATE ROLE checks_user;
GRANT USAGE ON SCHEMA checks TO checks_user;
CREATE VIEW owners AS SELECT a FROM g;
CREATE VIEW users WITH (security_invoker) AS SELECT a FROM g;
GRANT UPDATE ON owners, users TO checks_user;
SET ROLE checks_user;
BEGIN;
LOCK owners;
LOCK users;
ROLLBACK;
RESET ROLE;

GRANT SELECT (b) ON g TO checks_user;
CREATE POLICY p ON g TO checks_user USING (true);
CREATE TYPE pair AS (a int);
ALTER TYPE pair OWNER TO checks_user;
CREATE TABLE own (id serial PRIMARY KEY);
ALTER TABLE own OWNER TO checks_user;
SET ROLE checks_user;
SELECT pg_describe_object(classid, objid, objsubid) COLLATE "C" AS object, deptype, refclassid::regclass, dbid <> 0 AS local
FROM pg_shdepend WHERE refobjid = 'checks_user'::regrole ORDER BY 1;
RESET ROLE;
CREATE VIEW dependents AS SELECT objid FROM pg_shdepend WHERE deptype = 'o';
SELECT pg_get_viewdef('dependents');
SET client_min_messages = warning;
DROP SCHEMA checks CASCADE;
DROP ROLE checks_user;
