-- The least and the greatest of citext and char(n) follow the collation.
CREATE SCHEMA tr_collated_extremes;
SET search_path TO tr_collated_extremes;
CREATE EXTENSION citext;
CREATE TABLE t (id int PRIMARY KEY, s text COLLATE "en-x-icu", c citext COLLATE "en-x-icu", b char(4) COLLATE "en-x-icu");
INSERT INTO t VALUES (1, '10', '10', 'a'), (2, '<a>', '<a>', 'B'), (3, '=', '=', '_');
SELECT min(c), max(c), max(s::citext), max(DISTINCT c), min(b), max(b) FROM t;
SELECT max(c) OVER w, min(c) OVER w, max(b) OVER w FROM t WINDOW w AS (ORDER BY id) ORDER BY id;
SELECT max(c) OVER w, min(c) OVER w, max(b) OVER w FROM t WINDOW w AS (ORDER BY id ROWS (SELECT 1) PRECEDING) ORDER BY id;
SELECT greatest(c, '2'), least(c, '2'), citext_larger(c, '2'), citext_smaller(c, '2'), sign(citext_cmp(c, '2')) FROM t ORDER BY id;
SELECT citext_cmp('a'::citext COLLATE "en-x-icu", 'A'), citext_larger('a'::citext COLLATE "en-x-icu", 'B');
SELECT array_agg(DISTINCT c), percentile_disc(0) WITHIN GROUP (ORDER BY c), mode() WITHIN GROUP (ORDER BY c) FROM t;
CREATE TABLE large AS SELECT n % 2 AS k, c, s FROM t, generate_series(1, 1000) n;
ANALYZE large;
SELECT k, max(c), max(s) FROM large GROUP BY k ORDER BY k;
SET client_min_messages TO warning;
DROP SCHEMA tr_collated_extremes CASCADE;
