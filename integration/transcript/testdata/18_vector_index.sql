-- The access methods hnsw and ivfflat. The tables are so small that pgvector finds all their nearest rows.
CREATE SCHEMA ext_vector_index;
SET search_path = ext_vector_index;
SET client_min_messages = warning;
CREATE EXTENSION vector;
SET enable_seqscan = off;
SET hnsw.iterative_scan = strict_order;
SET hnsw.ef_search = 400;
SET ivfflat.probes = 100;

CREATE TABLE items (id int PRIMARY KEY, tenant int, v vector(3), h halfvec(3), s sparsevec(3), b bit(12), loose vector);
CREATE INDEX by_l2 ON items USING hnsw (v vector_l2_ops);
CREATE INDEX by_cosine ON items USING hnsw (v vector_cosine_ops) WITH (m = 24, ef_construction = 100);
CREATE INDEX by_cast ON items USING hnsw ((loose::halfvec(3)) halfvec_cosine_ops);
INSERT INTO items SELECT i, i % 10, v, v, v, (i * 37)::bit(12), v
FROM generate_series(1, 300) i, CAST(ARRAY[i * 37 % 101 - 50, i * 53 % 103 - 20, i * 71 % 107 - 70] AS vector) v;
CREATE INDEX by_product ON items USING hnsw (v vector_ip_ops);
CREATE INDEX by_l1 ON items USING hnsw (v vector_l1_ops);
CREATE INDEX ON items USING ivfflat (h halfvec_l2_ops) WITH (lists = 2);
CREATE INDEX ON items USING hnsw (s sparsevec_cosine_ops);
CREATE INDEX ON items USING hnsw (s sparsevec_l1_ops);
CREATE INDEX ON items USING hnsw (b bit_hamming_ops);
CREATE INDEX ON items USING hnsw (b bit_jaccard_ops);
CREATE INDEX by_bits ON items USING hnsw ((binary_quantize(v)::bit(3)) bit_hamming_ops);
CREATE INDEX of_tenant ON items USING ivfflat ((loose::vector(3))) WHERE tenant = 3;
SELECT indexdef FROM pg_indexes WHERE schemaname = 'ext_vector_index' ORDER BY indexname;
SELECT amname, p, pg_indexam_has_property(oid, p) FROM pg_am, unnest('{can_order,can_unique,can_multi_col}'::text[]) p WHERE amname IN ('hnsw', 'ivfflat') ORDER BY 1, 2;

EXPLAIN (COSTS OFF) SELECT id FROM items ORDER BY v <-> '[1,2,3]' LIMIT 5;
EXPLAIN (COSTS OFF) SELECT id FROM items WHERE tenant <> 3 ORDER BY v <=> '[1,2,3]' LIMIT 5;
EXPLAIN (COSTS OFF) SELECT id FROM items ORDER BY loose::halfvec(3) <=> '[1,2,3]' LIMIT 5;
EXPLAIN (COSTS OFF) SELECT id FROM items ORDER BY v <#> '[1,2,3]', id LIMIT 5;

SELECT id, v, v <-> '[1,2,3]' FROM items ORDER BY v <-> '[1,2,3]' LIMIT 5;
SELECT id FROM items ORDER BY '[1,2,3]' <-> v LIMIT 2 OFFSET 3;
SELECT id FROM items WHERE tenant = 7 ORDER BY v <=> '[1,2,3]' LIMIT 5;
SELECT id, v <#> '[1,2,3]' FROM items ORDER BY 2, id LIMIT 5;
SELECT id, rank() OVER (ORDER BY v <+> '[1,2.25,3.5]') FROM items ORDER BY v <+> '[1,2.25,3.5]' LIMIT 3;
SELECT id FROM items ORDER BY h <-> '[1,2,3]' LIMIT 5;
SELECT id FROM items ORDER BY s <=> '{1:1,3:-2}/3' LIMIT 5;
SELECT s <+> '{1:1,3:-2}/3' FROM items ORDER BY 1 LIMIT 3;
SELECT b <~> '101010101010' FROM items ORDER BY 1 LIMIT 3;
SELECT b <%> '101010101010' FROM items ORDER BY 1 LIMIT 3;
SELECT id FROM items ORDER BY loose::halfvec(3) <=> '[1,2,3]' LIMIT 5;
SELECT binary_quantize(v) FROM items ORDER BY binary_quantize(v)::bit(3) <~> binary_quantize('[1,-2,3]'::vector) LIMIT 2;
SELECT id FROM items WHERE tenant = 3 ORDER BY loose::vector(3) <-> '[1,2,3]' LIMIT 5;
SELECT id FROM items WHERE id <> 1 ORDER BY v <-> (SELECT v FROM items WHERE id = 1) LIMIT 3;
SELECT a.id, near.id FROM items a, LATERAL (SELECT id FROM items b WHERE b.id <> a.id ORDER BY b.v <-> a.v LIMIT 2) near WHERE a.id < 4 ORDER BY 1, 2;
SELECT count(*) FROM (SELECT FROM items ORDER BY v <-> (SELECT NULL::vector) LIMIT 7) n;
SELECT id FROM items ORDER BY '[1,2]' <-> v LIMIT 1;

-- Changes, and their end.
BEGIN;
INSERT INTO items (id, v) VALUES (-5, '[1,2,3]'), (1000, '[1,2,4]'), (1001, NULL);
UPDATE items SET v = '[1,2,5]' WHERE id = 200;
UPDATE items SET id = 2000 WHERE id = 1000;
SELECT id FROM items ORDER BY v <-> '[1,2,3]' LIMIT 4;
SAVEPOINT before;
DELETE FROM items WHERE id IN (-5, 200);
SELECT id FROM items ORDER BY v <-> '[1,2,3]' LIMIT 2;
ROLLBACK TO before;
SELECT id FROM items ORDER BY v <-> '[1,2,3]' LIMIT 2;
ROLLBACK;
SELECT id FROM items ORDER BY v <-> '[1,2,3]' LIMIT 2;
INSERT INTO items (id, v) VALUES (7, '[1,2,3]') ON CONFLICT (id) DO UPDATE SET v = excluded.v;
UPDATE items SET tenant = 3, loose = '[1,2,3]' WHERE id = 8;
SELECT id FROM items ORDER BY v <-> '[1,2,3]' LIMIT 2;
SELECT id FROM items WHERE tenant = 3 ORDER BY loose::vector(3) <-> '[1,2,3]' LIMIT 2;
INSERT INTO items (id, loose) VALUES (400, '[1,2]');
REINDEX INDEX by_l2;
ALTER INDEX by_cosine SET (ef_construction = 200);
ALTER TABLE items ALTER v TYPE vector;
DROP INDEX by_bits;
ALTER TABLE items ALTER v TYPE vector(4) USING v || '[0]';
SELECT id FROM items ORDER BY v <-> '[1,2,3,0]' LIMIT 2;
TRUNCATE items;
SELECT id FROM items ORDER BY v <-> '[1,2,3,0]' LIMIT 2;

-- Partitions.
CREATE TABLE parts (id int, v vector(2)) PARTITION BY RANGE (id);
CREATE TABLE parts_1 PARTITION OF parts FOR VALUES FROM (0) TO (200);
CREATE INDEX ON parts USING hnsw (v vector_l2_ops);
CREATE TABLE parts_2 PARTITION OF parts DEFAULT;
INSERT INTO parts SELECT i, ARRAY[i % 200, i / 200 * 0.5] FROM generate_series(0, 399) i;
EXPLAIN (COSTS OFF) SELECT id FROM parts ORDER BY v <-> '[7.25,0]' LIMIT 4;
SELECT id FROM parts ORDER BY v <-> '[7.25,0]' LIMIT 4;

-- What is refused.
CREATE INDEX ON items USING hnsw (v);
CREATE INDEX ON items USING hnsw (loose vector_l2_ops);
CREATE INDEX ON items USING hnsw (v halfvec_l2_ops);
CREATE INDEX ON items USING hnsw (tenant vector_l2_ops);
CREATE INDEX ON items USING ivfflat (v vector_l1_ops);
CREATE INDEX ON items USING hnsw (v vector_l2_ops, h halfvec_l2_ops);
CREATE INDEX ON items USING hnsw (v vector_l2_ops) INCLUDE (id);
CREATE UNIQUE INDEX ON items USING hnsw (v vector_l2_ops);
CREATE INDEX ON items USING hnsw (v vector_l2_ops) WITH (m = 1);
CREATE INDEX ON items USING hnsw (v vector_l2_ops) WITH (ef_construction = 1001);
CREATE INDEX ON items USING hnsw (v vector_l2_ops) WITH (m = 40);
CREATE INDEX ON items USING hnsw (v vector_l2_ops) WITH (lists = 1);
CREATE INDEX ON items USING ivfflat (v) WITH (lists = 0);
CREATE INDEX ON items USING ivfflat (v) WITH (fillfactor = 50);

DROP SCHEMA ext_vector_index CASCADE;
CREATE TABLE public.no_vectors (id int);
CREATE INDEX ON public.no_vectors USING hnsw (id);
DROP TABLE public.no_vectors;
