SET client_min_messages = notice;
CREATE SCHEMA shape_indexes;
SET search_path = shape_indexes;
CREATE TABLE s (id int PRIMARY KEY, p point, b box, c circle, g polygon);
CREATE INDEX s_p ON s USING spgist (p);
CREATE INDEX s_rest ON s USING gist (b, c, g);
INSERT INTO s
SELECT n, p, box(p, p + point(2, 3)), circle(p, n % 4), polygon(box(p, p + point(1, 1)))
FROM generate_series(1, 400) n, point(n % 20 - 10, n / 20 - 10) p;
INSERT INTO s VALUES (0, NULL, NULL, NULL, NULL), (-1, '(1e100,-1e100)', '(1e100,1),(0,0)', '<(0,0),1e100>', '((0,0),(50,0),(0,50))');
SET enable_seqscan = off;
SET enable_indexscan = off;
EXPLAIN (COSTS OFF) SELECT id FROM s WHERE p <@ box '(-1,-1),(1,1)';
SELECT array_agg(id ORDER BY id) FROM s WHERE p <@ box '(-1,-1),(1,1)';
SELECT array_agg(id ORDER BY id) FROM s WHERE circle '<(3,3),1>' @> p;
SELECT array_agg(id ORDER BY id) FROM s WHERE p <@ polygon '((0,0),(2,0),(0,2))';
SELECT array_agg(id ORDER BY id) FROM s WHERE p <@ lseg '[(0,0),(2,2)]';
-- Values that differ by less than a millionth are the same
SELECT id FROM s WHERE p ~= '(0.0000005,-0.0000005)';
SELECT array_agg(id ORDER BY id) FROM s WHERE b && '(11.0000005,0),(30,0)';
SELECT array_agg(id ORDER BY id) FROM s WHERE b @> point '(-10,-9)';
SELECT array_agg(id ORDER BY id) FROM s WHERE c && '<(13,0),1>';
SELECT array_agg(id ORDER BY id) FROM s WHERE g @> point '(0.5,0.5)';
UPDATE s SET p = '(100,100)' WHERE p ~= '(0,0)';
DELETE FROM s WHERE p ~= '(1,1)';
SELECT array_agg(id ORDER BY id) FROM s WHERE p <@ box '(0,0),(1,1)' OR p <@ box '(99,99),(101,101)';
SET client_min_messages = warning;
DROP SCHEMA shape_indexes CASCADE;
