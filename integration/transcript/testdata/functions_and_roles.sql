-- Functions in materialized views and policies, for a role that is no superuser.
CREATE SCHEMA functions_and_roles;
SET search_path = functions_and_roles;

-- REFRESH runs the query as the owner of the view.
CREATE ROLE functions_and_roles_user;
GRANT ALL ON SCHEMA functions_and_roles TO functions_and_roles_user;
CREATE FUNCTION who(n int) RETURNS text LANGUAGE plpgsql AS $$ BEGIN RETURN current_user; END $$;
CREATE MATERIALIZED VIEW me AS SELECT who(0) AS once, who(n) AS each FROM generate_series(1, 1) n WITH NO DATA;
ALTER MATERIALIZED VIEW me OWNER TO functions_and_roles_user;
REFRESH MATERIALIZED VIEW me;
SELECT * FROM me;

-- A policy calls a function beside FOR UPDATE and at SERIALIZABLE.
CREATE FUNCTION mine(n int) RETURNS bool LANGUAGE plpgsql STABLE AS $$ BEGIN RETURN n % 2 = 1; END $$;
CREATE TABLE job AS SELECT id, id < 4 AS done FROM generate_series(1, 8) id;
ALTER TABLE job ADD PRIMARY KEY (id);
GRANT ALL ON job TO functions_and_roles_user;
ALTER TABLE job ENABLE ROW LEVEL SECURITY;
CREATE POLICY odd ON job USING (mine(id));
SET ROLE functions_and_roles_user;
SELECT * FROM job ORDER BY id FOR UPDATE;
SELECT * FROM job WHERE NOT done ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED;
BEGIN ISOLATION LEVEL SERIALIZABLE;
SELECT count(*) FROM job;
SELECT * FROM job WHERE id = 5 FOR SHARE;
SELECT pg_try_advisory_xact_lock(4714, id) FROM job WHERE id = 5;
UPDATE job SET done = true WHERE id > 3 RETURNING id;
COMMIT;
INSERT INTO job VALUES (10);
RESET ROLE;

-- What the functions of a materialized view do stays within its refresh.
CREATE FUNCTION does(what text) RETURNS bool LANGUAGE plpgsql AS $$ BEGIN EXECUTE what; RETURN true; END $$;
CREATE TABLE deed (what text);
CREATE TABLE later (n int);
CREATE FUNCTION at_commit() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RETURN NULL; END $$;
CREATE CONSTRAINT TRIGGER at_commit AFTER INSERT ON later INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION at_commit();
CREATE MATERIALIZED VIEW deeds AS SELECT does(what) FROM deed;
INSERT INTO deed VALUES ('SET search_path = nowhere');
REFRESH MATERIALIZED VIEW deeds;
SELECT * FROM deeds;
UPDATE deed SET what = 'CREATE TEMP TABLE planted (n int)';
REFRESH MATERIALIZED VIEW deeds;
UPDATE deed SET what = 'PREPARE planted AS SELECT 1';
REFRESH MATERIALIZED VIEW deeds;
UPDATE deed SET what = 'DECLARE planted CURSOR WITH HOLD FOR SELECT 1';
REFRESH MATERIALIZED VIEW deeds;
UPDATE deed SET what = 'INSERT INTO later VALUES (1)';
REFRESH MATERIALIZED VIEW deeds;

SET client_min_messages = warning;
DROP SCHEMA functions_and_roles CASCADE;
DROP ROLE functions_and_roles_user;
