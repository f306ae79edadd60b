CREATE TABLE page (n int, x xml);
INSERT INTO page VALUES (1, '<?xml version="1.0" encoding="UTF-8"?><a b="c">d &amp; e</a>'), (2, 'text<b/>'), (3, NULL);
SELECT x, x::text, x IS DOCUMENT, xmlelement(NAME "a b", xmlattributes(n, '"<' AS q, NULL AS none), x), xmlforest(n, x AS y) FROM page ORDER BY n;
SELECT xmlagg(x ORDER BY n DESC), xmlcomment('c'), xmlpi(NAME php, ' echo'), xmlroot('<a/>', VERSION '1.1', STANDALONE YES) FROM page;
SELECT xmlelement(NAME v, true, '<', ARRAY[1, NULL], '\xff'::bytea, timestamptz '2020-01-02 03:04+0');
SELECT xmlserialize(CONTENT xmlconcat(xmlparse(DOCUMENT '<a/>'), NULL, 'b') AS varchar(9));
SELECT t, xml_is_well_formed(t), xml_is_well_formed_document(t)
  FROM unnest('{"",<a>,<a/><b/>,<a></b>,&x;,<a b=''1'' b=''2''/>,<!DOCTYPE a><a/>,a<!DOCTYPE a><a/>,<n:a/>}'::text[]) t;
SELECT xmlserialize(DOCUMENT x AS text) FROM page;
SELECT xmlconcat(1);
SELECT DISTINCT x FROM page;
CREATE VIEW pages AS SELECT xmlforest(n) FROM page;
SELECT *, pg_get_viewdef('pages') ILIKE '%xmlforest%' FROM pages;
\set VERBOSITY sqlstate
SELECT ('<' || n)::xml FROM page;
\set VERBOSITY default
DROP TABLE page CASCADE;
SELECT s, pg_snapshot_xmin(s), pg_snapshot_xmax(s), pg_snapshot_xip(s), pg_visible_in_snapshot('14', s), pg_visible_in_snapshot('15', s) FROM CAST('12:18:14,14,16' AS pg_snapshot) s;
SELECT '12:13:13'::txid_snapshot;
