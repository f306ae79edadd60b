-- The function of a partition key takes the table along, and the table its indexes.
CREATE SCHEMA drop_partition_function;
SET search_path = drop_partition_function;
CREATE FUNCTION half(int) RETURNS int IMMUTABLE RETURN $1 / 2;
CREATE TABLE t (id int, n int) PARTITION BY RANGE (half(id));
CREATE TABLE t1 PARTITION OF t DEFAULT;
CREATE INDEX ON t (n);
CREATE INDEX ON t (id);
CREATE INDEX ON t (n, id);
CREATE INDEX ON t (id, n);
DROP FUNCTION half;
DROP FUNCTION half CASCADE;
SELECT count(*) FROM pg_class WHERE relnamespace = current_schema::regnamespace;
DROP SCHEMA drop_partition_function;
