SET client_min_messages = notice;
CREATE SCHEMA later_json;
SET search_path = later_json;
-- Constructors
SELECT JSON_OBJECT(), JSON_OBJECT('a': 1, 'b' VALUE NULL, 'c': '[1]' FORMAT JSON), JSON_OBJECT('b': NULL, 'a': ARRAY[1] ABSENT ON NULL RETURNING jsonb);
SELECT JSON_OBJECT('a': '{}'::jsonb), JSON_OBJECT(1: 'x'::char(3) RETURNING text), JSON_OBJECT(RETURNING bytea);
SELECT JSON_OBJECT('a': 1, 'a': 2 WITH UNIQUE KEYS);
SELECT JSON_OBJECT(NULL::text: 1);
SELECT JSON_OBJECT('a': 1 FORMAT JSON);
SELECT JSON_OBJECT('a': 1 RETURNING varchar(2));
SELECT JSON_ARRAY(), JSON_ARRAY(1, NULL, 'a', date '2020-01-02'), JSON_ARRAY(1, NULL NULL ON NULL RETURNING jsonb), JSON_ARRAY(JSON_ARRAY(1), JSON_OBJECT('a': true));
SELECT JSON_ARRAY(SELECT n FROM generate_series(1, 3) n ORDER BY n DESC), JSON_ARRAY(VALUES (1), (NULL) RETURNING text);
SELECT JSON_ARRAY(SELECT 1, 2);
SELECT JSON(' {"a" : 1} '), JSON('\x5b5d'::bytea), JSON('1' FORMAT JSON), JSON_SCALAR(1.50), JSON_SCALAR('a'), JSON_SCALAR(NULL::int), JSON_SERIALIZE('{"a":  1}' RETURNING bytea);
SELECT JSON('{"a": {"b": 1, "b": 2}}' WITH UNIQUE KEYS);
SELECT JSON_SERIALIZE('1' RETURNING jsonb);
CREATE TABLE pairs (k text, v int);
INSERT INTO pairs VALUES ('a', 1), ('b', NULL), ('c', 3);
SELECT JSON_ARRAYAGG(v ORDER BY k DESC) FROM pairs;
SELECT JSON_ARRAYAGG(v NULL ON NULL RETURNING jsonb), JSON_OBJECTAGG(k: v), JSON_OBJECTAGG(k VALUE v ABSENT ON NULL RETURNING text) FILTER (WHERE k > 'a') FROM pairs;
SELECT k, JSON_ARRAYAGG(v) OVER (ORDER BY k) FROM pairs;
SELECT JSON_OBJECTAGG('same': v WITH UNIQUE KEYS) FROM pairs;
-- A constructor has a value for the rows that an outer join adds.
SELECT n FROM generate_series(1, 2) n LEFT JOIN pairs ON v = n WHERE JSON_ARRAY(v RETURNING text) = '[]';
-- IS JSON
SELECT t, t IS JSON AS any, t IS JSON OBJECT AS object, t IS NOT JSON ARRAY AS no_array, t IS JSON SCALAR AS scalar, t IS JSON WITH UNIQUE KEYS AS once
FROM (VALUES ('1'), ('[]'), ('{"a": 1, "a": 2}'), ('{'), (NULL)) v(t);
SELECT 1 IS JSON;
-- Queries
CREATE TABLE docs (id int, j jsonb);
INSERT INTO docs VALUES (3, NULL), (1, '{"a": 12, "tags": ["x", "y"], "at": "2020-01-02", "items": [{"n": 1, "sizes": [1, 2]}, {"n": "two"}]}'), (2, '{"a": "text"}');
SELECT id, JSON_EXISTS(j, '$.tags[*] ? (@ == $t)' PASSING 'y' AS t), JSON_EXISTS(j, 'strict $.tags' UNKNOWN ON ERROR), JSON_VALUE(j, '$.a'), JSON_VALUE(j, '$.a' RETURNING int),
  JSON_VALUE(j, '$.a' RETURNING int DEFAULT -1 ON ERROR), JSON_VALUE(j, '$.at' RETURNING date DEFAULT '2000-01-01' ON EMPTY) FROM docs ORDER BY id;
SELECT id, JSON_QUERY(j, '$.tags'), JSON_QUERY(j, '$.tags[*]' WITH WRAPPER), JSON_QUERY(j, '$.a' WITH CONDITIONAL WRAPPER), JSON_QUERY(j, '$.a' RETURNING text OMIT QUOTES),
  JSON_QUERY(j, '$.tags' RETURNING text[]), JSON_QUERY(j, '$.tags[*]' EMPTY ARRAY ON EMPTY EMPTY OBJECT ON ERROR) FROM docs ORDER BY id;
SELECT JSON_VALUE('[1, 2]', '$[' || 1 || ']'), JSON_QUERY('{"k": "z", "v": 9}', '$' RETURNING pairs);
SELECT JSON_VALUE(j, '$.a' RETURNING int ERROR ON ERROR) FROM docs;
SELECT JSON_VALUE(j, '$.tags' ERROR ON ERROR) FROM docs;
SELECT JSON_VALUE(j, '$.none' ERROR ON EMPTY) FROM docs;
SELECT JSON_QUERY(j, '$.tags[*]' ERROR ON ERROR) FROM docs;
SELECT JSON_VALUE(j, '$' TRUE ON ERROR) FROM docs;
SELECT JSON_VALUE(j, '$' DEFAULT abs(id) ON ERROR) FROM docs;
SELECT JSON_QUERY(j, '$' WITH WRAPPER OMIT QUOTES) FROM docs;
SELECT JSON_VALUE(j, '$x') FROM docs;
CREATE DOMAIN small AS int CHECK (VALUE < 10);
SELECT JSON_VALUE('5', '$' RETURNING small), JSON_VALUE('50', '$' RETURNING small), JSON_VALUE('50', '$' RETURNING small DEFAULT 0 ON ERROR);
SELECT JSON_VALUE('50', '$' RETURNING small ERROR ON ERROR);
EXPLAIN (COSTS off) SELECT FROM docs WHERE JSON_VALUE(j, '$.a') = 'x';
-- JSON_TABLE
SELECT id, t.* FROM docs, JSON_TABLE(j, '$.items[*]' PASSING 1 AS least COLUMNS (
  place FOR ORDINALITY, n int DEFAULT 0 ON ERROR, whole jsonb PATH '$', sized bool EXISTS PATH '$.sizes',
  NESTED PATH '$.sizes[*] ? (@ >= $least)' COLUMNS (size int PATH '$'), NESTED '$.n' AS again COLUMNS (raw text FORMAT JSON PATH '$'))) t;
SELECT id, tag FROM docs LEFT JOIN JSON_TABLE(j, '$.tags[*]' COLUMNS (t text PATH '$')) AS t(tag) ON true ORDER BY 1, 2;
SELECT * FROM JSON_TABLE('{}', 'strict $.a' COLUMNS (a int));
SELECT * FROM JSON_TABLE('{}', 'strict $.a' COLUMNS (a int) ERROR ON ERROR);
SELECT * FROM JSON_TABLE('{}', '$' COLUMNS (a int ERROR ON EMPTY));
SELECT * FROM JSON_TABLE('{}', '$' AS a COLUMNS (a int));
SELECT * FROM JSON_TABLE('{}', concat('$', '.a') COLUMNS (a int));
-- Methods of paths
SELECT jsonb_path_query_array('["12", 1.6]', '$[*].integer()'), jsonb_path_query_array('["1.25", 3]', '$[*].decimal(4, 1)'), jsonb_path_query_array('["yes", 0]', '$[*].boolean()'),
  jsonb_path_query_array('[1, true]', '$[*].string()'), jsonb_path_query('"1e2"', '$.number()'), jsonb_path_query('"9000000000"', '$.bigint()');
SELECT jsonb_path_query('"2023-08-15 12:34:56.789"', '$.date()'), jsonb_path_query('"2023-08-15 12:34:56.789"', '$.time(1)'), jsonb_path_query_tz('"2023-08-15 12:34:56+05:30"', '$.timestamp()'),
  jsonb_path_query('"2023-08-15 12:34:56+05:30"', '$.timestamp_tz()'), '$.a.decimal(4,2).time_tz(3).string'::jsonpath;
SELECT jsonb_path_query('"x"', '$.integer()');
SELECT jsonb_path_query('"2023-08-15 12:34:56+05:30"', '$.date()');
SET client_min_messages = warning;
DROP SCHEMA later_json CASCADE;
