-- An operand of a domain is cast to its base type, whether that is written, as in a dump, or not.
CREATE SCHEMA domain_operands;
SET search_path = domain_operands;
CREATE DOMAIN mail AS text;
CREATE DOMAIN small AS int CHECK (VALUE < 1000);
CREATE DOMAIN tags AS text[];
CREATE TABLE people (id int PRIMARY KEY, e mail, f mail);
CREATE UNIQUE INDEX ON people (lower((e)::text)) WHERE (f)::text <> '';
CREATE UNIQUE INDEX ON people (upper(f));
INSERT INTO people VALUES (1, 'a', 'b');
INSERT INTO people VALUES (2, 'A', 'c') ON CONFLICT (lower(e)) WHERE f <> '' DO NOTHING;
INSERT INTO people VALUES (2, 'c', 'B') ON CONFLICT (upper(f::text)) DO NOTHING;
INSERT INTO people VALUES (2, 'c', 'B') ON CONFLICT (upper(f)) DO NOTHING;
SELECT lower(e), count(*) FROM people GROUP BY lower(e::text);
SELECT DISTINCT lower(e::text) FROM people ORDER BY lower(e);
SELECT indexdef FROM pg_indexes WHERE schemaname = current_schema ORDER BY indexname;

CREATE FUNCTION of_small(small) RETURNS bool IMMUTABLE RETURN true;
CREATE FUNCTION of_int(int) RETURNS bool IMMUTABLE RETURN true;
CREATE TABLE t (
	a small, b small, l tags, g int GENERATED ALWAYS AS (-b) STORED,
	CONSTRAINT c1 CHECK (NULL::int IS DISTINCT FROM a AND a > 0 AND nullif(a, 0) < 2::int8),
	CONSTRAINT c2 CHECK (a IN (1, 2) AND a BETWEEN 0 AND 5 AND a = ANY ('{1}') AND abs(a) > 0),
	CONSTRAINT c3 CHECK (coalesce(b, 1) > 0 AND greatest(b, b) > 0 AND b IS NOT NULL),
	CONSTRAINT c4 CHECK (of_small(b) AND of_int(b) AND cardinality(l) > 0 AND l @> '{a}' AND num_nulls(b) = 0)
);
CREATE INDEX ON t ((a + 1)) WHERE a > 0;
CREATE VIEW v AS SELECT b, sum(b) AS s, CASE WHEN b > 0 THEN b ELSE 0 END AS c FROM t GROUP BY b;
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 't'::regclass ORDER BY conname;
SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 't'::regclass;
SELECT pg_get_viewdef('v');
INSERT INTO t VALUES (1, 2, '{a}');
ALTER TABLE t ALTER a TYPE text;
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 't'::regclass AND conname = 'c1';
SELECT indexdef FROM pg_indexes WHERE schemaname = current_schema AND tablename = 't';
TABLE v;
CREATE TABLE lists (a small, n int, CHECK (ARRAY[a, n] <> ARRAY[a]::int[] AND ARRAY[a, a] IS NOT NULL));
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'lists'::regclass;
ALTER TABLE lists ALTER a TYPE bool USING true;
SET client_min_messages = warning;
DROP SCHEMA domain_operands CASCADE;
