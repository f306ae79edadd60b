-- A column of bpchar without a length keeps its trailing blanks, which count in no comparison.
CREATE SCHEMA char_columns;
SET search_path = char_columns;
CREATE DOMAIN code AS char(3);
CREATE TABLE t (id int PRIMARY KEY, b bpchar DEFAULT 'd  ', c code DEFAULT 'c', n int DEFAULT 0);
CREATE VIEW shown AS SELECT id, concat(b, '.') AS b, n FROM t WHERE id < 100 ORDER BY id;
INSERT INTO t (id, b) VALUES (1, 'a  '), (2, 'a'), (3, ' '), (4, NULL), (5, DEFAULT), (6, 'b'::char(4)), (7, 'e '::text) RETURNING octet_length(b);
INSERT INTO t (id, b) SELECT 8, c FROM t WHERE id = 1;
COPY t (id, b, n) FROM STDIN (FORMAT csv);
9,f   ,0
\.
COPY t TO STDOUT (FORMAT csv);
SELECT id, b || '.', length(b), b = 'a ', b = 'a'::text, b LIKE 'a', to_json(b), concat(b::char(2), b::varchar, '.') FROM t ORDER BY b, id;
SELECT array_agg(id ORDER BY id) FROM t GROUP BY b ORDER BY 1;
SELECT x.id, y.id FROM t x JOIN t y ON x.b IN (y.b, y.c) AND y.id = 2 ORDER BY 1;
UPDATE t SET b = 'a ' WHERE id = 2;
UPDATE t SET n = 1 WHERE b = 'a' RETURNING octet_length(b);
UPDATE t SET id = 10 WHERE id = 9;
INSERT INTO t VALUES (1) ON CONFLICT (id) DO UPDATE SET n = octet_length(t.b) WHERE t.b = 'a';
TABLE shown;
-- Triggers see the blanks, and leave them.
CREATE FUNCTION tell() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE '%. %.', OLD.b, NEW.b; NEW.n = 7; RETURN NEW; END $$;
CREATE TRIGGER early BEFORE UPDATE ON t FOR EACH ROW EXECUTE FUNCTION tell();
CREATE CONSTRAINT TRIGGER late AFTER UPDATE ON t INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION tell();
UPDATE t SET n = 2 WHERE id = 1 RETURNING octet_length(b), n;
DROP TRIGGER early ON t;
DROP TRIGGER late ON t;
-- Indexes
INSERT INTO t (id, b) SELECT g, 'x' || g || ' ' FROM generate_series(100, 2000) g;
CREATE INDEX ON t (b);
CREATE INDEX ON t (upper(b)) WHERE b <> 'b';
ANALYZE t;
BEGIN;
INSERT INTO t VALUES (11, 'a    ');
SELECT id, octet_length(b) FROM t WHERE b = 'a ' ORDER BY id;
COMMIT;
SELECT id FROM t WHERE upper(b) = 'A' AND b <> 'b' ORDER BY id;
SELECT concat(b, '.') FROM t WHERE b > 'a' AND b <= 'c' ORDER BY b;
SELECT id FROM t WHERE b LIKE 'a  %' ORDER BY id;
SELECT id FROM t WHERE b LIKE 'a ';
DELETE FROM t WHERE id >= 11;
-- Constraints
CREATE TABLE parent (b bpchar PRIMARY KEY CHECK (octet_length(b) < 5), c char(3) UNIQUE);
CREATE TABLE child (id int PRIMARY KEY, c char(4) REFERENCES parent, b bpchar);
INSERT INTO parent VALUES ('a  ', 'a');
INSERT INTO parent VALUES ('a');
INSERT INTO parent VALUES ('b     ');
INSERT INTO child VALUES (1, 'a', 'a ');
DELETE FROM parent;
ALTER TABLE child ADD FOREIGN KEY (b) REFERENCES parent (c);
UPDATE parent SET c = 'z';
UPDATE child SET id = 2;
INSERT INTO child VALUES (3, 'a', 'a     ');
UPDATE parent SET b = 'a ' RETURNING octet_length(b);
-- DDL
CREATE TABLE copied AS SELECT id, b, coalesce(b, c) AS either, c::char(3) FROM t WHERE id < 5;
CREATE INDEX ON copied (c);
CREATE INDEX ON copied (b);
ALTER TABLE copied ADD added bpchar DEFAULT 'm ', ADD last int DEFAULT 0;
COPY copied TO STDOUT (FORMAT csv);
ALTER TABLE copied ALTER c TYPE bpchar;
ALTER TABLE copied ALTER b TYPE text;
ALTER TABLE copied ALTER either TYPE char(2);
COPY (SELECT * FROM copied WHERE c = 'c' AND b = 'a' AND added = 'm') TO STDOUT (FORMAT csv);
CREATE TABLE parts (b bpchar) PARTITION BY LIST (b);
CREATE TABLE part_a PARTITION OF parts FOR VALUES IN ('a');
INSERT INTO parts VALUES ('a  ');
SELECT octet_length(b) FROM parts WHERE b = 'a ';
-- Other blanks are a change of the value, but make no other value.
CREATE TABLE label (b bpchar PRIMARY KEY);
CREATE TABLE labelled (b bpchar REFERENCES label ON UPDATE SET NULL, bytes int GENERATED ALWAYS AS (octet_length(b)) STORED);
CREATE TRIGGER quiet BEFORE UPDATE ON label FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger();
INSERT INTO label VALUES ('a  ');
INSERT INTO label VALUES ('a ');
INSERT INTO labelled VALUES ('a ');
SELECT bytes = octet_length(b) AS agrees FROM labelled;
ALTER TABLE label ADD bytes int GENERATED ALWAYS AS (octet_length(b)) STORED;
UPDATE label SET b = 'a  ' RETURNING bytes;
UPDATE label SET b = 'a' RETURNING bytes;
SELECT b IS NULL AS cleared FROM labelled;
INSERT INTO parts VALUES ('a'), ('a '), ('a   ');
ANALYZE part_a;
SELECT n_distinct FROM pg_stats WHERE schemaname = 'char_columns' AND tablename = 'part_a';
SET client_min_messages = warning;
DROP SCHEMA char_columns CASCADE;
