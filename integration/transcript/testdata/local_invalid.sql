-- Temporary tables with rows that violate their constraints: before and after a column of a composite type has them replicated.
CREATE SCHEMA local_invalid;
SET search_path = local_invalid;
CREATE TYPE pair AS (a int);
CREATE TEMP TABLE parent (a int, b int, PRIMARY KEY (a, b));
CREATE TEMP TABLE child (n int, a int, b int);
INSERT INTO parent VALUES (1, 1);
INSERT INTO child VALUES (0, 9, 9);
ALTER TABLE child ADD CONSTRAINT positive CHECK (n > 0) NOT VALID,
  ADD CONSTRAINT known FOREIGN KEY (a, b) REFERENCES parent MATCH FULL DEFERRABLE NOT VALID;
INSERT INTO child VALUES (-1, 1, 1);
INSERT INTO child VALUES (1, 8, 8);
INSERT INTO child VALUES (1, 1, NULL);
INSERT INTO child VALUES (1, 1, 1);
UPDATE child SET a = 1, b = 1 WHERE n = 0;
ALTER TABLE child VALIDATE CONSTRAINT positive;
ALTER TABLE child VALIDATE CONSTRAINT known;
SELECT n, a, b FROM child ORDER BY 1, 2, 3;
-- A key is still open when they are replicated.
\set VERBOSITY terse
CREATE TEMP TABLE tie ();
BEGIN;
SET CONSTRAINTS ALL DEFERRED;
INSERT INTO child VALUES (2, 2, 2);
ALTER TABLE tie ADD p pair;
COMMIT;
BEGIN;
SET CONSTRAINTS ALL DEFERRED;
INSERT INTO child VALUES (2, 2, 2);
ALTER TABLE tie ADD p pair;
INSERT INTO parent VALUES (2, 2);
COMMIT;
\set VERBOSITY default
INSERT INTO child VALUES (-1, 1, 1);
INSERT INTO child VALUES (1, 8, 8);
INSERT INTO child VALUES (1, 1, NULL);
INSERT INTO child VALUES (1, 1, 1);
UPDATE child SET a = 1, b = 1 WHERE n = 0;
ALTER TABLE child VALIDATE CONSTRAINT positive;
ALTER TABLE child VALIDATE CONSTRAINT known;
SELECT n, a, b FROM child ORDER BY 1, 2, 3;
DELETE FROM child WHERE n = 0;
ALTER TABLE child VALIDATE CONSTRAINT positive, VALIDATE CONSTRAINT known;
DISCARD TEMP;
DROP SCHEMA local_invalid CASCADE;
