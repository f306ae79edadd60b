-- XML Schemas of queries. Those of tables have the name of the database in them, and are left to the regression suite.
SELECT query_to_xmlschema('SELECT 1.5::float8 AS "a b", ''x''::xml AS x, now()::date AS d, 1 / (g - 1) AS n FROM generate_series(1, 1) g;', true, false, 'urn:a');
SELECT query_to_xml_and_xmlschema('SELECT 1::int2 AS a, NULL::bool AS b', false, true, '');
SELECT query_to_xmlschema('SELECT true AS a, false AS a', false, true, '');
SELECT xpath('count(//*[local-name() = "complexType"][starts-with(@name, "CatalogType.")])', database_to_xmlschema(false, false, ''));
BEGIN;
DECLARE c NO SCROLL CURSOR FOR SELECT g::int8 FROM generate_series(1, 2) g;
FETCH c;
SELECT cursor_to_xmlschema('c', false, true, '');
FETCH c;
COMMIT;
