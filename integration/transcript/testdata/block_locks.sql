-- CLUSTER ON locks its index, and a block with temporary objects cannot be prepared.
CREATE SCHEMA block_locks;
SET search_path = block_locks;
CREATE TABLE t (a int PRIMARY KEY);
BEGIN;
ALTER TABLE t CLUSTER ON t_pkey;
SELECT mode FROM pg_locks WHERE relation = 't_pkey'::regclass;
CREATE TEMP TABLE own (a int);
PREPARE TRANSACTION 'block_locks';
SET client_min_messages = warning;
DROP SCHEMA block_locks CASCADE;
