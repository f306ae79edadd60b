-- bloom: an access method whose indexes are kept for dumps.
CREATE SCHEMA extension_bloom;
SET search_path = extension_bloom;
SET client_min_messages = warning; -- Polyreme says that they are not used
CREATE TABLE t (a int, b text, c date);
CREATE INDEX ON t USING bloom (a);
CREATE EXTENSION bloom;
CREATE INDEX i ON t USING bloom (a, b) WITH (length = 80, col1 = 4);
ALTER INDEX i SET (col2 = 3);
SELECT pg_get_indexdef(c.oid), amname FROM pg_class c JOIN pg_am am ON am.oid = relam WHERE c.oid = 'i'::regclass;
INSERT INTO t VALUES (1, 'a'), (2, 'b');
SELECT * FROM t WHERE b = 'b';
CREATE INDEX ON t USING bloom (c);
CREATE INDEX ON t USING bloom (a) WITH (length = 0);
CREATE INDEX ON t USING bloom (a) WITH (fillfactor = 50);
CREATE UNIQUE INDEX ON t USING bloom (a);
ALTER TABLE t ADD EXCLUDE USING bloom (a WITH =);
DROP EXTENSION bloom CASCADE;
SELECT to_regclass('i'), count(*) FROM pg_am WHERE amname = 'bloom';
SET client_min_messages = warning;
DROP SCHEMA extension_bloom CASCADE;
