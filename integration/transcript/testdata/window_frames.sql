CREATE SCHEMA tr_window_frames;
SET search_path TO tr_window_frames;
CREATE TABLE m (id int PRIMARY KEY, g int, d date, ts timestamptz, t time, z timetz, i interval, n numeric, f float8, s text);
INSERT INTO m SELECT k, k % 2, date '2020-01-28' + k * k, timestamptz '2020-03-06 12:00 Europe/Berlin' + k * interval '4 days', time '01:00' + k * interval '50 min',
  (k || ':00+0' || k % 3)::timetz, k * interval '11 days', k * 0.75, k / 2, 's' || k * 7 % 10 FROM generate_series(1, 8) k;
INSERT INTO m (id, g, d, n, f) VALUES (9, 1, NULL, 'NaN', 'NaN'), (10, 0, 'infinity', 'Infinity', 'Infinity'), (11, 0, '2020-02-01', NULL, '-Infinity');
SELECT id, d, count(*) OVER w, sum(id) OVER w, min(s) OVER w, avg(id) FILTER (WHERE g = 1) OVER w FROM m WINDOW w AS (ORDER BY d RANGE interval '7 days' PRECEDING) ORDER BY id;
SELECT id, sum(id) OVER (ORDER BY d DESC RANGE BETWEEN '1 month' PRECEDING AND '3 days' FOLLOWING) a,
  sum(id) OVER (ORDER BY d NULLS FIRST RANGE BETWEEN '1 day' FOLLOWING AND UNBOUNDED FOLLOWING) b,
  sum(id) OVER (PARTITION BY g ORDER BY t RANGE BETWEEN '2 hours' PRECEDING AND '100 min' PRECEDING) c,
  sum(id) OVER (ORDER BY z RANGE BETWEEN '1 hour' PRECEDING AND '1 hour' FOLLOWING EXCLUDE TIES) d,
  sum(id) OVER (ORDER BY i RANGE BETWEEN CURRENT ROW AND '1 month' FOLLOWING EXCLUDE GROUP) e,
  max(n) OVER (ORDER BY n RANGE BETWEEN 1.5 PRECEDING AND 0.75 FOLLOWING EXCLUDE CURRENT ROW) f,
  sum(id) OVER (ORDER BY n RANGE BETWEEN 'Infinity' PRECEDING AND 'Infinity' PRECEDING) g,
  sum(id) OVER (ORDER BY f RANGE BETWEEN 1 PRECEDING AND 'Infinity' FOLLOWING) h FROM m ORDER BY id;
SET timezone TO 'Europe/Berlin';
SELECT id, array_agg(id) OVER w, first_value(id) OVER w, last_value(id) OVER w, nth_value(id, 2) OVER w, rank() OVER w, lag(id) OVER w
  FROM m WHERE id < 9 WINDOW w AS (ORDER BY ts RANGE BETWEEN '4 days' PRECEDING AND '95 hours' FOLLOWING) ORDER BY id;
RESET timezone;
PREPARE frames AS SELECT id, sum(id) OVER (ORDER BY id ROWS $1 PRECEDING) a, sum(id) OVER (ORDER BY g, f GROUPS BETWEEN $1 PRECEDING AND $1 FOLLOWING EXCLUDE TIES) b,
  sum(id) OVER (ORDER BY id RANGE $2 PRECEDING) c, count(d) OVER (ORDER BY d RANGE $3 PRECEDING) d FROM m ORDER BY id;
SELECT parameter_types FROM pg_prepared_statements WHERE name = 'frames';
EXECUTE frames(1, 2, '10 days');
EXECUTE frames(-1, 2, '10 days');
EXECUTE frames(NULL, 2, '10 days');
EXECUTE frames(1, -2, '10 days');
EXECUTE frames(1, 2, '-10 days');
SELECT sum(id) OVER (ORDER BY id ROWS (SELECT min(id) FROM m) + 1 PRECEDING) FROM m ORDER BY id;
SELECT k, (SELECT max(c) FROM (SELECT count(*) OVER (ORDER BY id ROWS k PRECEDING) c FROM m) s) FROM generate_series(0, 2) k;
SELECT g, sum(count(*)) OVER (ORDER BY min(d) RANGE '1 year' PRECEDING) FROM m GROUP BY g ORDER BY g;
SELECT sum(10 / g) FILTER (WHERE g <> 0) OVER (ORDER BY id) FROM m ORDER BY id LIMIT 3;
SELECT sum(id) OVER (ORDER BY id ROWS id PRECEDING) FROM m;
SELECT sum(id) OVER (ORDER BY id ROWS count(*) PRECEDING) FROM m;
SELECT sum(id) OVER (ORDER BY s RANGE 1 PRECEDING) FROM m;
SELECT sum(id) OVER (ORDER BY id RANGE 1.5 PRECEDING) FROM m;
SELECT sum(id) OVER (ORDER BY d RANGE 1 PRECEDING) FROM m;
CREATE VIEW week AS SELECT sum(id) OVER (ORDER BY d RANGE interval '7 days' PRECEDING) FROM m;
SELECT pg_get_viewdef('week');
SET client_min_messages TO warning;
DROP SCHEMA tr_window_frames CASCADE;
