SET client_min_messages = notice;
CREATE SCHEMA later_writes;
SET search_path = later_writes;
-- The old and the new row
CREATE TABLE stock (id int PRIMARY KEY, n int NOT NULL DEFAULT 0, twice int GENERATED ALWAYS AS (2 * n) STORED);
INSERT INTO stock VALUES (1, 10), (2, 20) RETURNING old.*, new.*, old IS NULL AS fresh, old.id IS NULL AS unknown;
UPDATE stock SET n = n + 1 WHERE id = 1 RETURNING old.n, new.n, n, old, new, (SELECT new.twice - old.twice);
INSERT INTO stock VALUES (2, 5), (3, 5) ON CONFLICT (id) DO UPDATE SET n = stock.n + excluded.n RETURNING WITH (OLD AS o, NEW AS w) id, o.n, w.n;
DELETE FROM stock WHERE id = 3 RETURNING old.n, new.n, to_jsonb(old), to_jsonb(new), old.tableoid::regclass, new.tableoid;
UPDATE stock SET n = 0 RETURNING WITH (OLD AS a, OLD AS b) 1;
UPDATE stock SET n = 0 RETURNING WITH (NEW AS stock) 1;
UPDATE stock SET n = 0 RETURNING WITH (OLD AS o) old.n;
WITH changed AS (UPDATE stock SET n = n * 2 RETURNING new.n - old.n AS gain) SELECT sum(gain) FROM changed;
CREATE VIEW plenty WITH (check_option = local) AS SELECT id, n, 'plenty' AS word FROM stock WHERE n > 20;
INSERT INTO plenty VALUES (4, 40) RETURNING old.*, new.*, old, new;
CREATE TABLE parts (k int, v text) PARTITION BY LIST (k);
CREATE TABLE part1 PARTITION OF parts FOR VALUES IN (1);
CREATE TABLE part2 PARTITION OF parts FOR VALUES IN (2);
INSERT INTO parts VALUES (1, 'a');
UPDATE parts SET k = 2 RETURNING old.tableoid::regclass, new.tableoid::regclass, old.*, new.*;
-- MERGE
CREATE TABLE delivery (id int, n int);
INSERT INTO delivery VALUES (1, 1), (2, 0), (5, 50);
BEGIN;
WITH merged AS (
  MERGE INTO stock s USING delivery d ON s.id = d.id
  WHEN MATCHED AND d.n = 0 THEN DELETE
  WHEN MATCHED THEN UPDATE SET n = s.n + d.n
  WHEN NOT MATCHED BY TARGET THEN INSERT VALUES (d.id, d.n)
  WHEN NOT MATCHED BY SOURCE THEN UPDATE SET n = -s.n
  RETURNING merge_action(), d.id AS source, s.id, old.n AS before, new.n AS after, (SELECT lower(merge_action())))
SELECT * FROM merged ORDER BY id;
SELECT * FROM stock ORDER BY id;
ROLLBACK;
BEGIN;
MERGE INTO stock s USING (SELECT 1 AS id) d ON s.id = d.id WHEN NOT MATCHED BY SOURCE AND s.id = 2 THEN DELETE WHEN NOT MATCHED BY SOURCE THEN DO NOTHING RETURNING *;
MERGE INTO stock USING (SELECT WHERE false) ON true WHEN NOT MATCHED BY SOURCE THEN DELETE;
SELECT count(*) FROM stock;
ROLLBACK;
MERGE INTO stock s USING delivery d ON s.id = d.id WHEN NOT MATCHED BY SOURCE THEN INSERT VALUES (1);
MERGE INTO stock s USING delivery d ON s.id = d.id WHEN NOT MATCHED BY SOURCE THEN DELETE WHEN NOT MATCHED BY SOURCE THEN DELETE;
SELECT merge_action();
UPDATE stock SET n = 1 RETURNING merge_action();
COPY (MERGE INTO stock s USING (VALUES (6)) d(id) ON s.id = d.id WHEN NOT MATCHED THEN INSERT VALUES (d.id) RETURNING merge_action(), s.*) TO stdout;
CREATE FUNCTION restock(which int) RETURNS text LANGUAGE sql AS $$
  MERGE INTO stock s USING (SELECT which) d(id) ON s.id = d.id WHEN MATCHED THEN UPDATE SET n = 1 WHEN NOT MATCHED THEN INSERT VALUES (d.id) RETURNING merge_action() $$;
SELECT restock(6), restock(7);
DO $$
DECLARE done text;
BEGIN
  MERGE INTO stock s USING (VALUES (7)) d(id) ON s.id = d.id WHEN MATCHED THEN DELETE RETURNING merge_action() INTO done;
  RAISE NOTICE '% %', done, FOUND;
END $$;
-- MERGE into views
MERGE INTO plenty p USING (VALUES (1, 99)) d(id, n) ON p.id = d.id WHEN MATCHED THEN UPDATE SET n = d.n RETURNING p.*, old.n;
MERGE INTO plenty p USING (VALUES (8, 1)) d(id, n) ON p.id = d.id WHEN NOT MATCHED THEN INSERT VALUES (d.id, d.n);
MERGE INTO plenty p USING (VALUES (1)) d(id) ON p.id = d.id WHEN MATCHED THEN UPDATE SET word = '';
MERGE INTO plenty p USING (VALUES (1), (2)) d(id) ON p.id = d.id WHEN NOT MATCHED BY SOURCE THEN DELETE RETURNING p.id;
SELECT * FROM stock ORDER BY id;
CREATE VIEW totals AS SELECT id, sum(n) AS n FROM stock GROUP BY id;
MERGE INTO totals t USING delivery d ON t.id = d.id WHEN MATCHED THEN DELETE;
MERGE INTO totals t USING delivery d ON t.id = d.id WHEN MATCHED THEN DO NOTHING;
CREATE FUNCTION instead() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RETURN coalesce(NEW, OLD); END $$;
CREATE TRIGGER instead INSTEAD OF INSERT OR UPDATE OR DELETE ON totals FOR EACH ROW EXECUTE FUNCTION instead();
CREATE VIEW labelled AS SELECT id, n, 'total' AS label FROM totals;
WITH merged AS (
  MERGE INTO labelled t USING delivery d ON t.id = d.id
  WHEN MATCHED THEN UPDATE SET n = d.n WHEN NOT MATCHED THEN INSERT VALUES (d.id, d.n) WHEN NOT MATCHED BY SOURCE THEN DELETE
  RETURNING merge_action(), t.id, old::text AS before, new::text AS after)
SELECT * FROM merged ORDER BY id;
CREATE TRIGGER instead INSTEAD OF INSERT ON plenty FOR EACH ROW EXECUTE FUNCTION instead();
MERGE INTO plenty p USING delivery d ON p.id = d.id WHEN MATCHED THEN DELETE WHEN NOT MATCHED THEN INSERT VALUES (1);
-- COPY
CREATE TABLE loaded (id serial, n int2, word varchar(3) DEFAULT 'def');
COPY loaded FROM stdin (DEFAULT '\D');
\D	6	\D
70	7	\\D
\.
SELECT * FROM loaded ORDER BY id;
COPY loaded (n, word) FROM stdin (ON_ERROR ignore, LOG_VERBOSITY verbose);
1	a
x	b
2	long
3	c
\.
COPY loaded (n) FROM stdin (ON_ERROR ignore, LOG_VERBOSITY default, REJECT_LIMIT 1);
4
99999
\.
COPY loaded (n) FROM stdin (ON_ERROR ignore, LOG_VERBOSITY silent, REJECT_LIMIT 1);
x
5
y
\.
COPY loaded FROM stdin (DEFAULT '\D');
\D	\D	\D
\.
SELECT n, word FROM loaded ORDER BY n;
COPY loaded FROM stdin (FORMAT binary, ON_ERROR ignore);
COPY loaded FROM stdin (ON_ERROR other);
COPY loaded FROM stdin (REJECT_LIMIT 1);
COPY loaded FROM stdin (DEFAULT '\N');
COPY loaded TO stdout (ON_ERROR stop);
COPY loaded TO stdout (DEFAULT 'd');
-- ALTER TABLE
CREATE INDEX ON stock (twice);
ALTER TABLE stock ADD CHECK (twice < 1000) ENFORCED;
ALTER TABLE stock ALTER twice SET EXPRESSION AS (3 * n);
INSERT INTO stock VALUES (9, 3);
SELECT * FROM stock WHERE twice > 0 ORDER BY twice;
ALTER TABLE stock ALTER n SET EXPRESSION AS (1);
ALTER TABLE stock ALTER twice SET EXPRESSION AS (random());
ALTER TABLE parts ADD size int GENERATED ALWAYS AS (length(v)) STORED;
ALTER TABLE parts ALTER size SET EXPRESSION AS (k * 10);
SELECT * FROM parts;
CREATE TABLE stored (a text STORAGE EXTERNAL, b text STORAGE DEFAULT, c text STORAGE MAIN CHECK (c <> '') ENFORCED);
ALTER TABLE stored ALTER c SET STORAGE DEFAULT, ALTER a SET STATISTICS 5, ADD d text STORAGE PLAIN;
ALTER TABLE stored ALTER a SET STATISTICS DEFAULT;
SELECT attname, attstorage, coalesce(attstattarget, -1) FROM pg_attribute WHERE attrelid = 'stored'::regclass AND attnum > 0 ORDER BY attnum;
CREATE TABLE wrong (a int STORAGE EXTERNAL);
SET client_min_messages = warning;
DROP SCHEMA later_writes CASCADE;
