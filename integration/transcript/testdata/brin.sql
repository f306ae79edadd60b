-- A BRIN index serves ranges of its columns, also after they have changed.
CREATE TABLE reading (at timestamp, sensor int, value numeric);
INSERT INTO reading SELECT '2024-01-01'::timestamp + i * interval '1 minute', i % 7, i FROM generate_series(1, 20000) i;
CREATE INDEX reading_at ON reading USING brin (at, value numeric_minmax_multi_ops) WITH (pages_per_range = 4);
ANALYZE reading;
CREATE FUNCTION plan_names(query text, name text) RETURNS bool LANGUAGE plpgsql AS $$
DECLARE plan text;
BEGIN
  EXECUTE 'EXPLAIN (FORMAT JSON) ' || query INTO plan;
  RETURN position(name IN plan) > 0;
END $$;
SET enable_seqscan = off;
SELECT plan_names($$SELECT * FROM reading WHERE at BETWEEN '2024-01-02' AND '2024-01-02 00:10'$$, 'reading_at');
UPDATE reading SET at = '2024-01-02 00:05' WHERE value = 7;
SELECT count(*), sum(value) FROM reading WHERE at BETWEEN '2024-01-02' AND '2024-01-02 00:10';
ALTER TABLE reading ALTER at TYPE date;
SELECT count(*) FROM reading WHERE at = '2024-01-02';
CREATE TABLE reading_copy (LIKE reading INCLUDING INDEXES);
SELECT plan_names($$SELECT * FROM reading_copy WHERE at = '2024-01-02'$$, 'reading_copy_at');
SELECT indexdef FROM pg_indexes WHERE tablename = 'reading' AND schemaname = current_schema;
REINDEX INDEX reading_at;
RESET enable_seqscan;
DROP TABLE reading, reading_copy;
DROP FUNCTION plan_names;
