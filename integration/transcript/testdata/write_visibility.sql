-- What the expressions of a write see of its own rows, and that each is computed once.
CREATE SCHEMA write_visibility;
SET search_path = write_visibility;
CREATE TABLE acct (id int PRIMARY KEY, n int);
CREATE TABLE child (id int REFERENCES acct ON DELETE CASCADE);
INSERT INTO acct VALUES (1, 10), (2, 20), (3, 30);
INSERT INTO child VALUES (3), (3);
CREATE FUNCTION sql_stable() RETURNS bigint LANGUAGE sql STABLE AS $$ SELECT sum(n) FROM acct $$;
CREATE FUNCTION sql_volatile() RETURNS bigint LANGUAGE sql AS $$ SELECT sum(n) FROM acct $$;
CREATE FUNCTION pl_stable(int) RETURNS bigint LANGUAGE plpgsql STABLE AS $$ BEGIN RETURN (SELECT sum(n) FROM acct); END $$;
CREATE FUNCTION pl_volatile(int) RETURNS bigint LANGUAGE plpgsql AS $$ BEGIN RETURN (SELECT sum(n) FROM acct); END $$;

-- Sub-queries and STABLE functions see the state before the statement, VOLATILE functions its rows so far.
UPDATE acct SET n = 11 WHERE id = 1 RETURNING n, (SELECT n FROM acct o WHERE o.id = acct.id);
UPDATE acct SET n = n + 1 WHERE id < 3 RETURNING (SELECT sum(n) FROM acct o WHERE o.id <= acct.id + 9), sql_stable(), pl_stable(id);
INSERT INTO acct VALUES (4, 1), (5, 1) RETURNING id, (SELECT count(*) FROM acct), pl_stable(id);
INSERT INTO acct VALUES (6, 1), (7, 1) RETURNING id, sql_volatile(), pl_volatile(id);
INSERT INTO acct VALUES (8, 1), (9, 1) RETURNING id, sql_volatile(), (SELECT count(*) FROM acct), pl_stable(id);
DELETE FROM acct WHERE id = 3 RETURNING (SELECT count(*) FROM child WHERE child.id = acct.id);
DELETE FROM acct WHERE id > 5 RETURNING (SELECT count(*) FROM acct), EXISTS (SELECT FROM acct o WHERE o.id = acct.id);
INSERT INTO acct VALUES (6, 100), (1, 0), (2, 0) ON CONFLICT (id) DO UPDATE SET n = (SELECT sum(n) FROM acct o WHERE o.id <> acct.id)
  WHERE (SELECT count(*) FROM acct) = 4 RETURNING *, (SELECT count(*) FROM acct);
INSERT INTO acct VALUES (1, 0), (2, 0) ON CONFLICT (id) DO UPDATE SET n = pl_stable(acct.id) RETURNING *, pl_stable(id);
INSERT INTO acct VALUES (1, 5) ON CONFLICT (id) DO UPDATE SET n = excluded.n RETURNING n, (SELECT n FROM acct o WHERE o.id = acct.id);
INSERT INTO acct VALUES (7, 1), (7, 2), (8, 1) ON CONFLICT DO NOTHING RETURNING id, (SELECT max(id) FROM acct);
WITH gone AS (DELETE FROM acct WHERE id > 6 RETURNING id)
UPDATE acct SET n = (SELECT count(*) FROM gone) WHERE id = 1 RETURNING n, (SELECT count(*) FROM acct), pl_stable(id);
WITH old AS (SELECT * FROM acct) UPDATE acct SET n = 3 WHERE id = 1 RETURNING n, (SELECT n FROM old WHERE old.id = acct.id);
CREATE FUNCTION logs() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO child VALUES (1); RETURN NEW; END $$;
CREATE TRIGGER logs BEFORE INSERT ON acct FOR EACH ROW EXECUTE FUNCTION logs();
BEGIN;
INSERT INTO child VALUES (2);
SAVEPOINT s;
INSERT INTO acct VALUES (10, 1), (11, 1) RETURNING id, (SELECT count(*) FROM child), (SELECT count(*) FROM acct);
ROLLBACK TO s;
INSERT INTO acct VALUES (10, 1), (11, 1) RETURNING id, (SELECT count(*) FROM child), pl_stable(id);
COMMIT;
BEGIN ISOLATION LEVEL REPEATABLE READ;
INSERT INTO acct VALUES (12, 1), (13, 1) RETURNING id, (SELECT count(*) FROM child), pl_stable(id);
COMMIT;
CREATE FUNCTION n_of(k int) RETURNS int LANGUAGE plpgsql STABLE AS $$ DECLARE v int; BEGIN SELECT n INTO v FROM acct WHERE id = k; RETURN v; END $$;
BEGIN ISOLATION LEVEL SERIALIZABLE;
INSERT INTO acct VALUES (12, 2), (14, 2) ON CONFLICT (id) DO UPDATE SET n = 7 RETURNING id, n_of(id), (SELECT count(*) FROM child);
COMMIT;
SELECT * FROM acct ORDER BY id;

-- A volatile function sees the rows before its own.
CREATE TABLE doc (no int UNIQUE, v text);
CREATE FUNCTION next_no() RETURNS int LANGUAGE sql AS $$ SELECT coalesce(max(no), 0) + 1 FROM doc $$;
CREATE FUNCTION next_by(step int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN next_no() + step - 1; END $$;
ALTER TABLE doc ALTER no SET DEFAULT next_no();
INSERT INTO doc (v) VALUES ('a'), ('b'), ('c') RETURNING no;
INSERT INTO doc (v) SELECT 'd' FROM generate_series(1, 2) RETURNING no;
BEGIN;
INSERT INTO doc SELECT next_no() + (SELECT count(*) FROM doc), 'beside a sub-query' FROM generate_series(1, 2) RETURNING no;
INSERT INTO doc SELECT coalesce((SELECT -no FROM doc WHERE no = g), next_no()) FROM generate_series(5, 7) g RETURNING no;
INSERT INTO doc SELECT next_no() + CASE WHEN g > 0 THEN (SELECT 2 / g) ELSE 0 END FROM generate_series(0, 2) g RETURNING no;
ROLLBACK;
INSERT INTO doc VALUES (DEFAULT, 'e'), (10, 'f'), (next_by(5), 'g') RETURNING no;
INSERT INTO doc SELECT next_by(n), 'h' || n FROM generate_series(1, 3) n ORDER BY n DESC RETURNING *;
ALTER TABLE doc ALTER no SET DEFAULT next_by(2);
INSERT INTO doc (v) VALUES ('i'), ('j') RETURNING no;
COPY doc (v) FROM stdin;
k
l
\.
UPDATE doc SET no = next_no() WHERE no < 3 RETURNING no;
SELECT string_agg(no::text, ' ' ORDER BY no) FROM doc;

-- A volatile value is computed once, however often it is used.
CREATE SEQUENCE s;
CREATE TABLE pool AS SELECT n AS a, -n AS b FROM generate_series(1, 1000) n;
CREATE TABLE pick (id int PRIMARY KEY, a int, b bigint);
INSERT INTO pick SELECT generate_series(1, 5);
UPDATE pick SET (a, b) = (SELECT a, b FROM pool ORDER BY random() LIMIT 1);
SELECT bool_and(a = -b), count(DISTINCT a) FROM pick;
UPDATE pick SET (b, a) = (SELECT b, a FROM pool WHERE a > pick.id ORDER BY random() LIMIT 1) RETURNING a = -b;
UPDATE pick SET (a, b) = (SELECT n, n FROM nextval('s') n WHERE pick.id = 1) WHERE id < 3 RETURNING id, a = b;
INSERT INTO pick VALUES (1), (2) ON CONFLICT (id) DO UPDATE SET (a, b) = (SELECT a, b FROM pool WHERE a > excluded.id ORDER BY random() LIMIT 1) RETURNING a = -b;
MERGE INTO pick USING (VALUES (1), (2)) v (id) ON pick.id = v.id WHEN MATCHED THEN UPDATE SET (a, b) = (SELECT a, b FROM pool ORDER BY random() LIMIT 1);
SELECT bool_and(a = -b) FROM pick;
CREATE TABLE gen (id serial, r float8 DEFAULT random(), twice int GENERATED ALWAYS AS (2 * id) STORED, same float8 GENERATED ALWAYS AS (r) STORED);
INSERT INTO gen DEFAULT VALUES RETURNING id, twice, r = same;
INSERT INTO gen (r) SELECT random() FROM generate_series(1, 2) RETURNING id, twice, r = same;
UPDATE gen SET r = random() RETURNING r = same;
SELECT count(*), count(DISTINCT r) FROM (SELECT DISTINCT ON (r) floor(random() * 5) AS r FROM pool) d;
SELECT DISTINCT ON (1) floor(random() * 3), a > 0 FROM pool ORDER BY 1 DESC, a LIMIT 2;
SELECT count(DISTINCT r) FROM (SELECT floor(random() * 3) AS r FROM pool ORDER BY r FETCH FIRST 1 ROW WITH TIES) t;
SELECT count(*), count(DISTINCT r) FROM (SELECT floor(random() * 5) AS r, count(*) FROM pool GROUP BY r) g;
SELECT count(*), count(DISTINCT r) FROM (SELECT DISTINCT floor(random() * 5) AS r FROM pool) d;
CREATE DOMAIN positive AS int CHECK (VALUE > 0);
CREATE FUNCTION twice(bigint) RETURNS bigint STRICT LANGUAGE sql AS 'SELECT $1 + $1';
SELECT setval('s', 1, false);
UPDATE pick SET a = 0 WHERE id < 3 RETURNING greatest(nextval('s'), 0), nextval('s')::positive, twice(nextval('s'));
SELECT count(*) FROM (VALUES (1), (2)) a (n) JOIN (VALUES (1), (2), (3)) b (n) ON greatest(nextval('s'), 0) > a.n - b.n;
SELECT currval('s');
SELECT * FROM generate_series(twice(nextval('s')), 27);
SELECT * FROM (VALUES (1), (2)) v (n), generate_series(greatest(nextval('s'), 0), 14 + n);
SELECT nextval('s') > ALL ('{1,2,3}'), nextval('s') < ANY (SELECT 3);
SELECT (SELECT nextval('s') > ALL ('{1,2,18}') WHERE id > 0) FROM pick WHERE id < 3;
SELECT currval('s');

SET client_min_messages = warning;
DROP SCHEMA write_visibility CASCADE;
