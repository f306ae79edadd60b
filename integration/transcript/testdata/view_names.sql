-- The names in a view mean what they meant when it was made.
CREATE TABLE l (id int, name text, amount int);
CREATE TABLE r (id bigint, note text);
CREATE TABLE o (other int);
INSERT INTO l VALUES (1, 'one', 10), (2, 'two', 20);
INSERT INTO r VALUES (1, 'first'), (3, 'third');
INSERT INTO o VALUES (7);
CREATE VIEW bare AS SELECT"name", note FROM l JOIN r ON l.id = r.id WHERE amount BETWEEN 1 AND 100;
CREATE VIEW by_nature AS SELECT*FROM l NATURAL JOIN r NATURAL LEFT JOIN o;
CREATE VIEW both_sides AS SELECT * FROM l NATURAL FULL JOIN r ORDER BY id;
CREATE VIEW from_outside AS SELECT (SELECT name FROM r LIMIT 1) FROM l;
CREATE VIEW inner_stars AS WITH w AS (SELECT * FROM r UNION ALL SELECT 9, 'ninth') SELECT ROW(w.*)::text FROM w, (SELECT DISTINCT * FROM o) d;
CREATE VIEW grouped AS SELECT length(note) AS amount, count(*) FROM r GROUP BY amount;
CREATE VIEW joined AS SELECT * FROM (l JOIN r USING (id) AS u) j;
CREATE VIEW twice (a, b) AS SELECT * FROM (SELECT l.id, r.id FROM l, r WHERE l.id > r.id) s;
CREATE VIEW whole AS SELECT l, ROW(l)::text FROM l;
CREATE MATERIALIZED VIEW copied AS SELECT name, note FROM l NATURAL JOIN r;
SELECT pg_get_viewdef(v::regclass, true) FROM unnest('{bare,both_sides,joined,whole}'::text[]) v;
TABLE joined;
DROP VIEW joined;
ALTER TABLE r ADD name text DEFAULT 'new', ADD amount int;
ALTER TABLE o ADD spare int;
ALTER TABLE o RENAME spare TO note;
ALTER TABLE r RENAME amount TO total;
ALTER TABLE r ADD amount int;
TABLE bare;
TABLE by_nature;
TABLE both_sides;
TABLE from_outside;
TABLE inner_stars;
TABLE grouped;
TABLE twice;
TABLE whole;
REFRESH MATERIALIZED VIEW copied;
TABLE copied;

-- Each definition can be read again, with the names of functions and types.
CREATE TYPE mood AS ENUM ('fine');
CREATE FUNCTION moods(mood) RETURNS SETOF mood LANGUAGE sql AS 'SELECT $1';
CREATE VIEW called (a, b) AS SELECT * FROM ROWS FROM (moods('fine'), moods('fine'::mood)) z(a, b);
CREATE VIEW unnamed AS SELECT moods FROM moods('fine'), o TABLESAMPLE SYSTEM (100);
DO $$ DECLARE v text; BEGIN
  FOREACH v IN ARRAY '{called,unnamed,by_nature,both_sides,grouped,whole}'::text[] LOOP
    EXECUTE format('CREATE OR REPLACE VIEW %I AS %s', v, pg_get_viewdef(v::regclass));
  END LOOP;
END $$;
TABLE called;
TABLE unnamed;
CREATE VIEW zoned AS SELECT (now() + amount * interval '1 day') AT TIME ZONE (name || '') AS t FROM l;
SELECT pg_get_viewdef('zoned', true) LIKE '%((now() + %) AT TIME ZONE (l.name%';
CREATE VIEW constants AS SELECT 'o'::regclass AS r, 'fine'::mood::text AS m, 'fine'::mood = ANY ('{fine}') AS among,
  interval '90' minute AS i, date '1/2/2020' AS d, coalesce(o.*, o.*)::text AS whole FROM o;
SET DateStyle = DMY;
TABLE constants;
SELECT pg_get_viewdef('constants') LIKE '%''o''::regclass%';
CREATE VIEW barred WITH (security_barrier = 100) AS SELECT 1;
SET client_min_messages = warning;
DROP TABLE l, r, o CASCADE;
DROP TYPE mood CASCADE;
