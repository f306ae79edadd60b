-- Tables with vectors, for pg_dump and its restore. The extension is in another schema than the search path has.
CREATE SCHEMA vector_tables;
SET client_min_messages = warning;
CREATE EXTENSION vector SCHEMA vector_tables;
CREATE TABLE vector_tables.items (
  id int PRIMARY KEY, v vector_tables.vector(3) DEFAULT '[0,0,1]', h vector_tables.halfvec(2)[], s vector_tables.sparsevec(1000000), loose vector_tables.vector
);
CREATE INDEX ON vector_tables.items USING hnsw (v vector_tables.vector_cosine_ops) WITH (m = 8);
CREATE INDEX ON vector_tables.items USING ivfflat ((loose::vector_tables.halfvec(2)) vector_tables.halfvec_ip_ops) WITH (lists = 5) WHERE id > 0;
CREATE INDEX ON vector_tables.items USING ivfflat (v);
CREATE VIEW vector_tables.near AS SELECT id FROM vector_tables.items ORDER BY v OPERATOR(vector_tables.<=>) '[1,2,3]' LIMIT 1;
INSERT INTO vector_tables.items VALUES (1, '[1.1,-2e-9,3e20]', '{"[0.1,2]"}', '{7:0.1}/1000000', '[1,2]'), (2, '[1,2,3.5]', NULL, NULL, NULL);
SELECT indexdef FROM pg_indexes WHERE schemaname = 'vector_tables' ORDER BY indexname;
SELECT format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = 'vector_tables.items'::regclass AND attnum > 0 ORDER BY attnum;
TABLE vector_tables.near;
DROP SCHEMA vector_tables CASCADE;
