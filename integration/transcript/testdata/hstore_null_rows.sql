-- hstore takes a NULL of a composite type for a row of NULLs.
CREATE SCHEMA hstore_null_rows;
SET search_path = hstore_null_rows;
CREATE EXTENSION hstore;
CREATE TABLE t (id int, s text);
SELECT hstore(NULL::t), populate_record(NULL::t, 'id=>1'), NULL::t #= 's=>a', populate_record(NULL::t, NULL);
SELECT * FROM populate_record(NULL::t, 'id=>1');
CREATE FUNCTION audit() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE '%', hstore(new) - hstore(old); RETURN NULL; END $$;
CREATE TRIGGER audit AFTER INSERT OR UPDATE OR DELETE ON t FOR EACH ROW EXECUTE FUNCTION audit();
INSERT INTO t VALUES (1);
UPDATE t SET s = 'a';
SELECT hstore(b) FROM t a LEFT JOIN t b ON false;
DELETE FROM t;
SET client_min_messages = warning;
DROP SCHEMA hstore_null_rows CASCADE;
