SET client_min_messages = notice;
CREATE SCHEMA base_types;
SET search_path = base_types;
CREATE TYPE sku;
CREATE TABLE early (s sku);
CREATE FUNCTION sku_in(cstring) RETURNS sku LANGUAGE internal IMMUTABLE STRICT AS 'int8in';
CREATE FUNCTION sku_out(sku) RETURNS cstring LANGUAGE internal IMMUTABLE STRICT AS 'int8out';
CREATE FUNCTION sku_lt(sku, sku) RETURNS bool LANGUAGE internal IMMUTABLE STRICT AS 'int8lt';
CREATE TYPE sku (INPUT = sku_in, OUTPUT = sku_out, LIKE = int8, DEFAULT = 7);
CREATE TABLE stock (s sku, kin sku[], n int);
INSERT INTO stock VALUES ('10', '{1,NULL}', 1), ('9', NULL, 2);
INSERT INTO stock (n) VALUES (3);
INSERT INTO stock VALUES ('nine');
INSERT INTO stock VALUES (9);
SELECT s::int8 FROM stock;
SELECT s FROM stock ORDER BY s;
CREATE INDEX ON stock (s);

-- A default operator class gives it an order.
CREATE FUNCTION sku_eq(sku, sku) RETURNS bool LANGUAGE internal IMMUTABLE STRICT AS 'int8eq';
CREATE FUNCTION sku_cmp(sku, sku) RETURNS int LANGUAGE internal IMMUTABLE STRICT AS 'btint8cmp';
CREATE OPERATOR = (FUNCTION = sku_eq, LEFTARG = sku, RIGHTARG = sku);
CREATE OPERATOR < (FUNCTION = sku_lt, LEFTARG = sku, RIGHTARG = sku);
CREATE OPERATOR CLASS sku_ops DEFAULT FOR TYPE sku USING btree AS OPERATOR 1 <, OPERATOR 3 =, FUNCTION 1 sku_cmp(sku, sku);
CREATE UNIQUE INDEX ON stock (s);
INSERT INTO stock VALUES ('10');
SELECT *, s::text, to_json(s) FROM stock ORDER BY s;
SELECT s, count(*) FROM stock WHERE s < '10' GROUP BY s ORDER BY s;
DROP OPERATOR CLASS sku_ops USING btree;
\d stock

-- Functions over it work where they are not part of the statement, too.
CREATE FUNCTION sku_next(sku) RETURNS sku LANGUAGE internal STRICT SET work_mem = '1MB' AS 'int8inc';
SELECT sku_next(s), sku_out(s), sku_in('5') FROM stock ORDER BY n;

CREATE CAST (sku AS int4) WITHOUT FUNCTION;
CREATE CAST (sku AS int8) WITHOUT FUNCTION;
CREATE CAST (sku AS float8) WITHOUT FUNCTION;
CREATE VIEW shown AS SELECT s::int8 + 1 AS next, s::float8 AS bits, '3'::sku AS three FROM stock;
ALTER TYPE sku RENAME TO article;
SELECT * FROM shown ORDER BY 1;
SELECT typname, typlen, typbyval, typtype, typcategory, typinput, typoutput, typalign, typdefault FROM pg_type WHERE typname LIKE '%article' ORDER BY 1;
ALTER TABLE stock ADD other article;
SELECT other FROM stock;

SET client_min_messages = warning;
CREATE FUNCTION word_in(cstring) RETURNS word LANGUAGE internal IMMUTABLE STRICT AS 'textin';
DROP TYPE word CASCADE;
DROP FUNCTION sku_in CASCADE;
SELECT * FROM stock ORDER BY n;
DROP SCHEMA base_types CASCADE;
