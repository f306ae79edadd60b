-- A volatile condition that names no column is tested for each row of a join.
CREATE SCHEMA volatile_conditions;
SET search_path = volatile_conditions;
CREATE TABLE t (id int PRIMARY KEY, k int, x text);
INSERT INTO t VALUES (1, 1, 'old'), (2, 1, 'old'), (3, 1, 'old');
CREATE SEQUENCE s;
CREATE FUNCTION calls(statement text) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE first bigint := nextval('s');
BEGIN
  EXECUTE format(statement, 'nextval(''s'') > 0');
  RETURN currval('s') - first;
END $$;
SELECT calls('SELECT count(*) FROM t a, t b WHERE %s');
SELECT calls('SELECT count(*) FROM t a, t b WHERE b.k = 1 AND a.k = 1 AND %s');
SELECT calls('SELECT count(*) FROM t a JOIN t b ON %s');
SELECT calls('SELECT count(*) FROM t a LEFT JOIN (t b CROSS JOIN t c) ON %s');
SELECT calls('SELECT count(*) FROM t a LEFT JOIN t b ON a.id = b.k WHERE %s');
SELECT calls('SELECT count(*) FROM t a FULL JOIN t b ON a.id = b.k WHERE %s');
SELECT calls('SELECT count(*) FROM t a, t b RIGHT JOIN t c ON b.id = c.id WHERE %s');
SELECT calls('SELECT count(*) FROM (SELECT 0, a.id, b.x FROM t a, t b) j WHERE %s');
SELECT calls('SELECT count(*) FROM (SELECT 5 AS n) p, generate_series(1, n) WHERE %s');
SELECT calls('SELECT count(*) FROM t a, LATERAL (SELECT * FROM t b WHERE b.id <= a.id LIMIT 2) b WHERE %s');
SELECT calls('WITH w AS (TABLE t UNION ALL TABLE t) SELECT count(*) FROM t, w WHERE %s');
SELECT calls('SELECT count(*) FROM t, (SELECT 1 / (k - 1), id FROM t OFFSET 0) unread WHERE %s');
SELECT calls('UPDATE t SET k = 1 FROM t b, t c WHERE %s');
-- How PostgREST counts the new rows of an upsert.
BEGIN;
SET LOCAL app.inserted = 0;
INSERT INTO t (id, x) SELECT body.* FROM (SELECT '[{"id": 1, "x": "new"}, {"id": 2, "x": "new"}, {"id": 3, "x": "new"}, {"id": 4, "x": "new"}]'::json AS data) request,
    LATERAL (SELECT * FROM json_to_recordset(request.data) r(id int, x text)) body
  WHERE set_config('app.inserted', (current_setting('app.inserted')::int + 1)::text, true) <> '0'
  ON CONFLICT (id) DO UPDATE SET x = excluded.x WHERE set_config('app.inserted', (current_setting('app.inserted')::int - 1)::text, true) <> '-1';
SHOW app.inserted;
SELECT * FROM t WHERE set_config('app.inserted', (current_setting('app.inserted')::int + 1)::text, true) <> '0' ORDER BY id;
SHOW app.inserted;
COMMIT;
BEGIN;
SELECT calls('DELETE FROM t USING t b, t c JOIN t d USING (id) WHERE t.id = 1 AND %s') > 0;
ROLLBACK;
SET client_min_messages = warning;
DROP SCHEMA volatile_conditions CASCADE;
