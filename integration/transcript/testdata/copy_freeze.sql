-- COPY FREEZE needs a table that was made or emptied since the last savepoint.
CREATE SCHEMA copy_freeze;
SET search_path = copy_freeze;
CREATE TABLE t (a int);
CREATE TEMP TABLE own (a int);
COPY t FROM stdin (FREEZE);
1
\.
BEGIN;
TRUNCATE t, own;
INSERT INTO t VALUES (0);
COPY t FROM stdin (FREEZE);
2
\.
COPY own FROM stdin (FREEZE);
2
\.
SAVEPOINT s;
COPY t FROM stdin (FREEZE);
3
\.
ROLLBACK TO s;
CREATE TABLE made (a int);
RELEASE s;
COPY made FROM stdin (FREEZE);
4
\.
COMMIT;
SELECT * FROM t UNION ALL TABLE made ORDER BY 1;
DROP TABLE own;
SET client_min_messages = warning;
DROP SCHEMA copy_freeze CASCADE;
