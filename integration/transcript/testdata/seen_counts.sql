-- stats_fetch_consistency also holds for the counts of the server, and a reset does not end what it keeps.
BEGIN;
SET LOCAL stats_fetch_consistency = none;
SELECT stats_reset > now() AS archiver FROM pg_stat_archiver;
SELECT pg_sleep(0.002), pg_stat_reset_shared('archiver'), pg_stat_reset_shared('wal');
SELECT a.stats_reset > now() AS archiver, w.stats_reset > now() AS wal FROM pg_stat_archiver a, pg_stat_wal w;
COMMIT;
BEGIN;
SET LOCAL stats_fetch_consistency = cache;
SELECT stats_reset > now() AS archiver FROM pg_stat_archiver;
SELECT pg_sleep(0.002), pg_stat_reset_shared('archiver'), pg_stat_reset_shared('wal');
SELECT a.stats_reset > now() AS archiver, w.stats_reset > now() AS wal FROM pg_stat_archiver a, pg_stat_wal w;
COMMIT;
BEGIN;
SET LOCAL stats_fetch_consistency = snapshot;
SELECT stats_reset > now() AS archiver FROM pg_stat_archiver;
SELECT pg_sleep(0.002), pg_stat_reset_shared('archiver'), pg_stat_reset_shared('wal');
SELECT a.stats_reset > now() AS archiver, w.stats_reset > now() AS wal FROM pg_stat_archiver a, pg_stat_wal w;
COMMIT;
