-- XPath, XMLTABLE, and functions that run queries.
CREATE SCHEMA xpath;
SET search_path = xpath;
CREATE TABLE docs (id int, x xml);
INSERT INTO docs VALUES (2, NULL), (1, '<?xml version="1.0"?><!--top--><fleet xmlns:n="urn:n" xml:lang="en-GB" name="Ä &amp; ö">
<ship id="1" n:class="trireme"><name>Olympias</name><oars>170</oars><n:note>a &lt; b<![CDATA[ <c>]]></n:note></ship>
<ship id="2"><name>Argö</name><oars>50</oars><?mark here?><empty/></ship></fleet>');
SELECT path, xpath(path, x, '{{m,urn:n}}') FROM docs, unnest(ARRAY[
  '//name', '//ship[2]/*[last()]', '//m:note', '//m:note/text()', '//@m:*', '/fleet/@name', '//ship[oars > 100]/name/text()', '(//name)[2]/..//processing-instruction("mark")',
  '//empty/preceding::*[2]', '//empty/ancestor::*[1]/@id', '//name[1]/following::oars', '//oars/preceding-sibling::* | //@id', '/comment()', 'count(//ship[1]/namespace::*)',
  'sum(//oars) div 3', '-7 mod 3 * 2', 'string(1 div 3)', 'string(1 div 0)', 'string(12345678901)', 'number("x")', 'round(-2.5) + floor(1.5) + ceiling(1.5)',
  'concat(name(//m:*), local-name(//m:*), namespace-uri(//m:*))', 'substring("12345", 1.5, 2.6)', 'translate(//name, "Oly", "ö")', 'normalize-space(/)',
  'substring-before(//name, "p")', 'string-length(//ship[2]/name)', '//oars = 50 and //oars != 50', '//none = false()', '//name[lang("en")][not(contains(., "y"))]',
  'count(//*[starts-with(name(), "n")])', '/*[ship]/ship[position() = last()]'
]) path WHERE id = 1;
SELECT xpath('/', '<a b="ö"> ä </a>'), xpath('/*', '<a b="ö"> ä </a>');
SELECT xpath_exists('//oars[. = 51]', x), xmlexists('//oars[. = 50]' PASSING x) FROM docs ORDER BY id;
SELECT xpath('//a', '<a/>', '{a,b}');
CREATE VIEW ships AS SELECT d.id AS doc, t.* FROM docs d LEFT JOIN XMLTABLE(XMLNAMESPACES('urn:n' AS m), '//ship' PASSING d.x
  COLUMNS n FOR ORDINALITY, id int PATH '@id' NOT NULL, name varchar(8), class text PATH '@m:class' DEFAULT 'boat ' || d.id, large int PATH 'oars > 100', rest xml PATH '*[position() > 2]') t ON true;
ALTER TABLE docs RENAME x TO body;
SELECT * FROM ships ORDER BY doc, n;
SELECT pg_get_viewdef('ships');
SELECT * FROM XMLTABLE('/a' PASSING '<a><b>long</b></a>' COLUMNS b varchar(2));
SELECT * FROM XMLTABLE('/a' PASSING '<a/>' COLUMNS b int NOT NULL);

CREATE TABLE "t 1" (a int, "b c" text, d date);
INSERT INTO "t 1" VALUES (1, '<', '2020-01-02'), (2, NULL, NULL);
SELECT table_to_xml('"t 1"', true, false, 'urn:t'), query_to_xml('SELECT a, d FROM "t 1"', false, true, '');
SELECT relname, (xpath('//n/text()', query_to_xml(format('SELECT count(*) AS n FROM %I', relname), false, true, '')))[1]::text::int
FROM pg_class WHERE relnamespace = 'xpath'::regnamespace ORDER BY 1;
DROP TABLE docs CASCADE;
SELECT schema_to_xml('xpath', false, false, '');
SELECT ts_rewrite('a & b | c', $$ VALUES ('a'::tsquery, 'x | y'::tsquery), ('c', NULL), ('y', 'z') $$);
SELECT * FROM ts_stat($$ VALUES ('a:1A,2 b'::tsvector), (NULL), ('a:3B') $$) ORDER BY 1;
SELECT * FROM ts_stat($$ VALUES ('a:1A,2 b'::tsvector), ('a:3B') $$, 'ab') ORDER BY 1;
SELECT * FROM ts_stat('SELECT 1');

-- Ranges over types that are no numbers.
CREATE TYPE words AS RANGE (subtype = text, collation = "C");
CREATE TYPE ids AS RANGE (subtype = uuid);
CREATE TYPE spans AS RANGE (subtype = interval);
CREATE TYPE hosts AS RANGE (subtype = inet);
SELECT words('', 'a]'), words('B', 'a') @> 'Z'::text, upper(words('a', 'é "')), '{[a,c), [b,"d,"), (x,)}'::words_multirange - words('b', 'c')::words_multirange;
SELECT s, count(*) FROM (VALUES (spans('1 day', '2 days')), (spans('24 hours', '48 hours')), (spans(NULL, '1 mon'))) v(s) WHERE s @> interval '30 hours' GROUP BY s HAVING lower_inf(s) OR count(*) = 1;
SELECT hosts('10.0.0.9', '10.0.0.100') @> '10.0.0.20'::inet, rngcollation FROM pg_range WHERE rngtypid = 'words'::regtype;
CREATE TABLE shards (keys ids, EXCLUDE USING gist (keys WITH &&));
INSERT INTO shards VALUES ('(,40000000-0000-0000-0000-000000000000)'), ('[40000000-0000-0000-0000-000000000000,40000000-0000-0000-0000-000000000009]');
INSERT INTO shards VALUES ('[40000000-0000-0000-0000-000000000009,)');
SELECT keys FROM shards WHERE keys @> '40000000-0000-0000-0000-000000000005'::uuid;
SET client_min_messages = warning;
DROP SCHEMA xpath CASCADE;
