-- The arguments of a window function are computed for the rows that it needs, each time that it needs them.
CREATE SCHEMA window_arguments;
SET search_path = window_arguments;
CREATE TABLE t (id int PRIMARY KEY, s text);
INSERT INTO t VALUES (1, 'a'), (2, 'b'), (3, 'c'), (4, 'd');
CREATE SEQUENCE s;
SELECT id, lag(12 / (4 - id)) OVER w, lead(12 / (id - 1)) OVER w, first_value(12 / (2 - id)) OVER w, nth_value(12 / (id - 1), 2) OVER w FROM t WINDOW w AS (ORDER BY id);
SELECT id, lag(id, 1, 12 / (id - 2)) OVER w, ntile(2 / (2 - id)) OVER w, last_value(12 / (id / 4)) OVER () FROM t WINDOW w AS (ORDER BY id);
SELECT id, sum(12 / (4 - id)) OVER (ORDER BY id ROWS BETWEEN 2 PRECEDING AND 1 PRECEDING) FROM t;
SELECT id, sum(12 / (4 - id)) OVER (ORDER BY id ROWS UNBOUNDED PRECEDING) FROM t LIMIT 3;
SELECT id, sum(12 / (id - 2)) OVER (PARTITION BY id = 2 ORDER BY id ROWS UNBOUNDED PRECEDING EXCLUDE CURRENT ROW) FROM t;
SELECT id, lag(12 / (id - 2)) OVER (ORDER BY id) FROM t;
SELECT id, first_value(nextval('s')) OVER (ORDER BY id) FROM t;
SELECT id, lag(nextval('s'), 2, -nextval('s')) OVER (ORDER BY id) FROM t;
SELECT id, sum(nextval('s')) OVER (ORDER BY id ROWS 1 PRECEDING) FROM t;
SELECT id, sum(nextval('s')) OVER (ORDER BY id / 2) FROM t;
SELECT id, count(*) FILTER (WHERE nextval('s') % 2 = 0) OVER (ORDER BY id ROWS 1 PRECEDING) FROM t;
SELECT id, max(nextval('s')) OVER (ORDER BY id ROWS BETWEEN 1 PRECEDING AND 1 FOLLOWING EXCLUDE CURRENT ROW) FROM t;
-- The row itself keeps its values while others are looked at.
SELECT id, s, lead(s || id) OVER w, lag(upper(s), id - 1, s) OVER w, string_agg(s || s, '') OVER w, lag((SELECT u.s FROM t u WHERE u.id = t.id + 1)) OVER w FROM t WINDOW w AS (ORDER BY id);
SET client_min_messages = warning;
DROP SCHEMA window_arguments CASCADE;
