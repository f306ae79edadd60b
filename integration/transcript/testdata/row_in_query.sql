-- A column of a view is one value before IN, also where it is written as a row.
CREATE SCHEMA row_in_query;
SET search_path = row_in_query;
CREATE TYPE pair AS (a int, b text);
CREATE TABLE t (id int PRIMARY KEY);
CREATE VIEW v AS SELECT id, ROW(id, 'a')::pair AS p FROM t;
INSERT INTO v (id) VALUES (1), (2) RETURNING p IN (SELECT '(1,a)'::pair);
UPDATE v SET id = 3 WHERE p = ANY (SELECT '(2,a)'::pair) RETURNING *;
DELETE FROM v WHERE v.p NOT IN (SELECT '(3,a)'::pair) RETURNING *;
SELECT ROW(1, 'a')::pair IN (SELECT 1, 'a');
SET client_min_messages = warning;
DROP SCHEMA row_in_query CASCADE;
