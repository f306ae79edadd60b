-- FOR UPDATE is refused on the nullable side of an outer join, unless a condition makes that an inner one.
CREATE SCHEMA locks_in_outer_joins;
SET search_path = locks_in_outer_joins;
CREATE TABLE a (id int PRIMARY KEY);
CREATE TABLE b (id int PRIMARY KEY, ok boolean, s text, d date);
CREATE TABLE c (id int PRIMARY KEY);
INSERT INTO a VALUES (1), (2);
INSERT INTO b VALUES (1, true, 'x', '2020-01-01');
INSERT INTO c VALUES (1);
CREATE VIEW v AS SELECT a.id, b.s, coalesce(b.s, '') AS t FROM a LEFT JOIN b USING (id);
CREATE FUNCTION strictly(int) RETURNS boolean LANGUAGE plpgsql STRICT AS 'BEGIN RETURN true; END';
CREATE FUNCTION laxly(int) RETURNS boolean LANGUAGE plpgsql AS 'BEGIN RETURN true; END';
CREATE FUNCTION inlined(int) RETURNS boolean LANGUAGE sql AS 'SELECT $1 > 0';
SELECT a.id FROM a LEFT JOIN b USING (id) FOR UPDATE;
SELECT a.id FROM a RIGHT JOIN b USING (id) FOR SHARE OF a;
SELECT a.id FROM a FULL JOIN b USING (id) FOR KEY SHARE OF a FOR NO KEY UPDATE OF a;
SELECT a.id FROM a LEFT JOIN b USING (id) ORDER BY 1 FOR UPDATE OF a;
SELECT a.id FROM a FULL JOIN b USING (id) WHERE a.id > 0 ORDER BY 1 FOR UPDATE OF a;
SELECT a.id FROM a FULL JOIN b USING (id) WHERE a.id > 0 FOR UPDATE OF b;
SELECT a.id FROM a FULL JOIN b USING (id) WHERE a.id > 0 AND b.ok FOR UPDATE;
-- Conditions.
DO $$
DECLARE
  condition text;
BEGIN
  FOREACH condition IN ARRAY ARRAY[
    'b.ok', 'NOT b.ok', 'b.id = 1', 'b.id + 1 > a.id', 'b.id IS NULL', 'b.id IS NOT NULL', 'NOT (b.id IS NULL)', 'b.ok IS TRUE', 'b.ok IS NOT TRUE',
    'b.ok IS NOT UNKNOWN', 'b.id = 1 OR b.ok', 'b.id = 1 OR a.id = 1', 'b.id = 1 OR false', 'NOT (b.id = 1 OR a.id = 1)', 'NOT (b.id = 1 AND a.id = 1)',
    'b.id IN (1, 2)', 'b.id NOT IN (1, 2)', 'b.id = ANY (''{1}'')', 'b.id <> ALL (''{2}'')', 'b.id BETWEEN 1 AND 2', 'b.s LIKE ''x%''', 'lower(b.s) = ''x''',
    'b.s || a.id = ''x1''', 'concat(b.s) = ''x''', 'coalesce(b.id, 0) = 1', 'b.id IS DISTINCT FROM 2', 'b.id::text = ''1''', 'b.d < now()', 'b.s COLLATE "C" > ''''',
    '(b.id, b.ok) = (1, true)', 'strictly(b.id)', 'laxly(b.id)', 'inlined(b.id)', 'b.id IN (TABLE c)', 'b.id NOT IN (TABLE c)', 'b.id = (TABLE c)',
    'EXISTS (SELECT FROM c WHERE c.id = b.id)', 'NOT EXISTS (SELECT FROM c WHERE c.id = b.id)', 'CASE WHEN b.ok THEN true END', 'false',
    'extract(year FROM b.d) = 2020', 'b.s SIMILAR TO ''x''', 'b.id = 1 AND a.id = 1 OR b.id = 2', '(b.id > 0 AND b.ok) IS TRUE'
  ] LOOP
    BEGIN
      EXECUTE 'SELECT FROM a LEFT JOIN b ON a.id = b.id WHERE ' || condition || ' FOR UPDATE';
      RAISE NOTICE 'allowed: %', condition;
    EXCEPTION WHEN feature_not_supported THEN
      RAISE NOTICE 'refused: %', condition;
    END;
  END LOOP;
END $$;
-- Joins above.
SELECT a.id FROM a LEFT JOIN b USING (id) JOIN c ON c.id = b.id FOR UPDATE;
SELECT a.id FROM a LEFT JOIN b USING (id) JOIN c ON c.id = a.id FOR UPDATE;
SELECT a.id FROM a LEFT JOIN b USING (id) LEFT JOIN c ON c.id = b.id FOR UPDATE OF b;
SELECT a.id FROM a LEFT JOIN b USING (id) LEFT JOIN c ON c.id = b.id WHERE c.id > 0 FOR UPDATE;
SELECT a.id FROM a LEFT JOIN (b JOIN c USING (id)) USING (id) WHERE c.id > 0 FOR UPDATE OF b;
SELECT a.id FROM a LEFT JOIN (b LEFT JOIN c USING (id)) ON a.id = c.id WHERE b.ok FOR UPDATE;
-- Views and sub-queries.
SELECT * FROM v FOR UPDATE;
SELECT * FROM v WHERE s = 'x' FOR UPDATE;
SELECT * FROM v WHERE t = 'x' FOR UPDATE;
SELECT * FROM (SELECT * FROM v FOR UPDATE) s WHERE s = 'x';
SELECT * FROM (SELECT * FROM v LIMIT 1 FOR UPDATE) s WHERE s = 'x';
SELECT a.id FROM a LEFT JOIN (TABLE b) s USING (id) FOR UPDATE;
SELECT a.id FROM a LEFT JOIN (TABLE b) s USING (id) WHERE s.ok FOR UPDATE;
SELECT a.id FROM a LEFT JOIN (TABLE b LIMIT 1) s USING (id) FOR UPDATE;
SELECT a.id FROM a LEFT JOIN (TABLE b FOR UPDATE) s USING (id) ORDER BY 1;
SELECT a.id FROM a LEFT JOIN LATERAL (SELECT * FROM b WHERE b.id = a.id) s ON true FOR UPDATE;
SELECT a.id FROM a LEFT JOIN generate_series(1, 1) g ON g = id LEFT JOIN (SELECT 1 AS n) s ON n = id ORDER BY 1 FOR UPDATE;
WITH w AS (TABLE b) SELECT a.id FROM a LEFT JOIN w USING (id) ORDER BY 1 FOR UPDATE;
DELETE FROM c WHERE id IN (SELECT a.id FROM a LEFT JOIN b USING (id) FOR UPDATE);
CREATE VIEW locking AS SELECT * FROM v FOR UPDATE;
TABLE locking;
SET client_min_messages = warning;
DROP SCHEMA locks_in_outer_joins CASCADE;
