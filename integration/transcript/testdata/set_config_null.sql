-- set_config with NULL is RESET.
CREATE SCHEMA set_config_null;
SET search_path = set_config_null;
SET work_mem = '9MB';
BEGIN;
SELECT set_config('work_mem', NULL, true), set_config('role', NULL, true), set_config('app.unheard_of', NULL, true);
COMMIT;
SHOW work_mem;
SELECT set_config('work_mem', NULL, false), set_config('search_path', NULL, false);
SELECT set_config('no_such', NULL, false);
SET client_min_messages = warning;
DROP SCHEMA set_config_null CASCADE;
