-- The query of a new table does not find that table in the system catalogs.
CREATE SCHEMA catalog_copies;
SET search_path = catalog_copies;
CREATE TABLE first ();
CREATE TABLE names AS SELECT relname FROM pg_class WHERE relnamespace = 'catalog_copies'::regnamespace;
TABLE names;
SELECT table_name::text INTO TEMP seen FROM information_schema.tables WHERE table_name IN ('seen', 'names');
TABLE seen;
BEGIN;
CREATE TABLE second (a int);
CREATE MATERIALIZED VIEW counted AS WITH own AS (SELECT oid FROM pg_class WHERE relnamespace = 'catalog_copies'::regnamespace) SELECT count(*) FROM own;
TABLE counted;
REFRESH MATERIALIZED VIEW counted;
COMMIT;
DROP TABLE seen;
SET client_min_messages = warning;
DROP SCHEMA catalog_copies CASCADE;
