-- Functions in PL/pgSQL: what they are given, and what they give.
CREATE SCHEMA fn;
SET search_path = fn;
CREATE TABLE item(id int PRIMARY KEY, name text NOT NULL, price numeric(8,2) DEFAULT 1);
INSERT INTO item VALUES (1, 'one', 1.5), (2, 'two', 2.5), (3, 'three', 3.5);

CREATE FUNCTION add(a int, b int DEFAULT 10) RETURNS int LANGUAGE plpgsql AS $$
BEGIN
  RETURN a + b;
END $$;
SELECT add(1, 2), add(1), add(b => 5, a => 6), add(NULL);
SELECT id, add(id, 100) FROM item ORDER BY id;
SELECT add(add(1, 2), add(3, 4));

CREATE FUNCTION numbered(int, text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
  n ALIAS FOR $1;
BEGIN
  RETURN $2 || n || $1;
END $$;
SELECT numbered(7, 'x');

CREATE FUNCTION by_name(id int) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
  result item.name%TYPE;
BEGIN
  SELECT name INTO result FROM item WHERE item.id = by_name.id;
  RETURN result;
END $$;
SELECT by_name(2), by_name(9) IS NULL;

-- Casts of the result, and functions that give none.
CREATE FUNCTION casts(x text) RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN x; END $$;
SELECT casts('12') + 1;
SELECT casts('twelve');
CREATE FUNCTION nothing() RETURNS int LANGUAGE plpgsql AS $$ BEGIN NULL; END $$;
SELECT nothing();
CREATE FUNCTION v(x int) RETURNS void LANGUAGE plpgsql AS $$ BEGIN IF x > 0 THEN RETURN; END IF; RAISE NOTICE 'end'; END $$;
SELECT v(1);
SELECT v(0);
CREATE FUNCTION strict_one(x int) RETURNS int STRICT LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE 'called'; RETURN x; END $$;
SELECT strict_one(NULL), strict_one(3);

-- OUT arguments.
CREATE FUNCTION two(a int, OUT twice int, OUT text text) LANGUAGE plpgsql AS $$
BEGIN
  twice := a * 2;
  text := 'is ' || twice;
END $$;
SELECT two(4);
SELECT * FROM two(4);
SELECT twice, text FROM two(5);
CREATE FUNCTION one_out(a int, INOUT b int) LANGUAGE plpgsql AS $$ BEGIN b := a + b; RETURN; END $$;
SELECT one_out(1, 2);
SELECT * FROM one_out(1, 2);

-- Sets.
CREATE FUNCTION upto(n int) RETURNS SETOF int LANGUAGE plpgsql AS $$
BEGIN
  FOR i IN 1..n LOOP
    RETURN NEXT i;
  END LOOP;
  RETURN;
END $$;
SELECT * FROM upto(3);
SELECT upto(2);
SELECT u, name FROM upto(5) AS u JOIN item ON id = u ORDER BY u;
SELECT sum(u) FROM upto(100) u;
SELECT id, u FROM item, upto(id) AS u ORDER BY 1, 2;

CREATE FUNCTION dear(low numeric) RETURNS TABLE(id int, label text) LANGUAGE plpgsql AS $$
BEGIN
  RETURN QUERY SELECT i.id, i.name FROM item i WHERE price >= low ORDER BY i.id;
  RAISE NOTICE 'found %', found;
  id := 100; label := 'added';
  RETURN NEXT;
  RETURN QUERY EXECUTE 'SELECT 200, $1' USING 'dynamic'::text;
END $$;
SELECT * FROM dear(2);
SELECT label FROM dear(3) WHERE id < 150;

CREATE FUNCTION wrong() RETURNS SETOF int LANGUAGE plpgsql AS $$ BEGIN RETURN QUERY SELECT 'a'::text; END $$;
SELECT * FROM wrong();
CREATE FUNCTION wrong2() RETURNS TABLE(a int, b int) LANGUAGE plpgsql AS $$ BEGIN RETURN QUERY SELECT 1; END $$;
SELECT * FROM wrong2();

-- Functions that write.
CREATE FUNCTION create_item(name text, price numeric) RETURNS int LANGUAGE plpgsql AS $$
DECLARE
  new_id int;
BEGIN
  SELECT max(id) + 1 INTO new_id FROM item;
  INSERT INTO item VALUES (new_id, create_item.name, create_item.price);
  RETURN new_id;
END $$;
SELECT create_item('four', 4.5);
SELECT * FROM create_item('five', 5.5);
INSERT INTO item(id, name) VALUES (create_item('six', 6) + 10, 'after');
BEGIN;
SELECT create_item('gone', 0);
ROLLBACK;
SELECT * FROM item ORDER BY id;

-- Errors say where they come from.
CREATE FUNCTION inner_one(x int) RETURNS int LANGUAGE plpgsql AS $$
BEGIN
  IF x = 0 THEN
    RAISE EXCEPTION 'no %', x USING ERRCODE = 'check_violation', HINT = 'give another';
  END IF;
  RETURN 10 / x;
END $$;
CREATE FUNCTION outer_one(x int) RETURNS int LANGUAGE plpgsql AS $$
DECLARE
  y int;
BEGIN
  y := inner_one(x);
  PERFORM inner_one(x - 1);
  RETURN y;
END $$;
SELECT outer_one(0);
SELECT outer_one(1);
SELECT outer_one(2);
SELECT id FROM item WHERE outer_one(id - 1) > 0;
CREATE FUNCTION caught(x int) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO item VALUES (50 + x, 'undone');
  RETURN outer_one(x);
EXCEPTION WHEN check_violation THEN
  RETURN 'caught ' || SQLERRM || (SELECT count(*) FROM item WHERE id >= 50);
END $$;
SELECT caught(0), caught(3);
SELECT id, caught(id) FROM item WHERE id < 3 ORDER BY id;
SELECT id, name FROM item WHERE id >= 50 ORDER BY id;

-- Recursion.
CREATE FUNCTION fact(n int) RETURNS numeric LANGUAGE plpgsql AS $$
BEGIN
  IF n <= 1 THEN RETURN 1; END IF;
  RETURN n * fact(n - 1);
END $$;
SELECT fact(20);

-- Functions in PL/pgSQL for any type.
CREATE FUNCTION either(a anyelement, b anyelement) RETURNS anyelement LANGUAGE plpgsql AS $$
DECLARE
  result ALIAS FOR $0;
BEGIN
  result := coalesce(a, b);
  RETURN result;
END $$;
SELECT either(NULL, 5), either('a'::text, 'b'), pg_typeof(either(1.5, 2.0));

-- Functions in SQL with several statements.
CREATE FUNCTION several(a int) RETURNS int LANGUAGE sql AS $$
  UPDATE item SET price = price + a WHERE id = 1;
  INSERT INTO item VALUES (a, 'several');
  SELECT id FROM item WHERE id = several.a;
$$;
SELECT several(80);
SELECT * FROM item WHERE id IN (1, 80) ORDER BY id;

-- Procedures.
CREATE PROCEDURE fill(n int, INOUT total int DEFAULT 0) LANGUAGE plpgsql AS $$
BEGIN
  FOR i IN 1..n LOOP
    INSERT INTO item VALUES (1000 + i, 'filled');
    total := total + i;
    IF i % 2 = 0 THEN COMMIT; ELSE ROLLBACK; END IF;
  END LOOP;
END $$;
CALL fill(4);
CALL fill(0, 7);
SELECT id FROM item WHERE id > 1000 ORDER BY id;
BEGIN;
CALL fill(1);
ROLLBACK;
DO $$
DECLARE
  t int := 5;
BEGIN
  CALL fill(0, t);
  RAISE NOTICE '%', t;
  CALL fill(0, 6);
END $$;
CREATE PROCEDURE plain() LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE 'plain'; END $$;
CALL plain();
SELECT plain();
CALL add(1, 2);

-- Settings of a function's own.
CREATE FUNCTION path() RETURNS text SET search_path = pg_catalog LANGUAGE plpgsql AS $$ BEGIN RETURN current_setting('search_path'); END $$;
SELECT path(), current_setting('search_path');
SET client_min_messages = warning;
DROP SCHEMA fn CASCADE;

-- A cursor that is left open ends with its transaction. A default sees what is declared before it.
CREATE FUNCTION leaves_open(x int) RETURNS int LANGUAGE plpgsql AS $$
DECLARE y int := x + 1; x int := x * 10; c CURSOR FOR SELECT x + y;
BEGIN OPEN c; FETCH c INTO y; RETURN y; END $$;
SELECT leaves_open(1);
SELECT leaves_open(2);
DROP FUNCTION leaves_open;
