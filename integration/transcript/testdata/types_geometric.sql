-- the geometric types, and pg_lsn
CREATE SCHEMA geometric;
SET search_path = geometric;
CREATE TABLE shape (p point, l line, s lseg, b box, t path, g polygon, c circle, boxes box[], EXCLUDE USING gist (c WITH &&));
INSERT INTO shape VALUES ('1,2', '{1,-1,0}', '(0,0),(3,4)', '0,3,2,0', '[(0,0),(1,1),(2,0)]', '(0,0),(4,0),(4,4),(2,1),(0,4)', '1,1,2', '{(1,1),(0,0);(2,2),(1,1)}'),
  (' ( 5.5 , -1e2 ) ', '[(3,0),(3,1)]', '[(0,4),(4,0)]', '((1,1),(5,5))', '((0,0),(0,3),(3,3))', '((1,0.5),(3,0.5),(2,1))', '<(9,9),0.5>', NULL);
INSERT INTO shape (c) VALUES ('((2,2),1)');
SELECT * FROM shape;
SELECT p[0], p[2], b[1], l[2], area(b), area(t), length(s), length(t), center(b), npoints(g), box(g), polygon(b), point(s), @@ c FROM shape;
SELECT x.p <-> y.p, x.p <-> y.s, x.p ## y.b, x.l # y.l, x.s ?# y.s, x.b # y.b, x.g @> y.g, x.g @> y.p, x.g && y.g, x.c << y.c, x.b < y.b, x.t * y.p
  FROM shape x, shape y ORDER BY x.p[0], y.p <-> '0,0';
SELECT point_send(p), path_send(t), poly_send(polygon(b)) FROM shape LIMIT 1;
SELECT '(1,2'::point;
SELECT '<(0,0),-1>'::circle;
SELECT '{0,0,1}'::line;
SELECT p / '0,0' FROM shape;
SELECT DISTINCT b FROM shape;
SELECT max(n), min(n) + 16, max(n) - min(n) FROM unnest('{0/A,FFFFFFFF/1,16/B374D848}'::pg_lsn[]) n;
SELECT '0/1'::pg_lsn - 2;
SET client_min_messages = warning;
DROP SCHEMA geometric CASCADE;
