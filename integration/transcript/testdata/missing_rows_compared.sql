-- The row that an outer join has not found is NULL: it is neither equal nor unequal to another, and distinct from a row of NULLs.
CREATE SCHEMA missing_rows_compared;
SET search_path = missing_rows_compared;
CREATE TABLE a (k int, v text);
CREATE TABLE b (k int, v text);
INSERT INTO a VALUES (1, 'x'), (2, 'y'), (3, NULL), (NULL, NULL);
INSERT INTO b VALUES (1, 'x'), (2, 'z'), (4, 'w');
\pset null NULL
SELECT a.k, b.k, a = b, a <> b, a IS DISTINCT FROM b, a IS NOT DISTINCT FROM b, a IN (b, b) FROM a FULL JOIN b USING (k) ORDER BY 1, 2;
SELECT a.k FROM a LEFT JOIN b USING (k) WHERE a <> b;
SELECT a.k, b.k FROM a LEFT JOIN b ON a = b ORDER BY 1;
SELECT k, b IS DISTINCT FROM ROW(NULL::int, NULL::text) FROM a LEFT JOIN b USING (k) ORDER BY 1;
SELECT k, s.r IS DISTINCT FROM ROW(NULL::int, NULL::text) FROM a LEFT JOIN (SELECT k, ROW(k, v) AS r FROM b) s USING (k) ORDER BY 1;
CREATE FUNCTION same(x a, y a) RETURNS text STABLE RETURN concat(x = y, ',', x IS DISTINCT FROM y);
SELECT a.k, same(a, c) FROM a LEFT JOIN a c ON c.k = a.k ORDER BY 1;
CREATE VIEW changed AS SELECT a.k, a <> b AS unequal, ROW(a.k, a.v) IS DISTINCT FROM b AS differs FROM a LEFT JOIN b USING (k);
SELECT * FROM changed ORDER BY 1;
SELECT pg_get_viewdef('changed');
SET client_min_messages = warning;
DROP SCHEMA missing_rows_compared CASCADE;
