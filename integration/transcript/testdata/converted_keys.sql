-- Foreign keys between two types, and to a key with NULLS NOT DISTINCT.
CREATE SCHEMA converted;
SET search_path = converted;
CREATE TABLE p (n numeric PRIMARY KEY, f real UNIQUE, d date UNIQUE, t timestamp UNIQUE, u text UNIQUE NULLS NOT DISTINCT);
INSERT INTO p VALUES (1.0, 16777216, '2020-01-01', '2020-01-01', 'a'), (2, 2, '2020-01-02', '2020-01-02 12:00', NULL), (2.5, 0.1, NULL, NULL, '');
CREATE TABLE c (n int PRIMARY KEY REFERENCES p ON UPDATE CASCADE ON DELETE CASCADE, f numeric REFERENCES p (f), t timestamp REFERENCES p (d) ON UPDATE CASCADE,
  d date REFERENCES p (t) DEFERRABLE INITIALLY DEFERRED, u text REFERENCES p (u) ON DELETE SET NULL);
INSERT INTO c VALUES (1, 16777217, '2020-01-01', '2020-01-01', ''), (2, NULL, NULL, NULL, 'a');
INSERT INTO c VALUES (3);
UPDATE c SET f = 0.2 WHERE n = 2;
UPDATE c SET t = '2020-01-02 12:00' WHERE n = 2;
UPDATE c SET d = '2020-01-02' WHERE n = 2;
UPDATE c SET u = 'b' WHERE n = 2;
UPDATE p SET f = 7 WHERE n = 1;
UPDATE p SET t = NULL;
UPDATE p SET u = 'b' WHERE n = 1;
UPDATE p SET n = 4.00, d = '2021-01-01' WHERE n = 1;
UPDATE p SET n = 7.5 WHERE n = 2;
DELETE FROM p WHERE n < 3;
TABLE c;

-- Old rows are validated, and a key follows the types of its columns.
CREATE TABLE late AS SELECT generate_series(4, 5)::bigint AS n;
ALTER TABLE late ADD FOREIGN KEY (n) REFERENCES p;
CREATE TABLE ids (id int PRIMARY KEY);
INSERT INTO ids VALUES (4), (5), (6);
ALTER TABLE late ADD FOREIGN KEY (n) REFERENCES ids;
ALTER TABLE ids ALTER id TYPE numeric(5, 1);
INSERT INTO late VALUES (6);
INSERT INTO late VALUES (7);
DELETE FROM ids WHERE id = 6;
ALTER TABLE ids ALTER id TYPE bigint;
INSERT INTO late VALUES (5);
INSERT INTO late VALUES (7);

-- A statement that mends one old orphan must not bring another.
CREATE TABLE orphans AS SELECT generate_series(3, 4) AS n;
ALTER TABLE orphans ADD FOREIGN KEY (n) REFERENCES ids NOT VALID;
UPDATE orphans SET n = n + 3;
SET client_min_messages = warning;
DROP SCHEMA converted CASCADE;

-- An index of the child serves the search, also for keys that no child can have.
CREATE TABLE wide (n numeric UNIQUE, at timestamp UNIQUE, day date UNIQUE);
CREATE TABLE narrow (n int PRIMARY KEY REFERENCES wide (n), day date UNIQUE REFERENCES wide (at), at timestamp UNIQUE REFERENCES wide (day));
INSERT INTO wide VALUES (0, '2000-01-01', '2000-01-01'), (2.0, '2020-01-02', '2020-01-02'), (1.9, '2020-01-02 12:00', '300000-01-01'), (1e30, NULL, NULL), ('NaN', NULL, NULL);
INSERT INTO narrow VALUES (0, '2000-01-01', '2000-01-01'), (2, '2020-01-02', '2020-01-02');
DELETE FROM wide WHERE n NOT IN (0, 2);
UPDATE wide SET n = 3 WHERE n = 2;
UPDATE wide SET at = NULL WHERE n = 2;
UPDATE wide SET day = NULL WHERE n = 2;
INSERT INTO narrow VALUES (3, NULL, NULL);
UPDATE narrow SET at = '2020-01-02 12:00' WHERE n = 2;
UPDATE narrow SET day = '300000-01-01' WHERE n = 2;
