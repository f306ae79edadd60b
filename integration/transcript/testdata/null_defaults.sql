-- Which defaults of NULL are kept, and which default a column gets.
CREATE SCHEMA tr_null_defaults;
SET search_path TO tr_null_defaults;
CREATE DOMAIN plain AS text;
CREATE DOMAIN filled AS text DEFAULT 'x';
-- Only a NULL that needs no cast is the same as no default.
CREATE TABLE t (a text DEFAULT NULL, b text DEFAULT NULL::text::text, c text DEFAULT NULL::char(4)::text, d text DEFAULT NULL::varchar,
  e int DEFAULT NULL::bigint::int, f varchar(4) DEFAULT NULL, g varchar DEFAULT NULL::varchar(4), h filled DEFAULT NULL, i text DEFAULT NULL::plain::text,
  j interval(2) DEFAULT NULL, k interval DEFAULT NULL::interval(2), l timestamp(2) DEFAULT NULL, m plain[] DEFAULT NULL, n int[] DEFAULT NULL::bigint[]::int[],
  o regclass DEFAULT NULL::oid::regclass, p numeric(4, 2) DEFAULT NULL::int::numeric(4, 2), q text GENERATED ALWAYS AS (NULL::char(4)::text) STORED);
ALTER TABLE t ADD r bool DEFAULT NULL::int::bool, ALTER a SET DEFAULT NULL::varchar::text;
SELECT attname, atthasdef, pg_get_expr(adbin, adrelid) FROM pg_attribute LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum)
WHERE attrelid = 't'::regclass AND attnum > 0 ORDER BY attnum;
INSERT INTO t DEFAULT VALUES RETURNING t::text;
CREATE FUNCTION f(a text DEFAULT NULL::char(4)::text, b varchar DEFAULT NULL::text) RETURNS int RETURN 1;
SELECT pg_get_function_arguments('f'::regproc);
CREATE VIEW nulls AS SELECT NULL::char(4)::text AS a, coalesce(NULL::int, 1::bigint) AS b, NULL::int AS c UNION SELECT NULL, NULL, 1.5;
SELECT pg_get_viewdef('nulls');
-- That of a domain hides the default of the domain that it is over, and so a dump must have it.
CREATE DOMAIN d1 AS text DEFAULT NULL;
CREATE DOMAIN d2 AS filled DEFAULT NULL;
CREATE DOMAIN d3 AS text DEFAULT NULL::char(4)::text;
CREATE DOMAIN d4 AS filled;
ALTER DOMAIN d4 SET DEFAULT NULL;
SELECT typname, typdefault FROM pg_type WHERE typnamespace = 'tr_null_defaults'::regnamespace AND typtype = 'd' ORDER BY 1;
-- A column of a view has the default of its domain, which comes before that of the table.
CREATE TABLE u (id int, a filled DEFAULT NULL, b filled DEFAULT 'table', c plain DEFAULT 'table', d d2 DEFAULT 'table', e filled DEFAULT 'table');
CREATE VIEW v AS SELECT id, a, b, c, d FROM u;
INSERT INTO v (id) VALUES (1);
INSERT INTO v VALUES (2, DEFAULT, DEFAULT, DEFAULT, DEFAULT), (3, 'a', 'b', 'c', 'd');
UPDATE v SET b = DEFAULT WHERE id = 3;
ALTER DOMAIN plain SET DEFAULT 'later';
ALTER VIEW v ALTER b SET DEFAULT 'view';
INSERT INTO v (id) VALUES (1);
SELECT * FROM u ORDER BY id, c;
SET client_min_messages TO warning;
DROP SCHEMA tr_null_defaults CASCADE;
