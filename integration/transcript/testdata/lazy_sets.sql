-- In a select list, a function in SQL that returns a set computes each row when the query wants it.
CREATE SCHEMA tr_lazy_sets;
SET search_path TO tr_lazy_sets;
CREATE SEQUENCE s;
CREATE TABLE t AS SELECT generate_series(1, 5) AS id, 0 AS v;
CREATE TABLE calls (n int);
CREATE FUNCTION draws() RETURNS SETOF bigint LANGUAGE sql AS $$ SELECT nextval('s') FROM t $$;
SELECT draws() LIMIT 2;
SELECT currval('s');
SELECT draws(), currval('s');
SELECT draws(), draws() LIMIT 2;
SELECT EXISTS (SELECT draws()), (SELECT draws() LIMIT 1), currval('s');
SELECT id, (SELECT draws() + id LIMIT 1) FROM t;
-- In FROM it computes all of them.
SELECT * FROM draws() LIMIT 1;
SELECT currval('s');
-- The statements before the last run at once, and so does a last one that writes.
CREATE FUNCTION first_logs() RETURNS SETOF int LANGUAGE sql AS $$ INSERT INTO calls VALUES (1); SELECT 6 / (3 - id) FROM t $$;
SELECT first_logs() LIMIT 2;
SELECT first_logs();
CREATE FUNCTION writes() RETURNS SETOF int LANGUAGE sql AS $$ INSERT INTO calls SELECT id FROM t RETURNING n $$;
SELECT writes() LIMIT 1;
SELECT count(*) FROM calls;
-- Rows, records, no rows, NULL for a strict function, void, and a polymorphic function that calls itself
CREATE FUNCTION whole(least_id int) RETURNS SETOF t STRICT LANGUAGE sql AS $$ SELECT 1; SELECT * FROM t WHERE id >= least_id $$;
SELECT whole(4), (whole(4)).*;
SELECT whole(9);
SELECT whole(NULL);
CREATE FUNCTION pairs(OUT a int, OUT b text) RETURNS SETOF record LANGUAGE sql AS $$ SELECT 1; SELECT id, 'x' || id FROM t $$;
SELECT pairs() LIMIT 2;
CREATE FUNCTION records() RETURNS SETOF record LANGUAGE sql AS $$ SELECT 1; SELECT id, v FROM t $$;
SELECT records() LIMIT 2;
CREATE FUNCTION nothing() RETURNS SETOF void LANGUAGE sql AS $$ DELETE FROM calls $$;
SELECT nothing();
CREATE FUNCTION again(x anyelement, n int) RETURNS SETOF anyelement LANGUAGE sql AS $$ SELECT x UNION ALL SELECT again(x, n - 1) WHERE n > 1 $$;
SELECT again('a'::text, 3), again(1.5, 1000000) LIMIT 4;
-- The function has its own settings for each row, and the query around it keeps its own.
CREATE FUNCTION hours() RETURNS SETOF text LANGUAGE sql SET timezone = 'Asia/Tokyo' AS $$
  SELECT current_setting('timezone') || extract(hour FROM to_timestamp(v * 0)) FROM t WHERE id <= 3 $$;
SET timezone = 'UTC';
SELECT hours(), current_setting('timezone');
BEGIN;
UPDATE t SET v = 1;
SELECT extract(hour FROM to_timestamp(length(hours()) * 0)), hours() FROM t WHERE id = 1;
ALTER FUNCTION hours STABLE;
SELECT extract(hour FROM to_timestamp(length(hours()) * 0)), hours() FROM t WHERE id = 1;
ROLLBACK;
-- It keeps its snapshot while the transaction writes, also in a cursor and across savepoints.
CREATE FUNCTION bump(n int) RETURNS int LANGUAGE plpgsql AS $$ BEGIN UPDATE t SET v = v + 1; RETURN n; END $$;
CREATE FUNCTION vs() RETURNS SETOF int LANGUAGE sql AS $$ SELECT 1; SELECT v FROM t $$;
CREATE FUNCTION drawn_vs() RETURNS SETOF int LANGUAGE sql AS $$ SELECT v + 0 * nextval('s')::int FROM t $$;
BEGIN;
UPDATE t SET v = 10;
SELECT bump(vs());
SELECT bump(drawn_vs());
DECLARE c NO SCROLL CURSOR WITH HOLD FOR SELECT vs(), drawn_vs(), currval('s');
FETCH 1 c;
SAVEPOINT a;
UPDATE t SET v = 0;
FETCH 1 c;
ROLLBACK TO a;
SELECT nextval('s');
FETCH 1 c;
COMMIT;
FETCH ALL c;
CLOSE c;
INSERT INTO t SELECT drawn_vs(), 0;
SELECT count(*), sum(id) FROM t;
BEGIN ISOLATION LEVEL SERIALIZABLE;
SELECT bump(drawn_vs()), currval('s') LIMIT 2;
COMMIT;
DO $$
DECLARE r record;
BEGIN
  FOR r IN SELECT draws() LIMIT 3 LOOP
    RAISE NOTICE '% %', r.draws, currval('s');
    COMMIT;
  END LOOP;
END $$;
RESET timezone;
-- A composite value is NULL as a whole where its function has ended before another.
CREATE TYPE pair AS (a int, b text);
CREATE FUNCTION pairs() RETURNS SETOF pair LANGUAGE sql AS $$ VALUES (1, 'a'), (NULL, NULL) $$;
SELECT pairs(), to_json(pairs()), jsonb_each('{"a": 1}'), generate_series(1, 3);
SET client_min_messages TO warning;
DROP SCHEMA tr_lazy_sets CASCADE;
