-- Nothing is counted of a table while track_counts is off.
CREATE SCHEMA track_counts;
SET search_path = track_counts;
CREATE TABLE t (a int);
CREATE VIEW counts AS SELECT seq_scan, seq_tup_read, n_tup_ins, n_tup_upd, n_tup_del, vacuum_count, analyze_count
  FROM pg_stat_user_tables WHERE relid = 't'::regclass;
INSERT INTO t VALUES (1);
SET track_counts = off;
INSERT INTO t VALUES (2), (3);
UPDATE t SET a = 4 WHERE a = 3;
DELETE FROM t WHERE a = 4;
SELECT sum(a) FROM t;
VACUUM ANALYZE t;
SELECT pg_stat_force_next_flush();
TABLE counts;
RESET track_counts;
-- The setting at the time of each statement decides, and not that at COMMIT.
BEGIN;
INSERT INTO t VALUES (5);
SELECT sum(a) FROM t;
SET LOCAL track_counts = off;
INSERT INTO t VALUES (6), (7);
SELECT sum(a) FROM t;
SELECT pg_stat_get_xact_tuples_inserted('t'::regclass);
COMMIT;
SELECT pg_stat_force_next_flush();
TABLE counts;
CREATE FUNCTION unseen() RETURNS void LANGUAGE plpgsql SET track_counts = off AS 'BEGIN INSERT INTO t VALUES (8); DELETE FROM t; END';
SELECT unseen();
SELECT pg_stat_force_next_flush();
TABLE counts;
DROP SCHEMA track_counts CASCADE;
