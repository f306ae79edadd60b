-- AND and OR stop at the operand that decides, also where they give a value.
CREATE SCHEMA tr_guarded_operands;
SET search_path TO tr_guarded_operands;
CREATE TABLE t (x int, big bigint, ok bool);
INSERT INTO t VALUES (0, 1e10), (2, 1), (NULL, 1);
SELECT x <> 0 AND 4 / x > 1, x = 0 OR 4 / x > 9, NOT (big > 0 AND x <> 0 AND 4 / x > 1 AND 8 / x > 1) FROM t ORDER BY x;
SELECT x IN (SELECT 0) OR 4 / x > 9 FROM t ORDER BY x;
SELECT ROW(x, big::int) IS NULL, (x, 4 / x) = (2, 2) FROM t WHERE x IS NOT NULL ORDER BY x;
SELECT bool_or(x <> 0 AND 4 / x > 1), min(x) <> 0 AND 4 / min(x) > 1 FROM t;
SELECT x <> 0 AND 4 / x > 1, count(*) FROM t GROUP BY 1 ORDER BY 1;
SELECT x, lag(x) OVER w <> 0 AND 4 / lag(x) OVER w > 1 FROM t WINDOW w AS (ORDER BY x) ORDER BY x = 0 OR 4 / x > 9, x;
SELECT x FROM t WHERE EXISTS (SELECT FROM t u GROUP BY u.x <> 0 AND 4 / u.x > 1) ORDER BY x;
SELECT x FROM t WHERE coalesce(x <> 0 AND 4 / x > 1, false) AND (x = 0 OR 4 / x > 1) = true;
CREATE FUNCTION divides(x int) RETURNS bool RETURN x <> 0 AND 4 % x = 0;
SELECT divides(x) FROM t ORDER BY x;
UPDATE t SET ok = x <> 0 AND 4 / x > 1 WHERE x = 0 RETURNING ok, x = 0 OR 4 / x > 1;
SET client_min_messages TO warning;
DROP SCHEMA tr_guarded_operands CASCADE;
