-- Where a statement could fail in several ways, it fails as PostgreSQL does.
SET client_min_messages = warning;
CREATE SCHEMA first_errors;
SET search_path = first_errors;
CREATE TABLE parent (id int PRIMARY KEY, n int NOT NULL) PARTITION BY LIST (id);
CREATE TABLE parent1 PARTITION OF parent FOR VALUES IN (1);
CREATE TABLE parent2 PARTITION OF parent FOR VALUES IN (2);
CREATE TABLE child (a int REFERENCES parent, b int REFERENCES parent ON DELETE RESTRICT);
CREATE TABLE audit (n int NOT NULL);
INSERT INTO parent VALUES (1, 1), (2, 2);
INSERT INTO child VALUES (1, 1);
-- The older foreign key is checked first, also at COMMIT.
DELETE FROM parent;
CREATE TABLE plain (id int PRIMARY KEY, up int REFERENCES plain, n int);
CREATE TABLE late (a int REFERENCES plain INITIALLY DEFERRED, b int REFERENCES plain INITIALLY DEFERRED);
INSERT INTO plain VALUES (1, NULL, 0), (2, 1, 0), (3, NULL, 0);
INSERT INTO late VALUES (3, 3);
DELETE FROM plain WHERE id > 2;
-- A row fails before what RETURNING makes of it.
WITH w AS (UPDATE parent SET n = nullif(n, 2) RETURNING n) INSERT INTO audit SELECT n FROM w;
-- A function has caught a violation before the scan comes to the next partition.
CREATE FUNCTION catches(v int) RETURNS int LANGUAGE plpgsql AS
  'BEGIN BEGIN INSERT INTO audit VALUES (NULL); EXCEPTION WHEN not_null_violation THEN END; RETURN v; END';
DELETE FROM parent WHERE catches(id) = 2 RETURNING id;
-- The rows of MERGE are followed in their order, whichever clause has changed them.
CREATE FUNCTION refuses() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN RAISE 'refused by %', TG_NAME; END$$;
CREATE TRIGGER each_row AFTER UPDATE ON plain FOR EACH ROW EXECUTE FUNCTION refuses();
MERGE INTO plain USING (VALUES (1), (3)) s(k) ON id = k WHEN MATCHED AND k = 1 THEN DELETE WHEN MATCHED THEN UPDATE SET n = 1;
-- The action of a foreign key takes the place of the statement as to AFTER STATEMENT triggers.
CREATE TABLE tree (id int PRIMARY KEY, up int REFERENCES tree ON DELETE SET NULL, n int);
INSERT INTO tree VALUES (1, NULL, 0), (2, 1, 0);
CREATE TRIGGER of_n AFTER UPDATE OF n ON tree EXECUTE FUNCTION refuses();
MERGE INTO tree USING (VALUES (1), (2)) s(k) ON id = k WHEN MATCHED AND k = 1 THEN DELETE WHEN MATCHED THEN UPDATE SET n = 1;
-- A function with a body in standard SQL depends on the functions that it calls, and not on others with their names.
CREATE FUNCTION one(int) RETURNS int RETURN 1;
CREATE FUNCTION one(text) RETURNS int RETURN 1;
CREATE FUNCTION two() RETURNS int RETURN one(0) + 1;
DROP FUNCTION one(int);
DROP FUNCTION one(text);
DROP FUNCTION one(int) CASCADE;
SELECT two();
-- A new type for a column does not validate a constraint that is NOT VALID.
CREATE TABLE unchecked (id int, a smallint);
INSERT INTO unchecked VALUES (20, 1);
ALTER TABLE unchecked ADD CHECK (a = 7 OR id <> 20) NOT VALID, ADD FOREIGN KEY (a) REFERENCES tree NOT VALID;
ALTER TABLE unchecked ALTER a TYPE smallint USING 0;
SELECT * FROM unchecked;
INSERT INTO unchecked VALUES (20, 1);
-- A policy tests a row that moves after the triggers of its new partition.
CREATE TABLE moving (k int, n int) PARTITION BY LIST (k);
CREATE TABLE moving_1 PARTITION OF moving FOR VALUES IN (1);
CREATE TABLE moving_2 PARTITION OF moving FOR VALUES IN (2);
INSERT INTO moving VALUES (1, 0);
CREATE FUNCTION adds_one() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.n := NEW.n + 1; RETURN NEW; END';
CREATE TRIGGER adds_one BEFORE INSERT ON moving_2 FOR EACH ROW EXECUTE FUNCTION adds_one();
ALTER TABLE moving ENABLE ROW LEVEL SECURITY;
CREATE POLICY even ON moving USING (true) WITH CHECK (n % 2 = 0);
CREATE ROLE first_errors_mover;
GRANT USAGE ON SCHEMA first_errors TO first_errors_mover;
GRANT ALL ON moving TO first_errors_mover;
SET ROLE first_errors_mover;
UPDATE moving SET k = 2, n = 2;
UPDATE moving SET k = 3, n = 1;
UPDATE moving SET k = 2, n = 1 RETURNING *;
RESET ROLE;
DROP SCHEMA first_errors CASCADE;
DROP ROLE first_errors_mover;
