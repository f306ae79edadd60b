CREATE EXTENSION pg_cron SCHEMA pg_catalog;
CREATE USER ann;
CREATE USER bob;
CREATE ROLE nobody;
CREATE DATABASE closed;
REVOKE CONNECT ON DATABASE closed FROM PUBLIC;
GRANT USAGE ON SCHEMA cron TO ann, bob;
CREATE FUNCTION valid(schedule text) RETURNS bool LANGUAGE plpgsql AS $$
BEGIN
    RETURN cron.unschedule(cron.schedule(schedule, 'SELECT 1'));
EXCEPTION WHEN invalid_parameter_value THEN
    RETURN false;
END $$;
SELECT s, valid(s) FROM unnest(ARRAY['* * * * *', '*/5 0-6/2,23 1,15 jan-MAR sun', '0 0 * * 7', '59 23 31 12 6', '@daily', '@hourly', '@never',
    '60 * * * *', '* 24 * * *', '* * 0 * *', '* * 32 * *', '* * * 13 *', '* * * * 8', '* * * *', '', '-1 * * * *', '*/0 * * * *', 'a b c d e']) s;
SELECT setval('cron.jobid_seq', 100);

SET ROLE ann;
SELECT cron.schedule('0 0 30 2 *', 'SELECT 1');
SELECT cron.schedule('nightly', '0 0 30 2 *', 'SELECT 2');
SELECT cron.schedule('nightly', '0 3 30 2 *', 'SELECT 3');
SELECT cron.schedule(NULL, 'SELECT 1');
SELECT cron.schedule(NULL, '0 0 30 2 *', 'SELECT 1');
SELECT cron.schedule('x', '0 0 30 2 *', NULL);
SELECT cron.schedule_in_database('x', '0 0 30 2 *', 'SELECT 1', 'postgres');
SELECT cron.alter_job(101, active => false);
UPDATE cron.job SET username = 'postgres';
SET ROLE bob;
SELECT cron.schedule('nightly', '0 0 30 2 *', 'SELECT 4');
SELECT jobid, jobname FROM cron.job;
SELECT cron.unschedule(101);
SELECT cron.unschedule(999);
SELECT cron.unschedule('nightly');
SELECT cron.unschedule('nightly');

RESET ROLE;
GRANT EXECUTE ON FUNCTION cron.alter_job, cron.schedule_in_database TO ann, bob;
SET ROLE ann;
SELECT cron.schedule_in_database('x', '0 0 30 2 *', 'SELECT 1', 'closed');
SELECT cron.schedule_in_database('x', '0 0 30 2 *', 'SELECT 1', 'missing');
SELECT cron.schedule_in_database('x', '0 0 30 2 *', 'SELECT 1', 'postgres', 'postgres');
SELECT cron.alter_job(101, username => 'postgres');
SELECT cron.alter_job(101, database => 'closed');
SELECT cron.alter_job(101, schedule => 'never');
SELECT cron.alter_job(101);
SELECT cron.alter_job(101, command => 'VACUUM', active => false);
SET ROLE bob;
SELECT cron.alter_job(101, active => true);

RESET ROLE;
SELECT cron.schedule_in_database('x', '0 0 30 2 *', 'SELECT 1', 'postgres', 'nobody');
SELECT cron.schedule_in_database('x', '0 0 30 2 *', 'SELECT 1', 'postgres', 'missing');
SELECT cron.schedule_in_database('other', '0 0 30 2 *', 'SELECT 5', 'template1', 'bob', false);
BEGIN;
SELECT cron.unschedule(102);
ROLLBACK;
SELECT jobid, schedule, command, nodename, database, username, active, jobname FROM cron.job ORDER BY 1;
DROP TABLE cron.job;
\connect template1
CREATE EXTENSION pg_cron;
