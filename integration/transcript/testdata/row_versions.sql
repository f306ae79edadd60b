-- xmin changes with each transaction that writes a row, also where the values stay the same.
CREATE SCHEMA tr_row_versions;
SET search_path TO tr_row_versions;
CREATE TABLE t (id int PRIMARY KEY, n int);
CREATE TABLE seen (version text);
CREATE FUNCTION is_new(version xid) RETURNS bool LANGUAGE sql AS $$
  WITH noted AS (INSERT INTO seen VALUES (version::text)) SELECT NOT EXISTS (SELECT FROM seen WHERE seen.version = $1::text)
$$;
INSERT INTO t VALUES (1, 0), (2, 0);
SELECT id, is_new(xmin) FROM t ORDER BY id;
UPDATE t SET n = n WHERE id = 1;
SELECT id, is_new(xmin) FROM t ORDER BY id;
UPDATE t SET n = n WHERE id > 1;
SELECT id, is_new(xmin) FROM t ORDER BY id;
DELETE FROM t WHERE id = 1;
INSERT INTO t VALUES (1, 0);
SELECT id, is_new(xmin) FROM t ORDER BY id;
INSERT INTO t VALUES (1, 0) ON CONFLICT (id) DO UPDATE SET n = t.n;
SELECT id, is_new(xmin) FROM t ORDER BY id;
INSERT INTO t SELECT 2, 0 ON CONFLICT (id) DO UPDATE SET n = t.n;
INSERT INTO t VALUES (1, 0) ON CONFLICT DO NOTHING;
SELECT id, is_new(xmin) FROM t ORDER BY id;
MERGE INTO t USING (VALUES (1), (3)) v (id) ON t.id = v.id WHEN MATCHED THEN UPDATE SET n = t.n WHEN NOT MATCHED THEN INSERT VALUES (v.id, 0);
SELECT id, is_new(xmin) FROM t ORDER BY id;
COPY t FROM stdin;
4	0
\.
SELECT id FROM t ORDER BY id FOR UPDATE;
ALTER TABLE t ADD COLUMN later int DEFAULT 7;
SELECT id, is_new(xmin), later FROM t ORDER BY id;
ALTER TABLE t DROP COLUMN later, ALTER n TYPE numeric;
SELECT id, is_new(xmin) FROM t ORDER BY id;
ALTER TABLE t ALTER n TYPE numeric USING n * 1;
SELECT id, is_new(xmin) FROM t ORDER BY id;
-- Of two writers that have read the same version, only the first gets through.
SELECT xmin AS read FROM t WHERE id = 1 \gset
UPDATE t SET n = n WHERE id = 1 AND xmin = :'read' RETURNING id, xmin = :'read';
UPDATE t SET n = n WHERE id = 1 AND xmin = :'read' RETURNING id;
SELECT xmin AS read FROM t WHERE id = 1 \gset
BEGIN;
INSERT INTO t VALUES (1, 5) ON CONFLICT (id) DO UPDATE SET n = 5 WHERE t.xmin = :'read' RETURNING xmin AS written \gset
INSERT INTO t VALUES (1, 6) ON CONFLICT (id) DO UPDATE SET n = 6 WHERE t.xmin = :'read' RETURNING n;
UPDATE t SET n = 1 WHERE id = 2 RETURNING xmin = :'written';
INSERT INTO t VALUES (5, 0) RETURNING xmin = :'written';
DELETE FROM t WHERE id = 3 RETURNING is_new(xmin);
COMMIT;
SELECT id, xmin = :'written' FROM t ORDER BY id;
INSERT INTO t VALUES (6, 0) RETURNING xmin AS written \gset
DELETE FROM t WHERE xmin = :'written' RETURNING id, xmin = :'written';
BEGIN;
UPDATE t SET n = n;
ROLLBACK;
SELECT count(DISTINCT xmin::text) FROM t;
-- Partitions, tables without columns or a key, and the results of queries have versions, too.
CREATE TABLE p (k int, v text) PARTITION BY LIST (k);
CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1);
CREATE TABLE p2 (v text, k int);
ALTER TABLE p ATTACH PARTITION p2 FOR VALUES IN (2);
INSERT INTO p VALUES (1, 'a'), (2, 'b');
SELECT v, is_new(xmin) FROM p ORDER BY v;
UPDATE p SET k = 2 WHERE v = 'a';
SELECT v, is_new(xmin) FROM p ORDER BY v;
UPDATE p SET v = v WHERE v = 'a' RETURNING xmin AS written \gset
SELECT v, xmin = :'written' FROM p2 ORDER BY v FOR UPDATE;
CREATE TABLE bare ();
INSERT INTO bare DEFAULT VALUES;
INSERT INTO bare SELECT;
SELECT is_new(xmin) FROM bare;
CREATE TABLE copied AS TABLE t;
CREATE MATERIALIZED VIEW kept AS TABLE t;
SELECT is_new(xmin) FROM (SELECT xmin FROM copied LIMIT 1) first;
SELECT is_new(xmin) FROM (SELECT xmin FROM kept LIMIT 1) first;
CREATE VIEW versions AS SELECT id, xmin AS version, ctid AS place FROM t WHERE xmin IS NOT NULL;
SELECT pg_get_viewdef('versions');
SELECT xmin FROM t GROUP BY n;
EXPLAIN (COSTS OFF) SELECT FROM copied WHERE xmin = '5';
-- A trigger sees both versions.
CREATE FUNCTION compares() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  RAISE NOTICE '% % %', is_new(old.xmin), old.xmin = new.xmin, new.xmin = (SELECT xmin FROM p WHERE v = new.v);
  RETURN NULL;
END $$;
CREATE TRIGGER compares AFTER UPDATE ON p FOR EACH ROW EXECUTE FUNCTION compares();
UPDATE p SET v = v WHERE v = 'b';
SET client_min_messages TO warning;
DROP SCHEMA tr_row_versions CASCADE;
