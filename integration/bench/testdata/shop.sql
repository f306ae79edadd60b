-- The tables of shapes.sql: skewed orders with the indexes that applications make, and articles with long bodies.
CREATE EXTENSION pg_trgm;
CREATE TABLE org (id int PRIMARY KEY, name text);
CREATE TABLE purchase (id bigint PRIMARY KEY, org int, item int, status text, at timestamptz, tags text[], meta jsonb, address inet, place point, buyer text);
CREATE TABLE article (id int PRIMARY KEY, org int, body text, title text, at timestamptz);
INSERT INTO org SELECT i, 'org' || i FROM generate_series(1, 4000) i;
INSERT INTO purchase SELECT i, 1 + a * a * a / 334000000000, i * 31 % 2003, (ARRAY['done', 'done', 'done', 'new', 'paid'])[1 + i % 5],
    CASE WHEN i % 997 > 0 THEN timestamptz '2024-01-01 00:00+00' + i * interval '1 minute' END,
    ARRAY['common' || i % 5, 'tag' || a % 30011], jsonb_build_object('kind', i % 3, 'ref', 'org' || a), inet '10.0.0.0' + a * 97,
    point(a / 1000.0, i * i % 99991 / 1000.0), translate(left(md5(i::text), 12), '0123456789', 'ghiklmnors')
  FROM generate_series(1::bigint, :rows) i, LATERAL (SELECT i * 7919 % 100003 a) drawn;
INSERT INTO article SELECT i, i % 50, (SELECT string_agg(md5(i || '.' || k), '') FROM generate_series(1, 600) k), 'title' || i,
    timestamptz '2024-01-01 00:00+00' + i * interval '1 hour' FROM generate_series(1, :rows / 100) i;
CREATE INDEX ON purchase (status, at);
CREATE INDEX ON purchase (org, item);
CREATE INDEX ON purchase ((meta->>'ref'));
CREATE INDEX ON purchase (address);
CREATE INDEX ON purchase USING gin (tags);
CREATE INDEX ON purchase USING gin (meta);
CREATE INDEX ON purchase USING gist (place);
CREATE INDEX ON purchase USING gist (buyer gist_trgm_ops);
CREATE INDEX ON article (org);
