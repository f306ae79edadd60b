-- The rows of a trigger have xmin and tableoid.
CREATE SCHEMA trigger_system_columns;
SET search_path = trigger_system_columns;
CREATE TABLE t (id int PRIMARY KEY, s varchar(9), c char(3), n numeric(4, 1));
INSERT INTO t VALUES (1, 'a', 'b', 2);
CREATE TABLE seen AS SELECT xmin::text AS version FROM t;
CREATE FUNCTION look() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  RAISE NOTICE '% % %', old.xmin::text = (TABLE seen), old.xmin = new.xmin, old.tableoid::regclass;
  RETURN NULL;
END $$;
CREATE TRIGGER look AFTER UPDATE ON t FOR EACH ROW EXECUTE FUNCTION look();
UPDATE t SET s = 'b';
UPDATE t SET s = 'c';
SET client_min_messages = warning;
DROP SCHEMA trigger_system_columns CASCADE;
