-- The rows that the schema spells out keep their values in their attributes when the type gets others.
CREATE SCHEMA reshaped_constants;
SET search_path = reshaped_constants;
CREATE TYPE pair AS (a text, b text);
CREATE TYPE nest AS (p pair, all_of pair[]);
CREATE FUNCTION b_of(p pair) RETURNS text LANGUAGE plpgsql IMMUTABLE AS 'BEGIN RETURN p.b; END';
CREATE FUNCTION built(x text) RETURNS text RETURN (ROW('a', x)::pair)::text;
CREATE FUNCTION implied(x text) RETURNS text RETURN b_of(('a', x)) || b_of('(a,"it''s")');
CREATE FUNCTION nested() RETURNS text BEGIN ATOMIC SELECT 1; SELECT (ROW(ROW('a', 'b'), '{"(c,d)"}')::nest)::text; END;
CREATE FUNCTION given(p pair DEFAULT ROW('a', 'b'), q pair DEFAULT '(c,d)') RETURNS text LANGUAGE plpgsql AS 'BEGIN RETURN p.b || q.b; END';
CREATE DOMAIN word AS text DEFAULT b_of(ROW('a', 'b')) CHECK (b_of(ROW('a', VALUE)) <> 'bad');
CREATE TABLE t (
	id int, w word,
	p pair DEFAULT ROW(concat('(', ',', (ARRAY['x', 'y'])[1]), 'b\'),
	q pair[] DEFAULT '{"(a,b)","(c,\"d''d e\")"}',
	n nest DEFAULT ROW(ROW('a', 'b'), ARRAY[ROW('c', 'd')::pair])
);
CREATE TABLE u (s text CHECK (b_of(ROW('a', s)) <> 'bad'), g text GENERATED ALWAYS AS (b_of(ROW('a', s))) STORED);
CREATE UNIQUE INDEX ON u (b_of(ROW('a', s)));
CREATE VIEW v AS SELECT (ROW('a', 'b')::pair)::text AS r, b_of('(c,d)') AS l;
CREATE VIEW implicit AS SELECT b_of(('a', s)) FROM u;
INSERT INTO t VALUES (1);
INSERT INTO u VALUES ('one');

ALTER TYPE pair ADD ATTRIBUTE c text;
INSERT INTO t VALUES (2);
INSERT INTO u VALUES ('two');
SELECT built('x'), implied('x'), nested(), given(), * FROM v;

ALTER TYPE pair DROP ATTRIBUTE a, ADD ATTRIBUTE d text;
INSERT INTO t VALUES (3);
INSERT INTO u VALUES ('three');
SELECT built('x'), implied('x'), nested(), given(), * FROM v;
SELECT * FROM t ORDER BY id;
SELECT * FROM u ORDER BY s;
SELECT * FROM implicit ORDER BY 1;
INSERT INTO t VALUES (4, 'bad');
INSERT INTO u VALUES ('bad');
INSERT INTO u VALUES ('one') ON CONFLICT DO NOTHING RETURNING s;

CREATE TYPE mood AS ENUM ('sad');
CREATE TYPE entry AS (n int, day date, m mood);
CREATE DOMAIN first_entry AS entry DEFAULT ROW(1, NULL, 'sad');
CREATE TABLE diary (e entry DEFAULT ROW(NULL, '2020-01-02', 'sad'), f first_entry);
CREATE FUNCTION today() RETURNS text RETURN (ROW(1, '2020-01-03', 'sad')::entry)::text;
INSERT INTO diary DEFAULT VALUES;
ALTER TYPE mood RENAME VALUE 'sad' TO 'blue';
ALTER TYPE entry DROP ATTRIBUTE n;
INSERT INTO diary DEFAULT VALUES;
SELECT *, today() FROM diary;
SET client_min_messages = warning;
DROP SCHEMA reshaped_constants CASCADE;
