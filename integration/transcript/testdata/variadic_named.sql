-- The array of a variadic function can be given by its name.
CREATE SCHEMA variadic_named;
SET search_path = variadic_named;
CREATE FUNCTION f(a int, b int DEFAULT 2, VARIADIC rest text[] DEFAULT '{z}') RETURNS text LANGUAGE sql AS 'SELECT concat(a, b, rest)';
CREATE VIEW v AS SELECT f(b => 1, a => 0, VARIADIC rest => '{x,y}'), jsonb_extract_path('{"a": 1}', VARIADIC path_elems := ARRAY['a']);
TABLE v;
SELECT pg_get_viewdef('v');
SELECT f(a => 1, b => 2, rest => '{x}');
SELECT f(a => 1, VARIADIC rest => '{x}');
SELECT f(rest => '{x}', a => 1, VARIADIC b => 1);
SELECT f(VARIADIC a => 1);
SET client_min_messages = warning;
DROP SCHEMA variadic_named CASCADE;
