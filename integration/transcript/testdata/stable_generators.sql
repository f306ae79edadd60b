-- A generator of ids that is wrongly declared STABLE is called for each row that is shown or stored.
CREATE SCHEMA tr_stable_generators;
SET search_path TO tr_stable_generators;
CREATE FUNCTION nanoid(size int DEFAULT 21) RETURNS text LANGUAGE plpgsql STABLE AS $$ BEGIN RETURN left(md5(random()::text), size); END $$;
CREATE FUNCTION prefixed(prefix text) RETURNS text LANGUAGE sql STABLE AS $$ SELECT prefix || nanoid() $$;
CREATE FUNCTION letters() RETURNS text LANGUAGE sql STABLE AS $$ SELECT string_agg(chr(97 + (random() * 25)::int), '') FROM generate_series(1, 20) $$;
CREATE FUNCTION two_steps() RETURNS text LANGUAGE sql STABLE AS $$ SELECT 1; SELECT md5(random()::text) $$;
CREATE TABLE t (n int, id text DEFAULT nanoid() UNIQUE, other text DEFAULT letters() UNIQUE);
CREATE VIEW counts AS SELECT count(*) AS rows, count(DISTINCT id) AS ids, count(DISTINCT other) AS others FROM t;
INSERT INTO t (n) SELECT generate_series(1, 3);
INSERT INTO t (n) VALUES (4), (5);
INSERT INTO t SELECT g, prefixed('a'), two_steps() FROM generate_series(6, 8) g;
COPY t (n) FROM STDIN;
9
10
\.
MERGE INTO t USING generate_series(9, 12) g ON n = g WHEN MATCHED THEN UPDATE SET id = nanoid() WHEN NOT MATCHED THEN INSERT (n) VALUES (g);
TABLE counts;
UPDATE t SET id = 'x' || nanoid(10), other = letters();
UPDATE t SET id = DEFAULT, other = CASE WHEN nanoid() <> '' THEN two_steps() END;
INSERT INTO t SELECT * FROM t ON CONFLICT (id) DO UPDATE SET other = nanoid();
TABLE counts;
SELECT count(DISTINCT a), count(DISTINCT b), count(DISTINCT c) FROM (SELECT nanoid() a, prefixed('p') b, letters() c FROM t) s;
SELECT count(DISTINCT nanoid()), count(DISTINCT letters()) FROM generate_series(1, 4);
WITH w AS (UPDATE t SET n = n RETURNING nanoid() id) SELECT count(DISTINCT id) FROM w;
SELECT count(DISTINCT id) FROM (SELECT unnest(ARRAY[nanoid(), nanoid()]) id FROM t) s;
SELECT count(DISTINCT id) FROM (SELECT first_value(nanoid()) OVER (PARTITION BY n) id FROM t) s;
SELECT count(DISTINCT (SELECT nanoid() FROM t u WHERE u.n = t.n)) FROM t;
CREATE TABLE copied AS SELECT nanoid() id FROM t ORDER BY n;
DROP VIEW counts;
ALTER TABLE t ALTER other TYPE varchar(30) USING nanoid();
SELECT (SELECT count(DISTINCT id) FROM copied), count(DISTINCT other) FROM t;
-- A sub-query that reads no row runs once, and so does the default of a new column.
SELECT count(DISTINCT (SELECT nanoid())) FROM t;
ALTER TABLE t ADD COLUMN added text DEFAULT nanoid();
SELECT count(DISTINCT added) FROM t;
SET client_min_messages TO warning;
DROP SCHEMA tr_stable_generators CASCADE;
