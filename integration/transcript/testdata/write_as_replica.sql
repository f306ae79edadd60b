-- Which triggers and constraints a write obeys under session_replication_role = replica.
CREATE SCHEMA tr_write_as_replica;
SET search_path TO tr_write_as_replica;
CREATE FUNCTION tell() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE '% % %', TG_NAME, TG_OP, TG_TABLE_NAME; RETURN NULL; END $$;
CREATE TABLE p (id int PRIMARY KEY);
CREATE TABLE c (id int PRIMARY KEY CHECK (id > 0), p int REFERENCES p ON DELETE CASCADE ON UPDATE CASCADE);
INSERT INTO p VALUES (1), (2), (3);
INSERT INTO c VALUES (1, 1), (2, 2), (3, 3);
CREATE TRIGGER plain AFTER INSERT OR UPDATE OR DELETE ON c FOR EACH ROW EXECUTE FUNCTION tell();
CREATE TRIGGER replica AFTER INSERT OR UPDATE OR DELETE ON c FOR EACH ROW EXECUTE FUNCTION tell();
CREATE TRIGGER always AFTER INSERT OR UPDATE OR DELETE ON p FOR EACH ROW EXECUTE FUNCTION tell();
ALTER TABLE c ENABLE REPLICA TRIGGER replica;
ALTER TABLE p ENABLE ALWAYS TRIGGER always;
SET session_replication_role = replica;
-- No kind of write checks a foreign key, although the table has a trigger that fires.
INSERT INTO c VALUES (4, 40);
UPDATE c SET p = 41 WHERE id = 4;
INSERT INTO c VALUES (4, 42) ON CONFLICT (id) DO UPDATE SET p = excluded.p;
MERGE INTO c USING (VALUES (5)) v(k) ON id = k WHEN NOT MATCHED THEN INSERT VALUES (k, 50);
WITH i AS (INSERT INTO c VALUES (6, 60) RETURNING *) TABLE i;
-- The actions of foreign keys are off, too.
DELETE FROM p WHERE id = 1;
UPDATE p SET id = 20 WHERE id = 2;
-- Unique keys and checks stay on.
INSERT INTO c VALUES (1, 3);
INSERT INTO c VALUES (0, 3);
-- Afterwards an orphan may change as long as its reference does not, and actions run again.
RESET session_replication_role;
UPDATE c SET p = p WHERE id = 6;
UPDATE c SET id = id WHERE id > 5;
UPDATE c SET p = 61 WHERE id = 6;
DELETE FROM p WHERE id = 3;
SELECT * FROM c ORDER BY id;
SET client_min_messages TO warning;
DROP SCHEMA tr_write_as_replica CASCADE;
