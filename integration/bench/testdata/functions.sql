-- A table with a column for each type, and a view with a call over it for each function that takes only such.
CREATE TABLE sample AS SELECT
  true bool, 3::int2 int2, 3 int4, 12::int8 int8, 0.7::float4 float4, 0.7::float8 float8, 12.34 "numeric", 12.34::money money,
  'The quick brown fox'::text "text", 'quick'::text word, 'quick'::bpchar bpchar, 'quick'::name "name", 'quick brown'::bytea bytea,
  date '2025-03-04' "date", time '12:34:56' "time", timetz '12:34:56+02' timetz, timestamp '2025-03-04 12:34:56' "timestamp",
  timestamptz '2025-03-04 12:34:56+00' timestamptz, interval '3 days 4 hours' "interval", md5('')::uuid uuid,
  '{"quick": [1, 2], "b": {"c": "d"}}'::json json, '{"quick": [1, 2], "b": {"c": "d"}}'::jsonb jsonb, '$.b.c'::jsonpath jsonpath,
  '{b,c}'::text[] _text, '{1,2,3,4}'::int[] anyarray, '{1,2,3,4}'::int[] anycompatiblearray, 3 anyelement, 3 anycompatible, 3 anynonarray, 3 "any",
  int4range(1, 9) anyrange, '{[1,3),[5,9)}'::int4multirange anymultirange, B'10110'::bit(5) "bit", B'10110'::varbit varbit,
  '10.1.2.3/16'::inet inet, '10.1.0.0/16'::cidr cidr, '08:00:2b:01:02:03'::macaddr macaddr, 'english'::regconfig regconfig,
  'quick:2 brown:3 fox:4'::tsvector tsvector, 'quick & fox'::tsquery tsquery, point(1, 2) point, box '(0,0),(3,3)' box,
  circle '<(0,0),3>' circle, lseg '(0,0),(3,3)' lseg, line '{1,2,3}' "line", path '(0,0),(3,3),(4,0)' "path", polygon '(0,0),(3,3),(4,0)' polygon,
  '2025-03-04'::text "day", '1234.5'::text digits
FROM generate_series(1, 4000);

CREATE VIEW calls AS
WITH texts (function, place, argument) AS (VALUES
  ('^to_char\((time|interval)', 2, '''YYYY-MM-DD HH24:MI'''), ('^to_(char|number)', 2, '''9999D99'''), ('^to_number', 1, 'digits'),
  ('^to_(date|timestamp)', 1, '"day"'), ('^to_(date|timestamp)', 2, '''YYYY-MM-DD'''), ('^"extract"\(text,date', 1, '''year'''),
  ('^(date_|"extract")', 1, '''hour'''), ('^timezone', 1, '''Europe/Rome'''), ('^date_trunc', 3, '''Europe/Rome'''),
  ('^(en|de)code', 2, '''escape'''), ('normalize', 2, '''NFC'''), ('^format\(', 1, '''a %s'''), ('', 2, 'word'), ('', 3, '''i'''))
SELECT format('pg_catalog.%I(%s)', proname, string_agg(coalesce(
    (SELECT argument FROM texts WHERE typname = 'text' AND place = n AND p.oid::regprocedure::text ~ function ORDER BY length(function) DESC LIMIT 1),
    CASE WHEN n = pronargs AND provariadic = 'text'::regtype THEN 'word' ELSE quote_ident(typname) END), ',' ORDER BY n)) AS call
FROM pg_proc p, unnest(proargtypes::oid[]) WITH ORDINALITY a (type, n), pg_type t
WHERE t.oid = type AND prokind = 'f' AND NOT proretset AND provolatile <> 'v' AND pronamespace = 'pg_catalog'::regnamespace
GROUP BY p.oid, proname
HAVING every(typname IN (SELECT attname FROM pg_attribute WHERE attrelid = 'sample'::regclass AND attnum > 0));
