-- What a database of format 1 can have.

CREATE SCHEMA app;
CREATE SCHEMA empty;
CREATE SCHEMA misnamed;
CREATE TABLE misnamed.moved (i int);
ALTER SCHEMA misnamed RENAME TO renamed;
CREATE SCHEMA dropped;
DROP SCHEMA dropped;

-- Every type, alone and in an array, with ordinary values, extreme ones and NULL.
CREATE TABLE app.scalars (
  id int PRIMARY KEY, i2 smallint, i8 bigint, f4 real, f8 double precision, n numeric, n2 numeric(12, 2), b boolean,
  t text, vc varchar(10), c char(5), nm name, ch "char", by bytea, u uuid, d date, tm time, tz timetz,
  ts timestamp, ts3 timestamp(3), tstz timestamptz, iv interval, j json, jb jsonb, o oid, rc regclass, rt regtype, rp regproc
);
INSERT INTO app.scalars VALUES
  (1, 7, 1234567890123, 1.5, 0.1, 12345678901234567890.0123456789, 19.99, true,
   'größer ''als'' \ 😀', 'short', 'ab', 'a_name', 'x', '\x00ff10', 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11', '2024-02-29', '12:34:56.789', '12:00+05:30',
   '2024-02-29 12:34:56.123456', '2024-02-29 12:34:56.1236', '2024-03-31 02:30+02', '1 year 2 mons 3 days 04:05:06.7',
   '{"b": 1,  "a": [1, 2.50]}', '{"b": {"c": null}, "a": [1, 2.50, "é", true]}', 42, 'pg_class', 'integer', 'now'),
  (2, -32768, -9223372036854775808, 'NaN', '-Infinity', 'NaN', -9999999999.99, false,
   '', '', '', '', 'y', '', '00000000-0000-0000-0000-000000000000', '4713-01-01 BC', '24:00', '00:00-15:59',
   '-infinity', '1999-12-31 23:59:59.9995', 'infinity', '-178000000 years', 'null', '[]', 4294967295, 'pg_type', 'text[]', 'pi'),
  (3, 32767, 9223372036854775807, '-0', 1e-300, '-Infinity', 0, true,
   repeat('long ', 3000), '0123456789', 'abcde', 'Z', 'z', '\x5c', 'ffffffff-ffff-ffff-ffff-ffffffffffff', 'infinity', '00:00', '23:59:59+00',
   '0001-01-01', '2000-01-01', '1900-01-01 00:00+00', '30 days', '"text"', '1e3', 0, 'pg_proc', 'jsonb', 'version');
INSERT INTO app.scalars (id) VALUES (4);
-- Adding 0 turns -0 into 0, as the releases up to 0.3 do in an array by themselves.
CREATE TABLE app.arrays AS
  SELECT id, ARRAY[i2, NULL] i2, ARRAY[[id, 1], [2, 3]] i4, ARRAY[i8] i8, ARRAY[f4 + 0::real] f4, ARRAY[f8] f8, ARRAY[n, n2] n, ARRAY[b] b, ARRAY[left(t, 20)] t,
    ARRAY[nm] nm, ARRAY[ch] ch, ARRAY[by] by, ARRAY[u] u, ARRAY[d] d, ARRAY[tm] tm, ARRAY[tz] tz, ARRAY[ts] ts,
    ARRAY[tstz] tstz, ARRAY[iv] iv, ARRAY[j] j, ARRAY[jb] jb, ARRAY[o] o, ARRAY[rt] rt, '[0:1]={1,2}'::int[] bounds, '{}'::text[] nothing
  FROM app.scalars;
ALTER TABLE app.arrays ADD vc varchar(10)[], ADD c char(5)[];
UPDATE app.arrays SET vc = '{short,""}', c = '{ab,abcde,NULL}' WHERE id = 1;

-- An index keeps the order of its type.
CREATE INDEX ON app.scalars (i8 DESC NULLS LAST, f4);
CREATE INDEX ON app.scalars (f8);
CREATE UNIQUE INDEX ON app.scalars (n);
CREATE INDEX ON app.scalars (vc, c);
CREATE INDEX ON app.scalars (by);
CREATE INDEX ON app.scalars USING hash (u);
CREATE INDEX ON app.scalars (d) INCLUDE (tm);
CREATE INDEX ON app.scalars (tz);
CREATE INDEX ON app.scalars (tstz);
CREATE INDEX ON app.scalars (iv);
CREATE INDEX ON app.scalars (jb);
CREATE INDEX ON app.scalars USING gin (jb);
CREATE INDEX ON app.arrays (n);
CREATE INDEX ON app.arrays (t);

CREATE TABLE customers (
  id serial PRIMARY KEY,
  email text NOT NULL CONSTRAINT has_at CHECK (email LIKE '%@%' AND length(email) < 50),
  name varchar(20) COLLATE "C" DEFAULT 'nobody',
  tier text NOT NULL DEFAULT 'basic' CHECK (tier IN ('basic', 'gold')),
  since date DEFAULT '2020-01-01',
  obsolete int,
  code int,
  UNIQUE NULLS NOT DISTINCT (code)
);
CREATE UNIQUE INDEX customers_email ON customers (lower(email));
CREATE SEQUENCE app.numbers AS integer START 100 INCREMENT 10 MAXVALUE 100000 CYCLE;
CREATE TABLE app.orders (
  id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  customer int NOT NULL REFERENCES customers ON DELETE CASCADE ON UPDATE CASCADE,
  referrer int REFERENCES customers ON DELETE SET NULL DEFERRABLE INITIALLY DEFERRED,
  number int DEFAULT nextval('app.numbers'),
  quantity int CHECK (quantity BETWEEN 1 AND 99),
  price numeric(10, 2),
  total numeric GENERATED ALWAYS AS (quantity * price) STORED,
  tags text[] DEFAULT ARRAY['new'],
  details jsonb DEFAULT '{}'
) WITH (fillfactor = 80);
CREATE INDEX orders_large ON app.orders (customer, (details ->> 'kind')) WHERE quantity > 1;
CREATE TABLE app.lines (o bigint REFERENCES app.orders ON DELETE RESTRICT, position smallint, note text, PRIMARY KEY (o, position));
CREATE TABLE app.keyless (a int, b text);
CREATE TABLE app.events (token uuid DEFAULT gen_random_uuid(), at timestamptz DEFAULT now(), day date DEFAULT CURRENT_DATE, what text);
CREATE UNLOGGED TABLE app.copied (LIKE customers INCLUDING ALL);
CREATE TABLE "Odd ""name""" ("Select" int PRIMARY KEY);

INSERT INTO customers (email, name, code) VALUES ('ann@example.org', 'Ann', 1), ('Bob@example.org', 'Bob', 2), ('cy@example.org', DEFAULT, NULL);
BEGIN;
INSERT INTO app.orders (customer, referrer, quantity, price, details) VALUES (1, 2, 2, 9.95, '{"kind": "book"}'), (2, NULL, 1, 100, DEFAULT), (3, 1, 5, 0.5, DEFAULT);
SAVEPOINT s;
DELETE FROM app.orders;
ROLLBACK TO s;
INSERT INTO app.lines VALUES (1, 1, 'first'), (1, 2, 'second');
UPDATE customers SET tier = 'gold' WHERE id = 1;
COMMIT;
INSERT INTO app.keyless SELECT i % 7, md5(i::text) FROM generate_series(1, 500) i;
DELETE FROM app.keyless WHERE a = 3;
COPY app.keyless FROM STDIN;
1	copied
\N	\N
\.
INSERT INTO "Odd ""name""" VALUES (1), (2) ON CONFLICT DO NOTHING;

ALTER TABLE customers DROP COLUMN obsolete;
ALTER TABLE customers ADD COLUMN score int NOT NULL DEFAULT 5;
ALTER TABLE customers RENAME COLUMN score TO points;
ALTER TABLE app.lines ALTER COLUMN note TYPE varchar(30);
ALTER TABLE app.lines ADD CONSTRAINT positive CHECK (position > 0) NOT VALID;

CREATE VIEW app.totals AS
  SELECT c.id, c.name, sum(o.total) AS total, count(*) FILTER (WHERE o.quantity > 1) AS large, rank() OVER (ORDER BY c.id DESC)
  FROM customers c LEFT JOIN app.orders o ON o.customer = c.id GROUP BY c.id;
CREATE VIEW gold AS SELECT * FROM customers WHERE tier = 'gold';
CREATE VIEW app.nested AS
  WITH RECURSIVE up(n) AS (VALUES (1) UNION ALL SELECT n + 1 FROM up WHERE n < 3)
  SELECT n, CASE WHEN EXISTS (SELECT FROM gold g WHERE g.id = n) THEN 'gold' END AS tier, (SELECT total FROM app.totals t WHERE t.id = n) AS total FROM up;
CREATE VIEW app.mixed AS
  SELECT DISTINCT ON (id) id, coalesce(name, '') || '!' AS shout, extract(year FROM since) AS year, since + interval '1 day' AS next,
    id = ANY (ARRAY[1, 2]) AS early, nullif(code, 2) AS code, greatest(id, 2) AS most, substring(email FROM 1 FOR 3) AS start, to_json(c) AS whole
  FROM customers c ORDER BY id;
CREATE VIEW app.joined AS SELECT id, tag FROM app.orders JOIN customers USING (id), LATERAL unnest(tags) AS tag UNION SELECT 0, 'none' ORDER BY 1 LIMIT 10;

COMMENT ON SCHEMA public IS 'ours';
COMMENT ON SCHEMA app IS 'the application';
COMMENT ON TABLE customers IS 'who buys';
COMMENT ON COLUMN customers.email IS 'where to write';
COMMENT ON CONSTRAINT has_at ON customers IS 'a rough check';
COMMENT ON INDEX customers_email IS 'one account for an address';
COMMENT ON VIEW app.totals IS 'by customer';
COMMENT ON SEQUENCE app.numbers IS 'of orders';
