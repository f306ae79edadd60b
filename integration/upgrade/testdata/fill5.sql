-- What format 5 has added to that.

CREATE ROLE staff;
CREATE ROLE alice LOGIN PASSWORD 'SCRAM-SHA-256$4096:c2FsdHNhbHRzYWx0c2FsdA==$AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=:AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA='
  CONNECTION LIMIT 5 VALID UNTIL '2999-01-01' IN ROLE staff;
ALTER ROLE alice SET search_path = more, public;
COMMENT ON ROLE staff IS 'who works here';
ALTER SYSTEM SET work_mem = '9MB';
CREATE SCHEMA more;
GRANT USAGE ON SCHEMA more TO staff;
ALTER DEFAULT PRIVILEGES IN SCHEMA more GRANT SELECT ON TABLES TO staff;

CREATE EXTENSION btree_gin;
CREATE EXTENSION btree_gist;
CREATE EXTENSION citext;
CREATE EXTENSION fuzzystrmatch;
CREATE EXTENSION hstore;
CREATE EXTENSION intarray SCHEMA more;
CREATE EXTENSION ltree;
CREATE EXTENSION pg_stat_statements;
CREATE EXTENSION pg_trgm;
CREATE EXTENSION pgcrypto;
CREATE EXTENSION tablefunc;
CREATE EXTENSION unaccent;
CREATE EXTENSION "uuid-ossp";

CREATE TYPE more.mood AS ENUM ('sad', 'happy');
ALTER TYPE more.mood ADD VALUE 'fine' BEFORE 'happy';
CREATE TYPE more.pair AS (x int, label text);
CREATE TYPE more.floatrange AS RANGE (subtype = float8);
CREATE DOMAIN more.percent AS int NOT NULL DEFAULT 50 CHECK (VALUE BETWEEN 0 AND 100);
COMMENT ON TYPE more.mood IS 'how one is';

CREATE TABLE more.scalars (
  id int PRIMARY KEY, ip inet, net cidr, mac macaddr, mac8 macaddr8, bits bit(4), vbits varbit, cash money, place tid, lsn pg_lsn, snap pg_snapshot,
  doc xml, path jsonpath, words tsvector, query tsquery, config regconfig,
  pt point, ln line, seg lseg, bx box, pa path, poly polygon, circ circle,
  r4 int4range, r8 int8range, rn numrange, rd daterange, rts tsrange, rtz tstzrange, m4 int4multirange, mn nummultirange, rf more.floatrange,
  mood more.mood, moods more.mood[], pair more.pair, pairs more.pair[], part more.percent, line app.keyless,
  ci citext UNIQUE, hs hstore, tree ltree, lq lquery, ips inet[]
);
INSERT INTO more.scalars VALUES (
  1, '10.1.2.3/16', '2001:db8::/32', '08:00:2b:01:02:03', '08:00:2b:01:02:03:04:05', '1010', '110', 12.34, '(3,4)', '16/B374D848', '10:20:14,15',
  '<a b="c">d</a>', '$.a[*] ? (@ > 1)', to_tsvector('english', 'The quick foxes jumped'), 'fox & !dog', 'german',
  '(1,2)', '{1,-1,0}', '[(0,0),(1,1)]', '(2,2),(0,0)', '[(0,0),(1,2)]', '((0,0),(1,1),(2,0))', '<(0,0),2.5>',
  '[1,5]', '(,9)', '(1.5,2.50]', '[2024-01-01,2024-02-01)', 'empty', '[2024-01-01 00:00+00,)', '{[1,2),[5,7)}', '{}', '[0.5,1.5)',
  'fine', '{sad,happy}', '(1,"a b")', '{"(2,c)"}', 7, '(1,one)', 'MiXed', 'a=>1, b=>NULL', 'top.science.space', '*.science.*', '{::1}');
INSERT INTO more.scalars (id) VALUES (2);
CREATE INDEX ON more.scalars (ip);
CREATE INDEX ON more.scalars (mood);
CREATE INDEX ON more.scalars (pair);
CREATE INDEX ON more.scalars (tree);
CREATE INDEX ON more.scalars USING gist (r4);
CREATE INDEX ON more.scalars USING gin (hs);

CREATE FUNCTION more.double(i int) RETURNS int LANGUAGE sql IMMUTABLE AS $$ SELECT 2 * i $$;
CREATE FUNCTION more.halves(VARIADIC n int[], OUT low int, OUT high int) LANGUAGE plpgsql AS $$ BEGIN low := n[1]; high := n[cardinality(n)]; END $$;
CREATE FUNCTION more.who() RETURNS name LANGUAGE sql SECURITY DEFINER SET search_path = more AS $$ SELECT current_user $$;
CREATE TABLE more.articles (
  id int PRIMARY KEY CHECK (more.double(id) < 1000), author name DEFAULT current_user, title text, tags int[], facts jsonb,
  words tsvector GENERATED ALWAYS AS (to_tsvector('english', title)) STORED,
  token uuid GENERATED ALWAYS AS (uuid_generate_v5(uuid_ns_url(), title)) STORED,
  hash bytea GENERATED ALWAYS AS (digest(title, 'sha256')) STORED,
  position int UNIQUE DEFERRABLE
);
CREATE INDEX ON more.articles USING gin (words);
CREATE INDEX ON more.articles USING gin (title gin_trgm_ops);
CREATE INDEX ON more.articles USING gin (facts jsonb_path_ops);
CREATE INDEX ON more.articles USING gin (tags);
CREATE INDEX ON more.articles USING brin (position);
CREATE INDEX ON more.articles (more.double(id), soundex(title));
CREATE TABLE more.audit (what text, id int);
CREATE FUNCTION more.record() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO more.audit VALUES (tg_op, new.id); RETURN new; END $$;
CREATE TRIGGER record AFTER INSERT OR UPDATE ON more.articles FOR EACH ROW WHEN (new.id % 50 = 0) EXECUTE FUNCTION more.record();
CREATE PROCEDURE more.write(first int, last int) LANGUAGE sql AS $$
  INSERT INTO more.articles (id, title, tags, facts, position)
  SELECT i, 'Running café number ' || i, ARRAY[i % 10, i], jsonb_build_object('n', i), i FROM generate_series(first, last) i $$;
CALL more.write(1, 200);
UPDATE more.articles SET author = 'alice' WHERE id <= 3;
ALTER TABLE more.articles ENABLE ROW LEVEL SECURITY;
CREATE POLICY own ON more.articles TO staff USING (author = current_user);
GRANT UPDATE (title) ON more.articles TO alice WITH GRANT OPTION;
ANALYZE more.articles;

CREATE TABLE more.bookings (room int, during int4range, EXCLUDE USING gist (room WITH =, during WITH &&));
INSERT INTO more.bookings VALUES (1, '[1,5)'), (2, '[1,5)');
CREATE TABLE more.measures (day date, kind text, n int, PRIMARY KEY (day, kind, n)) PARTITION BY RANGE (day);
CREATE TABLE more.measures_old PARTITION OF more.measures FOR VALUES FROM (MINVALUE) TO ('2024-01-01') PARTITION BY LIST (kind);
CREATE TABLE more.measures_old_a PARTITION OF more.measures_old FOR VALUES IN ('a');
CREATE TABLE more.measures_rest PARTITION OF more.measures DEFAULT PARTITION BY HASH (n);
CREATE TABLE more.measures_even PARTITION OF more.measures_rest FOR VALUES WITH (MODULUS 2, REMAINDER 0);
CREATE TABLE more.measures_odd PARTITION OF more.measures_rest FOR VALUES WITH (MODULUS 2, REMAINDER 1);
INSERT INTO more.measures SELECT '2023-12-29'::date + i, 'a', i FROM generate_series(1, 8) i;
CREATE TABLE more.animals (name text NOT NULL);
CREATE TABLE more.birds (wings int) INHERITS (more.animals);
INSERT INTO more.birds VALUES ('wren', 2);
CREATE MATERIALIZED VIEW more.counts AS SELECT tags[1] AS tag, count(*) FROM more.articles GROUP BY 1;
CREATE UNIQUE INDEX ON more.counts (tag);
CREATE MATERIALIZED VIEW more.unfilled AS SELECT 1 AS one WITH NO DATA;
CREATE VIEW more.first_room AS SELECT * FROM more.bookings WHERE room = 1 WITH CHECK OPTION;
CREATE TABLE more.wide (id int, spare int, word text);
INSERT INTO more.wide VALUES (1, 2, 'a');
CREATE VIEW more.whole AS SELECT to_json(w) FROM more.wide w;
CREATE MATERIALIZED VIEW more.whole_kept AS SELECT id, w::text FROM more.wide w;
CREATE POLICY whole ON more.wide USING (to_jsonb(wide) ? 'id');
CREATE FUNCTION more.wides() RETURNS SETOF more.wide LANGUAGE sql AS 'TABLE more.wide';
CREATE VIEW more.words AS SELECT word FROM more.wides();
CREATE UNIQUE INDEX ON more.wide (id, (id > 0 AND length(word) > 0)) WHERE coalesce(id < 0 OR length(word) < 9, true);
CREATE TYPE more.single AS (n int);
CREATE TABLE more.keyed (a numeric[], p more.single);
CREATE UNIQUE INDEX ON more.keyed (greatest(a, '{1}'), ((p #= 'other=>1').n));
INSERT INTO more.keyed VALUES ('{2}', ROW(1));
SELECT lo_from_bytea(70000, convert_to(repeat('large ', 2000), 'UTF8'));

-- Nobody uses these databases during the upgrade. The templates get their files here.
CREATE DATABASE shop OWNER alice;
ALTER DATABASE shop SET timezone = 'Asia/Tokyo';
COMMENT ON DATABASE shop IS 'the shop';
CREATE DATABASE gone;
DROP DATABASE gone;
\connect shop
CREATE SCHEMA stock;
CREATE EXTENSION citext;
CREATE TABLE stock.items (id int PRIMARY KEY, name citext UNIQUE);
INSERT INTO stock.items VALUES (1, 'Nail'), (2, 'Screw');
\connect postgres
CREATE DATABASE model TEMPLATE shop IS_TEMPLATE true;
CREATE DATABASE locked TEMPLATE shop ALLOW_CONNECTIONS false;

CREATE TABLE more.promises (id int PRIMARY KEY, what text);
INSERT INTO more.promises VALUES (1, 'made');
BEGIN;
UPDATE more.promises SET what = 'kept' WHERE id = 1;
INSERT INTO more.promises VALUES (2, 'new');
PREPARE TRANSACTION 'to commit';
\connect shop
BEGIN ISOLATION LEVEL SERIALIZABLE;
SELECT count(*) FROM stock.items;
DELETE FROM stock.items WHERE id = 2;
PREPARE TRANSACTION 'to roll back';
