-- EXPLAIN of CREATE TABLE AS EXECUTE, and what is checked before a name or a reference is looked at.
CREATE TABLE source (a int PRIMARY KEY, b text);
INSERT INTO source VALUES (1, 'x'), (2, 'y');
PREPARE above(int) AS SELECT $1 + 1 AS a;
EXPLAIN (COSTS OFF) CREATE TABLE planned AS EXECUTE above(1);
SELECT to_regclass('planned');
EXPLAIN (ANALYZE, COSTS OFF, SUMMARY OFF, TIMING OFF) CREATE TABLE made AS EXECUTE above(2);
TABLE made;
UPDATE source SET b = s.b FROM (SELECT source.b) s;
DELETE FROM source USING (SELECT source.a) s;
CREATE INDEX source_pkey ON source (b) WITH (unheard_of = 1);
CREATE INDEX source_pkey ON source (b);
CREATE VIEW v AS SELECT 1 INTO other;
SELECT rank(3) WITHIN GROUP (ORDER BY b) FROM source;
SELECT pg_stat_get_subscription_stats(NULL), (pg_stat_get_subscription_stats(NULL)).subid, pg_identify_object(NULL, 0, 0) IS NULL;
DROP TABLE made, source;
