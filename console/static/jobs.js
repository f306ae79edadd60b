// The jobs of pg_cron, and their last runs.
import { html, useState } from './view.js';
import { select, usePolled } from './api.js';
import { Card, Failure, Loaded, Note, Pill, Table, When, duration, number, text } from './parts.js';

const settingsSQL = `
  SELECT current_setting('cron.database_name') AS home, current_setting('cron.timezone') AS zone,
    (SELECT count(*) FROM pg_extension WHERE extname = 'pg_cron') AS installed,
    (SELECT string_agg(name, ' and ') FROM unnest('{polyreme.background_work, cron.launch_active_jobs}'::text[]) name WHERE current_setting(name) = 'off') AS off`;

const runsMax = 500;

const jobsSQL = `
  SELECT jobid AS key, jobid, jobname, schedule, command, database, username, active::int,
    has_function_privilege('cron.alter_job(int8, text, text, text, text, bool)', 'EXECUTE')::int AS alterable
  FROM cron.job ORDER BY jobid;

  SELECT runid AS key, runid, jobid, status, return_message, 1000 * extract(epoch FROM start_time) AS began,
    1000 * extract(epoch FROM coalesce(end_time, clock_timestamp()) - start_time) AS took
  FROM cron.job_run_details WHERE runid IN (
    (SELECT runid FROM cron.job_run_details ORDER BY runid DESC LIMIT ${runsMax}) UNION SELECT max(runid) FROM cron.job_run_details GROUP BY jobid)
  ORDER BY runid DESC`;

async function load(signal) {
  const [[settings]] = await select(settingsSQL, signal);
  const [jobs, runs] = settings.installed ? await select(jobsSQL, signal) : [];
  return { settings, jobs, runs };
}

const Status = ({ is }) => is && html`<${Pill} level=${{ succeeded: 'ok', failed: 'failure' }[is]}>${is}<//>`;

export function Jobs({ database }) {
  const state = usePolled(load, 10, []);
  const [error, setError] = useState(null);
  const toggle = (j) => select(`SELECT cron.alter_job(${Number(j.jobid)}, active => ${!j.active})`).then(() => { setError(null); state.reload(); }, setError);
  return html`
    <div class="bar"><h1>Jobs</h1><button onClick=${state.reload}>Refresh</button></div>
    <${Failure} error=${error} />
    <${Loaded} state=${state}>${({ settings, jobs, runs }) => {
      if (database !== settings.home) return html`<${Note} level="warning" text="The cluster reads its jobs from the database ${settings.home}. Choose that one above." />`;
      if (!jobs) return html`<${Card} title="No jobs"><p>To schedule jobs, run <code>CREATE EXTENSION pg_cron</code> in this database as a superuser.</p><//>`;
      return html`
        ${settings.off && html`<${Note} level="warning" text="No job runs, because ${settings.off} is off." more=${['ALTER SYSTEM RESET switches it on.']} />`}
        <${Scheduled} jobs=${jobs} runs=${runs} zone=${settings.zone} toggle=${toggle} />`;
    }}<//>`;
}

function Scheduled({ jobs, runs, zone, toggle }) {
  const last = (j) => runs.find((r) => r.jobid === j.jobid);
  const name = (id) => jobs.find((j) => j.jobid === id)?.jobname ?? String(id);
  const when = (time) => time && html`<${When} time=${time} />`;
  const jobColumns = [
    { title: 'Job', of: (j) => name(j.jobid) }, text('Schedule', 'schedule'), text('Role', 'username'), text('Database', 'database'), text('Command', 'command', 'wide code'),
    { title: 'Last run', of: (j) => last(j)?.began, show: when }, { title: 'State', of: (j) => (j.active ? last(j)?.status : 'paused'), show: (is) => html`<${Status} is=${is} />` },
    { title: '', show: (_, j) => j.alterable === 1 && html`
      <button aria-label="${j.active ? 'Pause' : 'Resume'} job ${j.jobid}" onClick=${() => toggle(j)}>${j.active ? 'Pause' : 'Resume'}</button>` },
  ];
  const runColumns = [
    { title: 'Job', of: (r) => name(r.jobid) }, { ...text('Began', 'began'), show: when }, number('Took', 'took', duration),
    { ...text('Status', 'status'), show: (is) => html`<${Status} is=${is} />` }, text('Message', 'return_message', 'wide code'),
  ];
  return html`
    <${Card} title="Scheduled jobs" tools=${html`<span class="faint">by the clock of ${zone}</span>`}>
      <${Table} columns=${jobColumns} rows=${jobs} empty="Your role has no job. cron.schedule() makes one." />
    <//>
    <${Card} title="Last runs"><${Table} columns=${runColumns} rows=${runs} search="Find a run" empty="No run is recorded." /><//>`;
}
