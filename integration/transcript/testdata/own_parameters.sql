-- A parameter of the client's own stays known once it has been set, and is empty when its value has gone.
CREATE SCHEMA tr_own_parameters;
SET search_path TO tr_own_parameters;
SELECT current_setting('own.local', true) IS NULL AS unknown;
BEGIN;
SET LOCAL own.local = 'a';
COMMIT;
SHOW own.local;
SELECT set_config('own.config', 'a', true);
SET LOCAL own.outside = 'a';
BEGIN;
SET own.rolled_back = 'a';
SAVEPOINT s;
SET own.savepoint = 'a';
ROLLBACK TO s;
SHOW own.savepoint;
ROLLBACK;
SELECT 1 / (length(set_config('own.failed', 'a', false)) - 1);
CREATE FUNCTION fails() RETURNS int LANGUAGE plpgsql AS $$ BEGIN SET own.raised = 'a'; RAISE 'no'; END $$;
SELECT fails();
DO $$ BEGIN SET own.caught = 'a'; RAISE 'no'; EXCEPTION WHEN OTHERS THEN RAISE NOTICE '"%"', current_setting('own.caught'); END $$;
SET own.reset = 'a';
RESET ALL;
SET search_path TO tr_own_parameters;
SET own.discarded = 'a';
DISCARD ALL;
SET search_path TO tr_own_parameters;
SELECT name, current_setting('own.' || name) = '' AS empty
  FROM unnest('{local,config,outside,rolled_back,savepoint,failed,raised,caught,reset,discarded}'::text[]) name;

-- Writes see the same.
CREATE TABLE t (id int PRIMARY KEY, who text DEFAULT current_setting('own.local'));
INSERT INTO t VALUES (1);
ALTER TABLE t ADD also text DEFAULT current_setting('own.config');
SELECT who = '', also = '' FROM t;
-- What a transaction has read before it set one stays as it was.
BEGIN ISOLATION LEVEL SERIALIZABLE;
SELECT current_setting('own.later', true) IS NULL FROM t;
SET LOCAL own.later = 'a';
INSERT INTO t VALUES (2);
COMMIT;
SET client_min_messages TO warning;
DROP SCHEMA tr_own_parameters CASCADE;
