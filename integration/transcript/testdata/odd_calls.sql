-- Calls that are ambiguous or need a default, aggregates that are written twice, and rare functions.
CREATE SCHEMA odd_calls;
SET search_path = odd_calls;
CREATE FUNCTION f(a int DEFAULT 1.6) RETURNS int RETURN a;
SELECT f();
CREATE FUNCTION f(a text DEFAULT 'a') RETURNS text RETURN a;
SELECT f();
CREATE TABLE t (a int, b int);
INSERT INTO t VALUES (1, 1), (2, 1), (2, 2), (3, 2);
SELECT DISTINCT mode() WITHIN GROUP (ORDER BY a), array_agg(a ORDER BY a DESC) FROM t GROUP BY b ORDER BY array_agg(a ORDER BY a DESC), mode() WITHIN GROUP (ORDER BY a);
SELECT DISTINCT array_agg(a ORDER BY a DESC) FROM t ORDER BY array_agg(a ORDER BY a);
SELECT DISTINCT rank() OVER (ORDER BY b DESC) FROM t ORDER BY rank() OVER (ORDER BY b DESC);
SELECT '"POSIX"'::regcollation, regcollation('pg_catalog."C"')::oid, pg_size_bytes('1.5e3 kB');
SET client_min_messages = warning;
CREATE INDEX ranges ON t USING brin (a);
SELECT brin_summarize_new_values('ranges'), brin_desummarize_range('ranges', 0);
SELECT brin_desummarize_range('t', 0);
CREATE VIEW v AS SELECT a + 1 AS a FROM t;
CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO t VALUES (NEW.a, 9); RETURN NEW; END';
CREATE TRIGGER keep INSTEAD OF INSERT ON v FOR EACH ROW EXECUTE FUNCTION keep();
COPY v FROM stdin;
7
8
\.
SELECT a FROM t WHERE b = 9 ORDER BY a;
DROP SCHEMA odd_calls CASCADE;
