-- Actions of rules assign to elements, slices and fields, to lists of columns, and DEFAULT.
CREATE SCHEMA rule_assignments;
SET search_path = rule_assignments;
CREATE TYPE pair AS (n int, tags text[]);
CREATE TABLE log (id int PRIMARY KEY, a int[], p pair, j jsonb, state text DEFAULT 'new', x int, y date);
CREATE TABLE event (id int, tag text);
CREATE RULE added AS ON INSERT TO event DO INSERT INTO log (id, a[1], a[2], p.tags[1], p.n, state) VALUES (new.id, '1', 2, new.tag, '7', 'old');
CREATE RULE changed AS ON UPDATE TO event DO
  UPDATE log SET a[2:3] = '{8,9}', p.tags[new.id] = new.tag, j[new.tag] = '1', state = DEFAULT, (x, y) = (old.id, '2020-01-01') WHERE id = old.id;
ALTER TABLE log RENAME a TO numbers;
ALTER TABLE log ALTER state SET DEFAULT 'newer';
INSERT INTO event VALUES (2, 'oar');
TABLE log;
UPDATE event SET tag = 'sail';
TABLE log;
SELECT definition FROM pg_rules WHERE schemaname = current_schema ORDER BY rulename;
ALTER TABLE log DROP j;
CREATE TYPE nest AS (p pair, ps pair[]);
CREATE TABLE deep (n nest CHECK ((n).ps[1].n + (n).p.n > 0));
CREATE VIEW parts AS SELECT (n).p.n - 1 AS a, (n).ps[1].tags[2] AS b FROM deep;
INSERT INTO deep (n.p.n, n.ps[1].n) VALUES (1, -1);
SELECT pg_get_viewdef('parts'), pg_get_viewdef('parts', true), pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'deep'::regclass;
SET client_min_messages = warning;
DROP SCHEMA rule_assignments CASCADE;
