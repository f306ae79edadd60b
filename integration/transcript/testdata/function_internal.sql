-- A function in the language internal gives a built-in one other attributes.
CREATE FUNCTION joined(text, VARIADIC text[]) RETURNS text LANGUAGE internal IMMUTABLE PARALLEL SAFE AS 'text_concat_ws';
CREATE FUNCTION less(int, int) RETURNS bool LANGUAGE internal IMMUTABLE STRICT AS 'int4lt';
CREATE FUNCTION steps(int, int) RETURNS SETOF int LANGUAGE internal STRICT AS 'generate_series_int4';
CREATE FUNCTION missing(int) RETURNS int LANGUAGE internal AS 'nosuch';
CREATE TABLE person (first text, last text);
CREATE UNIQUE INDEX ON person (joined(' ', first, last));
INSERT INTO person VALUES ('Ada', NULL), (NULL, 'Byron');
INSERT INTO person VALUES (NULL, 'Ada');
SELECT joined('-', 'a', NULL, 'b'), less(1, 2), less(NULL, 2), array(SELECT steps(2, 4));
SELECT proname, lanname, prosrc, procost FROM pg_proc JOIN pg_language l ON l.oid = prolang WHERE proname IN ('joined', 'less', 'steps') ORDER BY 1;
ALTER FUNCTION less RENAME TO smaller;
SELECT pg_get_functiondef('smaller'::regproc);
DROP TABLE person;
DROP FUNCTION joined, smaller, steps;

-- A function may take a role for its own time.
CREATE ROLE function_reader;
CREATE ROLE function_other;
CREATE FUNCTION whose() RETURNS text LANGUAGE sql SET role = function_reader AS 'SELECT current_user::text';
CREATE FUNCTION whose_later() RETURNS text LANGUAGE plpgsql SET role = function_reader AS 'BEGIN SET work_mem = 128; RETURN current_user; END';
CREATE FUNCTION whose_none() RETURNS text LANGUAGE sql SET role = function_nobody AS 'SELECT current_user::text';
SELECT whose(), whose_later(), current_user = session_user AS restored;
SELECT current_user = session_user AS restored;
SET SESSION AUTHORIZATION function_other;
SELECT whose();
RESET SESSION AUTHORIZATION;
DROP FUNCTION whose, whose_later;
DROP ROLE function_reader, function_other;

-- The states of aggregates can be joined.
SELECT float8_combine('{3,60,200}', '{2,180,200}'), float8_combine('{0,0,0}', '{2,180,200}');
SELECT float8_regr_combine('{3,60,200,750,20000,2000}', '{2,180,200,740,57800,-3400}');

-- An operator depends on its estimator.
CREATE FUNCTION guess(internal, oid, internal, integer) RETURNS float8 LANGUAGE internal STABLE STRICT AS 'contsel';
CREATE OPERATOR === (LEFTARG = int, RIGHTARG = int, FUNCTION = int4eq, RESTRICT = guess);
DROP FUNCTION guess;
DROP OPERATOR === (int, int);
DROP FUNCTION guess;
