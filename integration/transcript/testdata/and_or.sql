-- AND and OR stop at the operand that decides, wherever they stand.
CREATE SCHEMA tr_and_or;
SET search_path TO tr_and_or;
CREATE TABLE t (id int, x int, u int);
INSERT INTO t VALUES (1, 0), (2, 1), (3, NULL), (4, 2);
-- Indexes, checks and partition keys.
CREATE INDEX ON t ((x <> 0 AND 1 / x > 0));
CREATE INDEX ON t ((x = 0 OR u = 1 OR 1 / x > 0));
CREATE INDEX ON t (id) WHERE (x <> 0 AND 1 / x > 0) IS NOT NULL;
CREATE INDEX ON t USING gin ((ARRAY[x <> 0 AND 1 / x > 0]));
ALTER TABLE t ADD CHECK (coalesce(x = 0 OR 2 / x > 0, true));
INSERT INTO t VALUES (5, 0);
INSERT INTO t VALUES (6, 3);
CREATE DOMAIN known AS int CHECK ((VALUE <> 0 AND 1 / VALUE > 0) IS NOT NULL);
SELECT 0::known;
SELECT NULL::known;
CREATE TABLE parted (x int, k known DEFAULT 0) PARTITION BY LIST ((x <> 0 AND 1 / x > 0));
CREATE TABLE parted_false PARTITION OF parted FOR VALUES IN (false);
CREATE TABLE parted_other PARTITION OF parted FOR VALUES IN (true, NULL);
INSERT INTO parted SELECT x FROM t;
SELECT tableoid::regclass, x FROM parted ORDER BY x;
-- ON CONFLICT finds an index with them.
CREATE UNIQUE INDEX ON t (id, (x > 0 AND abs(x) > 0)) WHERE coalesce(x > 5 OR abs(x) >= 0, false);
INSERT INTO t VALUES (1, 0) ON CONFLICT (id, (x > 0 AND abs(x) > 0)) WHERE coalesce(x > 5 OR abs(x) >= 0, false) DO NOTHING;
-- Unique indexes, also as they come to other tables.
CREATE TABLE keyed (id int, x int, n int DEFAULT 0);
INSERT INTO keyed VALUES (1, 0), (2, 1), (3, NULL);
CREATE UNIQUE INDEX ON keyed (id, (x <> 0 AND 1 / x > 0)) WHERE (x = 0 OR 1 / x > 0) IS NOT FALSE;
INSERT INTO keyed VALUES (4, 0), (1, 1);
INSERT INTO keyed VALUES (4, 0);
INSERT INTO keyed VALUES (1, 0) ON CONFLICT (id, (x <> 0 AND 1 / x > 0)) WHERE (x = 0 OR 1 / x > 0) IS NOT FALSE DO UPDATE SET n = 1 RETURNING *;
ALTER TABLE keyed ALTER n TYPE bigint;
ALTER TABLE keyed RENAME n TO m;
INSERT INTO keyed VALUES (1, 0) ON CONFLICT (id, (x <> 0 AND 1 / x > 0)) WHERE (x = 0 OR 1 / x > 0) IS NOT FALSE DO UPDATE SET m = 2 RETURNING *;
CREATE TABLE alike (LIKE keyed INCLUDING ALL);
INSERT INTO alike VALUES (1, 0), (1, 0) ON CONFLICT (id, (x <> 0 AND 1 / x > 0)) WHERE (x = 0 OR 1 / x > 0) IS NOT FALSE DO NOTHING;
CREATE TABLE keyed_parts (LIKE keyed INCLUDING ALL) PARTITION BY LIST (id);
ALTER TABLE keyed_parts ATTACH PARTITION alike FOR VALUES IN (1);
CREATE TABLE keyed_rest PARTITION OF keyed_parts DEFAULT;
INSERT INTO keyed_parts VALUES (1, 0), (2, 0), (2, 0) ON CONFLICT (id, (x <> 0 AND 1 / x > 0)) WHERE (x = 0 OR 1 / x > 0) IS NOT FALSE DO NOTHING;
-- A volatile check computes each operand once.
CREATE TABLE tossed (x int, known bool, CHECK (((x <> 0 AND random() / x < 2 AND x > 0) IS NOT NULL) = known), CHECK ((random() < 0.5 OR abs(x) < 0) IS NOT NULL OR x IS NULL));
INSERT INTO tossed SELECT i % 3 - 1, true FROM generate_series(1, 100) i;
INSERT INTO tossed VALUES (NULL, false);
-- Columns that ALTER TABLE computes.
ALTER TABLE t ADD g bool GENERATED ALWAYS AS (x <> 0 AND 1 / x > 0) STORED, ADD h int;
ALTER TABLE t ALTER h TYPE bool USING x = 0 OR random() / x > 2;
SELECT * FROM t ORDER BY id;
-- An operand with a sub-query keeps its place.
CREATE TABLE n AS SELECT generate_series(1, 2) AS x;
SELECT id FROM t WHERE (SELECT count(*) FROM n WHERE n.x = t.x) = 0 OR 1 / x > 0 ORDER BY id;
SELECT id FROM t WHERE x NOT IN (SELECT x FROM n) OR id > 9 OR 1 / x > 0 ORDER BY id;
SELECT id FROM t WHERE NOT (x <> (SELECT 0) AND 1 / x > 0) ORDER BY id;
SELECT id FROM t WHERE id = 9 OR x <> (SELECT 0) AND 1 / x > 0 ORDER BY id;
SELECT id FROM t WHERE greatest(x, 0) = 0 OR 1 / x > 0 ORDER BY id;
SELECT id FROM t WHERE x = ANY (ARRAY[0, id + 9]) OR 1 / x > 0 ORDER BY id;
SELECT id, CASE WHEN x <> (SELECT 0) AND 1 / x > 0 THEN 1 END, EXISTS (SELECT FROM n WHERE n.x = t.x) AND 1 / x > 0 FROM t ORDER BY id;
SELECT count(*) FILTER (WHERE x = (SELECT 0) OR 1 / x > 0) FROM t;
SET client_min_messages TO warning;
DROP SCHEMA tr_and_or CASCADE;
