-- Rules under foreign keys and WITH, rules that upsert or select, and the defaults and privileges of views.
CREATE SCHEMA rules_more;
SET search_path = rules_more;
CREATE TABLE parent (id int PRIMARY KEY);
CREATE TABLE child (id int PRIMARY KEY, parent int REFERENCES parent ON DELETE CASCADE ON UPDATE CASCADE, above int REFERENCES child ON DELETE SET NULL);
CREATE TABLE log (n serial, what text, id int, parent int);
INSERT INTO parent VALUES (1), (2), (3);
INSERT INTO child VALUES (10, 1, NULL), (20, 2, 10), (30, 3, 20);
DELETE FROM parent WHERE id = 4;
CREATE RULE deleted AS ON DELETE TO child DO INSERT INTO log (what, id, parent) VALUES ('delete', old.id, old.parent);
CREATE RULE updated AS ON UPDATE TO child DO (INSERT INTO log (what, id, parent) VALUES ('update', old.id, new.parent); NOTIFY changed);
DELETE FROM parent WHERE id = 4;
UPDATE parent SET id = 4 WHERE id = 3;
DELETE FROM parent WHERE id = 1;
TABLE log;
SELECT * FROM child ORDER BY id;

CREATE RULE once AS ON UPDATE TO parent DO INSERT INTO log (what) VALUES ('once');
UPDATE parent SET id = id;
UPDATE parent SET id = id WHERE id > 0;
SELECT count(*) FROM log WHERE what = 'once';
COPY (UPDATE parent SET id = id) TO stdout;

CREATE TABLE stock (item text PRIMARY KEY, n int);
CREATE VIEW delivery AS SELECT * FROM stock;
CREATE RULE add AS ON INSERT TO delivery DO INSTEAD INSERT INTO stock VALUES (new.item, new.n)
  ON CONFLICT (item) DO UPDATE SET n = stock.n + excluded.n WHERE excluded.n > 0 RETURNING *;
INSERT INTO delivery VALUES ('oar', 1), ('sail', 2) RETURNING *;
ALTER TABLE stock RENAME n TO amount;
WITH d AS (INSERT INTO delivery VALUES ('oar', 5), ('sail', -1) RETURNING n) SELECT sum(n) FROM d;
SELECT definition FROM pg_rules WHERE rulename = 'add';
WITH d AS (DELETE FROM log RETURNING what) INSERT INTO delivery SELECT 'entry', count(*) FROM d RETURNING *;
WITH d AS (DELETE FROM child RETURNING id) SELECT * FROM d;
CREATE RULE seen AS ON UPDATE TO stock DO SELECT s.* FROM (SELECT old.item, new.amount - old.amount AS more) s;
UPDATE stock SET amount = amount * 2 WHERE item = 'oar';

CREATE VIEW totals AS SELECT count(*) AS n FROM stock;
CREATE VIEW above AS SELECT n, n + 1 AS m FROM totals;
CREATE RULE i AS ON INSERT TO totals DO INSTEAD NOTHING;
SELECT pg_relation_is_updatable('above', false), pg_column_is_updatable('above', 1::int2, false);
CREATE RULE u AS ON UPDATE TO totals DO INSTEAD NOTHING;
CREATE RULE d AS ON DELETE TO totals DO INSTEAD NOTHING;
SELECT column_name, is_updatable FROM information_schema.columns WHERE table_schema = 'rules_more' AND table_name = 'above' ORDER BY 1;

CREATE TYPE mood AS ENUM ('calm');
CREATE FUNCTION two() RETURNS int RETURN 2;
CREATE TABLE t (a int DEFAULT 1, b int DEFAULT 1, c text);
CREATE VIEW inside AS SELECT * FROM t;
CREATE VIEW outside AS SELECT a AS x, c AS z FROM inside;
ALTER VIEW inside ALTER b SET DEFAULT two();
ALTER VIEW inside ALTER c SET DEFAULT 'inside';
ALTER VIEW outside ALTER z SET DEFAULT 'calm'::mood;
INSERT INTO outside DEFAULT VALUES RETURNING *;
INSERT INTO inside VALUES (DEFAULT, 7), (8, DEFAULT);
DROP FUNCTION two;
DROP FUNCTION two CASCADE;
DROP TYPE mood CASCADE;
INSERT INTO outside SELECT 9;
TABLE t;

CREATE ROLE rules_more_owner;
GRANT USAGE ON SCHEMA rules_more TO rules_more_owner;
ALTER VIEW outside OWNER TO rules_more_owner;
GRANT SELECT, UPDATE (c) ON inside TO rules_more_owner;
UPDATE outside SET z = 'new' WHERE x = 9;
UPDATE outside SET x = 0;

SET restrict_nonsystem_relation_kind = 'tables';
SET restrict_nonsystem_relation_kind = 'view, foreign-table';
TABLE inside;
INSERT INTO inside VALUES (1);
SELECT count(*) FROM pg_views WHERE schemaname = 'rules_more';
RESET restrict_nonsystem_relation_kind;
SELECT count(*) FROM inside;
SET client_min_messages = warning;
DROP SCHEMA rules_more CASCADE;
DROP ROLE rules_more_owner;
