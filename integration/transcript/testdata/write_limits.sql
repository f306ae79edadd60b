-- Writes and row locks at PostgreSQL's sizes: 1,600 columns, cascades through 3,000 rows, joins of 70 tables.
CREATE SCHEMA tr_write_limits;
SET search_path TO tr_write_limits;
CREATE FUNCTION list(pattern text, first int) RETURNS text LANGUAGE sql AS $$ SELECT string_agg(format(pattern, g), ', ' ORDER BY g) FROM generate_series(first, 1600) g $$;
CREATE FUNCTION twice(n int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN 2 * n; END $$;
DO $$ DECLARE name text; BEGIN FOREACH name IN ARRAY '{wide,other,watched}'::text[] LOOP EXECUTE format('CREATE TABLE %I (id int PRIMARY KEY, %s)', name, list('c%s int', 2)); END LOOP; END $$;
CREATE VIEW digests AS SELECT 'wide' AS name, count(*), md5(string_agg(w::text, '' ORDER BY id)) FROM wide w UNION ALL SELECT 'other', count(*), md5(string_agg(o::text, '' ORDER BY id)) FROM other o ORDER BY 1;
CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.c1599 := NEW.c1600 + NEW.id; RETURN NEW; END $$;
CREATE FUNCTION tell() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE '% %', TG_NAME, (SELECT count(*) || ' ' || md5(string_agg(r::text, '' ORDER BY id)) FROM changed r); RETURN NULL; END $$;
CREATE FUNCTION compare() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE '% %', TG_NAME, (SELECT count(*) || ' ' || sum(n.c1599 - o.c1599) FROM old_rows o JOIN new_rows n USING (id)); RETURN NULL; END $$;
CREATE TRIGGER stamp BEFORE INSERT OR UPDATE ON watched FOR EACH ROW EXECUTE FUNCTION stamp();
CREATE TRIGGER inserted AFTER INSERT ON watched REFERENCING NEW TABLE changed EXECUTE FUNCTION tell();
CREATE TRIGGER updated AFTER UPDATE ON watched REFERENCING OLD TABLE old_rows NEW TABLE new_rows EXECUTE FUNCTION compare();
CREATE TRIGGER deleted AFTER DELETE ON watched REFERENCING OLD TABLE changed EXECUTE FUNCTION tell();
CREATE TABLE chain (tenant int, id int, parent int, PRIMARY KEY (id, tenant), UNIQUE (parent, tenant), FOREIGN KEY (parent, tenant) REFERENCES chain ON UPDATE CASCADE ON DELETE CASCADE);
CREATE TABLE counted (id int PRIMARY KEY, parent int UNIQUE REFERENCES counted ON DELETE CASCADE);
CREATE TABLE anchor (id int REFERENCES counted);
CREATE TABLE fired (id int);
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO fired VALUES (OLD.id); RETURN NULL; END $$;
CREATE TRIGGER note AFTER DELETE ON counted FOR EACH ROW EXECUTE FUNCTION note();
CREATE TABLE target (id int PRIMARY KEY, n int);
DO $$ BEGIN FOR i IN 1..70 LOOP EXECUTE format('CREATE TABLE j%s (id int PRIMARY KEY, link int)', i); EXECUTE format('INSERT INTO j%s VALUES (1, 2), (2, 3), (3, 1)', i); END LOOP; END $$;
-- The long lists are variables of psql, so that the statements are sent whole and printed short.
SELECT 'id, ' || list('c%s', 2) AS columns, list('c%s', 2) AS rest, list('%s', 2) AS numbers, list('s.c%s', 2) AS rest_of_s, list('excluded.c%s', 2) AS rest_excluded, list('c%1$s = c%1$s + id', 2) AS increments \gset
SELECT 'j1 ' || string_agg(format('JOIN j%1$s ON j%1$s.id = j%2$s.link', g, g - 1), ' ' ORDER BY g) AS joined FROM generate_series(2, 70) g \gset
\set QUIET off

-- INSERT takes a value for each of 1,600 columns, from VALUES or from a query.
INSERT INTO wide (:columns) VALUES (1, :numbers), (2, :numbers);
INSERT INTO wide (id, c1600) VALUES (3, 3) RETURNING id, c2, c1600, md5(wide::text);
INSERT INTO other SELECT id + 2, :rest FROM wide;
-- UPDATE sets all of them, by expressions, by a sub-query or from a join.
UPDATE wide SET :increments WHERE id < 3;
UPDATE wide w SET (:rest) = (SELECT :rest FROM wide x WHERE x.id = w.id - 1) WHERE id = 3;
UPDATE other SET (:rest) = (:rest_of_s) FROM wide s WHERE other.id = s.id + 4;
TABLE digests;
-- ON CONFLICT and MERGE read and write whole rows.
INSERT INTO wide SELECT * FROM other WHERE id < 5 ON CONFLICT (id) DO UPDATE SET (:rest) = (:rest_excluded) WHERE wide IS DISTINCT FROM excluded;
MERGE INTO wide w USING other s ON w.id = s.id WHEN MATCHED AND w.id = 4 THEN DELETE WHEN MATCHED THEN UPDATE SET c2 = s.c1600, c1600 = w.c2 WHEN NOT MATCHED THEN INSERT VALUES (s.id, :rest_of_s);
MERGE INTO other o USING wide s ON o.id = s.id WHEN MATCHED THEN UPDATE SET (:rest) = (:rest_of_s);
TABLE digests;
-- Writes in WITH return them.
WITH d AS (DELETE FROM other WHERE id = 4 RETURNING *), i AS (INSERT INTO wide TABLE d RETURNING *) SELECT id, md5(i::text) FROM i;
WITH u AS (UPDATE wide SET c800 = -id RETURNING *) SELECT count(*), sum(a.c800), sum(b.c1600) FROM u a JOIN u b USING (id);
-- A LATERAL sub-query with LIMIT gives them to a write.
INSERT INTO other SELECT l.* FROM generate_series(0, 1) g, LATERAL (SELECT * FROM wide WHERE id > g ORDER BY id LIMIT 1) l;
-- FOR UPDATE locks such rows, also in a sub-query and in WITH.
SELECT id, md5(w::text) FROM wide w ORDER BY id LIMIT 2 FOR UPDATE;
SELECT g, md5(l::text) FROM generate_series(1, 2) g, LATERAL (SELECT * FROM wide WHERE id > g ORDER BY id LIMIT 1 FOR UPDATE) l ORDER BY g;
WITH l AS (SELECT * FROM other ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) DELETE FROM other USING l WHERE other.id = l.id RETURNING other.id, md5(l::text);
-- CREATE TABLE AS makes such a table, also where it calls a function for each row.
DO $$ BEGIN EXECUTE format('CREATE TABLE made AS SELECT twice(id) id, %s FROM wide', list('c%s', 2)); END $$;
SELECT count(*), md5(string_agg(m::text, '' ORDER BY id)) FROM made m;
DROP TABLE made;
-- Row triggers and transition tables have all columns.
INSERT INTO watched SELECT * FROM wide;
UPDATE watched SET c1600 = id WHERE id > 2;
DELETE FROM watched;
TABLE digests;
DELETE FROM wide USING other WHERE wide.id = other.id AND wide.c1599 = other.c1599;
WITH d AS (DELETE FROM other) DELETE FROM wide;
-- A cascade follows a chain of 3,000 rows, and the statement counts only its own.
INSERT INTO chain SELECT 1, g, nullif(g - 1, 0) FROM generate_series(1, 3000) g;
UPDATE chain SET tenant = 2 WHERE tenant = 1 AND id = 1;
SELECT tenant, count(*) FROM chain GROUP BY tenant;
DELETE FROM chain WHERE tenant = 2 AND id = 1;
SELECT count(*) FROM chain;
-- It fires the trigger of each row, and a refusal at its far end undoes all of it.
INSERT INTO counted SELECT g, nullif(g - 1, 0) FROM generate_series(1, 3000) g;
INSERT INTO anchor VALUES (3000);
DELETE FROM counted WHERE id = 1;
WITH d AS (DELETE FROM anchor) DELETE FROM counted WHERE id = 1;
WITH d AS (DELETE FROM fired RETURNING id) SELECT count(*), count(DISTINCT id), (SELECT count(*) FROM counted) remaining FROM d;
-- Writes and FOR UPDATE may join 70 tables.
INSERT INTO target SELECT j1.id, j70.link FROM :joined;
UPDATE target SET n = n * 10 + j70.id FROM :joined WHERE target.id = j1.id AND j70.id < 3;
MERGE INTO target USING (SELECT j1.id, j35.link FROM :joined) s ON target.id = s.id WHEN MATCHED THEN UPDATE SET n = n * 10 + s.link;
SELECT j1.id, j70.id, n FROM :joined JOIN target ON target.id = j1.id ORDER BY 1 FOR UPDATE;
SELECT j1.id, j70.id FROM :joined ORDER BY 1 LIMIT 1 FOR SHARE OF j1 FOR UPDATE OF j70;
DELETE FROM target USING :joined WHERE target.id = j1.id;

-- The same statements give the same answers at SERIALIZABLE.
SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL SERIALIZABLE;
-- INSERT takes a value for each of 1,600 columns, from VALUES or from a query.
INSERT INTO wide (:columns) VALUES (1, :numbers), (2, :numbers);
INSERT INTO wide (id, c1600) VALUES (3, 3) RETURNING id, c2, c1600, md5(wide::text);
INSERT INTO other SELECT id + 2, :rest FROM wide;
-- UPDATE sets all of them, by expressions, by a sub-query or from a join.
UPDATE wide SET :increments WHERE id < 3;
UPDATE wide w SET (:rest) = (SELECT :rest FROM wide x WHERE x.id = w.id - 1) WHERE id = 3;
UPDATE other SET (:rest) = (:rest_of_s) FROM wide s WHERE other.id = s.id + 4;
TABLE digests;
-- ON CONFLICT and MERGE read and write whole rows.
INSERT INTO wide SELECT * FROM other WHERE id < 5 ON CONFLICT (id) DO UPDATE SET (:rest) = (:rest_excluded) WHERE wide IS DISTINCT FROM excluded;
MERGE INTO wide w USING other s ON w.id = s.id WHEN MATCHED AND w.id = 4 THEN DELETE WHEN MATCHED THEN UPDATE SET c2 = s.c1600, c1600 = w.c2 WHEN NOT MATCHED THEN INSERT VALUES (s.id, :rest_of_s);
MERGE INTO other o USING wide s ON o.id = s.id WHEN MATCHED THEN UPDATE SET (:rest) = (:rest_of_s);
TABLE digests;
-- Writes in WITH return them.
WITH d AS (DELETE FROM other WHERE id = 4 RETURNING *), i AS (INSERT INTO wide TABLE d RETURNING *) SELECT id, md5(i::text) FROM i;
WITH u AS (UPDATE wide SET c800 = -id RETURNING *) SELECT count(*), sum(a.c800), sum(b.c1600) FROM u a JOIN u b USING (id);
-- A LATERAL sub-query with LIMIT gives them to a write.
INSERT INTO other SELECT l.* FROM generate_series(0, 1) g, LATERAL (SELECT * FROM wide WHERE id > g ORDER BY id LIMIT 1) l;
-- FOR UPDATE locks such rows, also in a sub-query and in WITH.
SELECT id, md5(w::text) FROM wide w ORDER BY id LIMIT 2 FOR UPDATE;
SELECT g, md5(l::text) FROM generate_series(1, 2) g, LATERAL (SELECT * FROM wide WHERE id > g ORDER BY id LIMIT 1 FOR UPDATE) l ORDER BY g;
WITH l AS (SELECT * FROM other ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED) DELETE FROM other USING l WHERE other.id = l.id RETURNING other.id, md5(l::text);
-- CREATE TABLE AS makes such a table, also where it calls a function for each row.
DO $$ BEGIN EXECUTE format('CREATE TABLE made AS SELECT twice(id) id, %s FROM wide', list('c%s', 2)); END $$;
SELECT count(*), md5(string_agg(m::text, '' ORDER BY id)) FROM made m;
DROP TABLE made;
-- Row triggers and transition tables have all columns.
INSERT INTO watched SELECT * FROM wide;
UPDATE watched SET c1600 = id WHERE id > 2;
DELETE FROM watched;
TABLE digests;
DELETE FROM wide USING other WHERE wide.id = other.id AND wide.c1599 = other.c1599;
WITH d AS (DELETE FROM other) DELETE FROM wide;
-- A cascade follows a chain of 3,000 rows, and the statement counts only its own.
INSERT INTO chain SELECT 1, g, nullif(g - 1, 0) FROM generate_series(1, 3000) g;
UPDATE chain SET tenant = 2 WHERE tenant = 1 AND id = 1;
SELECT tenant, count(*) FROM chain GROUP BY tenant;
DELETE FROM chain WHERE tenant = 2 AND id = 1;
SELECT count(*) FROM chain;
-- It fires the trigger of each row, and a refusal at its far end undoes all of it.
INSERT INTO counted SELECT g, nullif(g - 1, 0) FROM generate_series(1, 3000) g;
INSERT INTO anchor VALUES (3000);
DELETE FROM counted WHERE id = 1;
WITH d AS (DELETE FROM anchor) DELETE FROM counted WHERE id = 1;
WITH d AS (DELETE FROM fired RETURNING id) SELECT count(*), count(DISTINCT id), (SELECT count(*) FROM counted) remaining FROM d;
-- Writes and FOR UPDATE may join 70 tables.
INSERT INTO target SELECT j1.id, j70.link FROM :joined;
UPDATE target SET n = n * 10 + j70.id FROM :joined WHERE target.id = j1.id AND j70.id < 3;
MERGE INTO target USING (SELECT j1.id, j35.link FROM :joined) s ON target.id = s.id WHEN MATCHED THEN UPDATE SET n = n * 10 + s.link;
SELECT j1.id, j70.id, n FROM :joined JOIN target ON target.id = j1.id ORDER BY 1 FOR UPDATE;
SELECT j1.id, j70.id FROM :joined ORDER BY 1 LIMIT 1 FOR SHARE OF j1 FOR UPDATE OF j70;
DELETE FROM target USING :joined WHERE target.id = j1.id;
\set QUIET on
RESET default_transaction_isolation;
SET client_min_messages TO warning;
DROP SCHEMA tr_write_limits CASCADE;
