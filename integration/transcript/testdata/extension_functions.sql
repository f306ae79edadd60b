-- What programs change of an extension's functions to have them in an index.
CREATE SCHEMA extension_functions;
SET search_path = extension_functions;
CREATE EXTENSION unaccent;
CREATE TABLE t (name text);
CREATE UNIQUE INDEX ON t (unaccent(name));
ALTER FUNCTION unaccent(text) IMMUTABLE;
ALTER FUNCTION unaccent(text) SET search_path = extension_functions;
SELECT provolatile, proconfig FROM pg_proc WHERE proname = 'unaccent' ORDER BY pronargs;
CREATE UNIQUE INDEX ON t (unaccent(name));
INSERT INTO t VALUES ('Zoë');
INSERT INTO t VALUES ('Zoé');
ALTER FUNCTION unaccent(text) STABLE RESET ALL;
SELECT provolatile, proconfig FROM pg_proc WHERE proname = 'unaccent';
SELECT * FROM t WHERE unaccent(name) = 'Zoe';
CREATE INDEX ON t (unaccent(name));
SET client_min_messages = warning;
DROP SCHEMA extension_functions CASCADE;
