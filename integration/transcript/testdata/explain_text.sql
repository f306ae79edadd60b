-- The words in which EXPLAIN shows a plan, where it has the same operators as PostgreSQL's.
CREATE TABLE ship (id int, name text, built date, sunk bool, tags int[]);
CREATE FUNCTION famous(text) RETURNS bool LANGUAGE plpgsql AS $$BEGIN RETURN true; END$$;
-- Constants, and the order of conditions.
EXPLAIN (COSTS off) SELECT * FROM ship WHERE id IN (1, 2) OR tags @> ARRAY[1 + 2];
EXPLAIN (COSTS off) SELECT * FROM ship WHERE famous(name) AND id = 1 AND name > upper('a') AND built IS NULL;
EXPLAIN (COSTS off) SELECT * FROM ship WHERE sunk = false AND NOT (id < 3 OR name LIKE 'a%');
EXPLAIN (COSTS off) SELECT * FROM ship WHERE CASE WHEN sunk THEN id ELSE 0 END > 1;
SET DateStyle = 'German';
EXPLAIN (COSTS off) SELECT * FROM ship WHERE built < date '1912-04-14' + 1;
RESET DateStyle;
PREPARE by_id(int) AS SELECT * FROM ship WHERE id = $1;
EXPLAIN (COSTS off) EXECUTE by_id(7);
-- Keys, and the columns of views and sub-queries.
EXPLAIN (COSTS off) SELECT * FROM ship ORDER BY abs(id) DESC, name COLLATE "POSIX" NULLS FIRST;
CREATE VIEW wreck AS SELECT id + 1 AS number, name FROM ship WHERE sunk;
EXPLAIN (COSTS off) SELECT * FROM wreck WHERE number > 3 ORDER BY number, name;
EXPLAIN (COSTS off) DELETE FROM wreck WHERE name = 'a';
EXPLAIN (COSTS off) SELECT id FROM ship UNION ALL SELECT id FROM ship WHERE sunk ORDER BY 1;
EXPLAIN (COSTS off) SELECT * FROM (SELECT 1 AS side, id FROM ship a UNION ALL SELECT 2, id FROM ship b) u WHERE side = 2;
EXPLAIN (COSTS off) SELECT * FROM ship WHERE id > (SELECT count(*) FROM ship) ORDER BY name;
EXPLAIN (COSTS off) SELECT * FROM (SELECT id, rank() OVER (ORDER BY id) r FROM ship) s WHERE r < 3;
EXPLAIN (COSTS off) SELECT * FROM (SELECT id, count(*) OVER (ORDER BY id) n FROM ship) s WHERE n <= 3;
SELECT * FROM (SELECT g % 2 AS odd, count(*) OVER (PARTITION BY g % 2 ORDER BY g / 4) n FROM generate_series(1, 12) g) s WHERE n < 4 ORDER BY 1, 2;
SELECT count(*) FROM (SELECT rank() OVER (ORDER BY g / 2) r FROM generate_series(1, 12) g) s WHERE 4 > r;
EXPLAIN (COSTS off) DECLARE c CURSOR FOR SELECT * FROM ship WHERE sunk;
-- VERBOSE, without the lines that only one of the two has.
CREATE FUNCTION verbosely(query text) RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE line text;
BEGIN
  FOR line IN EXECUTE 'EXPLAIN (VERBOSE, COSTS off) ' || query LOOP
    IF line !~ '^(Effects|Way|Query Identifier):' THEN RETURN NEXT line; END IF;
  END LOOP;
END$$;
SELECT verbosely('SELECT name, id + 1 FROM ship');
SELECT verbosely('SELECT * FROM wreck');
SELECT verbosely('SELECT g FROM generate_series(1, 3) g');
EXPLAIN (COSTS off) SELECT * FROM unnest('{}'::ship[]) WHERE id > 1;
CREATE AGGREGATE product(int) (SFUNC = int4mul, STYPE = int);
SELECT verbosely('SELECT product(id), product(DISTINCT id) FROM ship') LIMIT 2;
DROP AGGREGATE product(int);
-- Indexes.
CREATE INDEX ON ship (id);
CREATE INDEX ON ship USING gin (tags);
SET enable_seqscan = off;
EXPLAIN (COSTS off) SELECT * FROM ship WHERE tags @> '{1}' AND sunk;
SET enable_bitmapscan = off;
EXPLAIN (COSTS off) SELECT * FROM ship WHERE 5 < id;
RESET enable_seqscan;
RESET enable_bitmapscan;
-- The condition of a barrier is tested once, before what could tell of a row.
CREATE VIEW even WITH (security_barrier) AS SELECT * FROM ship WHERE id % 2 = 0;
EXPLAIN (COSTS off) DELETE FROM even WHERE famous(name);
DROP VIEW wreck, even;
DROP TABLE ship;
DROP FUNCTION famous, verbosely;
