-- Without IN or OUT, a list of types names a procedure by its inputs or by all its arguments.
CREATE SCHEMA procedure_names;
SET search_path = procedure_names;
CREATE PROCEDURE p(OUT a int, b int) LANGUAGE sql AS 'SELECT b';
CREATE PROCEDURE p(a int, b int) LANGUAGE sql AS 'SELECT b';
DROP PROCEDURE p(int, int);
DROP PROCEDURE p(IN int, int);
DROP PROCEDURE p(IN int, int);
DROP FUNCTION p(int, int);
DROP PROCEDURE p(int, int);
SET client_min_messages = warning;
DROP SCHEMA procedure_names CASCADE;
