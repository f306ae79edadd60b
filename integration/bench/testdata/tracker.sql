-- The tables of the generated queries (../cliffs): skewed and correlated columns, NULLs, long values, and the indexes that applications make.
CREATE TABLE team (id int PRIMARY KEY, name text NOT NULL UNIQUE, country text, currency text, plan text NOT NULL);
CREATE TABLE person (id int PRIMARY KEY, team int NOT NULL, email varchar(80) NOT NULL, token uuid, active bool NOT NULL, born date, country text);
CREATE TABLE ticket (id bigint PRIMARY KEY, team int NOT NULL, owner int, state text NOT NULL, rank smallint, title text, price numeric(10, 2),
  opened timestamptz NOT NULL, closed timestamptz, tags text[], extra jsonb);
CREATE TABLE note (id uuid PRIMARY KEY, ticket bigint NOT NULL, author int, body text, written timestamp, hidden bool);
CREATE TABLE label (id int PRIMARY KEY, name text, kind int);
CREATE TABLE marking (ticket bigint, label int, PRIMARY KEY (ticket, label));
-- drawn gives a number below n for a row and a purpose. With a power above 1, small numbers are common.
CREATE FUNCTION drawn(i int, purpose text, n int, power int = 1) RETURNS int IMMUTABLE
  RETURN floor(n * (('x' || left(md5(purpose || i::text), 3 + 4 / power))::bit(28)::int / 268435456.0::float8) ^ power);
INSERT INTO team SELECT i, 'team' || i, 'c' || drawn(i, 'c', 40, 3), 'm' || drawn(i, 'c', 40, 3) / 2, CASE WHEN i < 40 THEN 'large' WHEN i % 7 = 0 THEN 'paid' ELSE 'free' END
  FROM generate_series(0, 1999) i;
INSERT INTO person SELECT i, drawn(i, 't', 2000, 3), 'User' || i || '@host' || drawn(i, 'h', 300, 3), CASE WHEN i % 3 > 0 THEN md5(i::text)::uuid END, i % 50 > 0,
  CASE WHEN i % 4 > 0 THEN date '1960-01-01' + drawn(i, 'b', 15000) END, 'c' || drawn(drawn(i, 't', 2000, 3), 'c', 40, 3) FROM generate_series(0, 19999) i;
INSERT INTO ticket SELECT i, drawn(owner, 't', 2000, 3), CASE WHEN i % 9 > 0 THEN owner END,
    CASE WHEN i % 997 = 0 THEN 'stuck' WHEN i > 96000 THEN 'open' WHEN i % 11 = 0 THEN 'refused' ELSE 'done' END, nullif(drawn(i, 'r', 6, 2), 4), md5(i::text),
    drawn(i, 'p', 100000, 2) / 100.0, at, CASE WHEN i % 997 > 0 AND i <= 96000 THEN at + drawn(i, 'd', 900, 3) * interval '1 hour' END,
    ARRAY['t' || drawn(i, 'g', 20, 2), 't' || drawn(i, 'G', 5000)], jsonb_build_object('source', 's' || drawn(i, 's', 8, 3), 'ref', drawn(i, 'f', 50000))
  FROM generate_series(0, 99999) i, LATERAL (SELECT drawn(i, 'o', 20000, 2) AS owner, timestamptz '2024-01-01 00:00+00' + i * interval '10 minutes' AS at OFFSET 0) d;
INSERT INTO note SELECT md5(i::text)::uuid, 99999 - drawn(i, 'n', 100000, 2), nullif(drawn(i, 'a', 20000, 3), 1),
    CASE WHEN i % 200 = 0 THEN (SELECT string_agg(md5(i || '.' || k), ' ') FROM generate_series(1, 300) k) WHEN i % 20 > 0 THEN repeat(md5(i::text), 1 + i % 4) END,
    timestamp '2024-01-01' + i * interval '10 minutes', CASE WHEN i % 400 = 0 THEN true WHEN i % 2 = 0 THEN false END FROM generate_series(0, 99999) i;
INSERT INTO label SELECT i, 'label' || i, i / 30 FROM generate_series(0, 299) i;
INSERT INTO marking SELECT DISTINCT drawn(i, 'm', 100000), drawn(i, 'l', 300, 3) FROM generate_series(0, 99999) i ORDER BY 1, 2;
CREATE INDEX ON person (team);
CREATE UNIQUE INDEX ON person (lower(email));
CREATE INDEX ON person (email varchar_pattern_ops);
CREATE UNIQUE INDEX ON person (token);
CREATE INDEX ON ticket (team, state, opened DESC);
CREATE INDEX ON ticket (owner);
CREATE INDEX ON ticket (opened);
CREATE INDEX ON ticket (closed);
CREATE INDEX ON ticket (price);
CREATE INDEX ON ticket (rank DESC, id) WHERE state IN ('open', 'stuck');
CREATE INDEX ON ticket (((extra->>'ref')::int));
CREATE INDEX ON ticket USING gin (tags);
CREATE INDEX ON ticket USING gin (extra jsonb_path_ops);
CREATE INDEX ON note (ticket, written);
CREATE INDEX ON note (author) WHERE author IS NOT NULL;
CREATE INDEX ON note (written) WHERE hidden;
CREATE INDEX ON marking (label);
