-- The definitions of publications.
CREATE SCHEMA told;
SET search_path = told;
CREATE TABLE keyed (id int PRIMARY KEY, a int, b text);
CREATE TABLE loose (a int, b text);
CREATE TABLE p (id int, a int) PARTITION BY LIST (id);
CREATE TABLE p1 PARTITION OF p (id PRIMARY KEY) FOR VALUES IN (1);
CREATE TABLE p2 PARTITION OF p FOR VALUES IN (2);
CREATE VIEW v AS SELECT * FROM loose;
PREPARE change AS UPDATE loose SET a = 1;
EXECUTE change;
CREATE PUBLICATION some_rows FOR TABLE keyed (id, a) WHERE (id > 10), loose, p;
CREATE PUBLICATION some_rows;
CREATE PUBLICATION bad FOR TABLE v;
CREATE PUBLICATION bad FOR TABLE keyed WHERE (a < random());
CREATE PUBLICATION bad FOR TABLE p WHERE (id > 1);
CREATE PUBLICATION bad WITH (publish = 'insert, nothing');
CREATE PUBLICATION inserts FOR TABLES IN SCHEMA told WITH (publish = 'insert', publish_via_partition_root);
COMMENT ON PUBLICATION inserts IS 'only new rows';
\dRp+ some_rows
\d keyed
SELECT * FROM pg_publication_tables ORDER BY 1, 3;
SELECT pg_relation_is_publishable('keyed'), pg_relation_is_publishable('v'), pg_get_replica_identity_index('keyed'), pg_get_replica_identity_index('loose');
-- A subscriber has to be able to tell the rows apart.
EXECUTE change;
INSERT INTO loose VALUES (1, 'a');
DELETE FROM loose;
UPDATE v SET a = 2;
WITH gone AS (DELETE FROM loose RETURNING a) SELECT * FROM gone;
MERGE INTO loose USING keyed ON true WHEN MATCHED THEN DELETE;
UPDATE p SET a = 1 WHERE id = 1;
UPDATE p SET a = 1;
ALTER TABLE loose REPLICA IDENTITY FULL;
EXECUTE change;
UPDATE keyed SET a = 1;
ALTER PUBLICATION some_rows SET TABLE keyed WHERE (a > 0), loose (a);
UPDATE keyed SET a = 1;
INSERT INTO keyed VALUES (1) ON CONFLICT (id) DO UPDATE SET a = 1;
EXECUTE change;
ALTER PUBLICATION some_rows SET (publish = 'insert, delete');
EXECUTE change;
-- They follow their tables.
ALTER TABLE keyed RENAME a TO amount;
ALTER TABLE keyed DROP amount;
ALTER TABLE keyed ALTER amount TYPE bigint;
ALTER TABLE loose SET UNLOGGED;
ALTER PUBLICATION some_rows ADD TABLE keyed;
ALTER PUBLICATION some_rows DROP TABLE p;
ALTER PUBLICATION some_rows ADD TABLE p1;
ALTER PUBLICATION some_rows RENAME TO few;
DROP TABLE p;
SELECT * FROM pg_publication_tables ORDER BY 1, 3;
SELECT pg_describe_object(tableoid, oid, 0), pg_identify_object(tableoid, oid, 0) FROM pg_publication_rel ORDER BY 1;
-- The end.
ALTER TABLE keyed DROP amount CASCADE;
SET client_min_messages = warning;
DROP SCHEMA told CASCADE;
SELECT (SELECT count(*) FROM pg_publication_rel), (SELECT count(*) FROM pg_publication_namespace);
DROP PUBLICATION few, inserts;
