-- The tables that commits.sql writes.
SET client_min_messages = warning;
DROP TABLE IF EXISTS item, shelf, parted, touched, page;
CREATE TABLE shelf AS SELECT generate_series(1, 1000) AS id;
CREATE TABLE item AS SELECT id, md5(id::text) AS code, id * 7 % 1000 + 1 AS shelf, id % 97 AS amount, timestamptz '2025-01-01' + id * interval '1 minute' AS at
  FROM generate_series(1, 160000) id;
ALTER TABLE shelf ADD PRIMARY KEY (id);
ALTER TABLE item ADD PRIMARY KEY (id), ADD UNIQUE (code), ADD FOREIGN KEY (shelf) REFERENCES shelf;
CREATE INDEX ON item (shelf);
CREATE INDEX ON item (at);

CREATE TABLE parted (LIKE item, PRIMARY KEY (id)) PARTITION BY HASH (id);
SELECT format('CREATE TABLE part%s PARTITION OF parted FOR VALUES WITH (MODULUS 4, REMAINDER %1$s)', generate_series(0, 3)) \gexec

CREATE TABLE touched (LIKE item, PRIMARY KEY (id));
INSERT INTO touched SELECT * FROM item WHERE id <= 40000;
CREATE OR REPLACE FUNCTION touch() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.at := now(); RETURN NEW; END';
CREATE TRIGGER touch BEFORE UPDATE ON touched FOR EACH ROW EXECUTE FUNCTION touch();

CREATE TABLE page (id int PRIMARY KEY, views int, body text);
INSERT INTO page SELECT generate_series(1, 500), 0, string_agg(md5(i::text), '') FROM generate_series(1, 1000) i;
ANALYZE item, shelf, touched, page;
