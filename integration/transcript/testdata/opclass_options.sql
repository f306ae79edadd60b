-- Options of operator classes are checked and kept.
CREATE SCHEMA opclass_options;
SET search_path = opclass_options;
SET client_min_messages = warning; -- Polyreme says that BRIN indexes are not used
CREATE EXTENSION pg_trgm;
CREATE TABLE t (s text, v tsvector, n int) PARTITION BY LIST (n);
CREATE INDEX ON t USING gist (s gist_trgm_ops (siglen = 64), v tsvector_ops (siglen = '100'));
CREATE INDEX ON t USING brin (n int4_minmax_multi_ops (values_per_range = 16), lower(s) text_bloom_ops (false_positive_rate = 0.1, n_distinct_per_range = -0.05));
CREATE TABLE part PARTITION OF t DEFAULT;
SELECT indexdef FROM pg_indexes WHERE schemaname = current_schema ORDER BY 1;
SELECT attoptions FROM pg_attribute WHERE attrelid = 't_s_v_idx'::regclass ORDER BY attnum;
INSERT INTO t VALUES ('trireme', 'oar', 1);
SELECT * FROM t WHERE s LIKE '%rire%';
CREATE INDEX ON t USING gist (v tsvector_ops (siglen = 0));
CREATE INDEX ON t USING gist (v tsvector_ops (length = 8));
CREATE INDEX ON t USING gin (v tsvector_ops (siglen = 8));
SET client_min_messages = warning;
DROP SCHEMA opclass_options CASCADE;
