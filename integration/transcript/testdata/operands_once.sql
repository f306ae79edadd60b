-- An operand is computed once, however often its form needs the value. Each call of these functions gives a notice.
CREATE SCHEMA tr_operands_once;
SET search_path TO tr_operands_once;
CREATE TABLE payment (id int, amount int, note text);
CREATE TABLE refund (reason text) INHERITS (payment);
CREATE TYPE wrapped AS (p payment, n int);
CREATE DOMAIN positive AS payment CHECK ((VALUE).id > 0 AND (VALUE).amount > 0);
CREATE TABLE t (id int PRIMARY KEY, ok boolean, p payment, list payment[]);
INSERT INTO t VALUES (1, NULL, (1, 10, 'x')), (2, NULL, NULL);
CREATE FUNCTION pay(n int DEFAULT 1) RETURNS payment LANGUAGE plpgsql AS
  $$ DECLARE p payment; BEGIN RAISE NOTICE 'pay %', n; INSERT INTO payment VALUES (n, 10, 'x') RETURNING * INTO p; RETURN p; END $$;
CREATE FUNCTION say(n int DEFAULT 1) RETURNS int LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE 'say %', n; RETURN n; END $$;
CREATE FUNCTION pay_sql() RETURNS payment LANGUAGE sql AS $$ INSERT INTO payment VALUES (say(), 10, 'x') RETURNING * $$;
CREATE FUNCTION pay_inlined() RETURNS payment LANGUAGE sql AS $$ SELECT pay() $$;
CREATE FUNCTION pay_built() RETURNS payment LANGUAGE sql AS $$ SELECT ROW(say(), 10, 'x')::payment $$;
CREATE FUNCTION pay_stable(n int) RETURNS payment LANGUAGE plpgsql STABLE AS $$ BEGIN RAISE NOTICE 'stable %', n; RETURN (n, 10, 'x'::text); END $$;
CREATE FUNCTION pay_back() RETURNS refund LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE 'back'; RETURN (1, 10, 'x'::text, 'why'::text); END $$;
CREATE FUNCTION pay_out(OUT a int, OUT b int) LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE 'out'; a := 1; b := 2; END $$;
CREATE FUNCTION total(p payment) RETURNS int LANGUAGE sql AS $$ SELECT p.id + p.amount $$;
CREATE FUNCTION square(p payment) RETURNS int LANGUAGE sql AS $$ SELECT ($1).id * ($1).id $$;
CREATE FUNCTION total_strict(p payment) RETURNS int LANGUAGE sql STRICT AS $$ SELECT coalesce(p.id, 0) $$;
CREATE FUNCTION total_query(p payment) RETURNS bigint LANGUAGE sql AS $$ SELECT sum(p.id + g) FROM generate_series(1, 3) g $$;
CREATE FUNCTION total_nested(p payment) RETURNS int LANGUAGE sql AS $$ SELECT total(p) + square(p) $$;
CREATE FUNCTION total_of(n int) RETURNS int LANGUAGE sql AS $$ SELECT square(ROW(n, 1, 'x')::payment) $$;
CREATE FUNCTION total_pl(p payment) RETURNS int LANGUAGE plpgsql AS $$ BEGIN RETURN p.id + p.amount; END $$;
CREATE FUNCTION beside(n int, p payment) RETURNS int LANGUAGE sql AS $$ SELECT p.id + p.amount + n $$;
CREATE FUNCTION spread(p payment) RETURNS SETOF int LANGUAGE sql AS $$ VALUES (p.id), (p.amount) $$;
CREATE FUNCTION missing(p anyelement) RETURNS boolean LANGUAGE sql AS $$ SELECT p IS NULL $$;
CREATE PROCEDURE take(p payment) LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE 'took %', p; END $$;

-- IS NULL
SELECT pay() IS NOT NULL;
SELECT count(*) FROM payment;
SELECT pay(NULL) IS NULL, pay_sql() IS NOT NULL, pay_inlined() IS NOT NULL, pay_built() IS NOT NULL;
SELECT pay_out() IS NOT NULL;
SELECT id FROM t WHERE pay(id) IS NOT NULL;
SELECT id, pay_stable(id) IS NOT NULL FROM t;
SELECT id FROM t WHERE pay_stable(id) IS NOT NULL;
SELECT CASE WHEN id = 1 THEN pay(id) END IS NOT NULL FROM t;
SELECT CASE WHEN id = 1 THEN pay(id) IS NOT NULL END FROM t;
SELECT coalesce(p, pay(id)) IS NOT NULL FROM t;
SELECT (SELECT pay()) IS NOT NULL;
SELECT (SELECT pay(id)) IS NOT NULL FROM t;
SELECT (ARRAY[pay()])[1] IS NOT NULL;
SELECT (ROW(pay(), 1)::wrapped).p IS NOT NULL;
SELECT ROW(say(1), say(2)) IS NOT NULL;
SELECT pay()::positive IS NOT NULL;
SELECT json_populate_record(NULL::payment, json_build_object('id', say(), 'amount', 1, 'note', '')) IS NOT NULL;
SELECT a.id, b.id FROM t a LEFT JOIN t b ON b.id = 1 AND pay(a.id + b.id) IS NOT NULL WHERE a.id = 2;
SELECT count(*) FILTER (WHERE pay(id) IS NOT NULL), bool_and(pay(-id) IS NOT NULL) FROM t WHERE id = 1;
SELECT pay(id) IS NOT NULL, count(*) FROM t GROUP BY 1;
SELECT pay(id) IS NOT NULL FROM t WHERE id = 1 GROUP BY pay(id);
SELECT id FROM t GROUP BY id HAVING pay(id) IS NOT NULL ORDER BY 1;
SELECT id FROM t ORDER BY pay(id) IS NOT NULL, id;
SELECT bool_and(pay(id) IS NOT NULL) OVER () FROM t;
SELECT (array_agg(pay(id)))[1] IS NOT NULL FROM t;
VALUES (pay(1) IS NOT NULL), (pay(2) IS NOT NULL);

-- Comparisons
SELECT pay() = (1, 10, 'x')::payment, pay(2) <> pay(3), pay(4) < pay(5);
SELECT pay() IS DISTINCT FROM (1, 10, 'x')::payment, pay(2) IS NOT DISTINCT FROM pay(3);
SELECT pay(id) IS DISTINCT FROM t.p FROM t;
SELECT pay() IN ((2, 10, 'x')::payment, (3, 10, 'x')::payment, (1, 10, 'x')::payment);
SELECT pay() NOT IN ((2, 10, 'x')::payment, (3, 10, 'x')::payment);
SELECT pay() IN (pay(2), pay(3));
SELECT ROW(say(), 10, 'x')::payment IN ((2, 10, 'x')::payment, (3, 10, 'x')::payment);
SELECT pay() = ANY (ARRAY[(2, 10, 'x'), (1, 10, 'x')]::payment[]);
SELECT pay() IN (SELECT p FROM t);
SELECT say() IN (3, 2, 1), say(2) IN ((SELECT 3), (SELECT 4), 2);
SELECT say(id) IN (7, 8, id) FROM t;
SELECT CASE pay() WHEN (2, 10, 'x')::payment THEN 2 WHEN (1, 10, 'x')::payment THEN 1 END;
SELECT nullif(pay(), (2, 10, 'x')::payment), greatest(pay(2), pay(3)), coalesce(pay(4), pay(5));
SELECT (say(1), say(2)) < (1, 3), (say(3), say(4)) = (3, 4), (say(5), say(6)) IS DISTINCT FROM (5, 6);
-- These fields are compared by functions, and the first that differ decide.
SELECT (date '2020-01-01' + say(1), date '2020-01-01' + say(2), say(3)) < (timestamptz '2020-01-02', timestamptz '2020-01-03', 4);
SELECT (date '2020-01-01' + say(1), date '2020-01-01' + say(2), say(3)) < (timestamptz '2020-01-01', timestamptz '2020-01-03', 4);
SELECT (pay(), say(2)) <= ((1, 10, 'x')::payment, 2);
SELECT (date '2020-01-01' + say(1), 2) < (SELECT timestamptz '2020-01-05', 3);
SELECT (date '2020-01-01' + say(1), 2) < ALL (SELECT timestamptz '2020-01-05', 3);
SELECT cume_dist(1) WITHIN GROUP (ORDER BY say(id)), rank(2, 2) WITHIN GROUP (ORDER BY say(id + 10), id) FROM t WHERE id = 2;

-- Casts and fields
SELECT pay_back()::payment;
SELECT total(pay_back());
SELECT pay()::text, to_json(pay(2)), (pay(3)).amount, amount(pay(4));
SELECT ROW(pay(), 1)::wrapped, ROW(say(), 1, 'x')::payment::positive;
SELECT r FROM (SELECT ROW(say(), 2) r) s;
SELECT (r).f1 = (r).f1 AS same, r::text = ROW((r).f1, 2)::text AS whole FROM (SELECT ROW(random(), say(2)) r) s;
WITH s AS (SELECT ROW(say(id), 2) r FROM t) SELECT r, (r).f1 FROM s;
SELECT (p).id, (p).amount, p IS NULL FROM (SELECT pay() p) s;
SELECT *, p IS NULL FROM pay() p;
SELECT t.id, p.amount, p FROM t, pay(t.id) p;

-- Arguments
SELECT total(pay());
SELECT total(pay(id)) FROM t;
SELECT square(pay(id)), total_strict(pay(2)), total_query(pay(3)), total_nested(pay(4)), total_pl(pay(5)), missing(pay(NULL)) FROM t WHERE id = 1;
SELECT total_pl(pay());
CREATE CAST (payment AS int) WITH FUNCTION total(payment);
CREATE OPERATOR ## (FUNCTION = beside, LEFTARG = int, RIGHTARG = payment);
SELECT pay(id)::int, 1 ## pay(2) FROM t WHERE id = 1;
SELECT beside(say(id), pay(2)) FROM t WHERE id = 1;
SELECT square(ROW(say(id), 1, 'x')::payment), total_of(say(2)) FROM t WHERE id = 1;
SELECT total(pay_stable(id)) FROM t;
SELECT spread(pay());
SELECT * FROM spread(pay());
SELECT * FROM total(pay());
CALL take(pay());

-- Writes
INSERT INTO t VALUES (3, pay() IS NOT NULL, pay_back());
INSERT INTO t SELECT 4, pay() IS NOT NULL RETURNING pay(id) IS NOT NULL;
INSERT INTO t VALUES (4) ON CONFLICT (id) DO UPDATE SET ok = pay(2) IS NOT NULL WHERE pay() IS NOT NULL;
UPDATE t SET ok = pay(id) IS NOT NULL, p.amount = total(pay(2)) WHERE id = 1;
MERGE INTO t USING (VALUES (3)) v (id) ON t.id = v.id WHEN MATCHED AND pay() IS NOT NULL THEN UPDATE SET ok = pay(2) IS NULL;
DELETE FROM t WHERE id > 2 AND pay(id) IS NOT NULL;
CREATE SEQUENCE s;
CREATE FUNCTION drawn() RETURNS payment LANGUAGE sql AS $$ SELECT json_populate_record(NULL::payment, json_build_object('id', nextval('s'), 'amount', 1, 'note', '')) $$;
INSERT INTO t VALUES (5, drawn() IS NOT NULL), (6, drawn() IS NOT NULL);
UPDATE t SET ok = drawn() IS NOT NULL WHERE id = 5;
DELETE FROM t WHERE id > 4;
SELECT last_value FROM s;

-- Definitions
CREATE TABLE defined (id int, ok boolean DEFAULT (pay() IS NOT NULL), p payment DEFAULT pay_back()::payment, CHECK (pay(id) IS NOT NULL));
INSERT INTO defined (id) VALUES (7);
SELECT pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = 'defined'::regclass ORDER BY adnum;
DROP TABLE defined;
CREATE TABLE listed (id int CHECK (pay(id) IN ((7, 1, '')::payment, '(8,1,x)', (1, 10, 'x')::payment)));
INSERT INTO listed VALUES (1);
CREATE VIEW writable AS SELECT id, ok, say(id) AS n, pay(id) AS p FROM t;
UPDATE writable SET ok = n = n WHERE id = 1 RETURNING p IS NULL;
CREATE VIEW above AS SELECT id, ok, p IS NULL AS missing FROM writable;
UPDATE above SET ok = missing WHERE id = 1 RETURNING missing;
CREATE DOMAIN paid_id AS int CHECK (pay(VALUE) IS NOT NULL);
SELECT 4::paid_id;
CREATE VIEW paid AS SELECT id, pay(id) IS NOT NULL AS ok, total(pay(-id)) FROM t WHERE id = 1;
SELECT * FROM paid;
CREATE TABLE altered AS SELECT id, id AS n FROM t ORDER BY id;
ALTER TABLE altered ADD COLUMN ok boolean DEFAULT (pay() IS NOT NULL);
ALTER TABLE altered ADD COLUMN drawn boolean DEFAULT (drawn() IS NOT NULL);
ALTER TABLE altered ALTER n TYPE boolean USING drawn() IS NOT NULL;
ALTER TABLE altered ALTER drawn DROP DEFAULT, ALTER drawn TYPE int USING ((date '2020-01-01' + nextval('s')::int, 1) < (timestamptz '2020-01-01', 2))::int;
ALTER TABLE altered ADD CHECK ((date '2020-01-01' + say(id), 1) > (timestamptz '2021-01-01', 2) IS NOT NULL);
SELECT last_value FROM s;
CREATE FUNCTION fired() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RETURN NEW; END $$;
CREATE TRIGGER paid BEFORE INSERT ON altered FOR EACH ROW WHEN (pay(NEW.id) IS NOT NULL) EXECUTE FUNCTION fired();
INSERT INTO altered VALUES (8, true, true, 1);

-- PL/pgSQL
DO $$
DECLARE
  ok boolean := pay(1) IS NOT NULL;
  p payment;
  r record;
  list payment[];
BEGIN
  IF pay(2) IS NOT NULL THEN ok := pay(3) IN ((1, 1, '')::payment, (2, 2, '')::payment); END IF;
  WHILE pay(NULL) IS NULL LOOP END LOOP;
  CASE pay(4) WHEN (1, 10, 'x')::payment THEN NULL; WHEN (4, 10, 'x')::payment THEN NULL; END CASE;
  p := pay(5);
  r := pay(6);
  p := pay_back();
  p.amount := total(pay(7));
  list[say(1)].amount := 5;
  SELECT pay(8) IS NOT NULL INTO ok;
  PERFORM total(pay(9));
  ASSERT pay(10) IS NOT NULL;
  RAISE NOTICE '% %', list, pay(11) IS NOT NULL;
END $$;
CREATE FUNCTION passed_on() RETURNS payment LANGUAGE plpgsql AS $$ BEGIN RETURN pay(); END $$;
CREATE FUNCTION all_passed_on() RETURNS SETOF payment LANGUAGE plpgsql AS $$ BEGIN RETURN NEXT pay(2); END $$;
SELECT passed_on() IS NOT NULL, all_passed_on() IS NOT NULL;

-- PostgreSQL repeats these.
SELECT say() BETWEEN 0 AND 2;
SELECT pay() BETWEEN (0, 0, '')::payment AND (2, 0, '')::payment;
SELECT 1 BETWEEN SYMMETRIC say(2) AND say(0);
SELECT (pay()).*;
SELECT (pay(id)).* FROM t WHERE id = 1;
SELECT (say(), 1) IN ((2, 1), (3, 1));
SELECT say(5) IN (id, id + 1) FROM t WHERE id = 1;

-- All grouping sets see the same rows with the same values, so a total is the sum of its groups.
CREATE TABLE sales AS SELECT g % 3 AS a, g % 2 AS b, g FROM generate_series(1, 60) g;
SELECT sum(n) FILTER (WHERE a IS NOT NULL) = sum(n) FILTER (WHERE a IS NULL) AS adds_up
  FROM (SELECT a, sum((random() * 1e6)::int) n FROM sales GROUP BY ROLLUP (a)) s;
SELECT sum(n) FILTER (WHERE a IS NOT NULL) = sum(n) FILTER (WHERE a IS NULL) AS adds_up
  FROM (SELECT a, sum(g) n FROM sales WHERE random() < 0.9 GROUP BY ROLLUP (a)) s;
SELECT sum(n) FILTER (WHERE a IS NOT NULL) = sum(n) FILTER (WHERE a IS NULL) AS adds_up
  FROM (SELECT a, sum(g) FILTER (WHERE random() < 0.9) n FROM sales GROUP BY ROLLUP (a)) s;
SELECT sum(n) FILTER (WHERE b IS NOT NULL) = sum(n) FILTER (WHERE b IS NULL) AS adds_up
  FROM (SELECT b, sum(r) n FROM (SELECT a, b, (random() * 1e6)::int r FROM sales) v GROUP BY a, ROLLUP (b)) s;
SELECT count(DISTINCT k) FROM (SELECT nextval('s') k, b FROM sales GROUP BY ROLLUP (1, 2)) s;
SELECT a, sum(say(g)), grouping(a) FROM sales WHERE g <= 2 GROUP BY ROLLUP (a) ORDER BY 1;
SELECT a, sum(say(g)) FILTER (WHERE b = 1) FROM sales WHERE g <= 2 GROUP BY ROLLUP (a) ORDER BY 1;
SELECT a, sum(say(g)) FILTER (WHERE g IN (SELECT id FROM t WHERE id = b)) FROM sales WHERE g <= 3 GROUP BY ROLLUP (a) ORDER BY 1;
SELECT a, count(*) FROM sales WHERE g <= 2 AND say(g) > 5 GROUP BY ROLLUP (a) ORDER BY 1;
SELECT a, (SELECT sum(say(g))) FROM sales WHERE g <= 2 GROUP BY ROLLUP (a) HAVING sum(g) > 1 ORDER BY 1;
SELECT b, array_agg(DISTINCT (g + random() / 9)::int), string_agg(g::text, ',' ORDER BY g + random() / 9 DESC), rank(b) WITHIN GROUP (ORDER BY g + random() / 9)
  FROM sales WHERE g <= 4 GROUP BY ROLLUP (b) ORDER BY 1;
SELECT id, (SELECT array_agg(n ORDER BY n) FROM (SELECT sum(g + (random() / 9)::int) n FROM sales WHERE g <= t.id GROUP BY ROLLUP (a)) s) FROM t ORDER BY id;
SELECT count(*) FROM sales WHERE random() < 2 GROUP BY GROUPING SETS ((), ());
SET client_min_messages TO warning;
DROP SCHEMA tr_operands_once CASCADE;
