-- Each query of a transaction has random values of its own.
CREATE SCHEMA random_in_blocks;
SET search_path TO random_in_blocks;
CREATE TABLE t (u uuid PRIMARY KEY);
CREATE FUNCTION differ() RETURNS bool LANGUAGE plpgsql AS $$
DECLARE a uuid := gen_random_uuid(); b uuid := gen_random_uuid();
BEGIN RETURN a <> b; END $$;
BEGIN;
SELECT differ();
INSERT INTO t VALUES (gen_random_uuid());
SELECT differ();
COMMIT;
BEGIN ISOLATION LEVEL REPEATABLE READ;
SELECT differ();
COMMIT;
BEGIN ISOLATION LEVEL SERIALIZABLE;
SELECT differ();
COMMIT;
SET client_min_messages TO warning;
DROP SCHEMA random_in_blocks CASCADE;
