-- Hashes have PostgreSQL's numbers, so that a dump finds its rows in the right partitions.
CREATE SCHEMA hash_types;
SET search_path = hash_types;

SELECT v, hashfloat8(v), hashfloat8extended(v, 7), hashfloat4(v::real), hashfloat4extended(v::real, 7) FROM unnest('{0,1.1,-3e10,NaN,Infinity}'::float8[]) v;
SELECT v, hash_numeric(v), hash_numeric_extended(v, 7)
FROM unnest('{0,0.00,1,1.000,-1,10000,0.00012,123456789.987654321,1e20,NaN,-Infinity}'::numeric[]) v;
SELECT v, interval_hash(v), interval_hash_extended(v, 7) FROM unnest('{0,1 mon,30 days,-1 hour,1000 years 1 us}'::interval[]) v;
SELECT v, timetz_hash(v), timetz_hash_extended(v, 7) FROM unnest('{00:00+00,12:34:56.7-08,01:00+05:30}'::timetz[]) v;
SELECT v, jsonb_hash(v), jsonb_hash_extended(v, 0), jsonb_hash_extended(v, 7)
FROM unnest(ARRAY['{}', '[]', '1.0', '"a\n"', 'null', 'true', '[false, [], {}]', '{"b": [1, null], "aa": {"c": "d"}}']::jsonb[]) v;
SELECT v, hash_array(v), hash_array_extended(v, 7) FROM (VALUES ('{}'::int[]), ('{1,NULL,3}'), ('{{1,2},{3,4}}')) x (v);
SELECT hash_array(ARRAY['a', 'b']), hash_array(ARRAY[1.0]), hash_array(ARRAY[true]), hash_array(ARRAY['2020-01-01'::date]), hash_array(ARRAY['\x01'::bytea]);
SELECT v, hash_range(v), hash_range_extended(v, 7) FROM unnest(ARRAY['empty', '[1,5]', '(,3)', '(1.5,)', '(,)']::numrange[]) v;
SELECT v, hash_multirange(v), hash_multirange_extended(v, 7) FROM unnest(ARRAY['{}', '{[1,5),[7,)}']::int4multirange[]) v;
SELECT hash_range('[2020-01-01,2020-02-01)'::daterange), hash_range('[2020-01-01,)'::tsrange);
SELECT hash_record(ROW(1, 'a'::text, NULL::int, 2.50)), hash_record_extended(ROW(1, 2::int8), 7);
SELECT hashoidvector('1 2 3'), hashoidvectorextended('1 2 3', 7), hash_aclitem('pg_monitor=r*w/pg_monitor'), hash_aclitem_extended('pg_monitor=r/pg_monitor', 7);
SELECT hash_array(ARRAY[1::money]);

CREATE TABLE t (n numeric, f float8, b bytea, j jsonb, a int[], i interval) PARTITION BY HASH (n, f, b, j, a, i);
CREATE TABLE t0 PARTITION OF t FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE t1 PARTITION OF t FOR VALUES WITH (MODULUS 2, REMAINDER 1);
INSERT INTO t SELECT g, g / 2.0, int4send(g), to_jsonb(g), ARRAY[g], g * interval '1 day' FROM generate_series(1, 12) g;
SELECT tableoid::regclass, array_agg(n ORDER BY n) FROM t GROUP BY 1 ORDER BY 1;

-- Equal values are in one partition, however they are written.
CREATE TABLE u (n numeric PRIMARY KEY) PARTITION BY HASH (n);
CREATE TABLE u0 PARTITION OF u FOR VALUES WITH (MODULUS 3, REMAINDER 0);
CREATE TABLE u1 PARTITION OF u FOR VALUES WITH (MODULUS 3, REMAINDER 1);
CREATE TABLE u2 PARTITION OF u FOR VALUES WITH (MODULUS 3, REMAINDER 2);
INSERT INTO u VALUES (1), (2.5), (300);
INSERT INTO u VALUES (2.50);
SELECT tableoid::regclass, n FROM u WHERE n IN (1.00, 300::int) ORDER BY n;
CREATE TABLE f (x real) PARTITION BY HASH (x);
CREATE TABLE f0 PARTITION OF f FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE f1 PARTITION OF f FOR VALUES WITH (MODULUS 2, REMAINDER 1);
INSERT INTO f VALUES (1), (2), (3), (0.5), ('NaN');
SELECT g, (SELECT count(*) FROM f WHERE x = g) FROM generate_series(1, 3) g;
SELECT tableoid::regclass, x FROM f WHERE x = 2 OR x = 0.5::float8 OR x = 'NaN' ORDER BY x;
SELECT count(*) FROM f WHERE x = 3;

SET client_min_messages = warning;
DROP SCHEMA hash_types CASCADE;
