-- Composite types, and the rows of tables as values.
CREATE SCHEMA composite_types;
SET search_path TO composite_types;
CREATE TYPE side AS ENUM ('port', 'starboard');
CREATE TYPE seat AS (side side, bench numeric(3, 1));
CREATE TYPE rower AS (name varchar(9), seat seat, marks int[]);
SELECT '("a ""b""","(port,1)",{1})'::rower, ' (,,) '::rower, ROW('x', ROW('port', 2), NULL)::rower;
SELECT '(port)'::seat;
SELECT '(port,1,2)'::seat;
SELECT '(port,1'::seat;
CREATE TABLE crew (id int PRIMARY KEY, who rower CHECK ((who).name <> ''), at seat UNIQUE DEFAULT '(port,0)', was seat[]);
INSERT INTO crew VALUES (1, ('Jason', ('starboard', 10), '{1,2}'), ('starboard', 10), ARRAY[('port', 1), ('port', 2)]::seat[]);
INSERT INTO crew VALUES (2, '(Idas,,)', '(starboard,9)', '{"(port,3)"}');
INSERT INTO crew (id) VALUES (3);
INSERT INTO crew (id) VALUES (4);
INSERT INTO crew (id, who, at) VALUES (4, '("",,)', NULL);
CREATE INDEX ON crew (((who).name));
UPDATE crew SET who.seat.bench = 4, who.name = 'Lynceus' WHERE id = 3 RETURNING who;
UPDATE crew SET who.none = 1;
SELECT id, (at).*, (who).seat.bench, was[1].side, (who).seat IS NULL, (who).seat IS NOT NULL FROM crew ORDER BY at;
SELECT (who).none FROM crew;
SELECT id FROM crew WHERE at > ('port', 5)::seat AND at <> '(starboard,9)'::seat;
SELECT id, s, s.* FROM crew, unnest(was) s ORDER BY 1, bench;
SELECT * FROM unnest('{"(port,3)",NULL}'::seat[]) WITH ORDINALITY AS s (a, b);
SELECT to_jsonb(c), pg_typeof(c) FROM crew c WHERE id = 1;
SELECT (array_agg(c ORDER BY id))[2].who, count(DISTINCT at) FROM crew c;
SELECT * FROM jsonb_populate_record(NULL::crew, '{"id": 7, "who": {"seat": {"bench": 1}, "marks": [[1], [2]]}, "was": [{"side": "port"}]}');
SELECT json_populate_record(at, '{"bench": 5}') FROM crew ORDER BY id;
SELECT * FROM json_populate_recordset('(port,1)'::seat, '[{}, {"side": null}]');
PREPARE find (seat) AS SELECT id FROM crew WHERE at = $1;
EXECUTE find ('(port,0)');
COPY crew TO stdout;
CREATE VIEW names AS SELECT (who).name, at FROM crew;
SELECT name, (at).bench FROM names ORDER BY 1;
\d crew
\d rower
\dT

CREATE FUNCTION bench(s seat) RETURNS numeric LANGUAGE sql AS 'SELECT s.bench';
CREATE FUNCTION back(s seat) RETURNS seat LANGUAGE plpgsql AS 'BEGIN s.bench := s.bench + 1; RETURN s; END';
CREATE FUNCTION all_back(seats seat[]) RETURNS seat[] LANGUAGE plpgsql AS $$
DECLARE s seat; moved seat[];
BEGIN
  FOREACH s IN ARRAY seats LOOP s := back(s); moved := moved || s; END LOOP;
  RETURN moved;
END $$;
SELECT bench(at), bench('(port,2)'), bench(('port', 3)), back(at), all_back(was) FROM crew WHERE id = 1;
UPDATE crew SET at = back(at) WHERE (back(at)).bench = 11 RETURNING at;

CREATE TYPE spare AS (a int);
ALTER TYPE spare ADD ATTRIBUTE b text, ALTER ATTRIBUTE a TYPE date;
ALTER TYPE spare ADD ATTRIBUTE c spare[];
ALTER TYPE spare RENAME ATTRIBUTE a TO day;
ALTER TYPE spare DROP ATTRIBUTE b;
ALTER TYPE spare RENAME TO other;
SELECT to_json('(2020-02-02)'::other);
DROP TABLE other;
DROP TYPE other;
DROP TYPE rower;
DROP TYPE rower CASCADE;
CREATE TABLE history (was crew);
INSERT INTO history SELECT c FROM crew c;
SELECT (was).* FROM history ORDER BY 1;
SET client_min_messages TO warning;
DROP TABLE crew CASCADE;
SELECT count(*) FROM pg_attribute WHERE attrelid = 'history'::regclass AND attisdropped;
DROP SCHEMA composite_types CASCADE;
