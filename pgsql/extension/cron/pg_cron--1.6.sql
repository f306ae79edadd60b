DO $$
BEGIN
    IF pg_catalog.current_database() OPERATOR(pg_catalog.<>) pg_catalog.current_setting('cron.database_name') THEN
        RAISE EXCEPTION 'can only create extension in database %', pg_catalog.current_setting('cron.database_name')
            USING DETAIL = 'The cluster reads its jobs from the database that cron.database_name names.',
                  HINT = pg_catalog.format('Run ALTER SYSTEM SET cron.database_name = %L, and connect again.', pg_catalog.current_database());
    END IF;
END
$$;

SET LOCAL search_path = pg_catalog, pg_temp;
CREATE SCHEMA cron;

CREATE SEQUENCE cron.jobid_seq;
CREATE TABLE cron.job (
    jobid    bigint  PRIMARY KEY DEFAULT nextval('cron.jobid_seq'),
    schedule text    NOT NULL,
    command  text    NOT NULL,
    nodename text    NOT NULL DEFAULT 'localhost',
    nodeport integer NOT NULL DEFAULT 5432,
    database text    NOT NULL DEFAULT current_database(),
    username text    NOT NULL DEFAULT current_user,
    active   boolean NOT NULL DEFAULT true,
    jobname  text,
    CONSTRAINT jobname_username_uniq UNIQUE (jobname, username)
);

CREATE SEQUENCE cron.runid_seq;
CREATE TABLE cron.job_run_details (
    jobid          bigint,
    runid          bigint PRIMARY KEY DEFAULT nextval('cron.runid_seq'),
    job_pid        integer,
    database       text,
    username       text,
    command        text,
    status         text,
    return_message text,
    start_time     timestamptz,
    end_time       timestamptz
);

-- Every role sees its own jobs and runs, and changes its jobs only through the functions.
ALTER TABLE cron.job ENABLE ROW LEVEL SECURITY;
ALTER TABLE cron.job_run_details ENABLE ROW LEVEL SECURITY;
CREATE POLICY cron_job_policy ON cron.job USING (username = current_user);
CREATE POLICY cron_job_run_details_policy ON cron.job_run_details USING (username = current_user);
GRANT SELECT ON cron.job TO PUBLIC;
GRANT SELECT, DELETE ON cron.job_run_details TO PUBLIC;
GRANT SELECT ON SEQUENCE cron.jobid_seq, cron.runid_seq TO PUBLIC;

SELECT pg_extension_config_dump('cron.job', '');
SELECT pg_extension_config_dump('cron.jobid_seq', '');
SELECT pg_extension_config_dump('cron.job_run_details', '');
SELECT pg_extension_config_dump('cron.runid_seq', '');

-- A node starts a run only after it has moved the job's row here to the run's due time. pid is that of the session while the run lasts.
CREATE TABLE cron.job_claim (
    jobid bigint      PRIMARY KEY,
    due   timestamptz NOT NULL,
    runid bigint,
    pid   integer
);

-- No run is due for a time before a job got its schedule, or became active.
CREATE FUNCTION cron.job_changed() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF TG_OP = 'DELETE' THEN
        DELETE FROM cron.job_claim WHERE jobid = OLD.jobid;
    ELSIF TG_OP = 'INSERT' OR (NEW.schedule, NEW.active) <> (OLD.schedule, OLD.active) THEN
        INSERT INTO cron.job_claim AS c (jobid, due) VALUES (NEW.jobid, date_trunc('second', clock_timestamp()))
            ON CONFLICT (jobid) DO UPDATE SET due = greatest(c.due, excluded.due);
    END IF;
    RETURN NULL;
END
$$;
CREATE TRIGGER job_changed AFTER INSERT OR UPDATE OR DELETE ON cron.job FOR EACH ROW EXECUTE FUNCTION cron.job_changed();

CREATE FUNCTION cron.schedule(schedule text, command text) RETURNS bigint LANGUAGE c STRICT AS 'cron_schedule';
CREATE FUNCTION cron.schedule(job_name text, schedule text, command text) RETURNS bigint LANGUAGE c AS 'cron_schedule_named';
CREATE FUNCTION cron.unschedule(job_id bigint) RETURNS boolean LANGUAGE c STRICT AS 'cron_unschedule';
CREATE FUNCTION cron.unschedule(job_name text) RETURNS boolean LANGUAGE c STRICT AS 'cron_unschedule_named';
CREATE FUNCTION cron.schedule_in_database(job_name text, schedule text, command text, database text, username text DEFAULT NULL, active boolean DEFAULT true)
    RETURNS bigint LANGUAGE c AS 'cron_schedule_in_database';
CREATE FUNCTION cron.alter_job(job_id bigint, schedule text DEFAULT NULL, command text DEFAULT NULL, database text DEFAULT NULL, username text DEFAULT NULL,
    active boolean DEFAULT NULL) RETURNS void LANGUAGE c AS 'cron_alter_job';

-- These two reach other databases, so a superuser decides who may call them.
REVOKE ALL ON FUNCTION cron.schedule_in_database, cron.alter_job FROM PUBLIC;
