-- The sub-queries of CHECK OPTION and of policies see the tables as they were before the statement.
CREATE SCHEMA tr_check_option_queries;
SET search_path TO tr_check_option_queries;
CREATE TABLE t (id int PRIMARY KEY, boss int);
INSERT INTO t VALUES (1, 1);
CREATE VIEW known AS SELECT * FROM t WHERE EXISTS (SELECT FROM t b WHERE b.id = t.boss) WITH CHECK OPTION;
INSERT INTO known VALUES (2, 2);
INSERT INTO known VALUES (2, 1), (3, 2);
INSERT INTO known VALUES (2, 1), (3, 1);
UPDATE known SET id = 4, boss = 4 WHERE id = 3;
INSERT INTO known VALUES (3, 1) ON CONFLICT (id) DO UPDATE SET id = 4, boss = 4;
UPDATE known SET id = 4, boss = 3 WHERE id = 3 RETURNING *;
CREATE VIEW few AS SELECT * FROM t WHERE (SELECT count(*) FROM t) < 4 WITH CHECK OPTION;
INSERT INTO few VALUES (5, 1), (6, 1);
INSERT INTO few VALUES (7, 1);
-- So does a STABLE function. A VOLATILE one sees the new row.
CREATE FUNCTION was(int) RETURNS bool LANGUAGE plpgsql STABLE AS 'BEGIN RETURN EXISTS (SELECT FROM t WHERE id = $1); END';
CREATE FUNCTION exists_now(int) RETURNS bool LANGUAGE plpgsql AS 'BEGIN RETURN EXISTS (SELECT FROM t WHERE id = $1); END';
CREATE VIEW by_stable AS SELECT * FROM t WHERE was(boss) WITH CHECK OPTION;
CREATE VIEW by_volatile AS SELECT * FROM t WHERE exists_now(boss) WITH CHECK OPTION;
CREATE VIEW by_both AS SELECT * FROM t WHERE exists_now(id) AND boss IN (SELECT id FROM t) WITH CHECK OPTION;
INSERT INTO by_stable VALUES (8, 8);
INSERT INTO by_volatile VALUES (8, 8);
INSERT INTO by_both VALUES (9, 9);
INSERT INTO by_both VALUES (9, 8);
SELECT * FROM t ORDER BY id;
SET client_min_messages TO warning;
DROP SCHEMA tr_check_option_queries CASCADE;
