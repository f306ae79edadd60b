-- A small company's server: roles, three databases, and in them what applications use. It runs on PostgreSQL 15 to 18.
CREATE ROLE staff;
CREATE ROLE auditors;
CREATE ROLE shop_owner LOGIN CREATEDB CONNECTION LIMIT 20 VALID UNTIL '2100-01-01 00:00+00'
    PASSWORD 'SCRAM-SHA-256$4096:cG9seXJlbWUtZml4dHVyZQ==$rfIn3HTnNjoEEcIHxuVxqyAnKP8TLq5rRHjJxUPfLzU=:0s1Jq8yYqDLmF1F5nYc0mQKqk3V9mJd0cXr7bW2uE4A=';
CREATE ROLE alice LOGIN IN ROLE staff;
CREATE ROLE "Bob O'Neil" LOGIN NOINHERIT BYPASSRLS;
GRANT staff TO "Bob O'Neil";
GRANT auditors TO alice WITH ADMIN OPTION;
GRANT pg_read_all_data TO auditors;
COMMENT ON ROLE staff IS 'Those who work here';
ALTER ROLE alice SET search_path = sales, public;
ALTER ROLE alice SET statement_timeout = '30s';

CREATE DATABASE shop OWNER shop_owner;
CREATE DATABASE "Wiki (old)" CONNECTION LIMIT 5;
COMMENT ON DATABASE shop IS 'Orders and stock';
ALTER DATABASE shop SET timezone = 'Europe/Berlin';
ALTER ROLE alice IN DATABASE shop SET work_mem = '16MB';
REVOKE ALL ON DATABASE shop FROM PUBLIC;
GRANT CONNECT, TEMPORARY ON DATABASE shop TO staff;

CREATE TABLE notes (body text);
INSERT INTO notes VALUES (E'tab\there\nline \\ back'), ('\.'), (''), (NULL), ('héllo 世界 🙂');

\connect shop
CREATE EXTENSION citext;
CREATE EXTENSION pg_trgm;
CREATE EXTENSION btree_gist;
CREATE EXTENSION hstore;
CREATE SCHEMA sales AUTHORIZATION shop_owner;
COMMENT ON SCHEMA sales IS 'What customers do';
GRANT USAGE ON SCHEMA sales TO staff;
GRANT CREATE ON SCHEMA public TO shop_owner;
ALTER DEFAULT PRIVILEGES FOR ROLE shop_owner IN SCHEMA sales GRANT SELECT ON TABLES TO staff;
ALTER DEFAULT PRIVILEGES FOR ROLE shop_owner REVOKE EXECUTE ON FUNCTIONS FROM PUBLIC;
SET ROLE shop_owner;
SET search_path = sales, public;

CREATE TYPE status AS ENUM ('new', 'paid', 'shipped');
ALTER TYPE status ADD VALUE 'packed' BEFORE 'shipped';
CREATE TYPE address AS (street text, zip varchar(10));
CREATE TYPE weights AS RANGE (subtype = float8);
CREATE DOMAIN price AS numeric(10, 2) NOT NULL DEFAULT 0 CHECK (VALUE >= 0);
CREATE DOMAIN sku AS text CONSTRAINT sku_form CHECK (VALUE ~ '^[A-Z]+-\d+$');

CREATE TABLE clients (
    id bigint GENERATED ALWAYS AS IDENTITY (START 100 INCREMENT 10) PRIMARY KEY,
    mail citext NOT NULL UNIQUE,
    name varchar(80) COLLATE "C" CONSTRAINT name_given NOT NULL,
    home address,
    tags text[] NOT NULL DEFAULT '{}',
    profile jsonb,
    token uuid DEFAULT gen_random_uuid(),
    seller name NOT NULL DEFAULT current_user,
    fax text,
    joined timestamptz NOT NULL DEFAULT now()
) WITH (fillfactor = 90, autovacuum_enabled = false);
ALTER TABLE clients RENAME TO customers;
ALTER TABLE customers RENAME mail TO email;
ALTER TABLE customers DROP fax, ALTER profile SET STORAGE EXTERNAL, ALTER name SET STATISTICS 500;
CREATE INDEX ON customers USING gin (tags);
CREATE INDEX ON customers USING gin (profile jsonb_path_ops);
CREATE INDEX ON customers USING gin (name gin_trgm_ops);
CREATE INDEX customers_lower ON customers (lower(name) text_pattern_ops, joined DESC NULLS LAST) INCLUDE (email) WHERE profile IS NOT NULL;
COMMENT ON TABLE customers IS 'Who buys';
COMMENT ON COLUMN customers.email IS 'It''s the login';
COMMENT ON INDEX customers_lower IS 'For the search box';

CREATE TABLE products (
    id serial PRIMARY KEY,
    sku sku UNIQUE NULLS NOT DISTINCT,
    title text NOT NULL CHECK (title <> ''),
    net price,
    gross numeric GENERATED ALWAYS AS (round(net::numeric * 1.19, 2)) STORED,
    words tsvector,
    attributes hstore,
    weight weights,
    picture bytea,
    parent int REFERENCES products DEFERRABLE INITIALLY DEFERRED
);
CREATE INDEX ON products USING gin (words);
ALTER TABLE products CLUSTER ON products_pkey;

CREATE SEQUENCE order_numbers AS integer START 1000 MAXVALUE 999999 CACHE 1 CYCLE;
CREATE TABLE orders (
    number int NOT NULL DEFAULT nextval('order_numbers'),
    day date NOT NULL,
    customer bigint NOT NULL REFERENCES customers ON DELETE CASCADE,
    status status NOT NULL DEFAULT 'new',
    PRIMARY KEY (number, day)
) PARTITION BY RANGE (day);
CREATE TABLE orders_2024 PARTITION OF orders FOR VALUES FROM ('2024-01-01') TO ('2025-01-01');
CREATE TABLE orders_other PARTITION OF orders DEFAULT;
CREATE INDEX ON orders (customer);
CREATE TABLE lines (
    number int, day date, product int REFERENCES products ON UPDATE CASCADE ON DELETE RESTRICT, amount smallint NOT NULL,
    PRIMARY KEY (number, day, product), FOREIGN KEY (number, day) REFERENCES orders MATCH FULL
);
CREATE TABLE bookings (room int, during tstzrange, EXCLUDE USING gist (room WITH =, during WITH &&));
CREATE UNLOGGED TABLE sessions (id text PRIMARY KEY, peer inet, idle interval, flags bit(4), spot point, paid money, ratio real);
CREATE TABLE events (at timestamp NOT NULL, what text);
CREATE TABLE logins (who text NOT NULL, CHECK (what = 'login')) INHERITS (events);
ALTER TABLE logins ALTER what SET NOT NULL;

CREATE FUNCTION log_order() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = sales AS $$
BEGIN
    INSERT INTO events VALUES (NEW.day, format('order %s', NEW.number));
    RETURN NEW;
END $$;
CREATE TRIGGER logged AFTER INSERT ON lines FOR EACH ROW EXECUTE FUNCTION log_order();
CREATE TRIGGER logged AFTER UPDATE OF status ON orders FOR EACH ROW WHEN (NEW.status <> 'shipped') EXECUTE FUNCTION log_order();
CREATE FUNCTION with_tax(net numeric, rate numeric DEFAULT 0.19) RETURNS numeric LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE RETURN net + net * rate;
CREATE FUNCTION orders_of(who bigint) RETURNS TABLE (number int, day date) LANGUAGE sql STABLE AS 'SELECT number, day FROM sales.orders WHERE customer = who';
CREATE PROCEDURE ship(INOUT n int) LANGUAGE plpgsql AS $$ BEGIN UPDATE sales.orders SET status = 'shipped' WHERE number = n; END $$;
COMMENT ON FUNCTION with_tax IS 'Gross of net';

CREATE VIEW open_orders WITH (security_barrier) AS SELECT number, day, status FROM orders WHERE status IN ('new', 'paid') WITH CHECK OPTION;
CREATE VIEW turnover AS
    WITH sold AS (SELECT product, sum(amount) AS amount FROM lines GROUP BY product)
    SELECT p.title, s.amount * p.net::numeric AS total, rank() OVER (ORDER BY s.amount DESC), (SELECT count(*) FROM orders) AS orders
    FROM products p LEFT JOIN sold s ON s.product = p.id;
CREATE MATERIALIZED VIEW by_day AS SELECT day, count(*) FROM orders GROUP BY day;
CREATE UNIQUE INDEX ON by_day (day);

ALTER TABLE customers ENABLE ROW LEVEL SECURITY;
CREATE POLICY own ON customers TO staff USING (seller = current_user) WITH CHECK (seller = current_user);
CREATE POLICY recent ON customers AS RESTRICTIVE FOR UPDATE USING (joined > now() - interval '20 years');
GRANT ALL ON products TO alice WITH GRANT OPTION;
GRANT ALL ON lines TO staff;
REVOKE TRUNCATE ON lines FROM staff;
GRANT UPDATE (name, tags) ON customers TO "Bob O'Neil";
GRANT USAGE ON SEQUENCE order_numbers TO staff;
GRANT EXECUTE ON FUNCTION with_tax TO staff;
SET ROLE alice;
GRANT INSERT ON products TO auditors;
SET ROLE shop_owner;

INSERT INTO customers (email, name, home, tags, profile, token, seller, joined)
    SELECT 'User' || n || '@example.com', 'Name ' || n, ROW('Main St, "' || n || '"', NULL)::address, ARRAY['a b', n::text, NULL],
        jsonb_build_object('n', n / 2.0), md5(n::text)::uuid, 'alice', timestamptz '2023-03-26 00:30+00' + n * interval '1 hour'
    FROM generate_series(1, 4) n;
INSERT INTO products (sku, title, net, words, attributes, weight, picture, parent) VALUES
    ('TEA-1', 'Green tea', 4.5, to_tsvector('english', 'Green teas'), 'origin=>Japan, "a b"=>NULL', '[0.1,0.25)', '\x00ff5c', 2),
    (NULL, 'Gift box', 20, NULL, '', 'empty', '', NULL);
INSERT INTO orders (day, customer) VALUES ('2024-02-29', 100), ('2025-06-01', 110);
INSERT INTO lines VALUES (1000, '2024-02-29', 1, 3), (1001, '2025-06-01', 2, -1);
ALTER TABLE lines ADD CONSTRAINT positive CHECK (amount > 0) NOT VALID;
COMMENT ON CONSTRAINT positive ON lines IS 'Returns were lines once';
INSERT INTO bookings VALUES (1, '[2024-01-01 10:00+00,2024-01-01 11:00+00)'), (1, '[2024-01-01 11:00+00,)');
INSERT INTO sessions VALUES ('s', '::1', '1 mon -2 days 03:04:05.6', '1010', '(1.5,-2)', 12.34, 'NaN'), ('t', '10.0.0.0/8', NULL, NULL, NULL, NULL, 1e-30);
INSERT INTO logins VALUES ('infinity', 'login', 'alice'), ('0044-03-15 12:00 BC', 'login', 'gaius');
REFRESH MATERIALIZED VIEW by_day;
SELECT lo_from_bytea(4711, 'a large object') \gset
GRANT SELECT ON LARGE OBJECT 4711 TO staff;
RESET ROLE;
ANALYZE customers, products;

\connect "Wiki (old)"
CREATE TABLE "Pages; and ""more""" ("Title" text PRIMARY KEY, "select" xml, id int GENERATED BY DEFAULT AS IDENTITY);
INSERT INTO "Pages; and ""more""" VALUES ('Home', '<p>Hi</p>');
CREATE TABLE no_columns ();
INSERT INTO no_columns DEFAULT VALUES;
