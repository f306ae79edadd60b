CREATE SCHEMA tr_assignments;
SET search_path TO tr_assignments;
CREATE TYPE pair AS (x int, y text[]);
CREATE TABLE t (id int PRIMARY KEY, a int[], b varchar(3)[], j jsonb, p pair, ps pair[], pt point);
INSERT INTO t (id, a[1:3], b[2], j['k'][1], p.x, p.y[1], ps[1].y[2]) VALUES (1, '{1,2,3}', 'b', '"v"', 5, 'one', 'deep');
INSERT INTO t (id, a[2], a[4]) VALUES (2, 1, 2), (3, 3, 4);
INSERT INTO t (id, a[0], p.y, j[0]) SELECT k, k, '{z}', '1' FROM generate_series(4, 5) k;
TABLE t ORDER BY id;
UPDATE t SET a[2:3] = '{8,9}', a[6] = 6, j['a']['b'][2]['c'] = 'true', j['k'][-1] = NULL, ps[2].x = 2, p.y[2:2] = '{two}', pt = '(1,2)' WHERE id = 1 RETURNING *;
UPDATE t SET a[:2] = '{0,0}', pt[1] = 7, j['a'] = j['k'] WHERE id = 1 RETURNING a, pt, j;
UPDATE t SET (a[1], j['n']) = (SELECT 11, to_jsonb(id)) WHERE id = 2 RETURNING a, j;
INSERT INTO t (id) VALUES (4) ON CONFLICT (id) DO UPDATE SET j[3] = '{}', a[1:1] = ARRAY[excluded.id] RETURNING a, j;
MERGE INTO t USING (VALUES (5), (6)) s(k) ON id = k WHEN MATCHED THEN UPDATE SET j[0] = '2' WHEN NOT MATCHED THEN INSERT (id, a[2]) VALUES (k, k);
SELECT id, a, j FROM t WHERE id > 4 ORDER BY id;
UPDATE t SET j[-5] = '1' WHERE id = 4;
UPDATE t SET j['x'] = '1' WHERE id = 4;
UPDATE t SET j[0]['x'] = '1' WHERE id = 4;
UPDATE t SET j[NULL] = '1' WHERE id = 4;
UPDATE t SET j['a'] = 1;
UPDATE t SET a[1:3] = '{1}' WHERE id = 1;
UPDATE t SET b[1] = 'long' WHERE id = 1;
UPDATE t SET pt[2] = 1 WHERE id = 1;
UPDATE t SET a[1] = DEFAULT;
UPDATE t SET a = '{}', a[1] = 1;
UPDATE t SET p.z = 1;
UPDATE t SET p.x = now();
INSERT INTO t (a, a[1]) VALUES ('{}', 1);
INSERT INTO t (id, p.x) VALUES (9, DEFAULT);
CREATE FUNCTION parts(a int[]) RETURNS text LANGUAGE plpgsql AS $$
DECLARE j jsonb; r t; ps pair[]; k text := 'key'; x int; y text;
BEGIN
  a[2:3] := ARRAY[7, 8];
  $1[5:5] = '{5}';
  j[k]['n'] := to_jsonb(a);
  r.p.x := '4';
  r.p.y[2] := 42;
  r.a[1] := 3.6;
  r.j[0] := 'null';
  ps[1].x := id FROM t ORDER BY id LIMIT 1;
  FOREACH x, y IN ARRAY ARRAY[(1, 'a'::text), (2, 'b'::text)] LOOP k := k || x || y; END LOOP;
  RETURN concat_ws(' ', a, j, r, ps, k);
END $$;
SELECT parts('{1,2}');
-- Set-returning functions in VALUES.
CREATE TABLE z (id serial, a int, b int DEFAULT 7, c int GENERATED ALWAYS AS (a * 2) STORED);
INSERT INTO z (a, b) VALUES (unnest(ARRAY[1, 2]), DEFAULT) RETURNING *;
INSERT INTO z (a) VALUES (unnest(ARRAY[1, 2])), (3);
-- COPY with a condition.
COPY z (a) FROM stdin WHERE a > 10 AND b = 7;
5
11
\N
12
\.
SELECT a, b, c FROM z ORDER BY a;
COPY z (a) FROM stdin WHERE a IN (SELECT 1);
COPY z (a) FROM stdin WHERE count(*) > 0;
-- ON CONFLICT with aliases, and into views.
CREATE TABLE u (k int, f bool, v text, w int);
CREATE UNIQUE INDEX ON u (k) WHERE f;
CREATE UNIQUE INDEX ON u (lower(v));
INSERT INTO u AS x VALUES (1, true, 'a'), (1, true, 'b') ON CONFLICT (k) WHERE x.f AND x.w > 0 DO NOTHING RETURNING *;
CREATE VIEW uv AS SELECT v AS name, k AS key, f AS flag, w, upper(v) AS big FROM u WHERE k < 10 WITH CHECK OPTION;
INSERT INTO uv AS x (name, key, flag) VALUES ('c', 1, true) ON CONFLICT (key) WHERE flag DO UPDATE SET name = x.big || excluded.big, w = excluded.key RETURNING *;
INSERT INTO uv (name, key) VALUES ('ac', 2) ON CONFLICT (lower(name)) DO UPDATE SET key = 20;
INSERT INTO uv (name, key) VALUES ('ac', 2) ON CONFLICT (lower(name)) DO NOTHING RETURNING *;
SET client_min_messages TO warning;
DROP SCHEMA tr_assignments CASCADE;
