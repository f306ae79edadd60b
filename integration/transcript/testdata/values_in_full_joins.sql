-- A RIGHT or FULL JOIN over VALUES that runs once for each row of a query around it.
CREATE SCHEMA tr_values_in_full_joins;
SET search_path TO tr_values_in_full_joins;
CREATE TABLE t (id int PRIMARY KEY);
INSERT INTO t VALUES (1), (2), (3);
CREATE VIEW v AS SELECT x + 1 AS m FROM (VALUES (1), (5)) v (x);
SELECT (SELECT max(a.m) FROM (SELECT 0 AS m FROM (VALUES (1), (2)) v) a FULL JOIN t ON t.id = a.m WHERE o.id > 0) FROM t o;
SELECT (SELECT sum(v.m) + o.id FROM v RIGHT JOIN t ON t.id = v.m) FROM t o ORDER BY 1;
SELECT (WITH w AS (SELECT 7 AS m FROM (VALUES (1), (2)) v) SELECT sum(m) + o.id FROM w FULL JOIN t ON t.id = m) FROM t o ORDER BY 1;
SELECT o.id, l.* FROM t o, LATERAL (SELECT count(m), o.id FROM v FULL JOIN t ON t.id = m) l ORDER BY 1;
SELECT (SELECT sum(m) + o.id FROM (SELECT 7 AS m FROM (SELECT 1 UNION SELECT 2) u) a FULL JOIN t ON t.id = m) FROM t o ORDER BY 1;
SELECT (SELECT sum(m) + o.id FROM (SELECT 7 AS m FROM (SELECT 1) u) a FULL JOIN t ON t.id = m) FROM t o ORDER BY 1;
SELECT (SELECT sum(m) + o.id FROM (SELECT 7 AS m FROM generate_series(1, 2)) a FULL JOIN t ON t.id = m) FROM t o ORDER BY 1;
SELECT (SELECT sum(m) + o.id FROM (SELECT 7 AS m FROM (VALUES (1), (o.id)) u) a FULL JOIN t ON t.id = m) FROM t o ORDER BY 1;
SELECT (SELECT sum(m) + o.id FROM t LEFT JOIN v ON t.id = m) FROM t o ORDER BY 1;
SELECT (SELECT sum(m) + o.id FROM t FULL JOIN v ON t.id = m) FROM t o ORDER BY 1;
SET client_min_messages TO warning;
DROP SCHEMA tr_values_in_full_joins CASCADE;
