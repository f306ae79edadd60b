SET client_min_messages = notice;
CREATE SCHEMA later_definitions;
SET search_path = later_definitions;
-- The forms of PostgreSQL 16 to 18 in what the catalog keeps
CREATE TYPE mood AS ENUM ('good', 'bad');
CREATE DOMAIN small AS int CHECK (VALUE < 1_0);
CREATE TABLE docs (
  id uuid PRIMARY KEY DEFAULT uuidv7(),
  body text CHECK (body IS JSON OBJECT WITH UNIQUE KEYS AND body IS NOT JSON ARRAY),
  j jsonb DEFAULT JSON_OBJECT('n'::text: 0x10 RETURNING jsonb) CONSTRAINT has_n CHECK (JSON_EXISTS(j, '$.n ? (@ > $least)' PASSING 1 + 1 AS least)),
  n int GENERATED ALWAYS AS (JSON_VALUE(j, '$.n' RETURNING int DEFAULT 0 ON ERROR)) STORED,
  CONSTRAINT moody CHECK (JSON_VALUE(j, '$.mood' RETURNING mood ERROR ON ERROR) <> 'bad')
);
CREATE UNIQUE INDEX by_name ON docs (JSON_VALUE(j, '$.name')) WHERE JSON_EXISTS(j, '$.name');
CREATE INDEX by_list ON docs (JSON_QUERY(j, '$.list[*]' WITH WRAPPER EMPTY ARRAY ON EMPTY));
CREATE INDEX ON docs (JSON_VALUE(j, '$.at.timestamp_tz()'));
INSERT INTO docs (body) VALUES ('{}');
INSERT INTO docs (j) VALUES ('{"n": 3, "name": "a", "mood": "good", "list": [1, 2]}');
UPDATE docs SET j = '{"n": 4, "name": "a"}' WHERE n = 16;
INSERT INTO docs (id, body) VALUES ('00000000-0000-0000-0000-000000000000', '[]');
INSERT INTO docs (id, j) VALUES ('00000000-0000-0000-0000-000000000000', '{"n": 3, "mood": "bad"}');
SELECT n FROM docs WHERE JSON_VALUE(j, '$.name') = 'a' AND JSON_EXISTS(j, '$.name');
SELECT conname, pg_get_constraintdef(oid), pg_get_constraintdef(oid, true) FROM pg_constraint WHERE conrelid = 'docs'::regclass AND contype = 'c' ORDER BY 1;
SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 'docs'::regclass ORDER BY adnum;
SELECT pg_get_indexdef('by_name'::regclass), pg_get_indexdef('by_list'::regclass);
CREATE VIEW unnamed AS SELECT * FROM (SELECT 1_000 AS a), (SELECT 2 AS b), LATERAL (VALUES (a + b));
CREATE VIEW built AS
SELECT JSON_ARRAYAGG(n ORDER BY n NULL ON NULL) AS list, JSON_OBJECTAGG(n: body FORMAT JSON ABSENT ON NULL WITH UNIQUE KEYS RETURNING jsonb) AS object,
  JSON_SERIALIZE(JSON_SCALAR(any_value(one))) AS one, timestamptz '2020-01-01' AT LOCAL AS local
FROM docs, (SELECT 1 AS one) x;
CREATE VIEW collected AS SELECT JSON_ARRAY(SELECT a FROM unnamed);
CREATE VIEW listed AS
SELECT docs.n, t.* FROM docs, JSON_TABLE(j, '$' PASSING n AS n COLUMNS (
  place FOR ORDINALITY, mood mood, name varchar(3) DEFAULT '?' ON EMPTY, named bool EXISTS PATH '$.name',
  NESTED '$.list[*] ? (@ < $n)' COLUMNS (item small PATH '$', raw text FORMAT JSON PATH '$' WITH WRAPPER)) ERROR ON ERROR) t;
CREATE FUNCTION bump() RETURNS int BEGIN ATOMIC UPDATE docs SET body = '{}' WHERE n = 3 RETURNING WITH (OLD AS o) o.n + new.n; END;
SELECT bump();
TABLE unnamed;
TABLE built;
TABLE collected;
SELECT * FROM listed ORDER BY n, item;
SELECT pg_get_viewdef('unnamed');
SELECT pg_get_viewdef('built', true);
SELECT pg_get_viewdef('listed');
SET client_min_messages = warning;
DROP SCHEMA later_definitions CASCADE;
