-- Definitions show the casts that PostgreSQL shows, for tools that compare schemas.
CREATE SCHEMA printed_casts;
SET search_path = printed_casts;
CREATE DOMAIN positive AS int CHECK (VALUE > 0);
CREATE FUNCTION f(int) RETURNS positive IMMUTABLE LANGUAGE sql AS 'SELECT $1::printed_casts.positive';
CREATE TABLE t (n int CHECK (f(n) < 9), s text, k int);
CREATE INDEX ON t (f(n));
CREATE UNIQUE INDEX ON t (lower(s), (k + 1));
CREATE VIEW v AS SELECT f(n), f(n) + 1 AS next FROM t;
INSERT INTO t VALUES (1, 'A', 1);
ALTER TABLE t ALTER s TYPE varchar, ALTER k TYPE numeric;
INSERT INTO t VALUES (1, 'a', 1.0) ON CONFLICT (lower(s), (k + 1)) DO NOTHING;
INSERT INTO t VALUES (0);
TABLE t;
SELECT indexdef FROM pg_indexes WHERE schemaname = current_schema ORDER BY 1;
SELECT pg_get_viewdef('v'), pg_get_viewdef('v', true), pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 't'::regclass;
SET client_min_messages = warning;
DROP SCHEMA printed_casts CASCADE;
