-- Own aggregates compare by the collation of their arguments, variables by that of their domain.
CREATE SCHEMA collation_carried;
SET search_path = collation_carried;
CREATE COLLATION counting (provider = icu, locale = 'und-u-kn');
CREATE COLLATION ci (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
CREATE TABLE t (s text COLLATE counting);
INSERT INTO t VALUES ('e10'), ('e2'), ('E2');
CREATE FUNCTION later(a text, b text) RETURNS text STRICT LANGUAGE plpgsql AS 'BEGIN RETURN CASE WHEN a > b THEN a ELSE b END; END';
CREATE AGGREGATE greatest_of(text) (SFUNC = text_larger, STYPE = text);
CREATE AGGREGATE last_of(text) (SFUNC = later, STYPE = text);
CREATE AGGREGATE joined(text) (SFUNC = textcat, STYPE = text);
SELECT greatest_of(s), last_of(s), last_of(s COLLATE "C"), length(joined(DISTINCT s COLLATE ci)), last_of(s) > 'e3' FROM t;
SELECT greatest_of(s) OVER () FROM t;
CREATE DOMAIN file AS text COLLATE counting;
CREATE DOMAIN login AS text COLLATE ci;
DO $$ DECLARE f file := 'e10'; l login := 'A'; fs file[] := '{e10}'; BEGIN RAISE NOTICE '% % %', f > 'e2', l = 'a', fs[1] > 'e2'; END $$;
SET client_min_messages = warning;
DROP SCHEMA collation_carried CASCADE;
