-- Of several keys that a row violates, the error names the one that was made first.
CREATE SCHEMA tr_oldest_violation;
SET search_path TO tr_oldest_violation;
CREATE TABLE t (id int PRIMARY KEY, n numeric, s text, p int, x int, y date, z int);
CREATE UNIQUE INDEX partial ON t (p) WHERE n > 9.5;
CREATE UNIQUE INDEX number ON t (n);
CREATE UNIQUE INDEX lowered ON t (lower(s));
CREATE UNIQUE INDEX pair ON t (x DESC, y) NULLS NOT DISTINCT;
CREATE UNIQUE INDEX newest ON t (z);
INSERT INTO t VALUES (1, 10.0, 'a', 1, 1, NULL, 1), (2, 2, 'b', 2, 2, '2020-01-01', 2), (3, NULL, NULL, NULL, 3, NULL, 3);
INSERT INTO t VALUES (1, 10, 'a', 1, 1, NULL, 1);
INSERT INTO t VALUES (4, 100, 'a', 1, 1, NULL, 2);
-- A partial index counts only if both rows are in it, and keys are equal as their type says.
INSERT INTO t VALUES (4, 2.00, 'a', 1, 1, NULL, 2);
INSERT INTO t VALUES (4, 100, 'A', 2, 1, NULL, 2);
-- NULLs differ, unless the index says otherwise.
INSERT INTO t VALUES (4, NULL, NULL, NULL, 3, NULL, 3);
INSERT INTO t VALUES (4, NULL, NULL, NULL, 2, '2020-01-01', 3);
INSERT INTO t VALUES (4, NULL, NULL, NULL, 4, NULL, 3);
-- Earlier rows of the statement count, and the old version of an updated row does not.
INSERT INTO t VALUES (4, 4, 'd', 4, 4, NULL, 4), (5, 5, 'D', 5, 5, NULL, 1);
UPDATE t SET s = 'B', z = 3 WHERE id = 1;
BEGIN;
INSERT INTO t VALUES (4, 2.00, 'a', 1, 1, NULL, 2);
ROLLBACK;
-- Foreign keys go by their age on the referenced side too, whatever their tables.
CREATE TABLE early (id int);
CREATE TABLE late (id int REFERENCES t);
ALTER TABLE early ADD FOREIGN KEY (id) REFERENCES t;
INSERT INTO early VALUES (1);
INSERT INTO late VALUES (1);
DELETE FROM t WHERE id = 1;
BEGIN;
DELETE FROM t WHERE id = 1;
ROLLBACK;
-- A check comes before ON CONFLICT, and shows the row that it refuses.
CREATE TABLE checked (id int PRIMARY KEY, k int CHECK (k > 0));
INSERT INTO checked VALUES (1, 1);
INSERT INTO checked VALUES (1, 2), (1, 0), (2, 2) ON CONFLICT DO NOTHING;
INSERT INTO checked VALUES (1, 0) ON CONFLICT (id) DO UPDATE SET k = 5;
INSERT INTO checked VALUES (1, 2) ON CONFLICT (id) DO UPDATE SET k = -5;
BEGIN;
INSERT INTO checked VALUES (1, 0) ON CONFLICT DO NOTHING;
ROLLBACK;
SET client_min_messages TO warning;
DROP SCHEMA tr_oldest_violation CASCADE;
