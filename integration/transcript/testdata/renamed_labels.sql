-- A body with RETURN or BEGIN ATOMIC keeps its values when their labels are renamed, so an index over the function stays right.
CREATE SCHEMA renamed_labels;
SET search_path = renamed_labels;
CREATE TYPE state AS ENUM ('open', 'shut', 'it''s odd');
CREATE TYPE noted AS (s state, note text);
CREATE DOMAIN known state NOT NULL;
CREATE TABLE ticket (owner int, s state);
CREATE FUNCTION is_open(s state) RETURNS bool IMMUTABLE RETURN s = ANY ('{open}'::state[]);
CREATE FUNCTION words(s state) RETURNS text
  RETURN concat_ws(' ', CASE s WHEN 'open' THEN 'open' END, s IN ('shut', 'it''s odd'), '(open,open)'::noted, 'shut'::known);
CREATE FUNCTION initial() RETURNS state RETURN 'open'::state;
CREATE FUNCTION file(k int) RETURNS state BEGIN ATOMIC INSERT INTO ticket VALUES (k, 'open') RETURNING s; END;
CREATE UNIQUE INDEX ON ticket (owner) WHERE is_open(s);
SELECT file(1), initial();
-- The owner of the type need not own the functions.
CREATE ROLE renamed_labels_owner;
GRANT USAGE ON SCHEMA renamed_labels TO renamed_labels_owner;
ALTER TYPE state OWNER TO renamed_labels_owner;
SET ROLE renamed_labels_owner;
ALTER TYPE state RENAME VALUE 'open' TO 'in work';
RESET ROLE;
BEGIN;
ALTER TYPE state RENAME VALUE 'shut' TO 'open';
ALTER TYPE state RENAME VALUE 'it''s odd' TO 'odd';
SELECT file(2), initial();
COMMIT;
SELECT s, is_open(s), words(s) FROM unnest(enum_range(NULL::state)) s;
INSERT INTO ticket VALUES (1, 'in work');
INSERT INTO ticket VALUES (1, 'open'), (1, 'open');
REINDEX TABLE ticket;
SELECT * FROM ticket WHERE is_open(s) ORDER BY owner;
SELECT pg_get_function_sqlbody('initial'::regproc);
SET client_min_messages = warning;
DROP SCHEMA renamed_labels CASCADE;
DROP ROLE renamed_labels_owner;
