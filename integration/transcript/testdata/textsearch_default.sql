-- A configuration of a schema can be the default.
CREATE SCHEMA textsearch_default;
SET search_path = textsearch_default;
CREATE TEXT SEARCH CONFIGURATION plain (COPY = simple);
SET default_text_search_config = missing;
SET default_text_search_config = plain;
SHOW default_text_search_config;
SELECT get_current_ts_config(), to_tsvector('the boats'), plainto_tsquery('boats'), 'boats' @@ 'boat', (SELECT lexemes FROM ts_debug('boats'));
CREATE TABLE t (s text, v tsvector);
INSERT INTO t VALUES ('oars', to_tsvector('oars'));
ALTER TABLE t ALTER s TYPE tsvector USING to_tsvector(s);
TABLE t;
CREATE FUNCTION f() RETURNS tsvector LANGUAGE sql SET default_text_search_config = 'textsearch_default.plain' AS $$ SELECT to_tsvector('boats') $$;
RESET default_text_search_config;
SELECT f(), to_tsvector('boats');
-- A name that is only a part of a word in a body is not used there.
CREATE FUNCTION one() RETURNS int LANGUAGE sql AS 'SELECT n FROM abs(1) n';
CREATE TABLE u (n int DEFAULT one());
CREATE TEXT SEARCH CONFIGURATION fr (COPY = french);
ALTER TEXT SEARCH CONFIGURATION fr DROP MAPPING FOR url;
SET client_min_messages = warning;
DROP SCHEMA textsearch_default CASCADE;
