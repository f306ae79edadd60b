-- Definitions at the edges: NULL keys, names that are taken, repeated keys, and how expressions are printed.
CREATE SCHEMA tr_corners;
SET search_path = tr_corners;
-- A primary key gets no NULL from a change of its type.
CREATE TABLE t (id int PRIMARY KEY, n int NOT NULL);
INSERT INTO t VALUES (7, 7), (8, 8);
ALTER TABLE t ALTER id TYPE bigint USING nullif(id, 7);
ALTER TABLE t ALTER id TYPE int USING nullif(id, 7);
ALTER TABLE t ALTER n TYPE text USING nullif(n, 7);
ALTER TABLE t ALTER n TYPE int USING nullif(n, 7);
CREATE TABLE u (id text PRIMARY KEY, n int);
INSERT INTO u VALUES ('7', 7);
ALTER TABLE u ALTER id TYPE int USING nullif(id, '7')::int;
ALTER TABLE u DROP CONSTRAINT u_pkey, ALTER n TYPE int USING NULL, ADD PRIMARY KEY (n);
ALTER TABLE u DROP CONSTRAINT u_pkey, ADD k int PRIMARY KEY;
ALTER TABLE u DROP CONSTRAINT u_pkey, ADD k int DEFAULT nullif(1, 1) PRIMARY KEY;
ALTER TABLE u ALTER n TYPE int USING NULL, ALTER n SET NOT NULL;
TABLE t;
TABLE u;
-- Materialized views
CREATE TYPE mood AS ENUM ('sad', 'glad');
CREATE DOMAIN positive AS int CHECK (VALUE > 0);
CREATE FUNCTION twice(int) RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN 2 * $1; END';
CREATE MATERIALIZED VIEW m1 AS SELECT 'glad'::mood AS m, id::positive AS p, twice(id) FROM t;
REFRESH MATERIALIZED VIEW m1;
TABLE m1;
REFRESH MATERIALIZED VIEW m1 WITH NO DATA;
CREATE MATERIALIZED VIEW m2 AS TABLE m1 WITH NO DATA;
CREATE VIEW over_m1 AS TABLE m1;
CREATE TABLE like_m1 AS TABLE m1 WITH NO DATA;
REFRESH MATERIALIZED VIEW m2;
-- Names
CREATE INDEX ON t (n) INCLUDE (n);
CREATE TABLE _foo (a int);
CREATE TABLE foo (a int);
ALTER TABLE foo RENAME a TO ctid;
CREATE TABLE i1 (a int, b int);
CREATE INDEX i1_ab ON i1 (a, b);
ALTER TABLE i1 RENAME a TO c;
ALTER TABLE i1 RENAME b TO a;
SELECT attname FROM pg_attribute WHERE attrelid = 'i1_ab'::regclass ORDER BY attnum;
CREATE INDEX ON i1 (lower(a::text), c);
ALTER TABLE i1 RENAME c TO lower;
CREATE TABLE i2 (id int GENERATED ALWAYS AS IDENTITY (SEQUENCE NAME foo));
CREATE TABLE i3 (a int CONSTRAINT same CHECK (a > 0));
CREATE TABLE i4 (a int CONSTRAINT same CHECK (a > 0), LIKE i1, CONSTRAINT same CHECK (a > 1));
CREATE UNIQUE INDEX i3_a ON i3 (a);
SET client_min_messages = warning;
ALTER TABLE i3 ADD CONSTRAINT foo UNIQUE USING INDEX i3_a;
RESET client_min_messages;
ALTER TABLE i3 ADD CONSTRAINT i3_key UNIQUE USING INDEX i3_a;
ALTER INDEX i3_key RENAME TO same;
CREATE SCHEMA tr_corners2;
CREATE TABLE tr_corners2.i3_key (a int);
ALTER TABLE i3 SET SCHEMA tr_corners2;
DROP SCHEMA tr_corners2 CASCADE;
CREATE TABLE i5 (a int CONSTRAINT i5_a_key CHECK (a > 0) UNIQUE);
SELECT conname FROM pg_constraint WHERE conrelid = 'i5'::regclass ORDER BY 1;
CREATE DOMAIN two AS int CONSTRAINT a CHECK (VALUE > 0) CONSTRAINT b CHECK (VALUE > 1);
ALTER DOMAIN two RENAME CONSTRAINT a TO b;
-- A view over a function that returns the rows of a table
CREATE TABLE r (a int, b int, c int);
CREATE FUNCTION all_r() RETURNS SETOF r LANGUAGE sql AS 'SELECT * FROM r';
CREATE VIEW of_r AS SELECT a, b FROM all_r();
ALTER TABLE r DROP b;
ALTER TABLE r ALTER b TYPE text;
ALTER TABLE r DROP c;
ALTER TABLE r RENAME a TO z;
SELECT * FROM of_r;
ALTER TABLE r DROP b CASCADE;
-- Defaults of NULL
CREATE DOMAIN five AS int DEFAULT 5;
CREATE TABLE d (a int, b five DEFAULT NULL, c int DEFAULT NULL, v varchar(3) DEFAULT NULL, n numeric(5,2) DEFAULT NULL, e text DEFAULT NULL::varchar);
INSERT INTO d (a) VALUES (1);
TABLE d;
SELECT adnum, pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 'd'::regclass ORDER BY 1;
CREATE DOMAIN none_of_five AS five DEFAULT NULL;
ALTER TABLE d ADD f none_of_five, ADD g five DEFAULT NULL;
TABLE d;
-- Keys that are declared twice
CREATE TABLE k (a int UNIQUE PRIMARY KEY, b int, UNIQUE (a, b), CONSTRAINT named UNIQUE (a, b), UNIQUE (b, a), UNIQUE (b, a) DEFERRABLE);
SELECT conname, pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'k'::regclass ORDER BY 1;
-- Blanks, and two names of one column
CREATE TABLE ch (c char(5));
INSERT INTO ch VALUES ('a');
SELECT (SELECT max(c) FROM ch) AS m, (SELECT c FROM ch) AS c, format('%s|', (SELECT min(c) FROM ch));
SELECT id AS a1, id AS a2, count(*) FROM t GROUP BY a1, ROLLUP (a2) ORDER BY 1, 2;
-- Expressions as PostgreSQL prints them
CREATE TABLE e (f float8 CHECK (f <= 1000) CHECK (f > 0.5) CHECK (f <> -1), r real CHECK (r < 10), b bigint CHECK (b < 5) CHECK (b <> 3::bigint),
  a text CHECK (a ~ '\d') CHECK (trim(a) <> '') CHECK (trim(leading 'x' from a) <> trim(trailing from a)) CHECK (btrim(a) <> 'b')
    CHECK (position('x' in a) = 0) CHECK (substring(a from 2 for 3) <> substring(a, 1, 2)) CHECK (overlay(a placing 'x' from 1) <> '')
    CHECK (a NOT LIKE 'x%' ESCAPE '!') CHECK (a SIMILAR TO 'x%') CHECK (substring(a from 'x') <> ''),
  n numeric CHECK (n > 0) CHECK (n IN (1, 2.5)) CHECK (n > -1) CHECK (n < 1e3), s smallint CHECK (s IN (1, 2)) DEFAULT 1,
  d date CHECK (d > '2020-01-01'::timestamp), ts timestamp CHECK ((ts, ts) OVERLAPS (ts, ts)), g float8 DEFAULT 0, h numeric DEFAULT 1, i bigint DEFAULT -1, j real DEFAULT 1.5,
  v varchar(5) CHECK (v IN ('a', 'b')) CHECK (length(v) > 0) DEFAULT 'x', w int CHECK (w BETWEEN 1 AND 2) CHECK ((w + 1)::text <> '') CHECK (w < 1.5) CHECK (f * 2 > w));
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'e'::regclass ORDER BY conname;
SELECT pg_get_constraintdef(oid, true) FROM pg_constraint WHERE conrelid = 'e'::regclass ORDER BY conname;
SELECT adnum, pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 'e'::regclass ORDER BY 1;
CREATE VIEW ev AS SELECT f * 2 AS x, trim(a) AS y, round(f::numeric, 2) AS z, a ~ '\d' AS m, coalesce(b, 0) AS c, coalesce(f, 0) AS d FROM e;
SELECT pg_get_viewdef('ev'), pg_get_viewdef('ev', true);
SET client_min_messages = warning;
DROP SCHEMA tr_corners CASCADE;
