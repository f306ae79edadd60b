-- Transactions that are large for their memory: they spill, and COMMIT replaces their tables.
SET polyreme.workspace_mem = '1MB';
CREATE TABLE lp (id int PRIMARY KEY, name text UNIQUE);
CREATE TABLE lt (id serial PRIMARY KEY, p int REFERENCES lp ON DELETE CASCADE, v text, n numeric, tags text[]);
CREATE INDEX ON lt (v DESC);
CREATE INDEX ON lt USING gin (tags);
CREATE TABLE lheap (a int, b text);
CREATE VIEW lsums AS SELECT count(*), sum(id) AS ids, sum(p) AS ps, sum(n) AS ns, md5(string_agg(v, '' ORDER BY id)) FROM lt;
INSERT INTO lp SELECT i, 'p' || i FROM generate_series(1, 600) i;
INSERT INTO lt (p, v, n, tags) SELECT i % 600 + 1, md5(i::text), i / 7.0, ARRAY['t' || i % 9] FROM generate_series(1, 1500) i;
TABLE lsums;
UPDATE lt SET v = v || 'x', n = n + 1, tags = tags || 'u'::text;
UPDATE lt SET id = -id;
DELETE FROM lp WHERE id % 2 = 0;
TABLE lsums;
SELECT count(*) FROM lt WHERE tags @> '{t3,u}';
SELECT id FROM lt WHERE v = md5('2') || 'x';
-- A failure in the last row leaves nothing.
INSERT INTO lt (id, p) SELECT i, CASE WHEN i < 2000 THEN 1 ELSE 2 END FROM generate_series(1, 2000) i;
INSERT INTO lp SELECT i, 'p' || i % 2999 FROM generate_series(1001, 3000) i;
INSERT INTO lp SELECT i, 'q' || i FROM generate_series(1, 2000) i ON CONFLICT (id) DO UPDATE SET name = lp.name || '!';
INSERT INTO lp SELECT i, 'r' || i FROM generate_series(1, 2100) i ON CONFLICT DO NOTHING;
SELECT count(*), max(name), count(*) FILTER (WHERE name LIKE '%!') FROM lp;
-- Savepoints, and rows that have no key.
BEGIN;
INSERT INTO lheap SELECT i, repeat('b', i % 40) FROM generate_series(1, 2000) i;
SAVEPOINT a;
UPDATE lheap SET a = a * 2;
DELETE FROM lheap WHERE a % 3 = 0;
SAVEPOINT b;
INSERT INTO lheap SELECT a, b FROM lheap;
UPDATE lheap SET a = 1 / (a - 4000);
ROLLBACK TO b;
SELECT count(*), sum(a) FROM lheap;
ROLLBACK TO a;
DELETE FROM lheap WHERE a % 5 = 0;
COMMIT;
SELECT count(*), sum(a), sum(length(b)) FROM lheap;
-- Many small statements.
DO $$ BEGIN
  FOR i IN 1..900 LOOP
    INSERT INTO lheap VALUES (-i, 'loop');
    BEGIN
      INSERT INTO lp VALUES (2100 + i / 2, NULL);
    EXCEPTION WHEN unique_violation THEN
      UPDATE lp SET name = 'again' || i WHERE id = 2100 + i / 2;
    END;
  END LOOP;
END $$;
SELECT count(*), sum(a), (SELECT count(name) FROM lp) FROM lheap;
-- Migrations.
BEGIN;
ALTER TABLE lheap ADD c int DEFAULT 7, ADD d bigserial;
INSERT INTO lheap (a) VALUES (1) RETURNING d;
UPDATE lheap SET c = a WHERE a % 4 = 0;
ALTER TABLE lheap ALTER c SET NOT NULL, DROP b, ADD PRIMARY KEY (d), ADD CHECK (c > -1000);
CREATE INDEX ON lheap (c);
CREATE TABLE lchild (d bigint);
INSERT INTO lchild VALUES (5);
ALTER TABLE lchild ADD FOREIGN KEY (d) REFERENCES lheap;
INSERT INTO lchild VALUES (6);
COMMIT;
INSERT INTO lheap (a) VALUES (0) RETURNING *;
INSERT INTO lchild VALUES (0);
SELECT count(*), sum(c), sum(d) FROM lheap;
BEGIN;
ALTER TABLE lheap ADD e text DEFAULT 'old';
INSERT INTO lheap (a, e) SELECT i, 'new' FROM generate_series(1, 2000) i;
COMMIT;
SELECT e, count(*) FROM lheap GROUP BY e ORDER BY e;
ALTER TABLE lheap ALTER a TYPE text USING 'a' || a;
SELECT max(a) FROM lheap;
BEGIN;
CREATE TABLE lcopy (LIKE lp INCLUDING ALL);
INSERT INTO lcopy SELECT * FROM lp;
CREATE TEMPORARY TABLE lstage ON COMMIT DROP AS SELECT * FROM lcopy;
CREATE TABLE lgone AS SELECT * FROM lstage;
TRUNCATE lcopy;
INSERT INTO lcopy SELECT * FROM lgone WHERE id > 10;
DROP TABLE lgone;
COMMIT;
SELECT count(*), min(id) FROM lcopy;
CREATE MATERIALIZED VIEW lview AS SELECT id, upper(name) AS name FROM lcopy;
CREATE UNIQUE INDEX ON lview (id);
DELETE FROM lcopy WHERE id > 2000;
REFRESH MATERIALIZED VIEW lview;
SELECT count(*), max(name) FROM lview;
-- The other levels, and deferred keys.
BEGIN ISOLATION LEVEL REPEATABLE READ;
UPDATE lcopy SET name = name || 'r';
COMMIT;
BEGIN ISOLATION LEVEL SERIALIZABLE;
SELECT name FROM lcopy WHERE id = 11;
UPDATE lcopy SET name = name || 's';
SELECT count(*) FROM lcopy WHERE name LIKE '%rs';
COMMIT;
CREATE TABLE llate (p int REFERENCES lp DEFERRABLE INITIALLY DEFERRED);
BEGIN;
INSERT INTO llate SELECT generate_series(1, 3000);
COMMIT;
BEGIN;
INSERT INTO llate SELECT generate_series(1, 3000);
INSERT INTO lp SELECT generate_series(2551, 3000);
COMMIT;
SELECT count(*) FROM llate;
-- A small part of a table goes as rows.
DELETE FROM lheap WHERE d BETWEEN 100 AND 200;
SELECT count(*) FROM lheap;
DROP VIEW lsums;
DROP TABLE llate, lchild, lheap, lcopy, lt, lp CASCADE;
-- Writes that go row by row.
SET work_mem = '64kB';
CREATE TABLE lparts (id int PRIMARY KEY, n serial, v text) PARTITION BY RANGE (id);
CREATE TABLE llow PARTITION OF lparts FOR VALUES FROM (MINVALUE) TO (2000);
CREATE TABLE lhigh PARTITION OF lparts DEFAULT;
INSERT INTO lparts (id, v) SELECT i, repeat('v', 300) FROM generate_series(1, 4000) i;
UPDATE lparts SET id = id + 5000 WHERE id % 2 = 0;
DELETE FROM lparts WHERE id % 3 = 0;
SELECT tableoid::regclass, count(*), sum(id), sum(n) FROM lparts GROUP BY 1 ORDER BY 2;
CREATE TABLE lfired (id int PRIMARY KEY, v text);
CREATE TABLE lnotes (id int REFERENCES lfired ON DELETE CASCADE, what text);
CREATE FUNCTION lbefore() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.v := NEW.v || '.'; RETURN NEW; END $$;
CREATE FUNCTION lafter() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO lnotes VALUES (NEW.id, TG_OP); RETURN NULL; END $$;
CREATE TRIGGER b BEFORE INSERT OR UPDATE ON lfired FOR EACH ROW EXECUTE FUNCTION lbefore();
CREATE TRIGGER a AFTER INSERT OR UPDATE ON lfired FOR EACH ROW WHEN (NEW.id % 5 = 0) EXECUTE FUNCTION lafter();
INSERT INTO lfired SELECT id, v FROM lparts;
MERGE INTO lfired f USING generate_series(1, 3000) i ON f.id = i
  WHEN MATCHED AND i % 7 = 0 THEN DELETE WHEN MATCHED THEN UPDATE SET v = left(v, (SELECT count(*) FROM lfired)::int / 100) WHEN NOT MATCHED THEN INSERT VALUES (i, 'm');
SELECT count(*), sum(length(v)) FROM lfired;
SELECT what, count(*), sum(id) FROM lnotes GROUP BY what ORDER BY what;
DROP TABLE lparts, lnotes, lfired;
DROP FUNCTION lbefore, lafter;
-- Rows that WITH, transition tables, deferred triggers and loops keep.
CREATE TABLE lfrom AS SELECT i AS id, repeat('v', 500) || i AS v FROM generate_series(1, 4000) i;
CREATE TABLE lto (LIKE lfrom);
CREATE TABLE lseen (what text, n bigint);
CREATE FUNCTION laudit() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
  INSERT INTO lseen SELECT 'changed', count(*) FROM was JOIN now USING (id) WHERE now.v = was.v || '.';
  EXECUTE 'INSERT INTO lseen SELECT ''bytes'', sum(length(v)) FROM now';
  RETURN NULL; END $$;
CREATE TRIGGER audit AFTER UPDATE ON lto REFERENCING OLD TABLE was NEW TABLE now EXECUTE FUNCTION laudit();
CREATE FUNCTION llate() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
  IF NEW.id % 1000 = 0 THEN INSERT INTO lseen VALUES ('late', NEW.id + length(NEW.v)); END IF;
  IF NEW.id = 9000 THEN RAISE 'not this one'; END IF;
  RETURN NULL; END $$;
CREATE CONSTRAINT TRIGGER late AFTER INSERT ON lto INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION llate();
BEGIN;
WITH moved AS (DELETE FROM lfrom RETURNING *), put AS (INSERT INTO lto TABLE moved RETURNING *) SELECT count(*), sum(id) FROM moved JOIN put USING (id, v);
SELECT count(*) FROM lseen;
SAVEPOINT s;
SET CONSTRAINTS late IMMEDIATE;
SELECT count(*) FROM lseen;
ROLLBACK TO s;
UPDATE lto SET v = v || '.';
COMMIT;
INSERT INTO lto SELECT id + 5000, v FROM lto;
DO $$ DECLARE r record; total bigint := 0; BEGIN
  FOR r IN SELECT * FROM lto ORDER BY id LOOP
    total := total * 3 % 1000003 + r.id + length(r.v);
    IF r.id = 2000 THEN DELETE FROM lto; COMMIT; END IF;
    EXIT WHEN r.id = 3999;
  END LOOP;
  INSERT INTO lseen VALUES ('loop', total);
END $$;
SELECT * FROM lseen ORDER BY what, n;
DROP TABLE lfrom, lto, lseen;
DROP FUNCTION laudit, llate;
