-- A row is compared with the only row of a sub-query, and with NULLs where that has none.
CREATE SCHEMA tr_row_and_subquery;
SET search_path TO tr_row_and_subquery;
CREATE TABLE t (id int PRIMARY KEY, n numeric, s text);
INSERT INTO t VALUES (1, 10, 'b'), (2, 9.0, 'a'), (3, 9.00, 'a'), (4, NULL, 'B'), (5, 100, NULL);
SELECT id, (n, s) = (SELECT n, s FROM t WHERE id = 2), (n, s) <> (SELECT n, s FROM t WHERE id = 2), (n, s) = (SELECT n, s FROM t WHERE id = 9) FROM t ORDER BY id;
SELECT id FROM t WHERE (n, id) > (SELECT n, id FROM t WHERE id = 2) ORDER BY n, id;
SELECT id, (s, n) <= (SELECT s, n FROM t u WHERE u.id = t.id + 1), ROW(id) < (SELECT 2.5) FROM t ORDER BY id;
SELECT id FROM t WHERE NOT (id, s) = (SELECT id, s FROM t WHERE false);
SELECT id FROM t WHERE (s COLLATE "und-x-icu", id) >= (SELECT 'b', 0) ORDER BY id;
SELECT s, (count(*), min(id)) > (SELECT 1, 4), (max(n), 1) = (SELECT 9, 1) FROM t GROUP BY s ORDER BY s;
SELECT id FROM t WHERE (n, s) = (SELECT n, s FROM t);
SELECT id FROM t WHERE (n, s) < (SELECT n, s FROM t);
SELECT ROW(id) > (SELECT id FROM t) FROM t;
SELECT (1, 2) < (SELECT 1);
CREATE VIEW v AS SELECT id, (n, s) = (SELECT n, s FROM t u WHERE u.id = t.id + 1) AS same FROM t WHERE (id, 0) > (SELECT 1, 1);
SELECT * FROM v ORDER BY id;
UPDATE t SET s = 'c' WHERE (n, id) >= (SELECT max(n), 0 FROM t) RETURNING id;
-- Fields of different types of times.
CREATE TABLE days (d date, n int);
CREATE TABLE times (ts timestamp, tz timestamptz, m int);
INSERT INTO days VALUES ('2024-01-01', 1), ('2024-01-02', 1), ('2024-01-02', 2), ('2024-01-02', 3), ('2024-01-02', NULL), ('999999-01-01', 1), (NULL, 1);
INSERT INTO times VALUES ('2024-01-02', '2024-01-02', 2), ('2024-01-01 12:00', '2024-01-01 12:00', 9);
SELECT d, n, (d, n) < (SELECT ts, m FROM times WHERE m = 2), (d, n) >= (SELECT tz, m FROM times WHERE m = 2), (n, d, 1) <= (SELECT m, ts, 1 FROM times WHERE m = 2),
  (d, n) > (SELECT ts, m FROM times WHERE false) FROM days ORDER BY d, n;
SELECT d, n, (d, n) <= ANY (SELECT ts, m FROM times), (d, n) > ALL (SELECT tz, m FROM times) FROM days ORDER BY d, n;
CREATE VIEW earlier AS SELECT * FROM times WHERE (ts, m) < (SELECT d, n FROM days WHERE n = 2);
SELECT m FROM earlier;
SELECT ('a', 'b') ~~ ANY (SELECT 'a', 'b');
SET client_min_messages TO warning;
DROP SCHEMA tr_row_and_subquery CASCADE;
