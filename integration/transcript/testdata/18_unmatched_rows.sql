-- Whole rows that MERGE has not matched are NULL, and so is that of a join which an outer join has not found.
CREATE SCHEMA tr_18_unmatched_rows;
SET search_path TO tr_18_unmatched_rows;
CREATE TABLE a (id int PRIMARY KEY, note text);
CREATE TABLE b (x int, y int);
INSERT INTO a VALUES (1), (2), (3);
INSERT INTO b VALUES (1, 1), (NULL, NULL);
CREATE FUNCTION show(r b) RETURNS text LANGUAGE sql AS $$ SELECT coalesce(r::text, 'none') $$;
WITH m AS (MERGE INTO a USING b ON coalesce(x, 2) = id WHEN MATCHED THEN UPDATE SET note = 'b' WHEN NOT MATCHED BY SOURCE THEN UPDATE SET note = 'none'
  RETURNING id, b, to_json(b), b = b AS equal, show(b)) TABLE m ORDER BY id;
WITH m AS (MERGE INTO a USING (VALUES (1), (NULL)) v (x) ON coalesce(x, 2) = id WHEN MATCHED THEN UPDATE SET note = 'v' WHEN NOT MATCHED BY SOURCE THEN DELETE
  RETURNING id, v, old, new) TABLE m ORDER BY id;
WITH m AS (MERGE INTO a USING (VALUES (1), (3)) v (x) ON x = id WHEN NOT MATCHED THEN INSERT VALUES (x) WHEN NOT MATCHED BY SOURCE THEN UPDATE SET note = a::text
  RETURNING id, a, v, old, new) TABLE m ORDER BY id;
SELECT id, j FROM a LEFT JOIN (b CROSS JOIN (SELECT NULL::int z) n) j ON coalesce(x, 2) = id ORDER BY id;
SELECT id, j FROM a LEFT JOIN (b FULL JOIN (SELECT 7 z) n ON z = x) j ON coalesce(x, z - 4, 2) = id ORDER BY id;
SELECT j FROM (b RIGHT JOIN (SELECT NULL::int z) n ON false) j;
SET client_min_messages TO warning;
DROP SCHEMA tr_18_unmatched_rows CASCADE;
