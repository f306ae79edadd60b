-- Functions in PL/pgSQL, and those in SQL that read tables, in the definitions of tables, domains and indexes.
CREATE SCHEMA in_definitions;
SET search_path = in_definitions;
CREATE FUNCTION even(n int) RETURNS bool LANGUAGE plpgsql IMMUTABLE SECURITY DEFINER AS $$ BEGIN RETURN n % 2 = 0; END $$;
CREATE FUNCTION twice(n int) RETURNS int LANGUAGE plpgsql IMMUTABLE SECURITY DEFINER AS $$ BEGIN RETURN 2 * n; END $$;
CREATE FUNCTION fold(s text) RETURNS text LANGUAGE plpgsql IMMUTABLE SECURITY DEFINER AS $$ BEGIN RETURN lower(coalesce(s, 'none')); END $$;
CREATE FUNCTION tenth(n int) RETURNS numeric LANGUAGE plpgsql IMMUTABLE SECURITY DEFINER AS $$ BEGIN RETURN round(10.0 / n, 2); END $$;
CREATE TABLE counter (n int);
INSERT INTO counter VALUES (0);
CREATE FUNCTION tick() RETURNS int LANGUAGE sql AS $$ UPDATE counter SET n = n + 1 RETURNING n $$;
CREATE TABLE colors (name text);
INSERT INTO colors VALUES ('red'), ('blue');
CREATE FUNCTION known(c text) RETURNS bool LANGUAGE sql STABLE AS $$ SELECT EXISTS (SELECT FROM colors WHERE name = c) $$;

-- Checks
CREATE TABLE parent (id int PRIMARY KEY);
INSERT INTO parent VALUES (2), (4);
CREATE TABLE c (id int PRIMARY KEY, n int NOT NULL CONSTRAINT b_even CHECK (even(n)) CONSTRAINT a_small CHECK (n < 100),
  color text DEFAULT 'red' CHECK (known(color)), p int REFERENCES parent ON UPDATE CASCADE CHECK (even(p)));
INSERT INTO c VALUES (1, 2, 'red', 2), (2, 4, 'blue', NULL);
INSERT INTO c VALUES (3, 6), (4, 7);
INSERT INTO c VALUES (3, 101);
INSERT INTO c VALUES (3, NULL, 'green');
INSERT INTO c VALUES (3, 6, 'green');
INSERT INTO c VALUES (1, 3) ON CONFLICT DO NOTHING;
INSERT INTO c VALUES (1, 8) ON CONFLICT (id) DO UPDATE SET n = excluded.n + 1;
INSERT INTO c VALUES (1, 8) ON CONFLICT (id) DO UPDATE SET n = excluded.n + 2 RETURNING *;
UPDATE c SET n = n + 1 WHERE id = 2;
\set VERBOSITY terse
UPDATE parent SET id = 3 WHERE id = 2;
\set VERBOSITY default
UPDATE parent SET id = 6 WHERE id = 2;
MERGE INTO c USING (VALUES (9, 9)) v (id, n) ON c.id = v.id WHEN NOT MATCHED THEN INSERT VALUES (v.id, v.n);
WITH w AS (UPDATE c SET n = 5 WHERE id = 1 RETURNING id) SELECT count(*) FROM w;
COPY c (id, n) FROM stdin;
5	20
\.
BEGIN;
SAVEPOINT s;
INSERT INTO c VALUES (6, 1);
ROLLBACK TO s;
INSERT INTO c VALUES (6, 0);
COMMIT;
SELECT * FROM c ORDER BY id;
SELECT conname, pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'c'::regclass AND contype = 'c' ORDER BY 1;
ALTER TABLE c ADD CONSTRAINT id_even CHECK (even(id));
ALTER TABLE c ADD CONSTRAINT id_even CHECK (even(id)) NOT VALID;
INSERT INTO c VALUES (7, 0);
ALTER TABLE c VALIDATE CONSTRAINT id_even;
BEGIN;
DELETE FROM c WHERE NOT even(id);
ALTER TABLE c VALIDATE CONSTRAINT id_even;
COMMIT;
ALTER TABLE c ALTER n TYPE int USING n + 1;
ALTER TABLE c ALTER n TYPE int USING n + 2;
ALTER TABLE c ADD odd int DEFAULT 1 CHECK (even(odd));
ALTER TABLE c ADD six int DEFAULT 6 CHECK (even(six));
SELECT * FROM c ORDER BY id;
CREATE TABLE stamped (at timestamptz DEFAULT clock_timestamp() CHECK (at <= clock_timestamp()));
BEGIN;
SELECT pg_sleep(0.01);
INSERT INTO stamped DEFAULT VALUES;
COMMIT;
SELECT count(*) FROM stamped;
DROP TABLE stamped;

-- A function that is replaced holds from then on, whoever runs it.
CREATE FUNCTION inner_ok(n int) RETURNS bool LANGUAGE plpgsql IMMUTABLE AS $$ BEGIN RETURN n > 0; END $$;
CREATE FUNCTION ok(n int) RETURNS bool LANGUAGE sql IMMUTABLE AS $$ SELECT inner_ok(n) $$;
CREATE DOMAIN okay AS int CHECK (ok(VALUE));
CREATE TABLE r (n int CHECK (ok(n)), m okay);
INSERT INTO r VALUES (0, 1);
CREATE OR REPLACE FUNCTION inner_ok(n int) RETURNS bool LANGUAGE sql IMMUTABLE AS $$ SELECT n > 5 $$;
INSERT INTO r VALUES (3, 9);
INSERT INTO r VALUES (9, 3);
CREATE OR REPLACE FUNCTION inner_ok(n int) RETURNS bool LANGUAGE plpgsql IMMUTABLE AS $$ BEGIN RETURN n < 5; END $$;
INSERT INTO r VALUES (3, 3);
INSERT INTO r VALUES (9, 3);
DROP FUNCTION ok;
DROP FUNCTION ok CASCADE;
INSERT INTO r VALUES (9, 9);
DROP TABLE r;
DROP DOMAIN okay;

-- Domains
CREATE DOMAIN pair AS int DEFAULT twice(21) CHECK (even(VALUE));
SELECT 4::pair;
SELECT 5::pair;
SELECT n::pair FROM generate_series(2, 3) n;
CREATE TABLE d (id int, v pair);
INSERT INTO d VALUES (1, 2), (2, DEFAULT), (3, NULL);
INSERT INTO d VALUES (4, 3);
UPDATE d SET v = v + 1;
UPDATE d SET id = 3::pair;
ALTER DOMAIN pair ADD CONSTRAINT small CHECK (twice(VALUE) < 50);
ALTER DOMAIN pair ADD CONSTRAINT small CHECK (twice(VALUE) < 50) NOT VALID;
INSERT INTO d VALUES (4, 30);
ALTER DOMAIN pair VALIDATE CONSTRAINT small;
ALTER DOMAIN pair DROP CONSTRAINT small;
ALTER TABLE d ADD w pair;
ALTER TABLE d ADD x pair DEFAULT 1;
ALTER TABLE d ALTER id TYPE pair;
ALTER TABLE d ALTER id TYPE pair USING twice(id);
SELECT * FROM d ORDER BY id;

-- Defaults, generated columns and USING
CREATE TABLE g (id int PRIMARY KEY, s text, f text GENERATED ALWAYS AS (fold(s)) STORED, t int DEFAULT tick());
INSERT INTO g (id, s) VALUES (1, 'One'), (2, NULL);
UPDATE g SET s = 'Two' WHERE id = 2;
INSERT INTO g (id, s) SELECT 3, 'THREE';
COPY g (id, s) FROM stdin;
4	Four
\.
ALTER TABLE g ADD u int NOT NULL DEFAULT tick(), ADD v int GENERATED ALWAYS AS (twice(u)) STORED, ADD w int DEFAULT twice(4);
ALTER TABLE g ALTER t TYPE text USING fold(s) || twice(t);
SELECT * FROM g ORDER BY id;
SELECT * FROM counter;
BEGIN;
INSERT INTO g (id, s) VALUES (0, 'Zero');
ALTER TABLE g ADD bad numeric GENERATED ALWAYS AS (tenth(id)) STORED;
ROLLBACK;
ALTER TABLE g ADD pid int DEFAULT pg_backend_pid(), ADD red bool DEFAULT known('red'), ADD at timestamptz DEFAULT clock_timestamp();
SELECT bool_and(pid = pg_backend_pid() AND red AND at IS NOT NULL) FROM g;
ALTER TABLE g ALTER pid DROP DEFAULT, ALTER pid TYPE bool USING known(CASE WHEN id = 1 THEN 'red' ELSE s END);
SELECT id, pid FROM g ORDER BY id;
CREATE SEQUENCE numbers;
ALTER TABLE g ADD drawn int DEFAULT twice(nextval('numbers')::int);
SELECT id, drawn FROM g ORDER BY id;
CREATE TABLE empty (a int);
ALTER TABLE empty ADD b int DEFAULT tick();
DROP TABLE empty;

-- Indexes
CREATE TABLE i (id int, name text, n int);
INSERT INTO i VALUES (1, 'Ann', 0), (2, 'ANN', 2), (3, 'Bob', 5), (4, NULL, 4);
CREATE UNIQUE INDEX i_name ON i (fold(name));
DELETE FROM i WHERE id = 2;
CREATE UNIQUE INDEX i_name ON i (fold(name));
CREATE UNIQUE INDEX i_tenth ON i (tenth(n) DESC, (id / 100)) WHERE n <> 0;
CREATE UNIQUE INDEX CONCURRENTLY i_even ON i (id) WHERE even(n);
SELECT pg_get_indexdef(indexrelid) FROM pg_index WHERE indrelid = 'i'::regclass ORDER BY 1;
SELECT attname, attnum FROM pg_attribute WHERE attrelid = 'i'::regclass AND attnum > 0 ORDER BY 2;
INSERT INTO i VALUES (5, 'bob', 7);
INSERT INTO i VALUES (5, 'Cy', 5);
INSERT INTO i VALUES (4, 'Cy', 8);
INSERT INTO i VALUES (4, 'Cy', 7), (6, 'Di', 0);
UPDATE i SET name = 'aNN' WHERE id = 3;
UPDATE i SET name = 'Rob' WHERE fold(name) = 'bob' RETURNING *;
INSERT INTO i VALUES (7, 'ROB', 1), (8, 'Bob', 3) ON CONFLICT (fold(name)) DO UPDATE SET n = 9 RETURNING *;
INSERT INTO i VALUES (9, 'rob', 11) ON CONFLICT DO NOTHING;
INSERT INTO i VALUES (4, 'Ed', 12) ON CONFLICT (id) WHERE even(n) DO UPDATE SET name = excluded.name RETURNING *;
ALTER TABLE i ADD note text DEFAULT 'x';
ALTER TABLE i RENAME name TO nick;
ALTER TABLE i ALTER nick TYPE text USING nick || '!';
SELECT * FROM i WHERE fold(nick) = 'rob!';
SELECT id FROM i WHERE tenth(n) > 2 AND n <> 0 ORDER BY id;
SELECT id FROM i WHERE even(n) AND id > 1 ORDER BY id;
SELECT v, i.id FROM (VALUES (1), (99)) s (v) LEFT JOIN i ON i.id = v WHERE fold(i.nick) = 'none';
SELECT i FROM i ORDER BY id, nick;
DROP INDEX i_tenth;
ALTER TABLE i DROP n;
INSERT INTO i VALUES (10, 'ed!');
CREATE TABLE i2 (LIKE i INCLUDING ALL);
INSERT INTO i2 SELECT * FROM i UNION ALL SELECT 0, 'CY!', '';
TRUNCATE i2;
DROP TABLE i2;
-- A search by the index does not call the function for each row.
CREATE FUNCTION loud(n int) RETURNS int LANGUAGE plpgsql IMMUTABLE AS $$ BEGIN
  IF current_setting('app.loud', true) = 'on' THEN RAISE NOTICE 'called for %', n; END IF;
  RETURN -n;
END $$;
CREATE TABLE big (id int PRIMARY KEY);
INSERT INTO big SELECT generate_series(1, 200);
CREATE INDEX ON big (loud(id));
SET enable_seqscan = off;
SET app.loud = on;
SELECT * FROM big WHERE loud(id) = -7;
DELETE FROM big WHERE loud(id) < -198;
RESET app.loud;
RESET enable_seqscan;
CREATE OR REPLACE FUNCTION loud(n int) RETURNS int LANGUAGE plpgsql IMMUTABLE AS $$ BEGIN RETURN 1000 + n; END $$;
REINDEX TABLE big;
SELECT * FROM big WHERE loud(id) = 1007;
DROP FUNCTION loud;
DROP FUNCTION loud CASCADE;
INSERT INTO big VALUES (0);
DROP TABLE big;
CREATE FUNCTION words(s text) RETURNS text[] LANGUAGE plpgsql IMMUTABLE SECURITY DEFINER AS $$ BEGIN RETURN string_to_array(s, ' '); END $$;
CREATE FUNCTION span(n int) RETURNS int4range LANGUAGE plpgsql IMMUTABLE SECURITY DEFINER AS $$ BEGIN RETURN int4range(n, n + 5); END $$;
CREATE TABLE docs (n int, body text, EXCLUDE USING gist (span(n) WITH &&));
INSERT INTO docs VALUES (0, 'a b'), (10, 'b c');
CREATE INDEX ON docs USING gin (words(body));
INSERT INTO docs VALUES (12, 'c d');
INSERT INTO docs VALUES (20, 'c d');
UPDATE docs SET body = 'c' WHERE n = 0;
SELECT n FROM docs WHERE words(body) @> '{c}' ORDER BY n;
DROP TABLE docs;

-- Partitions
CREATE TABLE p (k int, s text, n int CHECK (even(n))) PARTITION BY LIST (k);
CREATE TABLE p1 PARTITION OF p FOR VALUES IN (1);
INSERT INTO p VALUES (1, 'A', 2);
CREATE UNIQUE INDEX p_key ON p (k, fold(s));
CREATE TABLE p2 PARTITION OF p FOR VALUES IN (2);
CREATE TABLE p3 (k int, s text, n int CONSTRAINT p_n_check CHECK (even(n)));
INSERT INTO p3 VALUES (3, 'C', 0);
ALTER TABLE p ATTACH PARTITION p3 FOR VALUES IN (3);
INSERT INTO p VALUES (2, 'a', 1);
INSERT INTO p VALUES (2, 'a', 4);
INSERT INTO p VALUES (3, 'c', 4);
UPDATE p SET k = 2 WHERE k = 1;
INSERT INTO p VALUES (1, 'a', 8) ON CONFLICT (k, fold(s)) DO UPDATE SET n = excluded.n;
INSERT INTO p VALUES (1, 'a', 10) ON CONFLICT DO NOTHING;
ALTER TABLE p ADD m int DEFAULT twice(2);
SELECT * FROM p WHERE fold(s) = 'a' ORDER BY k;
DROP TABLE p;

-- New tables and materialized views
CREATE TABLE made AS SELECT n, twice(n), tick(), nextval('numbers') FROM generate_series(1, 3) n;
SELECT twice(4) AS a, tick() AS b INTO made2;
SELECT * FROM made, made2 ORDER BY n;
CREATE MATERIALIZED VIEW m AS SELECT n, twice(n) AS d, fold('X' || n) AS s FROM made;
CREATE UNIQUE INDEX ON m (n);
CREATE INDEX m_twice ON m (twice(d));
INSERT INTO made VALUES (4);
REFRESH MATERIALIZED VIEW m;
INSERT INTO made VALUES (5);
REFRESH MATERIALIZED VIEW CONCURRENTLY m;
SELECT * FROM m WHERE twice(d) > 10 ORDER BY n;
CREATE TABLE own AS SELECT pg_backend_pid() AS pid, random() AS r, clock_timestamp() AS at FROM made;
SELECT bool_and(pid = pg_backend_pid()), count(DISTINCT r) FROM own;

\set VERBOSITY terse
DROP FUNCTION even;
\set VERBOSITY default
DROP FUNCTION fold;
SET client_min_messages = warning;
DROP FUNCTION twice CASCADE;
SELECT * FROM d;
DROP SCHEMA in_definitions CASCADE;
