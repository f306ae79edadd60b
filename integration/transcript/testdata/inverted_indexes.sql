-- GIN and GiST: whatever happens to the rows, a search finds what the condition alone does.
CREATE EXTENSION pg_trgm;
CREATE EXTENSION hstore;
CREATE TABLE doc (id bigint PRIMARY KEY, tags int[], nums numeric[], j jsonb, h hstore, body varchar, r int8range, m nummultirange, spare int);
CREATE VIEW made AS SELECT i * 37 - 5000 AS id, (ARRAY[i % 5, nullif(i % 7, 6)])[1:i % 3] AS tags, ARRAY[i % 4 / 2.0] AS nums,
  CASE i % 9 WHEN 0 THEN '"a"' WHEN 1 THEN '["a", [1.0], {"b": null}]' WHEN 2 THEN NULL
    ELSE jsonb_build_object('a', jsonb_build_array(i % 3, 'x'), 'k"' || i % 2, jsonb_build_object('b', i % 4 * 1.50)) END AS j,
  hstore('k' || i % 3, nullif(i % 4, 0)::text) AS h, (ARRAY['Swift oars', 'rowing 100% Ägäis', 'oar', repeat('long', 30)])[1 + i % 4] || ' ' || i AS body,
  int8range(nullif(i - 100, 7), nullif(i - 100 + i % 6 * i, 50)) AS r, nummultirange(numrange(i / 7.0 - 9, i / 6.0), numrange(i + 50, i + 51)) AS m
  FROM generate_series(1, 400) i;
INSERT INTO doc SELECT * FROM made WHERE id < -3500;
CREATE INDEX ON doc USING gin (tags, nums, j, h);
CREATE INDEX ON doc USING gin ((j -> 'a') jsonb_path_ops) WHERE id > 0;
CREATE INDEX doc_words ON doc USING gin (to_tsvector('english', body));
CREATE INDEX ON doc USING gin (body gin_trgm_ops);
CREATE INDEX ON doc USING gist (r, m);
CREATE FUNCTION searches(OUT condition text, OUT n bigint, OUT same bool) RETURNS SETOF record LANGUAGE plpgsql AS $f$
BEGIN
  FOREACH condition IN ARRAY string_to_array($$tags @> '{1,2}'; tags @> '{}'; tags <@ '{1,2}'; tags && '{4,NULL}'; tags && '{}'; tags = '{}'; '{3}' <@ tags; tags @> NULL$$
    || $$; nums @> '{0.5}'; j @> '{"a": [1.00]}'; j @> '"a"'; j @> '{}'; j @> '[{"b": null}]'; j @> '{"k\"1": {"b": 1.5}}'; j ? 'a'; j ? 'k"0'; j ?| '{b,k\"1}'; j ?& '{a,NULL}'; j ?& '{}'$$
    || $$; j -> 'a' @> '2' AND id > 0; j -> 'a' @> '2'; h ? 'k1'; h @> 'k1=>NULL'; h @> 'k2=>3'; tags @> '{1}' OR h ? 'k0'; tags @> '{1}' OR id < 0; NOT tags @> '{1}'$$
    || $$; to_tsvector('english', body) @@ 'oar & !swift'; to_tsvector('english', body) @@ 'row | !oar'; 'swi:* <-> oar' @@ to_tsvector('english', body); to_tsvector('english', body) @@ (repeat('long', 20) || ':*')::tsquery$$
    || $$; body LIKE '%oar%'; body LIKE 'oar%'; body LIKE '%t o_rs%2'; body LIKE '%0\% Ägä%'; body ILIKE '%SWIF%'; body LIKE '%a%'; body ~ 'wing 1'; body ~ 'wing|oar'; body % 'swift ors 12'; 'rowin' <% body$$
    || $$; r @> 55::int8; r @> -9999::int8; r && int8range(900, NULL); r <@ '[0,300]'; r @> 'empty'::int8range; r = 'empty'; r && '{[1,2],[999,1000]}'::int8multirange; m @> -0.5; m && numrange(70.5, 72)$$, '; ') LOOP
    EXECUTE format('SELECT count(*), count(*) = (SELECT count(*) FROM doc WHERE (%s) IS TRUE) FROM doc WHERE %1$s', condition) INTO n, same;
    RETURN NEXT;
  END LOOP;
END $f$;
INSERT INTO doc SELECT * FROM made ON CONFLICT DO NOTHING;
SELECT * FROM searches();
PREPARE again AS SELECT sum(n), bool_and(same) FROM searches();
SELECT count(*) FROM doc d(k, labels), to_tsquery('english', 'rows') q WHERE to_tsvector('english', body) @@ q AND labels && '{1}';
SELECT i, count(id), (SELECT count(*) FROM doc WHERE r @> i::int8) FROM generate_series(5, 7) i LEFT JOIN doc ON tags @> ARRAY[i] GROUP BY 1 ORDER BY 1;
BEGIN;
UPDATE doc SET id = id + 100000, body = 'x ' || body WHERE tags @> '{1}';
SAVEPOINT s;
TRUNCATE doc;
EXECUTE again;
ROLLBACK TO s;
DELETE FROM doc WHERE j ? 'k"0';
INSERT INTO doc SELECT * FROM made ON CONFLICT (id) DO UPDATE SET tags = doc.tags || 2;
EXECUTE again;
COMMIT;
EXECUTE again;
INSERT INTO doc (id, tags) VALUES (1, '{1}'), (1, '{2}');
ALTER TABLE doc DROP spare, ADD CHECK (id <> 1);
UPDATE doc SET h = h || 'k1=>5' WHERE id < 0;
EXECUTE again;
-- The table is made anew, and its indexes are not filled at once.
ALTER TABLE doc DROP CONSTRAINT doc_pkey, ALTER body TYPE text;
DELETE FROM doc WHERE id % 5 = 0;
EXECUTE again;
BEGIN;
DROP INDEX doc_words;
ROLLBACK;
TRUNCATE doc;
INSERT INTO doc SELECT * FROM made;
DROP INDEX doc_words;
DELETE FROM doc WHERE id % 3 = 0;
EXECUTE again;
ALTER TABLE doc DROP j;
CREATE INDEX ON doc USING gin ((ARRAY[1 / (id - id)]));
CREATE TABLE part (id int, tags int[]) PARTITION BY RANGE (id);
CREATE INDEX ON part USING gin (tags);
CREATE TABLE part1 PARTITION OF part FOR VALUES FROM (0) TO (MAXVALUE);
CREATE TABLE part2 (tags int[], id int);
ALTER TABLE part ATTACH PARTITION part2 DEFAULT;
INSERT INTO part SELECT id, tags FROM made;
UPDATE part SET id = -id WHERE tags @> '{1}';
SELECT count(*), sum(id) FROM part WHERE tags && '{1,2}';
CREATE MATERIALIZED VIEW kept AS TABLE part;
CREATE INDEX ON kept USING gin (tags);
DELETE FROM part WHERE id < 0;
REFRESH MATERIALIZED VIEW kept;
SELECT count(*), sum(id) FROM kept WHERE tags && '{1,2}';
DEALLOCATE again;
DROP MATERIALIZED VIEW kept;
DROP TABLE doc, part;
DROP VIEW made;
DROP FUNCTION searches;
DROP EXTENSION pg_trgm, hstore;
