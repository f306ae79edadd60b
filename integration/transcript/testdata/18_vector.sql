-- The types, functions and operators of the extension vector.
CREATE SCHEMA ext_vector;
SET search_path = ext_vector;
CREATE EXTENSION vector;
SELECT extversion, extrelocatable, obj_description(oid) FROM pg_extension WHERE extname = 'vector';
SELECT default_version, installed_version FROM pg_available_extensions WHERE name = 'vector';

-- Text.
SELECT '[1,2,3]'::vector, ' [ -1.5 , +2. ,.3e1 ] '::vector, '[1.23456789,1e-5,1e6,123456.7,1.5e38,1e-45,1e-46,0x10]'::vector;
SELECT '[1,2,3]'::halfvec, '[1.23456,65519,1e-7,1e-8,0.1,2049,2051]'::halfvec;
SELECT '{1:1.5,3:-2}/5'::sparsevec, ' { 3 : 2 , 1 : 1, 2:0 } / 3 '::sparsevec, '{}/1000000000'::sparsevec, '{1000000000:-1}/1000000000'::sparsevec;
CREATE FUNCTION tried(query text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
  answer text;
  detail text;
BEGIN
  EXECUTE 'SELECT (' || query || ')::text' INTO answer;
  RETURN answer;
EXCEPTION WHEN OTHERS THEN
  GET STACKED DIAGNOSTICS detail = PG_EXCEPTION_DETAIL;
  RETURN SQLSTATE || ' ' || SQLERRM || rtrim(' ' || detail);
END $$;
SELECT t, tried(format('%L::%s', t, type)) FROM unnest('{vector,halfvec}'::text[]) type, unnest(ARRAY[
  '', '1,2', '[', '[]', '[ ]', '[,', '[1', '[1,', '[1,]', '[1,,3]', '[1 2]', '[1a]', '[1_0]', '[1]9', '[hello]', '[NaN]', '[Infinity]', '[-inf]', '[4e38]', '[-65520]'
]) t ORDER BY type DESC, t COLLATE "C";
SELECT t, tried(format('%L::sparsevec', t)) FROM unnest(ARRAY[
  '', '1:1', '{', '{}', '{}/', '{}/0', '{}/-1', '{}/1 1', '{}/1000000001', '{}/99999999999', '{,', '{:}/1', '{1}/1', '{1:}/1', '{1a:1}/1', '{1:1a}/1', '{1:1,}/1',
  '{0:1}/1', '{2:1}/1', '{-1:1}/1', '{1:1,1:2}/2', '{1:NaN}/1', '{1:inf}/1', '{1:4e38}/1', '{1:1e-46}/1', '{1:0e5}/1', '{2147483648:1}/1'
]) t;
SELECT '[1,2'::vector;

-- Dimensions.
SELECT q, tried(q) FROM unnest(ARRAY[
  $$'[1,2,3]'::vector(3)$$, $$'[1,2,3]'::vector(2)$$, $$'[1]'::vector(0)$$, $$'[1]'::vector(16001)$$, $$'[1]'::vector(1,2)$$, $$'[1,2]'::halfvec(3)$$,
  $$'{}/2'::sparsevec(3)$$, $$'{}/2'::sparsevec(1000000001)$$, $$'{"[1,2]","[3,4]"}'::vector(2)[]$$, $$'{"[1,2]","[3]"}'::vector(2)[]$$,
  $$vector_dims(array_fill(1, '{16000}')::vector)$$, $$array_fill(1, '{16001}')::vector$$, $$array_fill(1, '{16001}')::halfvec$$,
  $$array_fill(0, '{16001}')::sparsevec$$, $$'{}/16001'::sparsevec::vector$$,
  $$('[' || repeat('1,', 16000) || '1]')::vector$$, $$array_fill(1, '{16000}')::vector || '[1]'$$
]) q;

-- Casts.
SELECT ARRAY[1,2,3]::vector, ARRAY[1.5,2.25]::vector, '{1,0.1}'::real[]::vector, '{1,0.1}'::float8[]::halfvec, '{0,2,0}'::int[]::sparsevec;
SELECT '[1,0.1]'::vector::real[], '[1,0.1]'::halfvec::real[], '[1,0.1]'::vector::halfvec, '[1,0.1]'::halfvec::vector, '[0,-1,0]'::vector::sparsevec,
  '[0,2]'::halfvec::sparsevec, '{2:0.1}/3'::sparsevec::vector, '{2:0.1}/3'::sparsevec::halfvec, '[1]'::text::vector::text, to_json('[1,2]'::vector);
SELECT q, tried(q) FROM unnest(ARRAY[
  $$'{}'::real[]::vector$$, $$'{{1}}'::real[]::vector$$, $$'{NULL}'::real[]::vector$$, $$'{NaN}'::real[]::vector$$, $$'{Infinity}'::real[]::halfvec$$,
  $$'{4e38}'::float8[]::vector$$, $$'{1,2}'::int[]::vector(3)$$, $$'{65520}'::real[]::halfvec$$, $$'[65520]'::vector::halfvec$$, $$'[1,2]'::vector::halfvec(3)$$,
  $$'{NaN}'::real[]::sparsevec$$, $$'{1}'::int8[]::vector$$, $$'[1]'::vector::int[]$$
]) q;

-- The binary format.
SELECT vector_send('[1,-2.5]'), halfvec_send('[1,-2.5]'), sparsevec_send('{1:1,3:-2.5}/4');

-- Distances.
CREATE TABLE pairs (a vector, b vector);
INSERT INTO pairs VALUES ('[0,0]', '[3,4]'), ('[1,2]', '[2,4]'), ('[1,0]', '[0,2]'), ('[1,1]', '[-1,-1]'), ('[1,2,3]', '[3,-2,0.5]'), ('[1]', NULL);
INSERT INTO pairs SELECT array_agg(i % 7 - 3), array_agg(i % 5 * 0.5) FROM generate_series(1, 1003) i;
SELECT a <-> b, a <#> b, a <=> b, a <+> b, inner_product(a, b), l2_distance(a, b), cosine_distance(a, b), l1_distance(a, b), vector_dims(a), vector_norm(a) FROM pairs;
SELECT a <-> b, a <#> b, a <=> b, a <+> b, inner_product(a, b), vector_dims(a), l2_norm(a) FROM (SELECT a::halfvec, b::halfvec FROM pairs) h;
SELECT a <-> b, a <#> b, a <=> b, a <+> b, inner_product(a, b), l2_norm(a) FROM (SELECT a::sparsevec, b::sparsevec FROM pairs) s;
SELECT '[3e38]'::vector <-> '[-3e38]', '[3e38]'::vector <#> '[3e38]', '[3e38]'::vector <=> '[3e38]', vector_norm('[3e37,4e37]')::real;
SELECT a <~> b, a <%> b, hamming_distance(a, b), jaccard_distance(a, b)
FROM (VALUES (B'111', B'111'), (B'110', B'011'), (B'000', B'000'), (B'', B''), (B'10101010101010101', B'11110000111100001')) v(a, b);
SELECT q, tried(q) FROM unnest(ARRAY[
  $$'[1,2]'::vector <-> '[3]'$$, $$'[1,2]'::halfvec <=> '[3]'$$, $$'{}/2'::sparsevec <#> '{}/3'$$, $$B'11' <~> B'1'$$, $$'[1,2]'::vector + '[3]'$$
]) q;

-- Arithmetic and parts.
SELECT a + b, a - b, a * b, a || b, l2_normalize(a), binary_quantize(a - b), subvector(a, 2, 5), subvector(a, -1, 3) FROM (VALUES ('[3,4,1]'::vector, '[4,0.1,2]'::vector)) v(a, b);
SELECT a + b, a - b, a * b, a || b, l2_normalize(a), binary_quantize(a - b), subvector(a, 2, 2147483647) FROM (VALUES ('[3,4,1]'::halfvec, '[4,0.1,2]'::halfvec)) v(a, b);
SELECT l2_normalize('[0,0]'::vector), l2_normalize('{1:3,3:4}/3'::sparsevec), l2_normalize('{}/2'::sparsevec), l2_normalize('{1:3e38,2:1e-37}/2'::sparsevec);
SELECT q, tried(q) FROM unnest(ARRAY[
  $$'[3e38]'::vector + '[3e38]'$$, $$'[-3e38]'::vector - '[3e38]'$$, $$'[1e-37]'::vector * '[1e-37]'$$, $$'[65504]'::halfvec + '[65504]'$$, $$'[1e-7]'::halfvec * '[1e-7]'$$,
  $$subvector('[1,2]'::vector, 1, 0)$$, $$subvector('[1,2]'::vector, 3, 1)$$, $$subvector('[1,2]'::vector, -1, 2)$$, $$subvector('[1,2]'::vector, 2147483647, 10)$$,
  $$SELECT sum(a) FROM pairs$$, $$SELECT avg(a) FROM pairs$$, $$SELECT sum(v) FROM unnest('{[3e38],[3e38]}'::vector[]) v$$, $$SELECT avg(v) FROM unnest('{[3e38],[3e38]}'::vector[]) v$$
]) q;
SELECT avg(a), sum(b), avg(a::halfvec), sum(b::halfvec), avg(a) FILTER (WHERE false) FROM pairs WHERE vector_dims(a) = 2;
SELECT sum(a) OVER w, avg(b) OVER w FROM pairs WHERE vector_dims(a) = 2 WINDOW w AS (ORDER BY a ROWS 1 PRECEDING);

-- Order and equality.
CREATE TABLE sorted (v vector UNIQUE, h halfvec, s sparsevec);
INSERT INTO sorted SELECT v, v, v FROM unnest('{[0],"[0,0]","[0,-1]","[0,1]","[0,0,-1]","[0,0,2]",[-2],[-1],"[-1,5]",[1],"[1,-5]",[0.5]}'::vector[]) v;
CREATE INDEX ON sorted (s);
SELECT v, rank() OVER (ORDER BY h), rank() OVER (ORDER BY s) FROM sorted ORDER BY v;
SELECT v FROM sorted WHERE s > '{}/2' AND h <= '[1]' ORDER BY s DESC;
SELECT '[0]'::vector = '[-0]', '[1]'::vector <> '[1,0]', vector_cmp('[1,2]', '[2]'), halfvec_cmp('[1]', '[1]'), sparsevec_cmp('{1:1}/1', '{2:2}/2');
INSERT INTO sorted (v) VALUES ('[0,1]');
SELECT DISTINCT subvector(v, 1, 1) FROM sorted ORDER BY 1;

-- Columns.
CREATE TABLE items (id int PRIMARY KEY, v vector(3) DEFAULT '[0,0,1]', h halfvec(3) GENERATED ALWAYS AS (v::halfvec(3)) STORED, many vector(2)[]);
SELECT attname, format_type(atttypid, atttypmod), atttypmod FROM pg_attribute WHERE attrelid = 'items'::regclass AND attnum > 0 ORDER BY attnum;
INSERT INTO items VALUES (1, '[1,2,3]', DEFAULT, ARRAY['[1,2]'::vector, NULL]), (2, ARRAY[4,5,6], DEFAULT, NULL), (3, DEFAULT, DEFAULT, '{}');
INSERT INTO items VALUES (4, '[1,2]');
UPDATE items SET v = v || v;
COPY items (id, v) FROM STDIN;
5	[7,8,9.5]
\.
PREPARE nearest(vector, int) AS SELECT *, v <-> $1 AS distance FROM items ORDER BY distance LIMIT $2;
EXECUTE nearest('[3,3,3]', 3);
DEALLOCATE nearest;
CREATE DOMAIN embedding AS vector(2) CHECK (vector_norm(VALUE) > 0);
SELECT '[1,2]'::embedding <-> '[1,3]', tried($$'[0,0]'::embedding$$), tried($$'[1]'::embedding$$);
ALTER TABLE items ADD CHECK (many::halfvec(2)[] <> '{"[0,0]"}');
INSERT INTO items (id, many) VALUES (6, '{"[0,0]"}');
CREATE VIEW halves AS SELECT v::halfvec(3) AS h, '[1]'::vector(1) AS one FROM items;
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'items'::regclass AND contype = 'c';
SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 'items'::regclass ORDER BY adnum;
SELECT format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = 'halves'::regclass ORDER BY attnum;

-- Settings.
SHOW hnsw.ef_search;
SET hnsw.ef_search = 100;
SET hnsw.iterative_scan = relaxed_order;
SET ivfflat.probes = 10;
SELECT name, current_setting(name) FROM unnest(ARRAY[
  'hnsw.ef_search', 'hnsw.iterative_scan', 'hnsw.max_scan_tuples', 'hnsw.scan_mem_multiplier', 'ivfflat.probes', 'ivfflat.iterative_scan', 'ivfflat.max_probes'
]) name;
SET hnsw.ef_search = 1001;
SET ivfflat.probes = 0;
SET ivfflat.iterative_scan = strict_order;
RESET ALL;

SET client_min_messages = warning;
DROP SCHEMA ext_vector CASCADE;
