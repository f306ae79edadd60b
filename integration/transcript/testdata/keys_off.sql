-- DISABLE TRIGGER ALL and session_replication_role switch foreign keys off, as loaders use them.
CREATE TABLE parent (id int PRIMARY KEY);
CREATE TABLE child (id int PRIMARY KEY, parent int REFERENCES parent ON DELETE CASCADE);
CREATE TABLE other (parent int REFERENCES parent DEFERRABLE INITIALLY DEFERRED);
INSERT INTO parent VALUES (1), (2), (3), (4);
INSERT INTO child VALUES (1, 1), (2, 2), (3, 3);
ALTER TABLE child DISABLE TRIGGER ALL;
INSERT INTO child VALUES (9, 9);
DELETE FROM parent WHERE id = 1;
ALTER TABLE child ENABLE TRIGGER ALL;
INSERT INTO child VALUES (8, 8);
BEGIN;
ALTER TABLE parent DISABLE TRIGGER ALL;
DELETE FROM parent WHERE id = 2;
SAVEPOINT s;
INSERT INTO child VALUES (7, 7);
ROLLBACK TO s;
ALTER TABLE parent ENABLE TRIGGER ALL;
COMMIT;
SELECT * FROM child ORDER BY id;
SET session_replication_role = replica;
INSERT INTO child VALUES (6, 6);
INSERT INTO child VALUES (6, 6);
DELETE FROM parent WHERE id = 3;
BEGIN;
INSERT INTO other VALUES (5);
COPY child FROM stdin;
20	20
21	21
\.
UPDATE child SET parent = 30 WHERE id = 20;
SET LOCAL session_replication_role = origin;
INSERT INTO child VALUES (4, 4);
DELETE FROM parent WHERE id = 4;
COMMIT;
RESET session_replication_role;
INSERT INTO child VALUES (8, 8);
SELECT * FROM child ORDER BY id;
SELECT * FROM other;
DROP TABLE other, child, parent;
