-- An expression is the same before and after the statement has met a collation.
CREATE SCHEMA same_expressions;
SET search_path = same_expressions;
CREATE TABLE t (a text, b boolean);
CREATE TABLE words (w text COLLATE "en-x-icu");
INSERT INTO t VALUES ('a', true), ('b', false);
CREATE VIEW v AS SELECT FROM t WHERE CASE WHEN b THEN a END = (SELECT min(a) FROM t);
SELECT DISTINCT ON (EXISTS (SELECT FROM v, words)) 1 ORDER BY EXISTS (SELECT FROM v, words);
SELECT CASE WHEN b THEN a END = (SELECT 'a'), max(a COLLATE "en-x-icu") FROM t GROUP BY CASE WHEN b THEN a END = (SELECT 'a') ORDER BY 1;
SET client_min_messages = warning;
DROP SCHEMA same_expressions CASCADE;
