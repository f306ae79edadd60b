-- A generated column shows an ordering of rows as it was written, whatever the types of the fields.
CREATE SCHEMA tr_printed_row_orders;
SET search_path TO tr_printed_row_orders;
CREATE TABLE t (a int, s text[], d boolean DEFAULT (('{a}'::text[], 1) >= ('{a}'::text[], 2)),
  g boolean GENERATED ALWAYS AS (('{b}'::text[], a) < ('{b}'::text[], 2)) STORED);
INSERT INTO t VALUES (1, '{a}'), (2, '{c}'), (NULL, NULL);
ALTER TABLE t ADD h boolean GENERATED ALWAYS AS ((s, a) <= ('{b}', 0)) STORED;
ALTER TABLE t RENAME a TO b;
UPDATE t SET b = b - 1;
SELECT * FROM t ORDER BY b;
SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 't'::regclass ORDER BY adnum;
SET client_min_messages TO warning;
DROP SCHEMA tr_printed_row_orders CASCADE;
