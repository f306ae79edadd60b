-- Aggregates, operators, casts and extended statistics that a schema declares.
CREATE SCHEMA own;
SET search_path = own;
CREATE TABLE t (id int PRIMARY KEY, g int, n int, s text);
INSERT INTO t VALUES (1, 1, 3, 'c'), (2, 1, NULL, 'a'), (3, 1, 3, 'b'), (4, 2, 5, NULL), (5, 2, 7, 'a'), (6, 3, NULL, NULL);
CREATE FUNCTION times(numeric, int) RETURNS numeric LANGUAGE sql STRICT IMMUTABLE AS 'SELECT $1 * $2';
CREATE AGGREGATE product(int) (sfunc = times, stype = numeric, initcond = '1');
CREATE FUNCTION first_of(anyelement, anyelement) RETURNS anyelement LANGUAGE sql STRICT IMMUTABLE AS 'SELECT $1';
CREATE AGGREGATE first(anyelement) (sfunc = first_of, stype = anyelement, parallel = safe);
CREATE FUNCTION middle(numeric[]) RETURNS numeric LANGUAGE sql IMMUTABLE AS 'SELECT avg(v) FROM (SELECT v FROM unnest($1) v WHERE v IS NOT NULL ORDER BY 1 LIMIT 1 OFFSET 1) x';
CREATE AGGREGATE second(numeric) (sfunc = array_append, stype = numeric[], finalfunc = middle, initcond = '{}');
CREATE AGGREGATE gather(anycompatible) (sfunc = array_append, stype = anycompatiblearray, initcond = '{}');
CREATE FUNCTION glue(state text, n int, s text) RETURNS text LANGUAGE plpgsql AS $$ BEGIN RETURN concat(state, '(', n, s, ')'); END $$;
CREATE AGGREGATE glued(int, text) (sfunc = glue, stype = text);
CREATE AGGREGATE rows(*) (sfunc = int8inc, stype = int8, initcond = 0);
CREATE AGGREGATE oldsum (basetype = int4, sfunc1 = int4pl, stype1 = int4);
CREATE TYPE tally AS (total int, n int);
CREATE FUNCTION tally_up(t tally, v int) RETURNS tally LANGUAGE plpgsql STRICT AS $$ BEGIN t.total := t.total + v; t.n := t.n + 1; RETURN t; END $$;
CREATE FUNCTION tally_mean(t tally) RETURNS int LANGUAGE sql AS 'SELECT t.total / nullif(t.n, 0)';
CREATE AGGREGATE tallied(int) (sfunc = tally_up, stype = tally, initcond = '(0,0)');
CREATE AGGREGATE mean(int) (sfunc = tally_up, stype = tally, initcond = '(0,0)', finalfunc = tally_mean);
SELECT g, product(n), first(s ORDER BY id DESC), second(n), gather(s ORDER BY s), glued(n, s ORDER BY id), rows(*), oldsum(n), tallied(n), mean(n) FROM t GROUP BY g ORDER BY g;
SELECT product(n), first(s), gather(n), rows(*), oldsum(n), mean(n) FROM t WHERE false;
SELECT product(DISTINCT n), gather(DISTINCT s), glued(DISTINCT g, 'x'), product(n) FILTER (WHERE g = 2) FROM t;
SELECT g FROM t GROUP BY g HAVING product(n) > 5 ORDER BY product(n) DESC;
SELECT g, product(n) FROM t GROUP BY ROLLUP (g) ORDER BY 1;
SELECT id, product(n) OVER (ORDER BY id), glued(n, s) OVER (PARTITION BY g ORDER BY id ROWS 1 PRECEDING), gather(id) OVER (ORDER BY id ROWS BETWEEN 1 FOLLOWING AND 2 FOLLOWING) FROM t ORDER BY id;
CREATE FUNCTION log_in(text, int) RETURNS text LANGUAGE sql AS $$ SELECT $1 || '+' || $2 $$;
CREATE FUNCTION log_out(text, int) RETURNS text LANGUAGE sql AS $$ SELECT $1 || '-' || $2 $$;
CREATE AGGREGATE logged(int) (sfunc = log_in, stype = text, initcond = 'p', msfunc = log_in, minvfunc = log_out, mstype = text, minitcond = 'm');
SELECT logged(id) OVER (ORDER BY id ROWS 2 PRECEDING), logged(id) OVER (ORDER BY id) FROM t;
CREATE TABLE sums AS SELECT g, glued(n, s ORDER BY id), product(n) FROM t GROUP BY g;
INSERT INTO sums SELECT 9, glued(n, s ORDER BY id), product(n) FROM t;
UPDATE sums SET product = (SELECT mean(n) FROM t) WHERE g = 3;
SELECT * FROM sums ORDER BY g;
CREATE VIEW products AS SELECT g, product(n), first(s ORDER BY id) FROM t GROUP BY g;
SELECT * FROM products ORDER BY g;
SELECT pg_get_viewdef('products');
SELECT aggfnoid, aggkind, aggtransfn, aggfinalfn, aggminvtransfn, aggtranstype::regtype, agginitval, prorettype::regtype, proparallel FROM pg_aggregate JOIN pg_proc p ON p.oid = aggfnoid WHERE pronamespace = 'own'::regnamespace ORDER BY proname;
CREATE AGGREGATE bad(int) (sfunc = times);
CREATE AGGREGATE bad(int) (sfunc = times, stype = text);
CREATE AGGREGATE bad(int) (sfunc = times, stype = numeric);
CREATE AGGREGATE bad(int) (sfunc = times, stype = numeric, initcond = 'x');
CREATE AGGREGATE bad(int) (sfunc = first_of, stype = anyelement);
CREATE AGGREGATE product(int) (sfunc = int4mul, stype = int);
CREATE OR REPLACE AGGREGATE product(int) (sfunc = int4mul, stype = int);
CREATE OR REPLACE AGGREGATE product(int) (sfunc = times, stype = numeric, initcond = '2');
SELECT * FROM products ORDER BY g;
DROP FUNCTION product(int);
DROP AGGREGATE times(numeric, int);
DROP FUNCTION times;
ALTER AGGREGATE oldsum(int) RENAME TO newsum;
COMMENT ON AGGREGATE newsum(int) IS 'adds';
SELECT newsum(n), obj_description('newsum'::regproc, 'pg_proc') FROM t;
DROP AGGREGATE rows(*), newsum(int);
DROP AGGREGATE IF EXISTS rows(*), newsum(int), newsum(nothing);

-- Operators.
CREATE FUNCTION near(int, int) RETURNS bool LANGUAGE sql IMMUTABLE AS 'SELECT abs($1 - $2) <= 1';
CREATE FUNCTION far(a int, b int) RETURNS bool LANGUAGE plpgsql IMMUTABLE AS 'BEGIN RETURN abs(a - b) > 1; END';
CREATE OPERATOR ~= (leftarg = int, rightarg = int, function = near, commutator = ~=, negator = !~=, restrict = eqsel);
SELECT 1 !~= 2;
CREATE OPERATOR !~= (leftarg = int, rightarg = int, procedure = far, negator = ~=);
CREATE OPERATOR !! (rightarg = int8, function = factorial);
CREATE FUNCTION tally_add(a tally, b tally) RETURNS tally LANGUAGE sql AS 'SELECT a.total + b.total, a.n + b.n';
CREATE OPERATOR + (leftarg = tally, rightarg = tally, function = tally_add);
SELECT 1 ~= 2, 1 OPERATOR(own.!~=) 2, !! 5, (1,2)::tally + '(3,4)', 3 ~= ANY (ARRAY[1, 4]), 3 !~= ALL (ARRAY[1, 4]), 9 !~= ALL (SELECT id FROM t);
SELECT id FROM t WHERE n ~= id OR n !~= 6 ORDER BY id;
DELETE FROM sums WHERE g !~= ALL (ARRAY[1, 2, 3]) RETURNING g;
CREATE TABLE close (a int, b int, CHECK (a ~= b), CHECK (a !~= 100));
CREATE INDEX close_a ON close (a) WHERE a ~= 0;
INSERT INTO close VALUES (1, 2);
INSERT INTO close VALUES (1, 3);
INSERT INTO close VALUES (100, 100);
CREATE VIEW neighbours AS SELECT id, !! id AS f FROM t WHERE id ~= n + 1 OR id !~= ALL (ARRAY[1, 2]);
SELECT pg_get_viewdef('neighbours', true), pg_get_indexdef('close_a'::regclass);
SELECT oid::regoperator, oprcode, oprresult::regtype, oprcom::regoperator, oprnegate::regoperator, oprrest FROM pg_operator WHERE oprnamespace = 'own'::regnamespace ORDER BY oprname;
COMMENT ON OPERATOR ~= (int, int) IS 'nearly';
ALTER OPERATOR ~= (int, int) SET (restrict = NONE, join = eqjoinsel);
RESET search_path;
SELECT 1 ~= 2;
SELECT * FROM own.neighbours ORDER BY id;
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conrelid = 'own.close'::regclass ORDER BY 1;
SET search_path = own;
DROP OPERATOR !! (NONE, int8);
DROP FUNCTION tally_add;
CREATE OPERATOR ~= (leftarg = int, rightarg = int, function = near);
CREATE OPERATOR ## (leftarg = int, function = abs);
CREATE OPERATOR ## (leftarg = text, rightarg = int, function = near);
DROP OPERATOR ## (int, int);
-- A plan gives way to an operator that fits better.
PREPARE half AS SELECT 7::int2 / 2.0::float4 > 3;
EXECUTE half;
CREATE FUNCTION nought(int2, float4) RETURNS float8 LANGUAGE sql AS 'SELECT 0';
CREATE OPERATOR / (leftarg = int2, rightarg = float4, function = nought);
SELECT 7::int2 / 2.0::float4 > 3;
DROP FUNCTION nought CASCADE;
DEALLOCATE half;

-- Casts.
CREATE TYPE mood AS ENUM ('sad', 'glad');
CREATE TABLE moods (m mood);
INSERT INTO moods VALUES ('glad'::varchar);
CREATE CAST (varchar AS mood) WITH INOUT AS IMPLICIT;
INSERT INTO moods VALUES ('glad'::varchar);
SELECT * FROM moods WHERE m = 'glad'::varchar::mood;
CREATE FUNCTION score(mood) RETURNS int LANGUAGE sql IMMUTABLE AS $$ SELECT CASE $1 WHEN 'sad' THEN -1 ELSE 1 END $$;
CREATE CAST (mood AS int) WITH FUNCTION score(mood) AS ASSIGNMENT;
SELECT m::int FROM moods;
SELECT m + 1 FROM moods;
INSERT INTO close SELECT m, m FROM moods RETURNING *;
CREATE CAST (tally AS int) WITH FUNCTION tally_mean(tally) AS IMPLICIT;
SELECT abs(tallied(n)), tallied(n) * 2 FROM t;
CREATE VIEW scores AS SELECT m::int AS score FROM moods;
COMMENT ON CAST (mood AS int) IS 'scores';
SELECT castsource::regtype, casttarget::regtype, castfunc::regproc, castcontext, castmethod FROM pg_cast WHERE oid >= 16384 ORDER BY oid;
CREATE CAST (mood AS int) WITH INOUT;
CREATE CAST (mood AS text) WITH FUNCTION score(mood);
DROP FUNCTION score;
DROP CAST (tally AS int);
DROP CAST (tally AS int);
DROP CAST IF EXISTS (tally AS int);
SELECT * FROM scores;

-- Extended statistics.
CREATE STATISTICS t_all ON g, n FROM t;
CREATE STATISTICS t_some (ndistinct) ON n, g, lower(s) FROM t;
CREATE STATISTICS IF NOT EXISTS t_all ON g, n FROM t;
CREATE STATISTICS bad ON g FROM t;
CREATE STATISTICS bad ON g, g FROM t;
CREATE STATISTICS bad ON g, product FROM products;
ALTER STATISTICS t_all SET STATISTICS 50;
ALTER STATISTICS t_some RENAME TO t_few;
COMMENT ON STATISTICS t_few IS 'few';
CREATE TABLE u (LIKE t INCLUDING STATISTICS);
ALTER TABLE u RENAME s TO z;
SELECT pg_get_statisticsobjdef(oid), stxstattarget, stxkind FROM pg_statistic_ext ORDER BY stxname;
ALTER TABLE u DROP z;
SELECT stxname FROM pg_statistic_ext ORDER BY 1;
DROP TABLE u;
DROP STATISTICS nothing;

-- What tunes PostgreSQL is kept.
CREATE TABLE tuned (id int NOT NULL, s text COMPRESSION pglz, u int);
CREATE UNIQUE INDEX tuned_id ON tuned (id);
CREATE INDEX tuned_s ON tuned (lower(s)) WITH (fillfactor = 50, deduplicate_items = off);
ALTER TABLE tuned ALTER id SET (n_distinct = -1, n_distinct_inherited = 5), ALTER s SET STORAGE external, ALTER s SET STATISTICS 500, REPLICA IDENTITY USING INDEX tuned_id;
ALTER TABLE tuned ALTER id RESET (n_distinct_inherited);
ALTER INDEX tuned_s ALTER 1 SET STATISTICS 10;
ALTER INDEX tuned_s RESET (fillfactor);
ALTER TABLE t REPLICA IDENTITY FULL;
ALTER TABLE tuned REPLICA IDENTITY USING INDEX tuned_s;
ALTER TABLE tuned ALTER id SET STORAGE main;
ALTER TABLE tuned ALTER id SET (x = 1);
ALTER VIEW scores SET (security_invoker = true, security_barrier);
ALTER VIEW scores RESET (security_barrier);
ALTER VIEW products SET (check_option = local);
SELECT attname, attstattarget, attstorage, attcompression, attoptions FROM pg_attribute WHERE attrelid IN ('tuned'::regclass, 'tuned_s'::regclass) AND attnum > 0 ORDER BY 1;
SELECT relname, relreplident, reloptions FROM pg_class WHERE relname IN ('t', 'tuned', 'tuned_s', 'scores') AND relnamespace = 'own'::regnamespace ORDER BY 1;
CREATE FUNCTION here() RETURNS text LANGUAGE plpgsql SET search_path FROM CURRENT AS $$ BEGIN RETURN current_setting('search_path'); END $$;
CREATE FUNCTION there() RETURNS text LANGUAGE sql SET search_path = pg_catalog AS $$ SELECT current_setting('search_path') || current_schema $$;
SELECT there();
DROP FUNCTION there;
\da
\do
\dC mood
\dX
\d t
\d+ tuned

-- What the session completes.
PREPARE some_rows(int) AS SELECT id, s FROM t WHERE g = $1;
CREATE TABLE made (a) AS EXECUTE some_rows(1 + 1);
CREATE TABLE unfilled AS EXECUTE some_rows(1) WITH NO DATA;
SELECT * FROM made UNION ALL SELECT * FROM unfilled ORDER BY 1;
DEALLOCATE some_rows;
CREATE TABLE days (d date) PARTITION BY RANGE (d);
CREATE TABLE days1 PARTITION OF days FOR VALUES FROM (MINVALUE) TO (date '2020-01-01' + interval '1 month');
CREATE TABLE days2 (d date);
ALTER TABLE days ATTACH PARTITION days2 FOR VALUES FROM (make_date(2020, 2, 1)) TO (to_date('2021', 'YYYY'));
CREATE TABLE days3 PARTITION OF days FOR VALUES FROM (max(1)) TO (MAXVALUE);
SELECT pg_get_expr(relpartbound, oid) FROM pg_class WHERE relname ~ '^days.' ORDER BY relname;

-- Other values for a key under a foreign key.
CREATE TABLE parent (id int PRIMARY KEY);
CREATE TABLE child (id int REFERENCES parent ON UPDATE CASCADE);
INSERT INTO parent VALUES (1), (2);
INSERT INTO child VALUES (2);
ALTER TABLE parent ALTER id TYPE bigint USING id * 2;
ALTER TABLE parent ALTER id TYPE bigint USING id * 2;
ALTER TABLE parent ALTER id TYPE text;
UPDATE parent SET id = id + 10;
SELECT * FROM child;

DROP FUNCTION score CASCADE;
DROP COLLATION IF EXISTS nothing;
DROP EVENT TRIGGER IF EXISTS nothing;
DROP FOREIGN TABLE IF EXISTS nothing, nowhere.nothing;
DROP OPERATOR CLASS IF EXISTS nothing USING btree;
DROP PUBLICATION IF EXISTS nothing;
DROP RULE IF EXISTS nothing ON t;
DROP SERVER IF EXISTS nothing CASCADE;
DROP SERVER nothing;
DROP TEXT SEARCH PARSER IF EXISTS nothing;
RESET search_path;
SELECT own.here();
SET client_min_messages = warning;
DROP SCHEMA own CASCADE;
SELECT count(*) FROM pg_cast WHERE oid >= 16384;
