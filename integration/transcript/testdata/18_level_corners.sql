CREATE SCHEMA level_corners;
SET search_path = level_corners;
-- input for a domain
CREATE DOMAIN positive AS int NOT NULL CHECK (VALUE > 0);
SELECT v, i.* FROM unnest('{1,-1,junk}'::text[]) v, pg_input_error_info(v, 'positive') i;
SELECT (pg_input_error_info('0', 'positive')).sql_error_code;
-- a multirange type follows its range type
CREATE ROLE level_corners_owner;
CREATE ROLE level_corners_other;
GRANT ALL ON SCHEMA level_corners TO level_corners_owner, level_corners_other;
CREATE TYPE textrange AS RANGE (subtype = text, multirange_type_name = textranges);
ALTER TYPE textranges OWNER TO level_corners_owner;
ALTER TYPE textrange OWNER TO level_corners_owner;
SELECT typname, typowner::regrole FROM pg_type WHERE typname IN ('textrange', 'textranges') ORDER BY 1;
REVOKE USAGE ON TYPE textranges FROM PUBLIC;
REVOKE USAGE ON TYPE textrange FROM PUBLIC;
SELECT has_type_privilege('level_corners_other', 'textranges', 'USAGE');
REASSIGN OWNED BY level_corners_owner TO level_corners_other;
SELECT typname, typowner::regrole FROM pg_type WHERE typname IN ('textrange', 'textranges') ORDER BY 1;
-- a deferred trigger runs as the role that changed the row
CREATE TABLE watched (n int);
GRANT INSERT ON watched TO PUBLIC;
CREATE FUNCTION who() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE '% by %', NEW.n, current_user; RETURN NULL; END $$;
CREATE CONSTRAINT TRIGGER who AFTER INSERT ON watched INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION who();
BEGIN;
SET LOCAL ROLE level_corners_owner;
INSERT INTO watched VALUES (1);
SET LOCAL ROLE level_corners_other;
INSERT INTO watched VALUES (2);
COMMIT;
-- a primary key over the NOT NULL of children
CREATE TABLE top (a int);
CREATE TABLE below (a int CONSTRAINT own NOT NULL NO INHERIT);
ALTER TABLE below INHERIT top;
ALTER TABLE top ADD PRIMARY KEY (a);
CREATE TABLE whole (a int) PARTITION BY LIST (a);
CREATE TABLE part PARTITION OF whole DEFAULT;
ALTER TABLE part ADD CONSTRAINT later NOT NULL a NOT VALID;
ALTER TABLE ONLY whole ADD PRIMARY KEY (a);
-- paths in an index, and the text of definitions
CREATE TABLE documents (j jsonb);
CREATE INDEX ON documents (JSON_QUERY(j, '$.a.date() < $.b.date()'));
CREATE INDEX ON documents (JSON_QUERY(j, '$.a.date() < $.b.timestamp_tz()'));
CREATE INDEX ON documents (JSON_QUERY(j, '$.a.datetime("YYYY") < $.b.datetime("YYYY")'));
SELECT JSON(123);
SELECT JSON_ARRAY(SELECT FROM documents);
SELECT 'postgres=r/'::aclitem;
SELECT 'postgres=rY'::aclitem;
BEGIN ISOLATION LEVEL REPEATABLE READ;
SET TRANSACTION SNAPSHOT 'FFF-FFF-F';
ROLLBACK;
CREATE VIEW pair (x) AS VALUES (1, 2);
SELECT pg_get_viewdef('pair', true);
SET client_min_messages = warning;
DROP SCHEMA level_corners CASCADE;
DROP ROLE level_corners_owner, level_corners_other;
