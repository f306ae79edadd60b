-- Materialized views: made, read, refreshed, indexed, dropped.
CREATE TABLE sold(id int PRIMARY KEY, shop text, amount int);
INSERT INTO sold VALUES (1, 'a', 5), (2, 'a', 7), (3, 'b', 1);
CREATE MATERIALIZED VIEW totals AS SELECT shop, sum(amount) AS total FROM sold GROUP BY shop;
SELECT * FROM totals ORDER BY shop;
INSERT INTO sold VALUES (4, 'c', 100);
SELECT * FROM totals ORDER BY shop;
REFRESH MATERIALIZED VIEW totals;
SELECT * FROM totals ORDER BY shop;
REFRESH MATERIALIZED VIEW CONCURRENTLY totals;
CREATE UNIQUE INDEX totals_shop ON totals(shop);
DELETE FROM sold WHERE shop = 'a';
REFRESH MATERIALIZED VIEW CONCURRENTLY totals;
SELECT * FROM totals ORDER BY shop;

CREATE MATERIALIZED VIEW IF NOT EXISTS totals AS SELECT 1;
CREATE MATERIALIZED VIEW later(a, b) AS SELECT id, shop FROM sold WITH NO DATA;
SELECT * FROM later;
REFRESH MATERIALIZED VIEW CONCURRENTLY later;
REFRESH MATERIALIZED VIEW later;
SELECT * FROM later ORDER BY a;
REFRESH MATERIALIZED VIEW later WITH NO DATA;
SELECT count(*) FROM later;
SELECT matviewname, hasindexes, ispopulated, definition FROM pg_matviews ORDER BY 1;
SELECT relname, relkind, relispopulated FROM pg_class WHERE relname IN ('totals', 'later', 'sold') ORDER BY 1;
SELECT pg_get_viewdef('totals'::regclass);

INSERT INTO totals VALUES ('x', 1);
DELETE FROM totals;
UPDATE totals SET total = 0;
TRUNCATE totals;
DROP TABLE sold;
DROP VIEW totals;
DROP TABLE totals;
REFRESH MATERIALIZED VIEW sold;
REFRESH MATERIALIZED VIEW nothing;
CREATE VIEW over_it AS SELECT count(*) FROM totals;
SELECT * FROM over_it;
DROP MATERIALIZED VIEW totals;
ALTER MATERIALIZED VIEW totals RENAME TO sums;
SELECT * FROM sums ORDER BY 1;
DROP MATERIALIZED VIEW sums CASCADE;
BEGIN;
REFRESH MATERIALIZED VIEW later;
SELECT count(*) FROM later;
ROLLBACK;
SELECT count(*) FROM later;
DROP TABLE sold CASCADE;
CREATE TABLE base(a int);
CREATE MATERIALIZED VIEW kept AS SELECT a, a * 2 AS b FROM base;
COMMENT ON MATERIALIZED VIEW kept IS 'copied';
CREATE SCHEMA elsewhere;
ALTER MATERIALIZED VIEW kept SET SCHEMA elsewhere;
INSERT INTO base VALUES (1);
REFRESH MATERIALIZED VIEW elsewhere.kept;
TABLE elsewhere.kept;
SELECT obj_description('elsewhere.kept'::regclass, 'pg_class');
\d elsewhere.kept
SELECT * FROM elsewhere.kept FOR SHARE;
SELECT k.* FROM elsewhere.kept k, (VALUES (1)) v(a) FOR UPDATE OF k;
REINDEX TABLE CONCURRENTLY pg_class;
DROP SCHEMA elsewhere CASCADE;

-- A table is emptied as a whole at REPEATABLE READ, too.
CREATE TABLE cleared AS SELECT 1 AS a;
CREATE MATERIALIZED VIEW cleared_view AS SELECT a FROM cleared;
BEGIN ISOLATION LEVEL REPEATABLE READ;
TRUNCATE cleared;
INSERT INTO cleared VALUES (2), (3);
REFRESH MATERIALIZED VIEW cleared_view;
DELETE FROM cleared WHERE a = 2;
COMMIT;
TABLE cleared;
TABLE cleared_view;
DROP TABLE cleared CASCADE;

-- TABLE stands for the columns that there are.
CREATE TABLE whole AS SELECT 1 AS a;
CREATE VIEW whole_view AS WITH w AS (SELECT a FROM whole) TABLE w UNION ALL (TABLE"whole" ORDER BY 1);
CREATE MATERIALIZED VIEW whole_copy AS WITH w AS (TABLE whole) TABLE w;
ALTER TABLE whole ADD b int;
REFRESH MATERIALIZED VIEW whole_copy;
TABLE whole_view UNION ALL TABLE whole_copy;
DROP VIEW whole_view;
DROP TABLE whole CASCADE;
