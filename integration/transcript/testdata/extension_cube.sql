-- cube: boxes of any dimensions.
CREATE SCHEMA extension_cube;
SET search_path = extension_cube;
CREATE EXTENSION cube;
SELECT x::cube FROM unnest('{1, " 1 , 2e3", "(.5,-inf)", "(3,4),(1,2)", "[(1),(1)]", (), NaN}'::text[]) x;
SELECT x::cube FROM (VALUES ('(1,2),(3)')) v(x);
SELECT x::cube FROM (VALUES ('[(1)]')) v(x);
SELECT x::cube FROM (VALUES ('1,')) v(x);
SELECT x::cube FROM (VALUES ('1 2.5')) v(x);
SELECT x::cube FROM (VALUES ('1e999')) v(x);
SELECT (repeat('0,', 100) || '0')::cube;
SELECT cube(1), cube(2, 1), cube(ARRAY[1, 2]), cube(ARRAY[1, 2], ARRAY[3, 0]), cube(cube(1), 2), cube(cube(1), 2, 3);
SELECT cube(ARRAY[1, NULL]);
SELECT cube(ARRAY[1], ARRAY[1, 2]);
SELECT cube(cube(array_fill(0, '{100}')), 1);
CREATE TABLE shape (id int PRIMARY KEY, c cube UNIQUE);
INSERT INTO shape VALUES (1, '(3,0),(1,2)'), (2, '(2,1)'), (3, '(5)'), (4, '(0,0,-1),(9,9,1)'), (5, NULL);
INSERT INTO shape VALUES (6, '(1,-0),(3,2)');
SELECT c, cube_dim(c), cube_is_point(c), cube_size(c), cube_ll_coord(c, 1), cube_ur_coord(c, 3), c -> 2, c ~> -2, c ~> 3,
  cube_subset(c, '{1,1}'), cube_enlarge(c, 1, 2), cube_enlarge(c, -2, 4) FROM shape ORDER BY c;
SELECT a.id, b.id, a.c @> b.c, a.c <@ b.c, a.c && b.c, a.c < b.c, a.c <-> b.c, a.c <#> b.c, a.c <=> b.c, cube_union(a.c, b.c), cube_inter(a.c, b.c)
  FROM shape a JOIN shape b ON a.c <> b.c ORDER BY 1, 2;
SELECT c -> 9 FROM shape;
SELECT c ~> 0 FROM shape;
SELECT cube_subset(c, '{0}') FROM shape;
SELECT array_agg(c ORDER BY id), json_agg(c ORDER BY id), count(DISTINCT c) FROM shape;
-- An index finds what a scan finds, also among cubes with fewer dimensions.
CREATE TABLE cell (c cube);
CREATE INDEX ON cell USING gist (c);
INSERT INTO cell SELECT cube(ARRAY[x, y], ARRAY[x + 0.5, y + x % 3]) FROM generate_series(-20, 20) x, generate_series(-20, 20) y;
INSERT INTO cell VALUES ('(1)'), ('(1,1,0,0)'), ('(-inf,-inf),(inf,inf)');
SELECT q, (SELECT count(*) FROM cell WHERE c <@ q), (SELECT count(*) FROM cell WHERE c @> q), (SELECT count(*) FROM cell WHERE q && c)
  FROM unnest('{"(-2,-2),(2,2)", "(0,0)", "(1)", "(3,3,0)", "(90,90)"}'::cube[]) q;
SELECT c FROM cell WHERE c = '(4.5,4),(4,5)';
CREATE TABLE plot (c cube, EXCLUDE USING gist (c WITH &&));
INSERT INTO plot VALUES ('(0,0),(1,1)'), ('(2,2),(3,3)');
INSERT INTO plot VALUES ('(2.5,2.5)');
SET client_min_messages = warning;
DROP SCHEMA extension_cube CASCADE;
