SET client_min_messages = notice;
CREATE SCHEMA later_queries;
SET search_path = later_queries;
-- Sub-queries without an alias
SELECT * FROM (SELECT 1 AS a), (VALUES (2, 3)), LATERAL (SELECT a + column1 AS b);
SELECT count(*) FROM (SELECT generate_series(1, 3) AS n) JOIN (SELECT 2 AS n) USING (n);
SELECT a FROM (SELECT 1 AS a), (SELECT 2 AS a);
-- Numbers
SELECT 1_000_000, 0x1F, 0o17, 0b1_01, -0x8000_0000, 1_0.2_5e0_1, .0_1, pg_typeof(0xFFFFFFFF), 0x1_0000_0000_0000_0000;
SELECT '1_000'::int2, ' -0x_ff '::int4, '0o777'::int8, '0b11'::numeric, '1_234.5_6'::numeric(6, 1);
SELECT 0x;
SELECT 0b12;
SELECT 1__0;
SELECT 1_;
SELECT '1__0'::int;
SELECT '0x8000'::int2;
-- UUIDs
SELECT uuid_extract_version(uuidv4()), uuid_extract_version(uuidv7()), uuid_extract_version('11111111-1111-5111-1111-111111111111');
SELECT uuid_extract_timestamp('017F22E2-79B0-7CC3-98C4-DC0C0C07398F'), uuid_extract_timestamp('C232AB00-9414-11EC-B3C8-9F6BDECED846'), uuid_extract_timestamp(uuidv4());
SELECT abs(extract(epoch FROM uuid_extract_timestamp(uuidv7('-10 days')) + '10 days' - now())) < 3600;
CREATE TABLE events (id uuid PRIMARY KEY DEFAULT uuidv7(), n int);
INSERT INTO events (n) VALUES (1);
INSERT INTO events (n) VALUES (2), (3), (4);
INSERT INTO events (n) SELECT generate_series(5, 200);
BEGIN;
INSERT INTO events VALUES (uuidv7(), 201);
INSERT INTO events (n) VALUES (202) ON CONFLICT DO NOTHING RETURNING uuid_extract_version(id);
COMMIT;
COPY events (n) FROM stdin;
203
204
\.
UPDATE events SET id = uuidv7(), n = 205 WHERE n = 204;
SELECT count(*), bool_and(n > before) FROM (SELECT n, lag(n, 1, 0) OVER (ORDER BY id) AS before FROM events);
ALTER TABLE events ADD other uuid DEFAULT uuidv7();
SELECT count(DISTINCT other) FROM events;
-- Aggregates
SELECT any_value(n), min(b), max(b), min(ROW(n, b)), max(ROW(n, b)) FROM (VALUES (NULL::int, '\x02'::bytea), (7, '\x0100')) v(n, b);
SELECT json_agg_strict(n), jsonb_agg_strict(n), json_object_agg_strict(k, n), jsonb_object_agg_unique_strict(k, n) FROM (VALUES ('a', 1), ('b', NULL)) v(k, n);
SELECT json_object_agg_unique(k, n) FROM (VALUES ('a', 1), ('a', 2)) v(k, n);
-- Arrays
SELECT array_sort(ARRAY[3, NULL, 1]), array_sort(ARRAY['b', 'c', 'a'], true), array_sort(ARRAY[1.10, NULL, 1.02], false, true), array_sort(ARRAY[[2, 1], [1, 9]]);
SELECT array_reverse('[3:5]={1,2,3}'::int[]), array_reverse(ARRAY[[1, 2], [3, 4]]), array_sort(array_shuffle(ARRAY[1, 2, 3])), cardinality(array_sample(ARRAY[1, 2, 3], 2));
SELECT array_sample(ARRAY[1], 2);
SELECT array_sort(ARRAY['{}'::json, '[]']);
-- Numbers at random
SELECT min(r), max(r) FROM (SELECT random(1, 3) AS r FROM generate_series(1, 500));
SELECT random(5::int8, 5), scale(random(0.00, 9.5)), random_normal(3, 0);
SELECT random(2, 1);
-- Texts and mathematics
SELECT to_bin(10), to_oct(-1), to_bin(-1::int8), crc32('abc'), crc32c('abc'), reverse('\x0102'::bytea), casefold('ABC'), xmltext('a < "b"');
SELECT round(erf(0.5)::numeric, 12), round(erfc(2)::numeric, 12), gamma(5), round(lgamma(10)::numeric, 10);
SELECT gamma(0);
SELECT jsonb_strip_nulls('{"a": [1, null], "b": null}', true), json_strip_nulls('[null, {"a": null}]', strip_in_arrays => false), jsonb_strip_nulls('[null]');
-- Times
SET TimeZone = 'Europe/Berlin';
SELECT date_add('2021-10-31 00:00+02', '1 day'), date_add('2021-10-31 00:00+02', '1 day', 'UTC'), date_subtract('2021-11-01 00:00+01', '1 day', 'Europe/Warsaw');
SELECT timestamptz '2020-06-01 12:00Z' AT LOCAL, timestamp '2020-06-01 12:00' AT LOCAL;
SELECT generate_series('2021-10-30 00:00+02'::timestamptz, '2021-11-01 00:00+01', '1 day', 'UTC');
SET TimeZone = 'UTC';
-- Input and types
CREATE DOMAIN positive AS numeric(3, 1) CHECK (VALUE > 0);
CREATE TYPE mood AS ENUM ('good');
SELECT pg_input_is_valid('12', 'int2'), pg_input_is_valid('99999', 'int2'), pg_input_is_valid('abcd', 'varchar(3)'), pg_input_is_valid('bad', 'mood');
SELECT v, pg_input_is_valid(v, 'positive') FROM (VALUES ('1'), ('-1'), ('x'), ('100'), (NULL)) v(v);
SELECT pg_input_is_valid('x', 'positive');
SELECT * FROM pg_input_error_info('1234.5', 'numeric(3, 1)');
SELECT * FROM pg_input_error_info('1', 'int');
SELECT pg_basetype('positive'), pg_basetype('text'), to_regtypemod('varchar(32)'), to_regtypemod('int'), to_regtypemod('missing');
-- Arrays of copied types
DO $$
DECLARE
  ids events.n%TYPE[] := '{1,2}';
  m mood;
  moods m%TYPE ARRAY := '{good}';
  every events%ROWTYPE[];
BEGIN
  SELECT array_agg(e ORDER BY n) INTO every FROM events e;
  RAISE NOTICE '% % % %', pg_typeof(ids), ids[2], moods, (every[3]).n;
END $$;
SET client_min_messages = warning;
DROP SCHEMA later_queries CASCADE;
