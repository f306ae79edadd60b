-- Foreign data whose wrapper has no handler.
CREATE SCHEMA abroad;
SET search_path = abroad;
CREATE FOREIGN DATA WRAPPER plain OPTIONS (debug 'on', "a b" 'x,y');
CREATE FOREIGN DATA WRAPPER plain;
CREATE FOREIGN DATA WRAPPER checked VALIDATOR postgresql_fdw_validator;
CREATE FOREIGN DATA WRAPPER handled HANDLER now;
ALTER FOREIGN DATA WRAPPER plain OPTIONS (SET debug 'off', ADD level '1');
ALTER FOREIGN DATA WRAPPER plain OPTIONS (DROP nothing);
CREATE SERVER far TYPE 'csv' VERSION '1' FOREIGN DATA WRAPPER plain OPTIONS (host 'far');
CREATE SERVER IF NOT EXISTS far FOREIGN DATA WRAPPER plain;
CREATE SERVER near FOREIGN DATA WRAPPER checked OPTIONS (colour 'red');
CREATE SERVER near FOREIGN DATA WRAPPER checked OPTIONS (port '1');
ALTER SERVER far VERSION NULL;
COMMENT ON SERVER far IS 'away';
CREATE USER MAPPING FOR PUBLIC SERVER far OPTIONS (password 'for all');
CREATE USER MAPPING FOR PUBLIC SERVER far;
CREATE FOREIGN TABLE f (id int PRIMARY KEY) SERVER far;
CREATE FOREIGN TABLE f (id int OPTIONS (name 'ID') NOT NULL, s text DEFAULT 'x' CHECK (s <> '')) SERVER far OPTIONS (file 'f.csv');
ALTER FOREIGN TABLE f ADD d date OPTIONS (format 'iso'), ALTER id OPTIONS (SET name 'KEY'), OPTIONS (ADD header 'true');
ALTER FOREIGN TABLE f ALTER d TYPE int;
ALTER FOREIGN TABLE f SET (fillfactor = 50);
CREATE INDEX ON f (id);
CREATE VIEW v AS SELECT * FROM f;
CREATE TABLE p (id int, s text) PARTITION BY LIST (id);
CREATE TABLE here PARTITION OF p FOR VALUES IN (1);
CREATE FOREIGN TABLE there PARTITION OF p FOR VALUES IN (2) SERVER far;
CREATE INDEX ON p (s);
CREATE UNIQUE INDEX ON p (id);
\d+ f
\det+
\des+
\dew+
SELECT * FROM information_schema.column_options ORDER BY column_name;
-- Nothing reads or writes them.
SELECT * FROM f;
SELECT * FROM v;
INSERT INTO f VALUES (1);
UPDATE f SET id = 1;
DELETE FROM f;
TRUNCATE f;
COPY f TO STDOUT;
CREATE TABLE copied AS SELECT * FROM f;
IMPORT FOREIGN SCHEMA s FROM SERVER far INTO abroad;
INSERT INTO p VALUES (1, 'here');
INSERT INTO p VALUES (2, 'there');
INSERT INTO p SELECT 2, 'there';
UPDATE p SET id = 2 WHERE id = 1;
\set SHOW_CONTEXT never
COPY p FROM STDIN;
2	there
\.
\set SHOW_CONTEXT errors
SELECT * FROM p WHERE id = 1;
SELECT * FROM p;
UPDATE p SET s = 'all';
DELETE FROM p WHERE id = 2;
INSERT INTO p SELECT id, 'again' FROM here;
DROP TABLE f;
-- Who may do what, and who sees the options of a mapping.
CREATE ROLE abroad_user;
CREATE USER MAPPING FOR abroad_user SERVER far OPTIONS (password 'mine');
SET ROLE abroad_user;
SELECT usename, umoptions FROM pg_user_mappings ORDER BY 1;
SELECT * FROM pg_user_mapping;
SELECT * FROM information_schema._pg_user_mappings;
CREATE SERVER mine FOREIGN DATA WRAPPER plain;
ALTER USER MAPPING FOR CURRENT_USER SERVER far OPTIONS (SET password 'new');
RESET ROLE;
GRANT USAGE ON FOREIGN SERVER far TO abroad_user;
GRANT USAGE ON FOREIGN DATA WRAPPER plain TO abroad_user;
SET ROLE abroad_user;
ALTER USER MAPPING FOR CURRENT_USER SERVER far OPTIONS (SET password 'new');
DROP USER MAPPING FOR PUBLIC SERVER far;
SELECT usename, umoptions FROM pg_user_mappings ORDER BY 1;
SELECT authorization_identifier, option_name, option_value FROM information_schema.user_mapping_options ORDER BY 1;
SELECT has_server_privilege('far', 'USAGE'), has_server_privilege('near', 'USAGE'), has_foreign_data_wrapper_privilege('plain', 'USAGE');
CREATE SERVER mine FOREIGN DATA WRAPPER plain;
DROP SERVER far;
RESET ROLE;
ALTER FOREIGN DATA WRAPPER plain OWNER TO abroad_user;
DROP OWNED BY abroad_user;
DROP ROLE abroad_user;
DROP FOREIGN DATA WRAPPER plain;
-- The end.
DROP FOREIGN DATA WRAPPER plain CASCADE;
DROP FOREIGN DATA WRAPPER checked CASCADE;
SET client_min_messages = warning;
DROP SCHEMA abroad CASCADE;
