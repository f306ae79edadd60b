SET client_min_messages = notice;
CREATE SCHEMA level_collations;
SET search_path = level_collations;
CREATE COLLATION plain (provider = icu, locale = 'en_US@colStrength=primary', deterministic = false);
CREATE TABLE names (
  n int PRIMARY KEY, name text COLLATE plain CHECK (name NOT LIKE '%admin%'), padded char(12) COLLATE plain,
  loud text GENERATED ALWAYS AS (upper(name COLLATE pg_unicode_fast)) STORED
);
CREATE INDEX ON names (strpos(name, 'SS')) WHERE name LIKE 'ST%';
INSERT INTO names VALUES (1, 'Straße, Süd', 'Été'), (2, 'strasse', 'ete'), (3, '', NULL), (4, NULL, '');
INSERT INTO names VALUES (5, 'the Ädmin');
SELECT n, loud, name LIKE '%SS_', name LIKE '_TRA%sud', padded LIKE 'ETE%', strpos(name, 'SS'), replace(name, 'ss', '*') FROM names ORDER BY n;
SELECT split_part(name, 'S', -1), string_to_array(name, ', ', 'SUD') FROM names ORDER BY n;
SELECT * FROM string_to_table('aXbxc' COLLATE plain, 'x', 'B');
UPDATE names SET name = replace(name, 'STR', 'G') WHERE name LIKE 'st%' RETURNING n, loud;
SELECT name FROM names WHERE name ILIKE 'g%';
SELECT initcap('ǆa ßb 1x' COLLATE pg_c_utf8), initcap('ǆa ßb 1x' COLLATE pg_unicode_fast), 'É' ~ '^\w$' COLLATE pg_c_utf8;
SELECT collname, collprovider, colllocale FROM pg_collation WHERE collname IN ('plain', 'unicode', 'pg_c_utf8') ORDER BY 1;
SET client_min_messages = warning;
DROP SCHEMA level_collations CASCADE;
