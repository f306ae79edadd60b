-- Works with what fill1.sql has made. Statements that must fail say so.

-- Each index finds the values that it was given.
SELECT s.id,
  (SELECT array_agg(id) FROM app.scalars WHERE i8 = s.i8), (SELECT array_agg(id) FROM app.scalars WHERE f8 = s.f8),
  (SELECT array_agg(id) FROM app.scalars WHERE n = s.n), (SELECT array_agg(id) FROM app.scalars WHERE vc = s.vc AND c = s.c),
  (SELECT array_agg(id) FROM app.scalars WHERE by = s.by), (SELECT array_agg(id) FROM app.scalars WHERE u = s.u),
  (SELECT array_agg(id) FROM app.scalars WHERE d = s.d), (SELECT array_agg(id) FROM app.scalars WHERE tz = s.tz),
  (SELECT array_agg(id) FROM app.scalars WHERE tstz = s.tstz), (SELECT array_agg(id) FROM app.scalars WHERE iv = s.iv),
  (SELECT array_agg(id) FROM app.scalars WHERE jb = s.jb)
FROM app.scalars s ORDER BY id;
-- A value that is written now equals the one that was written then.
SELECT id, f4 = f4::text::real, f8 = f8::text::float8, n = n::text::numeric, c = c::text::char(5), d = d::text::date, tz = tz::text::timetz,
  tstz = tstz::text::timestamptz, iv = iv::text::interval, jb = jb::text::jsonb, u = u::text::uuid, by = by::text::bytea
FROM app.scalars ORDER BY id;
SELECT id, n = n::text::numeric[], t = t::text::text[], iv = iv::text::interval[], jb = jb::text::jsonb[], f8 = f8::text::float8[], tz = tz::text::timetz[],
  c = c::text::bpchar[], i4 = i4::text::int[], bounds[0], i2 @> '{7}' FROM app.arrays ORDER BY id;
SELECT id FROM app.scalars ORDER BY n;
SELECT id FROM app.scalars ORDER BY iv;
SELECT id FROM app.scalars ORDER BY jb;
SELECT id FROM app.scalars WHERE jb @> '{"a": [1]}';
SELECT id, jb -> 'a' -> 1, jsonb_path_query_first(jb, '$.b.c'), j ->> 'b' FROM app.scalars ORDER BY id;
SELECT * FROM app.totals ORDER BY id;
SELECT * FROM app.nested ORDER BY n;
SELECT * FROM app.mixed;
SELECT * FROM app.joined;
\d+ customers
\d+ app.orders
\d+ app.totals
\dn+
\dd
SELECT obj_description('customers'::regclass), col_description('customers'::regclass, 2);

-- Defaults, generated columns and constraints.
INSERT INTO customers (email, code) VALUES ('dee@example.org', 4) RETURNING *;
INSERT INTO app.orders (customer, quantity, price) VALUES (1, 3, 1.10) RETURNING *;
INSERT INTO app.events (what) VALUES ('x') RETURNING token IS NOT NULL, at = now(), day = CURRENT_DATE;
TRUNCATE app.events;
INSERT INTO customers (id, email, code) VALUES (10, 'BOB@example.org', 10); -- fails
INSERT INTO customers (id, email, code) VALUES (10, 'nowhere', 10); -- fails
INSERT INTO customers (id, email, code) VALUES (10, 'e@example.org', NULL); -- fails
INSERT INTO customers (id, email, code) VALUES (10, NULL, 10); -- fails
INSERT INTO customers (id, email, code, name) VALUES (10, 'e@example.org', 10, repeat('x', 21)); -- fails
INSERT INTO app.scalars (id, n) VALUES (5, 'NaN'); -- fails
INSERT INTO app.lines VALUES (99, 1); -- fails
INSERT INTO app.lines VALUES (1, 0); -- fails
INSERT INTO app.lines VALUES (1, 1, 'again') ON CONFLICT (o, position) DO UPDATE SET note = excluded.note RETURNING *;
INSERT INTO customers (id, email, code) VALUES (10, 'ANN@example.org', 10) ON CONFLICT (lower(email)) DO UPDATE SET points = 6 RETURNING *;
DELETE FROM app.orders WHERE id = 1; -- fails
UPDATE app.orders SET quantity = 100 WHERE id = 2; -- fails
UPDATE app.orders SET quantity = 4 WHERE id = 2 RETURNING total;
BEGIN;
UPDATE app.orders SET referrer = 77 WHERE id = 2;
COMMIT; -- fails
DELETE FROM customers WHERE id = 2;
UPDATE customers SET id = 30 WHERE id = 3;
SELECT id, customer, referrer FROM app.orders ORDER BY id;

-- Row types and their arrays.
SELECT (NULL::app.orders).total, (NULL::app.totals).name;
SELECT pg_typeof(o), pg_typeof(ARRAY[o]), ARRAY[o] FROM app.orders o WHERE id = 1;
SELECT '(1,one)'::app.keyless, '{"(2,two)"}'::app.keyless[], jsonb_populate_record(NULL::app.keyless, '{"a": 3}');
CREATE TABLE app.archive (line app.lines, lines app.lines[]);
INSERT INTO app.archive SELECT l, ARRAY[l] FROM app.lines l;
SELECT (line).note, lines[1].position FROM app.archive ORDER BY 1;
CREATE FUNCTION app.label(c customers) RETURNS text LANGUAGE sql AS $$ SELECT c.name || ' ' || c.tier $$;
CREATE FUNCTION app.orders_of(int) RETURNS SETOF app.orders LANGUAGE plpgsql AS $$
DECLARE o app.orders%ROWTYPE;
BEGIN
  FOR o IN SELECT * FROM app.orders WHERE customer = $1 ORDER BY id LOOP RETURN NEXT o; END LOOP;
END $$;
SELECT app.label(c), o.total FROM customers c, app.orders_of(c.id) o ORDER BY 1, 2;
DROP TABLE app.lines; -- fails

-- Other features that came later.
CREATE FUNCTION app.stamp() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN new.points := old.points + 1; RETURN new; END $$;
CREATE TRIGGER stamp BEFORE UPDATE ON customers FOR EACH ROW EXECUTE FUNCTION app.stamp();
UPDATE gold SET name = 'Anne' RETURNING *;
MERGE INTO app.keyless k USING (VALUES (1, 'copied'), (9, 'merged')) v(a, b) ON k.b = v.b
  WHEN MATCHED THEN UPDATE SET a = 8 WHEN NOT MATCHED THEN INSERT VALUES (v.a, v.b);
WITH gone AS (DELETE FROM app.keyless WHERE a = 0 RETURNING *) SELECT count(*) FROM gone;
SELECT a, count(*), count(DISTINCT ctid) FROM app.keyless GROUP BY ROLLUP (a) ORDER BY 1, 2;
CREATE MATERIALIZED VIEW app.kept AS SELECT * FROM app.totals;
CREATE INDEX ON app.orders USING gin (tags);
SELECT id FROM app.orders WHERE tags @> '{new}' ORDER BY id;
CREATE TYPE app.level AS ENUM ('low', 'high');
ALTER TABLE app.orders ADD COLUMN level app.level DEFAULT 'low', ADD COLUMN during int4range, ADD EXCLUDE USING gist (during WITH &&);
CREATE TABLE app.parted (a int, b text) PARTITION BY RANGE (a);
ALTER TABLE app.parted ATTACH PARTITION app.keyless DEFAULT;
SELECT count(*) FROM app.parted;
CREATE TABLE app.heir (more int) INHERITS (renamed.moved);
CREATE ROLE clerk;
GRANT USAGE ON SCHEMA app TO clerk;
GRANT SELECT (id, total) ON app.orders TO clerk;
ALTER TABLE app.orders ENABLE ROW LEVEL SECURITY;
CREATE POLICY first ON app.orders USING (id = 1);
ALTER SCHEMA empty OWNER TO clerk;
SET ROLE clerk;
SELECT id, total FROM app.orders;
SELECT * FROM customers; -- fails
CREATE TABLE public.mine (i int); -- fails
RESET ROLE;
BEGIN;
UPDATE app.scalars SET i2 = 8 WHERE id = 1;
PREPARE TRANSACTION 'after';
COMMIT PREPARED 'after';
ANALYZE customers;
SELECT attname, null_frac FROM pg_stats WHERE tablename = 'customers' ORDER BY 1;
REINDEX TABLE app.scalars;

-- Old objects are changed and dropped.
COMMENT ON TABLE customers IS 'who has bought';
COMMENT ON COLUMN customers.email IS NULL;
CREATE SCHEMA empty; -- fails
ALTER SCHEMA renamed RENAME TO again;
ALTER TABLE "Odd ""name""" RENAME TO plain;
ALTER TABLE plain SET SCHEMA empty;
SELECT pg_typeof(p), * FROM empty.plain p ORDER BY 2;
ALTER TABLE app.arrays ALTER COLUMN id TYPE bigint, DROP COLUMN nothing;
ALTER TABLE app.orders RENAME COLUMN quantity TO amount;
ALTER TABLE customers DROP COLUMN tier; -- fails
DROP VIEW app.nested;
DROP TABLE app.copied;
CREATE DATABASE later;
\connect later
CREATE TABLE t (i int);
SELECT (NULL::t).i;
