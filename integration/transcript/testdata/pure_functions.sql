-- Indexes over functions that only compute have the keys that a session gives, through all kinds of writes.
CREATE SCHEMA pure_functions;
SET search_path = pure_functions;
CREATE FUNCTION digits(s text) RETURNS text LANGUAGE plpgsql IMMUTABLE STRICT AS $$
DECLARE
	kept text[] := '{}';
	c text;
BEGIN
	FOREACH c IN ARRAY regexp_split_to_array(s, '') LOOP
		CONTINUE WHEN c !~ '\d';
		kept := kept || c;
	END LOOP;
	IF s = 'bad' THEN RAISE 'no digits in %', s USING HINT = 'Give some.'; END IF;
	RETURN array_to_string(kept, '');
END $$;
CREATE FUNCTION number(s text, OUT n int) LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
	n := s;
EXCEPTION WHEN invalid_text_representation THEN
	n := -1;
END $$;
CREATE FUNCTION weight(doc jsonb) RETURNS int LANGUAGE plpgsql IMMUTABLE SET search_path = '' AS $$
DECLARE
	r record;
	sum int;
BEGIN
	SELECT count(*) INTO STRICT sum FROM jsonb_array_elements(doc);
	FOR r IN SELECT * FROM jsonb_array_elements_text(doc) WITH ORDINALITY AS e (tag, n) LOOP
		CASE r.tag WHEN 'a', 'b' THEN sum := sum + r.n; ELSE sum := sum + 10 * length(r.tag); END CASE;
	END LOOP;
	RETURN sum;
END $$;
CREATE FUNCTION tags(doc jsonb) RETURNS text[] LANGUAGE sql IMMUTABLE AS 'SELECT ARRAY(SELECT jsonb_array_elements_text(doc))';
CREATE FUNCTION sorted(anyarray) RETURNS anyarray LANGUAGE plpgsql IMMUTABLE STRICT AS 'BEGIN RETURN ARRAY(SELECT unnest($1) ORDER BY 1); END';
CREATE TABLE t (id int, s text, doc jsonb, ends int[]);
INSERT INTO t VALUES (1, '1-2', '["a", "c"]', '{1,2}'), (2, '34', '["b"]', '{3,2}'), (3, NULL, '[]', NULL);
CREATE UNIQUE INDEX ON t (digits(s));
CREATE INDEX ON t (weight(doc)) WHERE number(s) < 0;
CREATE INDEX ON t USING gin (tags(doc));
CREATE INDEX ON t (id) WHERE 2 = ANY (ends);
ALTER TABLE t ADD EXCLUDE (sorted(ends) WITH =);
SET enable_seqscan = off;

INSERT INTO t VALUES (4, '(12)', '[]', '{}');
INSERT INTO t VALUES (4, 'bad', '[]', '{}');
INSERT INTO t VALUES (4, '5', '[]', '{2,1}');
INSERT INTO t VALUES (4, '3 4', '["c", "b"]', '{7}') ON CONFLICT (digits(s)) DO UPDATE SET s = excluded.s, doc = excluded.doc RETURNING id;
BEGIN;
INSERT INTO t VALUES (5, 'x5', '["c"]', '{2}');
UPDATE t SET s = '6', doc = '["d"]' WHERE digits(s) = '12';
SELECT id, weight(doc) FROM t WHERE number(s) < 0 AND weight(doc) > 0 ORDER BY 2;
SELECT id FROM t WHERE tags(doc) @> '{c}' ORDER BY 1;
COMMIT;
DELETE FROM t WHERE digits(s) = '5';
SELECT id, weight(doc) FROM t WHERE number(s) < 0 AND weight(doc) > 0 ORDER BY 2;
SELECT id FROM t WHERE tags(doc) @> '{c}' ORDER BY 1;
SELECT id FROM t WHERE 2 = ANY (ends) ORDER BY 1;
ALTER TABLE t ALTER s TYPE varchar(20), ALTER ends TYPE bigint[];
ALTER FUNCTION digits RENAME TO figures;
INSERT INTO t VALUES (6, '-6', '[]', NULL);
INSERT INTO t VALUES (6, '7', '[]', '{2,3}');

-- The keys stay when the function is replaced, until REINDEX.
CREATE OR REPLACE FUNCTION figures(s text) RETURNS text LANGUAGE plpgsql IMMUTABLE STRICT AS 'BEGIN RETURN s; END';
INSERT INTO t VALUES (7, '34', '[]', NULL);
REINDEX TABLE t;
INSERT INTO t VALUES (7, '34', '[]', NULL);
DELETE FROM t WHERE figures(s) = '3 4' RETURNING id;

-- So they do for the function of a default.
CREATE FUNCTION step() RETURNS int LANGUAGE plpgsql IMMUTABLE AS 'BEGIN RETURN 1; END';
CREATE FUNCTION next(n int, more int DEFAULT step()) RETURNS int LANGUAGE plpgsql IMMUTABLE AS 'BEGIN RETURN n + more; END';
CREATE INDEX ON t (next(id));
CREATE OR REPLACE FUNCTION step() RETURNS int LANGUAGE plpgsql IMMUTABLE AS 'BEGIN PERFORM FROM pg_am; RETURN 1; END';
DELETE FROM t WHERE next(id) = 8 RETURNING id;
SET client_min_messages = warning;
DROP SCHEMA pure_functions CASCADE;
