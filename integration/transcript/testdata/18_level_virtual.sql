SET client_min_messages = notice;
CREATE SCHEMA level_virtual;
SET search_path = level_virtual;
-- The expression runs when the column is read, and no change of the column rewrites the table
CREATE TABLE t (id int PRIMARY KEY, a int, word text, price numeric);
INSERT INTO t VALUES (1, 0, 'b', 10), (2, 5, 'A', 9.5);
CREATE TABLE filed AS SELECT pg_relation_filenode('t') AS node;
ALTER TABLE t ADD tenth int GENERATED ALWAYS AS (10 / a), ADD known int GENERATED ALWAYS AS (coalesce(a, -1)) NOT NULL;
INSERT INTO t VALUES (3, 0), (4, NULL);
SELECT id, known FROM t ORDER BY id;
SELECT tenth FROM t;
SELECT x.n, x.o FROM t AS x (k, l, m, p, n, o) WHERE k = 2;
ALTER TABLE t ALTER tenth SET EXPRESSION AS (a * 10);
ALTER TABLE t ALTER tenth TYPE text;
SELECT id, tenth || '!' FROM t ORDER BY id;
SELECT node = pg_relation_filenode('t') FROM filed;
-- Outer joins, groups, locks and the rows of RETURNING
SELECT n, known FROM generate_series(3, 5) n LEFT JOIN t ON id = n ORDER BY n;
SELECT known, count(*) FROM t GROUP BY ROLLUP (known) ORDER BY 1, 2;
SELECT known FROM t WHERE known = 5 FOR UPDATE;
INSERT INTO t VALUES (5, NULL) RETURNING old.known, new.known;
INSERT INTO t VALUES (5, 7) ON CONFLICT (id) DO UPDATE SET a = excluded.known + t.known RETURNING *;
UPDATE t SET known = DEFAULT WHERE id = 5 AND known = 6;
DELETE FROM t WHERE known = 6 RETURNING t;
-- Constraints
ALTER TABLE t ALTER known SET EXPRESSION AS (a);
ALTER TABLE t ALTER tenth SET NOT NULL;
ALTER TABLE t ADD gross numeric GENERATED ALWAYS AS (price * 2) CHECK (gross < 19.5);
ALTER TABLE t ADD gross numeric GENERATED ALWAYS AS (price * 2) CHECK (gross < 100);
UPDATE t SET price = 500 WHERE id = 1;
ALTER TABLE t ADD CONSTRAINT small CHECK (known < 5) NOT VALID;
UPDATE t SET word = 'c' WHERE id = 2;
ALTER TABLE t DROP CONSTRAINT small, ALTER id TYPE bigint, ADD other int GENERATED ALWAYS AS (nullif(id, 9)) NOT NULL;
INSERT INTO t VALUES (9);
SELECT * FROM t ORDER BY id;
-- The column has its own collation, privileges and place in views
ALTER TABLE t ADD sorted text COLLATE "und-x-icu" GENERATED ALWAYS AS (word || 'x');
SELECT sorted FROM t WHERE sorted < 'B' ORDER BY sorted;
ALTER TABLE t RENAME a TO amount;
CREATE VIEW v AS SELECT id, amount, known FROM t WHERE known >= 0 WITH CHECK OPTION;
UPDATE v SET amount = -2 WHERE id = 2;
UPDATE v SET amount = 2 WHERE id = 2 RETURNING *;
CREATE ROLE level_virtual_reader;
GRANT USAGE ON SCHEMA level_virtual TO level_virtual_reader;
GRANT SELECT (known) ON t TO level_virtual_reader;
SET ROLE level_virtual_reader;
SELECT known FROM t ORDER BY 1;
SELECT amount FROM t;
RESET ROLE;
ANALYZE t;
SELECT attname FROM pg_stats WHERE schemaname = 'level_virtual' AND tablename = 't' ORDER BY 1;
-- Through a partitioned table
CREATE TABLE parted (k int, twice int GENERATED ALWAYS AS (k * 2)) PARTITION BY LIST (k);
CREATE TABLE part PARTITION OF parted DEFAULT;
INSERT INTO parted VALUES (1) RETURNING twice;
SELECT tableoid::regclass, twice FROM parted;
SET client_min_messages = warning;
DROP SCHEMA level_virtual CASCADE;
DROP ROLE level_virtual_reader;
