-- Searches in which the index does more than find one range, and joins that the planner turns into others.
CREATE SCHEMA index_searches;
SET search_path = index_searches;
SET enable_seqscan = off;
CREATE TABLE doc (id serial PRIMARY KEY, body jsonb);
CREATE INDEX ON doc USING gin (body);
INSERT INTO doc (body) VALUES (NULL), ('{"a": 1}'), ('{"a": 1.0, "b": "x"}'), ('{"a": [1, 2, {"b": null}]}'), ('[{"a": 2}, [{"a": 1}]]'), ('{"a": {"b": "q\"\u00e4\n"}}'), ('{"\u00e4\"": true}'), ('1'), ('"x"'), ('{"a": -0.0}'), ('{"a": 1e3}'), ('{}');
SELECT p, ARRAY(SELECT id FROM doc WHERE body @? p ORDER BY id + 0), ARRAY(SELECT id FROM doc WHERE body @@ p ORDER BY id + 0) FROM unnest(ARRAY[
  '$.a ? (@ == 1)',
  '$ ? (@.a == 1 && @.b == "x")',
  '$ ? (@.a == 2 || @.b == "x")',
  '$ ? (@.a == 2 || @.a > 5)',
  '$ ? (!(@.a == 1))',
  '$.a[*].b ? (@ == null)',
  '$.* ? (@ == 1)',
  '$.** ? (@.a == 1)',
  '$.a == 7',
  '$.a == 1',
  '1000 == $.a',
  '$.a == 0',
  '$.a == -0',
  '$.a.b == "q\"\u00e4\n"',
  '$."\u00e4\"" == true',
  '$ == "x"',
  '$ == 1',
  'exists($.a ? (@ == 2))',
  '$.a.size() == 3',
  '$.a.type() == "array"',
  '($.a == 7) is unknown',
  'strict $[1][0].a == 1',
  '$.a + 1 == 2',
  '$.keyvalue().key == "b"',
  '$.b ? ($.a == 1)']::jsonpath[]) p;
SELECT a, ARRAY(SELECT id FROM doc WHERE body @> ANY (a) ORDER BY id + 0) FROM (VALUES (ARRAY['{"a": 1}', NULL, '1']::jsonb[]), ('{}'), (NULL), ('{"{}", 1}')) v (a);

CREATE TABLE host (address inet, network cidr);
CREATE INDEX ON host (address);
CREATE INDEX ON host USING gist (network inet_ops);
INSERT INTO host SELECT a, a FROM unnest('{10.0.0.0/8, 10.1.0.0/16, 10.1.2.3/8, 10.1.2.3/16, 10.1.0.0, 10.1.255.255, 10.2.0.0, ::1, NULL}'::inet[]) a;
SELECT n, ARRAY(SELECT address FROM host WHERE address << n ORDER BY 1), ARRAY(SELECT network FROM host WHERE n >>= network ORDER BY 1)
  FROM unnest('{10.1.9.9/16, 0.0.0.0/0, ::/0, NULL}'::inet[]) n;

CREATE TABLE spot (id int PRIMARY KEY, at point);
CREATE INDEX ON spot USING gist (at);
INSERT INTO spot SELECT i, CASE WHEN i < 40 THEN point(2 ^ i / 1e4, -i) END FROM generate_series(1, 40) i;
BEGIN;
UPDATE spot SET at = '(0,0)' WHERE id = 30;
SELECT p, ARRAY(SELECT id FROM spot WHERE id % 3 <> 2 ORDER BY at <-> p LIMIT 50) FROM (VALUES (point '(0,0)'), ('(1e9,5)'), ('(3,-17)')) v (p);
ROLLBACK;

CREATE TABLE job (queue int, rank int, name text);
CREATE INDEX ON job (queue, rank, name);
INSERT INTO job SELECT nullif(i % 3, 0), nullif(i % 50, 0), nullif(i % 7, 0) FROM generate_series(1, 1050) i;
ANALYZE job;
BEGIN;
DELETE FROM job WHERE rank = 1;
INSERT INTO job VALUES (0, NULL, 'own'), (0, 5, NULL), (0, 5, 'own');
SELECT * FROM job ORDER BY 1, 2, 3 LIMIT 11;
SELECT * FROM job WHERE (queue, rank) < (2, 2) ORDER BY 1 DESC, 2 DESC, 3 DESC LIMIT 9;
SELECT queue, count(*) FROM job WHERE rank IN (1, 5) AND name IN ('own', '3', '4') GROUP BY 1 ORDER BY 1;
ROLLBACK;
RESET enable_seqscan;
SELECT s.id, j.name, j IS NULL FROM spot s LEFT JOIN job j ON j.rank = s.id + 12 WHERE j.rank IS NULL AND coalesce(j.queue, s.id) > 38 ORDER BY 1;
SELECT s.id, d.id FROM spot s LEFT JOIN job j ON j.rank = s.id + 12 JOIN doc d ON d.id = coalesce(j.queue, s.id - 37) WHERE j.rank IS NULL ORDER BY 1;
SELECT count(*) FROM spot s LEFT JOIN job j ON j.rank = s.id + 12 WHERE j.name IS NULL;
SELECT count(*) FROM job a WHERE a.rank = 3 OR NOT EXISTS (SELECT FROM job b JOIN spot s ON s.id = b.rank WHERE b.rank = a.rank AND b.queue = a.queue);
SELECT sum(n), count(n) FROM job a LEFT JOIN LATERAL (SELECT rank n FROM job b WHERE b.queue = a.queue ORDER BY rank LIMIT 9) c ON true;
SELECT percentile_disc(ARRAY[1, 0, NULL, 0.5]) WITHIN GROUP (ORDER BY rank DESC), percentile_cont(0.3301) WITHIN GROUP (ORDER BY rank + queue * 0.1) FROM job;
SET client_min_messages = warning;
DROP SCHEMA index_searches CASCADE;
