-- The body of a function in SQL that takes rows is checked when it is made.
CREATE SCHEMA row_bodies;
SET search_path = row_bodies;
CREATE TABLE t (a int, b text);
CREATE FUNCTION wrong(v t) RETURNS void LANGUAGE sql AS 'INSERT INTO t VALUES (v)';
CREATE FUNCTION wrong(v t) RETURNS int LANGUAGE sql AS 'SELECT v.a FROM missing';
CREATE FUNCTION wrong(v t) RETURNS int LANGUAGE sql AS 'SELECT v.b';
CREATE FUNCTION put(v t) RETURNS void LANGUAGE sql AS 'INSERT INTO t VALUES (v.*); INSERT INTO t SELECT ($1).*';
CREATE FUNCTION forms(v t, n int) RETURNS text LANGUAGE sql AS 'SELECT v.a + forms.v.a + (v).a + $1.a + forms.n || v.b || to_json(v)';
CREATE FUNCTION same(t) RETURNS SETOF t LANGUAGE sql STABLE AS 'SELECT * FROM t WHERE t = $1';
CREATE FUNCTION itself(v t) RETURNS t LANGUAGE sql AS 'SELECT v';
SELECT put(ROW(1, 'x'));
SELECT forms(t, 1), same(t), itself(t) FROM t;
SET client_min_messages = warning;
DROP SCHEMA row_bodies CASCADE;
