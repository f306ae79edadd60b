-- partitioned tables
CREATE SCHEMA partitions;
SET search_path = partitions;
CREATE TABLE city (id int PRIMARY KEY);
INSERT INTO city VALUES (1), (2), (3);
CREATE TABLE m (id serial, day date NOT NULL, city int REFERENCES city ON DELETE CASCADE ON UPDATE CASCADE, note text CHECK (note <> ''),
  twice int GENERATED ALWAYS AS (length(note) * 2) STORED, PRIMARY KEY (day, city)) PARTITION BY RANGE (day);
INSERT INTO m (day, city) VALUES ('2024-01-01', 1);
CREATE TABLE m24 PARTITION OF m FOR VALUES FROM ('2024-01-01') TO ('2025-01-01');
CREATE TABLE m25 PARTITION OF m (note DEFAULT 'own') FOR VALUES FROM ('2025-01-01') TO (MAXVALUE) PARTITION BY LIST (city);
CREATE TABLE m25a PARTITION OF m25 FOR VALUES IN (1, 2);
CREATE TABLE m25z PARTITION OF m25 DEFAULT;
CREATE TABLE wrong PARTITION OF m FOR VALUES FROM ('2023-01-01') TO ('2024-01-02');
CREATE TABLE wrong PARTITION OF m FOR VALUES FROM ('2023-01-01') TO ('2023-01-01');
CREATE TABLE wrong PARTITION OF m FOR VALUES IN ('2023-01-01');
CREATE TABLE wrong PARTITION OF m25 FOR VALUES IN (3, 2);
CREATE UNIQUE INDEX ON m (id);
CREATE INDEX ON m (lower(note));
\d+ m
\d+ m25z
SELECT * FROM pg_partition_tree('m');
SELECT pg_partition_root('m25a'), pg_partition_ancestors('m25a_pkey');
INSERT INTO m (id, day, city, note) VALUES (1, '2025-03-01', 3, 'c'), (2, '2024-03-01', 1, 'a'), (3, '2025-03-01', 1, 'bb') RETURNING tableoid::regclass, *;
COPY m (id, day, city) FROM stdin;
4	2024-04-01	2
5	2026-01-01	2
\.
INSERT INTO m24 (id, day, city) VALUES (9, '2025-01-01', 1);
INSERT INTO m25 (id, day, city) VALUES (9, '2024-01-01', 1);
INSERT INTO m (id, day, city) VALUES (9, '2024-01-01', 7);
INSERT INTO m (id, day, city) VALUES (9, '2024-03-01', 1);
INSERT INTO m (id, day, city) VALUES (9, '2024-03-01', 1), (6, '2024-03-02', 1) ON CONFLICT DO NOTHING RETURNING id;
INSERT INTO m (id, day, city, note) VALUES (9, '2025-03-01', 1, 'new'), (7, '2025-03-02', 1, 'x')
  ON CONFLICT (day, city) DO UPDATE SET note = m.note || excluded.note RETURNING *;
INSERT INTO m (id, day, city) VALUES (9, '2025-03-01', 1) ON CONFLICT (day, city) DO UPDATE SET city = 3;
SELECT count(*) FROM ONLY m;
SELECT id FROM m WHERE day >= '2025-01-01' AND city IN (2, 3) ORDER BY 1;
PREPARE before(date) AS SELECT count(*) FROM m WHERE $1 > day;
EXECUTE before('2024-03-02');
EXECUTE before('2025-03-02');
EXECUTE before(NULL);
SELECT c.id, m.id, m.tableoid::regclass FROM city c LEFT JOIN m ON m.city = c.id AND m.day < '2025-01-01' ORDER BY 1, 2;
-- rows move
UPDATE m SET day = day + 400 WHERE id IN (2, 3) RETURNING tableoid::regclass, id, day;
UPDATE m SET day = '2000-01-01' WHERE id = 2;
UPDATE m25a SET city = 3 WHERE id = 5;
UPDATE city SET id = 4 WHERE id = 2;
DELETE FROM city WHERE id = 3;
WITH gone AS (DELETE FROM m WHERE id = 7 RETURNING *) SELECT gone.id, (SELECT count(*) FROM m25a) FROM gone;
MERGE INTO m USING (VALUES (6), (8)) s(id) ON m.id = s.id WHEN MATCHED THEN UPDATE SET day = '2030-01-01'
  WHEN NOT MATCHED THEN INSERT (id, day, city) VALUES (s.id, '2024-08-08', 1);
SELECT tableoid::regclass, * FROM m ORDER BY id FOR UPDATE;
-- ATTACH and DETACH
CREATE TABLE wrong PARTITION OF m25 FOR VALUES IN (4);
CREATE TABLE old (gone int, note text CONSTRAINT m_note_check CHECK (note <> ''), city int NOT NULL, day date NOT NULL, id int NOT NULL,
  twice int GENERATED ALWAYS AS (length(note) * 2) STORED);
INSERT INTO old VALUES (0, 'old', 1, '2020-01-01', 10);
ALTER TABLE m ATTACH PARTITION old DEFAULT;
ALTER TABLE old DROP gone;
ALTER TABLE m ATTACH PARTITION old FOR VALUES FROM ('2021-01-01') TO ('2024-01-01');
ALTER TABLE m ATTACH PARTITION old DEFAULT;
\d+ old
UPDATE m SET day = '2019-01-01', note = 'moved' WHERE id = 8;
ALTER TABLE m DETACH PARTITION m24;
INSERT INTO m (id, day, city) VALUES (11, '2024-05-05', 1);
INSERT INTO m24 (id, day, city) VALUES (12, '1999-05-05', 1);
SELECT * FROM old ORDER BY id;
\d m24
DROP TABLE m24;
-- ALTER TABLE reaches all
CREATE VIEW notes AS SELECT id, day, city, note FROM m;
ALTER TABLE m ADD more int NOT NULL DEFAULT 7 CHECK (more > 0), DROP twice;
ALTER TABLE m ALTER more TYPE bigint USING more * 2;
ALTER TABLE m RENAME day TO at;
ALTER TABLE m DROP city;
ALTER TABLE old DROP more;
ALTER TABLE old ADD other int;
ALTER TABLE old DROP CONSTRAINT old_pkey;
DROP INDEX old_lower_idx;
DROP INDEX m_lower_idx;
INSERT INTO notes VALUES (13, '2027-01-01', 4, 'by view');
DELETE FROM notes WHERE id = 11;
SELECT tableoid::regclass, * FROM m ORDER BY id;
-- foreign keys to a partitioned table
CREATE TABLE remark (at date, city int, FOREIGN KEY (at, city) REFERENCES m ON UPDATE CASCADE ON DELETE SET NULL);
INSERT INTO remark VALUES ('2020-01-01', 1), ('2019-01-01', 1);
INSERT INTO remark VALUES ('2020-01-02', 1);
UPDATE m SET at = '2040-01-01' WHERE id = 10;
DELETE FROM old WHERE id = 8;
SELECT * FROM remark ORDER BY 1;
DO $$ BEGIN ALTER TABLE m DETACH PARTITION m25; EXCEPTION WHEN foreign_key_violation THEN RAISE NOTICE 'referred to'; END $$;
TRUNCATE m25a;
DROP TABLE old;
DROP TABLE m;
DROP TABLE remark;
-- triggers
CREATE FUNCTION say() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN RAISE NOTICE '% % % on %', TG_WHEN, TG_OP, TG_LEVEL, TG_TABLE_NAME; RETURN coalesce(NEW, OLD); END $$;
CREATE FUNCTION say_all() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN RAISE NOTICE '%', (SELECT string_agg(n::text, ' ') FROM n); RETURN NULL; END $$;
CREATE TRIGGER b BEFORE INSERT OR UPDATE OR DELETE ON m FOR EACH ROW EXECUTE FUNCTION say();
CREATE TRIGGER a AFTER INSERT OR UPDATE OR DELETE ON m FOR EACH ROW EXECUTE FUNCTION say();
CREATE TRIGGER s AFTER UPDATE ON m REFERENCING NEW TABLE n EXECUTE FUNCTION say_all();
UPDATE m SET at = '2001-01-01' WHERE id = 10;
DROP TRIGGER a ON old;
DROP TRIGGER a ON m;
DELETE FROM old;
TRUNCATE m;
SELECT count(*) FROM m25a;
-- hash partitions have PostgreSQL's rows
CREATE TABLE h (a bigint, b varchar, c date, d timestamptz, e uuid, f bool) PARTITION BY HASH (a, b, c, d, e, f);
CREATE TABLE h0 PARTITION OF h FOR VALUES WITH (modulus 2, remainder 0);
CREATE TABLE h1 PARTITION OF h FOR VALUES WITH (modulus 4, remainder 1);
CREATE TABLE wrong PARTITION OF h FOR VALUES WITH (modulus 4, remainder 2);
CREATE TABLE h3 PARTITION OF h FOR VALUES WITH (modulus 4, remainder 3);
INSERT INTO h SELECT i, nullif(i % 3, 0), '1999-12-25'::date + i, to_timestamp(i), md5(i::text)::uuid, i > 5 FROM generate_series(1, 20) i;
SELECT tableoid::regclass, array_agg(a ORDER BY a) FROM h GROUP BY 1 ORDER BY 1;
-- several columns, expressions, enums, NULL; an index as pg_dump makes it
CREATE TYPE mood AS ENUM ('sad', 'fine');
CREATE TABLE r (a numeric, b int, c mood) PARTITION BY RANGE (a, abs(b));
CREATE TABLE r1 PARTITION OF r FOR VALUES FROM (MINVALUE, MINVALUE) TO (10, 5);
CREATE TABLE r2 PARTITION OF r FOR VALUES FROM (10, 5) TO (20.5, MAXVALUE) PARTITION BY LIST (c);
CREATE TABLE r2a PARTITION OF r2 FOR VALUES IN ('sad', NULL);
ALTER TYPE mood RENAME VALUE 'sad' TO 'blue';
SELECT relname, relkind, pg_get_expr(relpartbound, oid), pg_get_partkeydef(oid), pg_get_partition_constraintdef(oid)
  FROM pg_class WHERE oid IN (SELECT relid FROM pg_partition_tree('r')) ORDER BY 1;
INSERT INTO r VALUES (9, 9, 'fine'), (10.0, -4, 'fine'), (10, -5, 'blue'), (20.5, 100, NULL);
INSERT INTO r VALUES (1, NULL, 'fine');
SELECT tableoid::regclass, * FROM r WHERE a = 10 ORDER BY b;
CREATE TABLE v (k varchar(5)) PARTITION BY LIST (k);
CREATE TABLE v_ab PARTITION OF v FOR VALUES IN ('a', 'b');
CREATE TABLE v_c PARTITION OF v FOR VALUES IN ('c');
CREATE TABLE v_rest PARTITION OF v DEFAULT;
INSERT INTO v VALUES ('b'), ('c'), ('z'), (NULL);
SELECT tableoid::regclass, k FROM v, (VALUES (1)) one;
CREATE FUNCTION scanned(query text) RETURNS SETOF text LANGUAGE plpgsql AS $$ BEGIN RETURN QUERY EXECUTE 'EXPLAIN ' || query; END $$;
SELECT regexp_matches(line, 'v_[a-z]+') FROM scanned($$SELECT * FROM v WHERE k IN ('a', 'z')$$) line;
CREATE INDEX ri ON ONLY r2 (a);
CREATE INDEX rai ON r2a (a);
SELECT indisvalid FROM pg_index WHERE indexrelid = 'ri'::regclass;
ALTER INDEX ri ATTACH PARTITION rai;
SELECT indisvalid FROM pg_index WHERE indexrelid = 'ri'::regclass;
SET client_min_messages = warning;
DROP SCHEMA partitions CASCADE;
